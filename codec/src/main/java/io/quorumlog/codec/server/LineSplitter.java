package io.quorumlog.codec.server;

import static io.quorumlog.codec.server.RespLimits.MAX_ARGUMENTS;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Cuts the line of an inline command into arguments. Blanks are spaces and tabs. */
final class LineSplitter {
    private static final int NONE = Integer.MAX_VALUE;

    private LineSplitter() {}

    /**
     * Adds the arguments of a line to a request that is wrapped round the line; none if the line is blank. Some
     * commands take the rest of the line as their last argument: verbatim, if it is more than blanks. An entry's
     * payload begins behind one blank, so that an indented line keeps its indentation; other arguments may have more
     * blanks before them. Words beyond {@link RespLimits#MAX_ARGUMENTS} belong to the last argument.
     *
     * @param lineEnd where the line's ending begins in the request's buffer.
     */
    static void split(Request request, int lineEnd) {
        DirectBuffer buffer = request.buffer();
        int restOfLine = NONE;
        int payload = NONE;
        int index = blanksEnd(buffer, request.start(), lineEnd);
        while (index < lineEnd) {
            int count = request.argumentCount();
            boolean last = count == restOfLine || count == MAX_ARGUMENTS - 1;
            int end = last ? lineEnd : wordEnd(buffer, index, lineEnd);
            request.add(index - request.start(), end - index);
            if (count == 0) {
                payload = request.payloadArgument() == 0 ? NONE : request.payloadArgument();
                restOfLine = request.echoesText() ? 1 : payload;
            }
            index = blanksEnd(buffer, end, lineEnd);
            if (count + 1 == payload && index < lineEnd) {
                index = end + 1;
            }
        }
    }

    /** Splits a stream command again if it has quotes. Its arguments are then in a copy, because the line may be parsed again. */
    static void unquote(Request request, int lineEnd) {
        boolean hasQuote = false;
        for (int i = 1; i < request.argumentCount(); i++) {
            hasQuote |= QuotedWords.isQuote(request.buffer().getByte(request.argumentOffset(i)));
        }
        if (!hasQuote || !request.isAsInRedis()) {
            return;
        }
        byte[] line = new byte[lineEnd - request.start()];
        request.buffer().getBytes(request.start(), line);
        UnsafeBuffer copy = new UnsafeBuffer(new byte[line.length + Long.BYTES]);
        QuotedWords words = new QuotedWords(line);
        request.begin(true);
        request.wrap(copy, 0);
        for (int at = 0; words.hasNext(); ) {
            byte[] word = words.next();
            copy.putBytes(at, word);
            request.add(at, word.length);
            at += word.length;
        }
    }

    static boolean hasBlank(DirectBuffer buffer, int from, int to) {
        return wordEnd(buffer, from, to) < to;
    }

    private static int blanksEnd(DirectBuffer buffer, int index, int lineEnd) {
        while (index < lineEnd && isBlank(buffer.getByte(index))) {
            index++;
        }
        return index;
    }

    private static int wordEnd(DirectBuffer buffer, int index, int lineEnd) {
        while (index < lineEnd && !isBlank(buffer.getByte(index))) {
            index++;
        }
        return index;
    }

    private static boolean isBlank(byte b) {
        return b == ' ' || b == '\t';
    }
}
