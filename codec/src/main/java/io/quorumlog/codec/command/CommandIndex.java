package io.quorumlog.codec.command;

import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** A hash table from names to commands, with linear probing. It ignores case and does not allocate. */
final class CommandIndex {
    private final @Nullable Command[] commands;
    private final byte[][] names;

    CommandIndex(final Command[] all) {
        final int capacity = Integer.highestOneBit(all.length) * 8;
        commands = new Command[capacity];
        names = new byte[capacity][];
        for (final Command command : all) {
            final byte[] name = command.name().getBytes(StandardCharsets.US_ASCII);
            int slot = firstSlot(name[0], name[name.length - 1], name.length);
            while (commands[slot] != null) {
                slot = nextSlot(slot);
            }
            commands[slot] = command;
            names[slot] = name;
        }
    }

    @Nullable
    Command find(final DirectBuffer buffer, final int offset, final int length) {
        if (length == 0) {
            return null;
        }
        int slot = firstSlot(upper(buffer.getByte(offset)), upper(buffer.getByte(offset + length - 1)), length);
        while (commands[slot] != null && !matches(names[slot], buffer, offset, length)) {
            slot = nextSlot(slot);
        }
        return commands[slot];
    }

    /** Hashes only the ends, so a name of any length costs the same. */
    private int firstSlot(final int first, final int last, final int length) {
        return ((first * 31 + last) * 31 + length) & (commands.length - 1);
    }

    private int nextSlot(final int slot) {
        return (slot + 1) & (commands.length - 1);
    }

    private static boolean matches(final byte[] name, final DirectBuffer buffer, final int offset, final int length) {
        if (name.length != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (upper(buffer.getByte(offset + i)) != name[i]) {
                return false;
            }
        }
        return true;
    }

    private static int upper(final byte b) {
        return b >= 'a' && b <= 'z' ? b - ('a' - 'A') : b;
    }
}
