/**
 * The on-disk layouts of the log's metadata records (file header, file index and hard state), the
 * {@link io.quorumlog.log.format.RecordStream} that stores records, and the storage exceptions.
 */
package io.quorumlog.log.format;
