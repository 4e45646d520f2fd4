package io.quorumlog.client.web;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.internal.Access;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The console's server: it listens, has the threads, and puts the parts together. {@link Routes} answers. */
public final class WebConsole implements AutoCloseable {
    static {
        // The server reads these when its first class loads. The time for a request is in seconds. It is long enough
        // for a large entry on a slow line, and half a request holds no thread for ever.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        System.setProperty("sun.net.httpserver.maxReqTime", "30");
        System.setProperty("jdk.httpserver.maxConnections", "256");
    }

    private static final int THREADS = Routes.MOST_STREAMS + 8;
    private static final long READER_PATIENCE_MS = 60_000;
    private static final long LOOK_MS = 5_000;

    /**
     * What a console is told.
     *
     * @param address where to listen; port 0: any that is free.
     * @param names by which the console may be called, beside those of this machine.
     * @param servers nodes to ask first, {@code host:port} each.
     * @param access who the console is at these nodes.
     * @param scripts the folder of {@code scripts/cluster}, whose nodes the page may kill and restart; null: none.
     * @param key the access key; null: the console chooses one.
     */
    public record Settings(
            InetSocketAddress address,
            Collection<String> names,
            List<String> servers,
            Access access,
            Path scripts,
            String key) {}

    private final HttpServer server;
    private final ThreadPoolExecutor threads;
    private final ScheduledExecutorService helper =
            Executors.newSingleThreadScheduledExecutor(work -> daemon(work, "console-helper"));
    private final ClusterWatch cluster;
    private final ConsoleClient client;
    private final String key;

    /**
     * Listens, and answers from now on.
     *
     * @param client for the same servers; stays open when the console is closed.
     * @param clients creates a client like it for other servers.
     * @throws IOException if it can't listen there.
     */
    public WebConsole(Settings settings, QuorumLogClient client, Function<List<String>, QuorumLogClient> clients)
            throws IOException {
        server = HttpServer.create(settings.address(), 0);
        boolean isLocal = server.getAddress().getAddress().isLoopbackAddress();
        DemoCluster demo = isLocal ? DemoCluster.find(settings.scripts(), settings.servers()) : null;
        key = Objects.requireNonNullElseGet(settings.key(), demo == null ? RequestGuard::randomText : demo::key);
        cluster = new ClusterWatch(settings.servers(), settings.access());
        this.client = new ConsoleClient(cluster, client, settings.servers(), clients);
        NewestEntries newest = new NewestEntries(cluster, new EntryPages(this.client));
        daemon(newest, "console-entries").start();
        Figures figures = new Figures(cluster);
        daemon(figures, "console-figures").start();

        PatientOutput.Guard readers = new PatientOutput.Guard(READER_PATIENCE_MS);
        helper.scheduleWithFixedDelay(readers::look, LOOK_MS, LOOK_MS, TimeUnit.MILLISECONDS);
        List<String> names = new ArrayList<>(settings.names());
        names.add(inUrl(server.getAddress().getAddress()));
        RequestGuard guard = new RequestGuard(names, port(), key);
        Routes routes = new Routes(guard, this.client, cluster, newest, figures, demo);
        // Requests beyond these wait; there are no more of them than connections.
        threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                work -> daemon(work, "console-request"));
        threads.allowCoreThreadTimeOut(true);
        server.setExecutor(threads);
        server.createContext("/", (HttpExchange exchange) -> routes.serve(new Request(exchange, readers)));
        server.start();
    }

    /** Uses a client with the default settings for other servers. */
    WebConsole(Settings settings, QuorumLogClient client) throws IOException {
        this(
                settings,
                client,
                servers -> QuorumLogClient.builder()
                        .servers(String.join(",", servers))
                        .build());
    }

    private static Thread daemon(Runnable work, String name) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    /** The port at which it listens. */
    public int port() {
        return server.getAddress().getPort();
    }

    /**
     * Where a browser of this machine finds it. Who has this address may do what the console may at the cluster,
     * and kill and restart the demo cluster's nodes.
     */
    public String url() {
        InetAddress address = server.getAddress().getAddress();
        String host = address.isAnyLocalAddress() ? "127.0.0.1" : inUrl(address);
        return "http://" + host + ":" + port() + "/#" + key;
    }

    private static String inUrl(InetAddress address) {
        String digits = address.getHostAddress();
        return address instanceof Inet6Address ? "[" + digits + "]" : digits;
    }

    /** Ends all streams, and listens no more. */
    @Override
    public void close() {
        cluster.close();
        helper.shutdown();
        server.stop(0);
        threads.shutdown();
        client.close();
    }
}
