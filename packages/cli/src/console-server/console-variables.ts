export function consoleVariables(options: {
  readonly host: string;
  readonly remoteNames: readonly string[];
  readonly tls?: { readonly certificate: string; readonly key: string } | undefined;
  readonly readOnly: boolean;
  readonly chaos: boolean;
  readonly maxRate: number | undefined;
  readonly readToken: string;
  readonly telemetryToken: string;
}): Record<string, string> {
  return {
    MESH_CONSOLE_READ_ONLY: options.readOnly ? "1" : "0",
    MESH_CONSOLE_CHAOS: options.chaos ? "1" : "0",
    MESH_CONSOLE_HOST: options.host,
    MESH_CONSOLE_REMOTE_NAMES: options.remoteNames.join(","),
    MESH_CONSOLE_READ_TOKEN: options.readToken,
    MESH_CONSOLE_TELEMETRY_TOKEN: options.telemetryToken,
    ...(options.tls && { MESH_CONSOLE_CERTIFICATE: options.tls.certificate, MESH_CONSOLE_KEY: options.tls.key }),
    ...(options.maxRate !== undefined && { MESH_CONSOLE_MAX_RATE: String(options.maxRate) }),
  };
}
