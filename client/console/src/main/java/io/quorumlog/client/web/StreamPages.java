package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.queue.JobHistory;
import io.quorumlog.client.queue.QueueReader;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.ScheduledJobs;
import io.quorumlog.client.streams.StreamActions;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReader;
import io.quorumlog.client.streams.TrackedJobs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Serves pages of streams, groups and messages. */
@NullMarked
final class StreamPages {
    /** Rows per page. */
    static final int LENGTH = 20;

    /** A longer search continues in the next request. */
    private static final long SEARCH_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int SEARCH_STEP = 240;

    private final Supplier<QuorumLogClient> client;
    private final Outage outage;
    private final LagHistory history = new LagHistory();
    private final StreamSurvey survey;

    StreamPages(Supplier<QuorumLogClient> client, Outage outage) {
        this.outage = outage;
        this.client = client;
        survey = new StreamSurvey(client, history);
    }

    private static <T> List<T> page(List<T> all, ToLongFunction<T> descending, long offset) {
        return all.stream()
                .map(item -> Map.entry(-descending.applyAsLong(item), item))
                .sorted(Map.Entry.comparingByKey())
                .skip(offset)
                .limit(LENGTH)
                .map(Map.Entry::getValue)
                .toList();
    }

    static Predicate<byte[]> containing(String text) {
        String wanted = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        return bytes -> wanted.isEmpty() || new String(bytes, StandardCharsets.ISO_8859_1).contains(wanted);
    }

    /** The streams whose names contain {@code text}, and the groups in trouble. */
    void streams(Request request) throws IOException, Refusal {
        long offset = request.number("offset", 0, Integer.MAX_VALUE, 0);
        Predicate<byte[]> filter = containing(request.text("text"));
        ToLongFunction<StreamSurvey.Row> order = switch (request.text("sort")) {
            case "", "lag" -> StreamSurvey.Row::lag;
            case "pending" -> StreamSurvey.Row::pending;
            case "age" -> StreamSurvey.Row::ageMs;
            case "length" -> row -> row.length;
            case "name" -> _ -> 0;
            default -> throw new Refusal(400, "sort=: must be lag, pending, age, length or name");
        };
        answer(request, json -> {
            StreamSurvey.Result all = survey.advance();
            List<StreamSurvey.Row> matching =
                    all.streams().stream().filter(row -> filter.test(row.name)).toList();
            json.writeNumberField("total", matching.size());
            json.writeBooleanField("isComplete", all.isComplete());
            json.writeNumberField("staleMs", System.currentTimeMillis() - all.atMs());
            StreamJson.objects(json, "streams", page(matching, order, offset), row -> {
                StreamJson.name(json, "name", row.name);
                json.writeNumberField("length", row.length);
                json.writeNumberField("groups", row.groups.size());
                json.writeNumberField("lag", row.lag());
                json.writeNumberField("pending", row.pending());
                json.writeNumberField("ageMs", row.ageMs());
                StreamJson.outcomesOf(json, row.name, all);
            });
            StreamJson.objects(
                    json,
                    "overdue",
                    page(
                            all.streams().stream()
                                    .filter(row -> row.schedule.isOverdue())
                                    .toList(),
                            StreamSurvey.Row::ageMs,
                            0),
                    row -> {
                        StreamJson.name(json, "name", row.name);
                        json.writeNumberField("overdueMs", row.schedule.overdueMs());
                    });
            json.writeNumberField("totalInTrouble", all.inTrouble().size());
            StreamJson.objects(
                    json,
                    "inTrouble",
                    all.inTrouble().stream().limit(LENGTH).toList(),
                    state -> state.write(json, all.delayedFor(state.stream)));
        });
    }

    /** The groups of all streams whose names contain {@code text}. Those in trouble come first. */
    void queues(final Request request) throws IOException, Refusal {
        final long offset = request.number("offset", 0, Integer.MAX_VALUE, 0);
        final Predicate<byte[]> filter = containing(request.text("text"));
        answer(request, json -> {
            final StreamSurvey.Result all = survey.advance();
            final List<GroupState> matching = all.streams().stream()
                    .filter(row -> filter.test(row.name))
                    .flatMap(row -> row.groups.stream())
                    .filter(state -> !all.isPartOfQueue(state))
                    .toList();
            json.writeNumberField("total", matching.size());
            json.writeBooleanField("isComplete", all.isComplete());
            json.writeNumberField("staleMs", System.currentTimeMillis() - all.atMs());
            StreamJson.objects(
                    json,
                    "queues",
                    page(matching, state -> isInTrouble(state) || isInTrouble(all.onDeadOf(state)) ? 1 : 0, offset),
                    state -> writeQueue(json, state, all));
        });
    }

