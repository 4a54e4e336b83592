/** Tests the console's page with closed meshes: it shows which nodes have a pass, and can invite and remove a node. */
import { spawn } from "node:child_process";
import type { NodeList } from "@meshwork/console/api-types";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Cluster, startCluster } from "../kit/cluster.mjs";
import { firstLine } from "../kit/joined-node.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";
import { act } from "./acting.js";
import { expectAccessible } from "./axe.js";
import { expectNoOverflow, openLive, screenshot, shared, show, textOf } from "./browser.js";

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster(["--closed", "--mesh", "mesh1", "--mesh", "mesh2", "--types", "broker=2"]);
});
afterAll(() => cluster?.stop());

const oneOf = async (type: string) => {
  const { nodes } = await cluster.api<NodeList>("/api/nodes?state=live&mesh=mesh1");
  return nodes.find((node) => node.type === type)!.name!;
};

test("the page shows the mode of each mesh, and since when and from whom each node has its pass", async () => {
  const page = await openLive(cluster);
  const [broker, issuer] = [await oneOf("broker"), await oneOf("console")];
  expect(await textOf(page, "mesh-modes")).toBe("closed");
  expect(await textOf(page, "mode-mesh2")).toBe("closed");
  const linked = page.getByTestId("linked-mesh2-mesh1");
  await linked.waitFor();
  expect(await linked.getAttribute("title")).toMatch(/^mesh1 can be called \(.+\), and may call here: broker/);
  await show(page, "topology", broker);
  const panel = page.getByTestId("node-panel");
  await panel.getByText(new RegExp(`^\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d, from ${issuer}$`)).waitFor();
  await show(page, "nodes");
  expect(await textOf(page, `pass-${broker}`)).toMatch(/^\d{4}-\d\d-\d\d \d\d:\d\d$/);
  expect(await page.getByTestId(`pass-${broker}`).getAttribute("title")).toBe(`Issued by ${issuer}`);
  await expectAccessible(page, "the nodes of closed meshes");
  expect(page.faults).toEqual([]);
});

test("a node joins with the ticket from the page, which loads the QR code only then and forgets the ticket", async () => {
  const page = await openLive(cluster);
  const loaded: string[] = [];
  page.on("request", (request) => loaded.push(request.url()));
  await page.getByTestId("action-invite").click();
  const dialog = page.getByTestId("invite-dialog");
  await dialog.getByLabel("mesh").selectOption("mesh2");
  await dialog.getByLabel("type").fill("sensor");
  await expectAccessible(page, "the dialog for invitations");
  expect(loaded.filter((url) => url.includes("qr-code"))).toEqual([]);
  await dialog.getByTestId("action-confirm").click();
  await dialog.getByRole("img", { name: "QR code" }).waitFor();
  expect(loaded.filter((url) => url.includes("qr-code"))).toHaveLength(1);
  await expectAccessible(page, "a ticket");
  for (const width of [390, 1_920, 1_280]) {
    await page.setViewportSize({ width, height: 844 });
    await expectNoOverflow(page, `a ticket at ${width} px`);
    await screenshot(page, `ticket-${width}`);
  }
  const ticket = await dialog.getByTestId("ticket").inputValue();
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await dialog.getByTestId("copy").click();
  await dialog.getByText("Copied", { exact: true }).waitFor();
  expect(await page.evaluate("navigator.clipboard.readText()")).toBe(ticket);
  await page.keyboard.press("Escape");
  await dialog.waitFor({ state: "detached" });
  expect(await page.content()).not.toContain(ticket);

  // Use the ticket in upper case, which is how a scanner reads it from the QR code.
  const guest = spawn(process.execPath, [MESH_BIN, "node", "--json", "--data-dir", temporaryDirectory()], {
    stdio: ["ignore", "pipe", "ignore"],
    env: { ...process.env, MESH_TICKET: ticket.toUpperCase() },
  });
  killOnExit(guest);
  const { name } = await firstLine(guest);
  expect(name).toMatch(/^mesh2\.sensor\./);
  await page.getByTestId(`card-${name}`).waitFor();
  guest.kill("SIGTERM");
  expect(page.faults).toEqual([]);
});

test("a removed node is gone for all others, and is shown as removed", async () => {
  const page = await openLive(cluster);
  const [broker, issuer] = [await oneOf("broker"), await oneOf("console")];
  // The issuer has no remove button, because removing it would invalidate all passes of the cluster.
  await show(page, "topology", issuer);
  await page.getByTestId("node-actions").waitFor();
  expect(await page.getByTestId("action-remove").count()).toBe(0);
  expect(await act(page, "remove", broker)).toMatch(/([1-9]) of \1 report it as gone/);
  await page.getByTestId("node-panel").getByText("removed", { exact: true }).waitFor();
  expect(await page.getByTestId("action-remove").count()).toBe(0);
  await show(page, "nodes");
  expect(await textOf(page, `pass-${broker}`)).toBe("removed");
  expect(page.faults).toEqual([]);
});

test("a console of open meshes shows neither passes nor invitations", async () => {
  const page = await openLive(shared, "nodes");
  await page.getByRole("columnheader", { name: "Name" }).first().waitFor();
  expect(await page.getByRole("columnheader", { name: "Pass" }).count()).toBe(0);
  await show(page, "topology");
  await page.getByTestId("action-send-any").waitFor();
  for (const testId of ["action-invite", "mesh-modes", "mode-mesh1"])
    expect(await page.getByTestId(testId).count()).toBe(0);
});
