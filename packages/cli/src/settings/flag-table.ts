/**
 * Maps each flag of `mesh node` to an environment variable. The command converts its flags to these variables. It can
 * then merge all settings by variable name: the flags, the environment, `mesh.env`, and the flags saved at the node's
 * last start.
 */
import type { NodeVariable } from "@meshwork/node";
import type { CommandVariable } from "../terminal/variables.js";

export type Variable = NodeVariable | CommandVariable;

/** Maps variable names to values. */
export type Values = Readonly<Partial<Record<string, string>>>;

export const VARIABLE_OF_FLAG = {
  "--config": "MESH_CONFIG",
  "--ticket": "MESH_TICKET",
  "--ticket-file": "MESH_TICKET_FILE",
  "--mesh": "MESH_ID",
  "--type": "MESH_NODE_TYPE",
  "--label": "MESH_LABEL",
  "--seed": "MESH_SEED_NODES",
  "--authority": "MESH_AUTHORITY",
  "--no-authority": "MESH_AUTHORITY",
  "--observe": "MESH_OBSERVE",
  "--keep": "MESH_KEEP",
  "--archive": "MESH_ARCHIVE",
  "--archive-key-file": "MESH_ARCHIVE_KEY_FILE",
  "--scrub-every": "MESH_SCRUB_EVERY_MS",
  "--leaf": "MESH_LEAF",
  "--no-leaf": "MESH_LEAF",
  "--send-every": "MESH_SEND_EVERY_MS",
  "--sync-every": "MESH_SYNC_EVERY_MS",
  "--keep-alive": "MESH_KEEP_ALIVE_MS",
  "--home-tag": "MESH_HOME_TAGS",
  "--compress": "MESH_COMPRESS",
  "--http": "MESH_HTTP",
  "--http-host": "MESH_HTTP_HOSTS",
  "--http-certificate": "MESH_HTTP_CERTIFICATE",
  "--http-key": "MESH_HTTP_KEY",
  "--mqtt": "MESH_MQTT",
  "--mqtt-certificate": "MESH_MQTT_CERTIFICATE",
  "--mqtt-key": "MESH_MQTT_KEY",
  "--mqtt-plain": "MESH_MQTT_PLAIN",
  "--mqtt-login": "MESH_MQTT_LOGIN",
  "--mqtt-limit": "MESH_MQTT_LIMITS",
  "--mqtt-topic": "MESH_MQTT_TOPIC",
  "--mqtt-copies": "MESH_MQTT_COPIES",
  "--mqtt-expire": "MESH_MQTT_EXPIRE",
  "--serve": "MESH_SERVE",
  "--backbone": "MESH_BACKBONE",
  "--backbone-file": "MESH_BACKBONE_FILE",
  "--bind": "MESH_BIND_ADDR",
  "--advertise": "MESH_ADVERTISE",
  "--relay": "MESH_RELAY_LISTEN",
  "--relay-url": "MESH_RELAY_PUBLIC_URL",
  "--relays": "MESH_RELAY_URLS",
  "--discovery": "MESH_DISCOVERY",
  "--health": "MESH_HEALTH",
  "--secret-key-file": "MESH_SECRET_KEY_FILE",
  "--data-dir": "MESH_DATA_DIR",
  "--cpu-budget": "MESH_CPU_BUDGET",
  "--ram-budget": "MESH_RAM_BUDGET",
  "--inbox": "MESH_INBOX",
  "--inbox-limit": "MESH_INBOX_LIMIT",
  "--no-demo": "MESH_DEMO",
  "--traffic": "MESH_TRAFFIC",
  "--url": "MESH_CONSOLE_URL",
  "--token": "MESH_CONSOLE_TOKEN",
  "--log-level": "MESH_LOG_LEVEL",
  "--log-format": "MESH_LOG_FORMAT",
} as const satisfies Record<string, Variable>;

/** Maps each flag that takes no argument to the value that the flag gives its environment variable. */
export const VALUE_OF_SWITCH: Values = {
  "--no-authority": "off",
  "--leaf": "1",
  "--no-leaf": "0",
  "--mqtt-plain": "1",
  "--mqtt-login": "1",
  "--no-demo": "0",
  "--traffic": "1",
};

/** The flags that can set this variable. */
export const flagsOf = (variable: string): string[] =>
  Object.entries(VARIABLE_OF_FLAG).flatMap(([flag, name]) => (name === variable ? [flag] : []));

/** The flag that gives the variable this value. Undefined if the variable has no flag. */
export function flagOf(variable: string, value: string): string | undefined {
  const flags = flagsOf(variable);
  return flags.find((flag) => VALUE_OF_SWITCH[flag] === value) ?? flags[0];
}

/** Formats environment variables and their values as the equivalent flags of a command line. */
export function asCommandLine(values: Values): string {
  const parts = Object.entries(values).map(([variable, value = ""]) => {
    const flag = flagOf(variable, value) ?? variable;
    return flag in VALUE_OF_SWITCH ? flag : `${flag} ${shellWord(value)}`;
  });
  return parts.join(" ");
}

/** Quotes a string if a shell would split or expand it. */
export const shellWord = (text: string): string =>
  /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
