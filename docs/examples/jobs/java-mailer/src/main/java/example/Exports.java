package example;

import io.quorumlog.jobs.JobHandle;
import io.quorumlog.jobs.JobHandler;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.JobStatus;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.QueueOptions;
import io.quorumlog.jobs.Submission;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Exports an account's mail in a tracked job, whose key is the account. Each argument exports an account. */
public final class Exports {
    interface Archive {
        void add(String file, String folder) throws InterruptedException;
    }

    private static final List<String> FOLDERS = List.of("inbox", "sent", "drafts");

    final JobQueue queue;

    Exports(Jobs jobs) {
        queue = jobs.declare("exports", QueueOptions.defaults().tracked().keepResults(Duration.ofHours(1)).lazy());
    }

    /** While the export is unfinished, a second click gets the same job. */
    JobHandle start(String account) {
        return queue.submit(Submission.of(Map.of("account", account)).key(account));
    }

    /** Returns the text for a page that polls. */
    String describe(String account) {
        JobStatus status = queue.job(account).status();
        return switch (status.state()) {
            case DONE -> "Download " + status.result();
            case CANCELED -> "Canceled";
            case DEAD -> "Failed";
            case UNKNOWN -> "No recent export";
            default -> status.progress().orElse("Waiting");
        };
    }

    /** Also interrupts a running export, for which the cluster's user needs the right {@code manage}. */
    JobQueue.Cancellation cancel(String account) {
        return queue.job(account).cancel(JobState.SCHEDULED, JobState.READY, JobState.RUNNING, JobState.RETRYING);
    }

    static JobHandler handler(Archive archive) {
        return job -> {
            String file = job.text("account") + ".zip";
            for (int done = 0; done < FOLDERS.size(); done++) {
                if (job.isCanceled()) {
                    throw new InterruptedException("the export was stopped");
                }
                job.setProgress(done + " of " + FOLDERS.size() + " folders");
                archive.add(file, FOLDERS.get(done));
            }
            job.setResult(file);
        };
    }

    public static void main(String[] accounts) throws InterruptedException {
        try (Jobs jobs = Jobs.connect()) {
            Exports exports = new Exports(jobs);
            jobs.worker(exports.queue).start(handler((file, folder) -> System.out.println(file + " gets " + folder)));
            for (String account : accounts) {
                System.out.println("Exported " + exports.start(account).await(Duration.ofMinutes(1)).result());
            }
        }
    }
}
