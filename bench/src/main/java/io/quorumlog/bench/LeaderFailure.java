package io.quorumlog.bench;

import io.quorumlog.bench.ResultTable.Measure;
import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** How a comparison makes a leader fail. */
@NullMarked
enum LeaderFailure {
    /** The kernel closes the leader's connections, as after a crash of the process. */
    KILLED("Pause after a killed leader, ms") {
        @Override
        void inflict(final ProcessHandle leader) {
            leader.destroyForcibly();
        }
    },
    /** The connections stay open, as after a power failure or a network partition. */
    SILENT("Pause after a silent leader, ms") {
        @Override
        void inflict(final ProcessHandle leader) throws IOException, InterruptedException {
            final OsProcess process = new OsProcess(leader.pid());
            process.signal("STOP");
            // Until one of its threads has handled the signal, the others can still acknowledge an append.
            while (leader.isAlive() && !process.isPaused()) {
                Thread.sleep(1);
            }
        }
    };

    private final String title;

    LeaderFailure(final String title) {
        this.title = title;
    }

    Measure pause() {
        return Measure.cost(title, "%,.0f");
    }

    abstract void inflict(ProcessHandle leader) throws IOException, InterruptedException;
}
