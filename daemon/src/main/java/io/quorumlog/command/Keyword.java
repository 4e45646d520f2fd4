package io.quorumlog.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.server.Request;

/** The option names of the stream commands, which match in any case. */
public enum Keyword {
    ASYNC,
    BLOCK,
    CONSUMERS,
    COUNT,
    CREATE,
    CREATECONSUMER,
    DELCONSUMER,
    DESTROY,
    ENTRIESADDED,
    ENTRIESREAD,
    FORCE,
    FULL,
    GROUP,
    GROUPS,
    GT,
    HELP,
    IDLE,
    IDMP,
    IDMPAUTO,
    IDMP_DURATION,
    IDMP_MAXSIZE,
    IFLAST,
    JUSTID,
    LASTID,
    LIMIT,
    LT,
    MATCH,
    MAXDELETEDID,
    MAXLEN,
    MINID,
    MKSTREAM,
    NOACK,
    NOMKSTREAM,
    NX,
    RETRYCOUNT,
    SETID,
    STREAM,
    STREAMS,
    SYNC,
    TIME,
    TYPE,
    XX;

    @SuppressWarnings("ImmutableEnumChecker") // It is only read.
    private final byte[] word = name().replace('_', '-').getBytes(US_ASCII);

    public boolean isAt(final Request request, final int argument) {
        return request.argumentEqualsIgnoreCase(argument, word);
    }
}
