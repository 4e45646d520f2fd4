/** Limits of the machine or container that both the network and the store must respect. */
@NullMarked
package io.quorumlog.platform;

import org.jspecify.annotations.NullMarked;
