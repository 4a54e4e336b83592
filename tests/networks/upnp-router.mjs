/**
 * Simulates a home router that opens public ports for every program that asks by UPnP (IGD 1), as many routers do. This
 * script runs on a NAT router of the network lab. It tells its parent process about each port that it has opened.
 *
 * node upnp-router.mjs LAN_ADDRESS PUBLIC_ADDRESS
 */
import { execFileSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { createServer } from "node:http";

const [lan, outside] = process.argv.slice(2);
const SERVICE = "urn:schemas-upnp-org:service:WANIPConnection:1";
const [SEARCH_GROUP, SEARCH_PORT] = ["239.255.255.250", 1900];
const FIRST_PORT = 20_000;
const IN = ["RemoteHost", "ExternalPort", "Protocol", "InternalPort", "InternalClient", "Enabled"];
const argument = (name, direction) => `<argument><name>New${name}</name><direction>${direction}</direction></argument>`;
const action = (name, ...args) => `<action><name>${name}</name><argumentList>${args.join("")}</argumentList></action>`;

const PAGES = {
  "/": `<root><device><serviceList><service><serviceType>${SERVICE}</serviceType><SCPDURL>/actions</SCPDURL>
    <controlURL>/control</controlURL></service></serviceList></device></root>`,
  "/actions": `<scpd><actionList>
    ${action("GetExternalIPAddress", argument("ExternalIPAddress", "out"))}
    ${action("AddAnyPortMapping", ...IN.map((name) => argument(name, "in")), argument("ReservedPort", "out"))}
    </actionList></scpd>`,
};

let opened = 0;

const ACTIONS = {
  GetExternalIPAddress: () => `<NewExternalIPAddress>${outside}</NewExternalIPAddress>`,
  AddAnyPortMapping(body) {
    const value = (name) => new RegExp(`<New${name}>([^<]*)<`).exec(body)?.[1];
    const port = FIRST_PORT + opened++;
    const target = `${value("InternalClient")}:${value("InternalPort")}`;
    const rule = ["ip", "daddr", outside, "udp", "dport", String(port), "dnat", "to", target];
    execFileSync("nft", ["insert", "rule", "ip", "nat", "destination", ...rule]);
    process.send?.({ port, target });
    return `<NewReservedPort>${port}</NewReservedPort>`;
  },
};

const http = createServer(async (request, response) => {
  let body = "";
  for await (const part of request) body += part;
  const name = /#(\w+)/.exec(String(request.headers.soapaction))?.[1];
  const answer = name === undefined ? undefined : ACTIONS[name]?.(body);
  const envelope = `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>
    <u:${name}Response xmlns:u="${SERVICE}">${answer}</u:${name}Response></s:Body></s:Envelope>`;
  response.end(`<?xml version="1.0"?>${answer === undefined ? PAGES[request.url] : envelope}`);
});
http.listen(0, lan, () => {
  const search = createSocket({ type: "udp4", reuseAddr: true });
  search.on("message", (message, { port, address }) => {
    if (!message.toString().startsWith("M-SEARCH")) return;
    const lines = ["HTTP/1.1 200 OK", `LOCATION: http://${lan}:${http.address().port}/`, "ST: upnp:rootdevice", "", ""];
    search.send(lines.join("\r\n"), port, address);
  });
  search.bind(SEARCH_PORT, () => {
    search.addMembership(SEARCH_GROUP, lan);
    process.send?.("up");
  });
});
process.on("disconnect", () => process.exit());
