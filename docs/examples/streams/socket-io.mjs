import { createAdapter } from "@socket.io/redis-streams-adapter";
import { createClient } from "redis";
import { Server } from "socket.io";

const log = createClient({ url: "redis://127.0.0.1:6379" });
log.on("error", (error) => console.error(error.message));
await log.connect();

const io = new Server({ adapter: createAdapter(log) });
