package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.kubernetes.Image;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts with different shells, Java options, locales and file systems. */
final class ScriptEnvironmentIT extends ScriptFixture {
    @ParameterizedTest
    @ValueSource(strings = {"dash", "busybox sh", "bash --posix"})
    @Tag("slow")
    void everyShellWillDo(final String shell) {
        final List<String> prefix = List.of(shell.split(" "));
        assumeTrue(isInstalled(prefix.get(0)), prefix.get(0) + " is not installed");
        environment.put("CDPATH", "/:/tmp");

        final Outcome started = runBy(prefix, List.of("cluster", "start", "1"));
        assertEquals(0, started.status(), started.output());
        final Outcome status = runBy(prefix, List.of("cluster", "status"));
        assertTrue(status.output().startsWith("1 up pid="), status.output());
        assertEquals(0, runBy(prefix, List.of("cluster", "restart", "1")).status());
        assertEquals(0, runBy(prefix, List.of("cluster", "stop")).status());
    }

    @Test
    @Tag("slow")
    void aSymbolicLinkAJavaHomeWithABlankAndNoHomeAreFine() throws IOException {
        final Path link = Files.createSymbolicLink(
                directory.resolve("link"),
                Files.createSymbolicLink(directory.resolve("link to link"), clone.resolve("scripts/cluster")));
        final Path java =
                Files.createSymbolicLink(directory.resolve("a java"), Path.of(System.getProperty("java.home")));
        environment.put("JAVA_HOME", java.toString());
        environment.put("HOME", null);
        environment.put("LC_ALL", "C");

        final Outcome started = execute(List.of(link.toString(), "start", "1"));

        assertEquals(0, started.status(), started.output());
        assertTrue(Files.exists(clone.resolve("data/node-1/node.log")));
    }

