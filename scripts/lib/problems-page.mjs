/** Makes docs/reference/problems.md from the packages' tables of problems. */
import { ALERT_RULES } from "@meshwork/console";
import { code, prose, required, table } from "./markdown.mjs";
import { PROBLEM_KINDS } from "./problem-tables.mjs";

const HEADINGS = { error: "Errors", warning: "Warnings", note: "Notes" };

export function problemsPage() {
  const kinds = PROBLEM_KINDS.toSorted((one, other) => one.name.localeCompare(other.name, "en"));
  return [
    "# Problems",
    "",
    "A problem is something that a node finds wrong, such as a full disk. This page says what each kind of problem means, and what to do about it. [Monitoring](../how-to/monitoring.md#problems) says where you see the open problems.",
    "",
    ...table(
      ["severity", "meaning"],
      [
        ["[error](#errors)", "Events are lost or cannot be stored, or clients cannot work."],
        ["[warning](#warnings)", "The node works, but something needs your attention."],
        ["[note](#notes)", "The fault is not the node's, so the node logs it, but does not list it as open."],
      ],
    ),
    ...table(
      ["policy", "how long the problem is open", "when the node logs it"],
      [
        ["condition", "until its cause is gone", "each time that it begins or ends, and once a day meanwhile"],
        [
          "incident",
          "until it has not happened for an hour",
          "the first time, the 10th time, the 100th time and so on",
        ],
        ["mistake", "until the node restarts", "once"],
      ],
    ),
    "A warning in the log has the [error code](errors.md) that stands with its kind below, or the code of the error that has caused it.",
    "",
    ...Object.entries(HEADINGS).flatMap(([severity, heading]) => [
      `## ${heading}`,
      "",
      ...kinds.filter((kind) => kind.severity === severity).flatMap(sectionOf),
    ]),
  ];
}

function sectionOf({ name, code: errorCode, policy, meaning, advice, ends, alert }) {
  if (alert !== undefined && !Object.hasOwn(ALERT_RULES, alert))
    throw new Error(`the problem ${name} names the alert ${alert}, which does not exist`);
  const facts = [policy, code(errorCode), ...(alert ? [`alert [${alert}](alerts.md#${alert.toLowerCase()})`] : [])];
  const end = policy === "condition" ? ` It ends when ${prose(required(ends, name)).replace(/\.$/, "")}.` : "";
  return [
    `### ${name}`,
    "",
    `${prose(required(meaning, name))}${end} (${facts.join(", ")})`,
    "",
    `**What to do:** ${prose(required(advice, name))}`,
    "",
  ];
}
