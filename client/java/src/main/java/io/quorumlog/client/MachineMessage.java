package io.quorumlog.client;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A message of a machine's log. docs/internals/formats.md describes the format. */
@NullMarked
sealed interface MachineMessage {
    String FORMAT = "quorumlog-machine";

    /** Only verdicts and ticks have version 2, so that a library which knows only version 1 can follow a log without them. */
    List<String> VERSIONS = List.of("1", "2");

    /** The fields of the log's first message. */
    List<Object> START = List.of(FORMAT, 1, "kind", "start");

    /** Throws an {@link IllegalStateException} if the message has a newer format, or is malformed. */
    static MachineMessage parse(final StreamMessage message) {
        if (!message.hasFormat(FORMAT, VERSIONS)) {
            return new Foreign();
        }
        return switch (message.text("kind")) {
            case "commands" -> Commands.parse(message);
            case "mark" -> Mark.parse(message);
            case "refusal" -> new Refusal(new CommandId(message.idIn("batch"), (int) message.number("index")));
            case "acceptance" -> new Acceptance(versionIn(message), message.idIn("through"), message.idIn("seen"));
            case "tick" -> new Tick(versionIn(message), message.number("number"));
            default ->
                throw new IllegalStateException(
                        "message " + message.id() + " has the unexpected kind '" + message.text("kind") + "'");
        };
    }

    static boolean isStart(final StreamMessage message) {
        return message.hasFormat(FORMAT, VERSIONS) && message.text("kind").equals("start");
    }

    private static int versionIn(final StreamMessage message) {
        return (int) message.numberOrZero("version");
    }

    private static MachinePosition digestIn(final StreamMessage message) {
        return new MachinePosition(message.idIn("base"), message.number("digest"));
    }

    /** Returns the sender's {@link StateMachine#version}, or 0 if the message has none. */
    default int version() {
        return 0;
    }

    /** Returns the sender's digest at a message that it had shown, or null if the message has none. */
    default @Nullable MachinePosition digest() {
        return null;
    }

    /** A message that replicas write. */
    sealed interface Written extends MachineMessage {
        List<Object> fields();
    }

    /**
     * A batch of commands.
     *
     * @param from the ID of the replica that has proposed them
     * @param number rises with each batch of that replica, so that a repeat can be recognized
     */
    record Commands(String from, long number, int version, MachinePosition digest, List<byte[]> commands)
            implements Written {
        static int sizeOf(final byte[] command) {
            return Integer.BYTES + command.length;
        }

        int size() {
            return commands.stream().mapToInt(Commands::sizeOf).sum();
        }

        @Override
        public List<Object> fields() {
            final ByteBuffer data = ByteBuffer.allocate(size());
            commands.forEach(command -> data.putInt(command.length).put(command));
            final List<Object> fields = new ArrayList<>(List.of(FORMAT, 1, "kind", "commands"));
            fields.addAll(List.of("from", from, "number", number));
            fields.addAll(List.of("base", digest.id(), "digest", digest.digest(), "data", data.array()));
            if (version != 0) {
                fields.addAll(List.of("version", version));
            }
            return fields;
        }

        private static MachineMessage parse(final StreamMessage message) {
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
            if (commands.isEmpty()) {
                return new DigestReport(digestIn(message), message.numberOrZero("dissent") != 0);
            }
            return new Commands(
                    message.text("from"), message.number("number"), versionIn(message), digestIn(message), commands);
        }
    }

    /**
     * A digest without commands, which is stored as an empty batch.
     *
     * @param isDissent whether the sender has diverged there, so that nobody must follow its digest, and nobody may trim
     */
    record DigestReport(MachinePosition position, boolean isDissent) implements Written {
        @Override
        public @Nullable MachinePosition digest() {
            return isDissent ? null : position;
        }

        @Override
        public List<Object> fields() {
            final List<Object> fields = new ArrayList<>(new Commands("report", 0, 0, position, List.of()).fields());
            fields.addAll(List.of("dissent", isDissent ? 1 : 0));
            return fields;
        }
    }

    /**
     * Asks for a snapshot at this message.
     *
     * @param from the ID of the replica that offers to save the snapshot
     * @param after the previous mark; of several marks after the same one, only the first counts
     * @param first the log's first ID before this mark was sent
     */
    record Mark(
            String from,
            StreamId after,
            StreamId first,
            int version,
            @Nullable MachinePosition digest) implements Written {
        @Override
        public List<Object> fields() {
            final List<Object> fields = new ArrayList<>(List.of(FORMAT, 1, "kind", "mark"));
            fields.addAll(List.of("from", from, "after", after, "first", first, "version", version));
            if (digest != null) {
                fields.addAll(List.of("base", digest.id(), "digest", digest.digest()));
            }
            return fields;
        }

        private static MachineMessage parse(final StreamMessage message) {
            if (message.fields().containsKey("adopt")) {
                return new Adoption(message.idIn("adopt"));
            }
            final MachinePosition digest = message.fields().containsKey("digest") ? digestIn(message) : null;
            return new Mark(
                    message.text("from"), message.idIn("after"), message.idIn("first"), versionIn(message), digest);
        }
    }

    /** Makes all replicas load the explicit snapshot at this mark. It is stored as a mark that never counts. */
    record Adoption(StreamId mark) implements Written {
        @Override
        public List<Object> fields() {
            final List<Object> fields =
                    new ArrayList<>(new Mark("adoption", StreamId.NONE, StreamId.NONE, 0, null).fields());
            fields.addAll(List.of("adopt", mark));
            return fields;
        }
    }

    /** The verdict that all replicas skip a command. */
    record Refusal(CommandId command) implements Written {
        @Override
        public List<Object> fields() {
            return List.of(FORMAT, 2, "kind", "refusal", "batch", command.batch(), "index", command.index());
        }
    }

    /**
     * The verdict that all commands up to a batch count, except those that were refused before.
     *
     * @param seen the last message that the sender had read
     */
    record Acceptance(int version, StreamId through, StreamId seen) implements Written {
        @Override
        public List<Object> fields() {
            return List.of(FORMAT, 2, "kind", "acceptance", "version", version, "through", through, "seen", seen);
        }
    }

    /** Asks for {@link StateMachine#tick}. Of several messages with one number, only the first counts. */
    record Tick(int version, long number) implements Written {
        @Override
        public List<Object> fields() {
            return List.of(FORMAT, 2, "kind", "tick", "version", version, "number", number);
        }
    }

    /** A message that no replica has written. */
    record Foreign() implements MachineMessage {}
}
