/** Runs the fuzz cases that a random seed generates, several at a time, and counts the results. */
const MAX_TEXT = 500;

export class Run {
  /**
   * Fuzz cases of the same kind share an id. For each id, this map counts how many cases ran and how often each result
   * occurred.
   */
  tally = new Map();
  failures = [];

  /**
   * If `only` is set, only the fuzz case with that index runs. Otherwise `isEnough(run)` decides before each case
   * whether to stop.
   */
  constructor({ suite, seed, only, isEnough }) {
    Object.assign(this, { suite, seed, only, isEnough, next: only ?? 0 });
  }

  /**
   * Runs the cases, `lanes` at a time. `judge(one, note)` runs the case `one`, calls `note` with each result to be
   * counted, and returns a list of problems. The case passes if that list is empty.
   */
  async each(lanes, caseOf, judge) {
    const lane = async () => {
      while (this.only === undefined ? !this.isEnough(this) : this.next === this.only) {
        const one = caseOf(this.seed, this.next++);
        const row = this.tally.get(one.id) ?? { sent: 0, answers: {} };
        this.tally.set(one.id, row);
        row.sent += 1;
        const complaints = await judge(one, (what) => {
          row.answers[what] = (row.answers[what] ?? 0) + 1;
        });
        if (complaints.length > 0) this.failures.push({ one, text: complaints.join("; ").slice(0, MAX_TEXT) });
      }
    };
    await Promise.all(Array.from({ length: lanes }, lane));
  }

  /** `describe` returns lines of text that show a case. */
  summarise(report, describe) {
    for (const { one, text } of this.failures) {
      report.log(`  case ${one.index} (${one.id}): ${text}`);
      for (const line of describe(one)) report.log(`    ${line.slice(0, MAX_TEXT)}`);
      report.log(`    repeat with: npm run fuzz -- ${this.suite} --seed ${this.seed} --case ${one.index}`);
    }
    for (const [id, row] of [...this.tally].sort(([a], [b]) => a.localeCompare(b))) {
      const failed = this.failures.filter(({ one }) => one.id === id);
      if (failed.length === 0) report.pass(id, row);
      else report.fail(id, `${failed.length} of ${row.sent} cases: ${failed[0].text}`, row);
    }
  }
}
