package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;

/** Copies one stream's messages and counters. Each step can be repeated after a failure. */
record StreamCopy(RemoteStream source, RemoteStream target, int maxCount, IntConsumer onMessages, Findings misfits) {
    /** A refused message must stop the later ones, because a gap can never be filled. */
    void copy(MessageId after, MessageId last) throws IOException {
        Server out = target.server();
        boolean isRedis = out.clusterId == null;
        Pages pages = source.messages(after, last, maxCount);
        Object previous = after;
        AtomicBoolean hasGap = new AtomicBoolean();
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
                Reply id = parts.get(0);
                out.sendUnchecked(reply -> onAdded(id, reply, hasGap), words.toArray());
                previous = parts.get(0);
            }
            if (isRedis) {
                out.write("EXEC");
            }
            onMessages.accept(page.size());
        }
    }

    /** After a message that is too large, the rest is sent only to find the others that are. */
    private void onAdded(Reply id, Reply reply, AtomicBoolean hasGap) throws IOException {
        if (reply instanceof Reply.Failure failure && failure.code().equals("TOOBIG")) {
            hasGap.set(true);
            misfits.add("message " + Server.text(id) + " of stream " + Server.shown(source.key()) + " is too large ("
                    + failure.text() + "); raise that setting, or delete the message");
        } else if (!(hasGap.get()
                && reply instanceof Reply.Failure failure
                && failure.code().equals("CONFLICT"))) {
            target.server().checked(reply, "XADD", target.key());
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

    /**
     * Makes the target equal to the source, and compares all messages.
     *
     * @param requireOwn fails if another client has added to the target, whose messages a new copy would delete
     */
    void finish(RemoteStream.Counters wanted, List<String> foreignGroups, Migration.Step requireOwn)
            throws IOException {
        if (!reconcile(wanted)) {
            requireOwn.run();
            delete(foreignGroups);
            copy(MessageId.ZERO, wanted.lastId());
            if (!reconcile(wanted)) {
                throw new IOException(Migration.changed(source));
            }
        }
    }

    void delete(List<String> foreignGroups) throws IOException {
        if (!foreignGroups.isEmpty()) {
            throw new StreamException("the copy of stream " + Server.shown(source.key()) + " must be deleted, but only "
                    + target.server().name + " has its groups " + Findings.ofNames(foreignGroups)
                    + "; destroy them, or leave the stream out with --match");
        }
        target.server().call("DEL", target.key());
    }

    /** Returns false if only a new copy can help. */
    private boolean reconcile(RemoteStream.Counters wanted) throws IOException {
        Server out = target.server();
        RemoteStream.Counters found = target.counters();
        if (found == null) {
            out.write("XGROUP", "CREATE", target.key(), "", 0, "MKSTREAM");
            out.write("XGROUP", "DESTROY", target.key(), "");
        }
        if ((found != null && found.lastId().isAfter(wanted.lastId())) || !deleteExtraMessages(wanted)) {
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
    private boolean deleteExtraMessages(RemoteStream.Counters wanted) throws IOException {
        MessageId last = wanted.lastId();
        Pages originals = source.messages(MessageId.ZERO, last, maxCount);
        long left = wanted.length();
        List<Reply> original = next(originals, left--);
        // It never trims beyond the source's last ID, where another client may just have added a message.
        MessageId first = original.isEmpty() ? new MessageId(last.ms(), last.sequence() + 1) : Pages.id(original);
        target.server().write("XTRIM", target.key(), "MINID", first);
        Pages copies = target.messages(MessageId.ZERO, last, maxCount);
        for (List<Reply> copy = copies.next(); !copy.isEmpty(); copy = copies.next()) {
            if (copy.equals(original)) {
                original = next(originals, left--);
                onMessages.accept(1);
            } else if (original.isEmpty() || Pages.id(original).isAfter(Pages.id(copy))) {
                target.server().write("XDEL", target.key(), copy.get(0));
            } else {
                return false;
            }
        }
        return original.isEmpty();
    }

    /** A stream that is evicted while it is compared must not look as if its messages had been deleted. */
    private List<Reply> next(Pages originals, long left) throws IOException {
        List<Reply> original = originals.next();
        if (original.isEmpty() && left > 0) {
            throw new IOException(Migration.changed(source));
        }
        return original;
    }
}
