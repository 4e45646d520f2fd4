package io.quorumlog.space;

import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.membership.PeerDirectory;
import java.util.Map;
import java.util.function.ToLongFunction;

/** What the management of disk space needs from its member. */
public interface SpaceHost {
    int memberId();

    long electionTimeoutNs();

    DiskSpace diskSpace();

    PeerDirectory directory();

    boolean isConnected(int member);

    // The retention settings.

    Retained ownRetention();

    /** The most generous value of each setting, among this member and all voters whose settings are known. */
    Retained mostGenerous();

    /** The settings of this member and of all that are known, by ID. */
    Map<Integer, Retained> allRetention();

    /** The member whose value of a setting is in effect. */
    int memberThatSets(ToLongFunction<Retained> setting);

    /** A voter whose settings were never learned; 0 if there is none. */
    int unknownMember();

    /** A number that changes whenever a member's settings may have been learned. */
    int settingsVersion();

    // Readers.

    /** The lowest index that a client is being sent, or was promised; {@link Long#MAX_VALUE} if there is none. */
    long lowestIndexBeingWritten();

    /** Where the slowest running backup will read next; {@link Long#MAX_VALUE} if there is none. */
    long backupIndex(long nowNs);

    /**
     * Disconnects the clients that are being sent entries below an index: all of them if it is urgent, and otherwise
     * those that have read nothing for a long time.
     */
    void cutOffReaders(long index, boolean isUrgent);

    // Events.

    void onTrim(String report);

    void onWarning(String text);

    void onError(String text);

    /** Called when background work has found a damaged entry, and continues without it. */
    void onDamage(DamagedLogException damage);

    /** Called when this leader has to start with an empty table, because a damaged log was truncated before its checkpoint. */
    void onTableLost();

    /** Called when this leader's log was truncated before the removal of messages whose files are already deleted. */
    void onMessagesMissing();
}
