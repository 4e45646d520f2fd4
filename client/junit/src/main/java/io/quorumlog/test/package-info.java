/** Runs a real local cluster for testing applications that use quorumlog. */
package io.quorumlog.test;
