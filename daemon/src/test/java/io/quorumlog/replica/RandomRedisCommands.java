package io.quorumlog.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Random stream commands, some of them invalid, whose replies depend neither on a clock nor on a documented difference. */
final class RandomRedisCommands {
    private static final String MAX = "18446744073709551615";
    private static final String[] ODD_WORDS = {
        "",
        "x",
        "-",
        "+",
        "(",
        "(-",
        "-1",
        "0",
        "0-0",
        "(0-0",
        "1-",
        "-1-1",
        "1-2-3",
        "007",
        "1.5",
        "COUNT",
        "MAXLEN",
        "MINID",
        "LIMIT",
        "=",
        ">",
        "STREAMS",
        "NOACK",
        "GROUP",
        "FULL",
        "NX",
        "18446744073709551616",
        "(" + MAX + "-" + MAX,
        "1-*",
        "*-1"
    };

    private final SplittableRandom random;
    private int clock = 1;

    RandomRedisCommands(final SplittableRandom random) {
        this.random = random;
    }

    String next() {
        final List<String> words = new ArrayList<>(List.of(valid().split(" ", -1)));
        // A changed EXPIRE could set a time that passes during the test.
        if (random.nextInt(6) == 0 && words.size() > 1 && !words.get(0).endsWith("EXPIRE")) {
            final int at = random.nextInt(words.get(0).equals("XINFO") ? 2 : 1, words.size());
            switch (random.nextInt(3)) {
                case 0 -> words.remove(at);
                case 1 -> words.set(at, any(ODD_WORDS));
                default -> words.add(at + 1, any(ODD_WORDS));
            }
        }
        final String request = String.join(" ", words);
        // Redis 7.0 does not know + in XREAD.
        return request.startsWith("XREAD") && words.contains("+") ? next() : request;
    }

    private String valid() {
        final String key = key();
        final int choice = random.nextInt(400);
        if (choice < 170) {
            return "XADD " + key + maybe(20, " NOMKSTREAM") + maybe(25, " " + trimming()) + " " + newId() + " f "
                    + clock + maybe(3, " f ") + maybe(3, " g h");
        } else if (choice < 210) {
            return "XRANGE " + key + " " + bound("-") + " " + bound("+") + count();
        } else if (choice < 240) {
            return "XREVRANGE " + key + " " + bound("+") + " " + bound("-") + count();
        } else if (choice < 270) {
            return "XREAD" + count() + " STREAMS " + key
                    + (random.nextBoolean() ? " " : " " + key() + " " + any("$", id()) + " ") + id();
        } else if (choice < 310) {
            return "XDEL " + key + " " + id() + maybe(2, " " + id()) + maybe(2, " " + id());
        } else if (choice < 320) {
            return "XTRIM " + key + " " + trimming();
        } else if (choice < 335) {
            return "XSETID " + key + " " + any(id(), newId()) + maybe(2, " ENTRIESADDED " + random.nextInt(-5, 99))
                    + maybe(2, " MAXDELETEDID " + id());
        } else if (choice < 360) {
            return "XINFO STREAM " + key + maybe(2, " FULL" + count());
        } else if (choice < 375) {
            // The times are far apart, so that GT and LT do not depend on the clocks.
            final String seconds =
                    any("-1", "x", "9223372036854775807", 1_000_000L * (clock++ * 7919L % 100_003 + 1) + "");
            return any("EXPIRE ", "PEXPIRE ") + key + " " + (random.nextInt(4) == 0 ? seconds : 1_000_003L * clock + "")
                    + maybe(2, any(" NX", " XX", " GT", " LT")) + maybe(5, any(" NX", " XX", " GT", " LT", " x"));
        } else if (choice < 397) {
            return any(
                    "XLEN " + key,
                    "TYPE " + key,
                    "EXISTS " + key + " " + key(),
                    "DBSIZE",
                    "PERSIST " + key,
                    "TTL none",
                    "SCAN 0 MATCH " + key + " COUNT 1000");
        }
        return any(
                "DEL " + key,
                "UNLINK " + key + " " + key(),
                "FLUSHDB" + maybe(2, " ASYNC"),
                "XADD " + key + " " + MAX + "-" + MAX + " f v");
    }

    private String key() {
        return "s" + random.nextInt(1 + random.nextInt(4));
    }

    private String newId() {
        clock += random.nextInt(2);
        return clock + any("", "-*", "-*", "-*", "-1", "-2");
    }

    private String id() {
        return Math.max(0, clock + 1 - random.nextInt(1 + random.nextInt(60))) + any("", "-0", "-1");
    }

    private String bound(final String end) {
        return any(end, id(), "(" + id());
    }

    private String count() {
        return maybe(2, " count " + random.nextInt(-1, 12));
    }

    private String trimming() {
        return random.nextBoolean()
                ? "MAXLEN " + maybe(2, "= ") + random.nextInt(60)
                : "minid " + maybe(2, "= ") + id();
    }

    private String maybe(final int oneIn, final String text) {
        return random.nextInt(oneIn) == 0 ? text : "";
    }

    private String any(final String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
