package io.quorumlog.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** What operators are given: the alerts, the board, and the pages about them. */
final class Monitoring {
    static final Path DIRECTORY =
            Version.ROOT.resolve("docs/monitoring").toAbsolutePath().normalize();

    private static final Path DOCS = Version.ROOT.resolve("docs");
    private static final Pattern METRIC =
            Pattern.compile("`((?:quorumlog|process|jvm)_\\w+)(?:\\{\\w+(?:,\\w+)*\\})?`");
    private static final Pattern CONFIGURATION = Pattern.compile("(?ms)^```yaml\n(.*?)^```$");

    private Monitoring() {}

    /** The board's queries for one cluster, by the panel's title. */
    static Map<String, List<String>> board(final String job, final String rateInterval, final String range)
            throws IOException {
        final JsonNode board = new JsonMapper().readTree(Files.readString(DIRECTORY.resolve("dashboard.json")));
        final Map<String, List<String>> queries = new LinkedHashMap<>();
        for (final JsonNode panel : board.path("panels")) {
            if (!panel.path("type").asString().equals("row")) {
                queries.put(
                        panel.path("title").asString(),
                        StreamSupport.stream(panel.path("targets").spliterator(), false)
                                .map(target -> target.path("expr")
                                        .asString()
                                        .replace("$job", job)
                                        .replace("$__rate_interval", rateInterval)
                                        .replace("$__range", range))
                                .toList());
            }
        }
        return queries;
    }

    /** Each alert's expression, by its name. */
    static Map<String, String> alerts() throws IOException {
        final JsonNode rules = new YAMLMapper()
                .readTree(Files.readString(DIRECTORY.resolve("alerts.yml")))
                .path("groups")
                .path(0)
                .path("rules");
        final Map<String, String> alerts = new LinkedHashMap<>();
        for (final JsonNode rule : rules) {
            alerts.put(rule.path("alert").asString(), rule.path("expr").asString());
        }
        return alerts;
    }

    /** The metrics that their page explains. */
    static Set<String> explained() throws IOException {
        final Set<String> names = new TreeSet<>();
        METRIC.matcher(Files.readString(DOCS.resolve("reference/metrics.md")))
                .results()
                .map((final MatchResult metric) -> metric.group(1))
                .forEach(names::add);
        return names;
    }

    /** The configuration of Prometheus on the page about monitoring, which takes {@code alerts.yml} from beside itself. */
    static String configuration() throws IOException {
        final Matcher configuration = CONFIGURATION.matcher(Files.readString(DOCS.resolve("operate/monitoring.md")));
        if (!configuration.find()) {
            throw new IllegalStateException("the page has no configuration");
        }
        return configuration.group(1);
    }
}
