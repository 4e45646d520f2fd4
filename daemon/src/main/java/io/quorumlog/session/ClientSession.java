package io.quorumlog.session;

import io.quorumlog.codec.server.Request;
import io.quorumlog.codec.server.RequestParser;
import org.agrona.DirectBuffer;

/**
 * One client's connection as the log sees it: parses its requests, runs them, and answers in request order. One thread.
 *
 * <p>A request that can't be run yet is left unconsumed, and the connection offers it again when {@link #wantsInput()}:
 * so what waits stands in the socket's buffers, in the client's own memory in the end, and not in ours. Only APPEND,
 * APPENDIF and LAST are taken while earlier ones of them still wait; every other command is run when all before it are
 * answered, so that a READ behind an APPEND sees the entry. A long text to be echoed is passed through in pieces, as far as
 * the client reads them: should its stream end in the middle, the reply ends there, too.
 *
 * <p>How a connection drives it:
 * <ul>
 *   <li>bytes came in, or the session is ready ({@link ReplyOutput#onSessionReady}): offer all that is unconsumed to
 *       {@link #onInput}, again as long as something is consumed;
 *   <li>read the socket only while {@link #wantsInput()} and the buffer has room; the buffer must be able to grow to
 *       {@link #bytesNeeded()};
 *   <li>the output has drained: {@link #onProgress}, then offer what is unconsumed;
 *   <li>end of the stream: {@link #onEndOfInput}, with all bytes before it offered; then as before;
 *   <li>after each of these: when {@link #isFinished()}, write what is queued and close.
 * </ul>
 * Taking APPEND, APPENDIF and LAST, and answering them, allocates nothing.
 */
public final class ClientSession {
    /** What the session is doing. New requests must wait meanwhile, except in REQUESTS and during a TAIL. */
    private enum Mode {
        REQUESTS,
        /** A READ or TAIL. */
        READING,
        EVENTS,
        /** The text of a PING or ECHO is passed through as it comes. */
        TEXT,
        TRANSFER,
        METRICS,
        CLOSED
    }

    /** Why a whole request was left unconsumed. */
    private enum Stall {
        NONE,
        /** Until all requests before it are answered. */
        UNANSWERED,
        /** Until fewer requests are in flight. */
        FULL,
        /** Until this leader takes entries again, or ceases to lead. */
        NOT_NOW,
        /** The same for an entry of the cluster's own, which a new leader takes a little later. */
        NOT_SETTLED,
        /** Until the client has read more of its replies. */
        OVERFULL,
        /** Until there is a leader to name, or there has been none for long. */
        LEADERLESS
    }

    private final Sessions sessions;
    private final ReplicatedLog log;
    private final ReplyOutput output;
    private final SessionSettings settings;
    private final Login login;
    private final RequestParser parser;
    private final Replies replies;
    private final PendingReplies pending;
    private final Reading reading;
    private final EventsReply events;
    private final LongText text;
    private final Handover handover;
    private final MetricsReply metrics;
    private final LibraryCommands library;
    private final ClusterCommands cluster;

    private Mode mode = Mode.REQUESTS;
    private Stall stall = Stall.NONE;
    private boolean needsMore; // the unconsumed bytes are less than a request
    private boolean inputExhausted = true; // no whole request is among the unconsumed bytes
    private boolean inputEnded;
    private boolean finishing; // nothing more is taken; when all is answered, the session is finished
    private boolean http;
    private boolean isSubscriber;
    private boolean isLibrary;
    private boolean leaving; // to be finished as soon as all requests that have come are answered
    private boolean leavesWhenRefused;
    private String lateError; // the answer to a request that is consumed, due when all before it are answered

    private boolean requestWaits; // the first unconsumed request was looked at and not run
    private long arrivedNs; // when the request that waits was first looked at

    private long waitUntilNs = Long.MAX_VALUE; // TRANSFER, LEADERLESS

