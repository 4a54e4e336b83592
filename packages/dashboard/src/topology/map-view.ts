import type { Dispatch, SetStateAction } from "react";
import type { Tab } from "../state/route.js";
import type { Card } from "./card-layout.js";

/** The display state that the card map and the canvas map share, such as the selected node and the filter's matches. */
export interface MapView {
  /** The tab that shows the map. Clicking a node selects it without leaving this tab. */
  readonly tab: Tab;
  /** The id of the hovered or chosen node. Its connections are highlighted. */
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
