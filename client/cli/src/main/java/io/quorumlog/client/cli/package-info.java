/**
 * The text client, {@code scripts/client}: one command from its arguments, a filter for lines of commands, or a prompt.
 *
 * <p>{@code ClientMain} decides which of them runs. {@code CommandRunner} carries out one command in all three,
 * through its case in {@code CliCommands}. Its options are those that {@code commands.txt} shows.
 * The commands are in the packages {@code log}, {@code stream},
 * {@code queue}, {@code machine}, {@code election} and {@code admin}. What they share is in {@code session}.
 * The package {@code text} knows how results look, to a script or to a person. Only
 * {@code Prompt} needs JLine, so that nothing else waits for it to load. Payloads are bytes from one end to the other;
 * neither the locale nor the default charset changes them.
 */
package io.quorumlog.client.cli;
