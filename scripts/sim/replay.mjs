/**
 * Helps to reproduce a failed simulation: it builds the command line for a single seed, and selects that seed's tasks.
 */
const SIZED = ["boot", "membership", "scale"];
/**
 * The options that set the number and the size of the simulations. `replayLine` removes them, and adds the values of
 * the one simulation to repeat.
 */
const AMOUNTS = ["--nodes", "--meshes", "--first", "--seeds", "--seed", "--workers"];

export function replayLine(command, args, { seed, nodes, meshes, observers = 0 }) {
  if (command === "replay") return `npm run sim -- replay ${seed}${observers === 0 ? "" : ` --observers ${observers}`}`;
  const words = args.filter((word, at) => !AMOUNTS.includes(word) && !AMOUNTS.includes(args[at - 1]));
  if (SIZED.includes(command)) words.push("--nodes", nodes);
  if (meshes !== undefined) words.push("--meshes", meshes);
  return ["npm run sim --", command, ...words, "--seed", seed].join(" ");
}

/** Returns the tasks with this seed, or all tasks if no seed is given. */
export function tasksOf(tasks, seed) {
  return seed === undefined ? tasks : tasks.filter(({ options }) => options.seed === seed);
}

/** Applies `measure` to the result of each run, and returns the task of the run with the largest value. */
export function worst(runs, measure) {
  return runs.reduce((one, other) => (measure(other.result) > measure(one.result) ? other : one), runs[0])?.task;
}
