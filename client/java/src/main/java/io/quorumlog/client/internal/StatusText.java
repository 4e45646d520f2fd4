package io.quorumlog.client.internal;

import java.util.LinkedHashMap;
import java.util.Map;

/** The text of a STATUS reply. */
public final class StatusText {
    private StatusText() {}

    /** Its {@code key:value} lines, in order, without the sections' headings. */
    public static Map<String, String> values(String text) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String line : text.split("\r?\n")) {
            int colon = line.indexOf(':');
            if (colon > 0 && !line.startsWith("#")) {
                values.put(line.substring(0, colon), line.substring(colon + 1));
            }
        }
        return values;
    }

    /** A key's value as a number; 0 if it is missing or is no number. */
    public static long number(Map<String, String> values, String key) {
        try {
            return Long.parseLong(values.getOrDefault(key, "0"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
