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

const ENTRIES = [
    '{"type":"order.placed","order":460302,"customer":"c-884","total":"69.90"}', 'parcel 460279 left the warehouse',
    '{"type":"payment.settled","order":460302,"reference":90071992547409931234}', '{"type":"stock.reserved","order":460302,"items":[{"sku":"A-17","count":2}]}',
    'parcel 460280 left the warehouse', '{"type":"order.shipped","order":460302,"carrier":"post"}',
];

/** @param {string} name */
const file = name => fileURLToPath(new URL(`../../../../docs/images/${name}.png`, import.meta.url));

const [address] = process.argv.slice(2);
const browser = await chromium.launch({executablePath: execFileSync('which', ['chromium'], {encoding: 'utf8'}).trim()});
const open = async () => {
    const opened = await browser.newPage({viewport: {width: 1280, height: 640}, reducedMotion: 'reduce'});
    await opened.goto(address);
    return opened;
};
let page = await open();

/** @param {string} entry */
async function append(entry) {
    await page.locator('#message').fill(entry);
    await page.keyboard.press('Enter');
    await page.locator('#message:placeholder-shown').waitFor();
}

/** Waits until a node leads, and returns its id. @param {string} answering */
async function leader(answering) {
    await page.locator('#facts', {hasText: answering}).waitFor();
    return Number(/Node (\d) is the leader/.exec(await page.locator('#headline').textContent() ?? '')?.[1]);
}

const old = await leader('3 of 3 reachable');
for (const entry of ENTRIES) {
    await append(entry);
}
page = await open(); // as if somebody else had appended those
await leader('3 of 3 reachable');
await append('hello');
await page.locator('.mine .yes').nth(2).waitFor();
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
