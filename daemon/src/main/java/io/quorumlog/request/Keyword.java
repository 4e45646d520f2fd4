package io.quorumlog.request;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.server.Request;

/** The option names of commands, which match in any case. */
public enum Keyword {
    ACKED,
    ADDR,
    ALL,
    ASYNC,
    AUTH,
    BACKOFF,
    BLOCK,
    CLAIM,
    CONFIG,
    CONSUMERS,
    COUNT,
    DEADLETTER,
    DELREF,
    DONE,
    ENTRIESADDED,
    ENTRIESREAD,
    ERROR,
    FAIL,
    FATAL,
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
    IDS,
    IFLAST,
    JUSTID,
    KEEPREF,
    LASTID,
    LIMIT,
    LT,
    MASTER,
    MASTERS,
    MATCH,
    MAXAGE,
    MAXDELETEDID,
    MAXDELIVER,
    MAXLEN,
    MINID,
    MKSTREAM,
    NOACK,
    NOLOOP,
    NOMKSTREAM,
    NX,
    OFF,
    OFFSET,
    ON,
    OPTIN,
    QUORUMLOG,
    REDELIVER,
    REDIRECT,
    REPLICAS,
    RETRYCOUNT,
    SENTINELS,

    SETNAME,
    SILENT,
    SLAVES,
    SKIPME,
    START,
    STREAM,
    STREAMS,
    SYNC,
    TIME,
    TIMEOUT,
    TYPE,
    USER,
    XX;

    @SuppressWarnings("ImmutableEnumChecker") // It is only read.
    private final byte[] word = name().replace('_', '-').getBytes(US_ASCII);

    public boolean isAt(final Request request, final int argument) {
        return request.argumentEqualsIgnoreCase(argument, word);
    }
}
