import type { Dispatch, SetStateAction } from "react";
import type { Tab } from "../state/route.js";
import type { Card } from "./card-layout.js";

/** How the map is shown, for cards and for the canvas. */
export interface MapView {
  /** The tab that shows the map. A click chooses a node there. */
  readonly tab: Tab;
  /** The id of the hovered or chosen node. Its links are highlighted. */
  readonly focus: string | null;
  readonly near: ReadonlySet<string>;
  readonly chosen: string | null;
  /** Ids of the nodes that match the filter. Null without a filter. */
  readonly matching: ReadonlySet<string> | null;
  /** Metrics older than this are shown as outdated. */
  readonly oldAfterMs: number;
  readonly onHover: Dispatch<SetStateAction<string | null>>;
  /** Called when the user wants to kill a node. Null if the page cannot act on processes. */
  readonly onKill: ((card: Card) => void) | null;
}
