/**
 * Lists the builds of iroh to test: the npm package, and the native library if it is built. If MESH_IROH_BINDING is
 * set, only the build that it names is tested.
 */
import type { BindingName } from "../iroh/backend.js";
import { bindingSetting, findNativeModule } from "../native/load.js";

export function testedBindings(): readonly BindingName[] {
  const forced = bindingSetting()?.name;
  if (forced === "npm" || forced === "native") return [forced];
  return "module" in findNativeModule() ? ["npm", "native"] : ["npm"];
}
