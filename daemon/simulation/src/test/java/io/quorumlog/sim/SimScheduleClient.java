package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.SchedulesKeepTheirTimes.CHANGING;
import static io.quorumlog.sim.invariant.SchedulesKeepTheirTimes.STEADY;
import static io.quorumlog.sim.invariant.SchedulesKeepTheirTimes.TARGET;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.SchedulesKeepTheirTimes;
import java.time.Instant;
import java.util.List;

/** Schedules messages with times in all forms, and cancels them. It also makes the mistakes that must not lose or hasten one. */
final class SimScheduleClient {
    private static final int PIPELINE = 24;
    private static final int MAX_BACKLOG = 48;
    private static final int MAX_MOVED = 16;
    private static final int MAX_DELAY_MS = 150;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final SchedulesKeepTheirTimes rule;
    private int messages;

    SimScheduleClient(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        rule = simulation.invariants().schedules();
        rule.use();
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().requestMeanNs), this::step);
        if (!caller.checkConnection() && !caller.connectToLeader()) {
            return;
        }
        if (caller.inFlight() < PIPELINE && rule.nowMs() > 0) {
            sendAny(random.percent(50) ? STEADY : CHANGING);
        }
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    static String setting(final String source) {
        return "XCFGSET " + source + " SCHEDULE at " + TARGET;
    }

    private void sendAny(final String source) {
        final int choice = random.below(100);
        if (choice < 8 || (choice < 70 && !rule.hasSchedule(source))) {
            call(setting(source) + (source.equals(STEADY) && random.percent(50) ? " MAXAGE 20" : ""));
        } else if (choice < 11) {
            call("XCFGSET " + CHANGING + " SCHEDULE " + (random.percent(60) ? "OFF" : "other " + TARGET));
            produce(CHANGING);
            if (random.percent(70)) {
                call(setting(CHANGING));
            }
        } else if (choice < 20 || rule.count(source) >= MAX_BACKLOG) {
            cancel(source);
        } else if (rule.count(TARGET) > MAX_MOVED && choice < 40) {
            call("XTRIM " + TARGET + " MAXLEN 1");
        } else {
            produce(source);
        }
    }

    private void produce(final String source) {
        final boolean isTransaction = simulation.has(Feature.TRANSACTIONS) && random.percent(15);
        if (isTransaction) {
            call("MULTI");
        }
        for (long i = random.between(6, 26); i > 0; i--) {
            call(add(source));
        }
        if (isTransaction) {
            call("EXEC");
        }
    }

    private String add(final String source) {
        final long timeMs = rule.nowMs() + random.below(MAX_DELAY_MS);
        final int form = random.below(24);
        final String time = switch (form) {
            case 0 -> "0 at " + (random.percent(50) ? "tomorrow" : "30");
            case 1 -> "0 at 0";
            case 2, 3 -> "0 at +" + random.below(MAX_DELAY_MS) + "ms";
            case 4, 5 -> timeMs + " at " + Instant.ofEpochMilli(timeMs);
            case 6, 7 -> timeMs + " at " + timeMs * 1000;
            default -> timeMs + " at " + timeMs;
        };
        final String options = source.equals(STEADY) ? " NOMKSTREAM" + (form >= 18 ? " MAXLEN ~ 1" : "") : "";
        return "XADD " + source + options + " * 999 s" + messages++ + " from " + time;
    }

    private void cancel(final String source) {
        final List<String> ids = rule.ids(source, random.percent(60)).stream()
                .filter(unused -> random.percent(60))
                .limit(8)
                .toList();
        if (ids.isEmpty()) {
            call("XINFO WAITING " + source);
        } else {
            rule.onCancel(source, ids);
            call("XDEL " + source + " " + String.join(" ", ids));
        }
    }

    private void call(final String request) {
        if (!caller.checkConnection()) {
            return;
        }
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (reply instanceof Reply.Failure failure
                    && !SimGroupClient.isExpected(failure)
                    && !failure.code().equals("EXECABORT")
                    && !isRightlyRefused(request, failure)
                    && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
        });
    }

    private static boolean isRightlyRefused(final String request, final Reply.Failure failure) {
        return failure.text().startsWith("ERR this stream's SCHEDULE needs a time")
                && (failure.text().contains("'other'") || request.endsWith(" tomorrow") || request.endsWith(" 30"));
    }
}
