package io.quorumlog.process;

import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A real Prometheus server on this machine. */
final class PrometheusServer implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();

    private final HttpClient http = HttpClient.newHttpClient();
    private final int port = FreePorts.next();
    private final Process process;

    /** One series of an answer, at its newest moment. */
    record Sample(Map<String, String> labels, double value) {}

    private PrometheusServer(final Path configuration) throws IOException {
        final Path directory = configuration.toAbsolutePath().getParent();
        process = new ProcessBuilder(
                        UnpackedTool.PROMETHEUS.path(),
                        "--config.file=" + configuration.toAbsolutePath(),
                        "--storage.tsdb.path=" + directory.resolve("prometheus"),
                        "--web.listen-address=127.0.0.1:" + port,
                        "--log.level=warn")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("prometheus.log").toFile())
                .start();
    }

    /** Starts one with this configuration, beside which it keeps its data. */
    static PrometheusServer start(final Path configuration) throws IOException {
        return new PrometheusServer(configuration);
    }

    /** The answer to a query, without what is not a number. */
    List<Sample> query(final String expression) {
        final List<Sample> samples = new ArrayList<>();
        for (final JsonNode series : get("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                .path("result")) {
            final double value =
                    Double.parseDouble(series.path("value").path(1).asString().replace("Inf", "Infinity"));
            if (!Double.isNaN(value)) {
                final Map<String, String> labels = new HashMap<>();
                series.path("metric")
                        .properties()
                        .forEach(label ->
                                labels.put(label.getKey(), label.getValue().asString()));
                samples.add(new Sample(labels, value));
            }
        }
        return samples;
    }

    /** What the API says at one of its paths. */
    JsonNode get(final String path) {
        final URI uri = URI.create("http://127.0.0.1:" + port + "/api/v1/" + path);
        try {
            final HttpResponse<String> response =
                    http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() == 503) {
                throw new IOException("the server is not ready: " + response.body());
            }
            final JsonNode answer = JSON.readTree(response.body());
            if (!answer.path("status").asString().equals("success")) {
                throw new AssertionError(path + ": " + response.body());
            }
            return answer.path("data");
        } catch (final ConnectException notYet) {
            throw new UncheckedIOException(notYet);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().join();
    }
}
