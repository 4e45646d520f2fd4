package io.quorumlog.command.queue;

import io.quorumlog.auth.AuthState;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.request.Prerequisite;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a declaration changes, what it leaves as it is, or why it is refused. */
final class Plan {
    final List<Prerequisite> commands = new ArrayList<>();

    /** Each row has the verdict, the option, the stored value and the declared one. */
    final List<List<String>> differences = new ArrayList<>();

    /** Null if the declaration leaves the groups alone. */
    @Nullable
    String group;

    /** The first reason to refuse the declaration. */
    @Nullable
    String error;

    private final Declaration wanted;

    Plan(final Declaration wanted) {
        this.wanted = wanted;
    }

    /** Adds a command that is needed because of one option. */
    void add(final Option cause, final String... words) {
        add(List.of(cause), List.of(words));
    }

    /** Adds a command that is needed because of these options. Without any, it creates the queue. */
    void add(final List<Option> causes, final List<String> words) {
        commands.add(new Prerequisite(words, remedy(causes)));
    }

    /** Says why a missing right is needed, and what to do. */
    private String remedy(final List<Option> causes) {
        final String queue = "the queue " + Names.quoted(wanted.queue);
        if (causes.isEmpty()) {
            // The right that the first command lacks would not be enough for the later ones.
            final String right = "manage=" + Names.shown(wanted.queue);
            return queue + " or its group must be created, so grant " + right + " " + right + ":*, or run "
                    + queueCreate() + (wanted.has(Option.SCHEDULED) ? " --scheduled" : "");
        }
        final String options = causes.stream().map(Option::word).collect(Collectors.joining(" and "));
        final String cliOptions = causes.stream().map(cause -> cause.cliOption).collect(Collectors.joining(" and "));
        return queue + " needs a change for " + options + ", so grant that right, or run " + queueCreate() + " with "
                + cliOptions;
    }

    /** Returns the start of the CLI command that changes the queue. */
    String queueCreate() {
        final String named = wanted.value(Option.GROUP);
        return "queue create " + Names.shown(wanted.queue) + (named == null ? "" : " --group " + Names.shown(named));
    }

    void require(final boolean holds, final String otherwise) {
        if (!holds && error == null) {
            error = otherwise;
        }
    }

    /** Refuses an option whose stream the user may not see, so that no other refusal tells what that stream holds. */
    void requireSight(final boolean holds, final StreamRight needed, final String stream, final Option cause) {
        require(
                holds,
                AuthState.noPermission(Command.XQUEUE) + " without the right " + needed.text() + "="
                        + Names.shown(stream) + "; " + remedy(List.of(cause)));
    }

    /** Reports an existing setting if it changes, or if it stays although another value is declared. */
    void report(final Option option, final @Nullable String stored, final @Nullable String next) {
        final String declared = wanted.value(option);
        if (!Objects.equals(stored, next)) {
            differences.add(List.of("changed", option.lowerCaseWord(), orOff(stored), orOff(next)));
        } else if (declared != null && !declared.equals(stored)) {
            differences.add(List.of("kept", option.lowerCaseWord(), orOff(stored), declared));
        }
    }

    private static String orOff(final @Nullable String value) {
        return Objects.requireNonNullElse(value, "off");
    }
}
