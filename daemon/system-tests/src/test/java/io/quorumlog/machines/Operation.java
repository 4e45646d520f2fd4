package io.quorumlog.machines;

/**
 * One call of the library. The times come from {@link System#nanoTime}, which on Linux is the same clock in all processes.
 * They are taken before and after the call, so a pause only widens the interval in which it took effect.
 *
 * @param id unique in a history
 * @param token the token of the lease that the call used, or {@link #UNFENCED}
 * @param state the state that a read returned, or that a proposal produced
 */
record Operation(OperationId id, Kind kind, long token, long startNs, long endNs, Outcome outcome, JournalState state) {
    static final long UNFENCED = 0;

    enum Kind {
        PROPOSE,
        /** A proposal for which every version throws. */
        FAIL,
        /** A proposal for which only the old version throws. */
        DISPUTE,
        READ,
        READ_LOCAL,
        /** A call of {@code Lease.add}. */
        ADD,
        /** A call of {@code Lease.isHeld} that returned true. */
        HOLD
    }

    enum Outcome {
        ACKNOWLEDGED,
        /** The call threw {@code UncertainException}, or its result has not arrived. */
        UNCERTAIN,
        LEASE_LOST,
        /** The call threw {@code CommandFailedException}. */
        FAILED,
        /** The call threw another {@code QuorumLogException}. */
        REFUSED
    }

    /** Each thread numbers its calls in the order in which it makes them. */
    record OperationId(int process, int thread, int number) {
        static OperationId parse(String text) {
            String[] parts = text.split("\\.", -1);
            return new OperationId(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
        }

        @Override
        public String toString() {
            return process + "." + thread + "." + number;
        }
    }

    static Operation started(OperationId id, Kind kind, long token, long startNs) {
        return new Operation(id, kind, token, startNs, Long.MAX_VALUE, Outcome.UNCERTAIN, JournalState.EMPTY);
    }

    Operation ended(long nowNs, Outcome result, JournalState seen) {
        return new Operation(id, kind, token, startNs, nowNs, result, seen);
    }

    boolean isAcknowledged() {
        return outcome == Outcome.ACKNOWLEDGED;
    }

    String toLine() {
        return id + " " + kind + " " + token + " " + startNs + " " + endNs + " " + outcome + " " + state;
    }

    static Operation parse(String line) {
        String[] words = line.split(" ", -1);
        return new Operation(
                OperationId.parse(words[0]),
                Kind.valueOf(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                Long.parseLong(words[4]),
                Outcome.valueOf(words[5]),
                JournalState.parse(words[6]));
    }
}
