/**
 * The console's page in a real browser, on a real cluster. {@code Chromium} has the browser and says what is wrong on a page,
 * {@code DemoClone} the cluster and its console. Where Chromium or its driver is missing, a person's test is skipped; the
 * build's own may not be.
 */
package io.quorumlog.browser;
