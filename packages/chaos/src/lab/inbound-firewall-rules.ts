/**
 * Returns nftables rules that block inbound UDP on a host, except for replies to the host's own packets. The caller
 * passes a fresh conntrack zone each time, so the firewall knows none of the earlier flows. The host then behaves as if
 * it were behind a router that has just restarted. The sender of the next packet counts as having opened the flow.
 */
export const inboundFirewallRules = (zone: number) => `add table inet door
add chain inet door arriving { type filter hook prerouting priority raw; }
add chain inet door leaving { type filter hook output priority raw; }
add chain inet door input { type filter hook input priority 0; }
add rule inet door arriving meta l4proto udp ct zone set ${zone}
add rule inet door leaving meta l4proto udp ct zone set ${zone}
add rule inet door input meta l4proto udp ct state new counter drop
`;

/**
 * The number of conntrack zones. The firewall must start without any known flows, but a zone remembers a flow for two
 * minutes after its last packet. Each use of the firewall therefore takes the next zone.
 */
export const MAX_ZONES = 65_535;
