/**
 * Enters and leaves the wall view, a large status display. Entering also requests full-screen mode. `WallView` ends
 * that mode when it unmounts.
 */
import { routeHash } from "../state/route.js";

export function enterWall(): void {
  window.location.hash = routeHash("wall");
  // Some browsers, such as those of iPhones, have no full-screen mode. The status display then fills only the browser's
  // window.
  document.documentElement.requestFullscreen?.().catch(() => {});
}

export function leaveWall(): void {
  window.location.hash = "#/";
}
