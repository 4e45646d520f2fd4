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

/** Any process, whether or not it is a child of this one. Uses {@code /proc} where it exists, and ps and lsof elsewhere. */
@NullMarked
public record OsProcess(long pid, boolean usesProc) {
    private static final boolean HAS_PROC = Files.exists(Path.of("/proc/self/cmdline"));

    /** Positions in {@code /proc/PID/stat}, counted from the field after the command name. */
    private static final int STATE = 0;

    private static final int THREADS = 17;

    public OsProcess(long pid) {
        this(pid, HAS_PROC);
    }

    /** Returns the processes whose command line contains a text. */
    public static List<OsProcess> withText(String text) {
        return withText(text, HAS_PROC);
    }

    static List<OsProcess> withText(String text, boolean usesProc) {
        if (usesProc) {
            return ProcessHandle.allProcesses()
                    .map(process -> new OsProcess(process.pid(), true))
                    .filter(process -> process.commandLineContains(text))
                    .toList();
        }
        return output("ps", "-A", "-ww", "-o", "pid=", "-o", "args=")
                .lines()
                .map(line -> line.strip().split(" ", 2))
                .filter(line -> line.length == 2 && line[0].matches("[0-9]{1,18}") && line[1].contains(text))
                .map(line -> new OsProcess(Long.parseLong(line[0]), false))
                .toList();
    }

    /** A zombie has ended, unless it still has other threads: those keep its locks and ports. */
    public boolean isRunning() {
        if (!usesProc) {
            return ProcessHandle.of(pid).isPresent() && !ps("state").startsWith("Z");
        }
        List<String> stat = stat();
        return stat.size() > THREADS
                && ("ZX".indexOf(stat.get(STATE).charAt(0)) < 0 || Integer.parseInt(stat.get(THREADS)) > 1);
    }

    public boolean isPaused() {
        return (usesProc ? stat().get(STATE) : ps("state")).startsWith("T");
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
    public boolean hasArguments(String first, String second) {
        String separator = usesProc ? "\0" : " ";
        return (commandLine() + separator).contains(separator + first + separator + second + separator);
    }

    public boolean commandLineContains(String text) {
        return commandLine().contains(text);
    }

    private String commandLine() {
        return usesProc ? read("cmdline") : ps("args");
    }

    private String ps(String column) {
        return output("ps", "-ww", "-o", column + "=", "-p", Long.toString(pid));
    }

    private static String output(String... command) {
        try (InputStream output = helper(command).getInputStream()) {
            return new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException notInstalled) {
            return "";
        }
    }

    public boolean hasOpen(Path file) {
        if (!usesProc) {
            return !output("lsof", "-t", "-a", "-p", Long.toString(pid), "--", file.toString())
                    .isEmpty();
        }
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
