/** Tests that the console's web page shows the same data as its API, on a running cluster. */
import type { LinkList, NodeList, SendResult, ServiceGraph, TraceList } from "@meshwork/console/api-types";
import { startNode } from "meshwork";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { consoleEnv, mesh } from "../kit/mesh-command.mjs";
import { openLive, screenshot, shared, show, textOf, valuesOf } from "./browser.js";

const nodesOf = async () => (await shared.api<NodeList>("/api/nodes")).nodes.filter(({ live }) => live);

test("topology: shows both meshes with all nodes, and the address no longer contains the token", async () => {
  const page = await openLive(shared);
  expect(page.url()).not.toContain(shared.token);
  const nodes = await nodesOf();
  await expect.poll(() => textOf(page, "nodes-live")).toBe(`${nodes.length}`);
  expect(await textOf(page, "mesh-count")).toBe("2");
  for (const name of ["mesh1", "mesh2"]) await page.getByTestId(`lane-${name}`).waitFor();
  const cards = await valuesOf(page, "", "data-testid", "[data-testid^=card-]");
  expect(cards.sort()).toEqual(nodes.map(({ name }) => `card-${name}`).sort());
  expect(page.faults).toEqual([]);
});

test("topology: shows exactly the links of GET /api/links, and which ends report them", async () => {
  const page = await openLive(shared);
  // The nodes' gossip neighbours keep changing, so poll until the web page and the API show the same state.
  const isSame = async () => {
    const { links } = await shared.api<LinkList>("/api/links");
    const keys = await valuesOf(page, "link", "data-key");
    const reports = await valuesOf(page, "link", "data-report");
    const drawn = keys.map((key, at) => `${key} ${reports[at]}`).sort();
    const said = links.map(({ key, aReports, bReports }) => {
      const isUnheard = aReports === null || bReports === null;
      return `${key} ${aReports && bReports ? "both" : isUnheard ? "unheard" : "one"}`;
    });
    return said.length > 10 && drawn.join() === said.sort().join();
  };
  await expect.poll(isSame, { interval: 200 }).toBe(true);
});

test("pointing at a node shows its links, a click keeps them, and they equal those of the API", async () => {
  const page = await openLive(shared);
  const node = (await nodesOf()).find(({ type, mesh }) => type === "gateway" && mesh === "mesh1")!;
  await page.getByTestId(`card-${node.name}`).hover();
  await page.getByTestId("node-panel").getByText(node.name!).first().waitFor();
  await page.getByTestId(`card-${node.name}`).click();
  await page.mouse.move(2, 400);
  await expect.poll(() => decodeURIComponent(page.url())).toContain(`#/topology/${node.name}`);
  const isSame = async () => {
    const { links } = await shared.api<LinkList>("/api/links");
    const own = links.filter(({ a, b }) => a === node.id || b === node.id);
    const names = own.map(({ a, aName, bName }) => (a === node.id ? bName : aName)).sort();
    const listed = await page.locator("[data-testid=panel-links] li a").allTextContents();
    return own.length > 0 && names.join() === listed.sort().join();
  };
  await expect.poll(isSame).toBe(true);
  await screenshot(page, "topology-chosen");
});

test("nodes: shows the API's metrics, with budgets and frames by kind", async () => {
  const page = await openLive(shared, "nodes");
  const nodes = await nodesOf();
  for (const { name } of nodes) {
    const row = page.getByTestId(`node-row-${name}`);
    await expect.poll(() => row.textContent()).toMatch(/\d\.\d+ \/ [124].*MiB \/ /);
    expect(await textOf(page, `frames-gossip-rx-${name}`)).toMatch(/^[\d,]+$/);
  }
  // A node's count of sent frames keeps growing. The count on the page must therefore lie between the counts that the
  // API returns before and after the page is read.
  const [one] = nodes;
  const shown = async () => Number((await textOf(page, `tx-total-${one!.name}`)).replaceAll(",", ""));
  await expect.poll(shown).toBeGreaterThanOrEqual(one!.framesSent!);
  const total = await shown();
  const said = async () => (await nodesOf()).find(({ key }) => key === one!.key)!.framesSent;
  await expect.poll(said).toBeGreaterThanOrEqual(total);
});

