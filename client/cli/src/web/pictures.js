// Takes the docs' pictures from a real console on a real cluster, which it asks to elect a leader:
//
//   scripts/cluster start
//   scripts/client web                                          and leave it running
//   npm --prefix client/cli/src/web run pictures -- http://127.0.0.1:6580/#…     the address that it prints
//
// It needs what npm ci installs here, Chromium, and pngquant, which makes the files a third as large.

import {execFileSync} from 'node:child_process';
import {fileURLToPath} from 'node:url';
import {chromium} from 'playwright-core';

const COMMANDS = [
    'xgroup create orders billing 0 mkstream', 'xgroup create payments ledger 0 mkstream',
    ...Array.from({length: 40}, (_, i) => `xadd ${i % 4 ? 'orders' : 'payments'} ${Date.now() - 420_000 + i * 9000} order ${460_300 + i}`),
    'xreadgroup group ledger ledger-1 noack streams payments >', 'xreadgroup group billing worker-2 count 1 streams orders >',
    ...Array(3).fill('xreadgroup group billing worker-2 streams orders 0'),
];

/** @param {string} name */
const file = name => fileURLToPath(new URL(`../../../../docs/images/${name}.png`, import.meta.url));

const [address] = process.argv.slice(2);
const browser = await chromium.launch({executablePath: execFileSync('which', ['chromium'], {encoding: 'utf8'}).trim()});
const page = await browser.newPage({viewport: {width: 1280, height: 680}, reducedMotion: 'reduce'});
await page.goto(address);

/** Waits until a node leads, and returns its id. @param {string} answering */
async function leader(answering) {
    await page.locator('#facts', {hasText: answering}).waitFor();
    return Number(/Node (\d) is the leader/.exec(await page.locator('#headline').textContent() ?? '')?.[1]);
}

const old = await leader('3 of 3 reachable');
execFileSync(fileURLToPath(new URL('../../../../scripts/client', import.meta.url)), {input: COMMANDS.join('\n')});
await page.locator('#first-add textarea').fill('hello');
await page.keyboard.press('Enter');
await page.getByRole('link', {name: 'demo'}).waitFor();
await page.screenshot({path: file('console')});

await page.getByRole('button', {name: `Kill node ${old}`, exact: true}).click();
await leader('2 of 3 reachable');
await page.getByRole('button', {name: 'Watch it in slow motion'}).click();
await page.locator('#step-list button', {hasText: /Node.\d votes for node/}).first().click();
await page.locator('#stage').screenshot({path: file('election')});
await page.keyboard.press('Escape');
await page.getByRole('button', {name: `Restart node ${old}`, exact: true}).first().click();
await leader('3 of 3 reachable');
await browser.close();
execFileSync('pngquant', ['--force', '--ext', '.png', '--strip', file('console'), file('election')]);
