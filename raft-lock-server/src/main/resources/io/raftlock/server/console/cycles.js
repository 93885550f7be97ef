// Sessions that wait for each other.

import { plural } from './format.js';
import { banner, lockLink, sessionLink, withDistinctNames } from './parts.js';

const CYCLES_NAMED = 3;
const STEPS_NAMED = 6;

/**
 * Returns cycles that have no session in common, each as its steps {waiter, lock, holder}.
 * Threads of one session that wait for each other are no cycle.
 */
export function cycles(locks) {
    const waits = new Map();
    for (const lock of locks) {
        for (const waiter of lock.waiters) {
            const others = lock.holders.filter(({ session }) => session && session !== waiter.session);
            const steps = others.map((holder) => ({ waiter, lock, holder }));
            waits.set(waiter.session, [...(waits.get(waiter.session) ?? []), ...steps]);
        }
    }
    const found = [];
    const visited = new Set();
    const inCycle = new Set();

    function search(session, path) {
        if (visited.has(session)) return;
        visited.add(session);
        for (const step of waits.get(session) ?? []) {
            const steps = [...path, step];
            const start = steps.findIndex(({ waiter }) => waiter.session === step.holder.session);
            if (start < 0) {
                search(step.holder.session, steps);
            } else if (!steps.slice(start).some(({ waiter }) => inCycle.has(waiter.session))) {
                steps.slice(start).forEach(({ waiter }) => inCycle.add(waiter.session));
                found.push(steps.slice(start));
            }
        }
    }

    // In a fixed order, so that a refresh names the same cycle in the same words.
    [...waits.keys()].sort().forEach((session) => search(session, []));
    return found;
}

/** Returns a banner for each of the first cycles. */
export function deadlocks({ locks }) {
    const all = cycles(withDistinctNames(locks));
    const unnamed = all.length - CYCLES_NAMED;
    return [
        all.slice(0, CYCLES_NAMED).map((cycle) => banner('bad', 'Possible deadlock.', described(cycle))),
        unnamed > 0 && banner('bad', `${plural(unnamed, 'more cycle')}.`, 'Filter the wait graph by name.'),
    ];
}

function described(cycle) {
    const step = ({ lock, holder }, at) => [
        at === 0 ? ' waits for ' : ', which waits for ',
        lockLink(lock),
        ', held by ',
        sessionLink(holder),
    ];
    return [
        sessionLink(cycle[0].waiter),
        cycle.slice(0, STEPS_NAMED).map(step),
        cycle.length > STEPS_NAMED ? `, and so on: the cycle has ${plural(cycle.length, 'session')}.` : '.',
    ];
}
