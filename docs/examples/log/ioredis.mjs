import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { Redis } from "ioredis";

const log = new Redis({
  name: "quorumlog",
  sentinels: [6500, 6501, 6502].map((port) => ({ host: "127.0.0.1", port })),
  maxRetriesPerRequest: 0,
  commandTimeout: 5000,
  sentinelCommandTimeout: 5000,
});
log.on("error", (error) => console.error(error.message));

const first = await log.call("APPEND", "hello");

for (const [index, term, millis, payload] of await log.call("READ", first, "COUNT", 10)) {
  console.log("read", index, payload);
}

const clusterId = async () => /cluster_id:(\w*)/.exec(await log.call("STATUS", "node"))[1];

const [cluster, last] = existsSync("position") ? readFileSync("position", "utf8").split(" ") : [await clusterId(), -1];
let wanted = Number(last) + 1;
while (true) {
  let entries, found;
  try {
    entries = await log.call("READ", wanted, "BLOCK", 2000);
    found = await clusterId();
  } catch (error) {
    if (error.message.startsWith("TRIMMED")) {
      throw error; // To continue would skip entries.
    }
    console.error("retrying:", error.message);
    if (log.status === "ready") {
      log.disconnect(true); // The next connection goes to the current leader.
    }
    await setTimeout(500);
    continue;
  }
  if (found !== cluster) {
    throw new Error(`the position belongs to another cluster: ${cluster}`);
  }
  for (const [index, term, millis, payload] of entries) {
    console.log("tail", index, payload);
    wanted = index + 1;
  }
  if (entries.length > 0) {
    writeFileSync("position.new", `${cluster} ${wanted - 1}`, { flush: true });
    renameSync("position.new", "position");
  }
}
