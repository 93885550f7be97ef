// The list of locks, and one lock with its queue and its history.

import { get, listLocks, may } from './api.js';
import { releaseButton } from './dialogs.js';
import { html } from './dom.js';
import { NONE, capital, count, lockState, printable } from './format.js';
import { pastHolds } from './history.js';
import {
    badge,
    card,
    column,
    empty,
    foreign,
    lockLink,
    note,
    nothingVisible,
    numberColumn,
    oldestHolder,
    optionalDuration,
    pager,
    party,
    sessionIdLink,
    table,
    tiles,
} from './parts.js';

export const LOCK_COLUMNS = [
    column('Lock', (lock) => [lockLink(lock), note(`${lock.kind}, ${lockState(lock)}`)]),
    column('Holder', oldestHolder),
    numberColumn('Held for', ({ holders }) => optionalDuration(holders[0]?.heldMillis)),
    numberColumn('Waiters', ({ waiterCount }) => badge(waiterCount > 0 ? 'warn' : '', count(waiterCount))),
];

export const locks = {
    title: () => 'Locks',
    hasSearch: true,
    load: listLocks,
    render: ({ rows, next }, parameters, caller) => [
        card(
            null,
            rows.length > 0
                ? table('Locks, oldest first', rows, ({ name }) => name, LOCK_COLUMNS)
                : noLocks(parameters, next, caller),
        ),
        pager('locks', { ...parameters, page: parameters.cursor ? Number(parameters.page ?? 2) + 1 : 2 }, next),
    ],
};

function noLocks({ prefix, cursor }, next, caller) {
    if (next) {
        return empty(
            'None so far: the search continues on the next page.',
            prefix ? [' Or open ', lockLink({ name: prefix }), '.'] : null,
        );
    }
    if (cursor) return empty('No more locks.');
    if (!prefix) return nothingVisible(caller, 'No lock is in use');
    if (!may(caller, 'inspect', prefix)) return nothingVisible(caller, ['No lock in use begins with ', foreign(prefix)]);
    return empty('No lock in use begins with ', foreign(prefix), '. See the history of ', lockLink({ name: prefix }), '.');
}

export const lock = {
    title: ({ name }) => printable(name || 'Lock'),
    load: ({ name }) => get('lock', { name }),
    past: pastHolds,
    render(found, parameters, caller) {
        if (found.state === 'free') return card(null, empty('This lock is free, and nobody is waiting for it.'));
        const limit = { semaphore: 'Permits', latch: 'Count' }[found.kind];
        return [
            tiles({
                State: capital(lockState(found)),
                Kind: capital(found.kind),
                ...(limit && { [limit]: count(found.limit) }),
                Holders: count(found.holderCount),
                Waiters: count(found.waiterCount),
            }),
            card('Holders', holders(found, may(caller, 'free', found.name))),
            card('Queue', queue(found)),
        ];
    },
};

/** A reader takes one permit, the writer all. */
function partyColumns(kind) {
    return [
        column('Client', party),
        column('Session', ({ session }) => (session ? sessionIdLink(session) : NONE)),
        column('Metadata', ({ metadata }) => foreign(metadata || NONE)),
        kind === 'read-write' && column('Mode', ({ permits }) => (permits === 1 ? 'read' : 'write')),
        kind === 'semaphore' && numberColumn('Permits', ({ permits }) => count(permits)),
    ];
}

function holders({ name, kind, holders: shown, holderCount }, mayFree) {
    if (holderCount === 0) return empty('Nobody holds it.');
    const columns = [
        ...partyColumns(kind),
        column('Token', ({ token, cached, lastToken }) => [
            html('code', {}, token),
            cached && note(`cached, up to ${lastToken}`),
        ]),
        numberColumn('Held for', ({ heldMillis }) => optionalDuration(heldMillis)),
        numberColumn('Time left', (holder) => [
            optionalDuration(holder.leftMillis),
            holder.beingReleased && note('being released by force'),
        ]),
        mayFree && numberColumn('Action', (holder) => releaseButton(name, holder, holderCount > 1)),
    ];
    return [
        table('Holders', shown, ({ token }) => token, columns),
        rest(shown, holderCount),
        !mayFree && note('To release it by force, sign in with the admin secret or as a user who may free it.'),
    ];
}

function queue({ kind, waiters, waiterCount }) {
    if (waiterCount === 0) return empty('Nobody waits.');
    const columns = [
        column('Place', (waiter, at) => count(at + 1)),
        ...partyColumns(kind),
        numberColumn('Waited', ({ waitedMillis }) => optionalDuration(waitedMillis)),
    ];
    return [table('Queue', waiters, ({ session }) => session, columns), rest(waiters, waiterCount)];
}

const rest = (shown, all) => all > shown.length && note(`The first ${count(shown.length)} of ${count(all)}.`);
