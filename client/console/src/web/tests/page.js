// The page's modules, for tests without a browser: those that touch no document.

const place = new URL('../../main/resources/io/quorumlog/client/web/', import.meta.url);

/** @param {string} name */
export const load = name => import(new URL(name, place).href);