    boolean isInSweep; // owned by TailSweep
    int waitingSlot = Sessions.NOT_WAITING; // owned by Sessions

    ClientSession(
            final Sessions sessions,
            final ReplicatedLog log,
            final ReplyOutput output,
            final SessionSettings settings,
            final Login login,
            final long id) {
        this.sessions = sessions;
        this.log = log;
        this.output = output;
        this.settings = settings;
        this.login = login;
        this.parser = new RequestParser(settings.maxEntryBytes());
        this.replies = new Replies(output, sessions.traffic().errors());
        this.pending = new PendingReplies(settings.maxPendingReplies(), sessions.slots());
        this.reading = new Reading(log, output, replies, new EntryReader(log, output, replies, sessions.view()));
        this.events = new EventsReply(log, output, replies);
        this.text = new LongText(output, replies);
        this.handover = new Handover(log, replies, login, settings.transferTimeoutNs());
        this.metrics = new MetricsReply(log, output, replies);
        this.library = new LibraryCommands(id, log, replies, login);
        this.cluster = new ClusterCommands(log, replies, pending, login);
        onRank();
    }

    /** Only who may append has a use for large requests. The others are not to take memory for them. */
    private void onRank() {
        parser.holdLarge(login.rank().covers(Rank.APPEND));
    }

    // What the connection does.

    /**
     * Runs as many of the requests in {@code buffer[offset, limit)} as it may now.
     *
     * @param offset of the first byte not yet consumed
     * @return bytes consumed; the others must be offered again, unchanged
     */
    public int onInput(final DirectBuffer buffer, final int offset, final int limit) {
        int position = offset;
        if (takesRequests()) {
            stall = Stall.NONE;
            needsMore = false;
        }
        boolean taken = true;
        if (mode == Mode.TEXT) {
            position += takeText(buffer, position, limit);
        }
        while (position < limit && taken && !needsMore && takesRequests()) {
            final RequestParser.Result result = parser.parse(buffer, position, limit);
            switch (result) {
                case NEED_MORE -> needsMore = true;
                case EMPTY_LINE, SKIPPING -> position += parser.consumed();
                case REQUEST -> {
                    taken = endTail() && execute(parser.request());
                    position += taken ? parser.consumed() : 0;
                    noteArrival(taken);
                }
                case TEXT -> {
                    taken = endTail() && mayAnswer();
                    if (taken) {
                        position += parser.consumed();
                        beginText();
                        position += takeText(buffer, position, limit);
                    }
                }
                case OVERSIZE -> {
                    // Its bytes are gone, so the request can't be offered again. Its answer waits instead.
                    position += parser.consumed();
                    lateError = Refusals.oversize(
                            parser.request(), login, settings.maxEntryBytes(), parser.maxRequestBytes());
                    endTail();
                    answerLateError();
                }
                case PROTOCOL_ERROR -> {
                    lateError = "ERR Protocol error: " + parser.error();
                    finishing = true;
                    endTail();
                    answerLateError();
                }
                case HTTP -> {
                    http = true;
                    finishing = true;
                    endTail();
                }
            }
        }
        if (finishing) {
            position = limit;
        }
        inputExhausted = position == limit || needsMore;
        tellNews();
        sessions.onChange(this);
        return position - offset;
    }

    /**
     * Whether the connection should read. False while requests must wait; but true while a READ blocks, though it
     * consumes nothing then ({@link #onlyAwaitsEnd}).
     */
    public boolean wantsInput() {
        if (mode == Mode.TEXT) {
            return output.room() > 0;
        }
        return takesRequests() && !pending.isFull() && !output.isOverfull() || onlyAwaitsEnd();
    }

    /** Whether only the end of the input is of use: a READ or EVENTS that blocks ends with it. */
    public boolean onlyAwaitsEnd() {
        final boolean isBlocked =
                mode == Mode.READING && reading.isBlocked() || mode == Mode.EVENTS && events.isBlocked();
        return isBlocked && !inputEnded;
    }

