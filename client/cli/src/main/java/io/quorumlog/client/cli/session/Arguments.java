package io.quorumlog.client.cli.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Format;
import io.quorumlog.client.cli.text.HelpText;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * One of the CLI's own commands, parsed by picocli with the options that its help shows. Only that command's
 * specification is built, because building all would slow every start. Picocli gets the words as ISO 8859-1, which
 * preserves each byte.
 */
@NullMarked
public final class Arguments {
    private final CommandLine.ParseResult parsed;
    private final List<byte[]> words;

    private Arguments(final CommandLine.ParseResult parsed, final List<byte[]> name) {
        this.parsed = parsed;
        words = new ArrayList<>(name);
        for (final String word : parsed.matchedPositionalValue(0, List.<String>of())) {
            words.add(word.getBytes(ISO_8859_1));
        }
    }

    /** Throws a {@link CommandFailure} with the exit status 2 if an option is wrong. */
    public static Arguments parse(final List<byte[]> typed) {
        final HelpText.Topic topic = Objects.requireNonNull(HelpText.topic(typed));
        final int nameLength = topic.isSubcommand() ? 2 : 1;
        final List<byte[]> rest = typed.subList(nameLength, typed.size());
        final CommandSpec spec = topic.spec("[--raw | --json]");
        // The command itself reports a missing or unknown subcommand, whose options nobody knows.
        if (topic.subcommands().isEmpty()) {
            refuseUnknownOptions(rest, spec, topic);
        }
        spec.addPositional(PositionalParamSpec.builder().type(List.class).build());
        final CommandLine parser = new CommandLine(spec)
                .setExpandAtFiles(false)
                .setPosixClusteredShortOptionsAllowed(false)
                .setUnmatchedOptionsArePositionalParams(true);
        final String[] texts = new String[rest.size()];
        for (int i = 0; i < texts.length; i++) {
            texts[i] = new String(rest.get(i), ISO_8859_1);
        }
        try {
            return new Arguments(parser.parseArgs(texts), typed.subList(0, nameLength));
        } catch (CommandLine.ParameterException e) {
            throw wrong(ReplyPrinter.escaped(String.valueOf(e.getMessage()).getBytes(ISO_8859_1)), topic);
        }
    }

    /** Picocli's own test would also refuse a name with one dash, and would print a value, which may be a password. */
    private static void refuseUnknownOptions(
            final List<byte[]> words, final CommandSpec spec, final HelpText.Topic topic) {
        for (final byte[] word : words) {
            if (Words.text(word).equals("--")) {
                return;
            }
            final String name =
                    Words.looksLikeOption(word) ? ReplyPrinter.escaped(word).split("=", 2)[0] : null;
            if (name != null && !spec.optionsMap().containsKey(name)) {
                throw wrong(Options.misplaced(name.replaceFirst(":.*", ":..."), topic.name()), topic);
            }
        }
    }

    private static CommandFailure wrong(final String reason, final HelpText.Topic topic) {
        return new CommandFailure("nothing was sent: " + reason + "; see help " + topic.name(), Options.WRONG);
    }

    /** The command, its subcommand if it has one, and the arguments that are no options. */
    public List<byte[]> words() {
        return words;
    }

    public boolean has(final String option) {
        return parsed.hasMatchedOption(option);
    }

    public Optional<byte[]> value(final String option) {
        return has(option) ? Optional.of(parsed.matchedOptionValue(option, "").getBytes(ISO_8859_1)) : Optional.empty();
    }

    public Optional<String> text(final String option) {
        return value(option).map(Words::text);
    }

    /** The values of an option that may be repeated. */
    public List<String> texts(final String option) {
        return parsed.matchedOptionValue(option, List.<String>of()).stream()
                .map(value -> Words.text(value.getBytes(ISO_8859_1)))
                .toList();
    }

    /** Null if the command leaves the format to the options before it. */
    public @Nullable Format format() {
        if (has("--raw") && has("--json")) {
            throw new CommandFailure("--raw and --json can't be combined", Options.WRONG);
        }
        if (has("--raw")) {
            return Format.RAW;
        }
        return has("--json") ? Format.JSON : null;
    }
}
