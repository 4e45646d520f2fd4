/**
 * The store's access to the operating system: system calls that Java does not offer, preallocation, free space, page
 * cache advice, file identity, and descriptions of I/O errors.
 */
package io.quorumlog.store.os;
