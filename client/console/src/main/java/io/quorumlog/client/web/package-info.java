/**
 * The console, {@code scripts/client web}: a page in the browser that shows a cluster and appends to its log.
 *
 * <p>{@code WebConsole} is the server and its routes. {@code RequestGuard} decides who is answered. {@code ClusterWatch}
 * asks the members how they are, each on a thread of its own ({@code MemberWatch}), however many pages are open.
 * {@code EventStream} tells one page what is new, and {@code EntryPages} reads the log by windows, never whole.
 */
package io.quorumlog.client.web;
