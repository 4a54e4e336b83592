/** Two closed meshes, each on its own host, store their topics at the gateway of a third mesh. */
import { encodeTopicGive, encodeTopicRead, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { LabMesh } from "./lab-mesh.mjs";
import { link, linkAll } from "./linked-sites.mjs";

const AT_SHOP = { mesh: "shop" };
const TENANTS = ["acme", "rome"];

/**
 * Lets two tenants, acme and rome, append to a topic at the same keeper, and returns the events that each of them reads
 * back. acme also tries to access other meshes' topics, and the results of these attempts are returned too.
 */
export async function shareKeeper() {
  const first = await LabMesh.up({ hosts: 4 });
  const { lab } = first;
  const shop = new LabMesh(lab, "shop");
  const meshes = TENANTS.map((name) => new LabMesh(lab, name));
  try {
    const [keeperHost, secondHost, ...hosts] = lab.hosts;
    const keep = { orders: {}, "@acme/*": {}, "@rome/*": {} };
    const keeper = await shop.gateway(keeperHost, { keep });
    // A node that has just started refuses guests until it has heard from another member, or until 10 s have passed.
    // Add a second member to avoid that wait.
    await shop.join(secondHost, keeper, "desk", { type: "desk" });
    await shop.converged();
    const tenants = await Promise.all(meshes.map((mesh, index) => mesh.gateway(hosts[index])));
    const sites = tenants.map((gateway, index) => ({ mesh: meshes[index], gateway }));
    const site = { mesh: shop, gateway: keeper };
    await linkAll(site, sites, ["gateway"]);
    for (const tenant of sites) await link(tenant, site, []);
    await keeper.call("appendText", { topic: "orders", text: "of the shop", options: { copies: 0 } });
    for (const [index, tenant] of tenants.entries())
      await tenant.call("appendText", { topic: "orders", text: `of ${TENANTS[index]}`, options: AT_SHOP });
    const read = (node, topic, options) => node.call("readTexts", { topic, options });
    const texts = await Promise.all(tenants.map((tenant) => read(tenant, "orders", AT_SHOP)));
    const attempts = await Promise.all(attemptsAt(keeper.id).map((input) => outcomeOf(tenants[0], input)));
    return { texts, attempts, atShop: await read(keeper, "@rome/orders", {}) };
  } finally {
    await Promise.all([shop, ...meshes].map((mesh) => mesh.stop()));
    await first.down();
  }
}

function attemptsAt(target) {
  const nothing = new Uint8Array(0);
  return ["@rome/orders", "@shop/orders", "@acme/orders"].flatMap((topic) => {
    const read = encodeTopicRead({ topic, after: nothing, live: false, isKeeper: true });
    const give = encodeTopicGive({ topic, position: nothing });
    return [
      { target, operation: TOPIC_OPERATIONS.read, body: Buffer.from(read).toString("base64") },
      { target, operation: TOPIC_OPERATIONS.give, body: Buffer.from(give).toString("base64") },
    ];
  });
}

const outcomeOf = (node, input) =>
  node.call("openStream", input).then(
    (text) => `got ${text.length} bytes`,
    () => "failed",
  );
