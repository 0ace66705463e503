// Usage: node ioredis.js PORT [CA_FILE USER TOKEN]. Run by test_clients.py.
const assert = require("node:assert/strict");
const fs = require("node:fs");
const Redis = require("ioredis");

async function main(port, ca, username, password) {
  assert.ok(port, "the port is required");
  const secure = ca ? { tls: { ca: fs.readFileSync(ca) }, username, password } : {};
  const redis = new Redis(Number(port), "127.0.0.1", secure);

  const binary = Buffer.from([0, 255, 13, 10]);
  assert.equal(await redis.set("js:binary", binary, "EX", 9000), "OK");
  assert.deepEqual(await redis.getBuffer("js:binary"), binary);
  const replies = await redis.pipeline().set("js:k", "é").mget("js:k", "js:none").exec();
  assert.deepEqual(replies, [[null, "OK"], [null, ["é", null]]]);

  const numbers = Array.from({ length: 50 }, (_, index) => index + 1);
  assert.deepEqual(await Promise.all(numbers.map(() => redis.incr("atomic:js"))), numbers);
  assert.equal(await redis.set("atomic:js", "taken", "PX", 9000, "NX"), null);

  const pages = await redis.scanStream({ match: "js:*", count: 1 }).toArray();
  assert.deepEqual(new Set(pages.flat()), new Set(["js:binary", "js:k"]));

  await assert.rejects(redis.multi().set("js:k", "changed").exec(), /EXECABORT/);
  assert.equal(await redis.get("js:k"), "é");
  console.log(await redis.quit());
}

main(...process.argv.slice(2));
