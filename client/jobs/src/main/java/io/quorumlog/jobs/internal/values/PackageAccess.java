package io.quorumlog.jobs.internal.values;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.SendException;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lets the layers use the few package-private members of the public types that they need. If those were public, applications would see
 * them too.
 */
public abstract class PackageAccess {
    private static volatile @Nullable PackageAccess instance;

    /** {@link JobsException} calls this when it is initialized. */
    public static void install(final PackageAccess access) {
        instance = access;
    }

    static PackageAccess get() {
        if (instance == null) {
            try {
                MethodHandles.lookup().ensureInitialized(JobsException.class);
            } catch (IllegalAccessException e) {
                throw new AssertionError(e);
            }
        }
        return Objects.requireNonNull(instance);
    }

    protected abstract JobsException newError(JobsException.Kind kind, String message);

    protected abstract SendException newSendError(JobsException cause, List<String> added, int uncertain);

    protected abstract Throwable escapeIfNeeded(Throwable error);

    protected abstract Job newJob(RunState state);

    protected abstract RunState stateOf(Job job);
}