    /** In UTF-16 a library's generated classes had no names; the clone's path holds an umlaut. */
    @Test
    @Tag("slow")
    void noCharsetThatJavaIsGivenAndNoHomeThatCannotBeWrittenToIsAHindrance() {
        environment.put("JAVA_OPTS", "-Dfile.encoding=UTF-16");
        environment.put("LC_ALL", "C");
        environment.put("HOME", "/proc");
        final String server = "127.0.0.1:" + environment.get("CLIENT_PORT");

        final Outcome started = run(List.of("cluster", "start", "1"));
        assertEquals(0, started.status(), started.output());
        assertTrue(Files.exists(clone.resolve("data/node-1/LOCK")));
        assertEquals(
                0,
                run(List.of("client", "--servers", server, "append", "gr\u00fc\u00df"))
                        .status());
        final Outcome read = run(List.of("client", "--servers", server, "read", "1"));
        assertTrue(read.output().endsWith("\tgr\u00fc\u00df\n"), read.output());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:+UseG1GC",
                "-Xms512m",
                "-XX:+UseParallelGC -Xms100m -Xmx100m",
                "-Xmx12m",
                "-XX:InitialCodeCacheSize=32m -XX:MaxRAMPercentage=50",
                "-Dtitle=\"a b\" '-Dauthor=c  d'"
            })
    @Tag("slow")
    void optionsThatWereSetForAnotherProgramAreTaken(final String options) {
        for (final String variable : List.of("JAVA_OPTS", "JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS")) {
            environment.put(variable, options);

            for (final String program : List.of("node", "client")) {
                final Outcome outcome = run(List.of(program, "--version"));
                assertEquals(0, outcome.status(), variable + " " + program + ": " + outcome.output());
            }
            environment.put(variable, null);
        }
    }

    /** Java takes what comes last, and in JDK_JAVA_OPTIONS and JAVA_TOOL_OPTIONS that would be ours. */
    @Test
    @Tag("slow")
    void whatOthersSayAboutJavaWinsAndTheRestStaysAsItIs() throws IOException {
        environment.put("JAVA_HOME", fakeJava("25").toString());
        environment.put("JAVA_OPTS", "-Dtitle=\"a b\"'  c' -Dlone=it's -Dall=*");
        environment.put("JDK_JAVA_OPTIONS", "-Xmx1g -XX:ThreadStackSize=1024");
        environment.put("JAVA_TOOL_OPTIONS", "-XX:TypeProfileLevel=111 -XX:-UsePerfData");

        final List<String> options =
                run(List.of("node", "an 'argument'", "*")).output().lines().toList();

        assertEquals(List.of("-Dtitle=a b  c", "-Dlone=it's", "-Dall=*"), options.subList(0, 3));
        for (final String ours : List.of("-Xm", "-Xss", "-XX:TypeProfileLevel", "-XX:-UsePerfData")) {
            assertEquals(
                    List.of(),
                    options.stream().filter(option -> option.startsWith(ours)).toList());
        }
        assertTrue(
                options.containsAll(List.of("-XX:+UseSerialGC", "-XX:MaxDirectMemorySize=288m")), options.toString());
        assertEquals(List.of("an 'argument'", "*"), options.subList(options.size() - 2, options.size()));
    }

    @Test
    @Tag("slow")
    void aCloseMaskAndAnyWorkingDirectoryAreFine() {
        elsewhere = Path.of("/");

        final Outcome started =
                runBy(List.of("sh", "-c", "umask 077; exec \"$@\"", "sh"), List.of("cluster", "start", "1"));

        assertEquals(0, started.status(), started.output());
        assertTrue(Files.exists(clone.resolve("data/node-1/LOCK")));
        assertEquals(0, run(List.of("cluster", "restart", "1")).status());
    }

    @Test
    @Tag("slow")
    void aBuiltCloneThatCannotBeWrittenToServesTheClientAndAClusterWhoseDataLiesElsewhere() throws IOException {
        final List<String> readOnly = List.of(
                "unshare",
                "-m",
                "sh",
                "-c",
                "mount --bind \"$0\" \"$0\" && mount -o remount,ro,bind \"$0\" && exec \"$@\"",
                clone.toString());
        final List<String> probe = new ArrayList<>(readOnly);
        probe.add("true");
        assumeTrue(isInstalled("unshare") && execute(probe).status() == 0, "no mount namespace may be made here");

        final Outcome help = runBy(readOnly, List.of("client", "--help"));
        assertEquals(0, help.status(), help.output());

        final Outcome refused = runBy(readOnly, List.of("cluster", "start", "1"));
        assertEquals(1, refused.status(), refused.output());
        assertEquals(1, refused.output().lines().count(), refused.output());
        assertTrue(refused.output().contains(clone.resolve("data").toString()), refused.output());

        Files.createSymbolicLink(clone.resolve("data"), Files.createDirectory(directory.resolve("the data")));
        final Outcome started = runBy(readOnly, List.of("cluster", "start", "1"));
        assertEquals(0, started.status(), started.output());
    }

    @Test
    @Tag("slow")
    void whatCannotBeWrittenOutIsAFailure() {
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        final String server = "127.0.0.1:" + environment.get("CLIENT_PORT");
        assertEquals(
                0,
                run(List.of("client", "--servers", server, "append", "hello")).status());

        for (final String redirection : List.of(">&-", ">/dev/full", "<&- >&-", "<&- >&- 2>&-")) {
            final Outcome outcome = runBy(
                    List.of("sh", "-c", "exec \"$@\" " + redirection, "sh"),
                    List.of("client", "--servers", server, "read", "1"));

            final String message = redirection + ": " + outcome.output();
            assertEquals(1, outcome.status(), message);
            assertEquals(
                    redirection.contains("2>&-") ? 0 : 1,
                    outcome.output().lines().count(),
                    message);
        }
    }

    /** What the script gives to nodes here and the image to those in containers is tuned, and explained, in one place. */
    @Test
    @Tag("slow")
    void theImageGivesJavaTheOptionsThatTheScriptDoes() throws IOException {
        final String dockerfile = Files.readString(Version.ROOT.resolve("Dockerfile"));
        final Matcher base =
                Pattern.compile("\nFROM eclipse-temurin:(\\d+)-jre\n").matcher(dockerfile);
        assertTrue(base.find(), "the image's Java is not found");
        final List<String> entryPoint = Image.read().entryPoint();
        final Set<String> ofImage =
                new TreeSet<>(entryPoint.subList(entryPoint.indexOf("java") + 1, entryPoint.indexOf("-jar")));
        assertTrue(ofImage.remove("-XX:SharedArchiveFile=/opt/quorumlog/classes.jsa"), ofImage::toString);

        copyDaemonJar(); // The script's class archive has another name.
        environment.put("JAVA_HOME", fakeJava(base.group(1)).toString());
        environment.put("JAVA_OPTS", null);
        environment.put("QUORUMLOG_DATA_DIR", "/data");
        final Outcome ran = run(List.of("node"));
        assertEquals(0, ran.status(), ran.output());
        final Set<String> ofScript = ran.output()
                .lines()
                .takeWhile(option -> !option.equals("-jar"))
                // Depends on the machine, and silences what the image has no cause to say.
                .filter(option -> !option.equals("-XX:+UseTransparentHugePages") && !option.startsWith("-Xlog:trim"))
                .collect(Collectors.toCollection(TreeSet::new));

        assertEquals(ofScript, ofImage);
    }

    /** Such a JVM is either the only one of its JDK, or an option selects it instead of the server JVM. */
    @ParameterizedTest
    @ValueSource(strings = {"", "-zero"})
    @Tag("slow")
    void aJvmThatLacksACompilerFlagStartsWithoutThem(final String option) throws IOException {
        final Path home = fakeJava("25");
        if (!option.isEmpty()) {
            Files.createFile(Files.createDirectories(home.resolve("lib/server")).resolve("classes.jsa"));
        }
        environment.put("JAVA_HOME", home.toString());
        environment.put("JAVA_OPTS", option);
        assertTrue(run(List.of("node")).output().contains("\n-XX:FreqInlineSize="));

        Files.writeString(
                home.resolve("bin/java"),
                "#!/bin/sh\ncase $* in " + option + "*FreqInlineSize*) exit 1 ;; esac\necho started\n");
        final Outcome outcome = run(List.of("node"));

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(outcome.output().endsWith("started\n"), outcome.output());
    }

    /** Makes a Java that prints its arguments, one a line. */
    private Path fakeJava(final String version) throws IOException {
        final Path bin = Files.createDirectories(directory.resolve("fake java/bin"));
        Files.writeString(bin.resolveSibling("release"), "JAVA_VERSION=\"" + version + ".0.99\"\n");
        Files.writeString(bin.resolve("java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        assertTrue(bin.resolve("java").toFile().setExecutable(true));
        return bin.getParent();
    }
}
