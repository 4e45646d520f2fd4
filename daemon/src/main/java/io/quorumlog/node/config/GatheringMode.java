package io.quorumlog.node.config;

import org.jspecify.annotations.NullMarked;

/** The values of the setting {@code gathering}. */
@NullMarked
public enum GatheringMode {
    AUTO,
    ON,
    OFF
}
