package example;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobHandle;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.JobStatus;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.Submission;
import io.quorumlog.spring.JobJson;
import io.quorumlog.spring.JobListener;
import java.util.List;
import java.util.Optional;
import org.springframework.stereotype.Service;

/** Exports an account's mail in a tracked job, whose key is the account. */
@Service
class Exports {
    record Request(String account) {}

    record Progress(int done, int folders) {}

    record Download(String file) {}

    /** What a page that polls needs. */
    record View(JobState state, Optional<Progress> progress, Optional<Download> download) {}

    private static final String QUEUE = "exports";
    private static final List<String> FOLDERS = List.of("inbox", "sent", "drafts");

    private final Jobs jobs;
    private final JobJson json;
    private final Archive archive;

    Exports(Jobs jobs, JobJson json, Archive archive) {
        this.jobs = jobs;
        this.json = json;
        this.archive = archive;
    }

    /** While the export is unfinished, a second click gets the same job. A controller returns the handle's ID. */
    JobHandle start(String account) {
        return jobs.queue(QUEUE).submit(Submission.of(json.fields(new Request(account))).key(account));
    }

    View poll(String account) {
        JobStatus status = jobs.queue(QUEUE).job(account).status();
        Optional<Download> download = status.state() == JobState.DONE
                ? Optional.of(status.result(json.codec(Download.class)))
                : Optional.empty();
        return new View(status.state(), status.progress(json.codec(Progress.class)), download);
    }

    /** Also interrupts a running export, for which the cluster's user needs the right {@code manage}. */
    JobQueue.Cancellation cancel(String account) {
        return jobs.queue(QUEUE).job(account).cancel(JobState.SCHEDULED, JobState.READY, JobState.RUNNING, JobState.RETRYING);
    }

    @JobListener(queues = QUEUE)
    void export(Request request, Job job) throws InterruptedException {
        String file = request.account() + ".zip";
        for (int done = 0; done < FOLDERS.size(); done++) {
            if (job.isCanceled()) {
                throw new InterruptedException("the export was stopped");
            }
            job.setProgress(new Progress(done, FOLDERS.size()), json.codec(Progress.class));
            archive.add(file, FOLDERS.get(done));
        }
        job.setResult(new Download(file), json.codec(Download.class));
    }
}
