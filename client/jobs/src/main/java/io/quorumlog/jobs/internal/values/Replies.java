package io.quorumlog.jobs.internal.values;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobsException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Takes replies apart. Each method throws a {@link JobsException} for an error. */
public final class Replies {
    private Replies() {}

    public static Reply checked(final Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            throw Errors.of(failure.text());
        }
        return reply;
    }

    /** Empty for a null reply. */
    public static List<Reply> list(final Reply reply) {
        return checked(reply) instanceof Reply.Array array ? array.values() : List.of();
    }

    /** Empty for a null reply, or a missing one. */
    public static String text(final @Nullable Reply reply) {
        if (reply instanceof Reply.Number number) {
            return Long.toString(number.value());
        }
        return reply != null && checked(reply) instanceof Reply.Bulk bulk ? bulk.text() : "";
    }

    /** 0 for a null reply, or a missing one. */
    public static long number(final @Nullable Reply reply) {
        return reply != null && checked(reply) instanceof Reply.Number number ? number.value() : 0;
    }

    public static Map<String, Reply> map(final Reply reply) {
        final List<Reply> words = list(reply);
        final Map<String, Reply> map = new LinkedHashMap<>();
        for (int i = 0; i + 1 < words.size(); i += 2) {
            map.put(text(words.get(i)), words.get(i + 1));
        }
        return map;
    }
}
