// What was typed to jump to: an index, a time, or a text to search for.

const DAY_MS = 86_400_000;
const TIME = /^(?:(\d{4}-\d\d-\d\d)(?:[ T]|$))?(?:(\d{1,2}):(\d\d)(?::(\d\d(?:\.\d{1,3})?))?)?(Z?)$/;

/** @typedef {{from: number} | {at: number} | {text: string}} Place */

/**
 * @param {string} typed
 * @param {number} now ms since 1970
 * @returns {Place}
 */
export function placeOf(typed, now) {
    if (/^:?\d[\d,]*$/.test(typed) && typed.replace(/\D/g, '').length < 16) {
        return {from: Number(typed.replace(/\D/g, ''))};
    }
    const time = TIME.exec(typed);
    const at = time && (time[1] || time[2]) ? timeOf(time, now) : NaN;
    return Number.isNaN(at) ? {text: typed} : {at};
}

/**
 * A time of day without a date is the last one that has been.
 *
 * @param {RegExpExecArray} time
 * @param {number} now
 */
function timeOf([, date, hours = '0', minutes = '00', seconds = '00', zone], now) {
    if (date) {
        return Date.parse(`${date}T${hours.padStart(2, '0')}:${minutes}:${seconds}${zone}`);
    }
    if (Number(hours) > 23 || Number(minutes) > 59 || Number(seconds) >= 60) {
        return NaN;
    }
    const day = new Date(now);
    const millis = Math.round(Number(seconds) * 1000);
    if (zone) {
        day.setUTCHours(Number(hours), Number(minutes), 0, millis);
    } else {
        day.setHours(Number(hours), Number(minutes), 0, millis);
    }
    return Number(day) > now ? Number(day) - DAY_MS : Number(day);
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
