package io.quorumlog.client.cli.cluster;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The files {@code data/settings-ID}, which hold the {@linkplain RawText raw} settings of each node's last start. They
 * are in shell syntax: {@code last_names}, and {@code last_NAME} for each name.
 */
record SavedSettings(DataDirectory data) {
    private static final String MAX_LEVEL = "QUORUMLOG_MAX_LEVEL";

    /**
     * Returns nothing if no start was recorded.
     *
     * @throws CommandException if the file is damaged or unreadable
     */
    Optional<Map<String, String>> read(int id) {
        Path file = data.settingsFile(id);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(parse(Files.readString(file, StandardCharsets.ISO_8859_1)));
        } catch (IOException | IllegalArgumentException e) {
            throw CommandException.failure(file + " is malformed; delete it, and specify the settings again");
        }
    }

    /** Fails if a node could not start with its last settings, where the environment does not replace them. */
    void checkRestorable(int id, Environment environment) {
        String level = read(id).orElse(Map.of()).getOrDefault(MAX_LEVEL, "").strip();
        boolean isTooLow = level.matches("[0-9]{1,9}") && Integer.parseInt(level) < Level.OLDEST;
        if (isTooLow && !environment.variables().containsKey(MAX_LEVEL)) {
            throw CommandException.failure(data.settingsFile(id) + " has " + MAX_LEVEL + "=" + level
                    + ", but nodes serve only at feature level " + Level.OLDEST
                    + " or higher; run scripts/cluster stop, and then scripts/cluster start without that setting,"
                    + " which raises the level permanently");
        }
    }

    /** Returns the settings as an environment, which is empty if they can't be read. */
    Environment readOrEmpty(int id) {
        try {
            return new Environment(read(id).orElse(Map.of()));
        } catch (CommandException unreadable) {
            return new Environment(Map.of());
        }
    }

    boolean acceptsTlsClients(int id) {
        return readOrEmpty(id).text("QUORUMLOG_TLS_CLIENTS").matches("both|only");
    }

    void write(int id, Map<String, String> settings) {
        StringBuilder text = new StringBuilder("# What node " + id
                + " was given at its last start; scripts/cluster restart " + id + " gives it again.\nlast_names='");
        settings.keySet().forEach(name -> text.append(name).append(' '));
        text.append("'\n");
        settings.forEach((name, value) -> text.append("last_" + name + "=" + ShellSyntax.quote(value) + "\n"));

        Path file = data.settingsFile(id);
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.deleteIfExists(temporary);
            Files.createFile(
                    temporary, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(temporary, text, StandardCharsets.ISO_8859_1);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw CommandException.failure(file + " can't be written");
        }
    }

    private static Map<String, String> parse(String text) {
        Map<String, String> assignments = ShellSyntax.parseAssignments(text);
        Map<String, String> settings = new TreeMap<>();
        for (String name : assignments.getOrDefault("last_names", "").split("\\s+", -1)) {
            if (name.isEmpty()) {
                continue;
            }
            String value = assignments.get("last_" + name);
            if (value == null) {
                throw new IllegalArgumentException(name + " has no value");
            }
            settings.put(name, value);
        }
        return settings;
    }
}
