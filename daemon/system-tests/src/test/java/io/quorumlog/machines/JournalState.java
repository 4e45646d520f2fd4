package io.quorumlog.machines;

import io.quorumlog.machines.Operation.OperationId;

/** Identifies a sequence of commands by its length, and by a checksum that depends on their order. */
record JournalState(int length, long checksum) {
    static final JournalState EMPTY = new JournalState(0, 0);

    static JournalState parse(String text) {
        String[] parts = text.split("/", -1);
        return new JournalState(Integer.parseInt(parts[0]), Long.parseLong(parts[1]));
    }

    JournalState after(OperationId command) {
        return new JournalState(
                length + 1, checksum * 1_000_003 + command.toString().hashCode());
    }

    @Override
    public String toString() {
        return length + "/" + checksum;
    }
}
