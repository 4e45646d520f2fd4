'use strict';

const assert = require('node:assert/strict');
const {generateKeyPairSync} = require('node:crypto');
const {mkdtempSync, rmSync, writeFileSync} = require('node:fs');
const {tmpdir} = require('node:os');
const {join} = require('node:path');
const {after, test} = require('node:test');
const {rootCertificates} = require('node:tls');
const {inspect} = require('node:util');
const {Jobs} = require('../src/index.js');

const directory = mkdtempSync(join(tmpdir(), 'tls-'));
const certificate = join(directory, 'A'.repeat(64));
writeFileSync(certificate, rootCertificates[0]);
after(() => rmSync(directory, {recursive: true}));

test('no error shows a key that is given as a path', () => {
    const pem = String(generateKeyPairSync('ed25519').privateKey.export({type: 'pkcs8', format: 'pem'}));
    const body = pem.split('\n')[1];
    const texts = ['\n', '', ' ', '\\n'].map(separator => pem.replaceAll('\n', separator));
    for (const key of [...texts, body, btoa(pem), `certs/${pem}.key`, Buffer.from(pem), [pem]]) {
        for (const option of ['tlsCa', 'tlsCert', 'tlsKey']) {
            assert.throws(
                () => new Jobs({tlsCert: certificate, [option]: key}),
                error => {
                    assert.doesNotMatch(inspect(error), new RegExp(`${body.slice(0, 16)}|${btoa(pem).slice(0, 16)}`));
                    return String(error).includes(option);
                },
            );
        }
    }
});

test('a missing file is named, and an existing one may have any name', async () => {
    assert.throws(() => new Jobs({tlsCa: `${certificate}.crt`}), {code: 'ENOENT', message: /AAA\.crt/});
    assert.throws(() => new Jobs({tlsCa: 'secrets/ca'}), /secrets\/ca/);
    await new Jobs({tlsCa: certificate}).close();
});
