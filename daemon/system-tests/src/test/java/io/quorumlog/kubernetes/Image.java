package io.quorumlog.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the Dockerfile's last stage gives a container: its command and its environment.
 *
 * @param entryPoint the program and its arguments
 * @param environment settings of the node
 */
public record Image(List<String> entryPoint, Map<String, String> environment) {
    private static final Path DOCKERFILE =
            Path.of(System.getProperty("quorumlog.root", "../..")).resolve("Dockerfile");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"");
    private static final Pattern SETTING = Pattern.compile("(\\w+)=(\\S+)");

    /** Reads the Dockerfile. */
    public static Image read() {
        final String text;
        try {
            final String stages = Files.readString(DOCKERFILE).replace("\\\n", " ");
            text = stages.substring(stages.lastIndexOf("\nFROM "));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        final List<String> entryPoint = QUOTED.matcher(instruction("ENTRYPOINT", text))
                .results()
                .map((final MatchResult argument) -> argument.group(1))
                .toList();
        final Map<String, String> environment = new LinkedHashMap<>();
        SETTING.matcher(instruction("ENV", text))
                .results()
                .forEach(setting -> environment.put(setting.group(1), setting.group(2)));
        return new Image(entryPoint, environment);
    }

    private static String instruction(final String name, final String text) {
        final Matcher instruction = Pattern.compile("(?m)^" + name + " (.*)$").matcher(text);
        if (!instruction.find()) {
            throw new IllegalStateException("the Dockerfile has no " + name);
        }
        return instruction.group(1);
    }
}
