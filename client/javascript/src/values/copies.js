// Lets the copies of this package in one process, as in a monorepo, recognize each other's objects.
// The copies may be different releases, so the names that are given to `Symbol.for` must not change.

'use strict';

/** Gives a router of any copy of the package the context of a job. */
const CONTEXT = Symbol.for('quorumlog.context');

/**
 * Makes `instanceof` accept the instances of the same class in another copy. A subclass keeps the usual check.
 * @param {Function} type
 * @param {string} name which a minifier does not change
 */
function shareAcrossCopies(type, name) {
    const brand = Symbol.for(`quorumlog.${name}`);
    Object.defineProperty(type.prototype, brand, {value: true});
    Object.defineProperty(type, Symbol.hasInstance, {
        /** @this {Function} @param {unknown} value */
        value(value) {
            return this === type ? brand in Object(value) : Function.prototype[Symbol.hasInstance].call(this, value);
        },
    });
}

exports.CONTEXT = CONTEXT;
exports.shareAcrossCopies = shareAcrossCopies;
