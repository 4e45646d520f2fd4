package io.quorumlog.client.web;

import io.quorumlog.client.ConflictException;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.ServerErrorException;
import io.quorumlog.client.TooBigException;
import io.quorumlog.client.TrimmedException;
import io.quorumlog.client.UncertainException;
import io.quorumlog.client.json.JsonText;

/** A request is answered with an error: a status of HTTP, and a text for the person at the page. */
final class Refusal extends Exception {
    private static final long serialVersionUID = 1L;
    private static final long NONE = -1;

    private final int status;
    private final long last;

    Refusal(int status, String text) {
        this(status, text, NONE);
    }

    private Refusal(int status, String text, long last) {
        super(text, null, false, false);
        this.status = status;
        this.last = last;
    }

    /** What has become of a request, with this text; the status tells the page what to advise. */
    static Refusal of(QuorumLogException e, String text) {
        if (e instanceof ConflictException conflict) {
            return new Refusal(409, text, conflict.last());
        }
        if (e instanceof TooBigException) {
            return new Refusal(413, text);
        }
        if (e instanceof UncertainException) {
            return new Refusal(504, text);
        }
        if (e instanceof TrimmedException) {
            return new Refusal(410, text);
        }
        return new Refusal(e instanceof ServerErrorException ? 502 : 503, text);
    }

    int status() {
        return status;
    }

    byte[] json() {
        return JsonText.object(json -> {
            if (last != NONE) {
                json.writeNumberField("last", last);
            }
            json.writeStringField("text", getMessage());
        });
    }
}
