package io.quorumlog.client.cli.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The commands in {@code commands.txt}, which is the one source of their help, their options and their completion.
 * There, a paragraph is a heading (#), or a command's forms, the summary (&gt;) that gives it a line in the overview,
 * its indented description, and an example ($). The text is printed as it is written, because picocli's layout takes
 * longer and no less code.
 */
@NullMarked
public final class HelpText {
    private static final int WIDTH = 80;

    /** In a form, {@code --flag}, {@code --option VALUE}, or {@code [--option VALUE]...} if it may be repeated. */
    private static final Pattern OPTION = Pattern.compile("(--[a-z-]+)( \\w+)?(]\\.\\.\\.)?");

    private static final String FOOTER = """

            help COMMAND describes a command with an example, and help all describes all.
            Without a command, the client runs the lines of standard input, or shows a prompt.
            A DURATION is a number of milliseconds, or has a unit, as in 30s, 10m, 2h or 7d.
            The exit status is 0 on success, 1 if a command failed, and 2 for a wrong option.
            """;

    private static final Map<String, Topic> TOPICS = read();

    /** A command, or a subcommand such as {@code queue create}. */
    public record Topic(String heading, String name, String paragraph, List<Topic> subcommands) {
        public boolean isSubcommand() {
            return name.contains(" ");
        }

        /** Has the options in the command's forms, and those in one more form. */
        public CommandSpec spec(final String moreOptions) {
            final CommandSpec spec = CommandSpec.create();
            final Matcher option =
                    OPTION.matcher(String.join("\n", forms()).concat("\n").concat(moreOptions));
            while (option.find()) {
                final boolean hasValue = option.group(2) != null;
                final Class<?> single = hasValue ? String.class : boolean.class;
                if (!spec.optionsMap().containsKey(option.group(1))) {
                    spec.addOption(OptionSpec.builder(option.group(1))
                            .arity(hasValue ? "1" : "0")
                            .type(option.group(3) == null ? single : List.class)
                            .paramLabel(hasValue ? option.group(2).strip() : "")
                            .build());
                }
            }
            return spec;
        }

        private List<String> forms() {
            final List<String> forms = new ArrayList<>();
            for (final String line : paragraph.split("\n", -1)) {
                if (!line.isEmpty() && Character.isLetter(line.charAt(0))) {
                    forms.add(line);
                }
            }
            return forms;
        }

        private String lines(final String mark) {
            return paragraph
                    .lines()
                    .filter(line -> line.startsWith(mark))
                    .map(line -> line.substring(mark.length()))
                    .collect(Collectors.joining("\n"));
        }

        private String text() {
            return String.join("\n", forms()) + "\n" + lines("  ").indent(2) + "\nExample:\n  " + lines("$ ") + "\n";
        }
    }

    private HelpText() {}

    public static List<Topic> commands() {
        return TOPICS.values().stream().filter(topic -> !topic.isSubcommand()).toList();
    }

    /** The names to complete and to suggest. */
    public static List<String> names() {
        return commands().stream().map(Topic::name).toList();
    }

    /** The commands, grouped by task. */
    public static String overview() {
        final StringBuilder text = new StringBuilder();
        commands().stream()
                .collect(Collectors.groupingBy(Topic::heading, LinkedHashMap::new, Collectors.toList()))
                .forEach((heading, topics) -> {
                    text.append(text.isEmpty() ? "" : "\n").append(heading).append(":\n");
                    final List<String> others = new ArrayList<>();
                    for (final Topic topic : topics) {
                        final String summary = topic.lines("> ");
                        if (summary.isEmpty()) {
                            others.add(topic.name());
                        } else {
                            text.append("  %-12s%s\n".formatted(topic.name(), summary));
                        }
                    }
                    final String list = (others.size() < topics.size() ? "More: " : "") + String.join(", ", others);
                    text.append(list.replaceAll("(.{1," + (WIDTH - 2) + "})(?: |$)", "  $1\n"));
                });
        return text + FOOTER;
    }

    public static String all() {
        return TOPICS.values().stream().map(topic -> topic.text().indent(2)).collect(Collectors.joining("\n"));
    }

    /** The help of the command or subcommand with exactly this name; null if there is none. */
    public static @Nullable String of(final List<String> name) {
        final Topic topic = TOPICS.get(String.join(" ", name).toLowerCase(Locale.ROOT));
        return topic == null ? null : topic.text();
    }

    /** The subcommand with which the words start, or else the command; null if it has no help. */
    public static @Nullable Topic topic(final List<byte[]> words) {
        final String command = Words.command(words);
        return TOPICS.getOrDefault(String.join(" ", command, Keywords.at(words, 1)), TOPICS.get(command));
    }

    /** The right form of a command that was given these words, on one line; empty if it has no help. */
    static String usage(final List<byte[]> words) {
        final Topic topic = topic(words);
        return topic == null ? "" : "; usage: " + String.join(" | ", topic.forms()) + "; example: " + topic.lines("$ ");
    }

    /** It runs before most commands, so it avoids streams and regular expressions, which are slow in a new JVM. */
    private static Map<String, Topic> read() {
        final Map<String, Topic> topics = new LinkedHashMap<>();
        String heading = "";
        for (final String paragraph :
                file().replace("\r", "").replace("\n\n", "\f").split("\f", -1)) {
            if (paragraph.startsWith("# ")) {
                heading = paragraph.substring(2);
                continue;
            }
            final String[] words =
                    paragraph.substring(0, paragraph.indexOf('\n')).split(" ", 3);
            // A command's own topic comes first, and those of its subcommands follow.
            final Topic parent = topics.get(words[0]);
            final String name = parent == null ? words[0] : String.join(" ", words[0], words[1]);
            final Topic topic = new Topic(heading, name, paragraph, new ArrayList<>());
            topics.put(name, topic);
            if (parent != null) {
                parent.subcommands().add(topic);
            }
        }
        return topics;
    }

    private static String file() {
        try (InputStream in = Objects.requireNonNull(HelpText.class.getResourceAsStream("commands.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
