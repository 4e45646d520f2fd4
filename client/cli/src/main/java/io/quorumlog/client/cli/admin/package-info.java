/** The commands with which an operator controls the cluster, its users and its data. */
package io.quorumlog.client.cli.admin;
