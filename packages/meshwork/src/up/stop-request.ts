/**
 * Waits for the first reason to stop: a signal, or the end of an ancestor process. Another signal more than a second later ends the
 * launcher at once. The watchdog then ends the other processes.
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
    // Defer the decision, so that Node.js first delivers any pending SIGHUP.
    setImmediate(() => {
      if (!hungUp) ask(`parent process ${pid} (${name}) has ended`);
    });
  });
  // Under `nohup` the cluster survives a hangup, but npm and other processes above it do not.
  process.once("SIGHUP", onHangup);
  return {
    /** Resolves with the reason. */
    asked,
    remove: () => {
      removeSignals();
      process.off("SIGHUP", onHangup);
      endWatch();
    },
  };
}
