// Sends and runs the jobs of a quorumlog queue, through any node that answers.
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient, ErrorReply, RESP_TYPES } from "redis";

/** @typedef {{ id: string, fields: Record<string, Buffer> }} Job */
/** @typedef {(string | Buffer)[]} Command */

const { QUORUMLOG_SERVERS, QUORUMLOG_TLS_CA, QUORUMLOG_USER: username, QUORUMLOG_PASSWORD: password } = process.env;
const servers = (QUORUMLOG_SERVERS || "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502").split(",");
const ca = QUORUMLOG_TLS_CA && readFileSync(QUORUMLOG_TLS_CA);
const TEMPORARY = /^(NOLEADER|NOTLEADER|UNCERTAIN|OOM|READONLY)/;
const BINARY = { typeMapping: { [RESP_TYPES.BLOB_STRING]: Buffer } };

/** Fails a job with a delay of your choice. After any other error, the queue's backoff applies. */
export class RetryLater extends Error {
  /** @param {string} reason @param {number} delayMs */
  constructor(reason, delayMs) {
    super(reason);
    this.delayMs = delayMs;
  }
}

/** A Queue has one connection, which an idle worker blocks, so give each worker its own. */
export class Queue {
  #stream;
  #group;
  #current = 0;
  /** @type {ReturnType<typeof connect> | undefined} */
  #connection;

  /** @param {string} stream */
  constructor(stream, group = "workers") {
    this.#stream = stream;
    this.#group = group;
  }

  /**
   * Adds a job and returns its ID. Sending the same key again within 100 seconds adds nothing.
   * @param {string} key @param {Record<string, string | Buffer>} fields
   */
  async send(key, fields, delayMs = 0) {
    const stream = delayMs > 0 ? `${this.#stream}:later` : this.#stream;
    const words = [...Object.entries(fields).flat(), ...(delayMs > 0 ? ["at", `+${Math.ceil(delayMs)}ms`] : [])];
    // A stream remembers only 100 IDs per producer. With the key as the producer, other jobs can't displace it.
    const replies = await retry(() => this.#attempt(["XADD", stream, "NOMKSTREAM", "IDMP", key, "1", "*", ...words]));
    if (!replies) throw new Error(`no node has confirmed ${key}, which may or may not have been added`);
    if (!replies[0]) throw new Error(`${stream} does not exist; run 'queue create'`);
    return String(replies[0]);
  }

  /**
   * Runs one job at a time until SIGTERM or SIGINT, and finishes the last one.
   * @param {(job: Job) => unknown} handle must not block the event loop, which renews the job.
   */
  async work(handle) {
    let stopping = false;
    for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => (stopping = true));
    const me = `${hostname()}-${randomUUID()}`;
    const read = ["XREADGROUP", "GROUP", this.#group, me, "COUNT", "1", "BLOCK", "1000", "STREAMS", this.#stream, ">"];
    /** @type {Command[]} It is sent with every read until a node confirms it. */
    let ack = [];
    while (!stopping) {
      const replies = await this.#attempt(...ack, read);
      if (!replies) continue;
      ack = [];
      for (const [, [[id, words]]] of replies.at(-1) ?? []) {
        const job = { id: String(id), fields: Object.create(null) };
        for (let i = 0; i < words.length; i += 2) job.fields[words[i]] = words[i + 1];
        if (await this.#run(handle, job, me)) ack = [["XACK", this.#stream, this.#group, id]];
      }
    }
    if (ack.length > 0 && !(await retry(() => this.#attempt(...ack)))) {
      throw new Error("no node has confirmed the last job, which may run again");
    }
    await this.#attempt(["XGROUP", "DELCONSUMER", this.#stream, this.#group, me]);
  }

  close() {
    if (this.#connection?.client.isOpen) this.#connection.client.destroy();
    this.#connection = undefined;
  }

  /** @param {(job: Job) => unknown} handle @param {Job} job @param {string} me */
  async #run(handle, job, me) {
    // After a timeout, XCLAIM and XNACK would take the job away from its next worker.
    const ifMine = async (/** @type {Command} */ command) => {
      const replies = await this.#attempt(["XPENDING", this.#stream, this.#group, job.id, job.id, "1", me]);
      return replies?.[0].length ? this.#attempt(command) : replies;
    };
    const done = new AbortController();
    const renew = async () => {
      while (await sleep(1000, true, { signal: done.signal }).catch(() => false)) {
        await ifMine(["XCLAIM", this.#stream, this.#group, me, "0", job.id, "JUSTID"]).catch(console.error);
      }
    };
    const renewal = renew();
    const nack = ["XNACK", this.#stream, this.#group, "FAIL", "IDS", "1", job.id];
    try {
      await handle(job);
      return true;
    } catch (error) {
      console.error("failed", job.id, String(error));
      nack.push("REASON", error instanceof Error ? error.message : String(error));
      if (error instanceof RetryLater) nack.push("DELAY", String(Math.ceil(error.delayMs)));
    } finally {
      done.abort();
      await renewal;
    }
    await retry(() => ifMine(nack));
    return false;
  }

  /**
   * Sends one pipeline and returns its replies, or chooses the next node and returns null.
   * @param {Command[]} commands @returns {Promise<any[] | null>}
   */
  async #attempt(...commands) {
    const { client, ready } = (this.#connection ??= connect(servers[this.#current]));
    let timer;
    try {
      return await Promise.race([
        ready.then(() => Promise.all(commands.map((command) => client.sendCommand(command, BINARY)))),
        new Promise((_, reject) => (timer = setTimeout(() => reject(new Error("no reply")), 5000))),
      ]);
    } catch (error) {
      const isFinal = error instanceof TypeError || (error instanceof ErrorReply && !TEMPORARY.test(error.message));
      if (this.#connection?.client === client && !(isFinal && client.isReady)) {
        this.close();
        this.#current = (this.#current + 1) % servers.length;
      }
      if (isFinal) throw error;
      console.error("trying the next node:", String(error));
      return sleep(200, null);
    } finally {
      clearTimeout(timer);
    }
  }
}

/** @param {() => Promise<any[] | null>} attempt */
async function retry(attempt) {
  const deadline = performance.now() + 60_000; // It ends before the stream forgets a job's key.
  let replies = null;
  while (!replies && performance.now() < deadline) replies = await attempt();
  return replies;
}

/** @param {string} server */
function connect(server) {
  const client = createClient({
    url: `${ca ? "rediss" : "redis"}://${server}`,
    socket: ca ? { reconnectStrategy: false, tls: true, ca } : { reconnectStrategy: false },
    username,
    password,
    RESP: 2,
  });
  client.on("error", () => {}); // The commands fail too, and without a listener the process would end.
  return { client, ready: client.connect() };
}
