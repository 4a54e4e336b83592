/** These tests only parse addresses, and send nothing. */
import { expect, test } from "vitest";
import { inRegion, parseS3Address } from "./s3-address.js";

test.each([
  ["http://[::1]:8333/events/prod/", "/events", "us-east-1"],
  ["https://s3.eu-west-1.amazonaws.com/events/prod", "/events", "eu-west-1"],
  ["https://events.s3-eu-west-1.amazonaws.com/prod", "", "eu-west-1"],
  ["https://events.s3.us-west-004.backblazeb2.com/prod", "", "us-west-004"],
  ["https://fra1.digitaloceanspaces.com/events/prod", "/events", "us-east-1"],
  ["https://events.example.org/prod?style=host&region=garage", "", "garage"],
  ["s3://my.events/prod", "/my.events", "us-east-1"],
])("%s is understood", (url, bucketPath, region) => {
  expect(parseS3Address(url)).toMatchObject({ bucketPath, region, prefix: ["prod"] });
});

test.each([
  "https://id:hidden@example.org/b",
  "https://example.org/b?key=hidden",
  "ftp://hidden/b",
  "https://hidden",
  "s3://hidden:9000/b",
])("%s is refused without being shown", (url) => {
  expect(() => parseS3Address(url)).toThrow(/^(?!.*hidden).*the archive's address/);
});

test.each([
  ["s3://events", "eu-west-1", "https://events.s3.eu-west-1.amazonaws.com"],
  ["https://s3.amazonaws.com/events", "us-gov-west-1", "https://s3.us-gov-west-1.amazonaws.com"],
  ["https://s3.amazonaws.com/events", "example.org/", "https://s3.amazonaws.com"],
  ["https://s3.amazonaws.com/events", "s3-eu-west-1", "https://s3.amazonaws.com"],
  ["https://s3.example.org/events", "eu-west-1", "https://s3.example.org"],
])("%s in the region %s is at %s", (url, region, origin) => {
  expect(inRegion(parseS3Address(url), region).origin).toBe(origin);
});
