// Lets a test skip time, while the timers keep their pace.

'use strict';

/**
 * Returns a function that moves a clock forward by milliseconds.
 * @param {import('node:test').TestContext} t
 * @param {{now: () => number}} clock such as `performance` or `Date`
 */
function skipping(t, clock) {
    const realNow = clock.now.bind(clock);
    let skipped = 0;
    t.mock.method(clock, 'now', () => realNow() + skipped);
    return (/** @type {number} */ ms) => {
        skipped += ms;
    };
}

exports.skipping = skipping;
