/**
 * Runs one benchmark for ../run.mjs, and sends its result or its failure to the parent. The benchmark's servers and
 * temporary files are removed when this process exits, so they cannot disturb the next benchmark.
 */
const { name, options } = JSON.parse(process.argv[2]);
const { run } = await import(`../${name}.mjs`);

process.once("disconnect", () => process.exit(1));
// The channel must not keep this process alive, or a benchmark that waits for a dead child would hang.
process.channel.unref();

const outcome = await run({ log: (line) => process.stderr.write(`  ${line}\n`), options }).then(
  (result) => ({ result }),
  (error) => ({ failure: error.stack ?? String(error) }),
);
process.send(outcome, () => process.exit());
