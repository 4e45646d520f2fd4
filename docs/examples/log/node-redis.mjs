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
    entries = await call("READ", wanted, "BLOCK", 2000);
    found = await clusterId();
  } catch (error) {
    const [code, begin] = error.message.split(" ");
    if (code === "TRIMMED") {
      console.log("missed", begin - wanted);
      wanted = Number(begin);
    } else {
      console.error(error.message);
      await setTimeout(100);
    }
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
