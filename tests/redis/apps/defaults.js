// SPDX-License-Identifier: GPL-2.0
// Writers with the default settings of ioredis and node-redis: see ../guest/redis-libraries.sh.
const Redis = require("ioredis");
const { createClient, createSentinel } = require("@redis/client");
const { setTimeout: sleep } = require("timers/promises");

const SCRIPT = "return redis.call('incr', KEYS[1])";
const nodes = [1, 2, 3].map((node) => ({ host: `10.1.0.${node}`, port: 6379 }));
const quiet = (client) => client.on("error", () => {});

const ioredis = (client) => ({
  incr: (key) => client.incr(key),
  rpush: (key) => client.rpush(key, "x"),
  script: (key) => client.eval(SCRIPT, 1, key),
  close: () => client.disconnect(),
});
const nodeRedis = (client) => ({
  incr: (key) => client.incr(key),
  rpush: (key) => client.rPush(key, "x"),
  script: (key) => client.eval(SCRIPT, { keys: [key] }),
  close: () => client.destroy(),
});

async function write(name, client, kind, end) {
  for (let number = 0; performance.now() < end; number++) {
    const key = `${name}:${kind}:${number}`;
    console.log(key, await client[kind](key).then(() => "OK", (error) => error.message || "failed"));
    await sleep(400);
  }
}

(async () => {
  for await (const seconds of require("readline").createInterface({ input: process.stdin })) {
    const clients = Object.entries({
      "ioredis": ioredis(quiet(new Redis(nodes[0]))),
      "ioredis-sentinel": ioredis(quiet(new Redis({ name: "kv", sentinels: nodes }))),
      "node-redis": nodeRedis(await quiet(createClient({ socket: nodes[0] })).connect()),
      "node-redis-sentinel": nodeRedis(await quiet(createSentinel({ name: "kv", sentinelRootNodes: nodes })).connect()),
    });
    for (const [, client] of clients)
      for (const kind of ["incr", "script"]) await client[kind]("warm");
    console.log("ready");
    const end = performance.now() + 1000 * seconds;
    await Promise.all(clients.flatMap(([name, client]) =>
      ["incr", "rpush", "script"].map((kind) => write(name, client, kind, end))));
    for (const [, client] of clients) await client.close();
    console.log("done");
  }
  process.exit();
})();
