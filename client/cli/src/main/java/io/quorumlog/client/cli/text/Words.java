package io.quorumlog.client.cli.text;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Reads the words of a command as it was typed. */
@NullMarked
public final class Words {
    private static final int NOT_A_NUMBER = -1;

    private Words() {}

    public static String command(List<byte[]> words) {
        return new String(words.get(0), StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
    }

    /** Whether it starts with two dashes, or asks for help. */
    public static boolean looksLikeOption(final byte[] word) {
        return word.length >= 2 && word[0] == '-' && (word[1] == '-' || (word[1] == 'h' && word.length == 2));
    }

    public static String text(byte[] word) {
        return new String(word, StandardCharsets.UTF_8);
    }

    public static List<String> texts(List<byte[]> words) {
        return words.stream().map(Words::text).collect(Collectors.toCollection(ArrayList::new));
    }

    public static void checkCount(List<byte[]> words, boolean holds) {
        if (!holds) {
            throw new CommandFailure("wrong number of arguments for '" + command(words) + "'");
        }
    }

    public static long checkedNumber(String name, byte[] word) {
        long number = number(text(word));
        if (number < 0) {
            throw notANumber(name, word);
        }
        return number;
    }

    public static CommandFailure notANumber(String name, byte[] word) {
        String seen = new String(PayloadText.escaped(word), StandardCharsets.UTF_8);
        return new CommandFailure(name + " '" + seen + "': plain decimal digits expected");
    }

    /** Plain decimal digits as a node takes them, or {@link #NOT_A_NUMBER}. */
    public static long number(String digits) {
        boolean plain = digits.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!plain || digits.isEmpty() || (digits.length() > 1 && digits.charAt(0) == '0')) {
            return NOT_A_NUMBER;
        }
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            return NOT_A_NUMBER;
        }
    }
}
