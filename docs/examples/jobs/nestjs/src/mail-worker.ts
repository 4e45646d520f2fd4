import {Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy} from '@nestjs/common';
import {type Job, JobRouter, Jobs, type Queue, type Worker} from 'quorumlog';
import {INVOICE, REMINDER, type Signup, WELCOME} from './job-types';

@Injectable()
export class Mailer {
    async deliver(account: string, subject: string) {
        console.log(`to ${account}: ${subject}`);
    }
}

@Injectable()
export class MailWorker implements OnApplicationBootstrap, OnModuleDestroy {
    readonly router = new JobRouter()
        .on(WELCOME, (signup, job) => this.welcome(signup, job))
        .on(INVOICE, ({account, cents}) => this.mailer.deliver(account, `Please pay ${cents} cents`))
        .on(REMINDER, ({account}) => this.mailer.deliver(account, 'Your trial has ended'));
    private readonly worker: Worker;

    constructor(
        jobs: Jobs,
        @Inject('mail') mail: Queue,
        private readonly mailer: Mailer,
    ) {
        this.worker = jobs.worker(mail, {concurrency: 8});
    }

    async onApplicationBootstrap() {
        await this.worker.start(this.router);
    }

    async onModuleDestroy() {
        await this.worker.close();
    }

    private async welcome({account, plan}: Signup, job: Job) {
        await this.mailer.deliver(account, 'Welcome');
        if (plan === 'paid') {
            job.followUp('mail', INVOICE.job({account, cents: 900}));
        }
    }
}
