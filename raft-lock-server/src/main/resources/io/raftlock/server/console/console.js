// Shows the page that the address names, and keeps it up to date.
//
// A page has title(parameters), load(parameters) and render(loaded, parameters, caller). It may have
// frame(content, node), for what it can show without a leader, and alerts(loaded), for the top of the page.
// History is refreshed less often: a whole page that isHistory, or a page's past, with a load and render of its own.

import { get, isSignedIn, query, signOut } from './api.js';
import { act, askToSignIn, signInButton, showOutcome, updateOutcome } from './dialogs.js';
import { byId, show } from './dom.js';
import { sentence, timeOfDay } from './format.js';
import { graph } from './graph.js';
import { history } from './history.js';
import { lock, locks } from './locks.js';
import { allClear, overview, trouble } from './overview.js';
import { banner, card, empty, lockAddress, pager } from './parts.js';
import { periodError, periodOf } from './period.js';
import { moveCursor } from './plot.js';
import { session } from './session.js';
import { sessions } from './sessions.js';

const REFRESH_MILLIS = 2_000;
const HISTORY_REFRESH_MILLIS = 5_000;
const HISTORY_MILLIS = 15 * 60_000;
const PAGES = new Map(Object.entries({ locks, lock, sessions, session, graph, history }));
const SECTIONS = new Map([
    [lock, 'locks'],
    [session, 'sessions'],
]);

let route;
let isPaused = false;

/** Keeps the last answer to a question, and why there is no newer one. */
class Feed {
    value = null;
    failure = null;
    updatedMillis = 0;
    #ask;
    #intervalMillis;
    #round = 0;
    #timer;

    constructor(ask, intervalMillis = () => REFRESH_MILLIS) {
        this.#ask = ask;
        this.#intervalMillis = intervalMillis;
    }

    /** Asks now, and from then on at intervals. An answer that is under way is dropped. */
    async refresh() {
        const round = this.stop();
        const result = await this.#ask().then(
            (value) => ({ value, failure: null, updatedMillis: Date.now() }),
            (failure) => ({ failure }),
        );
        if (round !== this.#round) return;
        Object.assign(this, result);
        // A refusal would only be repeated, and fill the node's log.
        if (this.failure?.isRefusal) this.value = null;
        else if (!isPaused && !document.hidden) this.#timer = setTimeout(() => this.refresh(), this.#intervalMillis());
        render();
    }

