package io.quorumlog.sim;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.Users;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.AllIsInLogOrder;
import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.Invariants;
import java.util.List;
import java.util.Map;

/** A user who may write only according to member 1. Its messages must be refused whenever another member leads. */
final class SimGuest {
    private static final int LAX_MEMBER = 1;
    private static final AccessPolicy LAX = policy(Permission.APPEND);
    private static final AccessPolicy STRICT = policy(Permission.READ);

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private int messages;

    SimGuest(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
    }

    private static AccessPolicy policy(final Permission permission) {
        final Users.User guest =
                new Users.User("guest", permission, List.of(Users.hash("secret".getBytes(US_ASCII))), false);
        return new AccessPolicy(AccessPolicy.Anonymous.ANY, new Users(Map.of("guest", guest)), false);
    }

    static AccessPolicy policyOf(final int member) {
        return member == LAX_MEMBER ? LAX : STRICT;
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            caller.hangUp();
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().electionTimeoutNs), this::step);
        if (!(caller.checkConnection() || caller.connectTo(LAX_MEMBER))) {
            return;
        }
        final String value = "guest." + messages++;
        caller.send("AUTH", RequestWording.words("AUTH guest secret", null), reply -> {});
        caller.send(value, RequestWording.words("XADD guest MAXLEN 1 * 1 " + value, null), reply -> {
            final Invariants rules = simulation.invariants();
            if (reply instanceof Reply.Failure) {
                return;
            }
            rules.streams().onAdded(value, AllIsInLogOrder.text(reply));
            if (rules.leaderOf(rules.streams().termOf(value)) != LAX_MEMBER) {
                throw new BrokenInvariant(
                        "LeaderAuthorizes", value + " was accepted by a leader that lets its user only read");
            }
        });
    }
}
