/** People log in to the console of a mesh from `mesh init`, over TLS, with tokens and at a real provider. The tests must run in order. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startProvider } from "../../packages/console/test/oidc-provider.js";
import { expectNoOverflow, openLive, openPage, show, TABS, textOf, untilAnswered, untilState } from "./browser.js";
import { DESK, expectPresentable, useRealMesh } from "./real-mesh.js";

const mesh = useRealMesh();
const provider = await startProvider();
/** The test's certificate is self-signed. */
const BROWSER = { ...DESK, ignoreHTTPSErrors: true };
const CHANGING = /^(Edit|Add|Revoke|Remove|Retire|Retry|Discard|Rewind|Delete|Dismiss|Acknowledge|Invite|Send|Reset)\b/;
let url = "";

beforeAll(async () => {
  const [certificate, key] = [join(mesh.office.cwd, "chain.pem"), join(mesh.office.cwd, "key.pem")];
  const kind = ["-newkey", "rsa:2048", "-nodes", "-subj", "/CN=console"];
  execFileSync("openssl", ["req", "-x509", ...kind, "-keyout", key, "-out", certificate], { stdio: "ignore" });
  url = mesh.url.replace("http:", "https:");
  provider.register(url);
  const { issuer, clientId, clientSecret } = provider.oidc;
  await mesh.restartConsole(["--tls-certificate", "chain.pem", "--tls-key", "key.pem"], {
    MESH_CONSOLE_OIDC_ISSUER: issuer,
    MESH_CONSOLE_OIDC_CLIENT_ID: clientId,
    MESH_CONSOLE_OIDC_CLIENT_SECRET: clientSecret,
    MESH_CONSOLE_OIDC_OPERATORS: "kim@example.org, group:ops",
    MESH_CONSOLE_OIDC_VIEWERS: "@example.org",
  });
});
afterAll(provider.close);

const press = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true }).first().click();
const untilText = (page: Page, testId: string, text: RegExp) => expect.poll(() => textOf(page, testId)).toMatch(text);

async function signIn(page: Page, account: string): Promise<void> {
  await press(page, /^Log in with 127/);
  await page.getByLabel("Account").fill(account);
  await press(page, "Sign in");
}

test("a viewer from the page sees no way to change anything, and loses the page when revoked", async () => {
  const owner = await openLive({ url, token: mesh.token }, "people", BROWSER);
  await press(owner, "Add a person…");
  await owner.getByLabel("Name").fill("Jo <b>1</b>");
  await press(owner, "Add");
  const address = await owner.getByLabel("Address with token").inputValue();
  await owner.getByRole("img", { name: "The address as a QR code" }).waitFor();
  await expectPresentable(owner, "people-token");
  await owner.keyboard.press("Escape");

  const viewer = await openPage(address, BROWSER);
  await untilText(viewer, "tab-people", /^Jo <b>1<\/b>$/);
  for (const tab of [...TABS, "people"]) {
    await show(viewer, tab);
    await untilAnswered(viewer);
    expect(await viewer.getByRole("button", { name: CHANGING }).allTextContents(), tab).toEqual([]);
  }
  await untilText(viewer, "changes", /Shared tokenAdd a personname Jo <b>1<\/b> role viewer done/);
  expect([await viewer.getByTestId("people").count(), viewer.faults]).toEqual([0, []]);

  await press(owner, "Revoke Jo <b>1</b>");
  await press(owner, "Revoke");
  await untilText(viewer, "token-gate", /refused the token/);
  expect(owner.faults).toEqual([]);
});

test("an operator logs in at the provider, returns to the wanted page, and is recorded in the mesh's topic", async () => {
  const page = await openPage(`${url}/#/sites`, BROWSER);
  await page.getByRole("button", { name: /^Log in with/ }).waitFor();
  await expectPresentable(page, "login");
  await signIn(page, "anna");
  await untilText(page, "tab-people", /^anna@example.org$/);
  expect(page.url()).toBe(`${url}/#/sites`);
  await page.getByRole("row", { name: /Paris/ }).getByRole("button", { name: /^Edit/ }).click();
  await page.getByLabel("Label").fill("Lyon");
  await press(page, "Save");
  await page.getByRole("row", { name: /Lyon/ }).waitFor();

  const token = await mesh.office.run("people", "add", "kim", "--role", "operator", "--expires", "30d");
  expect(await mesh.office.run("people")).toMatch(/anna@example.org +operator +login.*\nkim +operator +token/);
  await mesh.office.run("people", "revoke", "kim", "--url", mesh.url, "--token", token);
  await page.getByTestId("tab-people").click();
  await untilText(page, "changes", /kimRevoke a person.*anna@example.orgLabel a sitesite Lyon.*label Lyon done/);
  await expectPresentable(page, "people");
  await page.setViewportSize({ width: 1_280, height: 800 });
  await expectNoOverflow(page, "the header with a name");
  await expect.poll(() => mesh.office.run("read", "console.changes")).toMatch(/anna@example.org.*Lyon.*"done"/);
  expect(await mesh.office.run("read", "console.changes")).not.toContain(token);
  expect(page.faults).toEqual([]);

  const second = await page.context().newPage();
  await second.goto(url);
  await untilState(second, "live");
  await press(page, "Log out");
  for (const tab of [page, second]) await untilText(tab, "token-gate", /Log in to the console/);
  await expect.poll(() => mesh.office.run("people")).toBe("");
});

test("a person without a role learns why, and can choose another account", async () => {
  const page = await openPage(url, BROWSER);
  await signIn(page, "eve");
  await untilText(page, "token-gate", /has no role.*no verified email address/);
  await signIn(page, "ben");
  await untilText(page, "tab-people", /^ben@example.org$/);
});
