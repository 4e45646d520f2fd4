package io.quorumlog.sim.invariant;

import io.quorumlog.codec.resp.Reply;

/**
 * Which entries are gone is agreed: members that know the same to be committed refuse to read below the same index. A
 * log that begins late may refuse more, but nothing that no committed entry has trimmed.
 */
final class TrimIsAgreed extends SimulationInvariant {
    private final CommittedLog committed;

    TrimIsAgreed(final CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    void onReply(final ClientRequest request, final Reply reply) {
        if (request.kind() == ClientRequest.Kind.TRIM
                && reply instanceof Reply.Number first
                && (first.value() < request.argument()
                        || first.value() > committed.plainTrimmedBefore(committed.lastIndex()))) {
            throw broken(request + " is answered " + first.value() + ", but what is before "
                    + committed.plainTrimmedBefore(committed.lastIndex()) + " is trimmed");
        }
    }

    @Override
    void onState(final ObservedMember member, final long firstIndex, final long baseIndex, final int level) {
        final long agreed = Math.max(committed.trimmedBefore(member.commitIndex()), baseIndex + 1);
        if (member.lastIndex() > 0 && firstIndex != agreed) {
            throw broken(
                    member + " begins with " + firstIndex + ", but by what it knows to be committed with " + agreed);
        }
        if (baseIndex >= committed.trimmedBefore(committed.lastIndex())) {
            throw broken(member + " lacks the entries up to " + baseIndex + ", which nobody has trimmed");
        }
    }
}
