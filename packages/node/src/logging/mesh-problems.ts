/** The problems that a node has in finding its mesh and in being a member of it. */
import { PEER_LINES_PER_HOUR, problemKinds } from "@meshwork/base";

export const MESH_PROBLEMS = problemKinds({
  "no-seed-answers": {
 policy: "condition", code: "MESH_E_UNREACHABLE", severity: "warning",
channel: "log",
meaning: "A seed has not answered ten attempts, and the node knows no other member.",
advice: "Start the seed, or correct its address.",
ends: "the node has found a member",
},
  "seed-given-up": {
 policy: "incident", code: "MESH_E_UNREACHABLE", severity: "note",
channel: "log",
meaning: "A seed has not answered ten attempts, but the node has found other members.",
advice: "If the seed is gone for good, remove it from the settings.",
},
  "peer-of-other-mesh": {
 policy: "incident", code: "MESH_E_MESH_MISMATCH", severity: "warning",
linesPerHour: PEER_LINES_PER_HOUR,
meaning: "A seed or a former member has answered as a node of another mesh.",
advice: "Correct the seed, or the name of the mesh.",
},
  "node-refused": {
 policy: "condition", code: "MESH_E_NOT_ADMITTED", severity: "warning",
linesPerHour: 10,
meaning: "A member refuses this node.",
advice: "Start the node with a new ticket from `mesh invite`.",
ends: "a member has accepted the node as its neighbour or its leaf",
},
  "ticket-unusable": {
 policy: "mistake", code: "MESH_E_TICKET", severity: "warning",
meaning: "The node could not redeem its new ticket, so it uses its stored pass.",
advice: "Remove the ticket from the settings, or restart the node with a valid ticket while the issuer runs.",
},
  "cannot-invite": {
 policy: "condition", code: "MESH_E_AUTHORITY", severity: "warning",
meaning: "The node cannot use the authority's file, so it has not become an issuer.",
advice: "Make the file readable and writable for the node.",
ends: "the node can use the file, which it tries whenever it gets a neighbour",
},
  "conflicting-documents": {
 policy: "incident", code: "MESH_E_AUTHORITY", severity: "warning",
linesPerHour: PEER_LINES_PER_HOUR,
meaning: "The node has received two different charters, lists of links or lists of rules with the same serial.",
advice: "Check the document that applies, and sign a new one. Use only one copy of the authority's file.",
},
  "record-too-large": {
 policy: "condition", code: "MESH_E_RECORD_TOO_LARGE", severity: "warning",
meaning: "The node's record is too large to publish, so the other members keep an outdated record.",
advice: "Give the node fewer tags, topics or addresses.",
ends: "the node has published a record",
},
  "duplicate-identity": {
 policy: "mistake", code: "MESH_E_DUPLICATE_IDENTITY", severity: "error",
meaning: "Another process has the same key and has started earlier, so this node stops.",
advice: "Give each node its own data directory and its own key.",
},
  "backbone-not-joined": {
 policy: "condition", code: "MESH_E_UNREACHABLE", severity: "warning",
meaning: "The speaker cannot join its backbone.",
advice: "Check the backbone's ticket, and that its issuer runs.",
ends: "the speaker has started",
},
  "discovery-not-started": {
 policy: "mistake", code: "MESH_E_BAD_OPTION", severity: "warning",
channel: "log",
meaning: "A discovery method could not start, so the node runs without it.",
advice: "Free the method's port and restart the node, or remove the method from `MESH_DISCOVERY`.",
},
  "discovery-fails": {
 policy: "condition", code: "MESH_E_UNREACHABLE", severity: "warning",
channel: "log",
meaning: "A discovery method cannot publish or look up addresses.",
advice: "Check the discovery service, and this machine's network.",
ends: "the failed step succeeds",
},
  "dht-error": {
 policy: "incident", code: "MESH_E_UNREACHABLE", severity: "warning",
channel: "log",
linesPerHour: PEER_LINES_PER_HOUR,
meaning: "The socket of the DHT has reported an error.",
advice: "Check this machine's network.",
},
  "relays-not-set": {
 policy: "condition", code: "MESH_E_UNREACHABLE", severity: "warning",
channel: "log",
meaning: "The node's endpoint does not accept the chosen relays.",
advice: "Check the addresses in `MESH_RELAY_URLS`.",
ends: "the endpoint has accepted a list of relays",
},
  "cloned-leaf": {
 policy: "condition", code: "MESH_E_DUPLICATE_IDENTITY", severity: "warning",
linesPerHour: PEER_LINES_PER_HOUR,
meaning: "Several machines run copies of one leaf's disk, so `mesh complete` can overlook their events.",
advice: "Let each copy deliver its events, and then give it an empty data directory and its own ticket.",
ends: "at most one copy has been connected for an hour",
},
  "leaf-displaced": {
 policy: "incident", code: "MESH_E_DUPLICATE_IDENTITY", severity: "warning",
meaning: "The home has replaced this leaf's connection several times in a row.",
advice: "Look for a machine that runs a copy of this disk, and give it an empty data directory and its own ticket.",
},
  "leaf-without-library": {
 policy: "mistake", code: "MESH_E_COSTLY_UPLINK", severity: "warning",
meaning: "The leaf runs without the native library, and uses over ten times as much data while idle.",
advice: "Install the native library, and do not set `MESH_IROH_BINDING=npm`.",
},
  "forgetful-nat": {
 policy: "mistake", code: "MESH_E_COSTLY_UPLINK", severity: "warning",
meaning: "The leaf's NAT forgets its port between two keep-alives, which costs data and delays calls.",
advice: "Lower `keepAliveMs` (`--keep-alive`).",
},
  "outdated-home": {
 policy: "condition", code: "MESH_E_COSTLY_UPLINK", severity: "warning",
meaning: "The leaf's home runs a version without support for leaves, so the leaf uses far more data.",
advice: "Upgrade a keeper.",
ends: "the leaf has an upgraded home",
},
});
