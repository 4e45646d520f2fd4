package io.quorumlog.process;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Random commands for consumer groups, some of them invalid. A delivery is either recent or days old, and an idle time is
 * compared with about a day, so the clocks decide nothing.
 */
final class RandomGroupCommands {
    private static final String MAX = "18446744073709551615";
    private static final String DAY_MS = "86400000";
    private static final String[] ODD_WORDS = {
        "",
        "x",
        "-",
        "+",
        "(",
        "(-",
        "-1",
        "0",
        "(0-0",
        "1-",
        "1-2-3",
        "1.5",
        ">",
        "$",
        "COUNT",
        "STREAMS",
        "NOACK",
        "GROUP",
        "IDLE",
        "TIME",
        "FORCE",
        "JUSTID",
        "LASTID",
        "RETRYCOUNT",
        "MKSTREAM",
        "ENTRIESREAD",
        "18446744073709551616",
        "(" + MAX + "-" + MAX,
        "1-*"
    };

    private final SplittableRandom random;
    private int clock = 1;

    RandomGroupCommands(final SplittableRandom random) {
        this.random = random;
    }

    String next() {
        if (random.nextInt(3) == 0) {
            return ofStream();
        }
        final List<String> words = new ArrayList<>(List.of(ofGroup().split(" ", -1)));
        if (random.nextInt(7) == 0) {
            final int at = random.nextInt(1, words.size());
            switch (random.nextInt(3)) {
                case 0 -> words.remove(at);
                case 1 -> words.set(at, any(ODD_WORDS));
                default -> words.add(at + 1, any(ODD_WORDS));
            }
        }
        return dependsOnClock(words) ? next() : String.join(" ", words);
    }

    /** Whether a change has made a small number an idle time. */
    private static boolean dependsOnClock(final List<String> words) {
        for (int at = 1; at < words.size(); at++) {
            final boolean isIdleTime =
                    words.get(at - 1).equals("IDLE") || (at == 4 && words.get(0).endsWith("CLAIM"));
            if (isIdleTime && words.get(at).matches("[1-9]\\d{0,6}")) {
                return true;
            }
        }
        return false;
    }

    private String ofStream() {
        final int choice = random.nextInt(400);
        if (choice < 350) {
            clock += random.nextInt(2);
            return "XADD " + key() + maybe(40, " MAXLEN " + random.nextInt(40)) + " " + clock + "-* f " + clock;
        } else if (choice < 385) {
            return "XDEL " + key() + ids();
        } else if (choice < 398) {
            return any("XTRIM " + key() + " MINID " + id(), "XLEN " + key(), "DBSIZE");
        }
        return any("DEL " + key(), "EXPIRE " + key() + " -1", "FLUSHALL");
    }

    private String ofGroup() {
        final String group = key() + " " + group();
        final int choice = random.nextInt(200);
        if (choice < 50) {
            return "XREADGROUP GROUP " + group() + " " + consumer() + count() + maybe(10, " NOACK") + " STREAMS "
                    + key() + maybe(4, " " + key() + " " + start()) + " " + start();
        } else if (choice < 75) {
            return "XACK " + group + ids();
        } else if (choice < 100) {
            return "XPENDING " + group + (random.nextInt(3) == 0 ? "" : pendingRange());
        } else if (choice < 125) {
            return "XCLAIM " + group + " " + consumer() + " " + minIdle() + ids() + claimOptions();
        } else if (choice < 145) {
            return "XAUTOCLAIM " + group + " " + consumer() + " " + minIdle() + " " + bound("-") + count()
                    + maybe(2, " JUSTID");
        } else if (choice < 170) {
            return "XINFO "
                    + any("GROUPS " + key(), "CONSUMERS " + group, "STREAM " + key() + any("", " FULL" + count()));
        } else if (choice < 185) {
            return "XGROUP CREATE " + group + " " + any("0", "$", id()) + maybe(2, " MKSTREAM") + entriesRead();
        } else if (choice < 191) {
            return "XGROUP SETID " + group + " " + any("0", "$", "-", id(), id()) + entriesRead();
        } else if (choice < 199) {
            return "XGROUP " + any("CREATECONSUMER ", "DELCONSUMER ") + group + " " + consumer();
        }
        return "XGROUP DESTROY " + group;
    }

    private String pendingRange() {
        return maybe(3, " IDLE " + minIdle()) + " " + bound("-") + " " + bound("+") + " " + random.nextInt(-1, 40)
                + maybe(2, " " + consumer());
    }

    private String claimOptions() {
        return maybe(3, any(" IDLE 864000000", " TIME 5000", " TIME 99999999999999", " IDLE -5"))
                + maybe(5, " RETRYCOUNT " + random.nextInt(-1, 9))
                + maybe(4, " FORCE")
                + maybe(3, " JUSTID")
                + maybe(15, " LASTID " + id());
    }

    private String entriesRead() {
        return maybe(4, " ENTRIESREAD " + random.nextInt(-2, 30));
    }

    private String minIdle() {
        return any("0", "0", "-3", DAY_MS);
    }

    private String key() {
        return "s" + random.nextInt(1 + random.nextInt(3));
    }

    private String group() {
        return any("g", "g", "g", "g1", "");
    }

    private String consumer() {
        return any("a", "ab", "b", "");
    }

    private String start() {
        return any(">", ">", ">", ">", "0", id());
    }

    private String ids() {
        final StringBuilder ids = new StringBuilder();
        for (int count = 1 + random.nextInt(1 + random.nextInt(12)); count > 0; count--) {
            ids.append(' ').append(id());
        }
        return ids.toString();
    }

    private String id() {
        return Math.max(0, clock + 1 - random.nextInt(1 + random.nextInt(60))) + any("", "-0", "-1");
    }

    private String bound(final String end) {
        return any(end, end, id(), "(" + id());
    }

    private String count() {
        return maybe(2, " count " + random.nextInt(-1, 12));
    }

    private String maybe(final int oneIn, final String text) {
        return random.nextInt(oneIn) == 0 ? text : "";
    }

    private String any(final String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
