/**
 * Authentication and permissions on the client port. No I/O: the node reads the users file and passes the result in.
 */
@NullMarked
package io.quorumlog.auth;

import org.jspecify.annotations.NullMarked;
