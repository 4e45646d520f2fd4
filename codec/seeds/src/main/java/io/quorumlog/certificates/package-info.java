/** For tests: certificates and keys, made without external tools. */
package io.quorumlog.certificates;
