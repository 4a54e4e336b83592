/**
 * Renders the canvas map with its zoom buttons and tooltip. Dragging pans the map, and the mouse wheel or a pinch zooms
 * it. A click or an arrow key selects a node.
 */

import { type KeyboardEvent, useEffect, useMemo, useRef, useState } from "react";
import { ageNow, ageText, bytesText, coresText, rateText } from "../format/texts.js";
import { useSession } from "../hooks/use-live.js";
import { useSize } from "../hooks/use-size.js";
import { DIRECTIONS, nearestInDirection } from "../layout/directions.js";
import type { Point } from "../layout/geometry.js";
import { Button } from "../parts/fields.js";
import { NodeText, useLabels } from "../parts/site-labels.js";
import { routeHash, type Tab } from "../state/route.js";
import { usePalette } from "../styles/palette.js";
import { type FieldNode, fieldMap } from "./field-layout.js";
import { FieldScreen } from "./field-screen.js";
import type { MeshMap } from "./map-model.js";
import type { MapView } from "./map-view.js";

const STEP_PX = 60;
const ZOOM_STEP = 1.4;

export function FieldView({ map, view }: { readonly map: MeshMap; readonly view: MapView }) {
  const { tab, focus, near, chosen, matching, oldAfterMs, onHover } = view;
  const { cells } = useSession();
  const [frameRef, frame] = useSize<HTMLDivElement>();
  const canvasRef = useRef<HTMLCanvasElement>(null);
  const screenRef = useRef<FieldScreen>(null);
  const [pointed, setPointed] = useState<{ readonly id: string; readonly at: Point } | null>(null);
  const labels = useLabels();
  const palette = usePalette(canvasRef);
  const field = useMemo(() => (frame.width === 0 ? null : fieldMap(map, cells, frame)), [map, cells, frame]);

  useEffect(() => {
    const canvas = canvasRef.current;
    if (canvas === null) return undefined;
    const screen = new FieldScreen(canvas, {
      onPoint: (node, at) => {
        setPointed(node === null ? null : { id: node.id, at });
        onHover(node?.id ?? null);
      },
      onChoose: (node) => choose(tab, node),
    });
    screenRef.current = screen;
    return () => {
      screen.close();
      screenRef.current = null;
    };
  }, [onHover, tab]);

  useEffect(() => {
    if (field !== null && palette !== null)
      screenRef.current?.show(field, { palette, focus, near, chosen, matching, labels }, frame);
  }, [field, palette, focus, near, chosen, matching, labels, frame]);

  const marked = chosen === null ? undefined : field?.byId.get(chosen);
  const onKeyDown = (event: KeyboardEvent) => {
    const screen = screenRef.current;
    const direction = DIRECTIONS[event.key];
    if (screen === null || field === null) return;
    if (direction !== undefined) {
      event.preventDefault();
      if (event.shiftKey) screen.pan(-direction.x * STEP_PX, -direction.y * STEP_PX);
      else {
        const next = marked === undefined ? field.nodes[0] : nearestInDirection(field.nodes, marked, direction);
        if (next == null) return;
        choose(tab, next);
        screen.bringIntoView(next);
      }
    } else if (event.key === "+" || event.key === "=") screen.zoom(ZOOM_STEP);
    else if (event.key === "-") screen.zoom(1 / ZOOM_STEP);
    else if (event.key === "0") screen.fit();
  };
  const live = map.nodes.filter(({ node }) => node?.live === true).length;
  const shown = pointed === null ? undefined : field?.byId.get(pointed.id);
  return (
    <div ref={frameRef} className="field-frame">
      <canvas
        ref={canvasRef}
        tabIndex={0}
        role="img"
        aria-label={`Map of ${map.nodes.length} nodes in ${map.meshes.length} meshes, ${live} of them live. Arrow keys choose a node.`}
        data-testid="field"
        data-map
        onKeyDown={onKeyDown}
      />
      <p className="unseen" role="status">
        {marked !== undefined && `${marked.name}, ${marked.ring}, ${marked.degree} links`}
      </p>
      <div className="field-tools">
        <Button aria-label="Zoom in" onClick={() => screenRef.current?.zoom(ZOOM_STEP)}>
          +
        </Button>
        <Button aria-label="Zoom out" onClick={() => screenRef.current?.zoom(1 / ZOOM_STEP)}>
          −
        </Button>
        <Button aria-label="Show all" onClick={() => screenRef.current?.fit()}>
          ⤢
        </Button>
      </div>
      {pointed !== null && shown !== undefined && (
        <Tip node={shown} at={pointed.at} width={frame.width} oldAfterMs={oldAfterMs} />
      )}
    </div>
  );
}

function choose(tab: Tab, node: FieldNode | null): void {
  window.location.hash = routeHash(tab, node === null ? null : (node.node?.name ?? node.id));
}

interface TipProps {
  readonly node: FieldNode;
  readonly at: Point;
  readonly width: number;
  readonly oldAfterMs: number;
}

/**
 * The tooltip of a node on the canvas map, which is used for large meshes. The map for small meshes shows the same
 * details on each node's card.
 */
function Tip({ node: { name, ring, degree, role, node, receivedAtMs }, at, width, oldAfterMs }: TipProps) {
  const ageMs = ageNow(node?.statsAgeMs, receivedAtMs, performance.now());
  const fresh = ageMs !== null && ageMs <= oldAfterMs;
  return (
    <div
      className="note small field-tip"
      style={{ left: Math.min(at.x + 14, Math.max(0, width - 250)), top: at.y + 14 }}
    >
      <strong className="mono">
        <NodeText name={name} whole />
      </strong>
      <span>
        {ring} · {degree} links{role === "hub" || role === "leaf" ? ` · ${role}` : ""}
      </span>
      {fresh && node !== null ? (
        <span className="muted">
          {coresText(node.cpuUsedCores)} cores · {bytesText(node.ramUsedBytes)} · ↑{rateText(node.framesSentPerMinute)}{" "}
          ↓{rateText(node.framesReceivedPerMinute)}
        </span>
      ) : (
        <span className="muted">metrics {ageMs === null ? "unknown" : `${ageText(ageMs)} old`}</span>
      )}
    </div>
  );
}
