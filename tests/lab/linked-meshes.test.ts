/**
 * Tests calls between linked meshes whose nodes are behind NATs. The remaining cases are in linked-meshes.full.test.ts.
 */
import { detectAbilities } from "meshwork/chaos";
import { expect, test } from "vitest";
import { untilPathKind, withLinkedSites } from "../networks/linked-sites.mjs";

const ability = detectAbilities()["nat-port-restricted"];

test.skipIf(!ability.ok)(
  "a guest behind a NAT reaches a node behind another one through that mesh's relay",
  async () => {
    const path = await withLinkedSites("symmetric", (sites) => untilPathKind(sites, "relay"));
    expect(path).toMatchObject({ kind: "relay" });
  },
);
