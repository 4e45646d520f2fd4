package io.quorumlog.jobs.internal.worker;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.Replies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Fills a worker's free slots, and recovers the deliveries that were lost with a connection. One thread uses it at a time. */
final class Fetcher {
    /** A silent leader is noticed only after this time, so it is shorter than an election timeout. */
    private static final Duration BLOCK = Duration.ofMillis(200);

    /** A worker that cannot read still does its other tasks this often. */
    private static final Duration ROUND = Duration.ofSeconds(1);

    /** Jobs that came together often end together, and one read should replace them all. */
    private static final Duration GATHER = Duration.ofMillis(1);

    /** After this, no read under a retired name is still waiting on a node. */
    private static final Duration LATE_READ = Duration.ofSeconds(3);

    /** With the read that is then in flight, an idle worker asks for an isolated job once per second. */
    private static final Duration ISOLATED_PAUSE = Duration.ofMillis(950);

    /** While an isolated job runs, reads block only this long, so that the next one can follow soon. */
    private static final Duration SHORT_BLOCK = Duration.ofMillis(100);

    private static final int PAGE = 1000;

    private final Link link;
    private final Ledger ledger;
    private final Policies policies;
    private final Presence presence;
    private final QueueOrder order;
    private final int slots;
    private long nextRecoveryNs = System.nanoTime();
    private long nextIsolatedNs = System.nanoTime();

    /** The most jobs that one read takes. It is below the number of slots only after a reply was too large for the heap. */
    private int batchLimit;

    Fetcher(final Link link, final Ledger ledger, final Policies policies, final int slots, final QueueOrder order) {
        this.link = link;
        this.ledger = ledger;
        this.policies = policies;
        this.slots = slots;
        this.order = order;
        presence = new Presence(link, ledger, policies);
        batchLimit = slots;
    }

    void step() {
        policies.refresh();
        if (policies.areOfDeadLetters()) {
            ledger.await(() -> !ledger.hasIsolatedJob() || ledger.isClosing(), ROUND);
            ledger.await(ledger::isClosing, Duration.ofNanos(nextIsolatedNs - System.nanoTime()));
        } else {
            presence.showIfDue();
        }
        ledger.await(() -> canRead() || ledger.isClosing(), ROUND);
        if (System.nanoTime() - nextRecoveryNs >= 0 && !ledger.isClosing()) {
            recover();
            nextRecoveryNs = System.nanoTime() + ROUND.toNanos();
        }
        ledger.await(() -> ledger.freeSlots() == slots, GATHER);
        final String consumer = ledger.beginRead();
        try {
            final int free = ledger.freeSlots();
            final List<String> queues = readableQueues();
            if (free == 0 || queues.isEmpty()) {
                return;
            }
            if (policies.areOfDeadLetters()) {
                readDeadLetter(consumer, queues);
            } else if (System.nanoTime() - nextIsolatedNs >= 0 && ledger.acquirePermit()) {
                readIsolated(() -> read(consumer, List.of("ISOLATED"), queues));
            } else {
                readBatch(consumer, queues, Math.min(free, batchLimit));
            }
        } finally {
            ledger.endRead();
        }
    }

    private boolean canRead() {
        return ledger.freeSlots() > 0
                && ledger.blockedQueues().size() < order.queues().size();
    }

    private List<String> readableQueues() {
        final List<String> queues = new ArrayList<>(order.queues());
        queues.removeAll(ledger.blockedQueues());
        return queues;
    }

    /** A call of onDead may crash the process, so it needs the permit, which a blocking read must not hold. */
    private void readDeadLetter(final String consumer, final List<String> queues) {
        if (!ledger.acquirePermit()) {
            nextIsolatedNs = System.nanoTime() + SHORT_BLOCK.toNanos();
            return;
        }
        readIsolated(() -> {
            final List<HeldJob> letters =
                    CallBreaks.OF_PROCESS.allowsCall() ? read(consumer, List.of("MAXCOUNT", 1), queues) : List.of();
            if (!letters.isEmpty()) {
                CallBreaks.OF_PROCESS.onCall();
            }
            return letters;
        });
    }

    private void readIsolated(final Supplier<List<HeldJob>> read) {
        List<HeldJob> jobs = List.of();
        try {
            jobs = read.get();
        } finally {
            ledger.onIsolatedRead(jobs);
            // A crash isolates several jobs, so after one of them, the next is asked for without this pause.
            if (jobs.isEmpty()) {
                nextIsolatedNs = System.nanoTime() + ISOLATED_PAUSE.toNanos();
            }
        }
    }

