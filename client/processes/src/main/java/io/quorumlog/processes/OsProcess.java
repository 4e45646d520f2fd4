package io.quorumlog.processes;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Any process, whether or not it is a child of this one. Uses {@code /proc} where it exists, and {@code ps} elsewhere. */
@NullMarked
public record OsProcess(long pid) {
    public static final boolean HAS_PROC = Files.exists(Path.of("/proc/self/cmdline"));

    /** Positions in {@code /proc/PID/stat}, counted from the field after the command name. */
    private static final int STATE = 0;

    private static final int THREADS = 17;

    /** A zombie has ended, unless it still has other threads: those keep its locks and ports. */
    public boolean isRunning() {
        if (!HAS_PROC) {
            return ProcessHandle.of(pid).isPresent();
        }
        List<String> stat = stat();
        return stat.size() > THREADS
                && ("ZX".indexOf(stat.get(STATE).charAt(0)) < 0 || Integer.parseInt(stat.get(THREADS)) > 1);
    }

    public boolean isPaused() {
        return stat().get(STATE).equals("T");
    }

    /** Returns whether the signal was sent. {@link ProcessHandle} can send only TERM and KILL. */
    public boolean signal(String name) throws IOException, InterruptedException {
        return helper("sh", "-c", "kill -s " + name + " " + pid).waitFor() == 0;
    }

    private static Process helper(String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    public String user() {
        return ProcessHandle.of(pid).flatMap(process -> process.info().user()).orElse("UNKNOWN");
    }

    /** Returns whether these arguments follow each other in its command line. */
    public boolean hasArguments(String first, String second) throws IOException {
        String separator = HAS_PROC ? "\0" : " ";
        String commandLine = HAS_PROC ? read("cmdline") : commandLineFromPs();
        return (commandLine + separator).contains(separator + first + separator + second + separator);
    }

    private String commandLineFromPs() throws IOException {
        try (InputStream output =
                helper("ps", "-o", "args=", "-p", Long.toString(pid)).getInputStream()) {
            return new String(output.readAllBytes(), StandardCharsets.UTF_8).replaceFirst("\n$", "");
        }
    }

    public boolean commandLineContains(String text) {
        return read("cmdline").contains(text);
    }

    public boolean hasOpen(Path file) {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(procFile("fd"))) {
            Path target = file.toRealPath();
            for (Path descriptor : descriptors) {
                if (isLinkTo(descriptor, target)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException endedOrNotVisible) {
            return false;
        }
    }

    private static boolean isLinkTo(Path link, Path target) {
        try {
            return Files.readSymbolicLink(link).equals(target);
        } catch (IOException closed) {
            return false;
        }
    }

    private List<String> stat() {
        String stat = read("stat");
        return List.of(stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1));
    }

    private String read(String name) {
        try {
            return new String(Files.readAllBytes(procFile(name)), StandardCharsets.UTF_8);
        } catch (IOException endedOrNotVisible) {
            return "";
        }
    }

    private Path procFile(String name) {
        return Path.of("/proc", Long.toString(pid), name);
    }
}
