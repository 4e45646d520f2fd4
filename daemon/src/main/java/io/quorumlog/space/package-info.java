/**
 * Manages disk space. A member uses only {@link io.quorumlog.space.SpaceManager}, and supplies a
 * {@link io.quorumlog.space.SpaceHost}.
 *
 * <p>{@code MemberCapacity} knows how full the members' disks are. From that, {@code CleaningPolicy} decides what to
 * compact, {@code DiskAdmission} decides which writes wait or fail, and {@code ReclaimAdvice} says how to get space back.
 * {@code Retention} decides what a leader trims,
 * from {@code Expiry} and {@code SizeRetention}, and {@code TrimmedFiles} deletes a member's files.
 */
@NullMarked
package io.quorumlog.space;

import org.jspecify.annotations.NullMarked;
