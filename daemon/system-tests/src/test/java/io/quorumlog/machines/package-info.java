/** The Java client's replicated state machines and elections, with real nodes and with replicas in processes of their own. */
@NullMarked
package io.quorumlog.machines;

import org.jspecify.annotations.NullMarked;
