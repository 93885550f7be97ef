// What several pages are made of. A tone is "good", "warn", "bad", "info" or empty.

import { may, query } from './api.js';
import { html } from './dom.js';
import { NONE, count, duration, printable } from './format.js';

export const card = (title, ...content) => html('section', { class: 'card' }, title && html('h2', {}, title), content);

export const empty = (...text) => html('p', { class: 'empty' }, text);

/** Says that there is nothing to show. A caller whose rights may hide something is told so. */
export const nothingVisible = (caller, text, limit = 'among the locks that you may inspect') =>
    empty(text, may(caller, 'inspect') ? '.' : ` ${limit}.`);

export const note = (...text) => html('small', {}, text);

export const badge = (tone, text) => html('span', { class: `badge ${tone}` }, text);

export const banner = (tone, lead, text) => html('p', { class: `banner ${tone}` }, html('strong', {}, lead), ' ', text);

/** Shows text that a client has chosen, so that its direction does not affect what is around it. */
export const foreign = (text) => html('bdi', {}, printable(text));

export const lockAddress = (name) => `#/lock${query({ name })}`;

export const lockLink = ({ name }) => html('a', { href: lockAddress(name) }, foreign(name));

export const sessionAddress = (id) => `#/session${query({ id })}`;

export const sessionIdLink = (id) => html('a', { href: sessionAddress(id) }, html('code', {}, id));

/** Links to the session of a holder or waiter by the name of its client. */
export const sessionLink = ({ session, client: { name } }) =>
    html('a', { href: sessionAddress(session) }, foreign(name || session));

export const process = ({ host, pid }) => (pid ? `${host}, pid ${pid}` : host);

/** Returns the locks with a different name for each session. Instances of one application share theirs. */
export function withDistinctNames(locks) {
    const parties = locks.flatMap(({ holders, waiters }) => [...holders, ...waiters]).filter(({ session }) => session);
    const sessions = [...new Map(parties.map((each) => [each.session, each])).values()];
    const marks = [({ client }) => client.host, ({ client }) => `pid ${client.pid}`, ({ session }) => session];
    const names = new Map();
    for (const name of new Set(sessions.map(({ client }) => client.name))) {
        const namesakes = sessions.filter(({ client }) => client.name === name);
        const mark = marks.find((each) => new Set(namesakes.map(each)).size === namesakes.length);
        if (namesakes.length > 1) namesakes.forEach((each) => names.set(each.session, `${name} (${mark(each)})`));
    }
    const renamed = (each) =>
        names.has(each.session) ? { ...each, client: { ...each.client, name: names.get(each.session) } } : each;
    return locks.map((lock) => ({ ...lock, holders: lock.holders.map(renamed), waiters: lock.waiters.map(renamed) }));
}

export const client = (who) => [foreign(who.name), note(foreign(process(who)))];

export const party = (who) => (who.session ? client(who.client) : 'Reservation');

export const optionalDuration = (millis) => (Number.isFinite(millis) ? duration(millis) : NONE);

export function oldestHolder({ holders, holderCount }) {
    if (holders.length === 0) return NONE;
    return [party(holders[0]), holderCount > 1 && note(`and ${count(holderCount - 1)} more`)];
}

export function tiles(values) {
    const tile = ([name, value]) => html('div', { class: 'card' }, html('dt', {}, name), html('dd', {}, value));
    return html('dl', { class: 'tiles' }, Object.entries(values).map(tile));
}

export const column = (title, cell) => ({ title, cell });

export const numberColumn = (title, cell) => ({ title, cell, style: 'number' });

/**
 * @param key returns what tells a row from the others
 * @param columns those that are false are left out
 */
export function table(label, rows, key, columns) {
    const shown = columns.filter(Boolean);
    const heads = shown.map(({ title, style }) => html('th', { scope: 'col', class: style }, title));
    const cells = (row, at) =>
        shown.map(({ title, cell, style }) =>
            html('td', { class: style, 'data-label': title }, html('div', {}, cell(row, at))),
        );
    const body = rows.map((row, at) => html('tr', { 'data-key': key(row) }, cells(row, at)));
    return html('table', { 'aria-label': label }, html('thead', {}, html('tr', {}, heads)), html('tbody', {}, body));
}

export function pager(page, parameters, next, [first, further] = ['First page', 'Next page']) {
    const link = (text, cursor) =>
        html('a', { class: 'button', href: `#/${page}${query({ ...parameters, cursor })}` }, text);
    return html('div', { class: 'buttons' }, parameters.cursor ? link(first) : null, next ? link(further, next) : null);
}