    /**
     * How many bytes, from the first unconsumed one, the session needs to make progress. A buffer that can hold them
     * need not grow. At most {@code max-entry-bytes} and 64 KiB.
     */
    public int bytesNeeded() {
        return needsMore ? parser.bytesNeeded() : 1;
    }

    /**
     * Answers what can be answered now, and goes on with READ and TAIL. To be called when the output has room again;
     * otherwise {@link Sessions#onProgress} does it. Afterwards unconsumed input may be offered again.
     */
    public void onProgress() {
        reading.onRoom();
        goOn();
    }

    /**
     * To be called when the node has made progress. Entries that wait for room still wait for {@link #onProgress}, even
     * if there is room by now. Otherwise every commit would serve all clients that read old entries, and appends would
     * wait for that.
     */
    void onNodeProgress() {
        goOn();
        if (isReady()) {
            output.onSessionReady();
        }
    }

    private void goOn() {
        if (mode == Mode.CLOSED) {
            return;
        }
        pending.answer(log, sessions.lostTerms(), replies, sessions.traffic());
        switch (mode) {
            case READING -> {
                reading.goOn();
                onReading();
            }
            case EVENTS -> {
                events.goOn();
                onEvents();
            }
            case TRANSFER -> answerTransfer();
            case METRICS -> answerMetrics();
            case REQUESTS, TEXT, CLOSED -> {
                // Nothing goes on by itself.
            }
        }
        answerLateError();
        tellNews();
        sessions.onChange(this);
    }

    /**
     * Sends a subscriber its messages. They may come between two replies, but not within one. A client that does not
     * read is told later.
     */
    void tellNews() {
        if (!isSubscriber || isFinished()) {
            return;
        }
        final boolean isBetweenReplies = switch (mode) {
            case REQUESTS, TRANSFER, METRICS -> true;
            case READING -> !reading.isWithinReply();
            case EVENTS -> events.isBlocked();
            case TEXT, CLOSED -> false;
        };
        if (isBetweenReplies && !output.isOverfull()) {
            library.tellNews();
        }
    }

    /**
     * The client has shut its sending side. Whole requests among the unconsumed bytes are still run; a READ does not
     * block any more, and a TAIL ends behind what is committed now.
     */
    public void onEndOfInput() {
        inputEnded = true;
        reading.onEndOfInput();
        events.onEndOfInput();
        onProgress();
    }

    /** Whether everything is answered, and the connection is to be closed when the output is written. */
    public boolean isFinished() {
        return mode == Mode.CLOSED
                || (mode == Mode.TEXT && inputEnded && inputExhausted)
                || (mode == Mode.REQUESTS
                        && pending.isEmpty()
                        && lateError == null
                        && (finishing || ((inputEnded || leaving) && inputExhausted)));
    }

    /**
     * To be called when this node has ceased to lead and the client is a library, which looks for the leader only after
     * its connection is closed. A library that reads or asks about members may stay until it is refused something else.
     */
    void onLeadershipLost() {
        if (mode == Mode.READING || mode == Mode.EVENTS || library.isForSentinel()) {
            leavesWhenRefused = true;
            return;
        }
        leaving = true;
        if (isReady()) {
            output.onSessionReady();
        }
    }

    /** Says why the client is not served, and ends. */
    void deny() {
        replies.error(Guard.DENIAL);
        finishing = true;
    }

    /**
     * To be called when it has changed who may do what. The connection of a removed user is closed, as in Redis, once the
     * requests that have arrived are answered: libraries log in only when they connect. A TAIL, a subscription, and a READ or
     * EVENTS that blocks end at once.
     */
    void onGuard(final Guard guard) {
        login.guard(guard);
        onRank();
        if (!login.isRemoved()) {
            return;
        }
        leaving = true;
        if (mode == Mode.READING && reading.isTail()) {
            endTail();
        }
        reading.onEndOfInput();
        events.onEndOfInput();
        onNodeProgress();
    }

