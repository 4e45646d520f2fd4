/** What all commands share: the options, the connection and the open transaction. Start with {@code Session}. */
package io.quorumlog.client.cli.session;
