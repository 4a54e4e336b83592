import { Replicator } from "@meshwork/replicator";
import { expect, onTestFinished, test, vi } from "vitest";
import { VirtualMesh } from "../../testing/virtual-mesh.js";

test("a live read that waits for a keeper fails if its replicator stops", () =>
  VirtualMesh.test(async (mesh) => {
    const { wait } = Replicator.prototype;
    const waits = vi.spyOn(Replicator.prototype, "wait").mockImplementation(function (this: Replicator, ...call) {
      if (waits.mock.calls.length > 100) throw new Error("the read spins");
      this.stop();
      return wait.apply(this, call);
    });
    onTestFinished(() => waits.mockRestore());
    const events = mesh.start("till").read("sales")[Symbol.asyncIterator]();
    await expect(events.next()).rejects.toMatchObject({ code: "MESH_E_CLOSED" });
  }));
