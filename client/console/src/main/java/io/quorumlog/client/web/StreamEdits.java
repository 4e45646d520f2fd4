package io.quorumlog.client.web;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.queue.JobState;
import io.quorumlog.client.streams.JobPlace;
import io.quorumlog.client.streams.JobVerdict;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.QueueActions;
import io.quorumlog.client.streams.Requeue;
import io.quorumlog.client.streams.RequeueTally;
import io.quorumlog.client.streams.ScheduledJobs;
import io.quorumlog.client.streams.StreamActions;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamNames;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.client.streams.TrackedJobs;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Serves the page's changes to streams. The nodes check the user's role. */
@NullMarked
final class StreamEdits {
    private static final String NOW_UNKNOWN = " Its tracked job could not be canceled, so its state is now unknown.";

    private static final Set<JobState> CANCELABLE = EnumSet.range(JobState.SCHEDULED, JobState.RETRYING);

    private StreamEdits() {}

    static void serve(Request request, QuorumLogClient client, Outage outage) throws IOException, Refusal {
        try {
            String outcome = run(request, client);
            request.answer(json -> json.writeStringField("text", outcome));
        } catch (StreamException e) {
            String text = String.valueOf(e.getMessage());
            throw new Refusal(text.matches("(?s)(stopped at \\S+ )?UNCERTAIN.*") ? 504 : 502, outage.addTo(text));
        }
    }

    private static String run(Request request, QuorumLogClient client) throws IOException, Refusal {
        final StreamActions actions = new StreamActions(client);
        byte[] stream = request.name("stream");
        return switch (request.path()) {
            case "/add" -> "Added as " + add(request, stream, actions) + ".";
            case "/seek" -> {
                actions.seek(stream, request.name("group"), request.id("id"));
                yield "The group is reset.";
            }
            case "/requeue" -> {
                final Requeue.Returned returned =
                        new Requeue(client, stream, Requeue.Options.NONE).one(request.id("id"));
                final RequeueTally tally = new RequeueTally();
                tally.add(returned);
                yield "Requeued as " + returned.id() + " in " + StreamNames.quoted(returned.stream()) + "."
                        + warnings(tally);
            }
            case "/change-job" -> JobEdits.changeOne(request, client);
            case "/cancel-job" -> cancelJob(client, stream, request);
            case "/run-scheduled" ->
                "Added to the target as " + new ScheduledJobs(client, stream).runNow(request.id("id")) + ".";
            case "/cancel-scheduled" -> {
                if (!new ScheduledJobs(client, stream).cancel(request.id("id"))) {
                    throw new Refusal(409, "it is no longer scheduled: it has moved, or was canceled");
                }
                yield "The message is canceled.";
            }
            case "/create-group" -> {
                actions.change("XGROUP", "CREATE", stream, request.name("group"), 0);
                yield "The group is created.";
            }
            case "/delete-group" ->
                deleted("group", actions.change("XGROUP", "DESTROY", stream, request.name("group")));
            case "/delete-message" -> deleteMessage(client, stream, request.id("id"));
            case "/delete-stream" -> deleted("stream", actions.change("DEL", stream));
            case "/acknowledge" -> acknowledge(client, stream, request);
            case "/claim" ->
                ifPending(
                        array(
                                        actions.change(
                                                "XCLAIM",
                                                stream,
                                                request.name("group"),
                                                request.name("consumer"),
                                                0,
                                                request.id("id"),
                                                "RETRYCOUNT",
                                                0,
                                                "JUSTID"),
                                        0)
                                .size(),
                        "Claimed ",
                        request);
            default -> changeQueue(request, new QueueActions(client, stream, request.name("group")));
        };
    }

