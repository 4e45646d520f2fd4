// What was typed to jump to: an index, a time, or a text to search for.

const DAY_MS = 86_400_000;
const MINUTE_MS = 60_000;
const TIME = /^(?:(\d{4}-\d\d-\d\d)(?:[ T]|$))?(?:(\d{1,2}):(\d\d)(?::(\d\d(?:\.\d{1,9})?))?)? ?([A-Z\d:+-]*)$/;
const OFFSET = /^(?:UTC|GMT)?([+-])(\d\d?):?([0-5]\d)?$/;
/** The hours after UTC of the zones that the console prints by name. */
const ZONES = new Map(Object.entries({
    Z: 0, UTC: 0, GMT: 0, AST: -4, ADT: -3, EST: -5, EDT: -4, CST: -6, CDT: -5, MST: -7, MDT: -6, PST: -8, PDT: -7,
    AKST: -9, AKDT: -8, HST: -10, HDT: -9, HAST: -10, HADT: -9,
}));

/** @typedef {{from: number} | {at: number} | {text: string} | {mistake: string}} Place */

/**
 * @param {string} typed
 * @param {number} now ms since 1970
 * @returns {Place}
 */
export function placeOf(typed, now) {
    if (/^:?\d[\d,]*$/.test(typed) && typed.replace(/\D/g, '').length < 16) {
        return {from: Number(typed.replace(/\D/g, ''))};
    }
    const [, date, hours, minutes = '00', seconds = '00', zone = ''] = TIME.exec(typed) ?? [];
    const offsetMs = offsetOf(zone);
    if (!(date || hours) || Number.isNaN(offsetMs)) {
        return {text: typed};
    }
    const time = `${(hours ?? '0').padStart(2, '0')}:${minutes}:${seconds}`;
    if (!date) {
        return exists('1970-01-01', time) ? {at: lastTime(time, offsetMs, now)} : {text: typed};
    }
    if (!exists(date, time)) {
        return {mistake: `The date or time ${typed} does not exist.`};
    }
    return {at: offsetMs === null ? Date.parse(`${date}T${time}`) : Date.parse(`${date}T${time}Z`) - offsetMs};
}

/** Null for the local zone, and NaN for a text that is no zone. @param {string} zone */
function offsetOf(zone) {
    const [, sign, hours, minutes = '0'] = OFFSET.exec(zone) ?? [];
    if (sign && Number(hours) < 24) {
        return (sign === '-' ? -1 : 1) * (60 * Number(hours) + Number(minutes)) * MINUTE_MS;
    }
    return zone ? (ZONES.get(zone) ?? NaN) * 60 * MINUTE_MS : null;
}

/** The parser would turn February 30 into March 2. @type {(date: string, time: string) => boolean} */
const exists = (date, time) => !!new Date(`${date}T${time}Z`).toJSON()?.startsWith(date);

/** A time of day without a date is the last one that has been. @type {(time: string, offsetMs: number | null, now: number) => number} */
function lastTime(time, offsetMs, now) {
    const sinceMidnight = Date.parse(`1970-01-01T${time}Z`);
    if (offsetMs !== null) {
        return now - (now + offsetMs - sinceMidnight) % DAY_MS;
    }
    const today = new Date(now).setHours(0, 0, 0, sinceMidnight);
    return today > now ? new Date(now).setHours(-24, 0, 0, sinceMidnight) : today;
}

/**
 * Calls back with what was typed into a search field, and refuses a date that does not exist.
 *
 * @param {HTMLInputElement} field
 * @param {(typed: string, place: Place) => void} jump
 */
export function onJump(field, jump) {
    ['input', 'blur'].forEach(name => field.addEventListener(name, () => field.setCustomValidity('')));
    field.form?.addEventListener('submit', event => {
        event.preventDefault();
        const typed = field.value.trim();
        const place = placeOf(typed, Date.now());
        field.setCustomValidity('mistake' in place ? place.mistake : '');
        if (field.reportValidity()) {
            jump(typed, place);
        }
    });
}

/**
 * The message ID that a typed ID or time stands for; undefined for any other text.
 *
 * @param {string} typed
 * @param {number} now
 */
export function idOf(typed, now) {
    const place = placeOf(typed, now);
    return /^\d{1,19}(-\d{1,20})?$/.test(typed) ? typed : 'at' in place ? String(Math.max(0, place.at)) : undefined;
}
