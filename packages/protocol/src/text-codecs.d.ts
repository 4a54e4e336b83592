/**
 * Every JavaScript runtime has these web-standard codecs. They are declared here because this package is compiled
 * without the types of the DOM and of Node.js.
 */
declare const TextDecoder: new (
  label: string,
  options?: { fatal: boolean; ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };
declare const TextEncoder: new () => { encode(text: string): Uint8Array };
