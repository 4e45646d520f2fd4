/** The character encodings of the texts that users save. */
package io.quorumlog.encoding;