    /** Whether the client may do nothing but log in. */
    public boolean isStranger() {
        return login.rank() == Rank.NONE;
    }

    /** Whether the client was admitted as anonymous, or was refused a command because it never logged in. */
    public boolean isUnidentified() {
        return login.isUnidentified();
    }

    /** Whether it was a TLS handshake that finished the session. */
    public boolean isTlsHello() {
        return parser.isTlsHello();
    }

    /** Whether it was a line of HTTP that finished the session. */
    public boolean isHttp() {
        return http;
    }

    /** Whether it was the PROXY protocol's header that finished the session. */
    public boolean isProxied() {
        return parser.isProxyHeader();
    }

    /** When {@link #onProgress} must be called at the latest; {@link Long#MAX_VALUE}: never. */
    public long deadlineNs() {
        return Math.min(
                Math.min(waitUntilNs, pending.deadlineNs()), Math.min(reading.deadlineNs(), events.deadlineNs()));
    }

    /** Whether it must be called on progress: something is not yet answered, or a request waits. */
    public boolean isWaiting() {
        return mode != Mode.CLOSED
                && (mode != Mode.REQUESTS || stall != Stall.NONE || !pending.isEmpty() || lateError != null);
    }

    /** Whether a text is being written for it on another thread. */
    boolean awaitsText() {
        return mode == Mode.METRICS && metrics.isAwaited();
    }

    /** Whether no further request is taken, because too many are under way here or in all sessions. */
    public boolean isFull() {
        return pending.isFull();
    }

    /** The connection is gone: nothing is answered any more. */
    public void close() {
        if (mode != Mode.CLOSED) {
            mode = Mode.CLOSED;
            pending.release();
            sessions.onClose(this);
        }
    }

    // What the registry asks.

    /** Index of the next entry that the client was promised; {@link Long#MAX_VALUE} if there is none. */
    long indexBeingWritten() {
        return mode == Mode.READING ? reading.indexBeingWritten() : Long.MAX_VALUE;
    }

    /** Whether it follows the log's end, and something has been committed behind what it has got. */
    boolean hasNewEntries() {
        return mode == Mode.READING && reading.hasNewEntries();
    }

    ReplyOutput output() {
        return output;
    }

    /** Whether the connection has something to do: offer what is unconsumed, or close. */
    boolean isReady() {
        return isFinished() || (!inputExhausted && (takesRequests() || mode == Mode.TEXT && output.room() > 0));
    }

    // Requests.

    private boolean takesRequests() {
        final boolean mayTake = mode == Mode.REQUESTS || mode == Mode.READING && reading.isTail();
        if (finishing || lateError != null || !mayTake) {
            return false;
        }
        return switch (stall) {
            case NONE -> true;
            case UNANSWERED -> pending.isEmpty();
            case FULL -> !pending.isFull();
            case NOT_NOW -> log.acceptsAppends() || !log.isLeader();
            case NOT_SETTLED -> log.acceptsAppends() && log.knowsWhatIsCommitted() || !log.isLeader();
            case OVERFULL -> !output.isOverfull();
            case LEADERLESS -> log.reachableLeaderId() != 0 || log.nowNs() >= waitUntilNs;
        };
    }

    /**
     * Ends a TAIL, if there is one, because a request has come.
     *
     * @return whether nothing of it is left to write
     */
    private boolean endTail() {
        if (mode == Mode.READING) {
            reading.endTail();
            onReading();
        }
        return mode == Mode.REQUESTS;
    }

    private boolean stall(final Stall reason) {
        stall = reason;
        return false;
    }

    /** Whether a request may be answered at once; if not, it stalls. */
    private boolean mayAnswer() {
        if (!pending.isEmpty()) {
            return stall(Stall.UNANSWERED);
        }
        return !output.isOverfull() || stall(Stall.OVERFULL);
    }

