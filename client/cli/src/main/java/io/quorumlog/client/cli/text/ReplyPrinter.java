package io.quorumlog.client.cli.text;

import io.quorumlog.client.Entry;
import io.quorumlog.client.Leader;
import io.quorumlog.client.Member;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.PendingJob;
import io.quorumlog.client.streams.StreamInfo;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Prints results. For a script: one line each, fields separated by tabs, nothing that would have to be cut off. For a
 * person: in columns, with words.
 */
public final class ReplyPrinter {
    private final Output out;
    private final boolean forPerson;
    private final Format format;

    /** @param format of results that can have several */
    public ReplyPrinter(Output out, boolean forPerson, Format format) {
        this.out = out;
        this.forPerson = forPerson;
        this.format = format;
    }

    /** This printer in another format; null stands for its own. */
    public ReplyPrinter as(Format other) {
        return other == null ? this : new ReplyPrinter(out, forPerson, other);
    }

    public boolean isForPerson() {
        return forPerson;
    }

    public boolean isJson() {
        return format == Format.JSON;
    }

    public void flush() {
        out.flush();
    }

    /** Has the disk hold what was printed, if it goes to a file. */
    public void force() {
        out.force();
    }

    public void line(String text) {
        out.line(text);
    }

    /** A line that only a person needs. */
    public void hint(String text) {
        if (forPerson) {
            out.line(text);
        }
    }

    public void index(long index) {
        out.line(forPerson ? "index " + index : Long.toString(index));
    }

    public void entry(Entry entry) {
        if (format == Format.RAW) {
            out.bytes(entry.payload());
        } else if (isJson()) {
            out.bytes(JsonLine.entry(entry));
        } else {
            out.text(head(entry)).bytes(PayloadText.escaped(entry.payload()));
        }
        out.endLine();
    }

    private String head(Entry entry) {
        return forPerson
                ? pad(entry.index() + "@" + entry.term(), 12) + Instant.ofEpochMilli(entry.timestampMs()) + "  "
                : entry.index() + "\t";
    }

    /** A message in the global order. The entry gives its place in the log. */
    public void message(Entry entry, byte[] stream, Message message) {
        if (isJson()) {
            out.bytes(JsonLine.message(entry, stream, message)).endLine();
            return;
        }
        if (format != Format.RAW) {
            out.text(head(entry)).text(escaped(stream)).text(forPerson ? "  " : "\t");
        }
        message(message);
    }

    public void message(Message message) {
        message(message.id().toString(), message);
    }

    private void message(String head, Message message) {
        List<byte[]> fields = message.fields();
        if (isJson()) {
            out.bytes(JsonLine.message(message));
        } else if (format == Format.RAW) {
            for (int i = 1; i < fields.size(); i += 2) {
                out.text(i == 1 ? "" : "\t").bytes(fields.get(i));
            }
        } else {
            out.text(head);
            for (int i = 0; i < fields.size(); i++) {
                out.text(!forPerson ? "\t" : i % 2 == 0 ? "  " : "=");
                if (i % 2 == 0) {
                    out.text(escaped(fields.get(i)));
                } else {
                    out.bytes(PayloadText.escaped(fields.get(i)));
                }
            }
        }
        out.endLine();
    }

    /** Only a person gets the remark. */
    public void stream(byte[] name, StreamInfo info, String remark, boolean isFirst) {
        if (isJson()) {
            out.bytes(JsonLine.stream(name, info)).endLine();
        } else if (forPerson) {
            if (isFirst) {
                out.line(pad("stream", 32) + pad("length", 12) + "last ID");
            }
            out.line(pad(escaped(name), 32) + pad(Long.toString(info.length()), 12) + info.lastId() + remark);
        } else {
            out.line(escaped(name) + "\t" + info.length() + "\t" + info.lastId());
        }
    }

    /** @param oldest null if no message is pending. */
    public void group(byte[] stream, GroupReader.Group group, GroupReader.Pending oldest, boolean isFirst) {
        if (isJson()) {
            out.bytes(JsonLine.group(stream, group, oldest)).endLine();
        } else if (forPerson) {
            if (isFirst) {
                out.line(groupColumns("stream", "group", "consumers", "pending", "lag") + "oldest pending");
            }
            String columns = groupColumns(
                    escaped(stream), escaped(group.name()), group.consumers(), group.pending(), group.lag());
            out.line(oldest == null ? columns.stripTrailing() : columns + inWords(oldest));
        } else {
            String ofOldest = oldest == null
                    ? tabbed("", "", "", "")
                    : tabbed(oldest.id(), escaped(oldest.consumer()), oldest.idleMs(), oldest.deliveries());
            out.line(tabbed(
                    escaped(stream),
                    escaped(group.name()),
                    group.consumers(),
                    group.pending(),
                    group.lag(),
                    group.lastDeliveredId(),
                    ofOldest));
        }
    }

    private static String groupColumns(String stream, String group, Object consumers, Object pending, Object lag) {
        return pad(stream, 20) + pad(group, 16) + pad("" + consumers, 11) + pad("" + pending, 9) + pad("" + lag, 10);
    }

    private static String inWords(GroupReader.Pending pending) {
        return pending.id()
                + (pending.idleMs() < 0
                        ? " without a consumer"
                        : " with " + escaped(pending.consumer()) + ", idle for " + duration(pending.idleMs()))
                + (pending.deliveries() > 1 ? ", delivered " + pending.deliveries() + " times" : "");
    }

