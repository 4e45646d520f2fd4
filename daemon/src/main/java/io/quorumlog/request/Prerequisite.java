package io.quorumlog.request;

import java.util.List;

/**
 * A command that a transaction runs on behalf of a request.
 *
 * @param words its name and its arguments, with one character per byte
 * @param remedy what a user who lacks its rights is told, who does not know the command
 */
public record Prerequisite(List<String> words, String remedy) {}
