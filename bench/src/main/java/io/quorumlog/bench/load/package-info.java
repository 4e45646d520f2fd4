/** Load generators and their results. */
package io.quorumlog.bench.load;
