/** The events that the benchmarks of sinks copy. */

/** Each sale has about 200 bytes. */
export function* sales(count) {
  const item = (n) => ({ sku: String(4e12 + ((n * 7_919) % 400)), name: "green tea", cents: 99 + (n % 2_000) });
  for (let n = 0; n < count; n++)
    yield {
      receipt: n,
      till: `berlin-${n % 12}`,
      at: 1_798_000_000_000 + n,
      payment: "card",
      items: [item(n), item(n + 1)],
    };
}
