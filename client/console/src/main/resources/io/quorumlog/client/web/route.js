// The URLs of the views. Each value is a byte string, because names need not be text.

/** @typedef {Record<string, string | undefined>} Route */

/** @param {string} text */
export const utf8 = text => Array.from(new TextEncoder().encode(text), byte => String.fromCharCode(byte)).join('');

/** @param {string} bytes */
export const textOf = bytes => new TextDecoder().decode(Uint8Array.from(bytes, c => c.charCodeAt(0)));

/** @param {string} bytes @returns {Bytes} */
export const nameOf = bytes => ({bytes: bytes.length, payload: btoa(bytes)});

/** @param {Route} route */
export function urlOf(route) {
    return `?${Object.entries(route).flatMap(([key, value]) => value === undefined ? []
        : `${key}=${value.replace(/[^\w.:-]/g, c => `%${c.charCodeAt(0).toString(16).padStart(2, '0')}`)}`).join('&')}`;
}

/** @param {string} query @returns {Route} */
export function routeOf(query) {
    return Object.fromEntries([...query.matchAll(/[?&](\w+)=([^&]*)/g)].map(([, key, value]) =>
        [key, value.replace(/%([\da-f]{2})/gi, (_, hex) => String.fromCharCode(parseInt(hex, 16)))]));
}
