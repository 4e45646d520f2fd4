import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import redis.clients.jedis.*;
import redis.clients.jedis.exceptions.*;

/** Sends and runs the jobs of a quorumlog queue, through any node that answers. Threads can share one. */
public final class JobQueue implements AutoCloseable {
    public record Job(String id, Map<String, byte[]> fields) {}

    public interface Handler {
        void handle(Job job) throws Exception;
    }

    /** Fails a job with a delay of your choice. After any other exception, the queue's backoff applies. */
    public static final class RetryLater extends Exception {
        private static final long serialVersionUID = 1;
        private final Duration delay;

        public RetryLater(String reason, Duration delay) {
            super(reason);
            this.delay = delay;
        }
    }

    private interface Attempt {
        List<Object> run() throws InterruptedException;
    }

    private static final String TEMPORARY = "(NOLEADER|NOTLEADER|UNCERTAIN|OOM|READONLY).*";

    private final List<ConnectionPool> nodes = new ArrayList<>();
    private final ExecutorService renewals = Executors.newCachedThreadPool();
    private final String stream;
    private final String group;
    private volatile int current;
    private volatile boolean stopping;

    public JobQueue(String stream, String group) throws IOException, GeneralSecurityException {
        this.stream = stream;
        this.group = group;
        var env = System.getenv();
        var config = DefaultJedisClientConfig.builder().protocol(RedisProtocol.RESP2).timeoutMillis(5000)
                .user(env.get("QUORUMLOG_USER")).password(env.get("QUORUMLOG_PASSWORD"));
        if (env.containsKey("QUORUMLOG_TLS_CA")) {
            config.sslOptions(trust(env.get("QUORUMLOG_TLS_CA")));
        }
        for (var server : env.getOrDefault("QUORUMLOG_SERVERS", "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502").split(",")) {
            var pool = new ConnectionPool(HostAndPort.from(server), config.build());
            pool.setMaxTotal(-1); // A renewal must not wait for the connections of idle workers.
            nodes.add(pool);
        }
    }

    /** Adds a job of strings or byte arrays, and returns its ID. Sending the same key again within 100 seconds adds nothing. */
    public String send(String key, Map<String, ?> fields, Duration delay) throws InterruptedException, TimeoutException {
        var target = delay.toMillis() > 0 ? stream + ":later" : stream;
        // A stream remembers only 100 IDs per producer. With the key as the producer, other jobs can't displace it.
        var add = command("XADD", target, "NOMKSTREAM", "IDMP", key, 1, "*");
        fields.forEach((name, value) -> add.addObjects(name, value));
        if (delay.toMillis() > 0) {
            add.addObjects("at", "+" + delay.toMillis() + "ms");
        }
        var replies = retry(() -> attempt(add));
        if (replies.isEmpty()) {
            throw new TimeoutException("no node has confirmed " + key + ", which may or may not have been added");
        } else if (replies.get(0) == null) {
            throw new IllegalStateException(target + " does not exist; run 'queue create'");
        }
        return text(replies.get(0));
    }

