package io.quorumlog.client.cli.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The help of the commands, from {@code commands.txt}. There, a paragraph is a heading (#), or a command's forms, the
 * summary (&gt;) that gives it a line in the overview, its indented description, and an example ($).
 */
@NullMarked
public final class HelpText {
    private static final int WIDTH = 80;

    private static final String FOOTER = """

            help COMMAND describes a command with an example, and help all describes all.
            Without a command, the client runs the lines of standard input, or shows a prompt.
            A DURATION is a number of milliseconds, or has a unit, as in 30s, 10m, 2h or 7d.
            The exit status is 0 on success, 1 if a command failed, and 2 for a wrong option.
            """;

    private record Topic(
            String heading, String name, List<String> forms, String summary, String description, String example) {
        String text() {
            return String.join("\n", forms) + "\n" + description + "\nExample:\n  " + example + "\n";
        }
    }

    /** It is read only when it is needed, so that a command starts quickly. */
    private static final class Topics {
        static final List<Topic> ALL = read();
    }

    private HelpText() {}

    /** The commands, grouped by task. */
    public static String overview() {
        final StringBuilder text = new StringBuilder();
        for (final String heading :
                Topics.ALL.stream().map(Topic::heading).distinct().toList()) {
            final List<Topic> topics = Topics.ALL.stream()
                    .filter(topic ->
                            topic.heading().equals(heading) && !topic.name().contains(" "))
                    .toList();
            text.append(text.isEmpty() ? "" : "\n").append(heading).append(":\n");
            final List<String> others = new ArrayList<>();
            for (final Topic topic : topics) {
                if (topic.summary().isEmpty()) {
                    others.add(topic.name());
                } else {
                    text.append("  %-12s%s\n".formatted(topic.name(), topic.summary()));
                }
            }
            final String list = (others.size() < topics.size() ? "More: " : "") + String.join(", ", others);
            text.append(list.replaceAll("(.{1," + (WIDTH - 2) + "})(?: |$)", "  $1\n"));
        }
        return text + FOOTER;
    }

    public static String all() {
        return Topics.ALL.stream().map(topic -> topic.text().indent(2)).collect(Collectors.joining("\n"));
    }

    /** The help of the command or subcommand with exactly this name; null if there is none. */
    public static @Nullable String of(final List<String> name) {
        final Topic topic = find(name);
        return topic == null ? null : topic.text();
    }

    /** The right form of a command that was given these words, on one line; empty if it has no help. */
    static String usage(final List<byte[]> words) {
        final List<String> name = Words.texts(words.subList(0, Math.min(2, words.size())));
        final Topic ofSubcommand = find(name);
        final Topic topic = ofSubcommand != null ? ofSubcommand : find(name.subList(0, 1));
        return topic == null ? "" : "; usage: " + String.join(" | ", topic.forms()) + "; example: " + topic.example();
    }

    private static @Nullable Topic find(final List<String> name) {
        return Topics.ALL.stream()
                .filter(topic -> topic.name().equalsIgnoreCase(String.join(" ", name)))
                .findFirst()
                .orElse(null);
    }

    private static List<Topic> read() {
        final List<Topic> topics = new ArrayList<>();
        String heading = "";
        for (final String paragraph : file().split("\r?\n\r?\n", -1)) {
            if (paragraph.startsWith("# ")) {
                heading = paragraph.substring(2);
                continue;
            }
            final List<String> forms =
                    paragraph.lines().takeWhile(line -> line.matches("[a-z].*")).toList();
            final String[] words = forms.get(0).split(" ", -1);
            // A command's own topic comes first, and those of its subcommands follow.
            final boolean isSubcommand =
                    topics.stream().anyMatch(topic -> topic.name().equals(words[0]));
            topics.add(new Topic(
                    heading,
                    isSubcommand ? words[0] + " " + words[1] : words[0],
                    forms,
                    lines(paragraph, "> ").strip(),
                    lines(paragraph, "  ").indent(2),
                    lines(paragraph, "$ ").strip()));
        }
        return topics;
    }

    private static String lines(final String paragraph, final String mark) {
        return paragraph
                .lines()
                .filter(line -> line.startsWith(mark))
                .map(line -> line.substring(mark.length()))
                .collect(Collectors.joining("\n"));
    }

    private static String file() {
        try (InputStream in = Objects.requireNonNull(HelpText.class.getResourceAsStream("commands.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
