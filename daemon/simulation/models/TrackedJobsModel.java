import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The rows and messages of one key's tracked jobs, under every order of commands, moves, removals and sweeps. Each step is
 * one atomic batch, so a failover adds no state. The clock stands still, which is the worst case for serials.
 *
 * <p>In every reachable state, the key and each job's ID must show what has really happened to that job. A submission must be
 * a duplicate exactly if the latest job holds the key, and a repeated one must have one effect and one answer. A job that waits
 * must not run after it was replaced, or after its key was canceled.
 *
 * <p>Run it with {@code java daemon/simulation/models/TrackedJobsModel.java}. It checks the rules, not their implementation.
 */
final class TrackedJobsModel {
    enum Rule {
        /** A row whose message is gone means nothing. */
        STATE_IS_DERIVED,
        /** A message that was only acknowledged or skipped is not done. */
        DONE_NEEDS_A_REPORT,
        /** A key never falls back to an earlier job. */
        NO_FALLBACK,
        /** Reusing a key keeps the earlier row under its serial. */
        EARLIER_ROW_STAYS,
        /** IDMP also remembers the reply to a duplicate. */
        DUPLICATE_IS_REMEMBERED,
        /** A dead job stays dead while its key's latest job is unfinished. */
        REQUEUE_CHECKS_THE_KEY,
        /** A move changes a row only if that points at the moved message. */
        ROW_MATCHES_EXACTLY,
        /** A serial is not used again after its row was removed. */
        SERIALS_NEVER_REPEAT,
        /** A replacement removes the message of a job that waits for its retry. */
        REPLACE_REACHES_A_RETRY,
        /** Canceling a key also visits its earlier rows. */
        CANCEL_REACHES_PREDECESSORS
    }

    private enum State {
        SCHEDULED,
        READY,
        RUNNING,
        RETRYING,
        DEAD,
        DONE,
        CANCELED,
        /** The message exists, but is neither unread nor pending. */
        PASSED,
        UNKNOWN;

        boolean isWaiting() {
            return this == SCHEDULED || this == READY || this == RETRYING;
        }
    }

    private enum Mode {
        UNTIL_ENDED,
        UNTIL_STARTED,
        REPLACE,
        REPLACE_RETRYING;

        boolean isHeldBy(final State state) {
            return switch (state) {
                case SCHEDULED, READY -> true;
                case RETRYING -> this == UNTIL_ENDED || this == REPLACE_RETRYING;
                case RUNNING -> this == UNTIL_ENDED;
                default -> false;
            };
        }

        boolean replaces() {
            return this == REPLACE || this == REPLACE_RETRYING;
        }
    }

    /** Only the checks may use {@code job}, which says whose message this really is. */
    private record Message(State state, int serial, int job) {}

    private static final int MAX_MESSAGES = 4;
    private static final int NONE = 0;

    private final Set<Rule> rules;

    // What the server stores. A row leads from a serial to a position among the messages.
    private final List<Message> messages = new ArrayList<>();
    private final TreeMap<Integer, Integer> rows = new TreeMap<>();
    private int latestSerial;
    private int highestSerial;
    private boolean isRemembered;

    // What has really happened. Jobs are numbered from 1.
    private final List<Integer> serials = new ArrayList<>();
    private int latestJob;
    private boolean isAnswered;
    private String path = "";

    private TrackedJobsModel(final Set<Rule> rules) {
        this.rules = rules;
    }

    /** Exits with status 1 unless the rules are sufficient together, and each of them is needed. */
    public static void main(final String[] arguments) {
        boolean isAsExpected = !findsViolation(EnumSet.allOf(Rule.class), "with all rules");
        for (final Rule rule : Rule.values()) {
            isAsExpected &= findsViolation(EnumSet.complementOf(EnumSet.of(rule)), "without " + rule);
        }
        System.exit(isAsExpected ? 0 : 1);
    }

