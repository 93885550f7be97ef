// The locks that one session holds or waits for.

import { get } from './api.js';
import { html } from './dom.js';
import { NONE, count, lockState, printable } from './format.js';
import {
    card,
    client,
    column,
    empty,
    foreign,
    lockLink,
    note,
    nothingVisible,
    numberColumn,
    optionalDuration,
    table,
} from './parts.js';

const LOCK = column('Lock', ({ lock }) => [lockLink(lock), note(`${lock.kind}, ${lockState(lock)}`)]);
const METADATA = column('Metadata', ({ metadata }) => foreign(metadata || NONE));
const WAITERS = numberColumn('Waiters', ({ lock }) => count(lock.waiterCount));

const HOLD_COLUMNS = [
    LOCK,
    METADATA,
    column('Token', ({ token }) => html('code', {}, token)),
    numberColumn('Held for', ({ heldMillis }) => optionalDuration(heldMillis)),
    WAITERS,
];
const WAIT_COLUMNS = [LOCK, METADATA, numberColumn('Waited', ({ waitedMillis }) => optionalDuration(waitedMillis)), WAITERS];

export const session = {
    title: ({ id }) => printable(id ? `Session ${id}` : 'Session'),
    load: ({ id }) => get('session-locks', { id }),
    render({ locks, complete }, parameters, caller) {
        const rows = (side) => locks.flatMap((lock) => lock[side].map((party) => ({ ...party, lock })));
        const [holds, waits] = [rows('holders'), rows('waiters')];
        const partial = !complete && note('The session may have more locks than are shown.');
        const any = holds[0] ?? waits[0];
        if (!any) return card(null, empty('This session has ended, or has no lock that you may inspect.'), partial);
        return [
            html('p', {}, client(any.client), partial),
            section('Holds', holds, HOLD_COLUMNS, nothingVisible(caller, 'It holds no locks', 'that you may inspect')),
            section('Waits', waits, WAIT_COLUMNS, nothingVisible(caller, 'It is not waiting for any lock', 'that you may inspect')),
        ];
    },
};

const section = (title, rows, columns, none) =>
    card(title, rows.length > 0 ? table(title, rows, ({ lock }) => lock.name, columns) : none);
