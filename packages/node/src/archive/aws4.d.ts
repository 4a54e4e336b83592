/** The part of `aws4` that meshwork uses. The keys are required here, because `aws4` otherwise reads the environment. */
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
