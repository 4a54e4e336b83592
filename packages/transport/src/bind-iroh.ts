/**
 * Binds iroh endpoints without discovery or DNS: all addresses and relays come from the caller. After binding, this
 * module checks that iroh has opened only the requested sockets.
 */
import { MeshError } from "@meshwork/base";
import {
  type BindPlan,
  localFamilies,
  planAgain,
  planBind,
  plannedSockets,
  unexpectedSockets,
  usableSockets,
} from "./iroh/addresses.js";
import type { Backend, IrohEndpointOptions, OpenSockets } from "./iroh/backend.js";
import { npmBackend } from "./iroh/endpoint.js";
import { liveIds } from "./iroh/live-ids.js";
import { type LinkEndpoint, LinkError } from "./link/link.js";
import { nativeBackend } from "./native/endpoint.js";
import { bindingSetting, findNativeModule } from "./native/load.js";

export async function bindIrohEndpoint(options: IrohEndpointOptions): Promise<LinkEndpoint> {
  const { secretKey } = options;
  if (!(secretKey instanceof Uint8Array) || secretKey.length !== 32) {
    throw new LinkError("invalid-argument", "the secret key must have 32 bytes");
  }
  const plan = planBind(options.bind, localFamilies());
  const again = planAgain(plan, options.lastSockets ?? []);
  // Try the ports of the node's last run first. If that fails, for example because another program now uses them, bind
  // as the option `bind` says.
  if (again !== undefined) return bindPlan(options, again).catch(() => bindPlan(options, plan));
  return bindPlan(options, plan);
}

async function bindPlan(options: IrohEndpointOptions, plan: BindPlan): Promise<LinkEndpoint> {
  const sockets = plannedSockets(plan);
  const asked = sockets.join(" and ");
  const backend = await chooseBackend(options.binding);
  let opened: OpenSockets;
  try {
    opened = await backend.open(options, sockets);
  } catch (error) {
    if (error instanceof MeshError) throw error;
    const taken = /in use|EADDRINUSE|os error (98|48|10048)\b/i.test(String(error));
    throw new MeshError(taken ? "MESH_E_PORT_TAKEN" : "MESH_E_BIND", asked, { cause: error });
  }
  const { id } = opened;
  if (liveIds.has(id)) {
    await opened.close();
    throw new MeshError("MESH_E_DUPLICATE_IDENTITY", `${id} already runs in this process`);
  }
  const bound = usableSockets(plan, opened.sockets);
  if (unexpectedSockets(plan, bound).length > 0 || bound.length === 0) {
    await opened.close();
    throw new MeshError("MESH_E_BIND", `requested ${asked}, but bound ${bound.join(" and ") || "nothing"}`);
  }
  liveIds.add(id);
  return opened.start(bound);
}

/**
 * Chooses the iroh binding: the native library if it is built or installed, and otherwise iroh's npm package.
 * MESH_IROH_BINDING overrides this choice.
 */
function chooseBackend(name: string | undefined = bindingSetting()?.name): Backend {
  if (name === "npm") return npmBackend;
  if (name !== undefined && name !== "native") {
    throw new MeshError(
      "MESH_E_BAD_OPTION",
      `MESH_IROH_BINDING is ${JSON.stringify(name)}; it must be native, npm or the path of a .node file`,
    );
  }
  const found = findNativeModule();
  if ("module" in found) return nativeBackend(found.module);
  if (name === "native") {
    const why = found.failure ?? describeMissingLibrary();
    throw new MeshError("MESH_E_PLATFORM", `${process.platform} ${process.arch}: ${why}`);
  }
  return npmBackend;
}

function describeMissingLibrary(): string {
  const file = bindingSetting()?.file;
  if (file === undefined) return "it is not built (`npm run native`)";
  return `MESH_IROH_BINDING names ${file}, which does not exist`;
}
