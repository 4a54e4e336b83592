/** A shop and an office in the network lab. Each has a Kafka port, and the shop's uplink is cut. */
import { join } from "node:path";
import { expect, type TestContext, test } from "vitest";
import { classPathOf, jarsOf, kcatProgram } from "../../scripts/lib/kafka-programs.mjs";
import { installPostgres } from "../../scripts/lib/postgres-programs.mjs";
import { PASSWORD, startPostgres } from "../kit/postgres.mjs";
import { java, needs } from "./program.js";
import { linesToText, numbered, Site, startLab } from "./site.js";

const SALES = 100_000;
/** Spark's own scripts pass these options to Java 17. */
const SPARK_OPTIONS = ["java.nio", "sun.nio.ch"].map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`);

async function startSites(context: TestContext, flags: readonly string[]) {
  const lab = await startLab(context, 2);
  const [office, shop] = [await Site.create(lab.hosts[0]), await Site.create(lab.hosts[1])];
  await shop.start([...flags, "--seed", await office.start(flags)]);
  const cut = () => lab.links.uplink(lab.hosts[1]!, lab.hosts, { cut: true });
  return { office, shop, cut, heal: () => lab.links.clear() };
}

test("a shop produces while it is cut off and killed twice, and Spark at the office writes each record once", async (context) => {
  needs(context, kcatProgram, () => classPathOf("SparkToParquet"));
  const { office, shop, cut, heal } = await startSites(context, ["--keep", "sales", "--kafka-partitions", "sales=3"]);
  await shop.produce("sales", ["before the cut"]);
  await office.values("sales", 1);
  await cut();

  const sales = numbered("sale", SALES);
  // With -E, kcat waits for a broker that has gone.
  const till = shop.kcat("-P", "-E", "-t", "sales", "-K:", "-zlz4", "-Xenable.idempotence=true", "-Xbatch.size=4096");
  const sell = (from: number, to: number) =>
    linesToText(sales.slice(from, to).map((sale, index) => `till-${index % 100}:${sale}`));
  // The node is killed as soon as it has the first of 40,000 records, so kcat has requests under way.
  for (const from of [0, 40_000]) {
    const arrival = shop.values("sales", from + 2);
    till.write(sell(from, from + 40_000));
    await arrival;
    await shop.crash();
  }
  await till.finish(sell(80_000, SALES));
  expect(await shop.values("sales")).toHaveLength(SALES + 1);

  const spark = office.run(java(classPathOf("SparkToParquet"), ...SPARK_OPTIONS, "SparkToParquet", office.server));
  let runs = 0;
  const runSpark = async () => {
    spark.write("\n");
    return (await spark.printed(new RegExp(`(?:(\\d+ rows, \\d+ values)\n){${++runs}}`)))[1];
  };
  expect(await runSpark()).toBe("1 rows, 1 values");
  await heal();
  // Spark runs once while the records arrive, and once when all of them are there.
  await office.values("sales", 2);
  await runSpark();
  await office.values("sales", SALES + 1);
  expect(await runSpark()).toBe(`${SALES + 1} rows, ${SALES + 1} values`);
  expect(new Set(await office.values("sales"))).toEqual(new Set(["before the cut", ...sales]));
});

/** Starts PostgreSQL outside the lab, and forwards the site's port 5432 to it. */
async function startDatabase(site: Site) {
  const database = await startPostgres();
  await database.sql("ALTER SYSTEM SET wal_level = logical");
  await database.stop();
  await database.start();
  const socket = join(database.directory, `.s.PGSQL.${database.port}`);
  site.run({ words: ["socat", "TCP-LISTEN:5432,bind=127.0.0.1,fork", `UNIX-CONNECT:${socket}`] });
  return database;
}

function startConnect(site: Site) {
  const topics = ["config", "offset", "status"].flatMap((kind) => [
    [`${kind}.storage.topic`, `connect-${kind}`],
    [`${kind}.storage.replication.factor`, 1],
  ]);
  site.writeProperties("connect.properties", {
    "bootstrap.servers": site.server,
    "group.id": "connect",
    listeners: "http://127.0.0.1:8083",
    "key.converter": "org.apache.kafka.connect.json.JsonConverter",
    "value.converter": "org.apache.kafka.connect.json.JsonConverter",
    "value.converter.schemas.enable": false,
    "plugin.discovery": "service_load",
    ...Object.fromEntries(topics),
  });
  const classPath = [jarsOf("kafka"), jarsOf("debezium")].map((jars) => join(jars, "*")).join(":");
  return site.run(java(classPath, "org.apache.kafka.connect.cli.ConnectDistributed", "connect.properties"));
}

const DEBEZIUM = {
  "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
  "plugin.name": "pgoutput",
  "topic.prefix": "shop",
  "database.hostname": "127.0.0.1",
  "database.user": "mesh",
  "database.password": PASSWORD,
  "database.dbname": "shop",
  "database.sslmode": "disable",
};

test("Debezium in Connect at a shop delivers the table Items to the office, across a cut and a second start", async (context) => {
  needs(context, kcatProgram, installPostgres, ...(["kafka", "debezium"] as const).map((name) => () => jarsOf(name)));
  const topic = "shop.public.Items";
  const { office, shop, cut, heal } = await startSites(context, ["--keep", topic]);
  const { sql } = await startDatabase(shop);
  await sql(`CREATE TABLE "Items" (id int PRIMARY KEY); INSERT INTO "Items" SELECT generate_series(1, 1000)`);
  const connect = startConnect(shop);
  const curl = "curl -fsS --noproxy * --retry 300 --retry-delay 1 --retry-all-errors -X PUT --json".split(" ");
  const request = [JSON.stringify(DEBEZIUM), "http://127.0.0.1:8083/connectors/items/config"];
  await shop.run({ words: [...curl, ...request] }).finish();
  await office.values(topic, 1_000);

  await cut();
  await sql(`INSERT INTO "Items" VALUES (1001)`);
  await shop.values(topic, 1_001);
  await connect.stop("SIGTERM");
  await shop.crash();
  await sql(`DELETE FROM "Items" WHERE id = 7`);
  // Connect has to find the connector and its position in its own topics. Otherwise, it would take a second snapshot.
  startConnect(shop);
  await shop.values(topic, 1_003);
  expect(await office.values(topic)).toHaveLength(1_000);

  await heal();
  await office.values(topic, 1_003);
  const changes = (await office.values(topic)).map((value) => {
    if (value === "NULL") return "tombstone";
    const { op, before, after } = JSON.parse(value);
    return `${op} ${(after ?? before).id}`;
  });
  const snapshot = Array.from({ length: 1_000 }, (_, index) => `r ${index + 1}`);
  expect(changes).toEqual([...snapshot, "c 1001", "d 7", "tombstone"]);
});
