import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { createClient } from "redis";

const { QUORUMLOG_SERVERS, QUORUMLOG_TLS_CA: ca, QUORUMLOG_USER: username, QUORUMLOG_PASSWORD: password } = process.env;
const servers = (QUORUMLOG_SERVERS ?? "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502").split(",");
const socket = { reconnectStrategy: false, socketTimeout: 10_000, ...(ca && { tls: true, ca: readFileSync(ca) }) };

async function work(log) {
  while (true) {
    const reply = await log.xReadGroup("billing", `worker-${process.pid}`, { key: "orders", id: ">" }, { COUNT: 10, BLOCK: 1000 });
    for (const { id, message } of reply?.[0].messages ?? []) {
      try {
        console.log("processed", id, `${BigInt(message.quantity)}`);
      } catch (error) {
        console.log("failed", id, error.message); // Without XACK, the policy delivers it again.
        continue;
      }
      await log.xAck("orders", "billing", id);
    }
  }
}

for (let attempt = 0; ; attempt++) {
  const url = `${ca ? "rediss" : "redis"}://${servers[attempt % servers.length]}`;
  const log = createClient({ url, username, password, socket }).on("error", () => {});
  await log.connect().then(work).catch((error) => console.log("trying the next node:", error.message));
  if (log.isOpen) log.destroy();
  await setTimeout(500);
}