    private void readBatch(final String consumer, final List<String> queues, final int most) {
        final Duration block = ledger.hasIsolatedJob() ? SHORT_BLOCK : BLOCK;
        final List<Object> options = List.of("MAXCOUNT", most, "BLOCK", block.toMillis(), "SKIPISOLATED");
        try {
            ledger.onDelivered(read(consumer, options, queues));
            batchLimit = Math.min(slots, batchLimit + 1);
        } catch (JobsException e) {
            if (Errors.isReplyTooLarge(e)) {
                batchLimit = Math.max(1, most / 2);
            }
            throw e;
        }
    }

    private List<HeldJob> read(final String consumer, final List<Object> options, final List<String> queues) {
        final List<Object> command = new ArrayList<>(List.of("XREADGROUP", "GROUP", policies.group(), consumer));
        command.addAll(options);
        command.add("STREAMS");
        command.addAll(queues);
        command.addAll(Collections.nCopies(queues.size(), ">"));
        final Reply reply;
        try {
            reply = link.call(command.toArray());
        } catch (JobsException e) {
            if (Errors.isUncertain(e)) {
                ledger.retire(consumer);
                nextRecoveryNs = System.nanoTime();
            }
            throw e;
        }
        final List<HeldJob> jobs = new ArrayList<>();
        final Map<String, Integer> counts = new LinkedHashMap<>();
        for (final Reply stream : Replies.list(reply)) {
            final String queue = Replies.text(Replies.list(stream).get(0));
            final List<Reply> messages = Replies.list(Replies.list(stream).get(1));
            for (final Reply message : messages) {
                final List<Reply> parts = Replies.list(message);
                final HeldJob.Id id = new HeldJob.Id(queue, Replies.text(parts.get(0)));
                final HeldJob job =
                        new HeldJob(id, Fields.jobId(id.id(), parts.get(1)), Fields.decode(parts.get(1)), consumer);
                job.timeout = Duration.ofMillis(policies.of(queue).timeoutMs());
                jobs.add(job);
            }
            counts.put(queue, messages.size());
        }
        if (!jobs.isEmpty()) {
            order.onReply(counts, options.contains("ISOLATED"));
        }
        return jobs;
    }

    /** Releases the jobs of retired names that the worker does not know, and deletes the consumers that have none left. */
    void recover() {
        ledger.retired().forEach((name, sinceNs) -> {
            final boolean isDone = (ledger.isClosing() || Link.since(sinceNs).compareTo(LATE_READ) > 0)
                    && !ledger.any(job -> job.consumer.equals(name) && job.needsCluster());
            releaseUnknown(name);
            if (isDone) {
                final List<List<Object>> deletions = new ArrayList<>();
                for (final String queue : policies.queues()) {
                    deletions.add(List.of("XGROUP", "DELCONSUMER", queue, policies.group(), name));
                }
                link.callAll(deletions).forEach(Replies::checked);
                ledger.forget(name);
            }
        });
    }

    /** Reading the consumer's history instead would use up attempts. */
    private void releaseUnknown(final String name) {
        final Map<String, String> lastIds = new LinkedHashMap<>();
        policies.queues().forEach(queue -> lastIds.put(queue, "0"));
        while (!lastIds.isEmpty()) {
            final List<List<Object>> reads = new ArrayList<>();
            lastIds.forEach(
                    (queue, id) -> reads.add(List.of("XPENDING", queue, policies.group(), "(" + id, "+", PAGE, name)));
            final Iterator<Reply> pages = link.callAll(reads).iterator();
            final List<List<Object>> releases = new ArrayList<>();
            for (final String queue : List.copyOf(lastIds.keySet())) {
                final List<String> ids = Replies.list(pages.next()).stream()
                        .map(entry -> Replies.text(Replies.list(entry).get(0)))
                        .toList();
                final List<String> unknown = ids.stream()
                        .filter(id -> !ledger.holds(new HeldJob.Id(queue, id), name))
                        .toList();
                if (!unknown.isEmpty()) {
                    releases.add(Report.RELEASE.command(policies.of(queue), name, unknown));
                }
                if (ids.size() < PAGE) {
                    lastIds.remove(queue);
                } else {
                    lastIds.put(queue, ids.get(PAGE - 1));
                }
            }
            link.callAll(releases).forEach(Replies::checked);
        }
    }
}
