/**
 * Tests the functions that judge the results of `npm run sim -- gates`, `backbone`, `boot`, `membership` and `scale`. A
 * simulation with the settings of real nodes must pass. A deliberately broken simulation must fail, and each check must
 * begin to fail at exactly its threshold.
 */
import {
  type CaseResult,
  Histogram,
  type MassFailureResult,
  type RoundsResult,
  runMassFailure,
  runMembership,
  runRounds,
  runScale,
  type ScaleResult,
  type ScenarioTask,
} from "@meshwork/simulator";
import { describe, expect, test } from "vitest";

interface Finished {
  readonly task: ScenarioTask;
  readonly result: object;
}

interface Plan {
  readonly tasks: readonly ScenarioTask[];
  judge(
    finished: readonly Finished[],
    tools: { check(id: string, ok: boolean, what: string): void; table(): void },
  ): unknown;
}

async function planOf(file: string, name: string, options?: object): Promise<Plan> {
  const module = await import(new URL(`../../scripts/sim/${file}`, import.meta.url).href);
  return module[name](options);
}

type Replace = (task: ScenarioTask) => object | undefined;

/**
 * Runs the checks of `plan` on made-up simulation results, and returns the checks that fail. Each scenario that `plan`
 * lists gets its result from `replace`, or from `results` if `replace` returns undefined.
 */
function failures(plan: Plan, results: Readonly<Record<string, object>>, replace: Replace = () => undefined): string[] {
  const failed: string[] = [];
  let checks = 0;
  const finished = plan.tasks.map((task) => ({ task, result: replace(task) ?? results[task.kind]! }));
  plan.judge(finished, {
    check: (id, ok) => {
      checks++;
      if (!ok) failed.push(id);
    },
    table: () => {},
  });
  expect(checks).toBeGreaterThan(5);
  return failed;
}

/**
 * Each scenario runs with 20 random seeds. This function substitutes `result` for the result of the run that has seed 7
 * and the options in `match`.
 */
const seedSeven =
  (match: object, result: object): Replace =>
  ({ options }) => {
    const wanted = Object.entries({ seed: 7, ...match });
    const values = options as unknown as Readonly<Record<string, unknown>>;
    return wanted.every(([name, value]) => values[name] === value) ? result : undefined;
  };

describe("gates", async () => {
  const plan = await planOf("gates.mjs", "gatesPlan");
  const small = { seed: 1, nodes: 40, rounds: 20, latencyMaxMs: 100 } as const;
  const rounds: RoundsResult = runRounds({ ...small, senders: "single" });
  const half = { seed: 1, nodes: 60, killShare: 0.5 } as const;
  const massFailure: MassFailureResult = runMassFailure(half);
  const results = { rounds, "mass-failure": massFailure };
  const bound = (senders: string) => ({ senders, nodes: 100, latencyMaxMs: 100 });

  test("a healthy swarm passes all", () => {
    expect(failures(plan, results)).toEqual([]);
  });

  test("a swarm that cannot ask for what it missed loses messages", () => {
    const lossy = runRounds({ ...small, seed: 5, senders: "random", spoil: { graftFirstTimeoutMs: 1e8 } });
    expect(lossy.missed).toBeGreaterThan(0);
    expect(failures(plan, results, seedSeven(bound("random"), lossy))).toEqual(["100 nodes, random sender: missed 0"]);
    const inFile = ({ options }: ScenarioTask) => {
      return options.seed === 123 && "nodes" in options && options.nodes === 1_000 ? lossy : undefined;
    };
    expect(failures(plan, results, inFile)).toEqual([
      "scenario file, single 1000: missed 0",
      "scenario file, random 1000: missed 0",
    ]);
  });

  test.each(["single", "random", "all"] as const)("views too large, no time to prune: redundancy, %s", (senders) => {
    const flood = runRounds({ ...small, senders, rounds: 1, spoil: { activeViewCapacity: 20 } });
    expect(failures(plan, results, seedSeven(bound(senders), flood))).toEqual([
      expect.stringMatching(new RegExp(`^100 nodes, ${senders} sender: RMR`)),
    ]);
  });

  test.each(["single", "random"] as const)(
    "views too small: the last delivery is too many hops away, %s",
    (senders) => {
      const deep = runRounds({ ...small, senders, nodes: 800, rounds: 4, spoil: { activeViewCapacity: 3 } });
      expect(failures(plan, results, seedSeven(bound(senders), deep))).toContainEqual(
        expect.stringMatching(new RegExp(`^100 nodes, ${senders} sender: LDH`)),
      );
    },
  );

  test("nobody left to ask after a mass failure: the survivors stay apart", () => {
    const spoil = {
      activeViewCapacity: 3,
      passiveViewCapacity: 1,
      joinRetryDelaysMs: [],
      joinRetrySteadyMs: Number.POSITIVE_INFINITY,
    };
    const apart = runMassFailure({ ...half, spoil });
    expect(failures(plan, results, seedSeven({ killShare: 0.5 }, apart))).toEqual([
      "500 nodes, 50 % die: every survivor connected within two cycles",
      "500 nodes, 50 % die: all delivered after two cycles",
    ]);
    expect(failures(plan, results, seedSeven({ killShare: 0.8 }, apart))).toEqual([
      "500 nodes, 80 % die: every survivor connected within 30 s",
      "500 nodes, 80 % die: all delivered after 30 s",
    ]);
  });

  test.each([
    ["single", { rmr: 0.2, ldh: 15 }],
    ["random", { rmr: 1, ldh: 18 }],
    ["all", { rmr: 3, ldh: 30 }],
  ])("the bounds begin to fail where they say: %s", (senders, { rmr, ldh }) => {
    const at = (less: number) => ({
      ...rounds,
      rmr: { ...rounds.rmr, mean: rmr - less },
      ldh: { ...rounds.ldh, mean: ldh - less },
    });
    expect(failures(plan, results, seedSeven(bound(senders), at(0.01)))).toEqual([]);
    expect(failures(plan, results, seedSeven(bound(senders), at(0)))).toHaveLength(2);
  });

  test("connected late is too late", () => {
    const at = (connectedAfterMs: number) => seedSeven({ killShare: 0.8 }, { ...massFailure, connectedAfterMs });
    expect(failures(plan, results, at(30_000))).toEqual([]);
    expect(failures(plan, results, at(30_001))).toHaveLength(1);
  });
});

