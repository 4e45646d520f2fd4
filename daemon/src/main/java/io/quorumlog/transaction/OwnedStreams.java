package io.quorumlog.transaction;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Protection;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Streams;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The streams that one attempt at a transaction has named with XOWN. They follow the first one: if that is protected, or the transaction
 * has created it, they all become protected.
 */
final class OwnedStreams {
    /** One XOWN. {@code firstNumber} is the first stream's number before the transaction, or 0 if it did not exist. */
    private record Claim(List<UnsafeBuffer> names, long firstNumber) {
        boolean protects(final Streams streams) {
            return streams.find(names.getFirst())
                    && (streams.row().number != firstNumber
                            || streams.writer().protection().isOn());
        }
    }

    private final List<Claim> claims = new ArrayList<>();
    private final Set<UnsafeBuffer> names = new HashSet<>();

    /** To be called for each XOWN, before any command runs. */
    void add(final Request request, final Streams streams) {
        final List<UnsafeBuffer> listed = IntStream.range(1, request.argumentCount())
                .mapToObj(at -> new UnsafeBuffer(request.argumentBytes(at)))
                .toList();
        streams.find(listed.getFirst());
        claims.add(new Claim(listed, streams.row().number));
        names.addAll(listed);
    }

    Set<UnsafeBuffer> names() {
        return names;
    }

    /** To be called after the last command. A second call changes nothing. */
    Result protect(final Streams streams, final Result result) {
        for (final Claim claim : claims) {
            final List<UnsafeBuffer> wanted = claim.protects(streams) ? claim.names() : List.of();
            for (final UnsafeBuffer name : wanted) {
                if (!streams.find(name) || streams.writer().protection().isOn()) {
                    continue;
                }
                final CommandError obstacle = Protection.obstacle(streams);
                if (obstacle != null) {
                    return result.error(obstacle);
                }
                if (!streams.operations().setProtected(true)) {
                    return result.changed(false);
                }
            }
        }
        return result.ok();
    }
}
