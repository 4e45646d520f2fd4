package io.quorumlog.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The runnable jars hold other people's libraries, and with each the licence, notice and names that it wants to be passed
 * on. One that is new has no line here, and fails.
 */
final class LicencesIT {
    private static final Path ROOT = Path.of(System.getProperty("quorumlog.root", ".."));
    private static final String APACHE = "META-INF/licenses/Apache-2.0.txt";
    private static final String JOINED = "META-INF/LICENSE.txt";
    private static final String NOTICES = "META-INF/NOTICE.txt";

    /** @param text words that the entry holds for this library, and for no other with another licence */
    private record Licence(String library, String entry, String text) {
        boolean isOf(final String file) {
            return file.replaceFirst("^META-INF/versions/\\d+/", "").startsWith(library);
        }
    }

    private static final List<Licence> LICENCES = List.of(
            new Licence("com/fasterxml/jackson/core/", APACHE, "Apache License"),
            new Licence("com/fasterxml/jackson/core/", "META-INF/NOTICE", "Jackson"),
            new Licence("com/fasterxml/jackson/core/", "META-INF/FastDoubleParser-LICENSE", "MIT License"),
            new Licence("com/fasterxml/jackson/core/", "META-INF/Schubfach-LICENSE", "Raffaello Giulietti"),
            new Licence("com/kenai/jffi/", APACHE, "Apache License"),
            new Licence("io/prometheus/", APACHE, "Apache License"),
            new Licence("io/prometheus/", "META-INF/NOTICE", "The Prometheus Authors"),
            new Licence("io/quorumlog/", APACHE, "Apache License"),
            new Licence("jni/", "META-INF/licenses/libffi.txt", "Anthony Green"),
            new Licence("joptsimple/", "META-INF/licenses/jopt-simple.txt", "Paul R. Holser"),
            new Licence("net/openhft/", APACHE, "Apache License"),
            new Licence("org/HdrHistogram/", JOINED, "Gil Tene"),
            new Licence("org/agrona/", APACHE, "Apache License"),
            new Licence("org/apache/commons/cli/", APACHE, "Apache License"),
            new Licence("org/apache/commons/cli/", NOTICES, "Apache Commons CLI"),
            new Licence("org/apache/commons/io/", APACHE, "Apache License"),
            new Licence("org/apache/commons/io/", NOTICES, "Apache Commons IO"),
            new Licence("org/apache/commons/math3/", JOINED, "Apache Commons Math includes"),
            new Licence("org/apache/commons/math3/", NOTICES, "Apache Commons Math"),
            new Licence("org/apache/commons/text/", APACHE, "Apache License"),
            new Licence("org/apache/commons/text/", NOTICES, "Apache Commons Text"),
            new Licence("org/intellij/lang/annotations/", APACHE, "Apache License"),
            new Licence("org/jetbrains/annotations/", APACHE, "Apache License"),
            new Licence("org/jline/", "META-INF/licenses/jline.txt", "Neither the name of JLine"),
            new Licence("org/openjdk/jmh/", "LICENSE", "CLASSPATH"),
            new Licence("org/postgresql/", "META-INF/LICENSE", "PostgreSQL Global Development Group"),
            new Licence(
                    "org/postgresql/shaded/",
                    "META-INF/licenses/com.ongres.scram/scram-client-3.2/META-INF/LICENSE",
                    "OnGres"),
            new Licence("org/slf4j/", JOINED, "QOS.ch"),
            new Licence("picocli/", APACHE, "Apache License"),
            new Licence("tlschannel/", "META-INF/licenses/tls-channel.txt", "[2015-2021] all contributors"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "client/cli/target/quorumlog-client.jar",
                "daemon/target/quorumlog-daemon.jar",
                "bench/target/benchmarks.jar"
            })
    void runnableJarHoldsTheLicenceOfEachLibraryInIt(final String name) throws IOException {
        try (ZipFile jar = new ZipFile(ROOT.resolve(name).toFile())) {
            final List<String> code = jar.stream()
                    .map(ZipEntry::getName)
                    .filter(LicencesIT::isCode)
                    .toList();

            assertEquals(
                    List.of(),
                    code.stream()
                            .filter(file -> LICENCES.stream().noneMatch(licence -> licence.isOf(file)))
                            .toList(),
                    "whose are these, and under which licence?");
            for (final Licence licence : LICENCES) {
                if (code.stream().anyMatch(licence::isOf)) {
                    assertTrue(textOf(jar, licence.entry).contains(licence.text), licence.toString());
                }
            }
        }
    }

    private static boolean isCode(final String entry) {
        return entry.endsWith(".class") || entry.startsWith("jni/") && !entry.endsWith("/");
    }

    private static String textOf(final ZipFile jar, final String name) throws IOException {
        final ZipEntry entry = jar.getEntry(name);
        return entry == null ? "" : new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
    }
}
