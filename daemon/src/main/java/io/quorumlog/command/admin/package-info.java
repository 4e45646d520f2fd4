/**
 * Commands that inspect and administer the cluster.
 */
@NullMarked
package io.quorumlog.command.admin;

import org.jspecify.annotations.NullMarked;
