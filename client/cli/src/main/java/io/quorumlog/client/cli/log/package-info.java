/** The commands of the plain log, and the positions at which reads start and resume. */
package io.quorumlog.client.cli.log;