    /**
     * Remembers when the request that waits was first seen. Its time runs from then on, though the request is not run
     * yet.
     */
    private void noteArrival(final boolean taken) {
        if (!taken && !requestWaits) {
            arrivedNs = log.nowNs();
        }
        requestWaits = !taken;
    }

    /** @return whether the request was taken; if not, {@link #stall} says what it waits for */
    private boolean execute(final Request request) {
        final Command command = Command.find(request);
        if (command != null
                && login.rank().covers(command.rank())
                && command.takes(request.argumentCount())
                && !library.isRestricted()) {
            switch (command) {
                case APPEND -> {
                    return append(request, 1);
                }
                case APPENDIF -> {
                    return appendIf(request);
                }
                case LAST -> {
                    return last();
                }
                default -> {
                    // All other commands wait until the requests before them are answered.
                }
            }
        }
        if (!mayAnswer()) {
            return false;
        }
        final String refusal = refusal(command, request);
        if (refusal != null) {
            replies.error(refusal);
        } else if (command == Command.SENTINEL && SentinelCommands.asksForLeader(request) && awaitsLeader()) {
            return stall(Stall.LEADERLESS);
        } else if (command == Command.TRIM || command == Command.LEVEL) {
            return runForCluster(command, request);
        } else {
            run(command, request);
        }
        return true;
    }

    /** Why a request is not carried out, whatever its arguments say; null if it is. */
    private String refusal(final Command command, final Request request) {
        final String restriction = library.restriction(command);
        if (restriction != null) {
            return restriction;
        }
        if (command == null) {
            return Refusals.unknownCommand(request);
        }
        return command.takes(request.argumentCount())
                ? login.refusal(command, request.argumentCount())
                : Refusals.wrongNumberOfArguments(command);
    }

    /**
     * Libraries ask who leads as soon as the leader's connection breaks, and some wait for a second if the answer names
     * no leader. The election takes some milliseconds, so a late answer is better than one without a leader.
     */
    private boolean awaitsLeader() {
        final long untilNs = (requestWaits ? arrivedNs : log.nowNs()) + log.uncertainAfterNs();
        final boolean awaits = log.reachableLeaderId() == 0 && log.nowNs() < untilNs;
        waitUntilNs = awaits ? untilNs : Long.MAX_VALUE;
        return awaits;
    }

    private boolean append(final Request request, final int payload) {
        if (pending.isFull()) {
            return stall(Stall.FULL);
        }
        final long index =
                log.append(request.buffer(), request.argumentOffset(payload), request.argumentLength(payload));
        if (index == ReplicatedLog.NOT_NOW) {
            return stall(Stall.NOT_NOW);
        }
        if (index == ReplicatedLog.NOT_LEADER) {
            return refuseAsNotLeader();
        }
        pending.addAppend(index, log.term());
        return true;
    }

    private boolean appendIf(final Request request) {
        final long expected = request.argumentAsLong(1);
        if (expected == Request.NOT_A_NUMBER) {
            if (!mayAnswer()) {
                return false;
            }
            replies.error(Refusals.notInRange("last", request, 1, 0, Long.MAX_VALUE));
            return true;
        }
        if (!log.isLeader()) {
            return refuseAsNotLeader();
        }
        final long last = log.lastClientIndex();
        if (last == expected) {
            return append(request, 2);
        }
        if (pending.isFull()) {
            return stall(Stall.FULL);
        }
        final long read = log.requestRead();
        if (read == ReplicatedLog.NOT_LEADER) {
            return refuseAsNotLeader();
        }
        pending.addConflict(read, log.term(), log.lastIndex(), last);
        return true;
    }

    private boolean last() {
        if (pending.isFull()) {
            return stall(Stall.FULL);
        }
        final long read = log.requestRead();
        if (read == ReplicatedLog.NOT_LEADER) {
            return refuseAsNotLeader();
        }
        pending.addLast(read, log.term());
        sessions.traffic().countRead();
        return true;
    }

