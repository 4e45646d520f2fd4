/**
 * Manages disk space. A member uses only {@link io.quorumlog.space.SpaceManager}, and supplies a
 * {@link io.quorumlog.space.SpaceHost}.
 *
 * <p>{@code MemberCapacity} knows how full the members' disks are. From that, {@code CleaningPolicy} decides what to
 * compact, {@code DiskAdmission} decides which writes wait or fail, and {@code ReclaimAdvice} says how to get space back.
 * {@code Retention} decides what a leader trims,
 * from {@code Expiry} and {@code SizeRetention}, and {@code TrimmedFiles} deletes a member's files.
 *
 * <p><em>Room</em> is the free disk space beyond what a kind of write must leave, and is negative when such writes must
 * stop. An entry is <em>released</em> if it is trimmed, and no longer needed by the table or by a live message. Only
 * files with released entries may be deleted. A <em>pin</em> is the lowest log index that a reply or a running backup
 * still has to read, and delays the deletion of that entry's file.
 */
@NullMarked
package io.quorumlog.space;

import org.jspecify.annotations.NullMarked;
