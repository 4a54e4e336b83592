/**
 * Endpoints that control processes through the supervisor, send messages through the console's node, switch demo
 * traffic, and take profiles.
 */
import { z } from "@hono/zod-openapi";
import {
  ANY_CONFLICT,
  body,
  create,
  del,
  fails,
  get,
  NODE_NAME_CODES,
  post,
  REMOTE_CALL_CODES,
  REQUIRED,
  SUPERVISOR_CODES,
} from "../../schemas/endpoint-parts.js";
import { ProfileRequest, ProfileResult } from "../../schemas/profile-schemas.js";
import { NodeName } from "../../schemas/schema-parts.js";
import {
  ActionResult,
  DemoResult,
  NodeData,
  NodeRef,
  SendRequest,
  SendResult,
  SpawnRequest,
  SpawnResult,
} from "../../schemas/schemas.js";

const params = z.object({ name: NodeRef });
/**
 * The errors of an action on a process, for example when the process is in the wrong state. A restart starts a new
 * process, so the errors of a spawn are included.
 */
const PROCESS_ACTION_CODES = [
  ...NODE_NAME_CODES,
  "MESH_E_NOT_SUPERVISED",
  "MESH_E_NO_SUCH_NODE",
  "MESH_E_STOP_TIMEOUT",
  "MESH_E_POOL_FULL",
  "MESH_E_SPAWN_FAILED",
  "MESH_E_BOOT_TIMEOUT",
  ANY_CONFLICT,
];

export const spawn = create("/api/nodes", SpawnResult, "The nodes that came up", {
  request: { body: body(SpawnRequest) },
  // If none of the nodes starts, the endpoint responds with the error of the first node.
  ...fails(...SUPERVISOR_CODES, "MESH_E_POOL_FULL", "MESH_E_SPAWN_FAILED", "MESH_E_BOOT_TIMEOUT", ANY_CONFLICT),
});

export const remove = del("/api/nodes/{name}", ActionResult, "The node is stopped, or was already gone", {
  description: "Its data directory stays, and `POST /api/nodes/{name}/restart` starts it again.",
  request: { params },
  ...fails(...SUPERVISOR_CODES, ...PROCESS_ACTION_CODES),
});

export const data = get(
  "/api/nodes/{name}/data",
  NodeData,
  "The events that the node has on disk, and who else has them",
  {
    request: { params: z.object({ name: NodeName }) },
    ...fails(...SUPERVISOR_CODES, ...NODE_NAME_CODES, "MESH_E_NOT_SUPERVISED"),
  },
);

export const deleteData = del("/api/nodes/{name}/data", ActionResult, "The node and its data are gone", {
  description:
    "Deletes a node that does not run, with its data directory. `events` is the number of events that `GET` has counted.",
  request: {
    params: z.object({ name: NodeName }),
    query: z.strictObject({ events: z.coerce.number().int().min(0).openapi(REQUIRED) }),
  },
  ...fails(
    ...SUPERVISOR_CODES,
    ...NODE_NAME_CODES,
    "MESH_E_NOT_SUPERVISED",
    "MESH_E_OTHER_EVENTS",
    "MESH_E_BAD_STATE",
    "MESH_E_NODES_DIR",
  ),
});

/** `action` is the last part of the path. */
const actionRoute = <A extends string>(action: A) =>
  post(`/api/nodes/{name}/${action}` as const, ActionResult, `The result of the action (${action})`, {
    request: { params },
    ...fails(...SUPERVISOR_CODES, ...PROCESS_ACTION_CODES),
  });

export const kill = actionRoute("kill");
export const restart = actionRoute("restart");
export const freeze = actionRoute("freeze");
export const thaw = actionRoute("thaw");

export const send = post("/api/send", SendResult, "The reply, with its path and round-trip time", {
  request: { body: body(SendRequest) },
  ...fails(...REMOTE_CALL_CODES, "MESH_E_NO_CANDIDATE", "MESH_E_UNKNOWN_MESH"),
});

export const demoStart = post("/api/demo", DemoResult, "Demo traffic is running", {
  ...fails("MESH_E_NO_DEMO", ...SUPERVISOR_CODES, ...REMOTE_CALL_CODES),
});

export const demoStop = del("/api/demo", DemoResult, "Demo traffic is stopped", {
  ...fails("MESH_E_NO_DEMO", ...SUPERVISOR_CODES, ...REMOTE_CALL_CODES),
});

export const profile = post(
  "/api/nodes/{name}/profile",
  ProfileResult,
  "The profile, and the CPU time of each thread",
  {
    description: "Answers when the profile is finished. A process takes one profile at a time and pauses after each.",
    request: {
      params,
      body: body(ProfileRequest),
    },
    ...fails(...REMOTE_CALL_CODES, "MESH_E_PROFILES_BUSY"),
  },
);
