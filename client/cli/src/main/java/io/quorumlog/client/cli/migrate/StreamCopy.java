package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/** Copies one stream's messages and counters. Each step can be repeated after a failure. */
record StreamCopy(RemoteStream source, RemoteStream target, int maxCount, IntConsumer onMessages) {
    /** A refused message must stop the later ones, because a gap can never be filled. */
    void copy(MessageId after, MessageId last) throws IOException {
        Server out = target.server();
        boolean isRedis = out.clusterId == null;
        Pages pages = source.messages(after, last, maxCount);
        Object previous = after;
        for (List<Reply> page = pages.nextPage(); !page.isEmpty(); page = pages.nextPage()) {
            if (isRedis) {
                if (!previous.equals(after)) {
                    out.drain();
                }
                out.write("MULTI");
            }
            for (Reply message : page) {
                List<Reply> parts = StreamReplies.array(message, 2);
                List<Object> words = new ArrayList<>(
                        isRedis
                                ? List.of("XADD", target.key(), parts.get(0))
                                : List.of("XADD", target.key(), "IFLAST", previous, parts.get(0)));
                words.addAll(StreamReplies.array(parts.get(1), 2));
                out.write(words.toArray());
                previous = parts.get(0);
            }
            if (isRedis) {
                out.write("EXEC");
            }
            onMessages.accept(page.size());
        }
    }

    /** Whether the target has a message that the source lacks. */
    boolean hasExtraMessages(final MessageId last) throws IOException {
        final Pages originals = source.messages(MessageId.ZERO, last, maxCount);
        final Pages copies = target.messages(MessageId.ZERO, last, maxCount);
        List<Reply> copy = copies.next();
        for (List<Reply> original = originals.next();
                !original.isEmpty() && !copy.isEmpty();
                original = originals.next()) {
            copy = copy.equals(original) ? copies.next() : copy;
        }
        return !copy.isEmpty();
    }

    /** Makes the target equal to the source, and compares all messages. */
    void finish(RemoteStream.Counters wanted) throws IOException {
        if (!reconcile(wanted)) {
            target.server().write("DEL", target.key());
            copy(MessageId.ZERO, wanted.lastId());
            if (!reconcile(wanted)) {
                throw new IOException(Migration.changed(source));
            }
        }
    }

    /** Returns false if only a new copy can help. */
    private boolean reconcile(RemoteStream.Counters wanted) throws IOException {
        Server out = target.server();
        RemoteStream.Counters found = target.counters();
        if (found == null) {
            out.write("XGROUP", "CREATE", target.key(), "", 0, "MKSTREAM");
            out.write("XGROUP", "DESTROY", target.key(), "");
        }
        if ((found != null && found.lastId().isAfter(wanted.lastId())) || !deleteExtraMessages(wanted.lastId())) {
            return false;
        }
        if (wanted.equals(target.counters())) {
            return true;
        }
        out.write(
                "XSETID",
                target.key(),
                wanted.lastId(),
                "ENTRIESADDED",
                wanted.added(),
                "MAXDELETEDID",
                wanted.maxDeletedId());
        return wanted.equals(target.counters());
    }

    /** Returns whether the rest is equal. */
    private boolean deleteExtraMessages(MessageId last) throws IOException {
        Pages originals = source.messages(MessageId.ZERO, last, maxCount);
        List<Reply> original = originals.next();
        target.server()
                .write(
                        "XTRIM",
                        target.key(),
                        original.isEmpty() ? "MAXLEN" : "MINID",
                        original.isEmpty() ? 0 : original.get(0));
        Pages copies = target.messages(MessageId.ZERO, last, maxCount);
        for (List<Reply> copy = copies.next(); !copy.isEmpty(); copy = copies.next()) {
            if (copy.equals(original)) {
                original = originals.next();
                onMessages.accept(1);
            } else if (original.isEmpty() || Pages.id(original).isAfter(Pages.id(copy))) {
                target.server().write("XDEL", target.key(), copy.get(0));
            } else {
                return false;
            }
        }
        return original.isEmpty();
    }
}
