// Who waits for whom, as trees whose roots hold up the rest. What occurs again is drawn again,
// without its branches, so lines never cross and a cycle has an end.

import { get } from './api.js';
import { html, svg } from './dom.js';
import { count, duration, plural, printable, shortened } from './format.js';
import { LOCK_COLUMNS } from './locks.js';
import { card, column, empty, foreign, lockAddress, note, process, table } from './parts.js';

const LOCKS_DRAWN = 30;
const LEAVES_PER_LOCK = 4;
const BOX = { width: 184, height: 46 };
const STEP = { x: 240, y: 58 };

export const graph = {
    title: () => 'Wait graph',
    hasSearch: true,
    load: ({ prefix }) => get('graph', { prefix }),
    render({ locks, complete }) {
        const partial =
            (!complete || locks.length > LOCKS_DRAWN) && note('More locks may have waiters: filter by name.');
        if (locks.length === 0) return card(null, empty('No lock with waiters was found.'), partial);
        return [
            card('Who holds up whom', drawing(forest(locks.slice(0, LOCKS_DRAWN))), partial),
            card(
                'Locks with waiters',
                table('Locks with waiters', locks, ({ name }) => name, [...LOCK_COLUMNS, column('In line', inLine)]),
            ),
        ];
    },
};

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
        const box = { label: party.client.name, detail: process(party.client), children: [] };
        if (above.at(-1) === party.session) return { ...box, detail: 'same session as the holder' };
        if (above.includes(party.session)) return { ...box, detail: 'closes a cycle', tone: 'bad' };
        if (drawn.has(party.session)) return box;
        drawn.add(party.session);
        const children = heldBy(party).map((lock) => lockTree(lock, [...above, party.session]));
        return { ...box, children, tone: above.length === 0 ? 'warn' : '' };
    }

    function lockTree(lock, above) {
        const box = { label: lock.name, isLock: true, tone: 'info', children: [] };
        if (drawn.has(lock)) return { ...box, detail: 'shared, see its other holder' };
        drawn.add(lock);
        const shown = lock.waiters.filter((waiter, at) => at < LEAVES_PER_LOCK || heldBy(waiter).length > 0);
        const children = distinct(shown).map((waiter) => sessionTree(waiter, above));
        const more = lock.waiterCount - shown.length;
        if (more > 0) children.push({ label: `${count(more)} more`, detail: 'in the queue', children: [] });
        const millis = lock.holders.find(({ session }) => session === above.at(-1))?.heldMillis;
        const state = Number.isFinite(millis) ? `${lock.state} ${duration(millis)}` : lock.state;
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

/** Gives each leaf a row, and centres a parent on its children. Returns all boxes. */
function layOut(trees) {
    const boxes = [];
    let row = 0;
    const place = (box, depth) => {
        boxes.push(box);
        box.children.forEach((child) => place(child, depth + 1));
        box.x = 2 + depth * STEP.x;
        box.y = box.children.length === 0 ? 2 + row++ * STEP.y : (box.children[0].y + box.children.at(-1).y) / 2;
    };
    for (const tree of trees) {
        place(tree, 0);
        row += 0.4;
    }
    return boxes;
}

function drawing(trees) {
    const boxes = layOut(trees);
    const width = Math.max(...boxes.map(({ x }) => x)) + BOX.width + 2;
    const height = Math.max(...boxes.map(({ y }) => y)) + BOX.height + 2;
    const arrows = boxes.flatMap((box) => box.children.map((child) => arrow(child, box)));
    return html(
        'div',
        { class: 'drawing', role: 'group', 'aria-label': 'Drawing of the table below' },
        html(
            'ul',
            { class: 'legend' },
            html('li', { class: 'series-0' }, 'is held by'),
            html('li', { class: 'series-1' }, 'waits for'),
        ),
        svg(
            'svg',
            { width, height },
            svg('defs', {}, ['series-0', 'series-1'].map(arrowhead)),
            arrows,
            boxes.map(shape),
        ),
    );
}

function arrowhead(series) {
    return svg(
        'marker',
        { id: series, class: series, markerWidth: 5, markerHeight: 5, refX: 5, refY: 2.5 },
        svg('path', { d: 'M0 2.5L5 0V5Z' }),
    );
}

function arrow(from, to) {
    const series = from.isLock ? 'series-0' : 'series-1';
    const tip = to.x + BOX.width + 10;
    const bend = (from.x + tip) / 2;
    const [start, end] = [from, to].map(({ y }) => y + BOX.height / 2);
    return svg('path', {
        class: `line ${series}`,
        d: `M${from.x} ${start}C${bend} ${start} ${bend} ${end} ${tip} ${end}`,
        'marker-end': `url(#${series})`,
    });
}

/** The inner drawing clips letters that are wider than most. */
function shape({ label, detail, isLock, tone, x, y }) {
    const line = (text, most, down) => svg('text', { x: BOX.width / 2, y: down }, shortened(printable(text), most));
    return svg(
        isLock ? 'a' : 'g',
        { class: tone, href: isLock && lockAddress(label), 'data-key': label },
        svg('title', {}, printable(`${label}: ${detail}`)),
        svg('rect', { x, y, ...BOX, rx: isLock ? 6 : BOX.height / 2 }),
        svg('svg', { x, y, ...BOX }, line(label, 23, 20), line(detail, 30, 36)),
    );
}
