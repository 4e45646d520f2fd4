package io.quorumlog.process;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Random stream commands, of which every sixth is damaged. Spaces separate the words, and each character is a byte. */
final class RandomRedisCommands {
    /** Expiry times are distinct multiples of this, so that no comparison of them depends on a clock. */
    static final long EXPIRY_STEP_SECONDS = 100_000;

    /** Its IDs come from the leader's clock. */
    private static final String PRESENT = "present";

    /** Its IDs are ahead of the clock, so {@code *} counts on from the last one. */
    private static final String FUTURE = "future";

    /** The first ones are used most. */
    static final List<String> KEYS = List.of("s0", PRESENT, FUTURE, "s1", "", "\u00ff\0\r\n", "s".repeat(256));

    private static final long FUTURE_MS = 9_000_000_000_000L;
    private static final int RECENT_IDS = 60;
    private static final String MAX = "18446744073709551615";
    private static final String[] ODD_WORDS =
            (" x - + ( (- (+ -1 -0 0 0-0 (0-0 0-* 1- -1-1 1-2-3 007 1.5 1-* *-1 * $ > = ~"
                            + " COUNT BLOCK MAXLEN MINID LIMIT NOMKSTREAM STREAMS NOACK GROUP FULL MATCH TYPE NX ENTRIESADDED"
                            + " 9223372036854775807 9223372036854775808 -9223372036854775807 18446744073709551616 "
                            + MAX + " 1-" + MAX + " (" + MAX + "-" + MAX)
                    .split(" ");

    private static final Pattern NOT_COMPARABLE = Pattern.compile(
            String.join(
                    "|",
                    // It would wait too long.
                    "XREAD.* BLOCK (0|[1-9]\\d{1,18})( .*)?",
                    // Redis 7.0 does not know +, and only the simplest form is translated for it.
                    "XREAD(?! STREAMS [^ ]* \\+\\z).* \\+( .*)?",
                    // The documented differences: LIMIT is ignored, and a cursor consists of digits.
                    "(?=.* ~ ).* LIMIT [1-9]\\d{0,3}( .*)?",
                    "SCAN (-\\d+)?( .*)?"),
            Pattern.DOTALL | Pattern.CASE_INSENSITIVE);

    private final SplittableRandom random;
    private final String[] generatedIds = new String[RECENT_IDS];
    private int clock = 1;
    private long expiries;

    RandomRedisCommands(final SplittableRandom random) {
        this.random = random;
        Arrays.fill(generatedIds, "1-0");
    }

    /** Lets later commands name an ID that came from a clock. */
    void onGenerated(final String id) {
        System.arraycopy(generatedIds, 0, generatedIds, 1, RECENT_IDS - 1);
        generatedIds[0] = id;
    }

    String next() {
        final List<String> words = new ArrayList<>(List.of(valid(key()).split(" ", -1)));
        if (random.nextInt(6) == 0) {
            // XINFO has other subcommands in Redis, and names them in its error.
            final int at = random.nextInt(words.get(0).equals("XINFO") ? 2 : 1, words.size() + 1);
            if (at == words.size()) {
                words.add(any(ODD_WORDS));
            } else {
                switch (random.nextInt(4)) {
                    case 0 -> words.remove(at);
                    case 1 -> words.set(at, any(ODD_WORDS));
                    case 2 -> words.add(at, any(ODD_WORDS));
                    default -> words.subList(at, words.size()).clear();
                }
            }
        }
        if (random.nextInt(10) == 0) {
            words.set(0, words.get(0).toLowerCase(Locale.ROOT));
        }
        final String request = String.join(" ", words);
        return NOT_COMPARABLE.matcher(request).matches() ? next() : request;
    }

