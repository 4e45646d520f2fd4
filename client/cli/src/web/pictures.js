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

/** @param {string} stream @param {number} count */
const jobs = (stream, count) => Array.from({length: count}, (_, i) => `xadd ${stream} ${i + 1} order ${460_300 + i}`);

const COMMANDS = [
    'queue create emails --scheduled', 'queue create images', 'queue create webhooks --rate 10/1m',
    ...jobs('emails', 12), ...jobs('images', 31), ...jobs('webhooks', 140),
    ...['emails', 'images', 'webhooks'].map(queue => `xreadgroup group workers worker-1 count 10 streams ${queue} >`),
    'xnack images workers fatal ids 1 1 reason "unknown format"', 'xnack emails workers fail ids 2 9 10 delay 5m',
    'xadd emails:scheduled * job-key digest job-at "cron 0 9 * * MON-FRI Europe/Berlin"',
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
await page.locator('#queue-list').getByRole('link', {name: 'images:dead'}).waitFor();
await page.screenshot({path: file('console'), clip: {x: 0, y: 0, width: 1280, height: 480}});
await page.goBack();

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
