/**
 * What {@code docs/develop/plain-log.md} says, tried out: its programs are taken from the page and run with the libraries themselves,
 * each in a process of its own, against a cluster of real processes. {@code Library} lists the libraries; one that is not
 * installed is skipped by its name, and {@code .ci/run} installs them all.
 */
package io.quorumlog.languages;
