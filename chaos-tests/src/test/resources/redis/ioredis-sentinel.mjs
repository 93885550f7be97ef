// Locks through Sentinels, before and after a line of input.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createRequire } from "node:module";
import { setTimeout } from "node:timers/promises";

const Redis = createRequire(import.meta.url)("ioredis");

const sentinels = process.argv.slice(2).map((port) => ({ host: "127.0.0.1", port: Number(port) }));
// Not failoverDetector: if it hears of a new master during a reconnect, ioredis gives up for good.
const locks = new Redis({ name: "raft-lock", sentinels, socketTimeout: 5000, sentinelCommandTimeout: 2000 });
const lock = (key) => locks.set(key, "me", "PX", 300_000, "NX");
assert.equal(await lock("sentinel/node"), "OK");
console.log("held");
await once(process.stdin, "data");

while ((await lock(randomUUID()).catch(() => null)) !== "OK") {
  await setTimeout(50);
}
console.log("locked");
assert.equal(await locks.del("sentinel/node"), 1);
console.log("passed");
process.exit(0);
