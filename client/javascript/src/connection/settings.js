// Reads the addresses, the user and the TLS settings, which default to the CLI's variables.

'use strict';

const {checkOptions, millis} = require('../values/fields.js');
const {Log} = require('../values/log.js');
const {Tls} = require('./tls.js');

/** @typedef {ReturnType<typeof readSettings>} Settings */

const HOST = String.raw`(\[[\w:.%]+\]|[^\s[\]:/@?=]+)`;

/** Returns host:port. @param {string} text */
function address(text) {
    const [, host, port = '6379'] =
        text.match(`^${HOST}:(\\d+)$`) ?? text.match(new RegExp(`^rediss?://${HOST}(?::(\\d+))?(?:/0*)?$`, 'i')) ?? [];
    if (!host || Number(port) < 1 || Number(port) > 65535) {
        // The text may have a password.
        throw new TypeError(
            'a server must be host:port or redis[s]://host:port, without a user, a password or a database',
        );
    }
    return `${host}:${port}`;
}

/** @param {import('../../api.js').ConnectionOptions} options */
function readSettings(options) {
    checkOptions(options, 'servers user password tlsCa tlsCert tlsKey timeout logger middleware');
    /** @param {string} name */
    const variable = name => process.env[`QUORUMLOG_${name}`] || undefined;
    const {
        user = variable('USER'),
        password = variable('PASSWORD'),
        tlsCa = variable('TLS_CA'),
        tlsCert = variable('TLS_CERT'),
        tlsKey = variable('TLS_KEY'),
    } = options;
    const texts = String(options.servers || variable('SERVERS') || '127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502')
        .split(',')
        .map(text => text.trim());
    const hasTlsUrls = texts.some(text => /^rediss:\/\//i.test(text));
    if (hasTlsUrls && texts.some(text => /^redis:\/\//i.test(text))) {
        throw new TypeError('the servers mix redis:// and rediss://; use one of them for all');
    }
    if (user && !password) {
        throw new TypeError(`user '${user}' needs a password`);
    }
    if (![undefined, 'yes', 'no'].includes(variable('TLS'))) {
        throw new TypeError('QUORUMLOG_TLS must be yes or no');
    }
    const hasTls =
        hasTlsUrls ||
        variable('TLS') === 'yes' ||
        options.tlsCa ||
        options.tlsCert ||
        ((tlsCa || tlsCert) && variable('TLS') !== 'no');
    const log = new Log(options.logger);
    const tls = hasTls ? new Tls([tlsCa, tlsCert, tlsKey], log) : undefined;
    return {servers: texts.map(address), user, password, tls, timeout: millis(options.timeout ?? 30_000), log};
}

exports.readSettings = readSettings;
