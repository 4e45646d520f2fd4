import assert from 'node:assert/strict';
import {test} from 'node:test';
import {routeOf, urlOf} from '../../main/resources/io/quorumlog/client/web/route.js';

test('any name survives a URL', () => {
    const route = {stream: String.fromCharCode(...Array(256).keys()), group: ''};
    assert.deepEqual(routeOf(new URL(urlOf({...route, to: undefined}), 'http://localhost').search), route);
});
