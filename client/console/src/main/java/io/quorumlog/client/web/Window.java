package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A part of the log, and what is missing in it.
 *
 * @param entries oldest first.
 * @param trimmed what was wanted, too, and is trimmed; oldest first.
 */
record Window(List<LogEntry> entries, List<Stretch> trimmed) {
    static final Window EMPTY = new Window(List.of(), List.of());

    /** Indexes, the last one included. */
    record Stretch(long first, long last) {}

    /** The last index that it tells of; 0 if there is none. */
    long last() {
        long entry = entries.isEmpty() ? 0 : entries.get(entries.size() - 1).index();
        return trimmed.isEmpty()
                ? entry
                : Math.max(entry, trimmed.get(trimmed.size() - 1).last());
    }

    /** This window and the one behind it: the newest entries, at most so many, and what is trimmed among them. */
    Window and(Window newer, int most) {
        List<LogEntry> all = new ArrayList<>(entries);
        all.addAll(newer.entries);
        int cut = Math.max(0, all.size() - most);
        List<Stretch> gaps = new ArrayList<>(trimmed);
        for (Stretch gap : newer.trimmed) {
            Stretch before = gaps.isEmpty() ? null : gaps.get(gaps.size() - 1);
            boolean goesOn = before != null && before.last + 1 == gap.first;
            if (goesOn) {
                gaps.remove(before);
            }
            gaps.add(goesOn ? new Stretch(before.first, gap.last) : gap);
        }
        gaps.removeIf(gap -> cut > 0 && gap.last < all.get(cut).index());
        return new Window(List.copyOf(all.subList(cut, all.size())), gaps);
    }

    /** What is left of this window after a trim. */
    Window trimmedBelow(long first) {
        if (entries.isEmpty() || entries.get(0).index() >= first) {
            return this;
        }
        List<Stretch> gaps = new ArrayList<>(trimmed);
        gaps.removeIf(gap -> gap.first < first);
        // Not beyond its own end: the entries after that are still to be read.
        gaps.add(0, new Stretch(1, Math.min(first - 1, last())));
        return new Window(
                entries.stream().filter(entry -> entry.index() >= first).toList(), gaps);
    }

    void write(JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("entries");
        for (LogEntry entry : entries) {
            entry.write(json);
        }
        json.writeEndArray();
        if (trimmed.isEmpty()) {
            return;
        }
        json.writeArrayFieldStart("trimmed");
        for (Stretch stretch : trimmed) {
            json.writeStartObject();
            json.writeNumberField("first", stretch.first());
            json.writeNumberField("last", stretch.last());
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
