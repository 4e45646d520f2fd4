// Registers one account, prints its mails and spans, and works until SIGTERM or SIGINT.

import {NestFactory} from '@nestjs/core';
import {ConsoleSpanExporter, NodeTracerProvider, SimpleSpanProcessor} from '@opentelemetry/sdk-trace-node';
import {AppModule} from './app.module';
import {Signups} from './signups';

async function main() {
    new NodeTracerProvider({spanProcessors: [new SimpleSpanProcessor(new ConsoleSpanExporter())]}).register();
    const app = await NestFactory.createApplicationContext(AppModule);
    app.enableShutdownHooks();
    await app.get(Signups).register({account: 'ada', plan: 'paid'});
}

void main();