    private static boolean findsViolation(final Set<Rule> rules, final String title) {
        final Set<List<Object>> seen = new HashSet<>();
        final Queue<TrackedJobsModel> unexplored = new ArrayDeque<>(List.of(new TrackedJobsModel(rules)));
        try {
            while (!unexplored.isEmpty()) {
                final TrackedJobsModel model = unexplored.remove();
                model.steps().forEach((name, step) -> {
                    final TrackedJobsModel next = model.copy(name);
                    step.accept(next);
                    next.checkLookups();
                    if (next.messages.size() <= MAX_MESSAGES && seen.add(next.identity())) {
                        unexplored.add(next);
                    }
                });
            }
        } catch (final AssertionError violation) {
            System.out.println(title + ":" + violation.getMessage());
            return true;
        }
        System.out.println(title + ": no violation in " + seen.size() + " states");
        return false;
    }

    private List<Object> identity() {
        return List.of(messages, rows, latestSerial, highestSerial, isRemembered, serials, latestJob, isAnswered);
    }

    private TrackedJobsModel copy(final String step) {
        final TrackedJobsModel copy = new TrackedJobsModel(rules);
        copy.messages.addAll(messages);
        copy.rows.putAll(rows);
        copy.latestSerial = latestSerial;
        copy.highestSerial = highestSerial;
        copy.isRemembered = isRemembered;
        copy.serials.addAll(serials);
        copy.latestJob = latestJob;
        copy.isAnswered = isAnswered;
        copy.path = path + " " + step + ",";
        return copy;
    }

    private Map<String, Consumer<TrackedJobsModel>> steps() {
        final Map<String, Consumer<TrackedJobsModel>> steps = new LinkedHashMap<>();
        for (final Mode mode : Mode.values()) {
            steps.put("submit " + mode, next -> next.submit(mode, State.READY));
            steps.put("schedule " + mode, next -> next.submit(mode, State.SCHEDULED));
            steps.put("submit with IDMP " + mode, next -> next.submitOnce(mode));
        }
        steps.put("cancel the key", TrackedJobsModel::cancelKey);
        for (final int serial : rows.keySet()) {
            if (lookUp(serial) == State.UNKNOWN) {
                steps.put("sweep serial " + serial, next -> next.sweep(serial));
            }
        }
        for (int at = 0; at < messages.size(); at++) {
            addStepsOfMessage(at, steps);
        }
        return steps;
    }

    private void addStepsOfMessage(final int at, final Map<String, Consumer<TrackedJobsModel>> steps) {
        final Message message = messages.get(at);
        steps.put("delete " + at, next -> next.set(at, State.UNKNOWN));
        steps.put("copy " + at, next -> next.messages.add(new Message(State.READY, message.serial(), NONE)));
        if (Mode.UNTIL_ENDED.isHeldBy(message.state())) {
            steps.put("cancel " + at, next -> next.move(at, State.CANCELED));
        }
        switch (message.state()) {
            case SCHEDULED -> steps.put("make due " + at, next -> next.move(at, State.READY));
            case READY -> {
                steps.put("deliver " + at, next -> next.set(at, State.RUNNING));
                steps.put("skip " + at, next -> next.set(at, State.PASSED));
            }
            case RETRYING -> {
                steps.put("deliver " + at, next -> next.set(at, State.RUNNING));
                steps.put("late XJOBDONE " + at, next -> next.move(at, State.DONE));
                steps.put("purge " + at, next -> next.set(at, State.PASSED));
            }
            case RUNNING -> {
                steps.put("fail " + at, next -> next.set(at, State.RETRYING));
                steps.put("XJOBDONE " + at, next -> next.move(at, State.DONE));
                steps.put("release " + at, next -> next.set(at, State.READY));
                steps.put("dead-letter " + at, next -> next.move(at, State.DEAD));
            }
            case DEAD -> steps.put("requeue " + at, next -> next.requeue(at));
            default -> {}
        }
    }

    /** Returns false for a duplicate. */
    private boolean submit(final Mode mode, final State state) {
        final boolean isHeld = mode.isHeldBy(lookUp(latestSerial));
        require(isHeld == mode.isHeldBy(truth(latestJob)), "the submission is wrong about the holder");
        if (!isHeld) {
            add(state);
        } else if (mode.replaces()) {
            replace(state);
        }
        return !isHeld || mode.replaces();
    }

