package io.quorumlog.client.cli.stream;

import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.text.Keywords;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.GroupName;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamSettings;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Warns of TRIMACKED where it removes what requeue needs: the originals in a stream with several groups, or the dead letters. */
@NullMarked
public final class RetentionWarning {
    private RetentionWarning() {}

    /** To be called when a command has succeeded. */
    static void after(final List<byte[]> words, final Session session) {
        if (Words.command(words).equals("xgroup")
                && Keywords.at(words, 1).matches("create|policy")
                && words.size() > 2) {
            check(words.get(2), session);
        } else if (Words.command(words).equals("xcfgset")
                && Keywords.positions(words).stream()
                        .anyMatch(at -> Keywords.at(words, at).equals("trimacked"))) {
            check(words.get(1), session);
        }
    }

    public static void check(final byte[] stream, final Session session) {
        try {
            final GroupReader reader = new GroupReader(session.client(), stream);
            final List<GroupReader.Group> groups =
                    StreamSettings.of(session.client(), stream).trimsAcknowledged() ? reader.groups() : null;
            final String name = ReplyPrinter.escaped(stream);
            if (groups != null && groups.stream().anyMatch(group -> GroupName.isOnDead(group.name()))) {
                session.errors()
                        .line("warning: TRIMACKED deletes the dead letters of '" + name + "' once they are handled,"
                                + " so workers that handle dead jobs refuse to start; to turn it off, use: xcfgset "
                                + name + " trimacked off");
            }
            if (groups != null
                    && groups.size() > 1
                    && groups.stream()
                            .anyMatch(group -> reader.policy(group.name()).deadLetters() != null)) {
                session.errors()
                        .line("warning: '" + name
                                + "' has several groups, and TRIMACKED removes the originals of its dead letters,"
                                + " so requeue can't return one to its group alone; to keep them for a week, use: xcfgset "
                                + name + " trimacked off maxage 7d");
            }
        } catch (StreamException | QuorumLogException ignored) {
            // The change has been made, so a failed check must not fail its command.
        }
    }
}
