package io.quorumlog.codec.text;

import java.util.Collection;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

/** Finds the word that was probably meant by a mistyped one. */
public final class Spelling {
    private static final int MOST_MISTAKES = 2;

    /** Counts letters that are changed, added, left out or swapped. Returns -1 for too many. */
    private static final DamerauLevenshteinDistance MISTAKES = new DamerauLevenshteinDistance(MOST_MISTAKES);

    private Spelling() {}

    /** The closest of these words; null if none is close. */
    public static String closest(final String typed, final Collection<String> words) {
        String closest = null;
        int fewest = MOST_MISTAKES + 1;
        for (final String word : words) {
            final int mistakes = MISTAKES.apply(typed, word);
            if (mistakes >= 0 && mistakes < fewest && mistakes <= word.length() / 2) {
                closest = word;
                fewest = mistakes;
            }
        }
        return closest;
    }
}
