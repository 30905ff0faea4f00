// SPDX-License-Identifier: GPL-2.0
// failover.js SERVICE PORT TIMEOUT_MS: a writer and a subscriber that find their host by Sentinel.
// Reports when a message gets from one to the other, and again after a line on standard input.
const { once } = require("events");
const Redis = require("ioredis");

const [name, port, timeout] = process.argv.slice(2);
const pause = () => new Promise((resolve) => setTimeout(resolve, 20));

function connect() {
  const sentinels = [1, 2, 3].map((node) => ({ host: `127.0.0.${node}`, port: +port }));
  const client = new Redis({ name, sentinels, socketTimeout: +timeout, sentinelCommandTimeout: +timeout });
  return client.on("error", () => {});
}

async function roundTrip(writer, subscriber, word) {
  let received = false;
  subscriber.on("message", (_, message) => (received ||= message === word));
  while (!received) {
    // Only a command reveals a frozen host to a subscriber.
    await Promise.allSettled([writer.publish("channel", word), subscriber.ping()]);
    await pause();
  }
  console.log(`${word} on ${writer.stream.remoteAddress}`);
}

(async () => {
  const writer = connect(), subscriber = connect();
  await subscriber.subscribe("channel");
  await roundTrip(writer, subscriber, "ready");
  await once(process.stdin, "data");
  await roundTrip(writer, subscriber, "resumed");
})();
