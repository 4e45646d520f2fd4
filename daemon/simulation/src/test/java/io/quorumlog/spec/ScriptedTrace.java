package io.quorumlog.spec;

import java.util.Arrays;
import java.util.Set;

/** Writes a trace of member 1 step by step, and checks each line at once. The other members are not traced. */
final class ScriptedTrace {
    private final Specification specification;
    private long seq;
    private long term = 1;
    private long record;
    private long lastIndex;
    private long lastTerm;
    private boolean isBlank;

    ScriptedTrace(final Specification.World world) {
        specification = new Specification(Set.of(1), world);
    }

    static String founders(final String members) {
        return "'members':[" + members + "]";
    }

    static String membership(final long index, final String members, final String learners, final String removed) {
        return founders(members) + ",'learners':[" + learners + "],'removed':[" + removed + "],'membersIndex':" + index;
    }

    /** Adds a line. The fields are JSON with single quotes. */
    void line(final String action, final String fields) {
        final String text =
                "{'node':1,'seq':" + ++seq + ",'action':'" + action + "','term':" + term + "," + fields + "}";
        specification.accept(text.replace('\'', '"'), "a test");
    }

    // The process.

    /** Starts with one committed entry of term 1. */
    void start(final String membership) {
        lastIndex = 1;
        lastTerm = 1;
        restart(membership, 0, 0, "1,1");
    }

    void startBlank(final String membership) {
        isBlank = true;
        restart(membership, 0, 0, "");
    }

    /** Starts with the given runs of terms, after a snapshot of the current term unless the base is 0. */
    void restart(final String membership, final int votedFor, final long baseIndex, final String log) {
        seq = 0;
        line(
                "Restart",
                membership + ",'votedFor':" + votedFor + ",'blank':" + isBlank
                        + ",'lostEntries':false,'copy':false,'commitIndex':" + (isBlank ? 0 : Math.max(baseIndex, 1))
                        + ",'baseIndex':" + baseIndex + ",'baseTerm':" + (baseIndex == 0 ? 0 : term) + ",'log':[" + log
                        + "]");
    }

    void connect(final int peer, final boolean blank) {
        line("Greet", "'peer':" + peer + ",'blank':" + blank);
        line("Connect", "'peer':" + peer);
    }

    void flush() {
        line("Durable", "'record':" + record);
    }

    // Elections.

    void campaign(final int... preVoters) {
        line("BecomePreCandidate", "'leader':0");
        Arrays.stream(preVoters).forEach(voter -> handleVote(voter, true, false));
        enterTerm("Timeout", 1);
    }

    void handleVote(final int from, final boolean isPreVote, final boolean blank) {
        handle(
                "RequestVoteResponse",
                from,
                "'mrequestedTerm':" + (isPreVote ? term + 1 : term) + ",'mvoteGranted':true,'mpreVote':" + isPreVote
                        + ",'mtransfer':false,'mblank':" + blank + ",'minquiryAbout':0");
    }

    /** Wins the next term, and appends the term's first entry. */
    void lead(final int... voters) {
        campaign(voters);
        Arrays.stream(voters).forEach(voter -> handleVote(voter, false, false));
        line("BecomeLeader", "'leader':1");
        propose();
    }

    /** Votes for a blank candidate that has a log, which needs no inquiry. */
    void voteFor(final int candidate) {
        handle(
                "RequestVoteRequest",
                candidate,
                "'mlastLogIndex':9,'mlastLogTerm':1,'mpreVote':false,'mtransfer':false,'mblank':true,'minquiryAbout':0");
        line("GrantVote", "'votedFor':" + candidate + ",'blank':" + isBlank + ",'record':" + ++record);
    }

    private void enterTerm(final String action, final int vote) {
        term++;
        line(action, "'votedFor':" + vote + ",'blank':" + isBlank + ",'record':" + ++record);
        flush();
    }

    // As the leader.

    void propose() {
        append("ClientRequest", lastIndex + 1);
    }

    /** Appends a membership entry. */
    void change(final String members, final String learners, final String removed) {
        propose();
        line("AdoptMembership", membership(lastIndex, members, learners, removed));
    }

    /** A follower acknowledges the whole log. */
    void acknowledge(final int from, final boolean blank, final long round) {
        handle(
                "AppendEntriesResponse",
                from,
                "'msuccess':true,'mmatchIndex':" + lastIndex + ",'mround':" + round + ",'mblank':" + blank);
    }

    void commitWith(final int... followers) {
        flush();
        Arrays.stream(followers).forEach(follower -> acknowledge(follower, false, 0));
        line("AdvanceCommitIndex", "'commitIndex':" + lastIndex);
    }

    void sendHeartbeat(final int to, final long round, final boolean endsBlankness) {
        line(
                "AppendEntries",
                message("AppendEntriesRequest", 1, to, term, entries(lastIndex, lastTerm, round, endsBlankness, "")));
    }

    // As a follower.

    /** The leader of the next term replaces the entries after a given one with one of its own. */
    void supersedeAfter(final long prevIndex, final long prevTerm, final int leader) {
        final String entries = entries(prevIndex, prevTerm, 0, false, (term + 1) + ",1");
        line("HandleAppendEntriesRequest", message("AppendEntriesRequest", leader, 1, term + 1, entries));
        enterTerm("UpdateTerm", 0);
        append("ConflictAppendEntriesRequest", prevIndex + 1);
    }

    void installSnapshot(final long baseIndex, final int leader) {
        handle("StartLogRequest", leader, "'mbaseIndex':" + baseIndex + ",'mbaseTerm':" + term + ",'mround':0");
        line("BeginLog", "'baseIndex':" + baseIndex + ",'baseTerm':" + term + ",'record':" + ++record);
    }

    private void append(final String action, final long index) {
        lastIndex = index;
        lastTerm = term;
        line(action, "'index':" + index + ",'count':1,'entryTerm':" + term + ",'record':" + ++record);
    }

    private void handle(final String type, final int from, final String fields) {
        line("Handle" + type, message(type, from, 1, term, fields));
    }

    private static String entries(
            final long prevIndex,
            final long prevTerm,
            final long round,
            final boolean endsBlankness,
            final String terms) {
        return "'mprevLogIndex':" + prevIndex + ",'mprevLogTerm':" + prevTerm + ",'mcommitIndex':0,'mround':" + round
                + ",'mendsBlankness':" + endsBlankness + ",'mentries':[" + terms + "]";
    }

    private static String message(
            final String type, final int from, final int to, final long term, final String fields) {
        return "'message':{'mtype':'" + type + "','msource':" + from + ",'mdest':" + to + ",'mterm':" + term + ","
                + fields + "}";
    }
}
