package io.quorumlog.command.stream;

import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Keyword;
import io.quorumlog.stream.CountLimit;
import io.quorumlog.stream.CountLimit.Kind;
import java.util.EnumSet;
import java.util.Set;

/** The options TRIMACKED and KEEPLAST of XCFGSET. A number replaces either of them, whereas OFF removes only its own option. */
final class CountLimitOptions {
    private final Set<Kind> given = EnumSet.noneOf(Kind.class);
    private CountLimit wanted = CountLimit.NONE;

    /** Passes the next option if it is one of these. */
    boolean accept(final ArgumentCursor arguments) {
        return accept(arguments, Keyword.TRIMACKED, Kind.TRIMACKED)
                || accept(arguments, Keyword.KEEPLAST, Kind.KEEPLAST);
    }

    private boolean accept(final ArgumentCursor arguments, final Keyword keyword, final Kind kind) {
        if (given.contains(kind) || !arguments.accept(keyword, 1)) {
            return false;
        }
        given.add(kind);
        if (!arguments.accept(Keyword.OFF)) {
            arguments.require(!wanted.isOn(), "ERR a stream can't have both TRIMACKED and KEEPLAST; choose one");
            wanted = new CountLimit(kind, arguments.number(kind.name(), 0, Long.MAX_VALUE));
        }
        return true;
    }

    boolean has(final Kind kind) {
        return given.contains(kind);
    }

    /** Whether the request has this option with a number. */
    boolean sets(final Kind kind) {
        return wanted.kind() == kind;
    }

    CountLimit applyTo(final CountLimit old) {
        return wanted.isOn() || given.contains(old.kind()) ? wanted : old;
    }
}
