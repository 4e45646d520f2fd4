package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.internal.outbox.OutboxDatabase;
import io.quorumlog.jobs.internal.outbox.OutboxPosition;
import io.quorumlog.jobs.internal.outbox.OutboxReceipts;
import io.quorumlog.jobs.internal.outbox.OutboxSchema;
import io.quorumlog.jobs.internal.outbox.OutboxTables;
import io.quorumlog.jobs.internal.values.Errors;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;

/** Inspects and repairs an {@link Outbox}. It is thread-safe, and throws a {@link JobsException} also for the database's errors. */
public final class OutboxAdmin {
    private final DataSource source;
    private final OutboxSchema schema;

    /** Its calls commit at once, so the source must not hand out the connection of an open transaction. */
    public OutboxAdmin(final DataSource source) {
        this(source, OutboxSchema.DEFAULT);
    }

    /** Uses the outbox in the schema with exactly this name, whatever the connection's search path is. */
    public OutboxAdmin(final DataSource source, final String schema) {
        this(source, OutboxSchema.named(schema));
    }

    private OutboxAdmin(final DataSource source, final OutboxSchema schema) {
        this.source = Objects.requireNonNull(source, "source");
        this.schema = schema;
    }

    /** Returns the SQL that creates the tables, in the newest format, and the function. */
    public static String schema() {
        return schema(OutboxSchema.DEFAULT);
    }

    /** Returns the SQL that creates the tables and the function in an existing schema. */
    public static String schemaIn(final String schema) {
        return schema(OutboxSchema.named(schema));
    }

    /** New tables get the same upgrade as existing ones, so that both are alike. */
    private static String schema(final OutboxSchema schema) {
        return schema.qualify(resource("outbox.sql") + "\n" + function()) + "\n" + submitUpgrade(schema);
    }

    /** Returns the SQL that creates or replaces only the function {@code quorumlog_send}, for a database that has the tables. */
    public static String function() {
        return resource("outbox-function.sql");
    }

    /** Returns the SQL that creates or replaces only the function, in a schema that has the tables. */
    public static String functionIn(final String schema) {
        return OutboxSchema.named(schema).qualify(function());
    }

    /**
     * Returns the SQL that upgrades tables of format 1 to format 2, which {@link Outbox#submit} needs. It is safe to repeat, and to run
     * beside senders and relays. Run it first on any logical subscriber of the tables.
     */
    public static String submitUpgrade() {
        return submitUpgrade(OutboxSchema.DEFAULT);
    }

    /** Returns the same upgrade for the tables in this schema. */
    public static String submitUpgradeIn(final String schema) {
        return submitUpgrade(OutboxSchema.named(schema));
    }

    /** One statement is atomic even if the tool that runs it commits after each. */
    private static String submitUpgrade(final OutboxSchema schema) {
        final String block = schema.qualify(resource("outbox-submit.sql"))
                .replace("\\", "\\\\")
                .replace("'", "''")
                .replace(";", "\\073");
        return """
                -- Brings the outbox of quorumlog to format 2, which can submit tracked jobs. Run it on logical subscribers first.
                -- It is safe to repeat. Its semicolons are written as \\073, because some tools split scripts at semicolons.
                DO E'
                %s';
                """.formatted(block);
    }

    private static String resource(final String name) {
        try (InputStream in = Objects.requireNonNull(OutboxAdmin.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Asks only the database, so it also notices that no relay is running. */
    public OutboxStatus status() {
        try (OutboxDatabase database = new OutboxDatabase(source, schema)) {
            return OutboxStatus.read(database);
        }
    }

    /** Lets the relays try all failed rows again, and returns their number. A row with a key may undo a later cancellation. */
    public int retry() {
        try (OutboxDatabase database = new OutboxDatabase(source, schema)) {
            new OutboxTables(database).position();
            return database.update("UPDATE quorumlog_outbox SET error = NULL WHERE error IS NOT NULL");
        }
    }

    /**
     * Lets the relays continue although receipts or the position are missing. A row whose receipt is gone is sent again.
     *
     * @param confirmation is asked before anything changes
     * @return false if the confirmation was declined
     * @throws JobsException if the receipts are intact
     */
    public boolean resume(final Jobs jobs, final BooleanSupplier confirmation) {
        final OutboxReceipts receipts = new OutboxReceipts(jobs.link);
        try (OutboxDatabase database = new OutboxDatabase(source, schema)) {
            final OutboxTables tables = new OutboxTables(database);
            final Optional<OutboxPosition> position = tables.findPosition();
            if (position.isPresent() && jobs.link.retry(() -> isIntact(receipts, position.get()))) {
                throw Errors.of("nothing was changed: the receipts are intact, so relays need no help");
            }
            if (!confirmation.getAsBoolean()) {
                return false;
            }
            if (position.isPresent()) {
                final OutboxPosition newest = deleteSentRows(receipts, tables, position.get().stream());
                tables.complete(position.get(), newest, List.of());
            } else {
                // The stream's name was lost with the position. The receipts of other databases match no row.
                receipts.streams().forEach(stream -> deleteSentRows(receipts, tables, stream));
                database.update("INSERT INTO quorumlog_outbox_position DEFAULT VALUES ON CONFLICT DO NOTHING");
            }
            database.update("UPDATE quorumlog_outbox_position SET problem = NULL");
            return true;
        }
    }

    private static boolean isIntact(final OutboxReceipts receipts, final OutboxPosition start) {
        OutboxPosition position = start;
        while (!receipts.lastId(start.stream()).equals(position.id())) {
            final OutboxReceipts.Page page = receipts.pageAfter(position);
            if (!page.isChained() || page.end().equals(position)) {
                return false;
            }
            position = page.end();
        }
        return true;
    }

    /** Returns a position up to which no receipt names a remaining row. */
    private static OutboxPosition deleteSentRows(
            final OutboxReceipts receipts, final OutboxTables tables, final String stream) {
        final String lastId = receipts.lastId(stream);
        OutboxPosition position = new OutboxPosition(stream, OutboxPosition.START, 0);
        OutboxReceipts.Page page;
        do {
            page = receipts.pageAfter(position);
            tables.delete(page.uids());
            position = page.end();
        } while (page.isFull());
        return new OutboxPosition(stream, lastId, position.totalBytes());
    }
}
