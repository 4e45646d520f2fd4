// Shows the view that the URL names.

import {$} from './dom.js';
import {routeOf, urlOf} from './route.js';

/** @typedef {import('./route.js').Route} Route */

export const here = () => routeOf(location.search);

/**
 * @param {Route} route
 * @param {'pushState' | 'replaceState'} [how]
 */
export function go(route, how = 'pushState') {
    history[how](null, '', urlOf(route));
    dispatchEvent(new PopStateEvent('popstate'));
}

/** @param {Record<string, () => void>} openers by the name of their view */
export function showViews(openers) {
    let shown = '';
    const show = () => {
        const {view, stream, group} = here();
        const parent = group === undefined ? 'streams' : 'queues';
        const tab = stream !== undefined ? parent : ['queues', 'streams', 'machines', 'log'].find(known => known === view) ?? 'cluster';
        const name = stream === undefined ? tab : group === undefined ? 'stream' : 'group';
        Object.keys(openers).forEach(other => $(`${other}-view`).toggleAttribute('hidden', other !== name));
        $('tabs').querySelectorAll('a').forEach(link => link.setAttribute('aria-current', link.search === `?view=${tab}` ? 'page' : 'false'));
        $('confirm', HTMLDialogElement).close('');
        $('outcome').replaceChildren();
        openers[name]();
        if (shown && shown !== name) {
            $(`${name}-view`).focus({preventScroll: true});
            scrollTo(0, 0);
        }
        shown = name;
    };
    addEventListener('popstate', show);
    addEventListener('click', event => {
        const link = event.target instanceof Element ? event.target.closest('a[href^="?"]') : null;
        if (link instanceof HTMLAnchorElement && !event.ctrlKey && !event.metaKey && !event.shiftKey) {
            event.preventDefault();
            go(routeOf(link.search));
        }
    });
    show();
}
