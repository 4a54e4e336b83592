export { ARCHIVE_FAULTS, type ArchiveFault } from "./archive-faults.js";
export { forceIncrements, PLANTED_FAULTS, type PlantedFault, type Restore, replace } from "./planted-faults.js";
export { backUp, damageText, folderOfTopic, restore, textsOf } from "./topic-helpers.js";
export { bytesOf, recordTraffic } from "./traffic.js";
export type { UploadFault } from "./virtual-bucket.js";
export { VirtualDrive } from "./virtual-drive.js";
export { type MachineOptions, VirtualMachine, VirtualMesh } from "./virtual-mesh.js";
export { VirtualNode } from "./virtual-node.js";
export { type Reaction, VirtualReceiver } from "./virtual-receiver.js";
