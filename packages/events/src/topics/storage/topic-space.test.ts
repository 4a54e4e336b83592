import { SimulatedDisk } from "@meshwork/log/testing";
import { expect, test } from "vitest";
import { TopicSpace } from "./topic-space.js";

const MIB = 1024 ** 2;

test.each([
  { free: 2_000, freed: 0, root: 0, takesCopies: true, takesOwn: true },
  { free: 1_000, freed: 0, root: 0, takesCopies: false, takesOwn: true },
  { free: 16, freed: 0, root: 0, takesCopies: false, takesOwn: false },
  { free: 0, freed: 0, root: 5_000, takesCopies: false, takesOwn: true },
  { free: 5, freed: 5, root: 0, takesCopies: true, takesOwn: true },
  { free: 0.25, freed: 5, root: 0, takesCopies: false, takesOwn: false },
])(
  "with $free MiB free, $freed MiB freed and $root MiB for root, a topic takes copies: $takesCopies, own events: $takesOwn",
  async ({ free, freed, root, takesCopies, takesOwn }) => {
    const figures = { freeBytes: free * MIB, rootBytes: root * MIB, sizeBytes: 100_000 * MIB };
    const folder = { path: "/data", space: async () => figures };
    const space = new TopicSpace({ folder, clock: { nowMs: () => 0 }, freedBytes: () => freed * MIB, onShort() {} });
    const file = await space.guard(new SimulatedDisk()).create("0000000001.log", Buffer.alloc(10));
    const isWritten = await file.write(Buffer.alloc(1_000), 10).then(
      () => true,
      () => false,
    );
    expect([space.takesCopies, isWritten]).toEqual([takesCopies, takesOwn]);
  },
);
