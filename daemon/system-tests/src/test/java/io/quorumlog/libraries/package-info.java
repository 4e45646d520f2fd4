/**
 * The rules that all job libraries keep, written once. Each scenario drives a small program per language, of which {@code JavaDriver}
 * is the model. {@code -Dlanguages=java,python} selects languages.
 */
package io.quorumlog.libraries;
