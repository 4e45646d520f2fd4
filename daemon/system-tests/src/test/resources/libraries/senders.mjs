// JavaSenders in JavaScript.

import {Jobs} from 'quorumlog';

const [queueName, each, ...paddings] = process.argv.slice(2);
const jobs = new Jobs({timeout: 60_000});
const queue = jobs.queue(queueName);

const senders = paddings.map(async (bytes, sender) => {
    const pad = 'x'.repeat(Number(bytes));
    for (let n = 0; n < Number(each); n++) {
        const name = `${sender}.${n}`;
        try {
            console.log(`job ${name} ${await queue.send({n: name, pad})}`);
        } catch (error) {
            console.log(`job ${name} failed uncertain=${error.uncertain} ${error.message}`);
        }
    }
});
if (!process.env.CLOSE_EARLY) {
    await Promise.all(senders);
}
console.log('closing');
await jobs.close();
console.log('closed');
