/** The page People: who is logged in, who else has access, and who has changed what. */
import type { Access, Session } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { useState } from "react";
import { minuteText } from "../format/texts.js";
import { useApi, usePolledApi } from "../hooks/use-api.js";
import { useSession } from "../hooks/use-live.js";
import { Button } from "../parts/fields.js";
import { PageHead } from "../parts/page.js";
import { FailureNote, Section } from "../parts/section.js";
import { RepairDialog } from "../repairs/repair-dialog.js";
import { useRepairs } from "../repairs/use-repairs.js";
import { ACTIONS_HEAD, ActionsCell, Table } from "../tables/table.js";
import { AddPersonDialog } from "./add-person-dialog.js";
import { ChangesSection } from "./changes-section.js";

const POLL_MS = 10_000;
const HEADS = ["Name", "Role", "Access", "Since", "Expires", ACTIONS_HEAD];

export function PeopleTab() {
  const { logOut } = useSession();
  const { data: session, failure } = useApi(targetOf("GET /api/session"));
  const [version, setVersion] = useState(0);
  return (
    <div className="page">
      <PageHead title="People" about={session !== null && <You session={session} />}>
        <Button onClick={logOut}>Log out</Button>
      </PageHead>
      <FailureNote failure={failure} what="Could not find out who you are" />
      {session?.person.role === "operator" && (
        <AccessList mayAdd={session.mayAddPeople} onChanged={() => setVersion((before) => before + 1)} />
      )}
      <ChangesSection key={version} pollMs={POLL_MS} />
    </div>
  );
}

function You({ session: { person, expiresAtMs } }: { readonly session: Session }) {
  const rights = person.role === "viewer" ? "a viewer, so you can look but change nothing" : "an operator";
  return (
    <span data-testid="you">
      {person.via === "shared" ? (
        "You use a shared token, which does not say who you are"
      ) : (
        <>
          You are logged in as <bdi>{person.name}</bdi>
          {expiresAtMs !== null && ` until ${minuteText(expiresAtMs)}`}
        </>
      )}
      . You are {rights}.
    </span>
  );
}

function AccessList({ mayAdd, onChanged }: { readonly mayAdd: boolean; readonly onChanged: () => void }) {
  const { data, failure, refresh } = usePolledApi(targetOf("GET /api/people"), POLL_MS);
  const changed = () => {
    refresh();
    onChanged();
  };
  const { asked, ask, handlers, note } = useRepairs<"add" | Access["person"]>(changed);
  const aside = mayAdd && (
    <Button className="primary" onClick={() => ask("add")}>
      Add a person…
    </Button>
  );
  return (
    <Section title="Access" aside={aside}>
      <FailureNote failure={failure} what="Could not load the people" />
      {data?.people.length === 0 && <p className="controls muted">Nobody has a token or a login of their own yet.</p>}
      {!mayAdd && (
        <p className="controls muted">
          Only the shared token can add a person, for example with <code>mesh people add NAME</code> on the console's
          machine.
        </p>
      )}
      {note}
      {data !== null && data.people.length > 0 && (
        <Table heads={HEADS} className="stacked" testId="people">
          {data.people.map(({ person, sinceMs, expiresAtMs }) => (
            <tr key={`${person.name} ${sinceMs}`}>
              <td className="wrap key-cell">
                <bdi className="row-link">{person.name}</bdi>
              </td>
              <td>{person.role}</td>
              <td>{person.via === "oidc" ? "login" : "token"}</td>
              <td data-label="since">{minuteText(sinceMs)}</td>
              <td
                data-label="expires"
                className={expiresAtMs !== null && expiresAtMs < Date.now() ? "warn" : undefined}
              >
                {expiresAtMs === null ? "never" : minuteText(expiresAtMs)}
              </td>
              <ActionsCell>
                <Button aria-label={`Revoke ${person.name}`} onClick={() => ask(person)}>
                  Revoke…
                </Button>
              </ActionsCell>
            </tr>
          ))}
        </Table>
      )}
      {asked === "add" && <AddPersonDialog onAdded={changed} onClose={handlers.onClose} />}
      {asked !== null && asked !== "add" && (
        <RepairDialog
          title={`Revoke ${asked.name}`}
          verb="Revoke"
          isHarmful
          repair={async (api) => {
            await api.act("DELETE /api/people", { query: { name: asked.name } });
            return `The access of ${asked.name} has ended.`;
          }}
          {...handlers}
        >
          <p>The token and all logins with this name end at once, and their open pages close.</p>
          {asked.via === "oidc" && (
            <p className="warn">
              This person can log in again, until you remove them at the provider or from the console's settings.
            </p>
          )}
        </RepairDialog>
      )}
    </Section>
  );
}
