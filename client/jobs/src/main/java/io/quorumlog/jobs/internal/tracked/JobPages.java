package io.quorumlog.jobs.internal.tracked;

import io.quorumlog.jobs.JobState;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The pages of one listing, each of which is read when it is needed. */
public final class JobPages implements Iterator<List<JobRecord>> {
    private final JobStore store;
    private final int count;
    private final boolean isNewestFirst;
    private final List<JobState> states;
    private String cursor = JobStore.START;
    private boolean hasNext = true;

    public JobPages(final JobStore store, final int count, final boolean isNewestFirst, final List<JobState> states) {
        this.store = store;
        this.count = count;
        this.isNewestFirst = isNewestFirst;
        this.states = states;
    }

    @Override
    public boolean hasNext() {
        return hasNext;
    }

    @Override
    public List<JobRecord> next() {
        final JobStore.Page page = store.list(cursor, count, isNewestFirst, states);
        cursor = page.cursor();
        hasNext = !cursor.equals(JobStore.START);
        return page.jobs();
    }

    public Stream<JobRecord> jobs() {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED), false)
                .flatMap(List::stream);
    }
}
