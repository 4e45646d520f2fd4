package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.codec.text.RuleText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds recurring jobs that run on the source, but that the target would hold as errors because of its feature level. */
final class NewerRules {
    private NewerRules() {}

    static Optional<RuleText> findFirst(
            final RemoteStream source, final List<Reply> settings, final Server target, final int maxCount)
            throws IOException {
        final boolean lowersLevel = target.clusterId != null
                && target.figure("level") < Level.VERSION_0_8
                && source.server().figure("level") >= Level.VERSION_0_8;
        if (!lowersLevel || StreamReplies.optional(settings, "replaceby") == null) {
            return Optional.empty();
        }
        final Reply timeField = StreamReplies.optional(settings, "schedule-field");
        final Pages messages = source.messages(MessageId.ZERO, new MessageId(-1, -1), maxCount);
        for (List<Reply> message = messages.next(); !message.isEmpty(); message = messages.next()) {
            final Optional<RuleText> rule = findIn(StreamReplies.array(message.get(1), 2), timeField);
            if (rule.isPresent()) {
                return rule;
            }
        }
        return Optional.empty();
    }

    /** A suspended schedule names no time field, so any field can hold the rule. */
    private static Optional<RuleText> findIn(final List<Reply> fields, final @Nullable Reply timeField) {
        for (int at = 0; at + 1 < fields.size(); at += 2) {
            final String value = Server.text(fields.get(at + 1)).strip();
            if ((timeField == null || timeField.equals(fields.get(at))) && RuleText.isMeant(value)) {
                final RuleText rule = RuleText.of(value);
                if (rule.partOfLevel10().isPresent()) {
                    return Optional.of(rule);
                }
            }
        }
        return Optional.empty();
    }
}
