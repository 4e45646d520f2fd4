import { createClient } from "redis";

const log = createClient({ url: "redis://127.0.0.1:6500" });
log.on("error", (error) => console.error(error.message));
await log.connect();

while (true) {
  const reply = await log.xReadGroup("billing", `worker-${process.pid}`, { key: "orders", id: ">" }, { COUNT: 10, BLOCK: 1000 });
  for (const { id, message } of reply?.[0].messages ?? []) {
    console.log(`processed ${id} ${BigInt(message.quantity)}`);
    await log.xAck("orders", "billing", id);
  }
}
