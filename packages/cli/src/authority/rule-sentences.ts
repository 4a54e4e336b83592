/** Puts into words what a change of the rules does, and which members lack the rules. */
import { listed, siteTitle } from "@meshwork/base";
import { classifyName, type Rule } from "@meshwork/protocol";
import {
  type Affected,
  addedTypes,
  type LetIn,
  type LockedOut,
  openedRights,
  RIGHTS,
  type RuleChange,
} from "./rule-change.js";
import type { Lacking } from "./rules-delivery.js";

/** When the command prints a list of members, it names at most this many. With `--json`, it names all of them. */
const MAX_NAMED = 10;

export const namesOf = (names: readonly string[]): string => listed(names, MAX_NAMED);

const titleOf = (node: Affected): string => `${siteTitle(node)}${node.isRetired ? " (retired)" : ""}`;

/** Says who gains a right that the old rule has restricted, apart from the types that the command itself names. */
export function openingsOf(
  topic: string,
  change: RuleChange,
  before: Rule | undefined,
  after: Rule | undefined,
): string[] {
  const opened = openedRights(before, after);
  const sentences = RIGHTS.filter((right) => change.isCleared && !opened.includes(right)).flatMap((right) => {
    const types = addedTypes(before, after, right);
    return types.length === 0
      ? []
      : `By the rule of ${after!.topic}, these types may then ${right} ${topic} too: ${namesOf(types)}`;
  });
  if (opened.length === 0) return sentences;
  const lists = (["writers", "readers", "keepers"] as const).flatMap((list) =>
    before?.[list] === undefined ? [] : `--${list} ${before[list].join()}`,
  );
  const name = topic.endsWith("*") ? `'${topic}'` : topic;
  const undo = change.isCleared ? ` To restrict it again, run: mesh rules ${name} ${lists.join(" ")}` : "";
  return [...sentences, `Every member may then ${new Intl.ListFormat("en-GB").format(opened)} ${topic}.${undo}`];
}

/** Names the nodes that gain each right. */
export const gainsOf = (topic: string, gainers: readonly LetIn[]): string[] =>
  RIGHTS.flatMap((right) => {
    const names = gainers.filter(({ gains }) => gains.includes(right)).map(titleOf);
    return names.length === 0 ? [] : `These members may then ${right} ${topic}: ${namesOf(names)}`;
  });

export function consequencesOf(
  topic: string,
  before: Rule | undefined,
  after: Rule | undefined,
  losers: readonly LockedOut[],
): string[] {
  const sentences = RIGHTS.flatMap((right) => {
    const names = losers
      .filter(({ loses, isOperator }) => loses.includes(right) && !(isOperator && right === "write"))
      .map(titleOf);
    return names.length === 0 ? [] : `These members may no longer ${right} ${topic}: ${namesOf(names)}`;
  });
  const operators = losers.filter(({ loses, isOperator }) => isOperator && loses.includes("write")).map(titleOf);
  if (operators.length > 0)
    sentences.push(`These operators may then write ${topic} only through a keeper: ${namesOf(operators)}`);
  const untyped = losers.filter(({ hasProvenType }) => !hasProvenType).map(titleOf);
  if (untyped.length > 0)
    sentences.push(
      `No list allows ${namesOf(untyped)}, whose passes name no type. Give them new tickets: mesh invite --type TYPE`,
    );
  if (after?.isDeleted && classifyName(topic).kind === "dead-letters")
    sentences.push(`A group that sets its failed events aside in ${topic} will stand still until you run --clear.`);
  if (after?.isDeleted && !before?.isDeleted)
    sentences.push(`Every node will delete the events of ${topic} for good, including those that it has not sent yet.`);
  if (after?.days !== undefined && after.days < (before?.days ?? Number.POSITIVE_INFINITY))
    sentences.push(
      `Every node will delete the events of ${topic} that are ${daysOf(after)} days older than the newest one.`,
    );
  return sentences;
}

const LACKING_TEXT: Readonly<Record<Lacking["why"], string>> = {
  "earlier-version": "These members run an earlier version, which enforces no rules",
  "other-rules": "These members lack the rules, because they do not follow the authority or have other rules",
  "no-answer": "These members did not say whether they have the rules",
};

export function lackingLines(lacking: readonly Lacking[]): string[] {
  return Object.entries(LACKING_TEXT).flatMap(([reason, text]) => {
    const names = lacking.filter(({ why }) => why === reason).map(({ name }) => name);
    return names.length === 0 ? [] : `${text}: ${namesOf(names)}`;
  });
}

export const daysOf = ({ days }: Rule) => (days === undefined ? "forever" : `${Number(days.toPrecision(5))}`);
