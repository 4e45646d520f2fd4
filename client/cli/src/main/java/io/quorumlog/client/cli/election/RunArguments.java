package io.quorumlog.client.cli.election;

import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.codec.text.TimeText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The arguments of {@code election run}. The library checks their ranges. */
record RunArguments(String name, String candidate, Duration lease, long lowestToken, List<String> program) {
    private static final String LEASE = "--lease";
    private static final String CANDIDATE = "--candidate";
    private static final String LOWEST_TOKEN = "--lowest-token";
    private static final Duration DEFAULT_LEASE = Duration.ofSeconds(10);

    static RunArguments parse(final List<byte[]> words) {
        final List<String> texts = Words.texts(words);
        final int marker = texts.indexOf("--");
        if (marker < 0 || marker == texts.size() - 1) {
            throw new CommandFailure("wrong number of arguments: put -- and the program at the end", Options.WRONG);
        }
        final Arguments options = Arguments.parse(words.subList(0, marker));
        if (options.words().size() != 3) {
            throw new CommandFailure("wrong number of arguments: name one election before --", Options.WRONG);
        }
        return new RunArguments(
                Words.text(options.words().get(2)),
                options.text(CANDIDATE).orElseGet(RunArguments::thisProcess),
                options.text(LEASE).map(RunArguments::duration).orElse(DEFAULT_LEASE),
                options.value(LOWEST_TOKEN).map(RunArguments::token).orElse(0L),
                texts.subList(marker + 1, texts.size()));
    }

    private static Duration duration(final String text) {
        final Duration duration =
                Words.number(text) < 0 ? TimeText.duration(text) : Duration.ofMillis(Words.number(text));
        if (duration == null) {
            throw new CommandFailure(LEASE + " '" + text + "' must be a duration such as 30s", Options.WRONG);
        }
        return duration;
    }

    private static long token(final byte[] word) {
        final long token = Words.number(Words.text(word));
        if (token < 0) {
            throw new CommandFailure(Words.notANumber(LOWEST_TOKEN, word).getMessage(), Options.WRONG);
        }
        return token;
    }

    /** The kernel knows the host's name without asking a name server, which can take long. */
    private static String thisProcess() {
        final long pid = ProcessHandle.current().pid();
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip() + ":" + pid;
        } catch (IOException e) {
            return "process " + pid;
        }
    }
}
