// Encodes values as JSON without losing any.

'use strict';

const JSON_KINDS = ['Object', 'Array', 'String', 'Number', 'Boolean', 'Null', 'Undefined'];

/**
 * Returns a name such as Map, also for a value from outside Jest's sandbox.
 * @param {unknown} value
 */
const kindOf = value => Object.prototype.toString.call(value).slice('[object '.length, -1);

/**
 * Refuses the values that a handler would silently get as something else. A date is expected to arrive as text.
 * @param {unknown} payload
 * @param {boolean} hasParser
 */
function toJson(payload, hasParser) {
    return JSON.stringify(payload ?? null, function (key, value) {
        const place = key ? `'${key}'` : 'it';
        if (kindOf(this[key]) === 'Date') {
            if (value === null && !hasParser) {
                throw new TypeError(`${place} is an invalid Date, which JSON can't hold`);
            }
        } else if (typeof this[key]?.toJSON === 'function' && kindOf(this[key]) !== kindOf(value) && !hasParser) {
            const remedy = 'convert it, or give the type a parse function that restores it';
            throw new TypeError(`${place} is a ${this[key].constructor.name}, which JSON changes; ${remedy}`);
        }
        if (typeof value === 'number' && !Number.isFinite(value)) {
            throw new TypeError(`${place} is ${value}, which JSON can't hold`);
        }
        if (!JSON_KINDS.includes(kindOf(value))) {
            throw new TypeError(`${place} has the type ${kindOf(value)}, which JSON can't hold`);
        }
        return value;
    });
}

exports.kindOf = kindOf;
exports.toJson = toJson;
