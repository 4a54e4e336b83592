import { expect, test } from "vitest";
import { isLoopback } from "./loopback.js";

test("loopback addresses are recognised with and without a port, and similar names are not", () => {
  const loopback = ["127.0.0.1", "127.8.9.10:4433", "::1", "[::1]:0", "::FFFF:127.0.0.1"];
  const others = ["", "localhost", "127.example.org:80", "127.0.0.1.example.org", "10.127.0.1", "::10", "::1:2", "::"];
  expect([...loopback, ...others].filter(isLoopback)).toEqual(loopback);
});
