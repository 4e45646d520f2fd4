package io.quorumlog.process;

import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.IntegerOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;

/** Commands whose replies are not those that Lettuce expects of Redis. */
final class LettuceCalls {
    private LettuceCalls() {}

    /** Appends an entry; its index. */
    static Long append(final StatefulRedisConnection<String, String> connection, final String payload) {
        return connection
                .sync()
                .dispatch(
                        CommandType.APPEND,
                        new IntegerOutput<>(StringCodec.UTF8),
                        new CommandArgs<>(StringCodec.UTF8).add(payload));
    }
}
