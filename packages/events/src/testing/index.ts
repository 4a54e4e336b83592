export { forceIncrements, PLANTED_FAULTS, type PlantedFault } from "./planted-faults.js";
export { bytesOf, recordTraffic } from "./traffic.js";
export type { UploadFault } from "./virtual-bucket.js";
export { VirtualDrive } from "./virtual-drive.js";
export { type MachineOptions, VirtualMachine, VirtualMesh } from "./virtual-mesh.js";
export { VirtualNode } from "./virtual-node.js";
