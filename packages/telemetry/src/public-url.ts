/**
 * Makes a URL safe for logs by removing its credentials and its parameters, which may contain a key. It also accepts
 * strings that are not valid URLs.
 */
export function publicUrl(url: string): string {
  return url.replace(/\/\/.*@/, "//").replace(/[?#].*/, "");
}
