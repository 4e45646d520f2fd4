package io.quorumlog.client;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A message of a machine's log. docs/internals/state-machines.md describes the format. */
@NullMarked
sealed interface MachineMessage {
    String FORMAT = "quorumlog-machine";

    /** The fields of the log's first message. */
    List<Object> START = List.of(FORMAT, 1, "kind", "start");

    /** Throws an {@link IllegalStateException} if the message has a newer format, or is malformed. */
    static MachineMessage parse(final StreamMessage message) {
        if (!message.hasFormat(FORMAT)) {
            return new Foreign();
        }
        return switch (message.text("kind")) {
            case "commands" -> Commands.parse(message);
            case "mark" -> new Mark(message.text("from"), message.idIn("after"), message.idIn("first"));
            default ->
                throw new IllegalStateException(
                        "message " + message.id() + " has the unexpected kind '" + message.text("kind") + "'");
        };
    }

    static boolean isStart(final StreamMessage message) {
        return message.hasFormat(FORMAT) && message.text("kind").equals("start");
    }

    /**
     * A batch of commands.
     *
     * @param from the ID of the replica that has proposed them
     * @param number rises with each batch of that replica, so that a repeat can be recognized
     * @param base how far that replica had applied the log
     */
    record Commands(String from, long number, MachinePosition base, List<byte[]> commands) implements MachineMessage {
        static int sizeOf(final byte[] command) {
            return Integer.BYTES + command.length;
        }

        int size() {
            return commands.stream().mapToInt(Commands::sizeOf).sum();
        }

        List<Object> fields() {
            final ByteBuffer data = ByteBuffer.allocate(size());
            commands.forEach(command -> data.putInt(command.length).put(command));
            final List<Object> fields = new ArrayList<>(List.of(FORMAT, 1, "kind", "commands"));
            fields.addAll(List.of("from", from, "number", number));
            fields.addAll(List.of("base", base.id(), "digest", base.digest(), "data", data.array()));
            return fields;
        }

        private static Commands parse(final StreamMessage message) {
            final List<byte[]> commands = new ArrayList<>();
            final ByteBuffer data = ByteBuffer.wrap(message.bytes("data"));
            while (data.hasRemaining()) {
                final int length = data.remaining() < Integer.BYTES ? -1 : data.getInt();
                if (length < 0 || length > data.remaining()) {
                    throw new IllegalStateException("message " + message.id() + " is malformed: a command is cut off");
                }
                final byte[] command = new byte[length];
                data.get(command);
                commands.add(command);
            }
            final MachinePosition base = new MachinePosition(message.idIn("base"), message.number("digest"));
            return new Commands(message.text("from"), message.number("number"), base, commands);
        }
    }

    /**
     * Asks for a snapshot at this message.
     *
     * @param from the ID of the replica that offers to save the snapshot
     * @param after the previous mark; of several marks after the same one, only the first counts
     * @param first the log's first ID before this mark was sent
     */
    record Mark(String from, StreamId after, StreamId first) implements MachineMessage {
        List<Object> fields() {
            return List.of(FORMAT, 1, "kind", "mark", "from", from, "after", after, "first", first);
        }
    }

    /** A message that no replica has written. */
    record Foreign() implements MachineMessage {}
}
