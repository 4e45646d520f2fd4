package io.quorumlog.client.web;

import io.quorumlog.client.internal.Access;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Knows how the cluster is, for all open pages together. It begins with the given servers, and finds the other members
 * by what those say. Each address has a thread of its own, a {@link MemberWatch}.
 *
 * <p>While a page is open, the members are asked four times a second, and for an hour after that once a second: who
 * opens the page after an incident wants to see the incident. At other times they are asked twice a minute, so that the
 * console still finds the cluster after all members were replaced.
 */
final class ClusterWatch implements AutoCloseable {
    static final long NEVER = -1;

    private static final long QUICK_MS = 250;
    private static final long FULL_MS = 1000;
    private static final long AFTERWARDS_MS = TimeUnit.HOURS.toMillis(1);
    private static final long RESTS = 0;
    private static final long IDLE_MS = 30_000;
    private static final int MOST_HISTORIES = 16;

    /** What the thread of a member does next. */
    enum Turn {
        NONE,
        /** Ask for its state. */
        QUICK,
        /** Ask for all: once in each second. */
        FULL,
        /** Hang up, for nobody looks. */
        REST,
        END
    }

    /**
     * A member as the page shows it.
     *
     * @param id 0 while it is not known.
     * @param state null while the node has not been asked.
     */
    record Row(int id, String address, boolean isLearner, MemberWatch.State state) {
        boolean answers() {
            return state != null && state.answers();
        }
    }

    private final long beganNs = System.nanoTime();
    private final Access access;
    private final List<MemberWatch> given;
    private final List<MemberWatch> learned = new ArrayList<>();
    private final long idleMs;
    private Status membership = new Status(Map.of()); // the reply that lists the current members
    private String clusterId = "";
    private final Map<Integer, MemberWatch> watches = new TreeMap<>(); // of the members, by id
    private final Map<String, EventHistory> histories = new TreeMap<>(); // by cluster and member
    private int pages;
    private long lastPageMs = NEVER;
    private long news;
    private boolean closed;

    /** @param servers {@code host:port} each. */
    ClusterWatch(List<String> servers, Access access) {
        this(servers, access, IDLE_MS);
    }

    /** @param idleMs how often the members are asked while nobody looks. */
    ClusterWatch(List<String> servers, Access access, long idleMs) {
        this.access = access;
        this.idleMs = idleMs;
        given = servers.stream()
                .map(address -> new MemberWatch(this, address, access))
                .toList();
        given.forEach(ClusterWatch::start);
        onNews();
    }

    private static void start(MemberWatch member) {
        Thread thread = new Thread(member, "console-watch-" + member.address());
        thread.setDaemon(true);
        thread.start();
    }

