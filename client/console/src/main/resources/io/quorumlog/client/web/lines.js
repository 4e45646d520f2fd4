// A response's text, line by line, as it comes.

/**
 * @param {Response} response
 * @returns {AsyncGenerator<string>}
 */
export async function* linesOf(response) {
    if (!response.body) {
        return;
    }
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    const parts = [];
    for (let {done, value} = await reader.read(); !done; {done, value} = await reader.read()) {
        const lines = String(value).split('\n');
        while (lines.length > 1) {
            parts.push(lines.shift());
            yield parts.splice(0).join('');
        }
        parts.push(lines[0]);
    }
    if (parts.join('')) {
        yield parts.join('');
    }
}

/**
 * Server-sent events: name and data of each.
 *
 * @param {Response} response
 * @returns {AsyncGenerator<{name: string, data: string}>}
 */
export async function* eventsOf(response) {
    let name = '';
    let data = '';
    for await (const line of linesOf(response)) {
        if (line.startsWith('event: ')) {
            name = line.slice(7);
        } else if (line.startsWith('data: ')) {
            data = line.slice(6);
        } else if (line === '' && data) {
            yield {name, data};
            name = data = '';
        } else if (line.startsWith(':')) {
            yield {name: 'ping', data: ''};
        }
    }
}
