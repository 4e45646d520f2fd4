package io.quorumlog.jobs.internal.producer;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.setup.Remedies;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.NewJob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Adds each job once, under one of a few IDMP producer names. Thread-safe. */
public final class Producer {
    private static final long BATCH_BYTES = 256 * 1024;

    private final Link link;
    private final QueueSetup setup;
    private final ProducerNames names = new ProducerNames();
    private final SharedSends shared;

    public Producer(final Link link, final QueueSetup setup) {
        this.link = link;
        this.setup = setup;
        shared = new SharedSends(link, setup, names);
    }

    /** The jobs all go to one stream. Only a single job can have a deduplication ID. */
    public List<Receipt> send(final List<NewJob> jobs, final @Nullable String deduplicationId) {
        return jobs.size() == 1 ? List.of(sendOne(new Send(jobs.get(0), deduplicationId))) : sendBatches(jobs);
    }

    private Receipt sendOne(final Send send) {
        try {
            return link.retry(() -> Receipt.of(send.job, shared.attempt(send)), failure -> send.isSafeToSend(link));
        } catch (JobsException e) {
            throw Errors.ofSend(Remedies.explain(e, send.job), List.of(), send.isUncertain() ? 1 : 0);
        }
    }

    private List<Receipt> sendBatches(final List<NewJob> jobs) {
        final List<Receipt> receipts = new ArrayList<>();
        while (receipts.size() < jobs.size()) {
            final Batch batch = new Batch(jobs.subList(receipts.size(), jobs.size()));
            try {
                receipts.addAll(link.retry(batch::attempt, batch::mayRepeat));
            } catch (JobsException e) {
                throw Errors.ofSend(
                        Remedies.explain(e, jobs.get(0)),
                        Receipt.ids(receipts),
                        batch.isUncertain ? batch.commands.size() : 0);
            } finally {
                if (!batch.isUncertain) {
                    names.put(batch.name);
                }
            }
        }
        return receipts;
    }

    /** As many jobs of sendAll or submitAll as fit into one transaction. */
    private final class Batch {
        final ProducerNames.Name name = names.take();
        final List<List<Object>> commands = new ArrayList<>();
        boolean isUncertain;

        private final List<NewJob> unsent;
        private Duration remembered = Duration.ZERO;
        private long firstSentNs;

        Batch(final List<NewJob> unsent) {
            this.unsent = unsent;
        }

        List<Receipt> attempt() {
            final NewJob first = unsent.get(0);
            if (commands.isEmpty()) {
                choose(setup.checked(first.queue(), first.isSentToSchedule()));
            }
            firstSentNs = isUncertain ? firstSentNs : link.nowNs();
            final List<Reply> replies = commands.size() == 1 ? link.pipeline(commands) : link.transaction(commands);
            return IntStream.range(0, commands.size())
                    .mapToObj(i -> Receipt.of(unsent.get(i), replies.get(i)))
                    .toList();
        }

        private void choose(final QueueSetup.Settings settings) {
            remembered = settings.idmpDuration();
            long bytes = 0;
            for (final NewJob job : unsent) {
                bytes += job.bytes();
                if (!commands.isEmpty() && (bytes > BATCH_BYTES || commands.size() >= settings.idmpMaxSize())) {
                    return;
                }
                commands.add(name.command(job));
            }
        }

        boolean mayRepeat(final JobsException failure) {
            isUncertain |= Errors.isUncertain(failure) && !commands.isEmpty();
            return !isUncertain || link.isRepeatSafe(firstSentNs, remembered);
        }
    }
}
