// Numbers and times as a person reads them.

export const whole = new Intl.NumberFormat('en');
export const rounded = new Intl.NumberFormat('en', {maximumSignificantDigits: 3});
export const compact = new Intl.NumberFormat('en', {notation: 'compact'});

/** @param {number} micros */
export const took = micros => micros < 1e6 ? `${(micros / 1000).toFixed(1)}\u00a0ms` : `${(micros / 1e6).toFixed(1)}\u00a0s`;

/** @param {number | null | undefined} value */
export const ms = value => value === null || value === undefined ? '–' : value < 10 ? value.toFixed(2) : value.toFixed(1);

/** @param {number} millis */
export function duration(millis) {
    const s = Math.floor(millis / 1000);
    if (s < 60) {
        return `${s} s`;
    }
    if (s < 3600) {
        return `${Math.floor(s / 60)} min`;
    }
    return s < 172800 ? `${Math.floor(s / 3600)} h ${Math.floor(s / 60) % 60} min` : `${Math.floor(s / 86400)} days`;
}

/**
 * The time of day here.
 *
 * @param {number} millis since 1970
 * @param {boolean} [withMs]
 */
export function clock(millis, withMs = false) {
    const time = new Date(millis);
    const day = [time.getHours(), time.getMinutes(), time.getSeconds()].map(n => String(n).padStart(2, '0')).join(':');
    return withMs ? `${day}.${String(time.getMilliseconds()).padStart(3, '0')}` : day;
}

const ZONE = new Intl.DateTimeFormat('en', {timeZoneName: 'short'});

/** The name of the local zone at a time, which depends on daylight saving. @param {number} millis since 1970 */
export function zone(millis) {
    // A message's ID can be beyond the last date, for which the format throws.
    const isDate = !Number.isNaN(new Date(millis).getTime());
    return isDate ? ZONE.formatToParts(millis).find(part => part.type === 'timeZoneName')?.value : '';
}

/** @param {number} millis since 1970 */
export const clockWithZone = millis => `${clock(millis)} ${zone(millis)}`;

/** The local date and time. @param {number} millis since 1970 */
export const dateAndTime = millis => `${new Date(millis).toLocaleDateString('sv')} ${clockWithZone(millis)}`;

/** Leaves out today's date. @param {number} millis since 1970 */
export const moment = millis => new Date(millis).toDateString() === new Date().toDateString() ? clockWithZone(millis) : dateAndTime(millis);

/**
 * Which entries are missing. Indexes have gaps, so their number is unknown.
 *
 * @param {Stretch} trimmed
 */
export const missing = ({first, last}) => first === last ? `Entry ${whole.format(first)} is trimmed.`
    : `Entries ${whole.format(first)} to ${whole.format(last)} are trimmed.`;
