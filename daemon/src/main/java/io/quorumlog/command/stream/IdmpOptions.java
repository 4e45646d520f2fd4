package io.quorumlog.command.stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.server.Request;
import io.quorumlog.raft.Invariant;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Keyword;
import io.quorumlog.stream.IdmpRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The options {@code IDMP producer id} and {@code IDMPAUTO producer} of XADD. Producers and IDs may be of any length, so
 * the table holds their SHA-256 hashes, truncated. The hashes are part of the data format.
 */
public final class IdmpOptions {
    private static final int DIGEST_LENGTH = 32;
    private static final int PIECE_LENGTH = 512;
    private static final String ONCE_PREFIX = "once:";

    private final MessageDigest sha256;
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[PIECE_LENGTH]);
    private final UnsafeBuffer token = new UnsafeBuffer(new byte[IdmpRows.PRODUCER_LENGTH + IdmpRows.HASH_LENGTH]);

    public IdmpOptions() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Passes the next option if it is one of these. */
    public static boolean accept(final ArgumentCursor arguments, final boolean isRepeated) {
        final boolean isAuto = arguments.accept(Keyword.IDMPAUTO, 1);
        if (!isAuto && !arguments.accept(Keyword.IDMP, 2)) {
            return false;
        }
        final Request request = arguments.request();
        arguments.require(!isRepeated, "ERR syntax error, IDMP/IDMPAUTO specified multiple times");
        if (request.argumentLength(arguments.skip()) == 0) {
            arguments.fail("ERR syntax error, " + (isAuto ? "IDMPAUTO" : "IDMP") + " requires a non-empty producer ID");
        }
        arguments.require(
                isAuto || request.argumentLength(arguments.skip()) > 0,
                "ERR syntax error, IDMP requires a non-empty idempotent ID");
        return true;
    }

    /** The error if the selected stream has no room to remember the option at a position; otherwise null. */
    public static @Nullable CommandError roomError(final Request request, final int at, final Streams streams) {
        if (isSentOnce(request, at) && !streams.room().admitsOnceId()) {
            return CommandError.limit(Errors.REDIS_OOM + "table-bytes=" + streams.tableLimitText()
                    + " has no room for idempotent IDs of sendOnce (producers named once:...); wait until some expire, raise the"
                    + " setting on all members, or lower IDMP-DURATION, which forgets the stream's IDs");
        }
        return streams.room().admits(TableRoom.Use.IDEMPOTENT_ID) ? null : ConfigCommand.noRoom(streams);
    }

    /** Whether the option at a position has a producer of the job libraries' sendOnce, which uses a new one for each job. */
    private static boolean isSentOnce(final Request request, final int at) {
        if (request.argumentLength(at + 1) < ONCE_PREFIX.length()) {
            return false;
        }
        for (int i = 0; i < ONCE_PREFIX.length(); i++) {
            if (request.buffer().getByte(request.argumentOffset(at + 1) + i) != ONCE_PREFIX.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Computes the token for {@link IdmpRows} from the option at a position. It is valid until the next call. */
    public DirectBuffer token(final Request request, final int at, final int firstField) {
        update(request, at + 1);
        digest();
        token.putBytes(0, scratch, 0, IdmpRows.PRODUCER_LENGTH);
        if (Keyword.IDMPAUTO.isAt(request, at)) {
            updateWithFields(request, firstField);
        } else {
            update(request, at + 2);
        }
        update(request, at + 1);
        digest();
        token.putBytes(IdmpRows.PRODUCER_LENGTH, scratch, 0, IdmpRows.HASH_LENGTH);
        return token;
    }

    /** The sum of the pairs' hashes does not depend on their order. */
    private void updateWithFields(final Request request, final int firstField) {
        long low = 0;
        long high = 0;
        for (int field = firstField; field < request.argumentCount(); field += 2) {
            update(request, field);
            update(request, field + 1);
            digest();
            low += scratch.getLong(0, LITTLE_ENDIAN);
            high += scratch.getLong(Long.BYTES, LITTLE_ENDIAN);
        }
        scratch.putInt(0, -1); // No ID has this length.
        scratch.putLong(Integer.BYTES, low, LITTLE_ENDIAN);
        scratch.putLong(Integer.BYTES + Long.BYTES, high, LITTLE_ENDIAN);
        sha256.update(scratch.byteArray(), 0, Integer.BYTES + 2 * Long.BYTES);
    }

    private void update(final Request request, final int argument) {
        final int length = request.argumentLength(argument);
        scratch.putInt(0, length, LITTLE_ENDIAN);
        sha256.update(scratch.byteArray(), 0, Integer.BYTES);
        for (int done = 0; done < length; done += PIECE_LENGTH) {
            final int piece = Math.min(PIECE_LENGTH, length - done);
            scratch.putBytes(0, request.buffer(), request.argumentOffset(argument) + done, piece);
            sha256.update(scratch.byteArray(), 0, piece);
        }
    }

    private void digest() {
        try {
            sha256.digest(scratch.byteArray(), 0, DIGEST_LENGTH);
        } catch (final DigestException e) {
            throw Invariant.impossible("a digest does not fit its buffer: " + e);
        }
    }
}
