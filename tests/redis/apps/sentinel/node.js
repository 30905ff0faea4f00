// SPDX-License-Identifier: GPL-2.0
// node.js ioredis|node-redis SERVICE PORT: writes through Sentinel, and prints the server's process
// id or the error.
const { setTimeout: sleep } = require("timers/promises");

const [library, name, port] = process.argv.slice(2);
const sentinels = [1, 2, 3].map((node) => ({ host: `127.0.0.${node}`, port: +port }));
const client = library === "ioredis"
  ? new (require("ioredis"))({ name, sentinels })
  : require("@redis/client").createSentinel({ name, sentinelRootNodes: sentinels });

async function write() {
  await client.incr("n");
  return `ok ${(await client.info("server")).match(/process_id:(\d+)/)[1]}`;
}

(async () => {
  client.on("error", () => {});
  if (library !== "ioredis") await client.connect();
  for (;; await sleep(50)) console.log(await write().catch((error) => `error ${error.message}`));
})();