    private boolean refuseAsNotLeader() {
        if (!mayAnswer()) {
            return false;
        }
        replies.notLeader(log);
        leaving |= leavesWhenRefused;
        return true;
    }

    private boolean runForCluster(final Command command, final Request request) {
        return switch (cluster.run(command, request)) {
            case TAKEN -> true;
            case NOT_LEADER -> refuseAsNotLeader();
            case NOT_NOW -> stall(Stall.NOT_SETTLED);
        };
    }

    /** Runs a command that had to wait until all requests before it were answered. */
    private void run(final Command command, final Request request) {
        switch (command) {
            case READ -> read(request);
            case TAIL -> tail(request);
            case EVENTS -> {
                events.begin(request, sessions.readOptions(), requestWaits ? arrivedNs : log.nowNs());
                onEvents();
            }
            case TRANSFER -> transfer(request);
            case METRICS -> {
                mode = Mode.METRICS;
                answerMetrics();
            }
            case QUIT -> {
                replies.ok();
                finishing = true;
            }
            default -> {
                library.run(command, request, sessions.subscribers().lastLeaderId());
                onRank();
                register();
            }
        }
    }

    /** Registers a session that is to be told of a change of leader, or whose connection is to be closed then. */
    private void register() {
        if (library.isSubscriber() != isSubscriber) {
            isSubscriber = !isSubscriber;
            if (isSubscriber) {
                sessions.subscribers().add(this);
            } else {
                sessions.subscribers().remove(this);
            }
        }
        if (library.isLibrary() && !isLibrary) {
            isLibrary = true;
            leavesWhenRefused = sessions.libraries().add(this);
        }
    }

    // A long text.

    private void beginText() {
        final Request request = parser.request();
        final String refusal = refusal(Command.find(request), request);
        if (refusal == null) {
            library.beginPong();
            text.answer(request.argumentLength(1));
        } else {
            replies.error(refusal);
            text.skip(request.argumentLength(1));
        }
        parser.takeText();
        mode = Mode.TEXT;
    }

    /** @return bytes consumed */
    private int takeText(final DirectBuffer buffer, final int offset, final int limit) {
        final int taken = text.take(buffer, offset, limit);
        mode = text.isOver() ? Mode.REQUESTS : mode;
        return taken;
    }

    // READ and TAIL.

    private void read(final Request request) {
        final ReadOptions options = sessions.readOptions();
        final String refusal = options.parse(request);
        if (refusal != null) {
            replies.error(refusal);
            return;
        }
        sessions.traffic().countRead();
        reading.read(options, requestWaits ? arrivedNs : log.nowNs());
        onReading();
    }

    private void tail(final Request request) {
        final long from = request.argumentAsLong(1);
        if (from == Request.NOT_A_NUMBER) {
            replies.error(Refusals.notInRange("from", request, 1, 0, Long.MAX_VALUE));
            return;
        }
        sessions.traffic().countRead();
        reading.tail(from);
        onReading();
    }

    private void onReading() {
        if (reading.isBroken()) {
            close();
        } else {
            mode = reading.isOver() ? Mode.REQUESTS : Mode.READING;
        }
    }

    private void onEvents() {
        mode = events.isOver() ? Mode.REQUESTS : Mode.EVENTS;
    }

    // TRANSFER.

    private void transfer(final Request request) {
        if (handover.begin(request)) {
            mode = Mode.TRANSFER;
            waitUntilNs = handover.deadlineNs();
        }
    }

    private void answerTransfer() {
        if (handover.answer()) {
            waitUntilNs = Long.MAX_VALUE;
            mode = Mode.REQUESTS;
        }
    }

    // METRICS.

    private void answerMetrics() {
        if (metrics.answer()) {
            mode = Mode.REQUESTS;
        }
    }

    // Errors.

    private void answerLateError() {
        if (lateError != null && mode == Mode.REQUESTS && pending.isEmpty() && !output.isOverfull()) {
            replies.error(lateError);
            lateError = null;
        }
    }
}
