// SPDX-License-Identifier: GPL-2.0
// BullMQ for ../applications: node bullmq.js produce|work|check|limit
"use strict";
const assert = require("assert");
const fs = require("fs");
const readline = require("readline");
const { setTimeout: sleep } = require("timers/promises");
const Bull = require("bull");
const { FlowProducer, Queue, Worker } = require("bullmq");

const url = new URL(process.env.REDIS_URL);
const connection = { host: url.hostname, port: Number(url.port), maxRetriesPerRequest: null };
const JOBS = Number(process.env.JOBS);
const CHILDREN = ["a", "b"];
const DELAY_MS = 300;

// Of every ten jobs, one has children, one is delayed and one fails at first.
const kindOf = (number) => ["parent", "delayed", "flaky"][number % 10] || "plain";
const report = (line) => fs.appendFileSync(process.env.PROGRESS, `${line}\n`);
const logged = (emitter) => emitter.on("error", (error) => console.error(error.message));

async function produce() {
	const queue = logged(new Queue("jobs", { connection }));
	const flows = logged(new FlowProducer({ connection }));

	for await (const line of readline.createInterface({ input: process.stdin })) {
		const number = Number(line), name = kindOf(number), data = { number };
		const opts = { jobId: `j${number}`, attempts: 3, backoff: 50, delay: name === "delayed" ? DELAY_MS : 0 };
		const children = CHILDREN.map((child) => ({
			name: "child", queueName: "jobs", data, opts: { jobId: `j${number}${child}` },
		}));

		if (name === "parent")
			await flows.add({ name, queueName: "jobs", data, opts, children });
		else
			await queue.add(name, data, opts);
		report(`sent ${number}`);
	}
	await Promise.all([queue.close(), flows.close()]);
}

async function run(job) {
	if (job.name === "flaky" && !job.attemptsMade)
		throw new Error("the first attempt fails");
	if (job.name === "delayed")
		assert(Date.now() >= job.timestamp + DELAY_MS);
	if (job.name === "parent")
		assert.deepEqual(Object.values(await job.getChildrenValues()), CHILDREN.map(() => job.data.number));
	if (job.name !== "child")
		report(`done ${job.data.number}`);
	return job.data.number;
}

function work() {
	logged(new Worker("jobs", run, {
		connection, concurrency: 4, lockDuration: 5000, stalledInterval: 2000, maxStalledCount: 100,
	}));
}

// Bull's removeJobs() runs SCAN in a script.
async function checkBull() {
	const queue = new Bull("old", process.env.REDIS_URL);

	for (const jobId of ["keep1", "drop1", "drop2"])
		await queue.add({}, { jobId });
	await queue.removeJobs("drop*");
	assert.deepEqual((await queue.getWaiting()).map((job) => job.id), ["keep1"]);
	await queue.close();
}

async function check() {
	const queue = new Queue("jobs", { connection });

	while (await queue.getCompletedCount() < JOBS + JOBS / 10 * CHILDREN.length)
		await sleep(200);
	assert.equal(await queue.getFailedCount(), 0);
	assert((await queue.getJob("j2")).attemptsMade >= 2);
	// This runs HSCAN in a script.
	const { items } = await queue.getDependencies("j10", "processed", 0, -1);
	assert.deepEqual(items.map((item) => item.id).sort(), CHILDREN.map((child) => `bull:jobs:j10${child}`));
	await queue.close();
	await checkBull();
}

// Runs one job under a limiter, and prints when it began and how long the limiter told it to wait.
async function limit() {
	const queue = new Queue("limited", { connection });
	const limiter = { max: 1, duration: Number(process.env.LIMIT_MS) };
	const asked = Date.now(), wait = await queue.getRateLimitTtl();
	let began;

	await queue.add("job", {});
	logged(new Worker("limited", async () => { began = Date.now(); }, { connection, limiter })).on("completed", () => {
		console.log(JSON.stringify({ asked, wait, began }));
		process.exit(0);
	});
}

({ produce, work, check, limit })[process.argv[2]]();