    stop() {
        clearTimeout(this.#timer);
        return ++this.#round;
    }
}

// Two feeds, so that the node is heard while questions to a lost leader time out.
const node = new Feed(async () => {
    const cluster = await get('cluster');
    // A load balancer may have moved on to another node.
    const known = node.value?.cluster.node === cluster.node ? node.value.samples : [];
    const activity = await get('activity', { after: known.at(-1)?.timeMillis });
    const isRecent = ({ timeMillis }) =>
        timeMillis > activity.nowMillis - HISTORY_MILLIS && timeMillis <= activity.nowMillis;
    return { ...activity, cluster, samples: [...known, ...activity.samples].filter(isRecent) };
});

const content = new Feed(
    async () => {
        const { page, parameters } = route;
        return { caller: await get('caller'), loaded: await page.load(parameters) };
    },
    () => (route.page.isHistory ? HISTORY_REFRESH_MILLIS : REFRESH_MILLIS),
);

// A feed of its own, so that a lock's page works without history.
const past = new Feed(
    async () => route.page.past?.load(route.parameters),
    () => HISTORY_REFRESH_MILLIS,
);

const feeds = [node, content, past];

function render() {
    const { page, parameters } = route;
    const title = page.title(parameters);
    const cluster = node.value?.cluster.name ?? 'raft-lock';
    document.title = `${title} · ${cluster}`;
    show(byId('cluster'), cluster);
    show(byId('title'), title);
    show(byId('account'), isSignedIn() ? 'Sign out' : 'Sign in');
    show(byId('pause'), isPaused ? 'Resume' : 'Pause');
    show(byId('health'), content.value && page.alerts?.(content.value.loaded), health(), staleness());
    show(byId('view'), view());
    if (content.value?.loaded?.holders) updateOutcome(content.value.loaded);
    show(byId('footer'), node.value && footer(node.value));
    byId('view').classList.toggle('stale', Boolean(node.failure || (content.failure && content.value)));
}

function view() {
    const { page, parameters } = route;
    const body = content.value && page.render(content.value.loaded, parameters, content.value.caller);
    if (page.frame && node.value) return page.frame(body ?? whyNothing(), node.value, content.value?.loaded);
    return body ? [body, page.past && pastView()] : [card(null, whyNothing()), pager(route.name, parameters)];
}

function pastView() {
    const { page, parameters } = route;
    if (past.value) return page.past.render(past.value, parameters);
    return [card('History', empty(past.failure ? sentence(past.failure.message) : 'Loading…')), pager(route.name, parameters)];
}

function whyNothing() {
    if (!content.failure) return empty('Loading…');
    if (content.failure.status === 401) return empty('Only signed-in users can see locks and sessions. ', signInButton());
    return empty(sentence(content.failure.message));
}

function health() {
    if (node.failure)
        return banner('bad', 'This node does not answer.', 'Open the console of another member, or wait.');
    return node.value && (trouble(node.value) ?? (route.page === overview && allClear(node.value)));
}

function staleness() {
    if (isPaused) return banner('info', 'Paused.', 'The page is not refreshed.');
    const stale = [content, past].find(({ failure, value }) => failure && value);
    if (!stale) return null;
    const what = stale === past ? 'The history is out of date' : 'Out of date';
    return banner('warn', `${what} since ${timeOfDay(stale.updatedMillis)}.`, sentence(stale.failure.message));
}

function footer({ cluster, version }) {
    const release = version === 'unknown' ? '' : ` ${version}`;
    const user = content.value ? ` · user ${content.value.caller.name}` : '';
    return `raft-lock${release} · node ${cluster.node}${user} · updated ${timeOfDay(node.updatedMillis)}`;
}

function refresh() {
    feeds.forEach((feed) => feed.refresh());
}

function openPage() {
    const [, name = '', search] = /^#\/([a-z]*)(.*)$/.exec(location.hash) ?? [];
    route = { name, page: PAGES.get(name) ?? overview, parameters: Object.fromEntries(new URLSearchParams(search)) };
    for (const link of document.querySelectorAll('nav a')) {
        link.setAttribute('aria-current', link.hash === `#/${SECTIONS.get(route.page) ?? name}` && 'page');
    }
    byId('search').hidden = !route.page.hasSearch;
    byId('prefix').value = route.parameters.prefix ?? '';
    showOutcome();
    content.value = content.failure = past.value = past.failure = null;
    render();
    refresh();
}

window.addEventListener('hashchange', () => {
    openPage();
    if (byId('search').hidden || !byId('search').contains(document.activeElement)) byId('title').focus();
});

window.addEventListener('resize', render);

document.addEventListener('visibilitychange', () => {
    if (!document.hidden && !isPaused) refresh();
});

document.addEventListener('pointermove', (event) => {
    if (moveCursor(event)) render();
});

byId('skip').addEventListener('click', () => byId('title').focus());

byId('pause').addEventListener('click', () => {
    isPaused = !isPaused;
    if (isPaused) feeds.forEach((feed) => feed.stop());
    else refresh();
    render();
});

byId('account').addEventListener('click', async () => {
    if (isSignedIn()) signOut();
    else await askToSignIn();
    openPage();
});

function filterBy(changes) {
    location.hash = `#/${route.name}${query({ ...route.parameters, ...changes, cursor: null })}`;
}

byId('view').addEventListener('input', ({ target: { form } }) => {
    form.elements.until.setCustomValidity(periodError(periodOf(form)));
});

byId('view').addEventListener('submit', (event) => {
    event.preventDefault();
    filterBy(periodOf(event.target));
});

byId('search').addEventListener('submit', (event) => {
    event.preventDefault();
    const prefix = byId('prefix').value;
    if (event.submitter !== byId('open')) filterBy({ prefix });
    else if (prefix) location.hash = lockAddress(prefix);
    else byId('prefix').focus();
});

byId('view').addEventListener('click', async (event) => {
    const button = event.target.closest('[data-action]');
    if (button) {
        await act(button);
        refresh();
    }
});

openPage();
