import assert from 'node:assert/strict';
import {test} from 'node:test';
import {load} from './page.js';

const {eventsOf} = await load('lines.js');

const stream = 'event: hello\ndata: {"token":"ü"}\n\n: ping\n\nevent: cluster\ndata: {}\n\nevent: cut\ndata: {';

/** A response whose body comes in pieces of so many bytes. */
const response = size => {
    const bytes = new TextEncoder().encode(stream);
    return new Response(new ReadableStream({
        start(controller) {
            for (let i = 0; i < bytes.length; i += size) {
                controller.enqueue(bytes.slice(i, i + size));
            }
            controller.close();
        },
    }));
};

test('events are whole, wherever the network cuts them', async () => {
    for (const size of [1, 2, 3, 7, 1000]) {
        const events = [];
        for await (const event of eventsOf(response(size))) {
            events.push(event);
        }
        assert.deepEqual(events, [{name: 'hello', data: '{"token":"ü"}'}, {name: 'ping', data: ''}, {name: 'cluster', data: '{}'}]);
    }
});
