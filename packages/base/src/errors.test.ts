import { expect, test, vi } from "vitest";
import { invariant } from "./errors.js";

test("a broken invariant surfaces although somebody catches its error", () => {
  const surfaced = vi.spyOn(Promise, "reject").mockReturnValue(new Promise<never>(() => {}));
  invariant(true, "all is well");
  expect(surfaced).not.toHaveBeenCalled();
  expect(() => invariant(false, "two records have the same version")).toThrow("two records have the same version");
  expect(surfaced).toHaveBeenCalledOnce();
  surfaced.mockRestore();
});
