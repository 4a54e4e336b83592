/** Chooses the rights that the form for a new client offers at a node. */
import type { ClientAddress } from "@meshwork/console/api-types";
import type { Rights } from "./login-texts.js";

interface Form {
  readonly fields: readonly (readonly [right: keyof Rights, label: string, example: string])[];
  /** Explains a limit of this node. */
  readonly note?: string;
}

const MAX_NAMED = 5;

/** `keeps` lists the topics and patterns that the node keeps. */
export function formOf(protocol: ClientAddress["protocol"], keeps: readonly string[]): Form {
  if (protocol === "mqtt") return { fields: [["mqtt", "MQTT topics", "lyon/fridge/#"]] };
  if (protocol === "http")
    return {
      fields: [
        ["append", "Appends to", "sales"],
        ["read", "Reads", "orders, prices"],
        ["work", "Works on", "orders"],
      ],
    };
  const produces = ["append", "Produces to", "sales"] as const;
  if (keeps.includes("*")) return { fields: [produces, ["read", "Consumes", "orders, prices"]] };
  const rule = "A Kafka client can consume only the topics that its node keeps.";
  if (keeps.length === 0)
    return { fields: [produces], note: `${rule} This node keeps none, so add consumers at a keeper.` };
  const named = keeps.slice(0, MAX_NAMED).join(", ") + (keeps.length > MAX_NAMED ? " and others" : "");
  return { fields: [produces, ["read", "Consumes", keeps[0]!]], note: `${rule} This node keeps ${named}.` };
}
