import {Module, type OnApplicationShutdown} from '@nestjs/common';
import {Jobs} from 'quorumlog';
import {ExportWorker, Invoices} from './export-worker';
import {Exports} from './exports';
import {Mailer, MailWorker} from './mail-worker';
import {Signups} from './signups';
import {tracing} from './tracing';

@Module({
    providers: [
        {provide: Jobs, useFactory: () => new Jobs({middleware: [tracing]})},
        {
            provide: 'mail',
            inject: [Jobs],
            useFactory: (jobs: Jobs) => jobs.declare('mail', {lazy: true, orderBy: 'account'}),
        },
        {
            provide: 'exports',
            inject: [Jobs],
            useFactory: (jobs: Jobs) => jobs.declare('exports', {lazy: true, tracked: true}),
        },
        Exports,
        ExportWorker,
        Invoices,
        Mailer,
        MailWorker,
        Signups,
    ],
})
export class AppModule implements OnApplicationShutdown {
    constructor(private readonly jobs: Jobs) {}

    // This hook comes last, so requests can send jobs until an HTTP server has closed.
    async onApplicationShutdown() {
        await this.jobs.close();
    }
}
