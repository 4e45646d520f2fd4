package io.quorumlog.stream;

import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What XCFGSET sets.
 *
 * @param idmpMaxIds 0 unless IDMP-MAXSIZE is set
 * @param maxAgeMs 0 if there is no limit
 * @param keyField the value of REPLACEBY, which is suspended without a schedule
 */
public record StreamSettings(
        int idmpSeconds,
        int idmpMaxIds,
        long maxAgeMs,
        CountLimit countLimit,
        @Nullable Schedule schedule,
        @Nullable UnsafeBuffer keyField) {
    /** Those of the selected stream, or the defaults if it does not exist. */
    public static StreamSettings of(final Streams streams) {
        streams.idmp().readSettings();
        return new StreamSettings(
                streams.idmp().seconds(),
                streams.idmp().maxIds(),
                streams.policies().maxAgeMs(),
                streams.policies().countLimit(),
                streams.schedules().settings(),
                streams.schedules().keys().field());
    }

    public int guaranteedIds() {
        return IdmpRows.guaranteed(idmpMaxIds);
    }

    public boolean hasIdmpOf(final StreamSettings other) {
        return idmpSeconds == other.idmpSeconds && idmpMaxIds == other.idmpMaxIds;
    }
}
