package io.quorumlog.jobs.internal.producer;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.NewJob;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Makes one attempt for several sends to one stream, in one request. Thread-safe. */
final class SendPipeline {
    private static final Reply TOO_LATE = new Reply.Failure("TRYAGAIN no leader was found while a repeat was safe");

    private final Link link;
    private final QueueSetup setup;
    private final ProducerNames names;

    SendPipeline(final Link link, final QueueSetup setup, final ProducerNames names) {
        this.link = link;
        this.setup = setup;
        this.names = names;
    }

    /** Returns a reply for each send, which may be an error. If it throws a {@link JobsException}, no job was sent. */
    List<Reply> attempt(final List<Send> sends) {
        final NewJob first = sends.get(0).job;
        final QueueSetup.Settings settings = setup.checked(first.queue(), first.isSentToSchedule());
        final List<Send> safe = new ArrayList<>(sends);
        safe.removeIf(send -> !send.isSafeToSend(link));
        final Map<Send, Reply> replies = safe.isEmpty() ? Map.of() : exchange(safe, settings);
        return sends.stream().map(send -> replies.getOrDefault(send, TOO_LATE)).toList();
    }

    private Map<Send, Reply> exchange(final List<Send> sends, final QueueSetup.Settings settings) {
        final ProducerNames.Name name = names.take();
        final List<List<Object>> commands = new ArrayList<>();
        for (final Send send : sends) {
            // The name falls short only if the setting has just been lowered.
            commands.add(send.command(commands.size() < settings.idmpMaxSize() ? name : new ProducerNames.Name()));
        }
        final long sentNs = link.nowNs();
        final Map<Send, Reply> repliesBySend = new HashMap<>();
        boolean hasLostReply = false;
        try {
            final List<Reply> replies = link.pipeline(commands);
            for (int i = 0; i < sends.size(); i++) {
                repliesBySend.put(sends.get(i), replies.get(i));
                if (replies.get(i) instanceof Reply.Failure failure && Errors.isUncertain(Errors.of(failure.text()))) {
                    hasLostReply = true;
                    sends.get(i).onLostReply(commands.get(i), sentNs, settings.idmpDuration());
                }
            }
            return repliesBySend;
        } finally {
            if (!hasLostReply) {
                names.put(name);
            }
        }
    }
}
