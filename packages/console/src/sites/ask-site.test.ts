/** Tests what the console makes of a site's answers. tests/browser/add-site.test.ts uses real sites. */
import { MeshError } from "@meshwork/base";
import { expect, onTestFinished, test } from "vitest";
import { entryOf } from "../../test/fake-node.js";
import { siteOf } from "../../test/fake-sites.js";
import { startHarness } from "../../test/harness.js";

test("each way in which a site can refuse has its own error, and no answer reaches a shell unchecked", async () => {
  const harness = await startHarness({ readToken: "a-token-that-only-reads" });
  onTestFinished(() => harness.console.close());
  const { node } = harness;
  const office = entryOf("mesh1", "office", 2);
  node.rosters.set("mesh1", { sites: [siteOf(7, { label: "Paris", state: "present" })] });
  node.charters.set("mesh1", { root: "f".repeat(64), revoked: [], issuers: [office], bytes: new Uint8Array() });
  const invite = () => harness.post("/api/sites", { mesh: "mesh1", type: "hub", label: "Lyon" });
  expect(await (await invite()).json()).toMatchObject({ code: "MESH_E_NO_ISSUER" });
  node.join({ ...office, record: { ...office.record, keeps: ["mesh.sites"] } });
  const till = entryOf("mesh1", "till", 7);
  node.join({ ...till, record: { ...till.record, keeps: ["devices", "mesh.groups.devices"] } });
  const answerWith = (answer: object) => {
    node.answer = async () => (answer instanceof Error ? Promise.reject(answer) : Buffer.from(JSON.stringify(answer)));
  };
  for (const [answer, code, words] of [
    [new MeshError("MESH_E_NO_SUCH_OPERATION", ""), "MESH_E_SITE_TOO_OLD", "upgrade the site"],
    [new MeshError("MESH_E_NOT_ADMITTED", ""), "MESH_E_NOT_OPERATOR", "mesh admit"],
    [new MeshError("MESH_E_TIMEOUT", "", { mayHaveRun: true }), "MESH_E_SITE_OFFLINE", "may have made the change"],
    [{ refusal: "off" }, "MESH_E_NO_REMOTE_ADMIN", "mesh config add MESH_REMOTE_ADMIN"],
    [{ token: "a; reboot", ticket: "a; reboot" }, "MESH_E_PROTOCOL", "is not valid"],
  ] as const) {
    answerWith(answer);
    for (const response of [await harness.post("/api/clients", { site: "paris", name: "lamp" }), await invite()]) {
      const failure = await response.json();
      expect([failure.code, `${failure.message} ${failure.hint}`]).toEqual([code, expect.stringContaining(words)]);
    }
  }
  answerWith({ refusal: "off" });
  expect(await harness.get("/api/clients?site=Paris")).toMatchObject({ obstacle: { code: "MESH_E_NO_REMOTE_ADMIN" } });
  const address = { protocol: "mqtt", host: "192.0.2.7", port: 1883, isTls: false };
  answerWith({ clients: [], addresses: [{ ...address, host: "$(reboot)" }, address] });
  expect(await harness.get("/api/clients?site=Paris")).toMatchObject({ addresses: [address], keeps: ["devices"] });
  const headers = { authorization: "Bearer a-token-that-only-reads" };
  expect((await harness.call("/api/clients?site=Paris", { headers })).status).toBe(403);
});
