/** The promises that the simulation of archives checks, and the exceptions of the manual that excuse a case. */
import type { Guarantee } from "../excuses.js";
import type { Sale, World } from "./world.js";

/** `isCounted` is true if the field `missed` has told the reader of all events that it lacks of the sale's writer. */
export const WHOLE_HISTORY: Guarantee<{ readonly world: World; readonly sale: Sale; readonly isCounted: boolean }> = {
  promise: "archive-read",
  excuses: [
    { exception: "archive-first/not-uploaded", applies: ({ world, sale }) => world.destroyed.has(sale.tag) },
    { exception: "position/deleted", applies: ({ world, sale }) => world.hasExpired(sale) },
    { exception: "archive-first/bucket-key", applies: ({ world, isCounted }) => world.hasDamage && isCounted },
  ],
};

/** Events can come late after a keeper has lost or deleted events, or while it catches up with other keepers. */
export const IN_ORDER: Guarantee<{ readonly world: World; readonly isAnnounced: boolean }> = {
  promise: "writer-order",
  excuses: [
    {
      exception: "writer-order/late",
      applies: ({ world, isAnnounced }) => {
        const { plan, faults, hasDamage } = world;
        const causes = ["lost-disk", "backup", "replacement", ...(plan.keepers > 1 ? ["kill", "stop", "split"] : [])];
        const hasLoss = hasDamage || world.hasExpired({ atMs: 0 });
        return isAnnounced && (hasLoss || plan.isRace || causes.some((fault) => fault in faults));
      },
    },
  ],
};

/** Each run is a case. After the faults, the live reader catches up, and the keepers' disks shrink to their limit. */
export const RECOVERS: Guarantee<World> = {
  promise: "archive-first",
  aspect: "recovery",
  excuses: [{ exception: "archive-first/bucket-key", applies: ({ hasDamage }) => hasDamage }],
};
