package io.quorumlog.client.web;

import io.quorumlog.client.Entry;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What is answered to which request. */
final class Routes {
    /** Most pages at a time; each holds a thread. */
    static final int MOST_STREAMS = 32;

    private static final long SEARCH_MS = 5000;
    private static final int MOST_MEMBERS = 65535;
    private static final Pattern PAYLOAD = Pattern.compile("/entries/([1-9][0-9]{0,17})/payload");
    private static final Pattern NODE = Pattern.compile("/nodes/([1-9][0-9]?)/(kill|pause|resume|restart)");

    private final RequestGuard guard;
    private final Supplier<QuorumLogClient> client;
    private final ClusterWatch cluster;
    private final NewestEntries newest;
    private final Figures figures;
    private final HistoryEvent history;
    private final DemoCluster demo;
    private final Outage outage;
    private final EntryPages pages;
    private final StreamPages streamPages;
    private final JobEdits jobEdits;
    private final Semaphore streams = new Semaphore(MOST_STREAMS);

    /** @param demo null if there is none. */
    Routes(
            RequestGuard guard,
            Supplier<QuorumLogClient> client,
            ClusterWatch cluster,
            NewestEntries newest,
            Figures figures,
            DemoCluster demo) {
        this.guard = guard;
        this.client = client;
        this.cluster = cluster;
        this.newest = newest;
        this.figures = figures;
        this.history = new HistoryEvent(cluster);
        this.demo = demo;
        this.outage = new Outage(cluster::rows);
        this.pages = new EntryPages(client);
        this.streamPages = new StreamPages(client, outage);
        this.jobEdits = new JobEdits(client, outage);
    }

    void serve(Request request) throws IOException {
        try (request) {
            try {
                guard.check(request);
                request.readQuery();
                route(request);
            } catch (QuorumLogException e) {
                request.refuse(Refusal.of(e, outage.explain(e)));
            } catch (Refusal e) {
                request.refuse(e);
            } catch (InterruptedException e) {
                // The reader has not read for too long.
            }
        }
    }

    private void route(Request request) throws IOException, Refusal, InterruptedException {
        switch (request.method() + " " + request.path()) {
            case "GET /events" -> events(request);
            case "GET /entries" -> entries(request);
            case "GET /search" -> search(request);
            case "GET /streams" -> streamPages.streams(request);
            case "GET /queues" -> streamPages.queues(request);
            case "GET /machines" -> streamPages.machines(request);
            case "GET /scheduled" -> streamPages.scheduled(request);
            case "GET /groups" -> streamPages.groups(request);
            case "GET /messages" -> streamPages.messages(request);
            case "GET /lag" -> streamPages.lag(request);
            case "GET /group" -> streamPages.group(request);
            case "GET /attempts" -> streamPages.attempts(request);
            case "GET /jobs" -> streamPages.jobs(request);
            case "POST /select-jobs" -> jobEdits.selectJobs(request);
            case "POST /select-dead-letters" -> jobEdits.selectDeadLetters(request);
            case "POST /change-selected" -> jobEdits.changeSelected(request);
            case "POST /add",
                    "POST /acknowledge",
                    "POST /claim",
                    "POST /seek",
                    "POST /requeue",
                    "POST /create-group",
                    "POST /delete-group",
                    "POST /delete-message",
                    "POST /delete-stream",
                    "POST /pause",
                    "POST /resume",
                    "POST /purge",
                    "POST /change-job",
                    "POST /cancel-job",
                    "POST /run-scheduled",
                    "POST /cancel-scheduled" -> StreamEdits.serve(request, client.get(), outage);
            case "POST /append" -> append(request);
            case "POST /transfer" -> {
                client.get().transfer((int) request.number("to", 1, MOST_MEMBERS));
                request.answer(json -> {});
            }
            default -> others(request);
        }
    }

    private void others(Request request) throws IOException, Refusal, InterruptedException {
        Matcher payload = PAYLOAD.matcher(request.path());
        Matcher node = NODE.matcher(request.path());
        if (request.method().equals("POST") && node.matches()) {
            command(request, node.group(2), Integer.parseInt(node.group(1)));
        } else if (!request.method().equals("GET")) {
            throw new Refusal(405, "unsupported request: " + request.method() + " " + request.path());
        } else if (payload.matches()) {
            payload(request, Long.parseLong(payload.group(1)));
        } else {
            PageFiles.serve(request);
        }
    }

    private void events(Request request) throws IOException, Refusal, InterruptedException {
        if (!streams.tryAcquire()) {
            throw new Refusal(503, "too many pages are open");
        }
        try (OutputStream out = request.begin("text/event-stream")) {
            ClusterEvent members = new ClusterEvent(cluster, () -> demo != null && demo.isWatched(cluster));
            List<EventStream.Kind> kinds = List.of(
                    new EventStream.Kind("cluster", 250, members::newest),
                    new EventStream.Kind("figures", 500, new Figures.ForPage(figures)::newest),
                    new EventStream.Kind("history", 250, history::newest),
                    new EventStream.Kind("entries", 200, newest::event));
            new EventStream(cluster, out, kinds)
                    .run(guard.token(), Routes.class.getPackage().getImplementationVersion());
        } finally {
            streams.release();
        }
    }

    private void entries(Request request) throws IOException, Refusal {
        int count = (int) request.number("count", 1, EntryPages.MOST, EntryPages.MOST);
        Window window;
        if (request.has("at")) {
            window = pages.at(request.number("at", 0, Long.MAX_VALUE), count);
        } else if (request.has("before")) {
            window = pages.before(request.number("before", 0, Long.MAX_VALUE), count);
        } else {
            window = pages.from(request.number("from", 0, Long.MAX_VALUE), count);
        }
        request.answer(window::write);
    }

    private void payload(Request request, long index) throws IOException, Refusal {
        List<Entry> found = client.get().read(index, 1);
        if (found.isEmpty() || found.get(0).index() != index) {
            throw new Refusal(404, "there is no entry " + index);
        }
        request.header("Content-Disposition", "attachment; filename=\"entry-" + index + "\"");
        request.answer(200, "application/octet-stream", found.get(0).payload());
    }

    private void search(Request request) throws IOException, Refusal {
        byte[] text = request.text("text").getBytes(StandardCharsets.UTF_8);
        if (text.length == 0) {
            throw new Refusal(400, "text=: must not be empty");
        }
        long after = request.number("after", 0, Long.MAX_VALUE, 0);
        long before = request.has("before") ? request.number("before", 0, Long.MAX_VALUE) : pages.lastIndex() + 1;
        new EntrySearch(client.get(), text, SEARCH_MS, new SearchAnswer(request)).run(before, after);
    }

    private void append(Request request) throws IOException, Refusal {
        byte[] payload = request.body(QuorumLogClient.MAX_PAYLOAD_BYTES);
        boolean isPlain = !request.has("last");
        long last = request.number("last", 0, Long.MAX_VALUE, 0);
        long beganNs = System.nanoTime();
        long index = isPlain ? client.get().append(payload) : client.get().appendIf(last, payload);
        long tookNs = System.nanoTime() - beganNs;
        newest.onAppended(index);
        request.answer(json -> {
            json.writeNumberField("index", index);
            json.writeNumberField("micros", TimeUnit.NANOSECONDS.toMicros(tookNs));
        });
    }

    private void command(Request request, String action, int node) throws IOException, Refusal, InterruptedException {
        if (demo == null || !demo.isWatched(cluster)) {
            throw new Refusal(403, "refused: this action requires nodes that scripts/cluster started on this machine");
        }
        demo.run(action, node);
        request.answer(json -> {});
    }
}
