// Uses redlock on ioredis. Prints "held", and goes on after a line of input.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const Redis = require("ioredis");
const { default: Redlock, ExecutionError } = require("redlock");

const server = new Redis(Number(process.argv[2]), "127.0.0.1");
const locks = new Redlock([server], { retryCount: 0 });
const both = ["node/a", "node/b"];
const mine = await locks.acquire(both, 300_000);
console.log("held");
await once(process.stdin, "data");

await assert.rejects(locks.acquire(["node/c", "node/b"], 300_000), ExecutionError);
assert.equal(await server.exists("node/c"), 0);
const extended = await mine.extend(500_000);
assert.ok((await server.pttl("node/b")) > 300_000);
await extended.release();

const brief = await locks.acquire(both, 200);
const next = await locks.acquire(both, 300_000, { retryCount: 600, retryDelay: 100 });
await assert.rejects(brief.release(), ExecutionError);
await next.release();
await server.quit();
console.log("passed");
process.exit(0);
