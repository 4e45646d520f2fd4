import { setTimeout as sleep } from "node:timers/promises";
import { Jobs, Retry } from "quorumlog";

/** @param {import("quorumlog").Job} job */
async function bill(job) {
  const quantity = Number(job.text("quantity"));
  if (!Number.isInteger(quantity)) throw new Error("the quantity is not a number");
  if (quantity > 100) throw new Retry(2000, "out of stock");
  await sleep(quantity * 100, null, { signal: job.signal }); // Do the work here, in a way that is safe to repeat.
  console.log("processed", job.id, quantity);
}

const jobs = new Jobs();
const orders = jobs.queue("orders", "billing");
const [command, ...args] = process.argv.slice(2);
if (command === "work") {
  await jobs.worker(orders, { concurrency: 4 }).run(bill);
} else if (command === "send" && args.length >= 2) {
  const [order, quantity, delayMs] = args;
  const fields = { order, quantity };
  console.log("sent", await (delayMs ? orders.sendIn(Number(delayMs), fields) : orders.send(fields)));
} else {
  console.error("Usage: billing.mjs work | send ORDER QUANTITY [DELAY_MS]");
  process.exitCode = 1;
}
await jobs.close();
