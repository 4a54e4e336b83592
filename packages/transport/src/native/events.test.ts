import { afterEach, expect, test, vi } from "vitest";
import { NativeEvents } from "./events.js";
import { INTERFACE_VERSION, Kind, type Native, type NativeModule } from "./interface.js";

afterEach(() => {
  vi.restoreAllMocks();
});

/** Creates a fake native library that delivers these events on its next wake-up. */
function libraryWith(events: readonly { kind: number; handle: number }[]) {
  let wake = () => {};
  class Library {
    readonly #numbers: Uint32Array;
    #isDrained = false;

    constructor(callback: () => void, buffer: Uint8Array) {
      wake = callback;
      this.#numbers = new Uint32Array(buffer.buffer);
    }

    drain(): number {
      if (this.#isDrained) return 0;
      this.#isDrained = true;
      this.#numbers.set(events.flatMap(({ kind, handle }) => [kind, handle, 0, 0]));
      return events.length * 16;
    }

    sayFarewell(): void {}
  }
  const module: NativeModule = { INTERFACE_VERSION, Native: Library as unknown as new () => Native };
  return { events: new NativeEvents(module), wake: () => wake() };
}

test("wake-ups that follow each other for long give the event loop a turn", async () => {
  const now = vi.spyOn(performance, "now").mockReturnValue(1_000);
  const { events, wake } = libraryWith([]);
  const drain = vi.spyOn(events.native, "drain");
  wake();
  now.mockReturnValue(1_009);
  wake();
  expect(drain).toHaveBeenCalledTimes(2);
  now.mockReturnValue(1_010);
  wake();
  wake();
  expect(drain).toHaveBeenCalledTimes(2);
  await new Promise(setImmediate);
  expect(drain).toHaveBeenCalledTimes(3);
  wake();
  expect(drain).toHaveBeenCalledTimes(4);
});

test("an exception in one receiver or in the collector does not keep events from the others", () => {
  const later = vi.spyOn(globalThis, "queueMicrotask").mockReturnValue();
  const { events, wake } = libraryWith([1, 2].map((handle) => ({ kind: Kind.end, handle })));
  const fail = (name: string) => () => {
    throw new Error(name);
  };
  vi.spyOn(events.garbage, "collect").mockImplementation(fail("collector"));
  const onEvent = vi.fn();
  events.receivers.set(1, { onEvent: fail("receiver") });
  events.receivers.set(2, { onEvent });
  wake();
  expect(onEvent).toHaveBeenCalledOnce();
  const thrown = later.mock.calls.map(([rethrow]) => rethrow);
  expect(thrown).toHaveLength(2);
  expect(thrown[0]).toThrow("collector");
  expect(thrown[1]).toThrow("receiver");
});
