/** Connects the hub's kinds of problems with its node's list. */
import type { Problems } from "@meshwork/base";
import { PortProblems } from "@meshwork/clients";
import { MQTT_PROBLEMS } from "./problem-table.js";

export type HubProblems = PortProblems<keyof typeof MQTT_PROBLEMS>;

/** `name` is the name of the hub's node. */
export const hubProblems = (ofNode: Problems, name: string): HubProblems =>
  new PortProblems(ofNode, `MQTT clients of ${name}`, MQTT_PROBLEMS);
