/** Lets `PUT` and `DELETE` of a table's key honour the header Idempotency-Key, as an append does. */
import {
  checkedCopies,
  ON_NAMED_CHANGE,
  type Repeats,
  requestHeaderOf,
  type TableSetOptions,
  type Topic,
} from "@meshwork/events";
import type { EventName } from "@meshwork/log";
import { PRODUCT_HEADER } from "@meshwork/protocol";
import type { Exchange } from "../http/route.js";
import { requestNameIn } from "../topics/append.js";
import { setWarnings } from "../topics/warnings.js";

/** Stores the change with further options, and resolves with whether enough keepers have it. */
export type Store = (more?: object) => Promise<boolean>;

interface WantedChange {
  readonly topic: Topic;
  readonly key: string;
  readonly text: string | undefined;
  readonly options: TableSetOptions;
}

/** Calls `store`, unless an earlier request with the same idempotency key has stored the change. */
export async function changeOnce(
  repeats: Repeats,
  exchange: Exchange,
  change: WantedChange,
  store: Store,
): Promise<boolean> {
  const name = requestNameIn(exchange);
  if (name === undefined) return store();
  const { topic, key, text = "", options } = change;
  const [{ account }, body] = [exchange.share, Buffer.from(text)];
  const { progress, hasCopies } = await repeats.inTurn(topic, name, account, async (progress) => {
    if (progress.mayBeDuplicate) setWarnings(exchange.response, ["keys-lost"]);
    await progress.check(key, [body], account);
    if (progress.lines > 0) return { progress, hasCopies: undefined };
    const headers = { [PRODUCT_HEADER.requestName]: requestHeaderOf(name) };
    const onStored = (event: EventName) => progress.add(key, body, event, 0);
    return { progress, hasCopies: await store({ headers, [ON_NAMED_CHANGE]: onStored }) };
  });
  return hasCopies ?? repeats.confirm(topic, progress, checkedCopies(options));
}
