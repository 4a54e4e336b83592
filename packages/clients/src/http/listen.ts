import { once } from "node:events";
import type { Server } from "node:net";
import { MeshError } from "@meshwork/base";

/**
 * Starts listening, and resolves with the port. `option` is the flag that set the address, such as `--http
 * (MESH_HTTP)`, and appears in error messages. Throws MESH_E_PORT_TAKEN or MESH_E_BIND.
 */
export async function listenAt(
  server: Server,
  { ip, port }: { readonly ip: string; readonly port: number },
  option: string,
): Promise<number> {
  try {
    await once(server.listen({ host: ip, port, exclusive: true }), "listening");
  } catch (cause) {
    const code = (cause as NodeJS.ErrnoException).code === "EADDRINUSE" ? "MESH_E_PORT_TAKEN" : "MESH_E_BIND";
    throw new MeshError(code, `${ip}:${port} of ${option}`, { cause });
  }
  const bound = server.address();
  return typeof bound === "object" && bound !== null ? bound.port : port;
}
