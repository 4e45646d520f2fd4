package io.quorumlog.client.cli;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;

import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.stream.StreamWrites;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Keywords;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Points out what a valid command probably does not mean. Only a person is asked, so that scripts keep working. */
@NullMarked
final class Slips {
    private final Session session;

    /** A script may add a million messages with the same field. */
    private boolean hasWarnedOfField;

    Slips(final Session session) {
        this.session = session;
    }

    /** @throws CommandFailure if the person does not want the command to be sent. */
    void check(final List<byte[]> typed) {
        checkFields(typed);
        for (final int position : DurationArguments.inMilliseconds(typed)) {
            final String text = Keywords.at(typed, position);
            if (text.matches("[1-9][0-9]{0,2}")) {
                warn("the duration " + text + " means " + text + " ms; write " + text
                        + "ms if that is intended, or another unit, as in " + text + "s or " + text + "d");
                if (Words.command(typed).equals("pexpire")
                        || Keywords.at(typed, position - 1).equals("maxage")) {
                    confirm("Remove the messages of '" + escaped(typed.get(1)) + "' after " + text + " ms?");
                }
            }
        }
        if (Words.command(typed).equals("xgroup") && Keywords.at(typed, 1).equals("policy") && typed.size() > 4) {
            checkPolicy(typed);
        }
    }

    void checkFields(final List<byte[]> typed) {
        if (hasWarnedOfField
                || !Words.command(typed).equals(StreamWrites.XADD)
                || typed.stream().noneMatch(Words::looksLikeOption)) {
            return;
        }
        final int id = Keywords.positions(typed).stream().reduce(typed.size(), (first, later) -> later);
        for (int field = id + 1; field < typed.size() - 1 && !hasWarnedOfField; field += 2) {
            if (Words.looksLikeOption(typed.get(field))) {
                hasWarnedOfField = true;
                warn("xadd has no option " + escaped(typed.get(field))
                        + ", and stores a field with this name; to delay a job, see help queue create");
            }
        }
    }

    private void checkPolicy(final List<byte[]> typed) {
        // An error, such as for a missing group or right, must not keep the command from running.
        if (!(session.client()
                        .command(StreamReplies.words(
                                "XINFO", "CONFIG", session.payload(typed.get(2)), session.payload(typed.get(3))))
                instanceof Reply.Array current)) {
            return;
        }
        final List<String> named = Keywords.positions(typed).stream()
                .map(at -> Keywords.at(typed, at))
                .toList();
        final GroupReader.Policy policy = GroupReader.Policy.of(current);
        final List<Object> options = policy.options();
        final List<String> removed = new ArrayList<>();
        for (int i = 0; i + 1 < options.size(); i += 2) {
            final String option = options.get(i).toString();
            final boolean isImplied = option.equals("MAXPENDING")
                    && named.contains("orderby")
                    && policy.maxPending() == GroupReader.Policy.ORDERED_PENDING;
            if (!isImplied && !named.contains(option.toLowerCase(Locale.ROOT))) {
                removed.add(option + " "
                        + (options.get(i + 1) instanceof byte[] name ? escaped(name) : options.get(i + 1)));
            }
        }
        if (policy.isUnordered() && !named.contains("unordered")) {
            removed.add("UNORDERED");
        }
        if (!removed.isEmpty()) {
            warn("a policy replaces the whole earlier one, so this removes " + String.join(", ", removed)
                    + "; queue create changes only what you name");
            if (!named.contains("off")) {
                confirm("Replace the policy?");
            }
        }
    }

    private void warn(final String text) {
        session.errors().line("warning: " + text);
    }

    private void confirm(final String question) {
        if (session.confirmation().isPossible() && !session.confirmation().ask(question)) {
            throw new CommandFailure("nothing was sent");
        }
    }
}
