/** The example for Kubernetes, read as Kubernetes reads it, and what it makes of a member's pod. */
package io.quorumlog.kubernetes;
