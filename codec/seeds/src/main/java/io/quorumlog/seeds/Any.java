package io.quorumlog.seeds;

import java.util.SplittableRandom;

/** Draws random values. Each value is possible, and those at the edges, where mistakes are, come often. */
public final class Any {
    /** Every eighth number is one of these, or right beside one. */
    private static final long[] EDGES = {
        0, Byte.MIN_VALUE, Byte.MAX_VALUE, Integer.MIN_VALUE, Integer.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE
    };

    private Any() {}

    /** One of the choices, each as likely as the others. */
    @SafeVarargs
    public static <T> T of(final SplittableRandom random, final T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Any long: short ones as often as long ones, negative as often as positive. */
    public static long number(final SplittableRandom random) {
        return random.nextInt(8) == 0
                ? EDGES[random.nextInt(EDGES.length)] + random.nextInt(-1, 2)
                : random.nextLong() >> random.nextInt(Long.SIZE);
    }

    /** A number from {@code least} to {@code most}, both included; every fourth is one of the two. */
    public static int between(final SplittableRandom random, final int least, final int most) {
        return switch (random.nextInt(8)) {
            case 0 -> least;
            case 1 -> most;
            default -> random.nextInt(least, most + 1);
        };
    }

    /** From none to {@code most} bytes. Half of the arrays repeat a few values, among them 0 and the extremes. */
    public static byte[] bytes(final SplittableRandom random, final int most) {
        final byte[] bytes = new byte[between(random, 0, most)];
        random.nextBytes(bytes);
        if (random.nextBoolean()) {
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = of(
                        random, (byte) 0, (byte) 1, (byte) -1, Byte.MIN_VALUE, Byte.MAX_VALUE, (byte) '\n', bytes[i]);
            }
        }
        return bytes;
    }

    /**
     * From none to {@code most} code points: control characters, ASCII, Latin, all others, and halves of surrogate
     * pairs.
     */
    public static String text(final SplittableRandom random, final int most) {
        final int[] codePoints = new int[between(random, 0, most)];
        for (int i = 0; i < codePoints.length; i++) {
            codePoints[i] =
                    random.nextInt(of(random, 1 << 5, 1 << 7, 1 << 7, 1 << 8, 1 << 16, Character.MAX_CODE_POINT + 1));
        }
        return new String(codePoints, 0, codePoints.length);
    }
}
