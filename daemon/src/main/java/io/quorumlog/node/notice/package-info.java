/** Log messages for the operator about startup conditions and replica events, rate-limited where they can repeat. */
package io.quorumlog.node.notice;
