package io.quorumlog.client.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.MachineInfo;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.json.MachineJson;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** {@code machine list}: prints one line for each state machine. */
final class MachineList {
    private static final String COLUMNS = "%-20s %7s %9s %9s %14s  %-20s  %s";

    private MachineList() {}

    static void print(final List<MachineInfo> machines, final ReplyPrinter printer) {
        if (machines.isEmpty()) {
            printer.none("state machines");
        } else if (printer.isForPerson() && !printer.isJson()) {
            printer.line(COLUMNS.formatted(
                    "machine", "version", "log", "snapshots", "snapshot bytes", "snapshot time", "state"));
        }
        machines.forEach(machine -> printer.line(line(machine, printer)));
    }

    private static String line(final MachineInfo machine, final ReplyPrinter printer) {
        if (printer.isJson()) {
            return new String(JsonText.object(json -> MachineJson.write(json, machine)), UTF_8);
        }
        final Optional<MachineInfo.Snapshot> newest =
                machine.snapshots().stream().findFirst();
        final List<String> columns = List.of(
                machine.name(),
                Long.toString(machine.version()),
                Long.toString(machine.logMessages()),
                Integer.toString(machine.snapshots().size()),
                newest.map(snapshot -> Long.toString(snapshot.bytes())).orElse("-"),
                newest.map(MachineList::time).orElse("-"),
                machine.isProtected() ? "protected" : "unprotected");
        return printer.isForPerson() ? COLUMNS.formatted(columns.toArray()) : String.join("\t", columns);
    }

    private static String time(final MachineInfo.Snapshot snapshot) {
        return snapshot.time().truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
