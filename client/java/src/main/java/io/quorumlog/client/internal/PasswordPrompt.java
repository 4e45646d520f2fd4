package io.quorumlog.client.internal;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Asks for a password at the terminal, and shows nothing of what is typed. Standard input and output may be a file or a
 * pipe; Java's own console would not ask then.
 */
public final class PasswordPrompt {
    private static final Path TERMINAL = Path.of("/dev/tty");

    private PasswordPrompt() {}

    /** The password of a user as it was typed; null if there is no terminal. */
    public static String ask(String user) {
        try (InputStream in = Files.newInputStream(TERMINAL);
                OutputStream out = Files.newOutputStream(TERMINAL, StandardOpenOption.WRITE)) {
            String settings = stty("-g");
            Thread restore = new Thread(() -> restore(settings)); // Ctrl-C ends the program while it asks
            Runtime.getRuntime().addShutdownHook(restore);
            try {
                stty("-echo");
                out.write(("password for " + user + ": ").getBytes(StandardCharsets.UTF_8));
                String typed = readLine(in);
                out.write('\n');
                return typed;
            } finally {
                restore(settings);
                Runtime.getRuntime().removeShutdownHook(restore);
            }
        } catch (IOException e) {
            return null;
        }
    }

    private static String readLine(InputStream in) throws IOException {
        byte[] line = new byte[4096]; // The system's own line editing takes no more.
        int length = 0;
        for (int next = in.read(); next >= 0 && next != '\n' && length < line.length; next = in.read()) {
            line[length++] = (byte) next;
        }
        return new String(line, 0, length, StandardCharsets.UTF_8);
    }

    private static void restore(String settings) {
        try {
            stty(settings);
        } catch (IOException e) {
            // the terminal has gone
        }
    }

    /** Runs the system's {@code stty} on the terminal; gives what it prints. */
    private static String stty(String argument) throws IOException {
        Process process = new ProcessBuilder("stty", argument)
                .redirectInput(TERMINAL.toFile())
                .redirectError(new File("/dev/null"))
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
        try {
            if (process.waitFor() != 0) {
                throw new IOException("no terminal");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        return printed;
    }
}
