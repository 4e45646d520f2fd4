package io.quorumlog.client;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.WARNING;

import io.quorumlog.codec.resp.Reply;
import org.jspecify.annotations.NullMarked;

/** The setting that makes the cluster refuse other clients' writes to the streams of a state machine or an election. */
@NullMarked
final class StreamProtection {
    private StreamProtection() {}

    static boolean isOn(final StreamLink link, final String stream) {
        final Reply settings = link.call("XINFO", "CONFIG", stream);
        return !ReplyError.of(settings).lacksStream()
                && StreamReplies.map(settings).containsKey("protected");
    }

    /**
     * Runs {@code protect} unless the stream is protected, which those that release 0.10 has stored are not. A failure is only logged,
     * because replicas and candidates work without protection, and the next one tries again.
     */
    static void ensure(final StreamLink link, final String stream, final Runnable protect) {
        try {
            if (!isOn(link, stream)) {
                protect.run();
            }
        } catch (RuntimeException e) {
            // A replica may have only the right to read, and closing an election interrupts its thread.
            final boolean isExpected =
                    e instanceof AccessException || Thread.currentThread().isInterrupted();
            StreamLink.LOG.log(
                    isExpected ? DEBUG : WARNING,
                    "could not protect " + stream + " from other clients' writes: " + e.getMessage());
        }
    }
}
