package io.quorumlog.client.cli.election;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.ElectionInfo;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.json.JsonText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;

/** {@code election list}: prints each election's holder, and whether it still renews its lease. */
final class ElectionList {
    private static final String COLUMNS = "%-20s %-9s %-24s %14s %7s %12s  %s";
    private static final String NONE = "-";

    private ElectionList() {}

    static void print(final List<ElectionInfo> elections, final ReplyPrinter printer) {
        if (elections.isEmpty()) {
            printer.none("elections");
        } else if (printer.isForPerson() && !printer.isJson()) {
            printer.line(COLUMNS.formatted("election", "state", "holder", "token", "lease", "last renewal", "streams"));
        }
        for (final ElectionInfo election : elections) {
            if (printer.isJson()) {
                printer.line(new String(JsonText.object(json -> write(json, election)), UTF_8));
            } else if (printer.isForPerson()) {
                printer.line(COLUMNS.formatted(
                        columns(election, ReplyPrinter::duration).toArray()));
            } else {
                printer.line(String.join("\t", columns(election, Long::toString)));
            }
        }
    }

    private static List<String> columns(final ElectionInfo election, final LongFunction<String> duration) {
        final String holder = election.holder();
        final Duration sinceRenewal = election.sinceRenewal();
        return List.of(
                election.name(),
                state(election),
                holder == null ? NONE : ReplyPrinter.escaped(holder.getBytes(UTF_8)),
                Long.toString(election.token()),
                holder == null ? NONE : duration.apply(election.lease().toMillis()),
                sinceRenewal == null ? NONE : duration.apply(sinceRenewal.toMillis()),
                election.isProtected() ? "protected" : "unprotected");
    }

    private static void write(final JsonGenerator json, final ElectionInfo election) throws IOException {
        json.writeStringField("name", election.name());
        json.writeStringField("state", state(election));
        json.writeNumberField("token", election.token());
        if (election.holder() != null) {
            json.writeStringField("holder", election.holder());
            json.writeNumberField("lease_ms", election.lease().toMillis());
        }
        if (election.sinceRenewal() != null) {
            json.writeNumberField("since_renewal_ms", election.sinceRenewal().toMillis());
        }
        json.writeBooleanField("protected", election.isProtected());
    }

    private static String state(final ElectionInfo election) {
        return election.state().name().toLowerCase(Locale.ROOT);
    }
}
