import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { createSentinel } from "redis";

const log = createSentinel({
  name: "quorumlog",
  sentinelRootNodes: [6500, 6501, 6502].map((port) => ({ host: "127.0.0.1", port })),
  maxCommandRediscovers: 0,
});
log.on("error", (error) => console.error(error.message));
await log.connect();
const call = (...words) => log.sendCommand(false, words.map(String));

const first = await call("APPEND", "hello");

for (const [index, term, millis, payload] of await call("READ", first, "COUNT", 10)) {
  console.log("read", index, payload);
}

const clusterId = async () => /cluster_id:(\w*)/.exec(await call("STATUS", "node"))[1];

const [cluster, last] = existsSync("position") ? readFileSync("position", "utf8").split(" ") : [await clusterId(), -1];
let wanted = Number(last) + 1;
while (true) {
  let entries, found;
  try {
    if (!log.isOpen) {
      await log.connect();
    }
    entries = await call("READ", wanted, "BLOCK", 2000);
    found = await clusterId();
  } catch (error) {
    if (error.message.startsWith("TRIMMED")) {
      throw error; // To continue would skip entries.
    }
    console.error("retrying:", error.message);
    await log.destroy(); // The next connection goes to the current leader.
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
