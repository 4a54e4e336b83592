/** The retained messages of the MQTT hubs that share a topic. */
import { targetOf } from "@meshwork/console/client";
import { bytesText, minuteText } from "../format/texts.js";
import { useSlowApi, useThrottled } from "../hooks/use-api.js";
import { Button } from "../parts/fields.js";
import { Pager, usePaging } from "../parts/paging.js";
import { Empty, FailureNote, Section } from "../parts/section.js";
import { PATIENT, RepairDialog } from "../repairs/repair-dialog.js";
import { useRepairs } from "../repairs/use-repairs.js";
import type { TopicRef } from "../state/topic-routes.js";
import { ACTIONS_HEAD, ActionsCell, NumberCell, num, Table } from "../tables/table.js";

/**
 * The shortest time between two reloads. Sensors change their retained messages all the time, and the console reads all
 * retained messages for each reload.
 */
const AGAIN_MS = 30_000;
const HEADS = ["MQTT topic", "Payload", num("Size"), num("Published")];

interface RetainedSectionProps {
  readonly title: string;
  readonly hubs: TopicRef;
  /** The list of retained messages is reloaded when this number changes. */
  readonly version: number;
}

export function RetainedSection({ title, hubs, version }: RetainedSectionProps) {
  const paging = usePaging();
  const target = targetOf("GET /api/retained", { query: { ...hubs, ...paging.query } });
  const { data, failure, receivedAtMs, refresh } = useSlowApi(target, useThrottled(version, AGAIN_MS));
  const { mayRepair, asked, ask, handlers, note } = useRepairs<string>(refresh);
  return (
    <Section title={title}>
      {data?.retained !== 0 && (
        <Pager paging={paging} matching={data?.matching} placeholder="Search topics and payloads" testId="retained" />
      )}
      {note}
      <FailureNote failure={failure} what="Could not load the retained messages" />
      {data === null && failure === null && <Empty title="Reading…" />}
      {data?.matching === 0 && <Empty title={data.retained === 0 ? "No message is retained" : "No such messages"} />}
      {data !== null && data.messages.length > 0 && (
        <Table
          heads={mayRepair ? [...HEADS, ACTIONS_HEAD] : HEADS}
          className="stacked"
          testId="retained"
          saved={() => data.messages.map((value) => ({ value, receivedAtMs }))}
        >
          {data.messages.map(({ name, text, bytes, atMs }) => (
            <tr key={name}>
              <td className="wrap key-cell mono">
                <bdi className="row-link">{name}</bdi>
              </td>
              <td className="wrap mono">
                <bdi className="clamped">{text}</bdi>
              </td>
              <NumberCell label="size">{bytesText(bytes)}</NumberCell>
              <NumberCell label="published">{minuteText(atMs)}</NumberCell>
              {mayRepair && (
                <ActionsCell>
                  <Button aria-label={`Delete ${name}`} onClick={() => ask(name)}>
                    Delete…
                  </Button>
                </ActionsCell>
              )}
            </tr>
          ))}
        </Table>
      )}
      {asked !== null && (
        <RepairDialog
          title="Delete a retained message"
          verb="Delete"
          isHarmful
          repair={async (api) => {
            await api.act("DELETE /api/retained", { query: { ...hubs, name: asked } }, PATIENT);
            return `The retained message of ${asked} was deleted. The hubs apply the deletion within a few seconds.`;
          }}
          {...handlers}
        >
          <p>
            New subscribers of <bdi className="mono">{asked}</bdi> get no message until a client publishes a retained
            one again.
          </p>
        </RepairDialog>
      )}
    </Section>
  );
}
