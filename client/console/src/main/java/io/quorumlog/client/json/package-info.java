/** JSON as all of the text client writes it. */
package io.quorumlog.client.json;