    /** Milliseconds since the console began. */
    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
    }

    synchronized void pageOpened() {
        pages++;
        notifyAll();
    }

    synchronized void pageClosed() {
        pages--;
        lastPageMs = nowMs();
    }

    /** Waits until a page is open; false: the console ends. */
    synchronized boolean awaitPage() throws InterruptedException {
        while (pages == 0 && !closed) {
            wait();
        }
        return !closed;
    }

    /** Waits for the next second in which the members were asked, and until all of them may have answered. */
    synchronized boolean awaitFigures() throws InterruptedException {
        while (intervalMs(pages, lastPageMs, nowMs()) == RESTS && !closed) {
            wait();
        }
        awaitTime((nowMs() + FULL_MS / 2) / FULL_MS * FULL_MS + FULL_MS / 2);
        return !closed;
    }

    /** Waits until a moment, or until the console ends. */
    synchronized void awaitTime(long ms) throws InterruptedException {
        for (long leftMs = ms - nowMs(); leftMs > 0 && !closed; leftMs = ms - nowMs()) {
            wait(leftMs);
        }
    }

    /** How often something was new for the pages. */
    synchronized long news() {
        return news;
    }

    /** Something is new for the pages. */
    synchronized void addNews() {
        news++;
        notifyAll();
    }

    /** Waits until there is more than {@code seen}, or until a moment. */
    synchronized void awaitNews(long seen, long ms) throws InterruptedException {
        for (long leftMs = ms - nowMs(); leftMs > 0 && news == seen && !closed; leftMs = ms - nowMs()) {
            wait(leftMs);
        }
    }

    /** Waits until each member was asked since somebody looks, but not longer than so. */
    synchronized void awaitFirstAnswers(long ms) throws InterruptedException {
        long endMs = nowMs() + ms;
        while (rows().stream().anyMatch(row -> row.state() == null) && nowMs() < endMs && !closed) {
            awaitNews(news, endMs);
        }
    }

    /** How long from one question to the next; {@link #RESTS}: none is asked. */
    static long intervalMs(int pages, long lastPageMs, long nowMs) {
        if (pages > 0) {
            return QUICK_MS;
        }
        return lastPageMs != NEVER && nowMs - lastPageMs < AFTERWARDS_MS ? FULL_MS : RESTS;
    }

    /**
     * Waits until a member is to be asked again.
     *
     * @param last what its thread has just done.
     */
    synchronized Turn awaitTurn(MemberWatch member, Turn last) throws InterruptedException {
        long idleUntilMs = (nowMs() / idleMs + 1) * idleMs;
        while (!closed && !member.isClosed()) {
            long nowMs = nowMs();
            long intervalMs = intervalMs(pages, lastPageMs, nowMs);
            if (intervalMs == RESTS) {
                member.askedMs(NEVER);
                if (last != Turn.REST) {
                    return Turn.REST;
                }
                if (nowMs >= idleUntilMs) {
                    return Turn.FULL;
                }
                wait(idleUntilMs - nowMs);
                continue;
            }
            long askedMs = member.askedMs();
            // All are asked at the same moments, so that their figures belong together.
            long nextMs = askedMs == NEVER ? nowMs : (askedMs / intervalMs + 1) * intervalMs;
            if (nowMs >= nextMs) {
                member.askedMs(nowMs);
                return askedMs == NEVER || askedMs / FULL_MS != nowMs / FULL_MS ? Turn.FULL : Turn.QUICK;
            }
            wait(nextMs - nowMs);
        }
        return Turn.END;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** A node has answered, or not. */
    synchronized void onNews() {
        clusterId = all().map(ClusterWatch::answer)
                .flatMap(Optional::stream)
                .map(status -> status.text("cluster_id"))
                .filter(id -> !id.isEmpty())
                .findFirst()
                .orElse(clusterId);
        membership = all().map(ClusterWatch::answer)
                .flatMap(Optional::stream)
                .filter(this::isOurs)
                .filter(status -> !isOutdated(status))
                .max(Comparator.comparingLong((Status status) -> status.number("term"))
                        .thenComparingLong(status -> status.number("commit_index"))
                        .thenComparingLong(status -> status.number("membership_index")))
                .filter(status -> !status.members().isEmpty())
                .orElse(membership);
        watches.clear();
        Set<MemberWatch> needed = new HashSet<>();
        membership.members().forEach((id, address) -> {
            Optional<MemberWatch> known = known(id);
            if (known.flatMap(ClusterWatch::answer).isEmpty()) {
                needed.add(at(address)); // the member may have moved there
            }
            watches.put(id, known.orElseGet(() -> at(address)));
        });
        needed.addAll(watches.values());
        learned.stream().filter(watch -> !needed.contains(watch)).forEach(MemberWatch::close);
        learned.retainAll(needed);
        addNews();
    }

    /**
     * Whether a node lists earlier members than those already known, as one does that missed its removal. The leader is
     * always believed, because a change may be superseded before it is committed.
     */
    private boolean isOutdated(Status status) {
        return status.number("membership_index") < membership.number("membership_index")
                && !status.text("role").equals("leader")
                && isOurs(membership);
    }

    /**
     * Where the member has answered. A given server goes before the address that the others name: in a container, that
     * one may lead nowhere.
     */
    private Optional<MemberWatch> known(int id) {
        return all().filter(watch -> isMember(watch, id))
                .max(Comparator.comparing((MemberWatch watch) -> answer(watch).isPresent())
                        .thenComparing(given::contains));
    }

    private MemberWatch at(String address) {
        return all().filter(watch -> watch.address().equals(address))
                .findFirst()
                .orElseGet(() -> {
                    MemberWatch watch = new MemberWatch(this, address, access);
                    learned.add(watch);
                    start(watch);
                    return watch;
                });
    }

    private boolean isMember(MemberWatch watch, int id) {
        MemberWatch.State state = watch.state();
        return state != null && state.status() != null && state.status().id() == id && isOurs(state.status());
    }

    private Stream<MemberWatch> all() {
        return Stream.concat(given.stream(), learned.stream());
    }

    private static Optional<Status> answer(MemberWatch watch) {
        MemberWatch.State state = watch.state();
        return state == null || !state.answers() ? Optional.empty() : Optional.of(state.status());
    }

    /** Nodes without data name no cluster. */
    private boolean isOurs(Status status) {
        String id = status.text("cluster_id");
        return id.isEmpty() || id.equals(clusterId);
    }

    synchronized boolean isRestricted() {
        return watches().anyMatch(MemberWatch::isRestricted);
    }

    /** The members by id; the given servers while no member is known. */
    synchronized List<Row> rows() {
        if (watches.isEmpty()) {
            return given.stream()
                    .map(watch ->
                            new Row(answer(watch).map(Status::id).orElse(0), watch.address(), false, watch.state()))
                    .toList();
        }
        return watches.entrySet().stream()
                .map(member -> new Row(
                        member.getKey(),
                        membership.members().get(member.getKey()),
                        membership.isLearner(member.getKey()),
                        stateOf(member.getKey(), member.getValue())))
                .toList();
    }

    private MemberWatch.State stateOf(int id, MemberWatch watch) {
        MemberWatch.State state = watch.state();
        if (state == null || !state.answers() || isMember(watch, id)) {
            return state;
        }
        String other = isOurs(state.status()) ? "another member" : "another cluster's node";
        return new MemberWatch.State(other + " is at this address", state.heardMs(), null, null);
    }

    /** Index of the last committed client entry of which a member says that it has it; {@link #NEVER} if none answers. */
    synchronized long lastClientIndex() {
        return highest("last_client_index");
    }

    /** The index from which no member has trimmed a plain entry; {@link #NEVER} if none answers. */
    synchronized long firstPlainIndex() {
        return highest("first_plain_index");
    }

    private long highest(String key) {
        return watches()
                .map(ClusterWatch::answer)
                .flatMap(Optional::stream)
                .mapToLong(status -> status.number(key))
                .max()
                .orElse(NEVER);
    }

    private Stream<MemberWatch> watches() {
        return watches.isEmpty() ? given.stream() : watches.values().stream();
    }

    /** Where to keep what a node tells by EVENTS, by whichever address it is reached. */
    synchronized EventHistory history(Status node) {
        if (histories.size() > MOST_HISTORIES) {
            List<String> current =
                    watches.keySet().stream().map(id -> clusterId + " " + id).toList();
            histories.keySet().retainAll(current);
        }
        return histories.computeIfAbsent(node.text("cluster_id") + " " + node.id(), name -> new EventHistory());
    }

    /** What each member has told by EVENTS. */
    synchronized List<List<NodeEvent>> histories() {
        return histories.entrySet().stream()
                .filter(history -> history.getKey().startsWith(clusterId + " "))
                .map(history -> history.getValue().all())
                .toList();
    }

    /** The members' addresses at which they are asked, by id. */
    synchronized Map<Integer, String> reachedAt() {
        Map<Integer, String> addresses = new TreeMap<>();
        watches.forEach((id, watch) -> addresses.put(id, watch.address()));
        return addresses;
    }

    /** The addresses at which members respond. */
    synchronized List<String> responding() {
        return watches.entrySet().stream()
                .filter(member -> answer(member.getValue()).isPresent() && isMember(member.getValue(), member.getKey()))
                .map(member -> member.getValue().address())
                .toList();
    }

    /** The cluster's id; empty while no member has named it. */
    synchronized String clusterId() {
        return clusterId;
    }

    /** Ends all threads that wait here. */
    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