describe("membership", async () => {
  const plan = await planOf("membership.mjs", "membershipPlan");
  const tour = ["idle", "newcomer", "crash", "split-one", "split-half", "mass-crash"] as const;
  const real = runMembership({ seed: 1, nodes: 8, cases: tour }).cases;
  const networks = ["ordinary-network", "bad-network"] as const;
  const cases = [...real, ...runMembership({ seed: 1, nodes: 8, cases: networks, networkMs: 60_000 }).cases];
  const of = (name: string) => cases.find((found) => found.case === name)!;
  const times = (ms: number) => {
    const histogram = new Histogram();
    histogram.add(ms);
    return histogram.data();
  };
  const never = (() => {
    const histogram = new Histogram();
    histogram.missing++;
    return histogram.data();
  })();

  /**
   * Overrides the result of the case `name` with the values in `worse`, in all simulations with `nodes` nodes. Returns
   * the checks that then fail.
   */
  const found = (name?: string, worse: Partial<CaseResult> = {}, nodes = 100) =>
    failures(plan, {}, ({ options }) => ({
      cases: (options as { cases: readonly string[] }).cases.map((wanted) =>
        wanted === name && "nodes" in options && options.nodes === nodes ? { ...of(wanted), ...worse } : of(wanted),
      ),
    }));

  test("a mesh that does what it shall passes", () => {
    expect(found()).toEqual([]);
  });

  test.each<[string, number, string, Partial<CaseResult>]>([
    ["crash", 100, "known everywhere within 5 s", { everywhereMs: times(100_000) }],
    ["crash", 18, "known everywhere within 5 s", { everywhereMs: never }],
    ["mass-crash", 1_000, "known everywhere within 60 s", { everywhereMs: times(1e6) }],
    ["ordinary-network", 100, "no false death", { falseDeathCount: 1 }],
    ["ordinary-network", 100, "no running node expires", { falseExpiries: 1 }],
    ["ordinary-network", 100, "at most 0 frozen nodes declared dead", { mistakes: 1 }],
    ["bad-network", 100, "at most 1 frozen nodes declared dead", { mistakes: 1 }],
    ["split-half", 100, "healed within 30 s", { healedMs: times(31_000) }],
    ["split-one", 18, "healed within 30 s", { healedMs: never }],
    ["newcomer", 1_000, "complete within 1000 ms", { completeMs: times(1_100) }],
    ["idle", 1_000, "one mesh at the end", { divergent: 1 }],
    ["mass-crash", 18, "one mesh at the end", { components: 2 }],
  ])("%s, %i nodes: %s", (name, nodes, check, worse) => {
    expect(found(name, worse, nodes)).toEqual([expect.stringContaining(`${name}, ${nodes} nodes: ${check}`)]);
  });

  test("a node that is listed again too late", () => {
    const failed = found("bad-network", { freezes: 20_000, mistakes: 1, absencesMs: times(5_100) });
    expect(failed).toEqual(["bad-network, 100 nodes: listed again within 5 s"]);
  });

  test("traffic beyond 1 kB/s, and traffic that grows with the mesh", () => {
    const { bytesPerNodeSecond } = of("idle");
    expect(found("idle", { bytesPerNodeSecond: 1_001 }, 18)).toContainEqual(
      expect.stringContaining("at most 1000 bytes"),
    );
    expect(found("idle", { bytesPerNodeSecond: bytesPerNodeSecond! * 1.4 }, 1_000)).toEqual([]);
    expect(found("idle", { bytesPerNodeSecond: bytesPerNodeSecond! * 1.6 }, 1_000)).toEqual([
      expect.stringContaining("grow at most 1.5-fold"),
    ]);
  });
});

