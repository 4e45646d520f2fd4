package io.quorumlog.jobs.internal.values;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns what a handler has thrown into the stack of a failure record. It has class names and frames, but no messages, so that equal
 * failures share one text in the cluster.
 */
public final class Stacks {
    /** The server keeps no more. */
    private static final int MAX_BYTES = 8 * 1024;

    private static final int MAX_LINE_BYTES = 512;
    private static final int MAX_ERRORS = 8;
    private static final int MAX_FOLLOWED_CAUSES = 1000;

    /** It has no count, because failures at different depths would then differ. */
    private static final String CUT_MARK = "\t...";

    /** One error of the chain, with its frames from the innermost on. */
    private static final class Section {
        final List<String> lines = new ArrayList<>();
        final Iterator<StackTraceElement> frames;
        boolean isCut;

        Section(final String title, final List<StackTraceElement> frames) {
            lines.add(Reasons.cut(title, MAX_LINE_BYTES));
            this.frames = frames.iterator();
        }

        Stream<String> text() {
            return isCut || frames.hasNext() ? Stream.concat(lines.stream(), Stream.of(CUT_MARK)) : lines.stream();
        }
    }

    private Stacks() {}

    public static String of(final Throwable error) {
        try {
            final List<Section> sections = sections(chain(error));
            addFrames(sections);
            return sections.stream().flatMap(Section::text).collect(Collectors.joining("\n"));
        } catch (RuntimeException | VirtualMachineError e) {
            // The error's own methods can fail, and the heap may be full.
            return error.getClass().getName();
        }
    }

    public static String errorClass(final String stack) {
        return stack.lines().findFirst().orElse("");
    }

    /** Returns the error and its causes. A long chain keeps its root, and a cycle ends it. */
    private static List<Throwable> chain(final Throwable error) {
        final Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        final List<Throwable> chain = new ArrayList<>();
        Throwable each = error;
        while (each != null && seen.size() < MAX_FOLLOWED_CAUSES && seen.add(each)) {
            if (chain.size() == MAX_ERRORS) {
                chain.remove(MAX_ERRORS - 1);
            }
            chain.add(each);
            each = each.getCause();
        }
        return chain;
    }

    private static List<Section> sections(final List<Throwable> chain) {
        final List<Section> sections = new ArrayList<>();
        List<StackTraceElement> outer = List.of();
        for (final Throwable error : chain) {
            final List<StackTraceElement> frames = List.of(error.getStackTrace());
            final String title =
                    (sections.isEmpty() ? "" : "Caused by: ") + error.getClass().getName();
            sections.add(new Section(title, withoutCommonEnd(frames, outer)));
            outer = frames;
        }
        return sections;
    }

    /** As in the JVM's own traces, a cause omits the frames that it shares with its wrapper. It keeps the one that has thrown it. */
    private static List<StackTraceElement> withoutCommonEnd(
            final List<StackTraceElement> frames, final List<StackTraceElement> outer) {
        int own = frames.size();
        for (int i = outer.size() - 1; i >= 0 && own > 1 && frames.get(own - 1).equals(outer.get(i)); i--) {
            own--;
        }
        return frames.subList(0, own);
    }

    /** The errors take turns, so that a deep wrapper does not displace the frames of its cause. */
    private static void addFrames(final List<Section> sections) {
        int room = MAX_BYTES;
        for (final Section section : sections) {
            room -= bytes(section.lines.get(0)) + bytes(CUT_MARK);
        }
        while (sections.stream().anyMatch(section -> section.frames.hasNext())) {
            for (final Section section : sections) {
                if (!section.frames.hasNext()) {
                    continue;
                }
                final String line = Reasons.cut("\tat " + section.frames.next(), MAX_LINE_BYTES);
                room -= bytes(line);
                if (room < 0) {
                    section.isCut = true;
                    return;
                }
                section.lines.add(line);
            }
        }
    }

    /** This includes the line break. */
    private static int bytes(final String line) {
        return Fields.bytesOf(line).length + 1;
    }
}
