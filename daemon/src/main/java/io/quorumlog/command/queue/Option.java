package io.quorumlog.command.queue;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The options of XQUEUE. Where XINFO reports a setting, its option has the same name. */
enum Option {
    GROUP(Kind.NAME, "--group"),
    REDELIVER(Kind.POSITIVE, "--timeout"),
    BACKOFF(Kind.POSITIVE, "--backoff"),
    MAXPENDING(Kind.POSITIVE, "--max-in-flight"),
    ORDERBY(Kind.NAME, "--order-by"),
    MAXDELIVER(Kind.POSITIVE, "--attempts"),
    MINDELIVER(Kind.POSITIVE, "--attempts"),
    UNORDERED(Kind.FLAG, "--strict-order"),
    RATE(Kind.POSITIVE, "--rate"),
    RATE_MS(Kind.POSITIVE, "--rate"),
    TRIMACKED(Kind.COUNT, "--keep-ended"),
    KEEPLAST(Kind.COUNT, "--keep-dead"),
    SCHEDULED(Kind.FLAG, "--scheduled"),
    DELAYSTREAM(Kind.NAME, "--delay-stream"),
    TRACKED(Kind.FLAG, "--tracked"),
    JOBS_MAXAGE(Kind.POSITIVE, "--keep-results"),
    ONDEAD(Kind.NAME, "--on-dead");

    /** The form of an option's value. */
    enum Kind {
        NAME,
        POSITIVE,
        COUNT,
        FLAG
    }

    final Kind kind;

    /** The option of the CLI's {@code queue create}, which errors name as their remedy. */
    final String cliOption;

    Option(final Kind kind, final String cliOption) {
        this.kind = kind;
        this.cliOption = cliOption;
    }

    static Optional<Option> named(final String word) {
        return Arrays.stream(values())
                .filter(option -> option.word().equalsIgnoreCase(word))
                .findFirst();
    }

    String word() {
        return name().replace('_', '-');
    }

    String lowerCaseWord() {
        return word().toLowerCase(Locale.ROOT);
    }

    /** Whether a program's correctness may depend on it, so that a queue must not lack it once it is declared. */
    boolean isGuarantee() {
        return this == ORDERBY || this == MAXPENDING || this == RATE || this == RATE_MS;
    }

    boolean isUpdatable() {
        return this == REDELIVER || this == BACKOFF || this == MAXDELIVER || this == KEEPLAST;
    }

    boolean isAllowedIn(final Mode mode) {
        return mode != Mode.OPEN || this == GROUP || this == MINDELIVER || this == ONDEAD;
    }

    boolean mayBeOff() {
        return this == ORDERBY || this == MAXPENDING || this == RATE || this == KEEPLAST || this == UNORDERED;
    }
}
