package io.quorumlog.command.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.server.Request;

/** The option names of the stream commands, which match in any case. */
enum Keyword {
    ASYNC,
    BLOCK,
    COUNT,
    ENTRIESADDED,
    FULL,
    GROUP,
    GT,
    IDMP,
    IDMPAUTO,
    IDMP_DURATION,
    IDMP_MAXSIZE,
    IFLAST,
    LIMIT,
    LT,
    MATCH,
    MAXDELETEDID,
    MAXLEN,
    MINID,
    NOACK,
    NOMKSTREAM,
    NX,
    STREAM,
    STREAMS,
    SYNC,
    TYPE,
    XX;

    @SuppressWarnings("ImmutableEnumChecker") // It is only read.
    private final byte[] word = name().replace('_', '-').getBytes(US_ASCII);

    boolean isAt(final Request request, final int argument) {
        return request.argumentEqualsIgnoreCase(argument, word);
    }

    /** Whether it is at this position, and another argument follows. */
    boolean hasValueAt(final Request request, final int argument) {
        return argument + 1 < request.argumentCount() && isAt(request, argument);
    }
}
