// Takes the docs' pictures from a real console on a real cluster, which it asks to elect a leader:
//
//   scripts/cluster start
//   scripts/client web                                          and leave it running
//   npm --prefix client/console/src/web run pictures -- http://127.0.0.1:6580/#…     the address that it prints
//
// It needs what npm ci installs here, Chromium, and pngquant, which makes the files a third as large.

import {execFileSync} from 'node:child_process';
import {fileURLToPath} from 'node:url';
import {chromium} from 'playwright-core';

const FIRST_ID = Date.now();

/** @param {string} type @param {number} customer */
const job = (type, customer) => `job-type ${type} data '{"customer": ${customer}}'`;

const COMMANDS = [
    'queue create emails --scheduled --timeout 10m',
    ...['invoice', 'welcome', 'report'].map((type, i) => `xadd emails ${FIRST_ID}-${i} ${job(type, 4711 + i)}`),
    'xreadgroup group workers worker-1 streams emails >',
    `xnack emails workers fail ids 1 ${FIRST_ID}-0 delay 5m reason "452 mailbox is full"`,
    `xnack emails workers fatal ids 1 ${FIRST_ID}-1 reason "550 no such user"`,
    `xadd emails:scheduled * job-key trial-4714 job-at +2d ${job('reminder', 4714)}`,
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

await leader('3 of 3 reachable');
execFileSync(fileURLToPath(new URL('../../../../scripts/client', import.meta.url)), {input: COMMANDS.join('\n')});
await page.getByRole('link', {name: 'Queues', exact: true}).click();
await page.locator('#queue-list').getByRole('link', {name: 'emails / workers'}).click();
await page.locator('#dead-jobs').waitFor();
await page.screenshot({path: file('console'), fullPage: true, clip: {x: 0, y: 0, width: 1280, height: 776}});
await page.getByRole('link', {name: 'Cluster', exact: true}).click();

const old = await leader('3 of 3 reachable');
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
