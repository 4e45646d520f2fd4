package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.values.PackageAccess;
import io.quorumlog.jobs.internal.values.RunState;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Implements {@link PackageAccess}, which only a class in this package can do. */
final class PublicTypes extends PackageAccess {
    @Override
    protected JobsException newError(final JobsException.Kind kind, final String message) {
        return new JobsException(kind, message);
    }

    @Override
    protected SendException newSendError(final JobsException cause, final List<String> added, final int uncertain) {
        return new SendException(cause, added, uncertain);
    }

    @Override
    protected Throwable escapeIfNeeded(final Throwable error) {
        return EscapedError.ifNeeded(error);
    }

    @Override
    protected Job newJob(final RunState state) {
        return new Job(state);
    }

    @Override
    protected RunState stateOf(final Job job) {
        // A mock has no state. What the library notes of it is discarded.
        return Objects.requireNonNullElseGet(job.state, () -> new RunState("mock", "0-1", Map.of(), () -> 1));
    }
}
