import type { ClusterSummary, NodeView } from "@meshwork/console/api-types";
import { createElement } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { expect, test } from "vitest";
import { ClusterActions, NodeActions } from "./node-actions.js";

const node = {
  id: "aaaaaa",
  name: "mesh1.broker.aaaaaa",
  mesh: "mesh1",
  revoked: false,
  live: true,
  state: "alive",
  process: { pid: 1, supervised: false, state: null },
} as unknown as NodeView;
const clusterOf = (launcher: boolean, admission: ClusterSummary["admission"] = []) =>
  ({
    readOnly: false,
    demo: null,
    launcher,
    supervised: launcher ? { processes: 1 } : null,
    admission,
    console: { id: "cccccc" },
  }) as ClusterSummary;
const buttons = (html: string) => [...html.matchAll(/data-testid="action-([a-z-]+)"/g)].map(([, name]) => name);

test("without a launcher the page only offers to send messages, and says why", () => {
  const cluster = clusterOf(false);
  const actions = renderToStaticMarkup(createElement(ClusterActions, { cluster }));
  expect(buttons(actions)).toEqual(["send-any"]);
  expect(actions).toContain("nodes run elsewhere");
  const ofNode = renderToStaticMarkup(createElement(NodeActions, { node, cluster }));
  expect(buttons(ofNode)).toEqual(["send"]);
  expect(ofNode).toContain("mesh console");
});

test("with a launcher the page can start nodes", () => {
  const html = renderToStaticMarkup(createElement(ClusterActions, { cluster: clusterOf(true) }));
  expect(buttons(html)).toEqual(["spawn", "send-any"]);
});

test("a node in a shared process cannot be killed or frozen", () => {
  const offered = (shared: boolean) => {
    const of = { ...node, process: { pid: 1, supervised: true, state: "ready", shared } } as unknown as NodeView;
    return buttons(renderToStaticMarkup(createElement(NodeActions, { node: of, cluster: clusterOf(true) })));
  };
  expect(offered(false)).toEqual(["stop", "restart", "kill", "freeze", "send"]);
  expect(offered(true)).toEqual(["stop", "restart", "send"]);
});

test("only a node that does not run can be deleted, and one that was stopped needs no second stop", () => {
  const offered = (state: string) => {
    const of = { ...node, live: false, state: "left", process: { pid: null, supervised: true, state } };
    const markup = createElement(NodeActions, { node: of as unknown as NodeView, cluster: clusterOf(true) });
    return buttons(renderToStaticMarkup(markup));
  };
  expect(offered("exited")).toEqual(["restart", "stop", "delete"]);
  expect(offered("stopped")).toEqual(["start", "delete"]);
});

test("invitations and removals depend on what the console may do in the mesh, not on a launcher", () => {
  const rules = { mesh: "mesh1", mode: "closed" as const, canInvite: true, canRevoke: true, links: [] };
  const offered = (change: Partial<typeof rules>, of = node) => {
    const cluster = clusterOf(false, [{ ...rules, ...change }]);
    const parts = [createElement(ClusterActions, { cluster }), createElement(NodeActions, { node: of, cluster })];
    return parts.flatMap((part) => buttons(renderToStaticMarkup(part)));
  };
  expect(offered({})).toEqual(["invite", "send-any", "send", "remove"]);
  expect(offered({ canInvite: false, canRevoke: false })).toEqual(["send-any", "send"]);
  expect(offered({ mesh: "mesh2" })).toEqual(["invite", "send-any", "send"]);
  // Neither the console's own node nor an already removed node can be removed.
  expect(offered({}, { ...node, id: "cccccc" })).not.toContain("remove");
  expect(offered({}, { ...node, revoked: true })).not.toContain("remove");
});
