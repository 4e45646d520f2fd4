package io.quorumlog.jobs;

import io.quorumlog.codec.resp.Reply;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Pipelines the reads that the current thread is about to make one by one, so that many queues take no more round trips than one. */
final class ReadAhead {
    private final Link link;

    @SuppressWarnings("ThreadLocalUsage") // Each client has its own replies, and clear() removes them.
    private final ThreadLocal<Map<List<Object>, Reply>> replies = ThreadLocal.withInitial(HashMap::new);

    ReadAhead(final Link link) {
        this.link = link;
    }

    void fetch(final List<List<Object>> commands) {
        final Iterator<Reply> fetched = link.callAll(commands).iterator();
        commands.forEach(command -> replies.get().put(command, fetched.next()));
    }

    Reply call(final Object... command) {
        final Reply reply = replies.get().get(List.of(command));
        return reply == null ? link.call(command) : Replies.checked(reply);
    }

    /** Forgets the replies about a queue that is about to change. */
    void forget(final String queue) {
        final String scheduled = NewJob.scheduledStream(queue);
        replies.get().keySet().removeIf(command -> command.contains(queue) || command.contains(scheduled));
    }

    void clear() {
        replies.remove();
    }
}
