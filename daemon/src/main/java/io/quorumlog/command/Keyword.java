package io.quorumlog.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.server.Request;

/** The option names of commands, which match in any case. */
public enum Keyword {
    ALL,
    ASYNC,
    AUTH,
    BLOCK,
    CONSUMERS,
    COUNT,
    ENTRIESADDED,
    ENTRIESREAD,
    ERROR,
    FORCE,
    FRESH,
    FULL,
    GET_MASTER_ADDR_BY_NAME,
    GROUP,
    GROUPS,
    GT,
    HELP,
    ID,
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
    MASTER,
    MASTERS,
    MATCH,
    MAXDELETEDID,
    MAXLEN,
    MINID,
    MKSTREAM,
    NOACK,
    NOMKSTREAM,
    NX,
    OFFSET,
    QUORUMLOG,
    REPLICAS,
    RETRYCOUNT,
    SENTINELS,

    SETNAME,
    SLAVES,
    STREAM,
    STREAMS,
    SYNC,
    TIME,
    TIMEOUT,
    TYPE,
    XX;

    @SuppressWarnings("ImmutableEnumChecker") // It is only read.
    private final byte[] word = name().replace('_', '-').getBytes(US_ASCII);

    public boolean isAt(final Request request, final int argument) {
        return request.argumentEqualsIgnoreCase(argument, word);
    }
}
