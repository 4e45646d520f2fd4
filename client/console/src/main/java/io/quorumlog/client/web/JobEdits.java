package io.quorumlog.client.web;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.queue.ActionResult;
import io.quorumlog.client.queue.JobAction;
import io.quorumlog.client.queue.JobFilter;
import io.quorumlog.client.queue.JobSearch;
import io.quorumlog.client.queue.JobSelection;
import io.quorumlog.client.queue.JobState;
import io.quorumlog.client.queue.QueueReader;
import io.quorumlog.client.streams.DeadLetter;
import io.quorumlog.client.streams.StreamReader;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Serves the actions on jobs. A bulk action takes two requests: one counts the jobs, and one changes exactly those. Thread-safe. */
@NullMarked
final class JobEdits {
    /** Of the selections that wait for a confirmation. */
    private static final int MAX_SELECTIONS = 32;

    private static final int MAX_SELECTED_JOBS = 1_000_000;

    private final Supplier<QuorumLogClient> client;
    private final Outage outage;
    private final Map<String, JobSelection> selections = new LinkedHashMap<>();

    JobEdits(final Supplier<QuorumLogClient> client, final Outage outage) {
        this.client = client;
        this.outage = outage;
    }

    /** Changes a job if it is still as the page has shown it. */
    static String changeOne(final Request request, final QuorumLogClient client) throws Refusal {
        final QueueReader queue = new QueueReader(client, request.name("stream"), request.name("group"));
        final JobAction action = action(request);
        final JobSelection selection = new JobSelection(queue, action);
        final long deliveries = request.number("deliveries", 0, Long.MAX_VALUE, 0);
        selection.add(JobListing.state(request), request.name("holder"), request.id("id"), deliveries);
        final ActionResult result = selection.apply(_ -> true);
        if (result.changed() == 0 || !result.isComplete()) {
            throw new Refusal(result.text().contains("UNCERTAIN") ? 504 : 409, result.text());
        }
        return action == JobAction.RETRY ? request.id("id") + " is due now." : sentence(result.text());
    }

    void selectJobs(final Request request) throws IOException, Refusal {
        final byte[] stream = request.name("stream");
        final byte[] group = request.name("group");
        final JobAction action = action(request);
        final JobFilter filter = JobListing.filter(request);
        ProgressAnswer.serve(request, outage, answer -> {
            final QueueReader queue = new QueueReader(client.get(), stream, group);
            final JobSelection selection = new JobSelection(queue, action);
            final JobSearch search = selection.search(queue, filter);
            search.run(() -> mayContinue(selection, answer));
            return keep(selection, search.uncovered());
        });
    }

    /** Selects the dead letters that a stream's page lists for the same parameters. */
    void selectDeadLetters(final Request request) throws IOException, Refusal {
        final byte[] stream = request.name("stream");
        final String first = request.has("from") ? request.id("from").toString() : "-";
        final String last = request.has("to") ? request.id("to").toString() : "+";
        final Predicate<byte[]> filter = StreamPages.containing(request.has("from") ? "" : request.text("text"));
        ProgressAnswer.serve(request, outage, answer -> {
            final JobSelection selection = JobSelection.ofDeadLetters(client.get());
            try {
                new StreamReader(client.get(), stream).forward(first, last, Long.MAX_VALUE, message -> {
                    if (!mayContinue(selection, answer)) {
                        throw new CancellationException();
                    }
                    if (DeadLetter.of(message) != null
                            && message.fields().stream().anyMatch(filter)) {
                        selection.add(JobState.DEAD, stream, message.id(), 0);
                    }
                });
                return keep(selection, List.of());
            } catch (CancellationException stopped) {
                return keep(selection, List.of("newer dead letters"));
            }
        });
    }

    void changeSelected(final Request request) throws IOException, Refusal {
        final JobSelection selection = take(request.text("selection"));
        ProgressAnswer.serve(request, outage, answer -> {
            final ActionResult result = selection.apply(
                    soFar -> answer.report(json -> json.writeStringField("text", sentence(soFar.text()))));
            return json -> {
                json.writeStringField(
                        "text", sentence(result.isComplete() ? result.text() : outage.addTo(result.text())));
                json.writeBooleanField("isComplete", result.isComplete());
            };
        });
    }

    private static boolean mayContinue(final JobSelection selection, final ProgressAnswer answer) {
        return !selection.isFull() && answer.report(json -> json.writeStringField("text", selection.text()));
    }

    private synchronized JsonText.Fields keep(final JobSelection selection, final List<String> uncovered) {
        final String key = UUID.randomUUID().toString();
        selections.put(key, selection);
        while (selections.size() > MAX_SELECTIONS
                || selections.values().stream().mapToInt(JobSelection::size).sum() > MAX_SELECTED_JOBS) {
            selections.remove(selections.keySet().iterator().next());
        }
        return json -> {
            json.writeStringField("selection", selection.size() == 0 ? null : key);
            json.writeStringField("text", selection.text());
            json.writeStringField("uncovered", String.join("; ", uncovered));
        };
    }

    private synchronized JobSelection take(final String key) throws Refusal {
        final JobSelection selection = selections.remove(key);
        if (selection == null) {
            throw new Refusal(409, "the console no longer has this selection of jobs; start the action again");
        }
        return selection;
    }

    private static JobAction action(final Request request) throws Refusal {
        return JobAction.parse(request.text("action"))
                .orElseThrow(() -> new Refusal(400, "action=: must be retry, requeue, dead-letter or delete"));
    }

    static String sentence(final String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
    }
}