test("1,000 sent messages increase the page's counts by exactly 1,000, at both ends", async () => {
  const page = await openLive(shared, "nodes");
  const nodes = await nodesOf();
  const target = nodes.find(({ type, mesh }) => type === "broker" && mesh === "mesh1")!.name!;
  const sender = nodes.find(({ type }) => type === "console")!.name!;
  const counts = async () => {
    const texts = [`frames-message-tx-${sender}`, `frames-message-rx-${target}`].map((id) => textOf(page, id));
    return (await Promise.all(texts)).map((text) => Number(text.replaceAll(",", "")));
  };
  await expect.poll(counts).toEqual([expect.any(Number), expect.any(Number)]);
  const before = await counts();
  const send = () => {
    const body = JSON.stringify({ to: target, operation: "produce", data: "x", oneWay: true });
    return shared.api<SendResult>("/api/send", { method: "POST", body });
  };
  for (let sent = 0; sent < 1_000; sent += 10) await Promise.all(Array.from({ length: 10 }, send));
  const expected = before.map((count) => count + 1_000);
  await expect.poll(counts).toEqual(expected);
  // Wait for one more update, and check that it does not count the same frames again.
  const seen = await textOf(page, `tx-total-${target}`);
  await expect.poll(() => textOf(page, `tx-total-${target}`)).not.toBe(seen);
  expect(await counts()).toEqual(expected);
});

test("the age of a message counts from its sending, however late its span arrives", async () => {
  const page = await openLive(shared, "messages");
  const [from, to] = ["gateway", "broker"];
  const nodes = await nodesOf();
  const nameOf = (type: string) => nodes.find((node) => node.type === type && node.mesh === "mesh1")!.name!;
  const sentAtMs = Date.now() - 20_000;
  const text = (attributes: Record<string, string>) =>
    Object.entries(attributes).map(([key, stringValue]) => ({ key, value: { stringValue } }));
  const span = {
    traceId: "a9".repeat(16),
    spanId: "b7".repeat(8),
    name: "mesh.message.sent",
    kind: 3,
    startTimeUnixNano: `${sentAtMs}000000`,
    endTimeUnixNano: `${sentAtMs + 5}000000`,
    attributes: text({ "mesh.operation": "late", "mesh.peer.name": nameOf(to), "mesh.outcome": "ok" }),
  };
  const resource = { attributes: text({ "service.name": from, "mesh.node.name": nameOf(from), "mesh.id": "mesh1" }) };
  const body = JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans: [span] }] }] });
  await shared.api("/v1/traces", { method: "POST", body });
  // Search for the message, because the list shows only the newest messages.
  await page.getByPlaceholder("Find messages").fill("late");
  const age = page.getByTestId("message-row").filter({ hasText: "late" }).locator(".age");
  await age.waitFor();
  const shownSeconds = Number.parseInt((await age.textContent())!, 10);
  expect(shownSeconds).toBeGreaterThanOrEqual(20);
  expect(shownSeconds).toBeLessThanOrEqual((Date.now() - sentAtMs) / 1_000);
});

test("topics: shows the API's subscribers, and each name leads to its node", async () => {
  const page = await openLive(shared, "messages");
  const rows = page.getByTestId("topic-prices");
  const shown = async () =>
    (await Promise.all((await rows.all()).map((row) => row.getByRole("link").allTextContents()))).map((names) =>
      names.toSorted(),
    );
  const subscribers = (nodes: NodeList["nodes"], meshName: string) =>
    nodes.filter(({ topics }) => (topics?.[`${meshName}/prices`]?.subscriptions ?? 0) > 0);
  // Each mesh has two nodes of the type `broker`, which subscribe to `prices` when they start.
  await expect
    .poll(async () => {
      const nodes = await nodesOf();
      const said = ["mesh1", "mesh2"].map((name) => subscribers(nodes, name));
      const names = said.map((each) => each.map(({ type, id }) => `${type} ${id!.slice(0, 6)}`).sort());
      return names.every(({ length }) => length === 2) && JSON.stringify(names) === JSON.stringify(await shown());
    })
    .toBe(true);
  const [one] = subscribers(await nodesOf(), "mesh1");
  await rows.getByRole("link", { name: one!.id!.slice(0, 6) }).click();
  await page.getByTestId("node-panel").getByRole("heading", { name: one!.name! }).waitFor();
  expect(page.faults).toEqual([]);
});

