package io.quorumlog.client.cli.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Collects settings in libpq's order: the URL overrides the service, which overrides the variables. */
record LibpqSources(Map<String, String> environment, Consumer<String> warnings) {
    /** Each of these has a variable that is named PG and the keyword, in capitals and without underscores. */
    private static final List<String> REGULAR_KEYWORDS = List.of("""
            host hostaddr port user options require_auth channel_binding client_encoding
            sslmode requiressl sslnegotiation sslcompression sslcert sslkey sslcertmode sslrootcert sslcrl sslcrldir
            sslsni ssl_min_protocol_version ssl_max_protocol_version requirepeer
            gssencmode krbsrvname gsslib gssdelegation min_protocol_version max_protocol_version
            target_session_attrs load_balance_hosts datestyle geqo""".split("\\s+", -1));

    private static final Map<String, String> IRREGULAR_VARIABLES = Map.ofEntries(
            entry("dbname", "PGDATABASE"),
            entry("application_name", "PGAPPNAME"),
            entry("connect_timeout", "PGCONNECT_TIMEOUT"),
            entry("timezone", "PGTZ"));

    /** Returns the settings by keyword. */
    Map<String, LibpqSetting> read(final Properties url, final boolean urlHasService) {
        final List<LibpqSetting> all = variables();
        if (!urlHasService && !variable("PGSERVICE").isEmpty()) {
            all.addAll(service());
        }
        url.stringPropertyNames().forEach(name -> all.add(LibpqSetting.inUrl(name, url.getProperty(name, ""))));
        final Map<String, LibpqSetting> settings = new TreeMap<>();
        all.forEach(setting -> settings.put(setting.keyword(), setting));
        return settings;
    }

    String variable(final String name) {
        return environment.getOrDefault(name, "");
    }

    Path inHome(final String file) {
        return Path.of(environment.getOrDefault("HOME", System.getProperty("user.home", "")), file);
    }

    private List<LibpqSetting> variables() {
        final Map<String, String> names = new HashMap<>(IRREGULAR_VARIABLES);
        for (final String keyword : REGULAR_KEYWORDS) {
            names.put(keyword, "PG" + keyword.replace("_", "").toUpperCase(Locale.ROOT));
        }
        final List<LibpqSetting> settings = new ArrayList<>();
        names.forEach((keyword, name) -> settings.add(new LibpqSetting(keyword, variable(name), name, false)));
        settings.removeIf(setting -> setting.value().isEmpty());
        return settings;
    }

    /** The driver's own reader rejects a whole service for a keyword such as channel_binding. */
    private List<LibpqSetting> service() {
        final String ownFile = variable("PGSERVICEFILE");
        final List<LibpqSetting> settings =
                serviceIn(ownFile.isEmpty() ? inHome(".pg_service.conf") : Path.of(ownFile));
        if (settings.isEmpty() && !variable("PGSYSCONFDIR").isEmpty()) {
            settings.addAll(serviceIn(Path.of(variable("PGSYSCONFDIR"), "pg_service.conf")));
        }
        if (settings.isEmpty()) {
            warnings.accept(
                    "PGSERVICE is ignored, because its settings were not found; name their file in PGSERVICEFILE");
        }
        return settings;
    }

    private List<LibpqSetting> serviceIn(final Path file) {
        final List<LibpqSetting> settings = new ArrayList<>();
        boolean isInService = false;
        for (final String line : linesOf(file)) {
            final String[] pair = line.split("\\s*=\\s*", 2);
            if (line.startsWith("[")) {
                isInService = line.startsWith("[" + variable("PGSERVICE") + "]");
            } else if (isInService && pair.length == 2 && pair[0].matches("\\w+")) {
                settings.add(new LibpqSetting(pair[0], pair[1], "PGSERVICE's setting " + pair[0], false));
            }
        }
        return settings;
    }

    private static List<String> linesOf(final Path file) {
        try {
            final String text = new String(Files.readAllBytes(file), UTF_8);
            return text.lines().map(String::strip).toList();
        } catch (IOException e) {
            return List.of();
        }
    }
}
