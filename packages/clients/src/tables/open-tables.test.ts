import { clientUser } from "@meshwork/base";
import { VirtualMesh } from "@meshwork/events/testing";
import { expect, test } from "vitest";
import { OpenTables } from "./open-tables.js";

test.each([
  { cause: "deleted", rule: { isDeleted: true } },
  { cause: "forbidden", rule: { readers: ["office"], keepers: ["office"] } },
])("a table that was $cause fails only for as long as the rule applies", ({ rule }) =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = mesh.provesTypes = true;
    const [office, { events }] = [mesh.start("office", { keep: ["prices"] }), mesh.start("till")];
    const [tables, request] = [new OpenTables(events), events.shares.open(clientUser("screen"))];
    const seen: unknown[] = [];
    const ask = () => tables.use(request, "prices", undefined, async (table) => void seen.push(table.get("tea")));
    const setRule = (applies: boolean) => {
      mesh.signRules(applies ? [{ topic: "prices", ...rule }] : [], "office");
      return mesh.sleep(60_000);
    };
    await office.append("prices", 1, { key: "tea" });
    await ask();
    await setRule(true);
    await setRule(false);
    await office.append("prices", 2, { key: "tea" });
    await mesh.sleep(5_000);
    await ask();
    expect(seen).toEqual([1, 2]);
    await setRule(true);
    await expect(ask()).rejects.toThrow("prices");
    expect(tables.size).toBe(0);
    tables.close();
    request.close();
  }),
);
