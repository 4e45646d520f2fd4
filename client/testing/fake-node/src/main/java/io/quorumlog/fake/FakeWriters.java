package io.quorumlog.fake;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** The writers of a fake cluster. Guarded by the lock of its log. */
final class FakeWriters {
    static final Set<String> COMMANDS =
            Set.of("WRITER", "WRITERS", "WRITEREND", "APPENDONCE", "APPENDIFONCE", "OUTCOME");

    private static final class Row {
        final Map<Long, String> replies = new HashMap<>();
        String instance = "";
        long id;
        long last;
    }

    private final Map<Long, Row> byId = new HashMap<>();
    private final Map<String, Row> byName = new HashMap<>();
    private long nextId = 101;

    void clear() {
        byId.clear();
        byName.clear();
    }

    /** @param append runs APPEND or APPENDIF, and returns the reply. */
    String run(List<String> words, Function<List<String>, String> append) {
        String command = words.get(0);
        if (command.equals("WRITER")) {
            return register(words);
        }
        if (command.equals("WRITERS")) {
            return words.size() > 1 ? "*0\r\n" : listNamed();
        }
        long id = Long.parseLong(words.get(1));
        if (command.equals("WRITEREND")) {
            byId.remove(id);
            return "+OK\r\n";
        }
        Row row = byId.get(id);
        if (row == null) {
            return "-EXPIRED writer " + id + " is unknown\r\n";
        }
        long number = Long.parseLong(words.get(2));
        if (command.equals("OUTCOME")) {
            row.last = Math.max(row.last, number);
            return row.replies.getOrDefault(number, ":0\r\n");
        }
        if (number <= row.last) {
            return row.replies.getOrDefault(number, "-SKIPPED " + number + " was given up\r\n");
        }
        List<String> plain = new ArrayList<>(words.subList(3, words.size()));
        plain.add(0, command.replace("ONCE", ""));
        String reply = append.apply(plain);
        if (reply.startsWith(":")) {
            row.last = number;
            row.replies.put(number, reply);
        }
        return reply;
    }

    private String register(List<String> words) {
        Row row = words.size() == 1 ? new Row() : byName.computeIfAbsent(words.get(1), name -> new Row());
        if (words.size() < 3 || !row.instance.equals(words.get(2))) {
            byId.remove(row.id);
            row.id = nextId++;
            row.instance = words.size() < 3 ? "" : words.get(2);
            byId.put(row.id, row);
        }
        return "*2\r\n:" + row.id + "\r\n:" + row.last + "\r\n";
    }

    private String listNamed() {
        StringBuilder reply = new StringBuilder("*" + byName.size() + "\r\n");
        byName.forEach((name, row) -> reply.append("*4\r\n:" + row.id + "\r\n$" + name.length() + "\r\n" + name
                + "\r\n:" + row.last + "\r\n" + row.replies.getOrDefault(row.last, ":0\r\n")));
        return reply.toString();
    }
}
