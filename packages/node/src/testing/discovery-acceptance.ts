/** Acceptance suite for every implementation of `Discovery`. */
import { afterEach, describe, expect, test } from "vitest";
import type { Discovery, Member, Reach } from "../discovery/discovery.js";
import { mintSecret, privateKeyOf, publicIdOf } from "../identity/secret-key.js";

export interface TestIdentity {
  readonly id: string;
  readonly secretKey: Uint8Array;
}

export interface DiscoveryHarness {
  /** Creates the `Discovery` of one node. All nodes that use the same harness can find each other. */
  open(identity: TestIdentity, options: MemberOptions): Promise<Discovery>;
  close?(): Promise<void>;
}

/**
 * Options for implementations of `Discovery` that find the members of a mesh. Other implementations ignore these
 * options.
 */
export interface MemberOptions {
  readonly userData: string | undefined;
  readonly isMember: (id: string, userData: string) => boolean;
  readonly onMember: (member: Member) => void;
}

export function newIdentity(): TestIdentity {
  const secretKey = mintSecret();
  return { id: publicIdOf(privateKeyOf(secretKey)), secretKey };
}

const FIRST: Reach = { addresses: ["127.0.0.1:4711", "[::1]:4712"], relayUrl: "http://relay.test:3340/" };
const MANY: Reach = {
  addresses: [1, 2, 3, 4].flatMap((n) => [`203.0.113.${n}:4711`, `[2001:db8:1111:2222:3333:4444:5555:${n}]:65535`]),
  relayUrl: `https://${"a-long-name.".repeat(8)}test/`,
};

const idsOf = (members: readonly Member[]) => [...new Set(members.map(({ id }) => id))].sort();
const sorted = (reach: Reach | undefined) =>
  reach === undefined ? undefined : { ...reach, addresses: [...reach.addresses].sort() };

export function runDiscoveryAcceptance(
  name: string,
  findsMembers: boolean,
  setup: () => Promise<DiscoveryHarness>,
): void {
  describe(`discovery: ${name}`, () => {
    const opened: Discovery[] = [];
    let harness: DiscoveryHarness | undefined;
    afterEach(async () => {
      await Promise.all(opened.splice(0).map((discovery) => discovery.close()));
      await harness?.close?.();
      harness = undefined;
    });

    async function open(options: Partial<MemberOptions> = {}) {
      harness ??= await setup();
      const identity = newIdentity();
      const none = { userData: undefined, isMember: () => false, onMember: () => {} };
      const discovery = await harness.open(identity, { ...none, ...options });
      opened.push(discovery);
      return { id: identity.id, discovery };
    }

    /**
     * Repeats the lookup until it returns `wanted`, because some servers need a moment before they serve a new
     * publication.
     */
    const finds = (discovery: Discovery, id: string, wanted: Reach) =>
      expect.poll(async () => sorted(await discovery.lookUp(id, AbortSignal.timeout(20_000)))).toEqual(sorted(wanted));

    test("a node finds what another has published, and what it publishes later", async () => {
      const [a, b] = [await open(), await open()];
      await a.discovery.publish(FIRST);
      await finds(b.discovery, a.id, FIRST);
      await a.discovery.publish(MANY);
      await finds(b.discovery, a.id, MANY);
    });

    test("a node that has published nothing is not found", async () => {
      const [a, b] = [await open(), await open()];
      expect(await b.discovery.lookUp(a.id, AbortSignal.timeout(300))).toBeUndefined();
    });

    test("a look-up ends when it is aborted or the discovery closes", async () => {
      const [a, b] = [await open(), await open()];
      await a.discovery.publish(FIRST);
      expect(await b.discovery.lookUp(a.id, AbortSignal.abort())).toBeUndefined();
      const running = b.discovery.lookUp(newIdentity().id, AbortSignal.timeout(20_000));
      await b.discovery.close();
      expect(await running).toBeUndefined();
      expect(await b.discovery.lookUp(a.id, AbortSignal.timeout(20_000))).toBeUndefined();
      await b.discovery.close();
    });

    if (!findsMembers) return;
    test("members of one mesh find each other, also if one starts later or moves", async () => {
      const found: Member[] = [];
      const isMember = (_id: string, userData: string) => userData === "ours";
      const watcher = await open({ userData: "ours", isMember, onMember: (member) => found.push(member) });
      const stranger = await open({ userData: "theirs" });
      await stranger.discovery.publish(FIRST);
      const member = await open({ userData: "ours" });
      await member.discovery.publish(FIRST);
      await expect.poll(() => idsOf(found)).toEqual([member.id]);
      await member.discovery.publish(MANY);
      await expect.poll(() => sorted(found.at(-1)?.reach)).toEqual(sorted(MANY));
      const late: Member[] = [];
      await watcher.discovery.publish(FIRST);
      await open({ isMember, onMember: (each) => late.push(each) });
      await expect.poll(() => idsOf(late)).toEqual([watcher.id, member.id].sort());
    });
  });
}
