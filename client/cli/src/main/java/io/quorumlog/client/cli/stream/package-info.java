/** The commands of streams, consumer groups and work queues. */
package io.quorumlog.client.cli.stream;
