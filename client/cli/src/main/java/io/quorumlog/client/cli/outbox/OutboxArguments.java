package io.quorumlog.client.cli.outbox;

import io.quorumlog.codec.text.TimeText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The options after a subcommand. A wrong one causes an {@link IllegalArgumentException}. */
record OutboxArguments(CommandLine.ParseResult parsed) {
    private static final String SCHEMA = "--schema";
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB");
    private static final Pattern SIZE = Pattern.compile("(\\d{1,9})(" + String.join("|", UNITS) + ")");

    static OutboxArguments parse(final List<String> words, final List<String> flags, final List<String> valued) {
        final CommandSpec spec = CommandSpec.create().addOption(option(SCHEMA, String.class));
        flags.forEach(name -> spec.addOption(option(name, boolean.class)));
        valued.forEach(name -> spec.addOption(option(name, String.class)));
        final CommandLine parser = new CommandLine(spec).setExpandAtFiles(false);
        try {
            return new OutboxArguments(parser.parseArgs(words.stream().skip(2).toArray(String[]::new)));
        } catch (CommandLine.UnmatchedArgumentException e) {
            // The parser's message quotes the arguments, which may be a URL with a password.
            final String name = e.getUnmatched().get(0).replaceFirst("(?s)[:=].*", "...");
            throw new IllegalArgumentException("unknown argument '" + name
                    + "'; the database's URL belongs in QUORUMLOG_OUTBOX_URL; see: help outbox " + words.get(1));
        } catch (CommandLine.ParameterException e) {
            throw new IllegalArgumentException(e.getMessage() + "; see: help outbox " + words.get(1), e);
        }
    }

    private static OptionSpec option(final String name, final Class<?> type) {
        return OptionSpec.builder(name).type(type).build();
    }

    boolean has(final String name) {
        return parsed.hasMatchedOption(name);
    }

    /** Every subcommand has this option. */
    Optional<String> schema(final Map<String, String> environment) {
        if (has(SCHEMA)) {
            return Optional.of(parsed.matchedOptionValue(SCHEMA, ""));
        }
        return Optional.ofNullable(environment.get("QUORUMLOG_OUTBOX_SCHEMA")).filter(name -> !name.isEmpty());
    }

    /** A unit is required, because 7 in place of 7d would delete the receipts. */
    Optional<Duration> duration(final String name) {
        if (!has(name)) {
            return Optional.empty();
        }
        final String text = parsed.matchedOptionValue(name, "");
        final Duration duration = TimeText.duration(text);
        if (duration == null) {
            throw new IllegalArgumentException(name + " '" + text + "' must be a time with a unit, such as 30s or 7d");
        }
        return Optional.of(duration);
    }

    Optional<Long> size(final String name) {
        if (!has(name)) {
            return Optional.empty();
        }
        final String text = parsed.matchedOptionValue(name, "");
        final Matcher size = SIZE.matcher(text);
        if (!size.matches()) {
            throw new IllegalArgumentException(name + " '" + text + "' must be a size such as 500MiB or 2GiB");
        }
        final long unitBytes = 1L << (10 * UNITS.indexOf(size.group(2)));
        return Optional.of(Long.parseLong(size.group(1)) * unitBytes);
    }
}
