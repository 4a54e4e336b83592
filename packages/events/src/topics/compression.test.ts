import { expect, test, vi } from "vitest";
import { listEachOther, textsOf } from "../testing/topic-helpers.js";
import { bytesOf, recordTraffic } from "../testing/traffic.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import { askForStatus } from "./figures/ask-for-status.js";

const TEXT = "a cup of tea ".repeat(40_000);

test.each([
  ["auto", "auto", "near", false],
  ["auto", "auto", "far", true],
  ["on", "auto", "near", true],
  ["auto", "on", "near", true],
  ["off", "on", "far", false],
  ["on", "off", "far", false],
] as const)(
  "with %s at a node and %s at a %s keeper, pushes, reads and pulls shrink: %s",
  (own, theirs, distance, shrinks) =>
    VirtualMesh.test(async (mesh) => {
      const office = mesh.start("office", { keep: ["sales"], compression: theirs });
      vi.spyOn(office.network, "isFar").mockReturnValue(distance === "far");
      const till = mesh.start("till", { compression: own });
      const ofTill = recordTraffic(till);
      await till.append("sales", TEXT, { copies: 1 });
      expect(await textsOf(till, "sales")).toEqual([TEXT]);
      await till.close();
      const archive = mesh.start("archive", { keep: ["sales"], compression: own });
      const ofArchive = recordTraffic(archive);
      await listEachOther(mesh, office, archive);
      expect(await textsOf(archive, "sales")).toEqual([TEXT]);
      const sizes = [bytesOf(ofTill, "sent"), bytesOf(ofTill, "received"), bytesOf(ofArchive, "received")];
      expect(sizes.map((bytes) => bytes < TEXT.length / 10)).toEqual([shrinks, shrinks, shrinks]);
      const { answers } = await askForStatus(archive, [office.entry], "sales");
      expect(answers[0]!.status.compression !== undefined).toBe(shrinks);
    }),
);
