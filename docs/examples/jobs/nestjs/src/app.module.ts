import {Module, type OnApplicationShutdown} from '@nestjs/common';
import {Jobs} from 'quorumlog';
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
