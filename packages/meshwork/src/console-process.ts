/**
 * Entry point of the console's process in a cluster of `mesh up`.
 * If the process dies, the launcher restarts it with the same port, token and identity. The nodes are not affected.
 */
import { connectParent, connectSupervisor, type SupervisorOperations } from "@meshwork/supervisor";
import { ConsoleService } from "./console-server/console-service.js";
import type { SwitchOperations } from "./console-server/demo-switch.js";
import type { InviteOperations } from "./console-server/node-tickets.js";
import type { ChaosOperations } from "./process/chaos-processes.js";
import { startLog } from "./process/log.js";
import { onShutdown, printError } from "./process/shutdown.js";

startLog({}, process.env);
const parent = connectParent();
const service: ConsoleService = new ConsoleService({
  env: process.env,
  bundleUrl: import.meta.url,
  launcher: connectSupervisor<SupervisorOperations & SwitchOperations & ChaosOperations, InviteOperations>(undefined, {
    invite: (order) => service.ticketFor(order),
  }),
});
const shutdown = onShutdown((reason) => service.close(reason), parent);
parent?.onConnection((socket) => service.accept(socket));

try {
  const { node, url, port } = await service.start();
  if (!shutdown.requested) {
    // Send the launcher `ready` before `listening`. On `listening`, the launcher starts the other nodes. They need this
    // node's seed, which is part of `ready`.
    await parent?.ready(node);
    await parent?.listening(url, port);
    await service.populate();
  }
} catch (error) {
  printError(error);
  await parent?.failed(error);
  process.exit(1);
}
