/**
 * The lifecycle of a data directory: locking, recovery, damage repair, copy detection, flushing and background
 * verification. {@link io.quorumlog.store.directory.LogDirectory} opens a directory for a node, and
 * {@link io.quorumlog.store.directory.OfflineDirectory} opens one read-only for tools.
 */
package io.quorumlog.store.directory;
