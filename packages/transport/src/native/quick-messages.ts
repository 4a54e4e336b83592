/** Whether JavaScript's thread may run the network itself (docs/how-to/install.md). */
import { MeshError, readSwitch } from "@meshwork/protocol";

export function sharesEventLoop(): boolean {
  const setting = process.env.MESH_QUICK_MESSAGES?.trim() || "on";
  const isOn = readSwitch(setting);
  if (isOn === undefined)
    throw new MeshError("MESH_E_BAD_OPTION", `MESH_QUICK_MESSAGES is ${JSON.stringify(setting)}; it must be on or off`);
  // These only imitate libuv.
  return isOn && process.versions.bun === undefined && process.versions.deno === undefined;
}
