// Usage: node express.js URL. Logins and rate limits of a web server. Run by test_libraries.py.
const assert = require("node:assert/strict");
const { once } = require("node:events");
const { RedisStore } = require("connect-redis");
const express = require("express");
const session = require("express-session");
const Redis = require("ioredis");
const { RateLimiterRedis } = require("rate-limiter-flexible");
const { createClient } = require("redis");

async function logins(url) {
  const client = await createClient({ url }).connect();
  const store = new RedisStore({ client, prefix: "login:" });
  const app = express();
  app.use(session({ store, resave: false, saveUninitialized: false, secret: "test" }));
  app.get("/in", (request, response) => response.json((request.session.user = "ada")));
  app.get("/who", (request, response) => response.json(request.session.user ?? null));
  app.get("/out", (request, response) => request.session.destroy(() => response.json(null)));
  const server = app.listen(0, "127.0.0.1");
  await once(server, "listening");
  const get = (path, cookie = "") =>
    fetch(`http://127.0.0.1:${server.address().port}${path}`, { headers: { cookie } });

  const login = await get("/in");
  await login.json();
  const cookie = login.headers.get("set-cookie").split(";")[0];
  const [key] = await client.keys("login:*");
  await client.expire(key, 9000);
  assert.equal(await (await get("/who", cookie)).json(), "ada");
  assert.ok((await client.ttl(key)) > 9000, "a visit extends the login");
  assert.equal(await store.length(), 1);
  await (await get("/out", cookie)).json();
  assert.equal(await (await get("/who", cookie)).json(), null);
  server.close().closeAllConnections();
  await client.quit();
}

async function rateLimits(url) {
  const storeClient = new Redis(url);
  const limiter = new RateLimiterRedis({ storeClient, points: 20, duration: 9000 });
  const tries = await Promise.allSettled(Array.from({ length: 50 }, () => limiter.consume("ada")));
  assert.equal(tries.filter((it) => it.status === "fulfilled").length, 20);
  assert.equal((await limiter.get("ada")).consumedPoints, 50);
  await storeClient.quit();
}

logins(process.argv[2]).then(() => rateLimits(process.argv[2])).then(() => console.log("OK"));
