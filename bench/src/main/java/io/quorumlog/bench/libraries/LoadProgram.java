package io.quorumlog.bench.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.ProcessGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A process that uses one library. It reads a load's name and arguments per line, and prints that load's figures. */
final class LoadProgram implements AutoCloseable {
    final String name;

    private final Path errors;
    private final ProcessGuard guard;
    private final Process process;
    private final List<List<Double>> rounds = new ArrayList<>();

    LoadProgram(final String name, final ProcessBuilder builder) throws IOException {
        this.name = name;
        final Path directory = LocalCluster.newDirectory("library");
        errors = directory.resolve("errors");
        guard = new ProcessGuard(directory);
        builder.environment().keySet().removeIf(variable -> variable.startsWith("QUORUMLOG_"));
        process = builder.redirectError(errors.toFile()).start();
        guard.watch(List.of(process.toHandle()));
    }

    void send(final String line) throws IOException {
        try {
            process.outputWriter(UTF_8).append(line + "\n").flush();
        } catch (IOException e) {
            throw ended();
        }
    }

    List<Double> receive(final boolean isCounted) throws IOException {
        final String line = process.inputReader(UTF_8).readLine();
        if (line == null) {
            throw ended();
        }
        final List<Double> figures =
                Stream.of(line.split(" ", -1)).map(Double::valueOf).toList();
        if (isCounted) {
            rounds.add(figures);
        }
        return figures;
    }

    private IOException ended() throws IOException {
        return new IOException("the program for " + name + " has ended:\n" + Files.readString(errors));
    }

    /** Returns one figure of each counted round since {@link #reset}. */
    List<Double> figures(final int column) {
        return rounds.stream().map(round -> round.get(column)).toList();
    }

    void reset() {
        rounds.clear();
    }

    @Override
    public void close() {
        guard.close();
    }
}
