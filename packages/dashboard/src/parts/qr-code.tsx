/**
 * Renders a QR code as SVG. The invitation dialog loads this module lazily, because no other view needs the encoder.
 */
import { encode } from "uqr";

/** The width of the blank margin that scanners need around the code, measured in the code's squares. */
const BORDER = 4;
const MODULE_PX = 4;

export default function QrCode({ text, label }: { readonly text: string; readonly label: string }) {
  const { data, size } = encode(text, { border: BORDER });
  const path = data.flatMap((line, y) => line.flatMap((dark, x) => (dark ? [`M${x} ${y}h1v1h-1z`] : []))).join("");
  return (
    <svg
      className="qr-code"
      width={MODULE_PX * size}
      height={MODULE_PX * size}
      viewBox={`0 0 ${size} ${size}`}
      role="img"
      aria-label={label}
      shapeRendering="crispEdges"
    >
      <path d={path} />
    </svg>
  );
}
