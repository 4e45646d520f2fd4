package io.quorumlog.client.cli.migrate;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Collects texts for one line of a summary or an error. It keeps a bounded number, and a repeated step adds none twice. */
final class Findings {
    private static final int MAX_KEPT = 1000;

    private final Set<String> texts = new TreeSet<>();
    private boolean hasMore;

    static String ofNames(final Collection<String> names) {
        final Findings findings = new Findings();
        names.forEach(name -> findings.add(Server.shown(name)));
        return findings.join(", ");
    }

    void add(final String text) {
        if (texts.size() < MAX_KEPT) {
            texts.add(text);
        } else {
            hasMore |= !texts.contains(text);
        }
    }

    boolean isEmpty() {
        return texts.isEmpty();
    }

    List<String> lines() {
        final List<String> lines = new ArrayList<>(texts);
        lines.addAll(hasMore ? List.of("more than these " + MAX_KEPT) : List.of());
        return lines;
    }

    String join(final String separator) {
        return String.join(separator, lines());
    }
}