    void machines(final Request request) throws IOException {
        answer(request, json -> MachinePage.write(json, client.get()));
    }

    private static boolean isInTrouble(final @Nullable GroupState state) {
        return state != null && !state.troubles().isEmpty();
    }

    private static void writeQueue(final JsonGenerator json, final GroupState queue, final StreamSurvey.Result all)
            throws IOException {
        queue.write(json, all.delayedFor(queue.stream));
        final GroupState onDead = all.onDeadOf(queue);
        if (onDead != null) {
            json.writeObjectFieldStart("onDead");
            onDead.write(json, 0);
            json.writeEndObject();
        }
    }

    /** The next scheduled messages of {@code stream}, in the order of moving, or the one whose key is {@code text}. */
    void scheduled(final Request request) throws IOException, Refusal {
        final byte[] name = request.name("stream");
        answer(request, json -> {
            final ScheduledJobs schedule = new ScheduledJobs(client.get(), name);
            final StreamRights rights = new StreamRights(client.get());
            final byte[] key = request.text("text").getBytes(StandardCharsets.UTF_8);
            StreamJson.objects(
                    json,
                    "messages",
                    key.length == 0
                            ? schedule.next(LENGTH)
                            : schedule.withKey(key).stream().toList(),
                    job -> {
                        StreamJson.message(json, job.message(), rights);
                        json.writeObjectField("dueMs", job.dueMs());
                        json.writeStringField("rule", job.rule());
                        json.writeNumberField("skipped", job.skipped());
                        if (job.key() != null) {
                            StreamJson.name(json, "key", job.key());
                        }
                    });
        });
    }

    /** Null if the stream does not exist. */
    private @Nullable List<GroupState> groupsOf(byte[] stream) {
        List<GroupReader.Group> groups = new GroupReader(client.get(), stream).groups();
        return groups == null
                ? null
                : groups.stream().map(group -> new GroupState(stream, group)).toList();
    }

    /** The groups of {@code stream}, by their backlog. */
    void groups(Request request) throws IOException, Refusal {
        byte[] stream = request.name("stream");
        long offset = request.number("offset", 0, Integer.MAX_VALUE, 0);
        answer(request, json -> {
            List<GroupState> all = groupsOf(stream);
            if (all == null) {
                json.writeBooleanField("isGone", true);
                return;
            }
            List<GroupState> shown = page(all, state -> state.group.lag() + state.group.pending(), offset);
            survey.examine(client.get(), shown);
            shown.forEach(history::record);
            json.writeNumberField("total", all.size());
            StreamSettingsJson.write(json, client.get(), stream);
            final StreamSurvey.Result streams = survey.advance();
            StreamJson.tracking(json, TrackedJobs.of(client.get(), stream));
            StreamJson.outcomesOf(json, stream, streams);
            final long delayed = streams.delayedFor(stream);
            StreamJson.objects(json, "groups", shown, state -> state.write(json, delayed));
        });
    }

    /** One group, with its consumers from {@code offset}. */
    void group(Request request) throws IOException, Refusal {
        byte[] stream = request.name("stream");
        byte[] name = request.name("group");
        long offset = request.number("offset", 0, Integer.MAX_VALUE, 0);
        answer(request, json -> {
            GroupState state = Objects.requireNonNullElse(groupsOf(stream), List.<GroupState>of()).stream()
                    .filter(found -> Arrays.equals(found.group.name(), name))
                    .findFirst()
                    .orElse(null);
            if (state == null) {
                json.writeBooleanField("isGone", true);
                return;
            }
            survey.examine(client.get(), List.of(state));
            writeQueue(json, state, survey.advance());
            new StreamRights(client.get()).write(json, "rights", stream);
            StreamJson.objects(json, "history", history.record(state), sample -> {
                json.writeNumberField("at", sample.atMs());
                json.writeNumberField("lag", sample.lag());
                json.writeNumberField("pending", sample.pending());
            });
            GroupReader reader = new GroupReader(client.get(), stream);
            StreamJson.objects(json, "members", page(reader.consumers(name), StreamPages::rank, offset), consumer -> {
                StreamJson.name(json, "name", consumer.name());
                json.writeNumberField("pending", consumer.pending());
                json.writeNumberField("idleMs", consumer.idleMs());
                json.writeBooleanField("isLive", consumer.isLive());
            });
            StreamJson.outcomes(json, reader, name);
            final Long keptLetters = state.policy.keptLetters(client.get());
            if (keptLetters != null) {
                json.writeNumberField("keepDead", keptLetters);
            }
            StreamJson.tracking(json, TrackedJobs.of(client.get(), stream, name));
        });
    }

