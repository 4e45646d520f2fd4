package io.quorumlog.client.cli.text;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the words of a command as it was typed. */
@NullMarked
public final class Words {
    private static final int NOT_A_NUMBER = -1;

    private Words() {}

    public static String command(List<byte[]> words) {
        return new String(words.get(0), StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
    }

    /** The format that the last word asks for, if at least {@code atLeast} others are in front of it; else null. */
    public static @Nullable Format format(List<byte[]> words, int atLeast) {
        return words.size() > atLeast ? Format.ofOption(text(words.get(words.size() - 1))) : null;
    }

    public static List<byte[]> withoutFormat(List<byte[]> words, int atLeast) {
        return format(words, atLeast) == null ? words : words.subList(0, words.size() - 1);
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