    private void replace(final State state) {
        final int at = rows.get(latestSerial);
        if (lookUp(latestSerial) == State.RETRYING && !rules.contains(Rule.REPLACE_REACHES_A_RETRY)) {
            add(state);
        } else {
            move(at, state);
        }
        require(!messages.get(at).state().isWaiting(), "a replaced job still waits");
    }

    private void cancelKey() {
        for (final int serial : List.copyOf(rows.keySet())) {
            final boolean isReached = serial == latestSerial || rules.contains(Rule.CANCEL_REACHES_PREDECESSORS);
            if (isReached && lookUp(serial).isWaiting()) {
                move(rows.get(serial), State.CANCELED);
            }
        }
        for (int job = 1; job <= serials.size(); job++) {
            require(!truth(job).isWaiting(), "a job of a canceled key still waits");
        }
    }

    private void submitOnce(final Mode mode) {
        if (!isRemembered) {
            final boolean hasEffect = submit(mode, State.READY);
            require(!(isAnswered && hasEffect), "the repeat has an effect");
            isRemembered = hasEffect || rules.contains(Rule.DUPLICATE_IS_REMEMBERED);
            isAnswered = true;
        }
    }

    private void add(final State state) {
        int serial = 1 + (rules.contains(Rule.SERIALS_NEVER_REPEAT) ? highestSerial : latestSerial);
        while (rows.containsKey(serial)) {
            serial++;
        }
        if (!rules.contains(Rule.EARLIER_ROW_STAYS)) {
            rows.remove(latestSerial);
        }
        highestSerial = Math.max(highestSerial, serial);
        latestSerial = serial;
        serials.add(serial);
        latestJob = serials.size();
        rows.put(serial, messages.size());
        messages.add(new Message(state, serial, latestJob));
    }

    private void requeue(final int at) {
        if (hasRow(at)) {
            if (rules.contains(Rule.REQUEUE_CHECKS_THE_KEY) && Mode.UNTIL_ENDED.isHeldBy(lookUp(latestSerial))) {
                return;
            }
            require(!Mode.UNTIL_ENDED.isHeldBy(truth(latestJob)), "an unfinished job loses its key");
            latestSerial = messages.get(at).serial();
            latestJob = messages.get(at).job();
        }
        move(at, State.READY);
    }

    private void move(final int at, final State state) {
        final Message message = messages.get(at);
        if (hasRow(at)) {
            rows.put(message.serial(), messages.size());
        }
        set(at, State.UNKNOWN);
        messages.add(new Message(state, message.serial(), message.job()));
    }

    private boolean hasRow(final int at) {
        final Integer position = rows.get(messages.get(at).serial());
        return position != null && (position == at || !rules.contains(Rule.ROW_MATCHES_EXACTLY));
    }

    private void set(final int at, final State state) {
        final Message message = messages.get(at);
        messages.set(at, new Message(state, message.serial(), message.job()));
    }

    private void sweep(final int serial) {
        rows.remove(serial);
        if (serial == latestSerial) {
            latestSerial = rules.contains(Rule.NO_FALLBACK) || rows.isEmpty() ? NONE : rows.lastKey();
        }
    }

    private State lookUp(final int serial) {
        if (!rows.containsKey(serial)) {
            return State.UNKNOWN;
        }
        final State state = messages.get(rows.get(serial)).state();
        return switch (state) {
            case UNKNOWN -> rules.contains(Rule.STATE_IS_DERIVED) ? State.UNKNOWN : State.READY;
            case PASSED -> rules.contains(Rule.DONE_NEEDS_A_REPORT) ? State.UNKNOWN : State.DONE;
            default -> state;
        };
    }

    /** Follows the job's own messages, and uses no row. */
    private State truth(final int job) {
        State state = State.UNKNOWN;
        for (final Message message : messages) {
            if (message.job() == job) {
                state = message.state();
            }
        }
        return state == State.PASSED ? State.UNKNOWN : state;
    }

    private void checkLookups() {
        require(lookUp(latestSerial) == truth(latestJob), "the key shows a wrong state");
        for (int job = 1; job <= serials.size(); job++) {
            require(lookUp(serials.get(job - 1)) == truth(job), "an ID shows a wrong state");
        }
    }

    private void require(final boolean holds, final String otherwise) {
        if (!holds) {
            throw new AssertionError(path + " and " + otherwise);
        }
    }
}
