/**
 * Sets up the closed mesh `shop` for rights-table.test.ts, with its rules, nodes and clients, two linked meshes, and
 * secret events.
 */
import { join } from "node:path";
import { addClient, type Permissions, serveClients } from "@meshwork/clients";
import { serveKafka } from "@meshwork/kafka";
import { serveMqtt } from "@meshwork/mqtt";
import {
  Authority,
  createSecretKeyFile,
  LinksFile,
  type MeshNode,
  type NodeOptions,
  RulesFile,
  startNode,
} from "@meshwork/node";
import { decodePass, formatTicket, parseSeedList, signPass } from "@meshwork/protocol";
import { connectAsync } from "mqtt";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually } from "../kit/wait.mjs";

export const SECRET = "the-secret-4711";
/**
 * The name of the test's group of workers. To find out whether a caller can read a topic, the test normally looks for
 * `SECRET` in what the caller gets. The topic that stores the group's progress does not contain `SECRET`, so there the
 * test looks for this name instead.
 */
export const GROUP = "fraud";
export const FAILED = `sales.${GROUP}.failed`;
export const RECORDS = "mesh.groups.sales";
export const COMPANIONS = [FAILED, RECORDS, "devices.retained", "devices.sessions"];
/**
 * The connect options of a persistent session that belongs to the MQTT user `owner`. A message is queued for this
 * session.
 */
export const SLEEPER = { clientId: "sleeper", clean: false, properties: { sessionExpiryInterval: 600 } };

const MEMBERS = ["office", "till", "billing", "clerk", "kiosk", "untyped"] as const;
/** These nodes are leaves, have been offline, or have a pass that the authority itself has signed. */
const SITES = ["admitted", "teller", "older", "operator", "console", "van", "truck", "returned"] as const;
export type NodeName = (typeof MEMBERS | typeof SITES)[number] | "lima" | "oslo";
/** The text of the event that the node `returned` has appended while it was offline, and did not know the rules. */
export const OFFLINE_SALE = "appended-before-the-rules-arrived";

const RIGHTS = { writers: ["till", "clerk"], readers: ["billing", "clerk"], keepers: ["office"] };
const RULES = ["sales", "devices", "vault.*"].map((topic) => ({ topic, ...RIGHTS }));
const PATTERNS = ["sales.*", "devices.*", "mesh.*"];
const everyRight = (topics: string[]) => ({ read: topics, append: topics, work: topics });
const CLIENTS = {
  exact: everyRight(["sales", "devices"]),
  reader: { read: ["sales", "devices"] },
  writer: { append: ["sales", "devices"] },
  worker: { work: ["sales"] },
  companions: everyRight(COMPANIONS),
  patterns: everyRight(PATTERNS),
  both: everyRight(["sales", "devices", ...PATTERNS]),
  star: everyRight(["*"]),
  none: everyRight(["notes"]),
  owner: { mqtt: ["home/#"] },
  stranger: { mqtt: ["garden/#"] },
} satisfies Record<string, Partial<Permissions>>;
export type ClientName = keyof typeof CLIENTS;

export async function textsOf(node: MeshNode, topic: string, options: { mesh?: string; reader?: string } = {}) {
  const texts: string[] = [];
  for await (const { key, text } of node.read(topic, { live: false, ...options })) texts.push(`${key} ${text()}`);
  return texts.join("\n");
}

export const untilStored = (node: MeshNode, topic: string, text: string): Promise<true> =>
  eventually(`${topic} has ${text}`, async () => (await textsOf(node, topic)).includes(text));

/**
 * Starts the mesh `shop` and its two linked meshes. Each node is added to `nodes`, so that the caller can close the
 * nodes if the start fails.
 */
