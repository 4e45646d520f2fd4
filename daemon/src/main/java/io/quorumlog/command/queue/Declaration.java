package io.quorumlog.command.queue;

import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Subcommands;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The arguments of XQUEUE. The planned commands check the upper limits of the numbers. */
final class Declaration {
    final Mode mode;
    final String queue;

    private final Set<Option> given = EnumSet.noneOf(Option.class);

    /** It lacks the options that are given as OFF or ON. */
    private final Map<Option, String> values = new EnumMap<>(Option.class);

    Declaration(final ArgumentCursor arguments) {
        mode = Mode.valueOf(Subcommands.name(arguments.request()));
        queue = name("stream", arguments.at(2));
        while (arguments.hasNext()) {
            final String word = arguments.request().echo(arguments.skip());
            final Option option = Option.named(word).orElse(null);
            if (option == null || !option.isAllowedIn(mode)) {
                arguments.fail("ERR XQUEUE " + mode + " has no option '" + word + "'; see XQUEUE HELP");
            } else if (!arguments.hasNext() || !given.add(option)) {
                arguments.fail("ERR the option " + option.word() + " must be given once, with a value");
            } else if (!acceptSwitch(option, arguments)) {
                values.put(option, parseValue(option, arguments));
            }
        }
        arguments.require(
                has(Option.RATE_MS) == values.containsKey(Option.RATE), "ERR RATE and RATE-MS must be given together");
    }

    private boolean acceptSwitch(final Option option, final ArgumentCursor arguments) {
        if (mode != Mode.SET) {
            return false;
        }
        return option == Option.TRIMACKED
                ? arguments.accept(Keyword.ON)
                : option.mayBeOff() && arguments.accept(Keyword.OFF);
    }

    private static String parseValue(final Option option, final ArgumentCursor arguments) {
        return switch (option.kind) {
            case NAME -> name(option.word(), arguments);
            case POSITIVE -> Long.toString(arguments.number(option.word(), 1, Long.MAX_VALUE));
            case COUNT -> Long.toString(arguments.number(option.word(), 0, Long.MAX_VALUE));
            case FLAG -> Long.toString(arguments.number(option.word(), 1, 1));
        };
    }

    private static String name(final String kind, final ArgumentCursor arguments) {
        arguments.checkName(kind, arguments.position(), MessageEntry.MAX_NAME_LENGTH);
        return Names.of(arguments.request().argumentBytes(arguments.skip()));
    }

    boolean has(final Option option) {
        return given.contains(option);
    }

    /** Whether the mode is DECLARE, or an UPDATE that has nothing to overwrite. */
    boolean isPlainDeclaration() {
        return mode == Mode.DECLARE || (mode == Mode.UPDATE && given.stream().noneMatch(Option::isUpdatable));
    }

    boolean hasGuarantee() {
        return given.stream().anyMatch(Option::isGuarantee);
    }

    @Nullable
    String value(final Option option) {
        return values.get(option);
    }

    String value(final Option option, final String otherwise) {
        return values.getOrDefault(option, otherwise);
    }

    /** Whether the option is given, and replaces a stored value. */
    boolean overwrites(final Option option) {
        return has(option) && (mode == Mode.SET || (mode == Mode.UPDATE && option.isUpdatable()));
    }

    /** Decides between the stored value and the declared one. */
    @Nullable
    String resolve(final Option option, final @Nullable String stored) {
        return overwrites(option) || (option.isGuarantee() && stored == null) ? value(option) : stored;
    }
}
