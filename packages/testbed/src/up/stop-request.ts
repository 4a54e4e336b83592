/**
 * Waits for the first reason to stop: a signal, or the end of an ancestor process. Another signal more than a second
 * later ends the launcher at once. The supervisor's watchdog process then ends the cluster's other processes.
 */
import { onStopSignals, watchAncestors } from "@meshwork/supervisor";

export function watchForStop() {
  let ask: (reason: string) => void = () => {};
  const asked = new Promise<string>((resolve) => {
    ask = resolve;
  });
  const removeSignals = onStopSignals(
    (signal) => ask(signal),
    () => process.exit(130),
  );
  let hungUp = false;
  const onHangup = () => {
    hungUp = true;
    endWatch();
  };
  const endWatch = watchAncestors(({ pid, name }) => {
    // The ancestor process may have ended because of a hangup (SIGHUP), which must not stop the cluster. Wait one turn
    // of the event loop, so that Node.js first delivers any pending SIGHUP.
    setImmediate(() => {
      if (!hungUp) ask(`parent process ${pid} (${name}) has ended`);
    });
  });
  // The cluster normally stops when an ancestor process, such as npm, ends. After a hangup, stop watching the
  // ancestors: under `nohup`, a hangup ends them, but the cluster must keep running.
  process.once("SIGHUP", onHangup);
  return {
    /** Resolves with the reason for stopping, such as the name of a signal. */
    asked,
    remove: () => {
      removeSignals();
      process.off("SIGHUP", onHangup);
      endWatch();
    },
  };
}
