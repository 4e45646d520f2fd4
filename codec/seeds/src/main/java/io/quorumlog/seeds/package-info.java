/**
 * For tests of what holds for any input: {@link io.quorumlog.seeds.Seeds} runs a check many times, and
 * {@link io.quorumlog.seeds.Any} draws the check's input.
 */
package io.quorumlog.seeds;
