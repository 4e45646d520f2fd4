package io.quorumlog.client.web;

import com.sun.net.httpserver.HttpExchange;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.streams.MessageId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A request to the console, and its answer. */
final class Request implements AutoCloseable {
    private static final int NO_BODY = -1;

    /** Of every answer. No header ever allows another origin to read one. */
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self';"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'",
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "no-referrer",
            "Cross-Origin-Resource-Policy",
            "same-origin",
            "Cache-Control",
            "no-store");

    private final HttpExchange exchange;
    private final PatientOutput.Guard guard;
    private final Map<String, String> parameters = new HashMap<>();
    private PatientOutput out; // null until the answer begins

    Request(HttpExchange exchange, PatientOutput.Guard guard) {
        this.exchange = exchange;
        this.guard = guard;
    }

    /** @throws Refusal if the query can't be read. */
    void readQuery() throws Refusal {
        String query = exchange.getRequestURI().getRawQuery();
        if (query == null || query.isEmpty()) {
            return;
        }
        for (String parameter : query.split("&")) {
            int equals = parameter.indexOf('=');
            try {
                parameters.put(
                        parameter.substring(0, Math.max(0, equals)),
                        URLDecoder.decode(parameter.substring(equals + 1), StandardCharsets.UTF_8));
            } catch (IllegalArgumentException e) {
                throw new Refusal(400, "malformed query parameter: " + parameter);
            }
        }
    }

    /** A header that was sent once; null if it was not, or more than once. */
    String header(String name) {
        List<String> values = exchange.getRequestHeaders().get(name);
        return values == null || values.size() != 1 ? null : values.get(0);
    }

    boolean hasHeader(String name) {
        return exchange.getRequestHeaders().containsKey(name);
    }

    String method() {
        return exchange.getRequestMethod();
    }

    String path() {
        return exchange.getRequestURI().getPath();
    }

    boolean has(String name) {
        return parameters.containsKey(name);
    }

    /** A parameter's text, empty if it is not there. */
    String text(String name) {
        return parameters.getOrDefault(name, "");
    }

    /** A required parameter in Base64. */
    byte[] name(String parameter) throws Refusal {
        if (!has(parameter)) {
            throw new Refusal(400, parameter + "=: is missing");
        }
        return decode(text(parameter));
    }

    static byte[] decode(String base64) throws Refusal {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new Refusal(400, "names and fields must be in Base64");
        }
    }

    MessageId id(String parameter) throws Refusal {
        MessageId id = MessageId.parse(text(parameter));
        if (id == null) {
            throw new Refusal(400, parameter + "=: must be a message ID");
        }
        return id;
    }

    /** A parameter that is a whole number. */
    long number(String name, long least, long most) throws Refusal {
        String digits = text(name);
        try {
            long number = digits.matches("[0-9]{1,19}") ? Long.parseLong(digits) : NO_BODY;
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException e) {
            // more than a long holds
        }
        throw new Refusal(400, name + "=" + digits + ": must be a whole number from " + least + " to " + most);
    }

    /** The same; a default if it is not there. */
    long number(String name, long least, long most, long otherwise) throws Refusal {
        return has(name) ? number(name, least, most) : otherwise;
    }

    /** The body, of at most so many bytes. */
    byte[] body(int most) throws IOException, Refusal {
        InputStream in = exchange.getRequestBody();
        byte[] body = in.readNBytes(most);
        if (in.read() >= 0) {
            throw new Refusal(413, "the payload exceeds the maximum of " + most + " bytes");
        }
        return body;
    }

    /** A header of the answer. */
    void header(String name, String value) {
        exchange.getResponseHeaders().set(name, value);
    }

    /** Answers with an error. What is left of the request is read first: who still sends would not see the answer. */
    void refuse(Refusal refusal) throws IOException {
        exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
        answer(refusal.status(), "application/json", refusal.json());
    }

    void answer(JsonText.Fields fields) throws IOException {
        answer(200, "application/json", JsonText.object(fields));
    }

    void answer(int status, String type, byte[] body) throws IOException {
        boolean hasBody = body.length > 0 && !method().equals("HEAD");
        try (OutputStream answer = begin(status, type, hasBody ? body.length : NO_BODY)) {
            answer.write(body, 0, hasBody ? body.length : 0);
        }
    }

    /** Begins an answer whose length is not known yet. */
    OutputStream begin(String type) throws IOException {
        return begin(200, type, 0);
    }

    private OutputStream begin(int status, String type, long length) throws IOException {
        header("Content-Type", type);
        HEADERS.forEach(this::header);
        exchange.sendResponseHeaders(status, length);
        out = new PatientOutput(exchange.getResponseBody(), guard);
        return out;
    }

    @Override
    public void close() {
        if (out != null) {
            out.leaveGuard();
        }
        exchange.close();
    }
}