    private static String deleteMessage(final QuorumLogClient client, final byte[] stream, final MessageId id)
            throws Refusal {
        final TrackedJobs ofSchedule = TrackedJobs.ofSchedule(client, stream);
        final TrackedJobs jobs = ofSchedule == null ? TrackedJobs.of(client, stream) : ofSchedule;
        final String position = (ofSchedule == null ? JobPlace.QUEUE : JobPlace.SCHEDULED).at(id);
        final StreamActions actions = new StreamActions(client);
        if (jobs == null || !jobs.get(position).isTracked()) {
            return deleted("message", actions.change("XDEL", stream, id));
        }
        final JobVerdict verdict = jobs.cancel(position, "NOFIELDS", "scheduled", "ready", "running", "retrying");
        // Canceling keeps a message that another group needs.
        actions.change("XDEL", stream, id);
        return "The message is deleted." + (verdict.isRefused() ? NOW_UNKNOWN : "");
    }

    /** Cancels a tracked job if it is still in the state that the page has shown, because the confirmation depends on that. */
    private static String cancelJob(final QuorumLogClient client, final byte[] stream, final Request request)
            throws Refusal {
        final TrackedJobs jobs = TrackedJobs.of(client, stream, request.name("group"));
        final JobState state = JobListing.state(request);
        if (jobs == null || !CANCELABLE.contains(state)) {
            throw new Refusal(409, "only an unfinished tracked job can be canceled");
        }
        final JobPlace place = state == JobState.SCHEDULED ? JobPlace.SCHEDULED : JobPlace.QUEUE;
        jobs.cancel(place.at(request.id("id")), state.text()).require("the job");
        return "The job is canceled.";
    }

    /** It refuses a tracked job, which would end without an outcome. */
    private static String acknowledge(final QuorumLogClient client, final byte[] stream, final Request request)
            throws Refusal {
        final byte[] group = request.name("group");
        final MessageId id = request.id("id");
        final TrackedJobs jobs = TrackedJobs.of(client, stream, group);
        if (jobs != null && jobs.get(JobPlace.QUEUE.at(id)).isTracked()) {
            throw new Refusal(409, id + " is a tracked job, so cancel it instead");
        }
        final long changed = number(new StreamActions(client).change("XACK", stream, group, id));
        return ifPending(changed, "Acknowledged ", request);
    }

    private static String changeQueue(final Request request, final QueueActions queue) throws Refusal {
        return switch (request.path()) {
            case "/pause" -> queue.setPaused(true) ? "The group is paused." : "The group was paused already.";
            case "/resume" -> queue.setPaused(false) ? "The group is resumed." : "The group was not paused.";
            case "/purge" -> {
                final QueueActions.Purged purged = queue.purge();
                yield JobEdits.sentence(purged.text()) + (purged.isPaused() ? " The group is still paused." : "");
            }
            default -> throw new IllegalArgumentException(request.path());
        };
    }

    private static String deleted(final String what, final Reply count) throws Refusal {
        if (number(count) == 0) {
            throw new Refusal(409, "the " + what + " does not exist");
        }
        return "The " + what + " is deleted.";
    }

    private static String warnings(final RequeueTally tally) {
        return tally.warnings().stream().map(text -> " " + text + ".").collect(Collectors.joining());
    }

    private static String ifPending(long changed, String verb, Request request) throws Refusal {
        if (changed == 0) {
            throw new Refusal(
                    409,
                    request.id("id") + " is no longer pending"
                            + (verb.startsWith("Claimed") ? ", or a pause, a delay or ORDERBY holds it back" : ""));
        }
        return verb + request.id("id") + ".";
    }

    /** The body has the names and values in Base64, separated by commas. */
    private static MessageId add(Request request, byte[] stream, StreamActions actions) throws IOException, Refusal {
        try {
            actions.requireTimeIds(stream);
        } catch (StreamException e) {
            if (!String.valueOf(e.getMessage()).startsWith("NOPERM")) {
                throw e;
            }
            // A producer may add to a stream that it may not read.
        }
        List<Object> command = new ArrayList<>(List.of("XADD", stream, "*"));
        for (String word :
                new String(request.body(QuorumLogClient.MAX_PAYLOAD_BYTES), StandardCharsets.US_ASCII).split(",", -1)) {
            command.add(Request.decode(word));
        }
        return StreamReplies.id(actions.change(command.toArray()));
    }
}
