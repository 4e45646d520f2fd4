// Scripts a queue whose jobs fail and die.

'use strict';

const {JobType} = require('../src/index.js');
const {scripted} = require('./scripted-link.js');

const IMPORT = new JobType('import');
const TYPED = ['job-type', 'import', 'data', '1'];
/** It excludes the check of onDead's right. */
const REPORTS = '(XACK|XNACK|XJOB|MULTI XACK)(?!.* 0-0$)';

const fail = () => Promise.reject(new Error('boom'));

/** @param {import('node:test').TestContext} t @param {import('../api.js').Middleware[]} middleware */
function retrying(t, ...middleware) {
    const parts = scripted(t, ...middleware);
    const {link} = parts;

    /** @param {number} attempt */
    const setAttempt = attempt => link.always('XPENDING .* 1$', attempt ? [['1-0', 'c1', 0, attempt]] : []);

    function deliver(fields = TYPED, stream = 'mail') {
        link.once(`XREADGROUP .*MAXCOUNT.* ${stream} >`, [[stream, [['1-0', fields]]]]);
    }

    function deliverLetter(fields = TYPED, stream = 'mail', group = 'workers') {
        const origin = Object.entries({reason: 'boom', stream, id: '7-0', group, deliveries: '3'});
        deliver([...fields, ...origin.flatMap(([name, value]) => [`dead-letter-${name}`, value])], 'mail:dead');
    }

    link.policy('deadletter', 'mail:dead');
    setAttempt(1);
    return {...parts, setAttempt, deliver, deliverLetter};
}

exports.fail = fail;
exports.IMPORT = IMPORT;
exports.REPORTS = REPORTS;
exports.retrying = retrying;
exports.TYPED = TYPED;
