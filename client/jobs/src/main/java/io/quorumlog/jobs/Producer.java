package io.quorumlog.jobs;

import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/** Adds each job once, under one of a few IDMP producer names. Thread-safe. */
final class Producer {
    private static final long BATCH_BYTES = 256 * 1024;

    /** It serves one call at a time, so the stream remembers all IDs that the call may repeat. */
    private static final class Name {
        final String text = UUID.randomUUID().toString();
        long lastId;
    }

    private final Link link;
    private final QueueSetup setup;
    private final Deque<Name> freeNames = new ConcurrentLinkedDeque<>();

    Producer(final Link link, final QueueSetup setup) {
        this.link = link;
        this.setup = setup;
    }

    /** The jobs all go to one stream. Only a single job can have a deduplication ID. */
    List<String> send(final List<NewJob> jobs, final @Nullable String deduplicationId) {
        final List<String> ids = new ArrayList<>();
        while (ids.size() < jobs.size()) {
            final Batch batch = new Batch(jobs.subList(ids.size(), jobs.size()), deduplicationId);
            try {
                ids.addAll(link.retry(batch::attempt, batch::mayRepeat));
            } catch (JobsException e) {
                throw new SendException(e, ids, batch.isUncertain ? batch.commands.size() : 0);
            } finally {
                // A silent node may run the old request later, and the stream must then still know its IDs.
                if (!batch.isUncertain) {
                    freeNames.push(batch.name);
                }
            }
        }
        return ids;
    }

    private final class Batch {
        final Name name = Objects.requireNonNullElseGet(freeNames.poll(), Name::new);
        final List<List<Object>> commands = new ArrayList<>();
        boolean isUncertain;

        private final List<NewJob> unsent;
        private final @Nullable String deduplicationId;
        private Duration remembered = Duration.ZERO;
        private long firstSentNs;

        Batch(final List<NewJob> unsent, final @Nullable String deduplicationId) {
            this.unsent = unsent;
            this.deduplicationId = deduplicationId;
        }

        List<String> attempt() {
            final NewJob first = unsent.get(0);
            if (commands.isEmpty()) {
                choose(setup.checked(first.queue(), first.time() != null));
            }
            firstSentNs = isUncertain ? firstSentNs : System.nanoTime();
            final List<Reply> replies = commands.size() == 1 ? link.pipeline(commands) : link.transaction(commands);
            if (replies.get(0) instanceof Reply.Nothing) {
                throw QueueSetup.missing(first.stream(), first.queue());
            }
            return replies.stream().map(Replies::text).toList();
        }

        private void choose(final QueueSetup.Settings settings) {
            remembered = settings.idmpDuration();
            long bytes = 0;
            for (final NewJob job : unsent) {
                bytes += job.bytes();
                if (!commands.isEmpty() && (bytes > BATCH_BYTES || commands.size() >= settings.idmpMaxSize())) {
                    return;
                }
                commands.add(command(job));
            }
        }

        private List<Object> command(final NewJob job) {
            if (deduplicationId != null) {
                // As a producer of its own, a deduplication ID is not displaced by other jobs.
                return job.command("IDMP", "once:" + deduplicationId, 1);
            }
            name.lastId++;
            return job.command("IDMP", name.text, name.lastId);
        }

        boolean mayRepeat(final JobsException failure) {
            isUncertain |= failure.isUncertain() && !commands.isEmpty();
            return !isUncertain || Link.since(firstSentNs).compareTo(remembered.minus(link.longestAttempt())) < 0;
        }
    }
}
