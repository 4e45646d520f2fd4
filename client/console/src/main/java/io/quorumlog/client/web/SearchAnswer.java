package io.quorumlog.client.web;

import io.quorumlog.client.json.JsonText;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Locale;

/** A search's findings as lines of JSON. The answer begins with the first one, so that an error before it has a status. */
final class SearchAnswer implements EntrySearch.Listener {
    private final Request request;
    private OutputStream out;

    SearchAnswer(Request request) {
        this.request = request;
    }

    @Override
    public void hit(LogEntry entry) throws IOException {
        line(json -> {
            json.writeFieldName("entry");
            entry.write(json);
        });
    }

    @Override
    public void reached(long index) throws IOException {
        line(json -> json.writeNumberField("reached", index));
    }

    @Override
    public void end(EntrySearch.End end, long next) throws IOException {
        line(json -> {
            json.writeStringField("end", end.name().toLowerCase(Locale.ROOT));
            json.writeNumberField("next", next);
        });
        out.close();
    }

    private void line(JsonText.Fields fields) throws IOException {
        if (out == null) {
            out = request.begin("application/x-ndjson");
        }
        byte[] line = JsonText.object(fields);
        out.write(line);
        out.write('\n');
        out.flush();
    }
}
