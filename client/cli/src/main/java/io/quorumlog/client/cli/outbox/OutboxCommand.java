package io.quorumlog.client.cli.outbox;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.Format;
import io.quorumlog.client.cli.text.Keywords;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.jobs.OutboxRelay;
import io.quorumlog.jobs.OutboxStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.postgresql.ds.PGSimpleDataSource;

/** Runs, inspects and repairs the relay of a database's outbox. */
public record OutboxCommand(
        QuorumLogClient.Builder cluster,
        Options options,
        Map<String, String> environment,
        Output output,
        ErrorLines errors,
        Confirmation confirmation) {
    public static final String NAME = "outbox";

    private static final String RECEIPTS_AGE = "--receipts-age";
    private static final String RECEIPTS_SIZE = "--receipts-size";
    private static final String MAX_AGE = "--max-age";
    private static final String JSON = "--json";
    private static final String FUNCTION = "--function";
    private static final String SUBMIT = "--submit";

    /** Returns the exit status. */
    public int run(final List<byte[]> words) throws Options.Ends {
        try {
            return switch (Keywords.at(words, 1)) {
                case "schema" -> schema(OutboxArguments.parse(words));
                case "run" -> relay(OutboxArguments.parse(words));
                case "status" -> status(OutboxArguments.parse(words));
                case "retry" -> retry(OutboxArguments.parse(words));
                case "resume" -> resume(OutboxArguments.parse(words));
                default -> throw Options.wrong("outbox needs one of schema, run, status, retry and resume");
            };
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(e.getMessage(), Options.WRONG);
        } catch (JobsException e) {
            throw new CommandFailure(e.getMessage());
        }
    }

    private int schema(final OutboxArguments arguments) {
        final Optional<String> schema = arguments.schema(environment);
        if (arguments.has(FUNCTION) && arguments.has(SUBMIT)) {
            throw new IllegalArgumentException(FUNCTION + " and " + SUBMIT + " print different SQL; run one at a time");
        }
        if (arguments.has(SUBMIT)) {
            output.text(schema.map(OutboxAdmin::submitUpgradeIn).orElseGet(OutboxAdmin::submitUpgrade));
        } else if (arguments.has(FUNCTION)) {
            output.text(schema.map(OutboxAdmin::functionIn).orElseGet(OutboxAdmin::function));
        } else {
            output.text(schema.map(OutboxAdmin::schemaIn).orElseGet(OutboxAdmin::schema));
        }
        return 0;
    }

    /** It runs until a signal ends the process, so returning is a failure. */
    private int relay(final OutboxArguments arguments) {
        final PGSimpleDataSource source = dataSource();
        try (Jobs jobs = connect()) {
            final OutboxRelay.Builder builder = OutboxRelay.builder(jobs, source);
            arguments.schema(environment).ifPresent(builder::schema);
            arguments.duration(RECEIPTS_AGE).ifPresent(builder::receiptsAge);
            arguments.size(RECEIPTS_SIZE).ifPresent(builder::receiptsSize);
            errors.line("relaying jobs " + route(source, arguments));
            final OutboxRelay relay = builder.start();
            Runtime.getRuntime().addShutdownHook(new Thread(relay::close));
            relay.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return 1;
    }

    private int status(final OutboxArguments arguments) {
        final Duration maxAge = arguments.duration(MAX_AGE).orElse(OutboxStatus.DEFAULT_MAX_AGE);
        final OutboxStatus status = admin(dataSource(), arguments).status();
        final List<String> problems = status.problems(maxAge);
        final boolean isJson = arguments.has(JSON) || options.format() == Format.JSON;
        if (isJson) {
            output.bytes(JsonText.object(json -> write(json, status, problems))).endLine();
        } else {
            print(status);
        }
        output.flush();
        problems.forEach(errors::line);
        if (!isJson) {
            status.warnings().forEach(this::warn);
        }
        return problems.isEmpty() ? 0 : 1;
    }

    private void print(final OutboxStatus status) {
        output.line("waiting:" + status.waiting());
        output.line("oldest_age_ms:" + status.oldestAge().toMillis());
        output.line("failed:" + status.failed());
        output.line("held:" + status.held().size());
        status.relaySilence().ifPresent(silence -> output.line("relay_silence_ms:" + silence.toMillis()));
    }

    private static void write(final JsonGenerator json, final OutboxStatus status, final List<String> problems)
            throws IOException {
        json.writeNumberField("waiting", status.waiting());
        json.writeNumberField("oldest_age_ms", status.oldestAge().toMillis());
        json.writeNumberField("failed", status.failed());
        json.writeObjectFieldStart("held");
        for (final Map.Entry<String, String> hold : status.held().entrySet()) {
            json.writeStringField(hold.getKey(), hold.getValue());
        }
        json.writeEndObject();
        json.writeObjectField(
                "relay_silence_ms",
                status.relaySilence().map(Duration::toMillis).orElse(null));
        writeArray(json, "problems", problems);
        if (!status.warnings().isEmpty()) {
            writeArray(json, "warnings", status.warnings());
        }
    }

    private static void writeArray(final JsonGenerator json, final String name, final List<String> texts)
            throws IOException {
        json.writeFieldName(name);
        json.writeArray(texts.toArray(String[]::new), 0, texts.size());
    }

    private int retry(final OutboxArguments arguments) {
        final int count = admin(dataSource(), arguments).retry();
        output.line("failed rows that will be tried again: " + count);
        if (count > 0) {
            errors.line(
                    "later rows have passed them, so a row with a key may undo a later replacement or cancellation");
        }
        return 0;
    }

    private int resume(final OutboxArguments arguments) {
        final PGSimpleDataSource source = dataSource();
        try (Jobs jobs = connect()) {
            if (!admin(source, arguments).resume(jobs, () -> confirmResume(source, arguments))) {
                throw new CommandFailure("nothing was changed; to resume, add " + Confirmation.YES);
            }
        }
        output.line("resumed; running relays continue by themselves");
        return 0;
    }

    private boolean confirmResume(final PGSimpleDataSource source, final OutboxArguments arguments) {
        output.line("Relays will send jobs " + route(source, arguments) + ".");
        output.line("Waiting rows: " + admin(source, arguments).status().waiting());
        output.line("A row that was sent before, and whose receipt is gone, will be sent again.");
        output.line("If this database is a copy, do not resume: its rows would become the original's jobs.");
        return arguments.has(Confirmation.YES) || confirmation.ask("Resume?");
    }

    private PGSimpleDataSource dataSource() {
        return DatabaseUrl.dataSource(environment, this::warn);
    }

    private OutboxAdmin admin(final PGSimpleDataSource source, final OutboxArguments arguments) {
        final Optional<String> schema = arguments.schema(environment);
        return schema.isPresent() ? new OutboxAdmin(source, schema.get()) : new OutboxAdmin(source);
    }

    private void warn(final String warning) {
        errors.line("warning: " + warning);
    }

    private String route(final PGSimpleDataSource source, final OutboxArguments arguments) {
        final Optional<String> schema = arguments.schema(environment).map(name -> "the schema '" + name + "' of ");
        return "from " + schema.orElse("") + DatabaseUrl.describe(source) + " to the cluster at " + options.servers();
    }

    private Jobs connect() {
        return Jobs.connect(cluster, Objects.requireNonNullElse(options.timeout(), QuorumLogClient.DEFAULT_TIMEOUT));
    }
}
