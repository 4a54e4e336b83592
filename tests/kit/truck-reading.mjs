const READING_BYTES = 200;
const START_MS = Date.UTC(2026, 0, 5);

/**
 * Returns the n-th reading of a truck as 200 bytes of JSON. Its fields drift and jitter, so that the readings compress
 * no better than real sensor data.
 * @param {number} n
 */
export function truckReading(n) {
  const near = (value, noise, digits = 0) => Number((value + noise * Math.random()).toFixed(digits));
  const wave = (period) => Math.sin(n / period);
  return JSON.stringify({
    truck: "HH-TR 2041",
    at: new Date(near(START_MS + n * 10_000, 50)),
    lat: near(51 + wave(800), 1e-4, 6),
    lon: near(12 + 2 * wave(650), 1e-4, 6),
    kmh: near(60, 25),
    heading: near(180 + 170 * wave(50), 5),
    fuel: near(55 + 40 * wave(2_500), 0.2, 1),
    rpm: near(1_200, 400),
    cargoC: near(4, 1, 1),
    km: near(150_000 + n / 5, 0.1, 1),
    door: "closed",
    volt: near(27, 1, 1),
  }).padEnd(READING_BYTES);
}
