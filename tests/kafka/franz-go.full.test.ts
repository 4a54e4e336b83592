/**
 * Runs those of franz-go's own tests that use a broker. They run on a host of the lab, because some of its clients
 * have built-in addresses, at which this machine could have another program.
 *
 * | test that is left out | reason |
 * | --- | --- |
 * | TxnEtl | The port has no transactions. |
 * | ConsumeRegex | The test expects the topic `__consumer_offsets`. |
 * | ConsumeMaxDecompressBatchBytes, Pooling | The tests expect compressed answers, and the port does not compress. |
 * | IssueFetchLargerThanBrokerMaxReadBytes | The test produces a record of 5 MiB, and an event has at most 1 MiB. |
 * | IssueProduceBrokerTooOldFailsRecords | The test skips itself, because the port announces Produce from version 0. |
 * | 848RegexBrokerResolves, the cases `848` of GroupETL and GroupSimple | The port has only the classic group protocol. |
 * | ShareGroup…, ConsumeRegexShareSkipsInternal | The port has no share groups. |
 * | SCRAMAuth…, OAuthAuth | The port has only SASL PLAIN. |
 */
import { expect, test } from "vitest";
import { franzGoTests } from "../../scripts/lib/kafka-programs.mjs";
import { needs } from "./program.js";
import { Site, startLab } from "./site.js";

const PASSING = `UnknownGroupOffsetFetchPinned Ping Issue1034 Issue325 ConsumeTopicRetrieval ConsumeTopicRetrieval_Many
  Issue337 DirectPartitionPurge Issue434 AddRemovePartitions PauseIssue489 PauseIssueOct2023 Issue523 Issue648 Issue810
  Issue865 GroupSimple HookPollStart GroupETL Client_Produce Issue769
  IssueProduceSyncManualPartitionNegativeDoesNotPanic Issue831 Client_ProduceLargeMessages`.split(/\s+/);

test("franz-go's own tests pass", async (context) => {
  needs(context, franzGoTests);
  const lab = await startLab(context, 1);
  const site = await Site.create(lab.hosts[0]);
  // The tests expect that offsets begin at 0, and that they can delete their topics.
  await site.start([], { MESH_KAFKA_TEST_MODE: "1" });
  const tests = site.run({
    words: [franzGoTests(), "-test.v", "-test.parallel=8", `-test.run=^Test(${PASSING.join("|")})$`],
    env: { KGO_SEEDS: site.server, KGO_TEST_RF: "1", KGO_TEST_RECORDS: "2000", KGO_LOG_LEVEL: "none" },
  });
  const lines = await tests.finish();
  const passed = lines.flatMap((line) => /^--- PASS: Test(\w+)/.exec(line)?.[1] ?? []);
  expect(passed.sort()).toEqual(PASSING.toSorted());
});
