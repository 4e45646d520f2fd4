package io.quorumlog.client;

import org.jspecify.annotations.NullMarked;

/**
 * Names a command in a machine's log.
 *
 * @param index its place in the batch, from 0
 */
@NullMarked
record CommandId(StreamId batch, int index) {
    static CommandId parse(final String text) {
        final int slash = text.indexOf('/');
        try {
            return new CommandId(
                    StreamId.parse(text.substring(0, Math.max(0, slash))),
                    Integer.parseUnsignedInt(text.substring(slash + 1)));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "'" + text
                            + "' does not name a command: copy it from the replica's health or log, such as 1800000000000-0/2",
                    e);
        }
    }

    @Override
    public String toString() {
        return batch + "/" + index;
    }
}