test("byte streams: shows those of the demo, once each", async () => {
  const page = await openLive(shared, "messages");
  // The demo's byte streams stay open for only a few seconds, so poll until the web page and the API show the same
  // streams.
  const isSame = async () => {
    const said = (await nodesOf()).flatMap(({ name, streams }) =>
      (streams ?? [])
        .filter(({ operation, direction }) => operation === "file" && direction === "outbound")
        .map(({ peer }) => `file${name}${peer}`),
    );
    const rows = (await page.getByTestId("stream-file").allTextContents()).sort();
    return (
      said.length > 0 && rows.length === said.length && said.sort().every((text, at) => rows[at]!.startsWith(text))
    );
  };
  await expect.poll(isSame, { interval: 200 }).toBe(true);
  expect(page.faults).toEqual([]);
});

test("byte streams: shows one from a node that the console does not list, such as that of `mesh cp`", async () => {
  const page = await openLive(shared, "messages");
  const to = (await nodesOf()).find(({ type, mesh }) => type === "registry" && mesh === "mesh1")!.name!;
  const { stdout } = await mesh(["seed", "--mesh", "mesh1"], consoleEnv(shared));
  const guest = await startNode({
    mesh: "operator",
    type: "operator",
    observe: ["mesh1"],
    seeds: [stdout.trim()],
    dataDir: temporaryDirectory(),
  });
  try {
    const isListed = () => guest.directory.entries({ mesh: "mesh1" }).some(({ name }) => name === to);
    await expect.poll(isListed).toBe(true);
    const stream = await guest.openStream(to, "file");
    const row = page.getByTestId("stream-file").filter({ hasText: to });
    await row.getByText("not listed").waitFor();
    expect(await row.count()).toBe(1);
    await screenshot(page, "messages-streams");
    stream.resume().end();
    await row.waitFor({ state: "detached" });
  } finally {
    await guest.close();
  }
  expect(page.faults).toEqual([]);
});

test("nodes by CPU: the order follows the mean of a minute, not the last second", async () => {
  const page = await openLive(shared, "nodes", {}, "?sort=-cpu");
  const isSame = async () => {
    const rows = await valuesOf(page, "", "data-testid", "[data-testid^=node-row-]");
    const byMean = (await nodesOf()).toSorted((a, b) => b.cpuMeanCores! - a.cpuMeanCores!);
    return rows.join() === byMean.map(({ name }) => `node-row-${name}`).join();
  };
  await expect.poll(isSame, { interval: 200 }).toBe(true);
});

test("the number of a node's links is the same in the table, on its card and on the map", async () => {
  // Choose a member of `mesh2` that is a neighbour of the console. The console is an observer of `mesh2`, not a member.
  const members = (await nodesOf()).filter(({ mesh }) => mesh === "mesh2");
  const isMember = (id: string) => members.some((member) => member.id === id);
  const linksNow = async () => (await shared.api<LinkList>("/api/links")).links.filter(({ mesh }) => mesh === "mesh2");
  const observed = (await linksNow()).find(({ a, b }) => isMember(a) !== isMember(b));
  const node = members.find(({ id }) => observed === undefined || id === observed.a || id === observed.b)!;
  const [table, cards, map] = [
    await openLive(shared, "nodes"),
    await openLive(shared, "nodes", {}, "?view=cards"),
    await openLive(shared, "topology"),
  ];
  await show(map, "topology", node.name!);
  const onCard = cards.getByTestId(`node-tile-${node.name}`).locator("dl div", { hasText: "links" }).locator("dd");
  // Gossip neighbours keep changing, so poll until the table of links, the node's card and the map agree.
  const shown = async () => {
    const own = (await linksNow()).filter(
      ({ a, b }) => (a === node.id && isMember(b)) || (b === node.id && isMember(a)),
    );
    const texts = [textOf(table, `links-${node.name}`), onCard.textContent(), textOf(map, "panel-link-count")];
    const numbers = (await Promise.all(texts)).map((text) => Number.parseInt(text!, 10));
    return new Set([own.length, ...numbers]).size;
  };
  await expect.poll(shown).toBe(1);
});

