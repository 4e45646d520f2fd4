/** A real cluster on this machine, for the tests of programs that use quorumlog. */
package io.quorumlog.test;
