/** An environment and processes for tests that must not inject any fault. Every attempt to inject a fault fails. */
import type { ChaosEnvironment, Processes } from "../owner.js";

export const never = (): Promise<never> => Promise.reject(new Error("nothing may be harmed"));

export const harmless: ChaosEnvironment = {
  obstacles: {},
  lab: undefined,
  setCollector: never,
  spawn: never,
  dismiss: never,
  destroy: never,
  settle: never,
  release: never,
  twin: never,
};

export const harmlessProcesses: Omit<Processes, "list"> = { crash: never, restart: never, freeze: never, thaw: never };
