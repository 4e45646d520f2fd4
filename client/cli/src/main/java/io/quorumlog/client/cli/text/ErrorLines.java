package io.quorumlog.client.cli.text;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Standard error: whole lines in UTF-8; one that can't be written changes nothing. */
public final class ErrorLines {
    /** An address with a password may come back in any message: as an unknown option, or as an unknown command. */
    private static final Pattern PASSWORD = Pattern.compile("(?<=:)\\S+(?=@)|(?<=(?i:password|pwd)=)[^\\s']+");

    private final OutputStream err;

    public ErrorLines(OutputStream err) {
        this.err = err;
    }

    public void line(String message) {
        unmaskedLine(PASSWORD.matcher(message).replaceAll("***"));
    }

    /** For a search text that the user is to copy, in which an email address would be mistaken for a password. */
    public void unmaskedLine(final String message) {
        final String oneLine = message.replace('\n', ' ').replace('\r', ' ');
        try {
            err.write(
                    ("client: " + PayloadText.withoutLayoutControls(oneLine) + "\n").getBytes(StandardCharsets.UTF_8));
            err.flush();
        } catch (IOException e) {
            // the exit status says it too
        }
    }
}