test("directory: a broker of mesh2 lists only its own mesh, the console lists both, and two brokers agree", async () => {
  const page = await openLive(shared, "directory");
  const nodes = await nodesOf();
  const rows = () => page.locator("[data-testid^=directory-row-]").count();
  await expect.poll(rows).toBe(nodes.length);
  const mesh2 = nodes.filter(({ mesh }) => mesh === "mesh2");
  const [one, other] = mesh2.filter(({ type }) => type === "broker").map(({ name }) => name!);
  await page.getByTestId("directory-as").selectOption(one!);
  await expect.poll(rows).toBe(mesh2.length);
  expect(await textOf(page, "directory-summary")).toMatch(/5 live \(mesh2: 5\).*loaded over the mesh/);
  await page.getByTestId("directory-with").selectOption(other!);
  await expect.poll(() => textOf(page, "directory-difference")).toContain("No differences");
  expect(decodeURIComponent(page.url())).toContain(`#/directory/${one}/${other}`);
  await screenshot(page, "directory-compared");
  expect(page.faults).toEqual([]);
});

test("boot: every node has a trace with all steps", async () => {
  const page = await openLive(shared, "boot");
  const nodes = await nodesOf();
  for (const { name } of nodes) {
    const row = page.getByTestId(`boot-row-${name}`);
    await expect.poll(() => row.getAttribute("data-state")).toBe("ready");
    await expect.poll(() => row.locator(".track .span-bar").count()).toBeGreaterThanOrEqual(5);
    expect(await textOf(page, `boot-total-${name}`)).toMatch(/^[\d.]+ m?s$/);
  }
  const first = page.getByTestId(`boot-row-${nodes[0]!.name}`);
  await first.locator("a").first().click();
  await first.getByText("process start to ready").waitFor();
  await screenshot(page, "boot-open");
  expect(page.faults).toEqual([]);
});

test("traces: a trace across meshes has its client in one mesh and its server in the other", async () => {
  const page = await openLive(shared, "traces");
  const wholeOne = async () => {
    const { traces } = await shared.api<TraceList>("/api/traces?crossMesh=true&operation=produce");
    return traces.find(({ spanCount }) => spanCount >= 4)?.traceId;
  };
  await expect.poll(wholeOne).toBeDefined();
  await show(page, "traces", await wholeOne());
  await page.getByTestId("trace-waterfall").waitFor();
  const [kinds, names] = [await valuesOf(page, "span-row", "data-kind"), await valuesOf(page, "span-row", "data-node")];
  const client = names[kinds.indexOf("client")]!;
  const server = names[kinds.indexOf("server")]!;
  expect(client).toMatch(/^mesh[12]\.gateway\./);
  expect(server).toMatch(/^mesh[12]\.broker\./);
  expect(client.split(".")[0]).not.toBe(server.split(".")[0]);
  await page.getByTestId("span-row").first().getByRole("button").click();
  await page.getByText("mesh.operation").first().waitFor();
  await screenshot(page, "trace-open");
  expect(page.faults).toEqual([]);
});

test("traffic: the map and its table show the demo's calls, also those to the other mesh", async () => {
  const page = await openLive(shared, "traffic");
  for (const [from, to, operation] of [
    ["gateway", "broker", "produce"],
    ["broker", "registry", "schema"],
    ["compute", "broker", "fetch"],
    ["gateway", "compute", "run"],
  ] as const) {
    const edge = page.getByTestId("service-edge").filter({ hasText: new RegExp(`\\.${from}.*\\.${to}${operation}`) });
    await edge.first().waitFor();
  }
  const lines = () => valuesOf(page, "traffic-line", "data-key");
  await expect
    .poll(lines)
    .toEqual(expect.arrayContaining(["mesh1.gateway>mesh1.broker", "mesh1.gateway>mesh2.broker"]));
  await page.getByTestId("traffic-nodes").click();
  const isSame = async () => {
    const { nodeEdges } = await shared.api<ServiceGraph>("/api/services");
    const called = nodeEdges.filter(({ callsPerMinute }) => callsPerMinute !== 0).map(({ key }) => key);
    return called.length > 0 && called.sort().join() === (await lines()).sort().join();
  };
  await expect.poll(isSame, { interval: 200 }).toBe(true);
  await screenshot(page, "traffic-nodes");
  expect(page.faults).toEqual([]);
});
