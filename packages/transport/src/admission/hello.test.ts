/** Tests refusals that arrive while this end is still sending its hello. */
import { idOf } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { type LinkCloseReason, type LinkConnection, LinkError } from "../link/link.js";
import { helloExchange, helloOf } from "../testing/kit.js";
import { ManualClock, settle } from "../testing/manual-clock.js";
import { CloseCode } from "../types.js";
import { exchangeHello } from "./hello.js";

/** Returns a connection whose operations fail with `error` before its close reason is known. */
function failingLink(error: LinkError) {
  let end!: (reason: LinkCloseReason) => void;
  const closed = new Promise<LinkCloseReason>((resolve) => {
    end = resolve;
  });
  const link = {
    remoteId: idOf(2),
    direction: "outbound",
    openBi: () => Promise.reject(error),
    close: (code: number, reason: string) => end({ by: "local", code, reason }),
    closed,
  } as unknown as LinkConnection;
  const work = exchangeHello(helloExchange(link, helloOf(1), new ManualClock()));
  return { outcome: work.catch(({ code }) => code), end };
}

test("a refusal keeps its reason if the connection fails before the reason is known", async () => {
  const { outcome, end } = failingLink(new LinkError("closed", "the connection is closed"));
  await settle();
  end({ by: "peer", code: CloseCode.notAdmitted, reason: "revoked" });
  expect(await outcome).toBe("MESH_E_PASS_REVOKED");
});

test("closes a connection whose stream fails", async () => {
  const { outcome } = failingLink(new LinkError("stopped", "the peer stopped reading"));
  expect(await outcome).toBe("stopped");
});
