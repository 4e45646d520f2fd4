package io.quorumlog.client.cli.stream;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;
import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.optional;

import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.JobVerdict;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Prints the replies to the commands for tracked jobs. Scripts get the values as they are, and a person gets words. */
@NullMarked
final class JobReplies {
    /** By the code in the reply to XJOBADD. */
    private static final List<String> SUBMISSIONS = List.of("duplicate of", "added as", "replaced");

    private JobReplies() {}

    static void submission(final byte[] key, final Reply reply, final ReplyPrinter printer) {
        if (!printer.isForPerson()) {
            printer.reply(reply);
            return;
        }
        final List<Reply> parts = array(reply, 2);
        final String effect = SUBMISSIONS.get((int) number(parts.get(0)));
        printer.line(effect + " job " + ReplyPrinter.onOneLine(parts.get(1)) + ":" + escaped(key));
    }

    static void verdict(final String pastTense, final Reply reply, final ReplyPrinter printer) {
        if (!printer.isForPerson()) {
            printer.reply(reply);
            return;
        }
        final JobVerdict verdict = JobVerdict.of(reply);
        printer.line(
                verdict.isChanged()
                        ? pastTense + "; it was " + verdict.detail()
                        : "not " + pastTense + ", because " + verdict.reason());
    }

    static void page(final Reply reply, final ReplyPrinter printer) {
        final List<Reply> parts = array(reply, 2);
        printer.line((printer.isForPerson() ? "next cursor: " : "") + ReplyPrinter.onOneLine(parts.get(0)));
        records(parts.get(1), printer);
    }

    static void records(final Reply reply, final ReplyPrinter printer) {
        if (printer.isForPerson()) {
            array(reply, 0).forEach(record -> describe(record, printer));
        } else {
            printer.reply(reply);
        }
    }

    private static void describe(final Reply record, final ReplyPrinter printer) {
        final List<Reply> map = array(record, 0);
        final List<String> values = new ArrayList<>();
        for (int at = 0; at + 1 < map.size(); at += 2) {
            final String name = ReplyPrinter.onOneLine(map.get(at));
            if (!name.equals("message")) {
                values.add(name + "=" + ReplyPrinter.onOneLine(map.get(at + 1)));
            }
        }
        printer.line(String.join("  ", values));
        if (optional(map, "message") != null) {
            printer.message(new JobRecord(record).message());
        }
    }
}