export async function startShop(nodes: MeshNode[]) {
  const start = async (options: NodeOptions) => {
    const node = await startNode({ dataDir: temporaryDirectory(), sharedProcess: true, ...options });
    nodes.push(node);
    return node;
  };
  const found = async (mesh: string) => {
    const path = join(temporaryDirectory(), `${mesh}.authority`);
    Authority.create(path, mesh, "closed");
    const node = await start({ mesh, type: "issuer", authority: path, keep: [`copy.${mesh}`] });
    return { node, authority: Authority.open(path) };
  };
  const [shop, lima, oslo] = await Promise.all([found("shop"), found("lima"), found("oslo")]);
  const offline = { dataDir: temporaryDirectory(), type: "kiosk" };
  const early = await start({ ...offline, ticket: shop.node.admission.invite({ type: "kiosk" }) });
  await early.append("sales", OFFLINE_SALE, { copies: 0 });
  await early.close({ drainMs: 0 });
  shop.node.admission.publish(new RulesFile(shop.authority).change(RULES).bytes);

  /**
   * Each member is configured to keep two topics that no other node keeps, `vault.<name>` and `open.<name>`. Only the
   * first of them has a rule.
   */
  const member = (name: string, options: NodeOptions = {}, keep = {}) =>
    start({
      type: name,
      ticket: shop.node.admission.invite(options.type === undefined ? { type: name } : {}),
      keep: { [`vault.${name}`]: {}, [`open.${name}`]: {}, ...keep },
      ...options,
    });
  const compact = { compact: true };
  // Each node gets its own source and target topic for `derive`. No rule restricts these topics.
  const unruled = [...MEMBERS, ...SITES].flatMap((name) => [`own.${name}`, `copy.${name}`]);
  const kept = Object.fromEntries(["sales", "devices", "notes", ...unruled].map((topic) => [topic, {}]));
  const [office, till, billing, clerk, kiosk, untyped] = await Promise.all([
    member("office", {}, { ...kept, "devices.retained": compact, "devices.sessions": compact }),
    member("till"),
    member("billing"),
    member("clerk"),
    member("kiosk"),
    // This node calls itself an office, but its pass does not prove that.
    member("untyped", { type: "office" }),
  ]);
  /** Starts a node with a pass as from `mesh admit`. Without `isOperator`, the pass has the format of 0.5.0. */
  const admit = (type: string, isOperator?: boolean) => {
    const { authority, node } = shop;
    const { mesh, root } = authority;
    const secretKeyFile = join(temporaryDirectory(), "node.key");
    const id = createSecretKeyFile(secretKeyFile);
    const fields = { ...decodePass(authority.issuePass(id, "member", [type])), isOperator };
    const grant = {
      kind: "pass",
      pass: signPass(fields, { mesh, id }, (bytes) => authority.sign(bytes)).bytes,
    } as const;
    const ticket = formatTicket({ mesh, root, role: "member", type, seeds: parseSeedList(node.seed), grant });
    return start({ type, ticket, secretKeyFile });
  };
  const leaf = (type: string) => start({ type, ticket: shop.node.admission.invite({ type }), leaf: true });
  const [admitted, teller, older, operator, console, returned, van, truck] = await Promise.all([
    admit("kiosk", false),
    admit("till", false),
    admit("kiosk"),
    admit("kiosk", true),
    admit("console"),
    start(offline),
    leaf("clerk"),
    leaf("kiosk"),
  ]);
  const sites = { admitted, teller, older, operator, console, returned };
  const members = [shop.node, office, till, billing, clerk, kiosk, untyped, ...Object.values(sites)];
  await Promise.all([van.joined(), truck.joined()]);
  await eventually("all members have the rules, and list each other", () =>
    members.every((node) => node.admission.rulesOf() !== undefined && node.directory.size >= members.length),
  );

  const linkTo = ({ node, authority: { mesh, root } }: typeof shop, offers: string[]) => {
    return { mesh, root, name: mesh, seeds: parseSeedList(node.seed), offers };
  };
  const links = [linkTo(lima, ["topic:notes", "topic:sales", "topic:devices"]), linkTo(oslo, ["topic:notes"])];
  shop.node.admission.publish(new LinksFile(shop.authority).change(links).bytes);
  await eventually("all members have the links", () => members.every((node) => node.admission.linksOf()));
  for (const { node, authority } of [lima, oslo])
    node.admission.publish(new LinksFile(authority).change([linkTo(shop, [])]).bytes);

  const tokens = Object.fromEntries(
    Object.entries(CLIENTS).map(([name, rights]) => [name, addClient(office.dataDir, name, rights)]),
  ) as Record<ClientName, string>;
  const kioskToken = addClient(kiosk.dataDir, "star", CLIENTS.star);
  const officeUrl = `http://127.0.0.1:${await serveClients(office, { http: "127.0.0.1:0" })}`;
  const kioskUrl = `http://127.0.0.1:${await serveClients(kiosk, { http: "127.0.0.1:0" })}`;
  const mqttUrl = `mqtt://127.0.0.1:${await serveMqtt(office, { mqtt: "127.0.0.1:0" })}`;
  const officeKafka = (await serveKafka(office, { kafka: "0", kafkaLogin: true }))!;
  const kioskKafka = (await serveKafka(kiosk, { kafka: "0", kafkaLogin: true }))!;

  await till.append("sales", { text: SECRET }, { key: "first", copies: 1 });
  const failing = await billing.work("sales", { group: GROUP, retries: 0 }, () => {
    throw new Error("this sale is suspicious");
  });
  await untilStored(office, FAILED, SECRET);
  await failing.close();
  await untilStored(office, RECORDS, GROUP);

  const login = { protocolVersion: 5, username: "owner", password: tokens.owner } as const;
  const sleeper = await connectAsync(mqttUrl, { ...login, ...SLEEPER });
  await sleeper.publishAsync("home/safe", SECRET, { qos: 1, retain: true });
  await sleeper.subscribeAsync(`home/${SECRET}`, { qos: 1 });
  await sleeper.endAsync();
  await office.append("devices", SECRET, { key: `home/${SECRET}` });
  for (const topic of ["devices.retained", "devices.sessions"]) await untilStored(office, topic, SECRET);

  // Check that both links work. If a guest is refused later, the only possible cause is then a missing offer.
  await office.append("notes", "welcome");
  for (const { node } of [lima, oslo])
    await eventually("the link works", async () =>
      (await textsOf(node, "notes", { mesh: "shop" })).includes("welcome"),
    );

  const guests = { lima: lima.node, oslo: oslo.node };
  const ports = { officeUrl, kioskUrl, mqttUrl, officeKafka, kioskKafka };
  return {
    office,
    till,
    billing,
    clerk,
    kiosk,
    untyped,
    ...sites,
    van,
    truck,
    ...guests,
    tokens,
    kioskToken,
    ...ports,
  };
}

export type Shop = Awaited<ReturnType<typeof startShop>>;
