/**
 * Builds the nftables rules with which a router acts as one of four kinds of IPv4 NAT. Below, a socket is an IP address
 * and a port, and "inside" means behind the NAT. For UDP the kinds differ as follows (RFC 4787 describes the same
 * behaviours in newer terms):
 *
 * | kind | mapping: the public port depends on | filtering: a packet is accepted from |
 * |---|---|---|
 * | full cone | the inside socket alone | anyone |
 * | restricted | the inside socket alone | IP addresses that the inside socket has sent to |
 * | port-restricted | the inside socket alone | sockets that the inside socket has sent to |
 * | symmetric | the inside socket and the destination | sockets that the inside socket has sent to |
 *
 * The first three kinds derive the public port from a hash of the inside socket. The port is the same for every
 * destination; the inside port is not preserved. If the hashes of two sockets collide, they share a public port and the
 * second socket loses its packets. This happens to one pair in 32,768.
 *
 * For protocols other than UDP, every kind accepts a packet if conntrack knows its flow. There is no hairpinning:
 * inside hosts cannot reach each other by the public address.
 */
export const NAT_KINDS = ["full-cone", "restricted", "port-restricted", "symmetric"] as const;

export type NatKind = (typeof NAT_KINDS)[number];

export interface NatSides {
  /** The router's address on the lab's network. */
  readonly publicAddress: string;
  /** The network behind the router, with its prefix length. */
  readonly network: string;
  /** The router's interface on the inside. */
  readonly device: string;
  /**
   * The router picks each public port by hashing the private address and port. This is the 32-bit seed of that hash, so
   * each NAT picks different ports.
   */
  readonly seed: number;
  /**
   * The address of the Linux bridge that connects the test network's hosts. To delay packets, the test network passes
   * them through a program that forwards them from this address. The router must therefore accept UDP from it.
   */
  readonly hubAddress: string;
}

/** How long the NAT keeps a port mapping without outgoing packets. RFC 4787, REQ-5, demands at least two minutes. */
const MAPPING_LIFETIME_S = 120;
/**
 * Shell commands that configure the router's kernel settings. The settings affect only the router's network namespace.
 */
export const ROUTER_SETTINGS = [
  "echo 1 > /proc/sys/net/ipv4/ip_forward",
  `echo ${MAPPING_LIFETIME_S} > /proc/sys/net/netfilter/nf_conntrack_udp_timeout`,
].join(" && ");

const FIRST_PORT = 32_768;
const PORTS = 32_768;
const SOURCE_PRIORITY = 100;

/**
 * Returns the nftables rules for this kind of NAT. They replace the existing rules in a single transaction. Established
 * flows keep their public ports until they time out.
 */
export function natRules(kind: NatKind, sides: NatSides): string {
  const table = ["add table ip nat", "delete table ip nat", "add table ip nat"];
  const lines = [...table, ...filterRules(sides), ...(kind === "symmetric" ? perFlow(sides) : perSocket(sides))];
  if (kind === "full-cone") lines.push(...learnMappings(sides), dnat(sides, ""));
  if (kind === "restricted") lines.push(...learnMappings(sides), ...learnContacts(sides), dnat(sides, CONTACTED));
  return `${lines.join("\n")}\n`;
}

/**
 * Returns rules that track all packets in this conntrack zone. Switching to a new, empty zone makes the router forget
 * its flows, which nftables cannot delete directly.
 */
export function zoneRules(zone: number): string {
  const chains = ["prerouting", "output"].flatMap((hook) => [
    `add chain ip zones ${hook} { type filter hook ${hook} priority raw; }`,
    `add rule ip zones ${hook} ct zone set ${zone}`,
  ]);
  return `${["add table ip zones", "flush table ip zones", ...chains].join("\n")}\n`;
}

/**
 * Returns rules that accept an inbound packet only if it belongs to an established flow or to one of the router's port
 * mappings. Other packets are dropped silently, because a rejection would reveal the router.
 */
function filterRules({ device, hubAddress }: NatSides): string[] {
  return [
    "add chain ip nat forward { type filter hook forward priority 0; policy drop; }",
    `add rule ip nat forward iifname ${device} accept`,
    "add rule ip nat forward ct state established,related accept",
    "add rule ip nat forward ct status dnat accept",
    "add chain ip nat input { type filter hook input priority 0; }",
    "add rule ip nat input ct state established,related accept",
    `add rule ip nat input iifname { ${device}, lo } accept`,
    `add rule ip nat input ip saddr != ${hubAddress} meta l4proto { tcp, udp } counter drop`,
    `add chain ip nat source { type nat hook postrouting priority ${SOURCE_PRIORITY}; }`,
    "add chain ip nat destination { type nat hook prerouting priority -100; }",
  ];
}

/**
 * Returns the nftables match for packets that leave the NAT's network. It does not name the outgoing interface, because
 * packets of a delayed link leave through a tunnel device instead of `eth0`.
 */
const outgoing = ({ network, device }: NatSides) => `ip saddr ${network} oifname != ${device}`;
const hashed = ({ seed }: NatSides) => `jhash ip saddr . udp sport mod ${PORTS} seed ${seed} offset ${FIRST_PORT}`;
const plain = (sides: NatSides) => `add rule ip nat source ${outgoing(sides)} snat to ${sides.publicAddress}`;

function perSocket(sides: NatSides): string[] {
  const { publicAddress } = sides;
  return [
    `add rule ip nat source ${outgoing(sides)} meta l4proto udp snat to ${publicAddress} : ${hashed(sides)}`,
    plain(sides),
  ];
}

function perFlow(sides: NatSides): string[] {
  const ports = `${FIRST_PORT}-${FIRST_PORT + PORTS - 1}`;
  return [
    `add rule ip nat source ${outgoing(sides)} meta l4proto udp snat to ${sides.publicAddress}:${ports} fully-random`,
    plain(sides),
  ];
}

const LEARNT = `flags dynamic,timeout; timeout ${MAPPING_LIFETIME_S}s; size ${PORTS};`;
const CONTACTED = "udp dport . ip saddr @contacted ";

/**
 * Returns nftables rules that record which private address and port each public port maps to. Every outgoing UDP packet
 * creates or renews its mapping, even if the packet is a reply. The rules run before the packet's source address is
 * rewritten.
 */
function learnMappings(sides: NatSides): string[] {
  return [
    `add map ip nat mappings { type inet_service : ipv4_addr . inet_service; ${LEARNT} }`,
    `add chain ip nat mapped { type filter hook postrouting priority ${SOURCE_PRIORITY - 1}; }`,
    `add rule ip nat mapped ${outgoing(sides)} meta l4proto udp update @mappings { ${hashed(sides)} : ip saddr . udp sport }`,
  ];
}

/**
 * Returns nftables rules that record which addresses each public port has sent to. The rules run after the NAT has
 * rewritten a packet's source address and port, because they need the public port.
 */
function learnContacts({ publicAddress, device }: NatSides): string[] {
  return [
    `add set ip nat contacted { type inet_service . ipv4_addr; ${LEARNT} }`,
    `add chain ip nat sent { type filter hook postrouting priority ${SOURCE_PRIORITY + 1}; }`,
    `add rule ip nat sent ip saddr ${publicAddress} oifname != ${device} meta l4proto udp update @contacted { udp sport . ip daddr }`,
  ];
}

function dnat({ publicAddress, device }: NatSides, whose: string): string {
  return `add rule ip nat destination iifname != ${device} ip daddr ${publicAddress} ${whose}dnat to udp dport map @mappings`;
}
