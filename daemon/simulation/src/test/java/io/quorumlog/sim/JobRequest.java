package io.quorumlog.sim;

import io.quorumlog.codec.resp.Reply;
import java.util.function.Consumer;

/** A command for the tracked queue with the checks of its reply, which are the same inside and outside a transaction. */
record JobRequest(String text, Consumer<Reply> onAnswer, Consumer<Reply.Failure> onFailure) {
    JobRequest(final String text, final Consumer<Reply> onAnswer) {
        this(text, onAnswer, failure -> {});
    }

    JobRequest(final String text) {
        this(text, reply -> {});
    }
}
