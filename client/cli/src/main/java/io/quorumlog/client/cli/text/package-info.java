/** The CLI's input and output: the words of a command, payloads as text, results, errors and help. */
package io.quorumlog.client.cli.text;
