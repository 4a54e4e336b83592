import type { Folder } from "@meshwork/log";
import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import { judge } from "./judgement.js";
import { MeshClock } from "./mesh-clock.js";
import { peekCorrection, restoreTime, storeTime } from "./time-file.js";

const HOUR_MS = 3_600_000;

function machine() {
  const state = { wallMs: 0, uptimeMs: 0 };
  const start = (bootId = "first") =>
    new MeshClock({ wallMs: () => state.wallMs, nowMs: () => 0, uptimeMs: () => state.uptimeMs, bootId });
  return { state, start };
}

test("a confirmed time follows a suspension, but not a jump", () => {
  const { state, start } = machine();
  const [time, steps] = [start(), [] as number[]];
  time.onChange((ms) => steps.push(ms));
  state.wallMs += HOUR_MS;
  expect(time.wallMs()).toBe(HOUR_MS);
  time.set(0);
  state.wallMs += 5 * HOUR_MS;
  state.uptimeMs += 2 * HOUR_MS;
  expect([time.wallMs(), time.sinceBootMs(), steps]).toEqual([3 * HOUR_MS, 2 * HOUR_MS, [HOUR_MS, 0]]);
});

test("a correction outlasts the process, but neither the boot nor a setting of the clock", () =>
  VirtualMesh.test(async (mesh) => {
    const folder: Folder = mesh.start("till").host.diskAt("");
    const { state, start } = machine();
    const restored = (time: MeshClock) => restoreTime(folder, time) && time.isConfirmed && time.correctionMs;
    const first = start();
    first.set(HOUR_MS);
    storeTime(folder, first, { provenAtMs: undefined, isFollowing: true, knowsRoster: false });
    Object.assign(state, { wallMs: 60_000, uptimeMs: 60_000 });
    expect([restored(start()), restored(start("second"))]).toEqual([HOUR_MS, false]);
    expect(peekCorrection(folder, start())).toBe(HOUR_MS);
    state.wallMs += HOUR_MS;
    expect([restored(start()), peekCorrection(folder, start())]).toEqual([false, 0]);
  }));

test("a keeper without supporters corrects a proven time only as far as it can have drifted", () => {
  const offer = { aheadMs: 300_000, uncertaintyMs: 10, supporters: 0, isValid: true };
  const after = (provenAgoMs: number) =>
    judge({ correctionMs: 0, isMachineSet: true, isFollowing: false, provenAgoMs }, [offer]);
  expect([after(24 * HOUR_MS), after(2_000 * HOUR_MS)]).toEqual(["keep", { correctionMs: 300_000, isProven: false }]);
});
