import {Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy} from '@nestjs/common';
import {type Job, JobRouter, Jobs, type Queue, type Worker} from 'quorumlog';
import {EXPORT} from './job-types';

const QUARTERS = 4;

@Injectable()
export class Invoices {
    async summarize(account: string, quarter: number) {
        return `${account},Q${quarter},2700`;
    }
}

@Injectable()
export class ExportWorker implements OnApplicationBootstrap, OnModuleDestroy {
    readonly router = new JobRouter().on(EXPORT, ({account}, job) => this.export(account, job));
    private readonly worker: Worker;

    constructor(
        jobs: Jobs,
        @Inject('exports') queue: Queue,
        private readonly invoices: Invoices,
    ) {
        this.worker = jobs.worker(queue);
    }

    async onApplicationBootstrap() {
        await this.worker.start(this.router);
    }

    async onModuleDestroy() {
        await this.worker.close();
    }

    private async export(account: string, job: Job) {
        const lines = [];
        for (let quarter = 1; quarter <= QUARTERS; quarter++) {
            job.signal.throwIfAborted();
            lines.push(await this.invoices.summarize(account, quarter));
            job.setProgress((100 * quarter) / QUARTERS);
        }
        // A result can have 64 KiB, so a larger export would store a file, and set its URL here.
        job.setResult(lines.join('\n'));
    }
}
