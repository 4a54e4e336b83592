/**
 * Creates a view whose code is loaded when it is first shown. Loading can fail, for example after an update of the
 * console. The view then offers to reload the page.
 */

import { type ComponentType, lazy } from "react";
import { Button } from "./fields.js";
import { Empty } from "./section.js";

export function lazyView<P extends object>(load: () => Promise<ComponentType<P>>): ComponentType<P> {
  return lazy(async () => ({ default: await load().catch((): ComponentType<P> => NotLoaded) }));
}

function NotLoaded() {
  return (
    <Empty title="This view could not be loaded">
      The console may have been updated or stopped.{" "}
      <Button onClick={() => window.location.reload()}>Reload the page</Button>
    </Empty>
  );
}
