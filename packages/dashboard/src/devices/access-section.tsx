/** Lists the clients that may log in at the console's node. Other nodes do not reveal their clients. */
import type { NodeClients } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { minuteText } from "../format/texts.js";
import { useApi } from "../hooks/use-api.js";
import { Button } from "../parts/fields.js";
import { FailureNote, Section } from "../parts/section.js";
import { NodeName } from "../parts/texts.js";
import { RepairDialog } from "../repairs/repair-dialog.js";
import { useRepairs } from "../repairs/use-repairs.js";
import { ACTIONS_HEAD, ActionsCell, Table } from "../tables/table.js";
import { AddClientDialog } from "./add-client-dialog.js";

type Client = NodeClients["clients"][number];
type Asked = { readonly action: "add" } | { readonly action: "remove"; readonly name: string };

const HEADS = ["Client", "May", "Expires"];
const RIGHTS = {
  append: "append to",
  read: "read",
  work: "work on",
  call: "call",
  mqtt: "publish and subscribe to",
  mqttPublish: "publish to",
  mqttSubscribe: "subscribe to",
} as const;

function rightsText(client: Client): string {
  const rights = (Object.keys(RIGHTS) as (keyof typeof RIGHTS)[]).filter((right) => client[right].length > 0);
  return rights.map((right) => `${RIGHTS[right]} ${client[right].join(", ")}`).join("; ") || "do nothing";
}

/** Shows the list of clients, and reloads it whenever `version` changes. */
export function AccessSection({ version }: { readonly version: number }) {
  const { data, failure, refresh } = useApi(targetOf("GET /api/clients"), version);
  const { mayRepair, asked, ask, handlers, note } = useRepairs<Asked>(refresh);
  const aside = mayRepair && data?.serves === true && (
    <Button className="primary" onClick={() => ask({ action: "add" })}>
      Add a client…
    </Button>
  );
  return (
    <Section title="Access" aside={aside}>
      <FailureNote failure={failure} what="Could not load the clients" />
      {data !== null && (
        <p className="controls muted" data-testid="access-note">
          {data.serves ? (
            <>
              {data.clients.length === 0 ? "No client has a token for" : "These clients may log in at"}{" "}
              <NodeName name={data.node} />, which runs this console.
            </>
          ) : (
            "This console cannot add or remove clients, because its node has no port for HTTP, MQTT or Kafka."
          )}{" "}
          Each node keeps its own list. For another node, run <code>mesh client</code> or{" "}
          <code>mesh console --node DIR</code> on its machine.
        </p>
      )}
      {note}
      {data !== null && data.clients.length > 0 && (
        <Table heads={mayRepair ? [...HEADS, ACTIONS_HEAD] : HEADS} className="stacked" testId="access">
          {data.clients.map((client) => (
            <tr key={client.name}>
              <td className="wrap key-cell">
                <bdi className="row-link">{client.name}</bdi>
              </td>
              <td className="wrap">
                <bdi>{rightsText(client)}</bdi>
              </td>
              <td
                data-label="expires"
                className={(client.expiresAtMs ?? Number.POSITIVE_INFINITY) < Date.now() ? "warn" : undefined}
              >
                {client.expiresAtMs === null ? "never" : minuteText(client.expiresAtMs)}
              </td>
              {mayRepair && (
                <ActionsCell>
                  <Button
                    aria-label={`Remove ${client.name}`}
                    onClick={() => ask({ action: "remove", name: client.name })}
                  >
                    Remove…
                  </Button>
                </ActionsCell>
              )}
            </tr>
          ))}
        </Table>
      )}
      {asked?.action === "add" && <AddClientDialog onAdded={refresh} onClose={handlers.onClose} />}
      {asked?.action === "remove" && (
        <RepairDialog
          title={`Remove ${asked.name}`}
          verb="Remove"
          isHarmful
          repair={async (api) => {
            await api.act("DELETE /api/clients/{name}", { path: { name: asked.name } });
            return `The client ${asked.name} was removed.`;
          }}
          {...handlers}
        >
          <p>The node refuses the client's token and password within a second. Its events stay.</p>
        </RepairDialog>
      )}
    </Section>
  );
}
