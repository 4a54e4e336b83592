/** `mesh lab`: creates, lists and removes networks of virtual hosts, and checks what this machine supports. */
import {
  type AbilityReport,
  detectAbilities,
  isLeftOver,
  Lab,
  type LabHost,
  type LedgerState,
  NAT_KINDS,
  type NatKind,
  readLedgers,
  removeLab,
} from "@meshwork/chaos";
import {
  type CommandContext,
  collectOf,
  EXIT,
  examples,
  jsonOption,
  printJson,
  quantity,
  table,
  usage,
} from "@meshwork/cli";
import type { Command } from "commander";

interface LabFlags {
  readonly json?: boolean;
  readonly hosts: number;
  readonly nat?: readonly NatKind[];
}

export function addLab(program: Command, context: CommandContext): void {
  const lab = program
    .command("lab")
    .description("create a network of virtual hosts on this machine, for chaos runs and your own tests")
    .addHelpText(
      "after",
      examples([
        "mesh lab doctor",
        "mesh lab up --hosts 4",
        "mesh lab up --nat symmetric --nat full-cone",
        "mesh lab status",
        "mesh lab down",
      ]),
    );
  lab
    .command("up")
    .description("create hosts in a separate network; they stay until `mesh lab down`")
    .option("--hosts <n>", "number of hosts", quantity("whole", 1, 200), 4)
    .option(
      `--nat <kind>`,
      `NAT in front of the first host; repeat it for the next hosts (${NAT_KINDS.join(", ")})`,
      collectOf(NAT_KINDS),
    )
    .addOption(jsonOption())
    .action((flags: LabFlags) => up(context, flags));
  lab
    .command("down")
    .description("remove a lab; without an id, remove all labs that no running command uses")
    .argument("[id]", "id of the lab, from `mesh lab status`")
    .addOption(jsonOption())
    .action((id: string | undefined, flags: LabFlags) => down(context, id, flags));
  lab
    .command("status")
    .description("list the labs on this machine")
    .addOption(jsonOption())
    .action((flags: LabFlags) => status(context, flags));
  lab
    .command("doctor")
    .description("check what this machine supports, and how to install what is missing")
    .addOption(jsonOption())
    .action((flags: LabFlags) => doctor(context, flags));
}

async function up(context: CommandContext, flags: LabFlags): Promise<void> {
  const kinds = flags.nat ?? [];
  if (kinds.length > flags.hosts)
    throw usage(`--nat is given ${kinds.length} times, but there are only ${flags.hosts} hosts`);
  const nats = kinds.map((kind, host) => ({ kind, hosts: [host] }));
  const lab = await Lab.up({ hosts: flags.hosts, nats, owned: false });
  const hosts = lab.hosts.map((host) => ({ ...pick(host), behind: natOf(lab, host) }));
  if (flags.json) {
    printJson(context, { id: lab.id, hosts });
    return;
  }
  context.io.out(
    table(
      [
        { title: "host", cell: ({ name }) => name },
        { title: "address", cell: ({ address }) => address },
        ...(nats.length > 0
          ? [
              {
                title: "behind",
                cell: ({ behind }: (typeof hosts)[number]) => (behind ? `${behind.kind} ${behind.address}` : ""),
              },
            ]
          : []),
        { title: "run a command there", cell: ({ namespace }) => `ip netns exec ${namespace} COMMAND` },
      ],
      hosts,
    ),
  );
  context.io.err(`lab ${lab.id} is up; \`mesh lab down ${lab.id}\` removes it\n`);
}

const pick = ({ name, namespace, address }: LabHost) => ({ name, namespace, address });

function natOf({ nats }: Lab, { router }: LabHost) {
  const nat = nats.find((one) => one.router === router);
  return nat && { ...pick(nat.router), kind: nat.kind };
}

async function down(context: CommandContext, id: string | undefined, flags: LabFlags): Promise<void> {
  const labs = readLedgers();
  const chosen =
    id === undefined
      ? labs.filter((state) => state.owner === undefined || isLeftOver(state))
      : labs.filter((state) => state.id === id);
  if (id !== undefined && chosen.length === 0) throw usage(`there is no lab ${id}; \`mesh lab status\` lists them`);
  const left = (await Promise.all(chosen.map(removeLab))).flat();
  if (flags.json) printJson(context, { removed: chosen.map((state) => state.id), left });
  else {
    context.io.out(`removed ${chosen.length} ${chosen.length === 1 ? "lab" : "labs"}\n`);
    for (const what of left) context.io.err(`could not remove ${what}\n`);
  }
  context.setExitCode(left.length === 0 ? EXIT.ok : EXIT.failed);
}

function status(context: CommandContext, flags: LabFlags): void {
  const labs = readLedgers();
  if (flags.json) {
    printJson(context, { labs: labs.map((state) => ({ ...state, state: stateOf(state) })) });
    return;
  }
  if (labs.length === 0) context.io.out("no labs\n");
  else
    context.io.out(
      table(
        [
          { title: "lab", cell: ({ id }) => id },
          { title: "namespaces", cell: ({ namespaces }) => `${namespaces.length}`, align: "right" },
          { title: "since", cell: ({ createdAt }) => createdAt },
          { title: "state", cell: stateOf },
        ],
        labs,
      ),
    );
}

function stateOf(state: LedgerState): string {
  if (state.owner === undefined) return "kept";
  return isLeftOver(state) ? "left over" : `owned by process ${state.owner.pid}`;
}

function doctor(context: CommandContext, flags: LabFlags): void {
  const abilities = Object.values(detectAbilities());
  if (flags.json) {
    printJson(context, { abilities });
    return;
  }
  context.io.out(
    table<AbilityReport>(
      [
        { title: "available", cell: ({ ok }) => (ok ? "yes" : "no") },
        { title: "ability", cell: ({ ability }) => ability },
        { title: "details", cell: ({ detail }) => detail },
        { title: "install with", cell: ({ install }) => install ?? "" },
      ],
      abilities,
    ),
  );
}
