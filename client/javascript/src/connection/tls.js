// Checks the TLS files, and loads them again when they are renewed.

'use strict';

const {createPrivateKey, X509Certificate} = require('node:crypto');
const {existsSync, readFileSync} = require('node:fs');
const {resolve} = require('node:path');
const {createSecureContext} = require('node:tls');

/** For this long after a change, the files may be valid and yet incomplete, such as a chain without its end. */
const RENEWAL_MS = 30_000;
/** This is the length of 256 bits in Base64. */
const SHORTEST_KEY = 43;

/**
 * Other messages name their file, so they must not get a key in any encoding.
 * @param {string} option
 * @param {unknown} value
 */
function toPath(option, value) {
    if (!value) {
        return undefined;
    }
    if (typeof value !== 'string') {
        throw new TypeError(`${option} must be a string with the path of a PEM file`);
    }
    const hasExtension = /\.\w{1,8}$/.test(value);
    const mayBeKey = value.includes('-----') || (value.length >= SHORTEST_KEY && !hasExtension);
    if (mayBeKey && !existsSync(value)) {
        const problem = `${option} names no accessible file, and is not shown because it may be a key`;
        throw Object.assign(new Error(`${problem}; give the path of a PEM file`), {code: 'ENOENT'});
    }
    return resolve(value);
}

/** @param {string | undefined} path */
function contents(path) {
    try {
        return path && readFileSync(path, 'latin1');
    } catch {
        return undefined;
    }
}

/** @param {string} option @param {string} path */
function read(option, path) {
    try {
        return readFileSync(path, 'utf8');
    } catch (error) {
        error.message = `${option}=${path}: ${error.message}`;
        throw error;
    }
}

/**
 * Node.js itself ignores what it cannot parse.
 * @param {string} option
 * @param {string} path
 */
function readCertificates(option, path) {
    const text = read(option, path);
    const blocks = text.split(/(?=-----BEGIN )/).filter(block => /^-----BEGIN [\w ]*CERTIFICATE-/.test(block));
    try {
        const [first] = (blocks.length > 0 ? blocks : [text]).map(block => new X509Certificate(block));
        return {text, first};
    } catch (cause) {
        throw new TypeError(`${option}=${path} must have complete certificates in PEM format`, {cause});
    }
}

/** @param {import('node:crypto').X509Certificate} certificate @param {string} key */
function isKeyOf(certificate, key) {
    try {
        return certificate.checkPrivateKey(createPrivateKey(key));
    } catch {
        return false;
    }
}

class Tls {
    #paths;
    #log;
    #seen;
    #context;
    #changedAt = -Infinity;

    /** @param {(string | undefined)[]} paths the CA, the certificate and the key @param {Pick<Console, 'warn'>} log */
    constructor(paths, log) {
        const [ca, cert, key] = paths;
        this.#paths = [toPath('tlsCa', ca), toPath('tlsCert', cert), cert && toPath('tlsKey', key)];
        this.#log = log;
        this.#seen = this.#paths.map(contents).join();
        this.#context = this.#load();
    }

    toString() {
        const [ca, cert] = this.#paths;
        const trust = ca ? `tlsCa=${ca}` : "the system's CAs";
        return cert ? `${trust} and tlsCert=${cert}` : trust;
    }

    get isRenewing() {
        return performance.now() - this.#changedAt < RENEWAL_MS;
    }

    /** Returns the context of the last usable files. */
    context() {
        const found = this.#paths.map(contents).join();
        if (found !== this.#seen) {
            this.#seen = found;
            this.#changedAt = performance.now();
            try {
                this.#context = this.#load();
            } catch (error) {
                this.#log.warn(`TLS reload failed, keeping the previous certificates: ${error.message}`);
            }
        }
        return this.#context;
    }

    #load() {
        const [caPath, certPath, keyPath] = this.#paths;
        const ca = caPath ? readCertificates('tlsCa', caPath).text : undefined;
        if (!certPath) {
            return createSecureContext({ca});
        }
        const chain = readCertificates('tlsCert', certPath);
        const keyFile = keyPath || certPath;
        const key = read('tlsKey', keyFile);
        if (!isKeyOf(chain.first, key)) {
            throw new TypeError(`tlsKey=${keyFile} must have the unencrypted private key of tlsCert=${certPath}`);
        }
        return createSecureContext({ca, cert: chain.text, key});
    }
}

exports.Tls = Tls;
