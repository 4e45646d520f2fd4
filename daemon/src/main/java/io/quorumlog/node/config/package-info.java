/** The daemon's settings: their definitions, parsing and validation. */
package io.quorumlog.node.config;
