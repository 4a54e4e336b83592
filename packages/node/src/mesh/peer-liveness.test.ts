import { MeshError } from "@meshwork/base";
import type { DirectoryChange } from "@meshwork/protocol";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { PeerLiveness } from "./peer-liveness.js";

describe("peers that have left", () => {
  beforeEach(() => vi.useFakeTimers());
  afterEach(() => vi.useRealTimers());

  /** Creates a `PeerLiveness` with one peer, whose last packet arrived `ageMs()` ago. */
  function start(ageMs: () => number | undefined) {
    const disconnect = vi.fn();
    const watch = new PeerLiveness({
      id: "self",
      peer: () => undefined,
      heartbeat: () => ageMs() !== undefined,
      disconnect,
      lastHeardMs: () => {
        const age = ageMs();
        return age === undefined ? undefined : performance.now() - age;
      },
    } as never);
    watch.watchStranger("peer");
    return { watch, disconnect };
  }

  test("a peer that left and then falls silent loses its connection after four looks", async () => {
    const { watch, disconnect } = start(() => 10_000);
    await vi.advanceTimersByTimeAsync(3_900);
    expect(disconnect).not.toHaveBeenCalled();
    await vi.advanceTimersByTimeAsync(100);
    expect([disconnect.mock.calls.length, watch.sizes().leavers, vi.getTimerCount()]).toEqual([1, 0, 0]);
  });

  test("a peer that lives is watched until its connection ends", async () => {
    let age: number | undefined = 500;
    const { watch, disconnect } = start(() => age);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(watch.sizes().leavers).toBe(1);
    age = undefined;
    await vi.advanceTimersByTimeAsync(1_000);
    expect([disconnect.mock.calls.length, watch.sizes().leavers, vi.getTimerCount()]).toEqual([0, 0, 0]);
  });

  test("single signs of life are enough", async () => {
    let looks = 0;
    const { disconnect } = start(() => (++looks % 6 < 2 ? 0 : 10_000));
    await vi.advanceTimersByTimeAsync(30_000);
    expect(disconnect).not.toHaveBeenCalled();
  });

  test("a peer that returns to the mesh is watched by that", () => {
    const { watch } = start(() => 10_000);
    watch.onChange({ kind: "joined", entry: { id: "peer", record: {} } } as never);
    expect([watch.sizes().leavers, vi.getTimerCount()]).toEqual([0, 0]);
  });
});

interface Link {
  nonce: string | undefined;
  readonly answer: () => Promise<number>;
}

function transportOf(link: Link) {
  const disconnected: string[] = [];
  let probes = 0;
  const transport = {
    peers: () => (link.nonce === undefined ? [] : [{ id: "peer", hello: { bootNonce: link.nonce } }]),
    peer: () => (link.nonce === undefined ? undefined : { hello: { bootNonce: link.nonce } }),
    probe: () => {
      probes += 1;
      return link.answer();
    },
    disconnect: (id: string) => void disconnected.push(id),
  };
  return { transport: transport as never, disconnected, probes: () => probes };
}

const changeWith = (bootNonce: string, kind = "updated") =>
  ({ kind, entry: { id: "peer", record: { bootNonce } } }) as unknown as DirectoryChange;
const silence = () => Promise.reject(new MeshError("MESH_E_TIMEOUT", ""));
const settled = () => new Promise((resolve) => setImmediate(resolve));

test("a connection from before the peer's restart is closed if the peer does not answer", async () => {
  const { transport, disconnected } = transportOf({ nonce: "old", answer: silence });
  new PeerLiveness(transport).onChange(changeWith("new"));
  await settled();
  expect(disconnected).toEqual(["peer"]);
});

test("an old connection that answers stays open, and a current one is not probed", async () => {
  const alive = transportOf({ nonce: "old", answer: async () => 1 });
  new PeerLiveness(alive.transport).onChange(changeWith("new"));
  const present = transportOf({ nonce: "new", answer: silence });
  new PeerLiveness(present.transport).onChange(changeWith("new", "joined"));
  await settled();
  expect([alive.disconnected, alive.probes(), present.disconnected, present.probes()]).toEqual([[], 1, [], 0]);
});

test("a connection that the restarted peer made in the meantime stays open, and only one probe runs at a time", async () => {
  const link: Link = {
    nonce: "old",
    answer: async () => {
      await settled();
      link.nonce = "new";
      throw new MeshError("MESH_E_TIMEOUT", "");
    },
  };
  const { transport, disconnected, probes } = transportOf(link);
  const silent = new PeerLiveness(transport);
  silent.onChange(changeWith("new"));
  silent.onChange(changeWith("new"));
  expect(silent.sizes().silentConnections).toBe(1);
  await settled();
  await settled();
  expect([disconnected, probes(), silent.sizes().silentConnections]).toEqual([[], 1, 0]);
});

test("a peer that is not connected, or is dead, is not probed", async () => {
  const { transport, probes } = transportOf({ nonce: undefined, answer: silence });
  const silent = new PeerLiveness(transport);
  silent.onChange(changeWith("new"));
  silent.onChange(changeWith("new", "dead"));
  await settled();
  expect(probes()).toBe(0);
});

test("all connections are probed after this node's own addresses changed", async () => {
  const silent = transportOf({ nonce: "same", answer: silence });
  new PeerLiveness(silent.transport).onOwnAddressesChanged();
  const alive = transportOf({ nonce: "same", answer: async () => 1 });
  new PeerLiveness(alive.transport).onOwnAddressesChanged();
  await settled();
  expect([silent.disconnected, alive.disconnected]).toEqual([["peer"], []]);
});

test("a probe that could not be sent does not close the connection", async () => {
  const answer = () => Promise.reject(new MeshError("MESH_E_OVERLOADED", ""));
  const { transport, disconnected } = transportOf({ nonce: "old", answer });
  new PeerLiveness(transport).onChange(changeWith("new"));
  await settled();
  expect(disconnected).toEqual([]);
});
