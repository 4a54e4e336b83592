/** The one stream (`POST /watch`) that carries all tables and topics of a client. */
import { failure } from "./errors.js";
import { REQUEST_MS, type Session } from "./session.js";
import { Tabs } from "./tabs.js";

/** The node sends a heartbeat every 5 s. */
const SILENCE_MS = 35_000;
/** A tab that polls listens for this long after the node has answered for each table. */
const POLL_MS = 500;
const RECONNECT_MS = 1_000;
const MAX_WATCHERS = 64;

/** A line of the stream. docs/reference/http-rules.md describes the fields. */
export interface Line {
  readonly heartbeat?: number;
  readonly watch?: number;
  readonly position?: string;
  readonly error?: { readonly message: string };
  readonly event?: { id: string; key?: string | null; time: number; at?: number; text?: string };
  readonly reset?: boolean;
  readonly set?: readonly (readonly [key: string, value: unknown])[];
  readonly delete?: readonly string[];
  readonly current?: boolean;
}

export interface Watcher {
  /** Returns the watcher's entry in the request for a new stream. */
  begin(): object;
  take(line: Line): Promise<void>;
  /** The watcher gets no changes for now. Only tables have this method. */
  interrupt?(): void;
}

export class Watch {
  readonly #session: Session;
  readonly #watchers = new Set<Watcher>();
  readonly #tabs: Tabs;
  readonly #wake: () => void;
  /** Ends the running stream without a failure. */
  #leave: (() => void) | undefined;
  #isClosed = false;

  constructor(session: Session) {
    this.#session = session;
    this.#tabs = new Tabs(session, () => this.#restart());
    this.#wake = session.repeat(async () => {
      if (this.#isClosed || this.#tabs.mode === "hidden" || this.#watchers.size === 0) {
        this.#interrupt();
        session.setProblem(this);
        return SILENCE_MS;
      }
      await this.#stream([...this.#watchers]);
      return this.#tabs.mode === "poll" ? this.#tabs.pollPauseMs : RECONNECT_MS;
    });
  }

  /** Returns a function that removes the watcher. */
  add(watcher: Watcher): () => void {
    if (this.#watchers.size >= MAX_WATCHERS)
      throw failure("MESH_E_BAD_ARGUMENT", `a client watches at most ${MAX_WATCHERS} topics and tables`);
    this.#watchers.add(watcher);
    this.#restart();
    return () => {
      this.#session.setProblem(watcher);
      if (this.#watchers.delete(watcher)) this.#restart();
    };
  }

  close(): void {
    this.#interrupt();
    this.#isClosed = true;
    this.#leave?.();
    this.#tabs.close();
  }

  #restart(): void {
    this.#tabs.isUrgent = [...this.#watchers].some(({ interrupt }) => interrupt === undefined);
    this.#leave?.();
    this.#wake();
  }

  #interrupt(): void {
    for (const watcher of this.#watchers) watcher.interrupt?.();
  }

  /** Resolves when this tab has left the stream, or when the stream has broken. */
  async #stream(watchers: readonly Watcher[]): Promise<void> {
    const session = this.#session;
    const { tokenChecksum } = session;
    const request = new AbortController();
    let hasLeft = false;
    const leave = (): void => {
      hasLeft = true;
      request.abort();
    };
    this.#leave = leave;
    let silence = setTimeout(() => request.abort(), REQUEST_MS);
    const onData = (): void => {
      clearTimeout(silence);
      silence = setTimeout(() => request.abort(), SILENCE_MS);
    };
    const unanswered = new Set(watchers.filter(({ interrupt }) => interrupt !== undefined));
    let poll: ReturnType<typeof setTimeout> | undefined;
    let problem: unknown;
    try {
      const body = JSON.stringify({ watch: watchers.map((watcher) => watcher.begin()) });
      const response = await session.open("/watch", body, request.signal);
      problem = session.unreachable();
      for await (const line of linesOf(response, onData)) {
        // The stream has the rights of the token with which it was opened.
        if (line.heartbeat !== undefined && session.tokenChecksum !== tokenChecksum) leave();
        if (hasLeft) break;
        if (line.heartbeat !== undefined) session.setProblem(this);
        const watcher = watchers[line.watch ?? -1];
        if (watcher !== undefined) {
          session.setProblem(watcher, line.error);
          if (line.error) watcher.interrupt?.();
          else await watcher.take(line);
          if (line.error || line.position !== undefined) unanswered.delete(watcher);
        }
        if (unanswered.size === 0 && this.#tabs.mode === "poll") poll ??= setTimeout(leave, POLL_MS);
      }
    } catch (error) {
      problem ??= error;
    }
    clearTimeout(silence);
    clearTimeout(poll);
    request.abort();
    if (hasLeft) return;
    this.#interrupt();
    session.setProblem(this, problem);
  }
}

async function* linesOf(response: Response, onData: () => void): AsyncGenerator<Line> {
  const [reader, decoder] = [response.body!.getReader(), new TextDecoder()];
  for (let rest = "", part = await reader.read(); !part.done; part = await reader.read()) {
    onData();
    const lines = (rest + decoder.decode(part.value, { stream: true })).split("\n");
    rest = lines.pop()!;
    for (const line of lines) if (line !== "") yield JSON.parse(line);
  }
}
