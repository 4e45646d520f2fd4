package io.quorumlog.client.cli.text;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.NullMarked;

/** Asks the person at the terminal before a command destroys something. */
@FunctionalInterface
@NullMarked
public interface Confirmation {
    /** The option that answers the question in advance. */
    String YES = "--yes";

    /** For a script, which can't be asked. */
    Confirmation NOBODY = new Confirmation() {
        @Override
        public boolean ask(final String question) {
            return false;
        }

        @Override
        public boolean isPossible() {
            return false;
        }
    };

    /** Returns whether the answer is yes. */
    boolean ask(String question);

    /** Whether a person is there to answer. */
    default boolean isPossible() {
        return true;
    }

    static boolean isYes(final String answer) {
        return answer.strip().matches("(?i)y|yes");
    }

    /** Reads one line as the answer, and nothing beyond it. */
    static Confirmation atTerminal(final InputStream in, final Output output) {
        return question -> {
            output.text(question + " [y/N] ").flush();
            final StringBuilder answer = new StringBuilder();
            try {
                for (int next = in.read(); next >= 0 && next != '\n' && answer.length() < 4096; next = in.read()) {
                    answer.append((char) next);
                }
            } catch (IOException e) {
                return false;
            }
            return isYes(answer.toString());
        };
    }
}
