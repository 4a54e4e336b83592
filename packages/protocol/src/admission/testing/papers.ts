/** Signed passes and charters for tests. The signatures are those of `testSigner`, and `testVerify` accepts them. */
import { testId } from "../../membership/testing/records.js";
import { testSigner } from "../../membership/testing/signatures.js";
import { type Charter, type SignedCharter, signCharter } from "../charter.js";
import { type Links, type SignedLinks, signLinks } from "../links.js";
import { KEY_PREFIX_DIGITS, type Pass, type PassHolder, type SignedPass, signPass } from "../pass.js";

/** The authority of mesh1 in these tests. */
export const ROOT = testId(100);
export const HOLDER: PassHolder = { mesh: "mesh1", id: testId(1) };

export function testCharter(changes: Partial<Charter> = {}): SignedCharter {
  const charter: Charter = { mesh: "mesh1", serial: 1, admission: "closed", issuers: [], revoked: [], root: ROOT };
  const changed = { ...charter, ...changes };
  return signCharter(changed, testSigner(changed.root));
}

/** Returns a pass that is signed by `issuer`, which defaults to the authority. */
export function testPass(changes: Partial<Pass> = {}, holder = HOLDER, issuer = ROOT): SignedPass {
  const [issuerPrefix, root] = [issuer, ROOT].map((key) => key.slice(0, KEY_PREFIX_DIGITS)) as [string, string];
  const pass: Pass = { role: "member", types: [], season: 0, issuer: issuerPrefix, root, issuedAtS: 1_790_000_000 };
  return signPass({ ...pass, ...changes }, holder, testSigner(issuer));
}

export function testLinks(changes: Partial<Links> = {}): SignedLinks {
  const links: Links = { mesh: "mesh1", serial: 1, links: [], root: ROOT };
  const changed = { ...links, ...changes };
  return signLinks(changed, testSigner(changed.root));
}
