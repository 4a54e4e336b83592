/**
 * Runs the backbone scenario with 20 meshes; `npm run sim -- backbone` runs it with 1,000 meshes. Each of the other
 * tests plants a bug in the way nodes admit guests, and expects the scenario to report the violated invariant.
 */
import { CHARTER_LEAD, decodeCharter } from "@meshwork/protocol";
import { describe, expect, test } from "vitest";
import { runBackbone } from "./backbone.js";
import type { GuestGate } from "./guest-gate.js";

const SMALL = { seed: 3, meshes: 20 } as const;

test("seed 3: callers of 20 meshes find all live members, and no removed node gets in; a second run is the same", () => {
  const first = runBackbone(SMALL);
  expect(first.violations).toEqual([]);
  expect(first.falseDeaths).toBe(0);
  expect(first.refused).toBeGreaterThan(0);
  // Some callers first tried a dead speaker, and had to wait before they tried the next speaker.
  expect(first.longestWaitMs).toBeGreaterThan(0);
  expect(runBackbone(SMALL)).toEqual(first);
});

/**
 * Plants a bug: for each mesh that `isMeant` selects, nodes keep that mesh's first charter and ignore all later ones.
 */
const ignoresNews =
  (isMeant: (mesh: string) => boolean) =>
  ({ links }: GuestGate) => {
    const offer = links.offer.bind(links);
    links.offer = (content) => {
      const charter = content[0] === CHARTER_LEAD ? decodeCharter(content) : undefined;
      return charter !== undefined && charter.serial > 1 && isMeant(charter.mesh) ? "older" : offer(content);
    };
  };

describe("reports a broken check", () => {
  test.each<[string, number, (gate: GuestGate) => void]>([
    ["nodes ignore newer charters of other meshes", 2, ignoresNews((mesh) => mesh !== "backbone")],
    ["nodes ignore newer charters of the backbone", 2, ignoresNews((mesh) => mesh === "backbone")],
    [
      "nodes refuse all guests",
      4,
      (gate) => {
        gate.admits = () => false;
      },
    ],
  ])("%s: rule %i", (_what, rule, spoil) => {
    const { violations } = runBackbone({ ...SMALL, spoil });
    expect(violations.filter((violation) => violation.includes(`rule ${rule}: `))).not.toEqual([]);
  });
});
