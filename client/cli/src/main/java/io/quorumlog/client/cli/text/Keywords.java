package io.quorumlog.client.cli.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Finds the keywords among a stream command's arguments, so that a name is never taken for one. */
@NullMarked
public final class Keywords {
    /** How many words after a keyword are its values. */
    private static final Map<String, Integer> VALUES = Map.ofEntries(
            Map.entry("group", 2),
            Map.entry("schedule", 2),
            Map.entry("idmp", 2),
            Map.entry("jobs", 3),
            Map.entry("noack", 0),
            Map.entry("isolated", 0),
            Map.entry("skipisolated", 0),
            Map.entry("unordered", 0),
            Map.entry("force", 0),
            Map.entry("fresh", 0),
            Map.entry("stale", 0),
            Map.entry("all", 0),
            Map.entry("nomkstream", 0),
            Map.entry("earliest", 0),
            Map.entry("nokey", 0),
            Map.entry("replace", 0),
            Map.entry("keepref", 0),
            Map.entry("delref", 0),
            Map.entry("acked", 0));

    private static final Set<String> OF_XADD = Set.of(
            "nomkstream",
            "keepref",
            "delref",
            "acked",
            "maxlen",
            "minid",
            "limit",
            "iflast",
            "idmp",
            "idmpauto",
            "earliest",
            "nokey");

    /** No keyword follows these. */
    private static final Set<String> LAST = Set.of("streams", "fields");

    private Keywords() {}

    /** The positions of the keywords. For xadd, the last one is that of the ID; for a read, that of STREAMS; for xjobadd, that of FIELDS. */
    public static List<Integer> positions(final List<byte[]> words) {
        final String command = Words.command(words);
        if (command.equals("read")) {
            return IntStream.range(1, words.size()).boxed().toList(); // It takes no names.
        }
        final int first = switch (command) {
            case "xread", "xreadgroup" -> 1;
            case "xadd", "xcfgset" -> 2;
            case "xjobadd" -> 3;
            case "xnack", "xjobdone" -> 4;
            case "xgroup" -> at(words, 1).equals("policy") ? 4 : words.size();
            case "xpending" -> at(words, 3).equals("idle") ? 3 : words.size();
            default -> words.size();
        };
        final List<Integer> positions = new ArrayList<>();
        int position = first;
        while (position < words.size()) {
            positions.add(position);
            final String keyword = at(words, position);
            if (command.equals("xadd")
                    ? !OF_XADD.contains(keyword)
                    : LAST.contains(keyword) || command.equals("xpending")) {
                break;
            }
            final boolean isOff =
                    keyword.equals("schedule") && at(words, position + 1).equals("off");
            position += 1 + (isOff ? 1 : VALUES.getOrDefault(keyword, 1));
            if (keyword.equals("unordered") && at(words, position).equals("1")) {
                position++;
            }
            if (keyword.equals("ids")) {
                position += (int) Math.min(words.size(), Math.max(0, Words.number(at(words, position - 1))));
            }
            if (keyword.matches("maxlen|minid") && at(words, position - 1).matches("[~=]")) {
                position++;
            }
        }
        return List.copyOf(positions);
    }

    /** The word in lower case; empty after the last one. */
    public static String at(final List<byte[]> words, final int position) {
        return position < words.size() ? Words.command(words.subList(position, position + 1)) : "";
    }
}
