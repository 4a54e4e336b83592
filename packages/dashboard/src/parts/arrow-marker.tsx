/**
 * Set `markerEnd={ARROW}` on a line to give it an arrowhead in the line's colour. Each SVG that does so must contain
 * one `ArrowMarker`.
 */
export const ARROW = "url(#arrow)";

export function ArrowMarker() {
  return (
    <defs>
      <marker
        id="arrow"
        viewBox="0 0 8 8"
        refX="6"
        refY="4"
        markerWidth="9"
        markerHeight="9"
        markerUnits="userSpaceOnUse"
        orient="auto"
      >
        <path className="arrow-head" d="M0 0L8 4L0 8z" />
      </marker>
    </defs>
  );
}
