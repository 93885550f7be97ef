// Who waits for whom, as trees whose roots hold up the rest. What occurs again is drawn again,
// without its branches, so lines never cross and a cycle has an end.

import { get } from './api.js';
import { cycles, deadlocks } from './cycles.js';
import { byId } from './dom.js';
import { drawing } from './drawing.js';
import { count, duration, lockState, plural } from './format.js';
import { LOCK_COLUMNS } from './locks.js';
import {
    card,
    column,
    foreign,
    lockAddress,
    note,
    nothingVisible,
    process,
    sessionAddress,
    table,
    withDistinctNames,
} from './parts.js';

const LOCKS_DRAWN = 30;
const LEAVES_PER_LOCK = 4;

/** Border and padding around the drawing, in pixels. */
const FRAME = 34;

export const graph = {
    title: () => 'Wait graph',
    hasSearch: true,
    load: ({ prefix }) => get('graph', { prefix }),
    alerts: deadlocks,
    render({ locks, complete }, parameters, caller) {
        const partial =
            (!complete || locks.length > LOCKS_DRAWN) && note('More locks may have waiters: filter by name.');
        if (locks.length === 0) return card(null, nothingVisible(caller, 'No lock with waiters was found'), partial);
        const named = withDistinctNames(locks);
        const trees = forest(cyclesFirst(named).slice(0, LOCKS_DRAWN));
        return [
            card('Who is blocking whom', drawing(trees, byId('view').clientWidth - FRAME), partial),
            card(
                'Locks with waiters',
                table('Locks with waiters', named, ({ name }) => name, [...LOCK_COLUMNS, column('In line', inLine)]),
            ),
        ];
    },
};

const cyclesFirst = (locks) => [...new Set([...cycles(locks).flat().map(({ lock }) => lock), ...locks])];

function inLine({ waiters, waiterCount }) {
    const first = waiters.slice(0, LEAVES_PER_LOCK);
    return [first.map(({ client }, at) => [at > 0 && ', ', foreign(client.name)]), waiterCount > first.length && ', …'];
}

const isAmong = ({ session }, parties) => parties.some((party) => party.session === session);

const distinct = (parties) => [...new Map(parties.map((party) => [party.session, party])).values()];

/** Below a session are the locks that it holds, below a lock the sessions that wait for it. */
function forest(locks) {
    const drawn = new Set();
    const heldBy = (party) => locks.filter((lock) => isAmong(party, lock.holders));
    const waitsForOthers = (party) =>
        locks.some((lock) => isAmong(party, lock.waiters) && !isAmong(party, lock.holders));

    function sessionTree(party, above) {
        const { client, waitedMillis } = party;
        const detail = Number.isFinite(waitedMillis) ? `waiting ${duration(waitedMillis)}` : process(client);
        const box = { label: client.name, detail, hint: process(client), href: sessionAddress(party.session), children: [] };
        if (above.at(-1) === party.session) return { ...box, detail: 'same session as the holder' };
        if (above.includes(party.session)) return { ...box, detail: 'closes a cycle', tone: 'bad' };
        if (drawn.has(party.session)) return box;
        drawn.add(party.session);
        const children = heldBy(party).map((lock) => lockTree(lock, [...above, party.session]));
        return { ...box, children, tone: above.length === 0 ? 'warn' : '' };
    }

    function lockTree(lock, above) {
        const box = { label: lock.name, isLock: true, href: lockAddress(lock.name), tone: 'info', children: [] };
        if (drawn.has(lock)) return { ...box, detail: 'shared, see its other holder' };
        drawn.add(lock);
        const shown = lock.waiters.filter((waiter, at) => at < LEAVES_PER_LOCK || heldBy(waiter).length > 0);
        const children = distinct(shown).map((waiter) => sessionTree(waiter, above));
        const more = lock.waiterCount - shown.length;
        if (more > 0) children.push({ label: `${count(more)} more`, detail: 'in the queue', children: [] });
        const millis = lock.holders.find(({ session }) => session === above.at(-1))?.heldMillis;
        const state = Number.isFinite(millis) ? `${lockState(lock)} ${duration(millis)}` : lockState(lock);
        return { ...box, children, detail: `${state}, ${plural(lock.waiterCount, 'waiter')}` };
    }

    const holders = distinct(locks.flatMap((lock) => lock.holders)).filter(({ session }) => session);
    const rootsOf = (parties) => parties.flatMap((party) => (drawn.has(party.session) ? [] : sessionTree(party, [])));
    return [
        ...rootsOf(holders.filter((holder) => !waitsForOthers(holder))),
        ...locks.filter((lock) => lock.holders.every(({ session }) => !session)).map((lock) => lockTree(lock, [null])),
        ...rootsOf(holders),
    ];
}
