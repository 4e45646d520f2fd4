package io.quorumlog.store;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.store.directory.LogDirectory;
import io.quorumlog.store.directory.OpenedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;

/** A log in term 1 whose members can change, written through the real store. Each entry is committed at once. */
public final class ChangedLog implements AutoCloseable {
    public static final String CLUSTER_ID = ClusterIdentity.idText(1, 2);

    public final OpenedLog opened;
    public final ReplicaLog log;

    public ChangedLog(final Path directory, final NodeIdentity identity) {
        opened = LogDirectory.open(directory, identity, StoreLayout.MIB);
        log = new ReplicaLog(opened.stream(), opened.recovered(), identity);
    }

    public ChangedLog bootstrap(final int level, final int... founders) {
        log.persistHardState(1, 0, false);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[ClusterIdentity.MAX_LENGTH]);
        final int length = new ClusterIdentity(1, 2, Membership.of(founders), level).encode(payload, 0);
        return append(RecordKind.CLUSTER, payload, length);
    }

    public static MembersEntry.Member member(final int id, final boolean isLearner) {
        return new MembersEntry.Member(id, isLearner, 0, "n" + id + ":5500", "n" + id + ":6500");
    }

    public static MembersEntry voters(final int... ids) {
        return new MembersEntry(
                0, IntStream.of(ids).mapToObj(id -> member(id, false)).toList(), List.of());
    }

    public ChangedLog members(final MembersEntry entry) {
        final byte[] payload = entry.encode();
        return append(RecordKind.MEMBERS, new UnsafeBuffer(payload), payload.length);
    }

    public ChangedLog client(final String text) {
        return append(RecordKind.CLIENT, new UnsafeBuffer(text.getBytes(ISO_8859_1)), text.length());
    }

    /** Adds a row with a key of one byte and no value. */
    public ChangedLog row(final byte type) {
        final UnsafeBuffer payload =
                new UnsafeBuffer(new byte[TableEntry.EFFECTS_OFFSET + TableEntry.EFFECT_HEADER_LENGTH + 1]);
        payload.putLong(0, log.lastClientIndex(), LITTLE_ENDIAN);
        payload.putBytes(TableEntry.EFFECTS_OFFSET, new byte[] {TableEntry.PUT, 1, 0, 0, 0, type});
        return append(RecordKind.TABLE, payload, payload.capacity());
    }

    public ChangedLog emptyCheckpoint() {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[Long.BYTES]);
        payload.putLong(0, log.lastIndex() + 1, LITTLE_ENDIAN);
        return append(RecordKind.CHECKPOINT, payload, Long.BYTES);
    }

    private ChangedLog append(final byte kind, final UnsafeBuffer payload, final int length) {
        log.appendEntry(kind, log.term(), 1000, payload, 0, length);
        log.onCommit(log.lastIndex());
        return this;
    }

    /** Stops like a node, so that later damage is not taken for a torn write. */
    @Override
    public void close() {
        opened.records().write();
        log.onFlushed(log.lastRecordSeq());
        log.mark();
        opened.finishStart();
        opened.close();
    }

    /** Makes the directory count as a copy on every file system. */
    public static void turnIntoCopy(final Path directory) throws IOException {
        Files.writeString(directory.resolve("BIRTH"), "");
    }

    /** Damages the record that contains a text. */
    public static void damage(final Path directory, final int file, final String text) throws IOException {
        final Path path = directory.resolve(FileCycle.fileName(file));
        final byte[] bytes = Files.readAllBytes(path);
        bytes[new String(bytes, ISO_8859_1).indexOf(text)] ^= 1;
        Files.write(path, bytes);
    }
}
