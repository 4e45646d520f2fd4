// Masks the credentials in URLs, which HTTP clients and database drivers quote in their errors.

'use strict';

/** Each pattern keeps its first group. A failed search never passes the start of the next one, so the time is linear. */
const PATTERNS = [
    // A password among a JDBC URL's properties. This comes first, because the next pattern stops at an @ in it.
    /(;(?:password|pwd)=)[^\0- ">]*[^\0- ">'),.:;\]]/gi,
    // A user without a password or with a dummy one, which is often a token. JSON may escape each slash.
    /(:\\?\/\\?\/)[^\0- /:?"]+(?=(?::(?:[xX]|x-oauth-basic|api_token)?)?@)/g,
    // A password, even with an unescaped slash. Digits before a path, a query or a quote are a port.
    /(:\\?\/\\?\/[^\0- /:?"[]*:)(?![0-9]+\\?[/?"'])(?:[^\0- /]+|[^\0- :]+)(?=@)/g,
    // A query's value, without the punctuation after it. Many errors quote only the path, so it needs no scheme.
    // In SQL, a placeholder is followed by a comma or a parenthesis. After a #, other names may be methods.
    /([?&](?![,)])[^\0- ?&="]+=|#[a-z_]*token=)[^\0- &">]*[^\0- &">'),.:;\]]/g,
];

/**
 * Call it before a text is cut, because a password is recognized by the `@` after it.
 * @param {string} text
 */
const maskCredentials = text => PATTERNS.reduce((masked, pattern) => masked.replace(pattern, '$1***'), text);

exports.maskCredentials = maskCredentials;
