/** For tests: certificates and keys, made by openssl. */
package io.quorumlog.certificates;
