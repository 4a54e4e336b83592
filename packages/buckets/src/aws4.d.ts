/**
 * Declares the part of `aws4` that meshwork uses. The declaration makes the credentials mandatory, because `aws4` would
 * otherwise read them from environment variables.
 */
declare module "aws4" {
  interface Request {
    readonly service: "s3";
    readonly region: string;
    readonly method: string;
    readonly host: string;
    readonly path: string;
    readonly headers: Readonly<Record<string, string>>;
  }
  const aws4: {
    sign(request: Request, keys: { accessKeyId: string; secretAccessKey: string; sessionToken?: string }): Request;
  };
  export default aws4;
}
