// Keeps the order of the folders in src. An import for types counts like any other.

'use strict';

const assert = require('node:assert/strict');
const {readdirSync, readFileSync} = require('node:fs');
const {join, posix, relative, sep} = require('node:path');
const {test} = require('node:test');

/** From bottom to top. A file may import from its own layer and from those before it. */
const LAYERS = ['values', 'connection', 'setup', 'producer', 'tracked', 'worker', 'client', 'testing', 'index.js'];
/** The public types import no source, so every layer may use them. */
const PUBLIC_TYPES = '../api.js';
/** Any quoted relative path is taken as an import, so that no syntax for one is missed. */
const OWN_MODULE = /(?<=['"`])(\.\.?\/[^'"`]*|\.\.(?=['"`]))|(?<=(require\(|import\(|from )['"`])quorumlog\b/g;
const SOURCES = join(__dirname, '../src');

/** @param {string} file */
const layerOf = file => LAYERS.indexOf(file.split('/')[0]);

/** @param {string} file */
function readImports(file) {
    const names = readFileSync(join(SOURCES, file), 'utf8').match(OWN_MODULE) ?? [];
    const paths = names.map(name => (name === 'quorumlog' ? 'index.js' : posix.join(posix.dirname(file), name)));
    return [...new Set(paths)].filter(path => path !== PUBLIC_TYPES);
}

const files = readdirSync(SOURCES, {recursive: true, withFileTypes: true})
    .filter(entry => entry.isFile() && !entry.name.startsWith('.'))
    .map(entry => relative(SOURCES, join(entry.parentPath, entry.name)).replaceAll(sep, '/'));
const importsByFile = new Map(files.map(file => [file, readImports(file)]));

/**
 * Describes the imports that break a rule.
 * @param {(file: string, imported: string) => boolean} breaksRule
 */
function importsThat(breaksRule) {
    return [...importsByFile].flatMap(([file, imports]) =>
        imports.filter(imported => breaksRule(file, imported)).map(imported => `${file} imports ${imported}`),
    );
}

/** @param {string} start */
function reachableFrom(start) {
    const found = new Set([start]);
    // The loop also visits the files that it adds.
    for (const file of found) {
        importsByFile.get(file)?.forEach(imported => found.add(imported));
    }
    return found;
}

test('every file belongs to a layer, and every layer has a file', () => {
    const topNames = new Set(files.map(file => file.split('/')[0]));
    assert.deepEqual([...topNames].sort(), LAYERS.toSorted());
});

test('every import names a file of src in full', () => {
    const unknown = importsThat((_, imported) => !importsByFile.has(imported));
    assert.deepEqual(unknown, []);
});

test('no file imports from a higher layer', () => {
    const upward = importsThat((file, imported) => layerOf(imported) > layerOf(file));
    assert.deepEqual(upward, []);
});

test('no files import each other in a circle', () => {
    const circular = importsThat((file, imported) => reachableFrom(imported).has(file));
    assert.deepEqual(circular, []);
});

test('the entry point leads to every file', () => {
    assert.deepEqual([...reachableFrom('index.js')].sort(), files.toSorted());
});
