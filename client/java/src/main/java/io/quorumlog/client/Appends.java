package io.quorumlog.client;

import io.quorumlog.client.internal.Requests;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The callers' side of the pipeline: checks appends, submits them, and waits for their outcomes. Thread-safe. */
final class Appends {
    private static final long UNNUMBERED = 0;

    private final AppendPipeline pipeline;
    private final NodeCalls calls;
    private final Writer named; // null unless the client has a writer name

    Appends(AppendPipeline pipeline, NodeCalls calls, Writer named) {
        this.pipeline = pipeline;
        this.calls = calls;
        this.named = named;
    }

    long lastAppended() {
        checkNamed();
        checkMayBlock();
        try {
            return await(pipeline.submit(AppendCall.Kind.LAST_APPENDED, new byte[0], null, UNNUMBERED));
        } catch (UncertainException e) {
            throw new UnavailableException("interrupted");
        }
    }

    OptionalLong outcome(UncertainException uncertain) {
        if (uncertain.pending() != null) {
            try {
                return OptionalLong.of(await(uncertain.pending()));
            } catch (UncertainException e) {
                if (e.pending() != null) {
                    throw e; // interrupted again
                }
                return outcome(e);
            } catch (WriterReplacedException e) {
                throw e;
            } catch (QuorumLogException e) {
                return OptionalLong.empty();
            }
        }
        Attempt attempt = uncertain.attempt();
        if (attempt == null) {
            throw Outcomes.stillUnknown(null, "the request was sent without a writer");
        }
        return outcome(attempt);
    }

    OptionalLong outcome(long number) {
        checkNamed();
        return outcome(new Attempt(named.name(), named.id(), numbered(number), 1));
    }

    private OptionalLong outcome(Attempt attempt) {
        boolean isOwnName = named != null && named.name().equals(attempt.writerName());
        if (isOwnName && named.id() == 0) {
            try {
                lastAppended();
            } catch (UnavailableException e) {
                throw Outcomes.stillUnknown(attempt, e.getMessage());
            }
        }
        return Outcomes.ask(calls, attempt, isOwnName ? named : null);
    }

    private static byte[] checkedPayload(byte[] payload) {
        if (payload.length > QuorumLogClient.MAX_PAYLOAD_BYTES) {
            throw new TooBigException("the payload of " + payload.length + " bytes exceeds the maximum of "
                    + QuorumLogClient.MAX_PAYLOAD_BYTES);
        }
        return payload;
    }

    long unnumbered() {
        if (named != null) {
            throw new IllegalStateException("the named writer '" + named.name()
                    + "' needs a number for each append: use append(number, payload)");
        }
        return UNNUMBERED;
    }

    long numbered(long number) {
        checkNamed();
        if (number < 1 || number > Long.MAX_VALUE - QuorumLogClient.MAX_BATCH_ENTRIES) {
            throw new IllegalArgumentException(
                    "number " + number + ": must be from 1 to " + (Long.MAX_VALUE - QuorumLogClient.MAX_BATCH_ENTRIES));
        }
        return number;
    }

    private void checkNamed() {
        if (named == null) {
            throw new IllegalStateException("sequence numbers need a named writer: use Builder.writer(name)");
        }
    }

    /** @param last the condition, or null. */
    CompletableFuture<Long> submit(long number, Long last, byte[] payload) {
        try {
            return last == null
                    ? pipeline.submit(AppendCall.Kind.APPEND, Requests.append(checkedPayload(payload)), null, number)
                    : pipeline.submit(
                            AppendCall.Kind.APPEND_IF, Requests.appendIf(last, checkedPayload(payload)), null, number);
        } catch (QuorumLogException e) {
            throw failed(number, e);
        }
    }

    private record SubmittedBatch(Batch batch, CompletableFuture<Long> firstIndex) {}

    private SubmittedBatch submitBatch(long number, Long last, List<byte[]> payloads) {
        try {
            Batch batch = new Batch(last, payloads);
            return new SubmittedBatch(batch, pipeline.submit(AppendCall.Kind.BATCH, batch.frame(), batch, number));
        } catch (QuorumLogException e) {
            throw failed(number, e);
        }
    }

    CompletableFuture<List<Long>> submitAll(long number, Long last, List<byte[]> payloads) {
        SubmittedBatch submitted = submitBatch(number, last, payloads);
        CompletableFuture<List<Long>> indexes = submitted.firstIndex().newIncompleteFuture();
        // Unlike thenApply, this passes an exception on unwrapped, as the other futures do.
        submitted.firstIndex().whenComplete((first, e) -> {
            if (e == null) {
                indexes.complete(submitted.batch().indexes());
            } else {
                indexes.completeExceptionally(e);
            }
        });
        return indexes;
    }

    List<Long> appendAllAndWait(long number, Long last, List<byte[]> payloads) {
        checkMayBlock();
        SubmittedBatch submitted = submitBatch(number, last, payloads);
        await(submitted.firstIndex());
        return submitted.batch().indexes();
    }

    /** An append that the pipeline never got blocks a named writer's higher numbers too. */
    private QuorumLogException failed(long number, QuorumLogException e) {
        if (named != null) {
            named.onFailed(number);
        }
        return e;
    }

    static long await(CompletableFuture<Long> result) {
        try {
            return result.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncertainException("interrupted before the leader answered", null, result);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof QuorumLogException cause) {
                cause.fillInStackTrace(); // of this thread, not the client's; only this caller has the exception
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    void checkMayBlock() {
        if (pipeline.isOwnThread()) {
            throw new IllegalStateException(
                    "blocking calls are not allowed on the client's I/O thread: they would delay all appends");
        }
    }
}
