/** Runs Flink, Kafka Streams and MirrorMaker against one port. `sites.full.test.ts` has Spark and Connect. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { classPathOf, jarsOf, kcatProgram } from "../../scripts/lib/kafka-programs.mjs";
import { freePort } from "../kit/free-port.mjs";
import { java, needs } from "./program.js";
import { numbered, Site } from "./site.js";

test("Flink copies each record, although its job fails once", async (context) => {
  needs(context, kcatProgram, () => classPathOf("FlinkCopy"));
  const site = await Site.create();
  await site.start(["--keep", "sales,copy", "--kafka-partitions", "sales=3"]);
  const [early, late] = [numbered("early", 500), [...numbered("late", 250), "poison", ...numbered("last", 250)]];
  await site.produce("sales", early);
  const flink = site.run(
    java(classPathOf("FlinkCopy"), `-Djava.io.tmpdir=${site.directory}`, "FlinkCopy", site.server),
  );
  await flink.printed(/^checkpoint/m);
  await site.values("copy", early.length);
  // The next checkpoint may have begun before the last record was copied, but the one after it covers all records.
  const checkpoints = flink.stdout.match(/^checkpoint/gm)!.length;
  await flink.printed(new RegExp(`(checkpoint \\d+\n){${checkpoints + 2}}`));

  await site.produce("sales", late);
  await flink.printed(/^failed\n.*^checkpoint/ms);
  await expect.poll(async () => new Set(await site.values("copy"))).toEqual(new Set([...early, ...late]));
  // The sink may repeat only the records that came after the last checkpoint.
  expect((await site.values("copy")).filter((value) => value.startsWith("early"))).toHaveLength(early.length);
});

test("Kafka Streams counts, and restores its counts from the changelog after the node was killed", async (context) => {
  needs(context, kcatProgram, () => classPathOf("CountByValue"));
  const site = await Site.create();
  await site.start(["--keep", "sales", "--kafka-partitions", "sales=3"]);
  const items = ["tea", "milk", "rice", "salt"];
  const sales = Array.from({ length: 10_000 }, (_, index) => items[index % items.length]!);

  // Each round has an empty directory for its state.
  for (const round of [1, 2]) {
    await site.produce("sales", sales);
    const streams = site.run(java(classPathOf("CountByValue"), "CountByValue", site.server, `state-${round}`));
    const total = (round * sales.length) / items.length;
    for (const item of items) await streams.printed(new RegExp(`^${item} ${total}$`, "m"));
    const counts = Object.fromEntries((await streams.finish()).map((line) => line.split(" ")));
    expect(counts).toEqual(Object.fromEntries(items.map((item) => [item, `${total}`])));
    if (round === 1) await site.crash();
  }
});

/** Starts a real Kafka with one broker, at the address of a site that has no node. */
async function startKafka(): Promise<Site> {
  const [site, controller] = [await Site.create(), `127.0.0.1:${await freePort()}`];
  site.writeProperties("kafka.properties", {
    "process.roles": "broker,controller",
    "node.id": 1,
    "controller.quorum.voters": `1@${controller}`,
    "controller.listener.names": "CONTROLLER",
    listeners: `PLAINTEXT://${site.server},CONTROLLER://${controller}`,
    "log.dirs": join(site.directory, "logs"),
    "offsets.topic.replication.factor": 1,
    "offsets.topic.num.partitions": 1,
    "group.initial.rebalance.delay.ms": 0,
  });
  const jars = join(jarsOf("kafka"), "*");
  const format = ["format", "-t", "meshworkMirrorTestKafA", "-c", "kafka.properties"];
  await site.run(java(jars, "kafka.tools.StorageTool", ...format)).finish();
  const logsStart = "-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info";
  await site.run(java(jars, logsStart, "kafka.Kafka", "kafka.properties")).printed(/Kafka Server started/);
  return site;
}

test("MirrorMaker copies topics to and from a real Kafka, and goes on after the node was killed", async (context) => {
  needs(context, kcatProgram, ...(["kafka", "mirror"] as const).map((name) => () => jarsOf(name)));
  const site = await Site.create();
  await site.start(["--keep", "sales,kafka.orders", "--kafka-partitions", "sales=3"]);
  const [early, late] = [numbered("early", 5_000), numbered("late", 5_000)];
  await site.produce("sales", early);
  const kafka = await startKafka();
  const orders = numbered("order", 1_000);
  await kafka.produce("orders", orders);
  site.writeProperties("mirror.properties", {
    clusters: "shop,kafka",
    "shop.bootstrap.servers": site.server,
    "kafka.bootstrap.servers": kafka.server,
    "shop->kafka.enabled": true,
    "shop->kafka.topics": "sales",
    "kafka->shop.enabled": true,
    "kafka->shop.topics": "orders",
    "offset-syncs.topic.location": "target",
    "sync.topic.acls.enabled": false,
    "emit.heartbeats.enabled": false,
    ...Object.fromEntries(
      ["", "checkpoints.topic.", "offset-syncs.topic.", "offset.storage.", "status.storage.", "config.storage."].map(
        (topic) => [`${topic}replication.factor`, 1],
      ),
    ),
  });
  site.run(java(join(jarsOf("mirror"), "*"), "org.apache.kafka.connect.mirror.MirrorMaker", "mirror.properties"));
  await expect.poll(() => kafka.kcat("-L").finish()).toContain('  topic "shop.sales" with 3 partitions:');
  await kafka.values("shop.sales", early.length);
  await expect.poll(() => site.kcat("-L").finish()).toContain('  topic "kafka.orders" with 1 partitions:');
  await site.values("kafka.orders", orders.length);
  const events = await site.mesh("read", "kafka.orders", "--json");
  expect(events.map((line) => JSON.parse(line).text)).toEqual(orders);

  await site.crash();
  await site.produce("sales", late);
  await kafka.values("shop.sales", early.length + late.length);
  expect((await kafka.values("shop.sales")).sort()).toEqual([...early, ...late].sort());
});