    public void consumer(GroupReader.Consumer consumer, boolean isFirst) {
        String name = escaped(consumer.name());
        if (isJson()) {
            out.bytes(JsonLine.consumer(consumer)).endLine();
        } else if (forPerson) {
            if (isFirst) {
                out.line(pad("consumer", 32) + pad("pending", 9) + "idle");
            }
            out.line(pad(name, 32) + pad(Long.toString(consumer.pending()), 9) + duration(consumer.idleMs()));
        } else {
            out.line(tabbed(name, consumer.pending(), consumer.idleMs()));
        }
    }

    /** The message is null if it was deleted. */
    public void pending(PendingJob job, Message message) {
        final GroupReader.Pending pending = job.pending();
        if (isJson()) {
            out.bytes(JsonLine.pending(pending, message)).endLine();
            return;
        }
        String head = forPerson
                ? inWords(pending) + stateInWords(job) + (message == null ? " (deleted)" : "")
                : tabbed(pending.id(), escaped(pending.consumer()), pending.idleMs(), pending.deliveries());
        message(head, message == null ? new Message(pending.id(), List.of()) : message);
    }

    private static String stateInWords(final PendingJob job) {
        final String next =
                job.nextAttemptMs() == 0 ? "" : ", next attempt at " + Instant.ofEpochMilli(job.nextAttemptMs());
        return job.isInFlight() ? "" : " (" + job.state() + next + ")";
    }

    /** Either form of the reply to XPENDING. */
    public void pending(Reply reply) {
        List<Reply> values = StreamReplies.array(reply, 0);
        if (!isJson()) {
            if (!values.isEmpty() && values.get(0) instanceof Reply.Array) {
                hint("ID\tconsumer\tidle ms\tdeliveries");
            }
            reply(reply);
        } else if (!values.isEmpty() && values.get(0) instanceof Reply.Number) {
            out.bytes(JsonLine.pendingSummary(StreamReplies.array(reply, 4))).endLine();
        } else {
            values.forEach(value ->
                    out.bytes(JsonLine.pending(GroupReader.Pending.of(value))).endLine());
        }
    }

    public static String duration(long ms) {
        long seconds = ms / 1000;
        return seconds < 120 ? seconds + " s" : seconds < 7200 ? seconds / 60 + " min" : seconds / 3600 + " h";
    }

    private static String tabbed(Object... fields) {
        return Arrays.stream(fields).map(String::valueOf).collect(Collectors.joining("\t"));
    }

    public void noEntries() {
        none("entries");
    }

    /** Tells a person that the result is empty. */
    public void none(String what) {
        if (forPerson && !isJson()) {
            out.line("(no " + what + ")");
        }
    }

    public void status(Map<String, String> status) {
        out.bytes(JsonLine.status(status)).endLine();
    }

    public void leader(Leader leader) {
        out.line(
                forPerson
                        ? "member " + leader.id() + " is the leader, at " + leader.clientAddress()
                        : leader.id() + "\t" + leader.clientAddress());
    }

    /** What LEVEL answers: the level and the highest that is possible now, or the index of the entry that raises it. */
    public void level(Reply reply) {
        if (reply instanceof Reply.Number raised) {
            index(raised.value());
        } else if (forPerson
                && reply instanceof Reply.Array levels
                && levels.values().size() == 2) {
            out.line("level " + onOneLine(levels.values().get(0)) + "; all connected members support "
                    + onOneLine(levels.values().get(1)));
        } else {
            out.line(onOneLine(reply));
        }
    }

    public void members(List<Member> members) {
        if (isJson()) {
            members.forEach(member -> out.bytes(JsonLine.member(member)).endLine());
            return;
        }
        if (forPerson) {
            out.line(pad("id", 7) + pad("peers", 24) + pad("clients", 24) + "role");
        }
        for (Member member : members) {
            String id = Integer.toString(member.id());
            out.line(
                    forPerson
                            ? pad(id, 7)
                                    + pad(member.peerAddress(), 24)
                                    + pad(member.clientAddress(), 24)
                                    + member.role()
                            : String.join("\t", id, member.peerAddress(), member.clientAddress(), member.role()));
        }
    }

    /** The lines of STATUS or HELP. */
    public void text(Reply.Bulk text) {
        for (String line : text.text().split("\r?\n")) {
            out.bytes(PayloadText.escaped(line.getBytes(StandardCharsets.UTF_8)))
                    .endLine();
        }
    }

    /** Any other reply but an error: an array's values a line each, arrays in it on one line, separated by tabs. */
    public void reply(Reply reply) {
        if (reply instanceof Reply.Array array) {
            for (Reply value : array.values()) {
                out.line(onOneLine(value));
            }
            if (forPerson && array.values().isEmpty()) {
                out.line("(none)");
            }
        } else {
            out.line(onOneLine(reply));
        }
    }

    public static String onOneLine(Reply reply) {
        if (reply instanceof Reply.Simple simple) {
            return escaped(simple.text().getBytes(StandardCharsets.UTF_8));
        }
        if (reply instanceof Reply.Number number) {
            return Long.toString(number.value());
        }
        if (reply instanceof Reply.Bulk bulk) {
            return escaped(bulk.bytes());
        }
        if (reply instanceof Reply.Array array) {
            return array.values().stream().map(ReplyPrinter::onOneLine).collect(Collectors.joining("\t"));
        }
        if (reply instanceof Reply.Failure failure) {
            return "-" + escaped(failure.text().getBytes(StandardCharsets.UTF_8));
        }
        return "(none)";
    }

    public static String escaped(byte[] bytes) {
        return PayloadText.withoutLayoutControls(new String(PayloadText.escaped(bytes), StandardCharsets.UTF_8));
    }

    private static String pad(String text, int width) {
        return text.length() < width ? text + " ".repeat(width - text.length()) : text + " ";
    }
}
