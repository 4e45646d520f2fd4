import { setTimeout as sleep } from "node:timers/promises";
import { Queue, RetryLater } from "./jobs.mjs";

/** @param {import("./jobs.mjs").Job} job */
async function bill(job) {
  const quantity = Number(String(job.fields.quantity));
  if (!Number.isInteger(quantity)) throw new Error("the quantity is not a number");
  if (quantity > 100) throw new RetryLater("out of stock", 2000);
  await sleep(quantity * 100); // Do the work here, in a way that is safe to repeat.
  console.log("processed", job.id, quantity);
}

const queue = new Queue("orders", "billing");
const [command, ...args] = process.argv.slice(2);
if (command === "work") {
  await queue.work(bill);
} else if (command === "send" && args.length >= 2) {
  const [order, quantity, delayMs = "0"] = args;
  console.log("sent", await queue.send(order, { order, quantity }, Number(BigInt(delayMs))));
} else {
  console.error("Usage: billing.mjs work | send ORDER QUANTITY [DELAY_MS]");
  process.exitCode = 1;
}
queue.close();
