package io.quorumlog.status;

import java.time.zone.ZoneRulesProvider;

/** The JDK's time zone database, by which a leader evaluates cron rules. */
public final class ZoneData {
    private ZoneData() {}

    /** Such as 2026a. The first call reads the database from its file. */
    public static String version() {
        return ZoneRulesProvider.getVersions("UTC").lastKey();
    }
}