    /** Runs one job at a time until SIGTERM or SIGINT, and finishes the last one. */
    public void work(Handler handler) throws InterruptedException, TimeoutException {
        var stopped = new Semaphore(0);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stopping = true;
            stopped.acquireUninterruptibly();
        }));
        try {
            var me = "worker-" + UUID.randomUUID();
            var read = command("XREADGROUP", "GROUP", group, me, "COUNT", 1, "BLOCK", 1000, "STREAMS", stream, ">");
            CommandArguments ack = null; // It is sent with every read until a node confirms it.
            while (!stopping) {
                var replies = ack == null ? attempt(read) : attempt(ack, read);
                if (!replies.isEmpty()) {
                    var reply = replies.get(replies.size() - 1);
                    var job = reply == null ? null : job(reply);
                    ack = job != null && run(handler, job, me) ? command("XACK", stream, group, job.id()) : null;
                }
            }
            var last = ack;
            if (last != null && retry(() -> attempt(last)).isEmpty()) {
                throw new TimeoutException("no node has confirmed the last job, which may run again");
            }
            attempt(command("XGROUP", "DELCONSUMER", stream, group, me));
        } finally {
            stopped.release();
        }
    }

    @Override
    public void close() {
        renewals.shutdown();
        nodes.forEach(ConnectionPool::close);
    }

    private boolean run(Handler handler, Job job, String me) throws InterruptedException {
        var done = new CountDownLatch(1);
        var renewal = CompletableFuture.runAsync(() -> renew(job, me, done), renewals);
        var nack = command("XNACK", stream, group, "FAIL", "IDS", 1, job.id());
        try {
            handler.handle(job);
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            System.err.println("failed " + job.id() + " " + e);
            nack.addObjects("REASON", Objects.toString(e.getMessage(), e.toString()));
            if (e instanceof RetryLater later) {
                nack.addObjects("DELAY", later.delay.toMillis());
            }
        } finally {
            done.countDown();
            renewal.join();
        }
        retry(() -> ifMine(job, me, nack));
        return false;
    }

    private void renew(Job job, String me, CountDownLatch done) {
        try {
            while (!done.await(1, TimeUnit.SECONDS)) {
                ifMine(job, me, command("XCLAIM", stream, group, me, 0, job.id(), "JUSTID"));
            }
        } catch (InterruptedException | JedisException e) {
            System.err.println("cannot renew " + job.id() + " " + e);
        }
    }

    /** After a timeout, XCLAIM and XNACK would take the job away from its next worker. */
    private List<Object> ifMine(Job job, String me, CommandArguments command) throws InterruptedException {
        var replies = attempt(command("XPENDING", stream, group, job.id(), job.id(), 1, me));
        return replies.isEmpty() || listAt(replies, 0).isEmpty() ? replies : attempt(command);
    }

    /** Sends one pipeline and returns its replies, or chooses the next node and returns none. */
    private List<Object> attempt(CommandArguments... commands) throws InterruptedException {
        int node = current;
        try (var connection = nodes.get(node).getResource()) {
            List.of(commands).forEach(connection::sendCommand);
            var replies = connection.getMany(commands.length);
            for (var reply : replies) {
                if (reply instanceof JedisDataException error) {
                    throw error;
                }
            }
            return replies;
        } catch (JedisException e) {
            if (e instanceof JedisConnectionException || String.valueOf(e.getMessage()).matches(TEMPORARY)) {
                System.err.println("trying the next node: " + e.getMessage());
                current = (node + 1) % nodes.size();
                Thread.sleep(200);
                return List.of();
            }
            throw e;
        }
    }

    private static List<Object> retry(Attempt attempt) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60); // It ends before the stream forgets a job's key.
        var replies = attempt.run();
        while (replies.isEmpty() && System.nanoTime() - deadline < 0) {
            replies = attempt.run();
        }
        return replies;
    }

    private static CommandArguments command(String name, Object... words) {
        return new CommandArguments(() -> name.getBytes(UTF_8)).addObjects(words);
    }

    /** The reply is [[stream, [[id, [name, value, ...]]]]]. */
    private static Job job(Object reply) {
        var message = listAt(listAt(listAt(reply, 0), 1), 0);
        var fields = new LinkedHashMap<String, byte[]>();
        for (var words = listAt(message, 1).iterator(); words.hasNext(); ) {
            fields.put(text(words.next()), (byte[]) words.next());
        }
        return new Job(text(message.get(0)), fields);
    }

    private static List<?> listAt(Object list, int index) {
        return (List<?>) ((List<?>) list).get(index);
    }

    private static String text(Object bytes) {
        return new String((byte[]) bytes, UTF_8);
    }

    /** Jedis takes a key store, not a PEM file. */
    private static SslOptions trust(String path) throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (var pem = new FileInputStream(path)) {
            for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
        }
        var bytes = new ByteArrayOutputStream();
        var password = "in-memory".toCharArray();
        store.store(bytes, password);
        return SslOptions.builder().truststore(() -> new ByteArrayInputStream(bytes.toByteArray()), password).build();
    }
}
