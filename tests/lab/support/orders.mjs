/**
 * Lets a forked process run commands that its parent sends over IPC. Each answer carries the number of its call. The
 * process exits when the parent disconnects.
 */
export function serve(orders) {
  process.on("message", async ({ order, call, input }) => {
    try {
      process.send({ call, value: await orders[order](input) });
    } catch (error) {
      process.send({ call, error: error.message });
    }
  });
  process.on("disconnect", () => process.exit(0));
  process.send({ up: true });
}
