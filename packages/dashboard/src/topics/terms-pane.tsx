/** Shows a topic's rule and its retention. */
import type { TopicView } from "@meshwork/console/api-types";
import { Fragment } from "react";
import { Pane } from "../parts/page.js";
import { NodeName } from "../parts/texts.js";
import { briefKeptText, daysText } from "./topic-terms.js";

const RIGHTS = { writers: "May write", readers: "May read", keepers: "May keep" } as const;
type Right = keyof typeof RIGHTS;

export function TermsPane({ topic }: { readonly topic: TopicView }) {
  const { rule = null, keepers } = topic;
  const isLinked = topic.topic.startsWith("@");
  const typesText = (right: Right) => {
    const types = rule?.areTypesEnforced ? rule[right] : null;
    // The right to keep includes the other two rights.
    return types ? [...new Set([...types, ...(rule!.keepers ?? [])])].join(", ") : "every member";
  };
  const ownLists = (right: Right) =>
    keepers.flatMap(({ name, terms }) => (right !== "keepers" && terms?.[right] ? { name, types: terms[right] } : []));
  return (
    <Pane title="Rule and retention" testId="topic-terms">
      <dl className="terms">
        <dt>Retention</dt>
        <dd>{briefKeptText(topic)}</dd>
        <dt>Rule</dt>
        <dd>
          {isLinked ? "none: the link to the other mesh gives the rights" : rule === null && "none"}
          {rule !== null && (
            <>
              signed for <code>{rule.topic}</code>
              {rule.days !== null && `, with a limit of ${daysText(rule.days)}`}
            </>
          )}
        </dd>
        {(Object.keys(isLinked ? {} : RIGHTS) as Right[]).map((right) => (
          <Fragment key={right}>
            <dt>{RIGHTS[right]}</dt>
            <dd>
              {typesText(right)}
              {ownLists(right).map(({ name, types }) => (
                <p key={name} className="muted small">
                  <NodeName name={name} /> serves only {types.join(", ")} and its own type.
                </p>
              ))}
            </dd>
          </Fragment>
        ))}
      </dl>
      {rule?.areTypesEnforced === false && (rule.writers ?? rule.readers ?? rule.keepers) !== null && (
        <p className="warn small">The rule names types of nodes, but they do not apply while the mesh is open.</p>
      )}
      {!isLinked && topic.kind === "ordinary" && (
        <p className="muted small">
          To change the rule, run <code>mesh rules {topic.topic}</code> where the authority's file is.
        </p>
      )}
    </Pane>
  );
}
