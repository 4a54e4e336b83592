/**
 * Helps to reproduce a failed simulation. It builds the command line that repeats a single random seed, and selects the
 * simulation runs (tasks) that use that seed.
 */
const SIZED = ["boot", "membership", "scale"];
/**
 * The command-line options that set the number and the size of the simulations. To build the command that repeats one
 * simulation, `replayLine` replaces these options with that simulation's size and random seed.
 */
const AMOUNTS = ["--nodes", "--meshes", "--first", "--seeds", "--seed", "--workers"];

export function replayLine(command, args, { seed, nodes, meshes, observers = 0 }) {
  if (command === "replay") return `npm run sim -- replay ${seed}${observers === 0 ? "" : ` --observers ${observers}`}`;
  const words = args.filter((word, at) => !AMOUNTS.includes(word) && !AMOUNTS.includes(args[at - 1]));
  if (SIZED.includes(command)) words.push("--nodes", nodes);
  if (meshes !== undefined) words.push("--meshes", meshes);
  return ["npm run sim --", command, ...words, "--seed", seed].join(" ");
}

/** Returns the simulation runs (tasks) that use this random seed, or all runs if no seed is given. */
export function tasksOf(tasks, seed) {
  return seed === undefined ? tasks : tasks.filter(({ options }) => options.seed === seed);
}

/**
 * Finds the simulation run for whose result `measure` returns the largest value. Returns that run's task, which holds
 * the options needed to repeat the run.
 */
export function worst(runs, measure) {
  return runs.reduce((one, other) => (measure(other.result) > measure(one.result) ? other : one), runs[0])?.task;
}