    /** Live workers come first, and then those with more jobs. */
    private static long rank(final GroupReader.Consumer worker) {
        return worker.pending() + (worker.isLive() ? Long.MAX_VALUE / 2 : 0);
    }

    /** The jobs of {@code group} that are in {@code state} and contain {@code text}. */
    void jobs(final Request request) throws IOException, Refusal {
        final JobListing listing = new JobListing(request, client.get());
        ProgressAnswer.serve(request, outage, answer -> listing.run(answer, survey));
    }

    /** The failed attempts in {@code group} of the job that has {@code id} in the stream {@code holder}. */
    void attempts(final Request request) throws IOException, Refusal {
        final byte[] stream = request.name("stream");
        final byte[] group = request.name("group");
        final byte[] holder = request.name("holder");
        final MessageId id = request.id("id");
        answer(request, json -> {
            final JobHistory history = new JobHistory(new QueueReader(client.get(), stream, group));
            StreamJson.objects(json, "attempts", history.at(holder, id), each -> StreamJson.attempt(json, each));
        });
    }

    /** The lag of a group of {@code stream} after a reset to {@code id}. */
    void lag(final Request request) throws IOException, Refusal {
        final byte[] stream = request.name("stream");
        final MessageId first = request.id("id");
        answer(
                request,
                json -> json.writeNumberField("lag", new StreamActions(client.get()).lagAfterSeek(stream, first)));
    }

    /** Messages from the ID {@code from} on; otherwise, newest first, those up to {@code to} that contain {@code text}. */
    void messages(Request request) throws IOException, Refusal {
        byte[] name = request.name("stream");
        boolean isForward = request.has("from");
        String start = isForward ? request.id("from").toString() : newestWanted(request);
        answer(request, json -> {
            StreamReader stream = new StreamReader(client.get(), name);
            List<Message> found = new ArrayList<>();
            String next = null;
            if (isForward) {
                stream.forward(start, "+", LENGTH + 1, message -> {
                    if (!isFull(found)) {
                        found.add(message);
                    }
                });
            } else {
                next = search(stream, start, request.text("text"), found);
                StreamJson.compactText(json, request.text("text"));
            }
            json.writeStringField(
                    "next", isFull(found) ? found.remove(found.size() - 1).id().toString() : next);
            final StreamRights rights = new StreamRights(client.get());
            StreamJson.objects(json, "messages", found, message -> StreamJson.message(json, message, rights));
        });
    }

    private static String newestWanted(final Request request) throws Refusal {
        return request.has("to") ? request.id("to").toString() : "+";
    }

    /** The last message then starts the next page. */
    private static boolean isFull(List<Message> found) {
        return found.size() > LENGTH
                || found.stream().mapToLong(Message::bytes).sum() > QuorumLogClient.MAX_PAYLOAD_BYTES;
    }

    /** Returns the ID at which to continue; null at the stream's start. */
    private static @Nullable String search(StreamReader stream, String end, String text, List<Message> found) {
        Predicate<byte[]> filter = containing(text);
        long beganNs = System.nanoTime();
        String[] next = {end};
        do {
            String before = next[0];
            stream.backward(before, "-", text.isEmpty() ? LENGTH + 1 : SEARCH_STEP, message -> {
                next[0] = message.id().previous().toString();
                if (!isFull(found) && message.fields().stream().anyMatch(filter)) {
                    found.add(message);
                }
            });
            if (next[0].equals(before)) {
                return null;
            }
        } while (!isFull(found) && System.nanoTime() - beganNs < SEARCH_NS);
        return next[0];
    }

    /** The page polls, so a cluster without a leader or without streams is a state to show, not a failed request. */
    private void answer(Request request, JsonText.Fields fields) throws IOException {
        byte[] body;
        try {
            body = JsonText.object(fields);
        } catch (QuorumLogException | StreamException e) {
            body = JsonText.object(json -> json.writeStringField("problem", outage.explain(e)));
        }
        request.answer(200, "application/json", body);
    }
}