describe("scale", async () => {
  const plan = await planOf("scale.mjs", "scalePlan");
  const scale: ScaleResult = runScale({ seed: 1, nodes: 30, directories: 30, joinSpacingMs: 20 });

  test("a mesh that boots, broadcasts and heals passes", () => {
    expect(failures(plan, { scale })).toEqual([]);
  });

  test.each<[string, Partial<ScaleResult>]>([
    ["one mesh after the boot", { componentsAfterBoot: 2 }],
    ["one mesh after the boot", { divergentAfterBoot: 1 }],
    ["broadcasts reach all", { deliveredBefore: 0.9999 }],
    ["one component 30 s after the failure", { connectedAfterMs: 30_001 }],
    ["one component 30 s after the failure", { connectedAfterMs: undefined }],
    ["broadcasts reach all survivors", { deliveredAfter30s: 0.9999 }],
    ["directories complete 60 s after the failure", { wholeAfterMs: 60_001 }],
    ["directories complete 60 s after the failure", { wholeAfterMs: undefined }],
    ["no false death", { falseDeaths: 1 }],
  ])("%s", (check, worse) => {
    const failed = failures(plan, { scale }, ({ options }) =>
      "nodes" in options && options.nodes === 2_000 ? { ...scale, ...worse } : undefined,
    );
    expect(failed).toEqual([`2000 nodes, 2000 directories: ${check}`]);
  });

  test("12 GB", () => {
    const failed: string[] = [];
    const judge = plan.judge as (finished: readonly Finished[], tools: object, maxRssBytes: number) => unknown;
    const check = (id: string, ok: boolean) => {
      if (!ok) failed.push(id);
    };
    judge([], { check, table: () => {} }, 12e9);
    expect(failed).toEqual([]);
    judge([], { check, table: () => {} }, 12e9 + 1);
    expect(failed).toEqual(["at most 12 GB"]);
  });
});

describe("backbone", async () => {
  const plan = await planOf("backbone.mjs", "backbonePlan");
  const good = { violations: [], speakerGoneAfterMs: 5_000, wholeAfterMs: 60_000, falseDeaths: 0, virtualMs: 0 };
  const failuresOf = (worse: object) => {
    const failed: string[] = [];
    const finished = plan.tasks.map((task) => ({ task, result: { ...good, bytesPerSpeakerSecond: 700, ...worse } }));
    plan.judge(finished, { check: (id, ok) => void (ok || failed.push(id)), table: () => {} });
    return failed;
  };

  test.each([
    [{}, 0],
    [{ violations: ["a removed node got in"] }, 2],
    [{ bytesPerSpeakerSecond: 701 }, 1],
    [{ bytesPerSpeakerSecond: 1_001 }, 2],
    [{ speakerGoneAfterMs: 5_001 }, 2],
    [{ wholeAfterMs: 60_001 }, 2],
    [{ wholeAfterMs: undefined }, 2],
    [{ falseDeaths: 1 }, 2],
  ])("%j fails %i of two sizes", (worse, failures) => {
    expect(failuresOf(worse)).toHaveLength(failures);
  });
});

describe("boot", async () => {
  const plan = await planOf("boot.mjs", "bootPlan", { nodes: 20 });
  const judged = (worse: {
    wholeAfterMs?: number | undefined;
    goneAfterMs?: number | undefined;
    falseDeaths?: number;
  }) => {
    const failed: string[] = [];
    const good = { wholeAfterMs: 1_000, goneAfterMs: 1_000, falseDeaths: 0 };
    const result = { ...good, ...worse, longestBacklogMs: 2_000, connections: 500, frames: 9_000 };
    const finished = plan.tasks.map((task) => ({ task, result }));
    plan.judge(finished, { check: (id, ok) => void (ok || failed.push(id)), table: () => {} });
    return failed;
  };

  test.each([
    [{ wholeAfterMs: 120_000, goneAfterMs: 100_000 }, 0],
    [{ wholeAfterMs: 120_001 }, 3],
    [{ wholeAfterMs: undefined }, 3],
    [{ goneAfterMs: 100_001 }, 3],
    [{ goneAfterMs: undefined }, 3],
    [{ falseDeaths: 1 }, 3],
  ])("%j fails %i of three seeds", (worse, failures) => {
    expect(judged(worse)).toHaveLength(failures);
  });
});