    private String valid(final String key) {
        final int choice = random.nextInt(400);
        if (choice < 170) {
            return "XADD " + key + maybe(20, " NOMKSTREAM") + maybe(25, " " + trimming(key)) + " " + newId(key) + " f "
                    + clock + maybe(3, " f ") + maybe(3, " g \0\r\n\u00fe") + (choice == 0 ? largeField() : "");
        } else if (choice < 200) {
            return "XRANGE " + key + " " + bound(key, "-") + " " + bound(key, "+") + count();
        } else if (choice < 225) {
            return "XREVRANGE " + key + " " + bound(key, "+") + " " + bound(key, "-") + count();
        } else if (choice < 255) {
            final String other = key();
            return "XREAD" + count() + maybe(4, " BLOCK 1") + " STREAMS " + key
                    + any(" ", " " + other + " " + any("$", id(other)) + " ")
                    + any(id(key), id(key), "0", "$", "+");
        } else if (choice < 290) {
            return "XDEL " + key + several(choice == 255 ? 40 : 1 + random.nextInt(3), () -> id(key));
        } else if (choice < 300) {
            return "XTRIM " + key + " " + trimming(key);
        } else if (choice < 315) {
            return "XSETID " + key + " " + any(id(key), newId(key))
                    + maybe(2, " ENTRIESADDED " + random.nextInt(-5, 99)) + maybe(2, " MAXDELETEDID " + id(key));
        } else if (choice < 335) {
            return "XINFO STREAM " + key + maybe(2, " FULL" + count());
        } else if (choice < 350) {
            final long seconds = EXPIRY_STEP_SECONDS * (++expiries * 7919 % 100_003 + 1);
            return any("EXPIRE " + key + " " + seconds, "PEXPIRE " + key + " " + 1000 * seconds)
                    + maybe(2, any(" NX", " XX", " GT", " lt"))
                    + maybe(5, any(" NX", " XX", " GT", " LT"));
        } else if (choice < 360) {
            return "SCAN 0" + maybe(2, " MATCH " + any("*", "s?", "s*", "[fp]*t*", "[^s]*", "\\s[0-1]", key))
                    + maybe(2, " COUNT " + random.nextInt(12)) + maybe(4, " TYPE " + any("stream", "STREAM", "hash"));
        } else if (choice < 396) {
            return any("XLEN ", "TYPE ", "EXISTS ", "EXISTS " + key() + " ", "PERSIST ", "TTL ", "PTTL ") + key;
        } else if (choice < 398) {
            return "DBSIZE";
        }
        return rare(key);
    }

    /** These end a stream's growth. */
    private String rare(final String key) {
        return any(
                "DEL " + key,
                "DEL" + several(130, () -> "none") + " " + key,
                "UNLINK " + key + " " + key(),
                any("EXPIRE ", "PEXPIRE ") + key + any(" 0", " -1") + maybe(2, any(" GT", " LT")),
                any("FLUSHDB", "FLUSHALL") + any("", " ASYNC", " sync"),
                "XADD " + key + " " + any(MAX, FUTURE_MS + clock + "") + "-" + MAX + " f v");
    }

    /** More than a connection's output buffer. */
    private String largeField() {
        return " large " + "v".repeat(random.nextInt(100_000));
    }

    private String key() {
        return KEYS.get(random.nextInt(1 + random.nextInt(KEYS.size())));
    }

    private String newId(final String key) {
        clock += random.nextInt(2);
        final String explicit = ms(key, clock) + any("", "-*", "-*", "-*", "-1", "-2");
        return key.equals(PRESENT) ? "*" : key.equals(FUTURE) ? any("*", explicit) : explicit;
    }

    private String id(final String key) {
        final int age = random.nextInt(1 + random.nextInt(RECENT_IDS));
        return key.equals(PRESENT) ? generatedIds[age] : ms(key, Math.max(0, clock + 1 - age)) + any("", "-0", "-1");
    }

    private static long ms(final String key, final int time) {
        return key.equals(FUTURE) ? FUTURE_MS + time : time;
    }

    private String bound(final String key, final String end) {
        return any(end, id(key), "(" + id(key));
    }

    private String count() {
        return maybe(2, " count " + random.nextInt(-1, 12));
    }

    private String trimming(final String key) {
        final String operator = any("", "= ", "~ ");
        return any("MAXLEN " + operator + random.nextInt(60), "minid " + operator + id(key))
                + maybe(operator.equals("~ ") ? 2 : 10, any(" LIMIT 0", " LIMIT 10000"));
    }

    private static String several(final int count, final Supplier<String> word) {
        return Stream.generate(word).limit(count).collect(Collectors.joining(" ", " ", ""));
    }

    private String maybe(final int oneIn, final String text) {
        return random.nextInt(oneIn) == 0 ? text : "";
    }

    private String any(final String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
