// These tests need no cluster.

import {Test, type TestingModule} from '@nestjs/testing';
import {Jobs, TestJobs} from 'quorumlog';
import {AppModule} from '../src/app.module';
import {ExportWorker, Invoices} from '../src/export-worker';
import {Exports} from '../src/exports';

const summarize = jest.fn();
let jobs: TestJobs;
let app: TestingModule;
let service: Exports;

const drain = () => jobs.drain('exports', app.get(ExportWorker).router);

beforeEach(async () => {
    summarize.mockReset();
    jobs = new TestJobs();
    const builder = Test.createTestingModule({imports: [AppModule]});
    builder.overrideProvider(Jobs).useValue(jobs);
    builder.overrideProvider(Invoices).useValue({summarize});
    app = await builder.compile();
    await app.init();
    service = app.get(Exports);
});

afterEach(() => app.close());

test('a double click starts one export', async () => {
    const [first, second] = await Promise.all([service.start('ada'), service.start('ada')]);
    expect(second).toEqual({id: first.id, added: false});
    expect(await drain()).toBe(1);
    expect(await service.start('ada')).toMatchObject({added: true});
});

test('polling shows the progress, and then the result', async () => {
    const percents: unknown[] = [];
    summarize.mockImplementation(async (account, quarter) => {
        percents.push((await service.poll(account)).percent);
        return `Q${quarter}`;
    });
    await service.start('ada');
    await drain();
    expect(percents).toEqual([undefined, 25, 50, 75]);
    expect(await service.poll('ada')).toEqual({state: 'done', csv: 'Q1\nQ2\nQ3\nQ4'});
});

test('canceling stops a running export', async () => {
    summarize.mockImplementation(account => service.cancel(account));
    await service.start('ada');
    await expect(drain()).rejects.toMatchObject({name: 'AbortError'});
    expect(summarize).toHaveBeenCalledTimes(1);
    expect(await service.poll('ada')).toEqual({state: 'canceled'});
});
