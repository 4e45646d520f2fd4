import {Inject, Injectable} from '@nestjs/common';
import type {Queue} from 'quorumlog';
import {EXPORT} from './job-types';

const keyOf = (account: string) => `export-${account}`;

@Injectable()
export class Exports {
    constructor(@Inject('exports') private readonly queue: Queue) {}

    /** While an account's export is unfinished, another click joins it. */
    async start(account: string) {
        const {id, added} = await this.queue.submit(EXPORT.job({account}), {key: keyOf(account)});
        return {id, added};
    }

    async poll(account: string) {
        const status = await this.queue.job(keyOf(account)).status();
        const csv = status.state === 'done' ? status.result<string>() : undefined;
        return {state: status.state, percent: status.progress, csv};
    }

    cancel(account: string) {
        return this.queue.job(keyOf(account)).cancel(['scheduled', 'ready', 'retrying', 'running']);
    }
}
