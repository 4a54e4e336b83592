/** Follows pages of the guide in one mesh. It types each command as it is written, and compares the output. */
import { freePort } from "../kit/free-port.mjs";
import { type Command, commandIn, commandsOf, textOf } from "../kit/manual.js";
import { interrupt, type Placeholder, Reader, until } from "./reader.js";

const PORTS = [4711, 7400, 8000, 1883, 9092];
/** These commands change nothing, or only once they print something. What they show may take a moment to come true. */
const QUERIES = /^mesh (read|topics|complete|sites$|groups (failed|sales)|table(?!.*--set))|^kcat|^curl(?!.* -d )/;

/** Matches a code block, a sentence that asks the reader to stop a program, or the name under which to save a block. */
const STEPS = /Save it as `([^`]+)`:\n\n```\w+\n([\s\S]*?)^```$|^```(\w+)\n[\s\S]*?^```$|\b[Ss]top ([^.,]+)/gm;
/** What the pages ask the reader to stop, and a part of the command line that has started it. */
const STOPPED: readonly (readonly [words: RegExp, running: string])[] = [
  [/^the office's node/, "office$ mesh node"],
  [/^Berlin's node/, "berlin$ mesh node"],
  [/^the node in Paris/, "paris$ mesh node"],
  [/^the worker/, "receipts.py"],
];

/** Returns what the reader does on a page. It leaves out the blocks without a prompt, which install meshwork. */
function stepsOf(page: string): Command[] {
  const typed = commandsOf(page).filter(({ machine }) => machine !== "");
  return [...textOf(page).matchAll(STEPS)].flatMap(([block, file, program = "", language, stopped = ""]) => {
    if (file !== undefined) return { ...commandIn(`cat > ${file}`), input: program };
    if (language === "console") return typed.splice(0, block.match(/^\w+\$ /gm)!.length);
    return STOPPED.flatMap(([words, running]) => (words.test(stopped) ? commandIn(interrupt(running)) : []));
  });
}

/** A person types slowly enough that a restarted node has found the office. The test has to wait for that. */
const needsOffice = ({ text, output }: Command) => text.startsWith("mesh append") && !output[0]?.includes("no keeper");
const OFFICE_IS_KNOWN = until("mesh members --state alive | grep shop.office");

export async function followGuide(pages: readonly string[]): Promise<void> {
  const ports: Placeholder[] = [];
  for (const port of PORTS) ports.push([new RegExp(`\\b${port}\\b`, "g"), `${await freePort()}`]);
  const reader = new Reader("docs/guide", ports);
  try {
    await reader.type(commandIn("mkdir office berlin paris"));
    for (const step of pages.flatMap(stepsOf)) {
      if (needsOffice(step)) await reader.type(commandIn(`${step.machine}$ ${OFFICE_IS_KNOWN}`));
      // A hub accepts clients only when it has caught up with the other keepers.
      if (step.text.startsWith("mosquitto_pub")) await reader.type(commandIn(until(step.text)));
      else await (QUERIES.test(step.text) ? reader.repeatUntilShown(step) : reader.type(step));
    }
  } finally {
    await reader.leave();
  }
}
