package io.quorumlog.client.streams;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Sends one read for each of many items, in few round trips. */
public final class Pipelines {
    private Pipelines() {}

    /** Returns the replies in the order of the items. */
    public static <T> List<Reply> ask(
            final QuorumLogClient client, final List<T> items, final Function<T, byte[][]> command) {
        final List<Reply> replies = new ArrayList<>();
        while (replies.size() < items.size()) {
            final int end = Math.min(items.size(), replies.size() + QuorumLogClient.MAX_BATCH_ENTRIES);
            final List<T> page = items.subList(replies.size(), end);
            replies.addAll(client.commands(page.stream().map(command).toList()));
        }
        return replies;
    }
}
