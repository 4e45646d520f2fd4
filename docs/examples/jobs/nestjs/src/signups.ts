import {Inject, Injectable} from '@nestjs/common';
import type {Queue} from 'quorumlog';
import {REMINDER, type Signup, WELCOME} from './job-types';

export const TRIAL_MS = 14 * 86_400_000;

@Injectable()
export class Signups {
    constructor(@Inject('mail') private readonly mail: Queue) {}

    async register(signup: Signup) {
        const {account, plan} = signup;
        await this.mail.send(WELCOME.job(signup));
        if (plan === 'trial') {
            await this.mail.schedule(`trial-${account}`, TRIAL_MS, REMINDER.job({account}));
        }
    }

    async leave(account: string) {
        await this.mail.cancel(`trial-${account}`);
    }
}
