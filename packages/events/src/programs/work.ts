/** A program's `work`: checks the options, joins the group, and runs the handler for each job. */
import { type GroupJob, type GroupResult, MeshError, WORK_LIMITS } from "@meshwork/protocol";
import type { GroupWork, WorkHandler, WorkOptions } from "../api/types.js";
import type { Groups } from "../groups/groups.js";
import type { EventsHost } from "../host.js";
import type { Topics } from "../topics/topics.js";
import { badOption, checkGroupName, reportUnknown } from "../values/arguments.js";
import { describe, textOf } from "../values/user-values.js";

const DEFAULT_PARALLEL = 16;
const DEFAULT_RETRIES = 10;
const MAX_RETRIES = 1_000;
const MAX_ERROR_CHARS = 1_000;

export async function work<T>(
  { topics, groups }: { readonly topics: Topics; readonly groups: Groups },
  name: string,
  options: WorkOptions,
  handler: WorkHandler<T>,
): Promise<GroupWork> {
  const joining = checkedWork(topics.host, options);
  if (typeof handler !== "function")
    throw new MeshError("MESH_E_BAD_ARGUMENT", `the handler is ${describe(handler)}; it must be a function`);
  const topic = topics.get(name, options.mesh);
  const run = async (job: GroupJob): Promise<Omit<GroupResult, "id">> => {
    try {
      await handler(groups.eventOf<T>(topic, job));
      return {};
    } catch (error) {
      return { error: textOf(error).slice(0, MAX_ERROR_CHARS) || "no message" };
    }
  };
  const { member, joined, leave } = groups.join(topic, {
    ...joining,
    onJob: (job, answer) => void run(job).then(answer),
  });
  await joined;
  return {
    topic: name,
    group: joining.group,
    get running() {
      return member.running;
    },
    close: () => leave(Number.POSITIVE_INFINITY),
  };
}

function checkedWork(host: EventsHost, options: WorkOptions) {
  if (typeof options !== "object" || options === null)
    throw new MeshError("MESH_E_BAD_OPTION", `the options are ${describe(options)}; { group } is needed`);
  reportUnknown(host, "work", options, ["group", "parallel", "retries", "from", "mesh"]);
  const { group, parallel = DEFAULT_PARALLEL, retries = DEFAULT_RETRIES, from } = options;
  checkGroupName("group", group);
  checkWhole("parallel", parallel, 1, WORK_LIMITS.parallel);
  checkWhole("retries", retries, 0, MAX_RETRIES);
  if (from !== undefined && from !== "now") throw badOption("from", from, '"now"');
  return { group, parallel, retries, fromNow: from === "now" };
}

function checkWhole(name: string, value: unknown, least: number, most: number): void {
  if (Number.isInteger(value) && (value as number) >= least && (value as number) <= most) return;
  throw badOption(name, value, `a whole number from ${least} to ${most}`);
}
