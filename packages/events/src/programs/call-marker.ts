/**
 * Tells whether the current code runs inside a program's handler. `AsyncLocalStorage` could tell too, but it slows down
 * all promises of the program. So this module searches the stack trace, in which V8 also lists the async functions that
 * await the current function. It does not find a handler whose code runs in a callback, such as that of a timer.
 */

const MAX_FRAMES = 200;
let marks = 0;

/** Gives an async function a unique name. The returned function says whether that function calls or awaits its caller. */
export function markCalls(outer: (...args: never[]) => Promise<unknown>): () => boolean {
  const name = `meshworkHandler${++marks}`;
  Object.defineProperty(outer, "name", { value: name });
  return () => {
    const { stackTraceLimit } = Error;
    // Unlike an assignment, `Reflect.set` does not throw if the program has frozen `Error`.
    Reflect.set(Error, "stackTraceLimit", MAX_FRAMES);
    const { stack } = new Error();
    Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
    return new RegExp(`\\b${name}\\b`).test(String(stack));
  };
}
