package io.quorumlog.client.cli.migrate;

import static io.quorumlog.client.streams.StreamReplies.array;

import io.quorumlog.client.streams.JobPlace;
import io.quorumlog.client.streams.JobVerdict;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Makes the target track the jobs that the source tracks in one queue, whose messages are copied already. Only the source says which messages
 * those are, because a plain job can have the same fields. Each of the two steps can be repeated.
 */
final class JobCopy {
    private static final String MISSING = "missing";
    private static final String NO_ROOM = "OOM";
    private static final Map<String, String> REASONS = Map.of(
            MISSING,
            "whose messages the target does not have",
            NO_ROOM,
            "for which the target has no room",
            "duplicate",
            "which the target tracks at another message, so their copies are plain",
            "foreign",
            "whose dead letters name another queue, so they are plain");

    /** What a step has achieved. */
    private static final class Tally {
        long tracked;
        final Map<String, Long> untrackedByReason = new TreeMap<>();
        final Findings withoutKey = new Findings();

        void addUntracked(final String reason) {
            untrackedByReason.merge(reason, 1L, Long::sum);
        }
    }

    final SourceQueue queue;

    private final Server source;
    private final Server target;
    private final String prefix;
    private final Set<String> copied;

    /** The unfinished jobs that the target does not have where the source does, by their IDs. */
    private final Map<String, ListedJob> missing = new HashMap<>();

    private Tally unfinished = new Tally();
    private Tally ended = new Tally();

    /** @param copied the streams of the copy. The target has kept the others, with their jobs. */
    JobCopy(
            final Server source,
            final Server target,
            final SourceQueue queue,
            final String prefix,
            final Set<String> copied) {
        this.source = source;
        this.target = target;
        this.queue = queue;
        this.prefix = prefix;
        this.copied = copied;
    }

    private String name() {
        return prefix + queue.name();
    }

    /** The summary leaves out the jobs of a stream that the target has kept, because those may have ended there. */
    private Tally tallyOf(final ListedJob job, final Tally tally) {
        final String stream = switch (job.place()) {
            case SCHEDULED -> queue.schedule();
            case QUEUE -> queue.name();
            case DEAD -> Objects.requireNonNull(queue.deadLetters());
            case OUTCOME -> queue.outcomes();
        };
        return copied.contains(stream) ? tally : new Tally();
    }

    void trackUnfinished() throws IOException {
        unfinished = new Tally();
        missing.clear();
        final JobPages pages = new JobPages(source, queue.name(), "scheduled", "ready", "running", "retrying");
        while (pages.hasNext()) {
            for (final ListedJob job : pages.next()) {
                if (job.isTracked()) {
                    target.send(reply -> onUnfinished(job, JobVerdict.of(reply)), request(job, job.position()));
                }
            }
        }
        target.drain();
        // Moves only go forward, so this order misses no job.
        followMoves(JobPlace.QUEUE, queue.name());
        followMoves(JobPlace.DEAD, Objects.requireNonNull(queue.deadLetters()));
        missing.values().forEach(job -> tallyOf(job, unfinished).addUntracked(MISSING));
    }

    private Object[] request(final ListedJob job, final String position) {
        final List<Object> words = new ArrayList<>(List.of("XJOBTRACK", name(), job.id(), position));
        if (!job.isLatest()) {
            words.add("EARLIER");
        }
        return words.toArray();
    }

    private void onUnfinished(final ListedJob job, final JobVerdict verdict) {
        if (verdict.detail().equals(MISSING)) {
            missing.put(job.id(), job);
            return;
        }
        missing.remove(job.id());
        final Tally tally = tallyOf(job, unfinished);
        count(verdict, tally);
        if (job.isLatest() && verdict.detail().equals("earlier")) {
            tally.withoutKey.add(Server.shown(job.id()));
        }
    }

    private static void count(final JobVerdict verdict, final Tally tally) {
        if (verdict.isChanged()) {
            tally.tracked++;
        } else {
            tally.addUntracked(verdict.detail());
        }
    }

    /** The target's schedule and policy are on already, so it may have moved a job that was due or exhausted before that had a row. */
    private void followMoves(final JobPlace place, final String stream) throws IOException {
        if (missing.isEmpty()) {
            return;
        }
        final RemoteStream copy = new RemoteStream(target, prefix + stream);
        final Pages added = copy.messages(new RemoteStream(source, stream).lastId(), copy.lastId(), Pages.MAX_COUNT);
        for (List<Reply> message = added.next(); !message.isEmpty(); message = added.next()) {
            final ListedJob job = missing.remove(ListedJob.claimedId(array(message.get(1), 2)));
            if (job != null) {
                target.send(
                        reply -> onUnfinished(job, JobVerdict.of(reply)), request(job, place.at(Pages.id(message))));
            }
        }
        target.drain();
    }

    /** A lack of room is no failure here, because a cluster may evict ended jobs at any time. */
    void trackEnded() throws IOException {
        ended = new Tally();
        final JobPages pages = new JobPages(source, queue.name(), "dead", "done", "canceled");
        while (pages.hasNext()) {
            for (final ListedJob job : pages.next()) {
                if (job.isTracked()) {
                    target.sendUnchecked(reply -> onEnded(reply, tallyOf(job, ended)), request(job, job.position()));
                }
            }
        }
        target.drain();
    }

    private void onEnded(final Reply reply, final Tally tally) throws IOException {
        if (reply instanceof Reply.Failure failure && failure.code().equals(NO_ROOM)) {
            tally.addUntracked(NO_ROOM);
        } else {
            count(JobVerdict.of(target.checked(reply, "XJOBTRACK", name())), tally);
        }
    }

    List<String> summary() {
        final String where = " jobs of " + Server.shown(name());
        final List<String> lines = new ArrayList<>();
        lines.add("tracked: " + unfinished.tracked + " unfinished and " + ended.tracked + " ended" + where);
        unfinished.untrackedByReason.forEach(
                (reason, count) -> lines.add(untracked(count + " unfinished" + where, reason)));
        ended.untrackedByReason.forEach((reason, count) -> lines.add(untracked(count + " ended" + where, reason)));
        if (!unfinished.withoutKey.isEmpty()) {
            lines.add("tracked only by ID, because newer jobs have their keys: these" + where
                    + ", which run too unless you cancel them: " + unfinished.withoutKey.join(", "));
        }
        return lines;
    }

    private static String untracked(final String jobs, final String reason) {
        return "not tracked: " + jobs + ", " + REASONS.getOrDefault(reason, "which are " + reason);
    }
}
