/** A member of a Kafka group, which commits after each record. Its topic has one partition. */
import { batchOf, ErrorCode, type FetchedRecord, recordsIn, VirtualPort } from "@meshwork/kafka/testing";
import { type Consumer, type Got, NAME, oncePerNode, TOPIC } from "../consumer.js";

const EARLIEST = -2;
const RETRY_MS = 100;
/** A consumer's subscription begins with a version and the list of its topics. */
const SUBSCRIPTION = Buffer.concat([Buffer.of(0, 0, 0, 0, 0, 1, 0, TOPIC.length), Buffer.from(TOPIC)]);

const portOf = oncePerNode((node) => VirtualPort.start(node));

function checked<Answer extends { readonly errorCode: number }>(answer: Answer | undefined): Answer {
  if (answer?.errorCode !== ErrorCode.NONE) throw new Error(`the port answers ${JSON.stringify(answer)}`);
  return answer;
}

const eventIn = ({ key, value, time, headers }: FetchedRecord): Got => ({
  text: value?.toString() ?? "",
  key: key?.toString(),
  headers: headers.length === 0 ? undefined : Object.fromEntries(headers.map((pair) => pair.map(String))),
  time,
  isDeletion: value === null || undefined,
});

export const kafkaGroup: Consumer = {
  name: "Kafka group",
  machine: { keep: [TOPIC] },
  notOnLeaf: "A port serves consumers only the topics that its node keeps, and a leaf cannot be a keeper.",
  staysAtNode: true,
  fields: ["key", "headers", "time", "isDeletion"],

  async start({ mesh, node, handle, isPatient }) {
    const client = (await portOf(node)).connect();
    const groupId = NAME;
    const sessionTimeoutMs = isPatient ? 600_000 : 45_000;
    const protocols = [{ name: "range", metadata: SUBSCRIPTION }];
    const joining = {
      groupId,
      sessionTimeoutMs,
      rebalanceTimeoutMs: sessionTimeoutMs,
      protocolType: "consumer",
      protocols,
    };
    const { memberId, generationId } = checked(await client.call("JoinGroup", joining, 3));
    checked(await client.call("SyncGroup", { groupId, memberId, generationId, assignments: [{ memberId }] }));
    const asked = { groupId, topics: [{ name: TOPIC, partitionIndexes: [0] }] };
    const [group] = (await client.call("OffsetFetch", { groups: [asked] })).groups;
    const earliest = async () => {
      const partitions = [{ partitionIndex: 0, timestamp: EARLIEST }];
      const { topics } = await client.call("ListOffsets", { topics: [{ name: TOPIC, partitions }] });
      return checked(topics[0]!.partitions[0]).offset;
    };
    let offset = checked(checked(group).topics[0]!.partitions[0]).committedOffset;
    if (offset < 0) offset = await earliest();

    const commit = async () => {
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, committedOffset: offset }] }];
      const answer = await client.call("OffsetCommit", {
        groupId,
        memberId,
        generationIdOrMemberEpoch: generationId,
        topics,
      });
      checked(answer.topics[0]!.partitions[0]);
    };
    const loop = async () => {
      for (;;) {
        const topics = [
          { topic: TOPIC, partitions: [{ partition: 0, fetchOffset: offset, partitionMaxBytes: 2 ** 20 }] },
        ];
        const { responses } = await client.call(
          "Fetch",
          { maxWaitMs: 500, minBytes: 1, maxBytes: 2 ** 20, topics },
          12,
        );
        const partition = responses[0]!.partitions[0]!;
        if (partition.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER) await mesh.sleep(RETRY_MS);
        else checked(partition);
        const { records, next } = recordsIn(partition.records, offset);
        for (const record of records) {
          await handle(eventIn(record));
          offset = record.offset + 1;
          await commit();
        }
        if (next === offset) checked(await client.call("Heartbeat", { groupId, memberId, generationId }));
        else {
          offset = next;
          await commit();
        }
      }
    };
    // The program ends at the first error, as when its connection has closed.
    loop().catch(() => client.close());
    const goodbye = async () => {
      client.close();
      await (await portOf(node)).connect().call("LeaveGroup", { groupId, members: [{ memberId }] });
    };
    return { goodbye };
  },

  async produce(_, node, value) {
    const client = (await portOf(node)).connect();
    const records = [batchOf([{ key: "berlin", value, time: node.host.clock.wallMs() }])];
    const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
    const { responses } = await client.call("Produce", { acks: -1, timeoutMs: 10_000, topicData }, 9);
    client.close();
    checked(responses[0]!.partitionResponses[0]);
  },
};
