package io.quorumlog.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.quorumlog.codec.record.Level;
import io.quorumlog.postgres.PostgresServer;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import io.quorumlog.process.Version;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A FastAPI and a Django application on the installed Python package. */
@Tag("slow")
final class PythonFrameworksIT extends Scenarios {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(1, cluster -> {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    private static final Path ROOT = Version.ROOT.toAbsolutePath().normalize();
    private static final Path FAST_API = ROOT.resolve("docs/examples/jobs/fastapi");
    private static final Path DJANGO = ROOT.resolve("daemon/system-tests/src/test/resources/libraries/django");

    private final int port = FreePorts.next();
    private final Map<String, String> environment = new HashMap<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Override
    ProcessCluster cluster() {
        return SHARED.get();
    }

    @Test
    void examplePassesItsOwnTests() {
        final Driver pytest = python(FAST_API, "pytest", "-p", "no:cacheprovider", FAST_API.toString());
        assertEquals(0, pytest.exit());
    }

    @Test
    void fastApiStartsDuringAnOutageAndPostsEachMailOnce() throws Exception {
        final List<String> mails = new CopyOnWriteArrayList<>();
        final HttpServer mailApi = startMailApi(mails);
        try {
            environment.put(
                    "MAIL_API", "http://127.0.0.1:" + mailApi.getAddress().getPort());
            cluster().pause(1);
            final Driver web = python(FAST_API, "uvicorn", "--port=" + port, "--factory", "signups:from_environment");
            awaitEquals(1L, () -> web.logged("Uvicorn running"));
            cluster().resume(1);
            for (final String number : numbers(20)) {
                post("/users", "{\"email\": \"" + number + "\"}");
            }
            awaitEquals("{\"scheduled\":20,\"ready\":0,\"running\":0,\"retrying\":0,\"dead\":0}", () -> get("/jobs"));
            web.signal("INT");
            assertEquals(0, web.exit());
            assertEquals(0, web.logged("Traceback"));
            assertEquals(20, mails.size());
            assertEquals(20, Set.copyOf(mails).size());
        } finally {
            mailApi.stop(0);
        }
    }

    /** Also procrastinate#1134: a worker kept using a closed connection. */
    @Test
    void djangoTasksFromPreloadedProcessesOutlastARestartOfTheDatabase() throws Exception {
        try (PostgresServer database = new PostgresServer()) {
            database.sql("CREATE TABLE orders (name text)");
            environment.put("PGPORT", Integer.toString(database.port()));
            environment.put("DJANGO_SETTINGS_MODULE", "settings");
            final String bind = "--bind=127.0.0.1:" + port;
            final Driver web = python(DJANGO, "gunicorn", "--preload", "-w2", "--no-control-socket", bind, "wsgi");
            final Driver worker = python(DJANGO, "django", "quorumlog_worker");
            awaitEquals(2L, () -> web.logged("Booting worker"));
            post("/orders", "before");
            awaitEquals("3", () -> database.sql("SELECT count(DISTINCT name) FROM orders"));
            database.restart();
            for (final String number : numbers(21)) {
                post("/orders", number);
            }
            awaitEquals("45", () -> database.sql("SELECT count(DISTINCT name) FROM orders"));
            worker.signal("TERM");
            assertEquals(0, worker.exit());
            assertEquals(List.of(), values("default:dead", "job-type"));
        }
    }

    private Driver python(final Path application, final String module, final String... arguments) {
        final Path python = ROOT.resolve("target/libraries/python-apps/bin/python");
        final ProcessBuilder builder = new ProcessBuilder(python.toString(), "-B", "-m", module);
        builder.command().addAll(List.of(arguments));
        environment.put("PYTHONPATH", application + ":" + Installation.CURRENT.directory(Language.PYTHON));
        environment.put("QUORUMLOG_SERVERS", cluster().servers());
        environment.put("no_proxy", "127.0.0.1");
        return launch(module, builder, environment);
    }

    private static HttpServer startMailApi(final List<String> mails) throws IOException {
        final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/messages", exchange -> {
            mails.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    private String get(final String path) throws IOException, InterruptedException {
        return send(request(path)).body();
    }

    private void post(final String path, final String body) throws IOException, InterruptedException {
        final HttpResponse<String> response = send(request(path).POST(HttpRequest.BodyPublishers.ofString(body)));
        assertEquals(202, response.statusCode(), response::body);
    }

    private HttpRequest.Builder request(final String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Content-Type", "application/json")
                .timeout(ProcessCluster.PATIENCE);
    }

    private HttpResponse<String> send(final HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
