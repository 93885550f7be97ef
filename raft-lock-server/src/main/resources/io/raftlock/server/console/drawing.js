// Draws trees of boxes {label, detail, hint, isLock, href, tone, children} into a frame of a given width.

import { html, svg } from './dom.js';
import { printable, shortened } from './format.js';

const BOX = { width: 184, height: 46 };
const MARGIN = 2;
const ARROWHEAD = 10;

/** Children stand to the right of their parent. */
const COLUMNS = { step: { x: 240, y: 58 }, arrow: curve };

/** For narrow frames: each box has a row, and children are indented below their parent. */
const OUTLINE = { step: { x: 22, y: 72 }, arrow: elbow };

const FEWEST_LEVELS = 3;

export function drawing(trees, frameWidth) {
    const levelsOf = ({ step }) => 1 + Math.floor((frameWidth - BOX.width - 2 * MARGIN) / step.x);
    const layout = levelsOf(COLUMNS) >= FEWEST_LEVELS ? COLUMNS : OUTLINE;
    const levels = Math.max(FEWEST_LEVELS, levelsOf(layout));
    const boxes = layOut(
        trees.flatMap((tree) => wrapped(tree, levels)),
        layout,
    );
    const width = Math.max(...boxes.map(({ x }) => x)) + BOX.width + MARGIN;
    const height = Math.max(...boxes.map(({ y }) => y)) + BOX.height + MARGIN;
    const arrows = boxes.flatMap((box) => box.children.map((child) => arrow(child, box, layout)));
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
            { width, height, viewBox: `0 0 ${width} ${height}` },
            svg('defs', {}, ['series-0', 'series-1'].map(arrowhead)),
            arrows,
            boxes.map(shape),
        ),
    );
}

/** Cuts a tree into trees of at most that many levels. The box at a cut begins the next one. */
function wrapped(tree, levels) {
    const rest = [];
    const cut = (box, level) => {
        if (level < levels || box.children.length === 0) {
            return { ...box, children: box.children.map((child) => cut(child, level + 1)) };
        }
        rest.push(box);
        return { ...box, detail: 'continued below', children: [] };
    };
    return [cut(tree, 1), ...rest.flatMap((box) => wrapped(box, levels))];
}

/** In columns, each leaf has a row and a parent is centred on its children. Returns all boxes. */
function layOut(trees, layout) {
    const boxes = [];
    let row = 0;
    const place = (box, depth) => {
        boxes.push(box);
        box.x = MARGIN + depth * layout.step.x;
        const hasRow = layout === OUTLINE || box.children.length === 0;
        if (hasRow) box.y = MARGIN + row++ * layout.step.y;
        box.children.forEach((child) => place(child, depth + 1));
        if (!hasRow) box.y = (box.children[0].y + box.children.at(-1).y) / 2;
    };
    for (const tree of trees) {
        place(tree, 0);
        row += 0.4;
    }
    return boxes;
}

function arrowhead(series) {
    return svg(
        'marker',
        { id: series, class: series, markerWidth: 5, markerHeight: 5, refY: 2.5, orient: 'auto' },
        svg('path', { d: 'M5 2.5L0 0V5Z' }),
    );
}

function arrow(from, to, layout) {
    const series = from.isLock ? 'series-0' : 'series-1';
    return svg('path', { class: `line ${series}`, d: layout.arrow(from, to), 'marker-end': `url(#${series})` });
}

function curve(from, to) {
    const tip = to.x + BOX.width + ARROWHEAD;
    const bend = (from.x + tip) / 2;
    const [start, end] = [from, to].map(({ y }) => y + BOX.height / 2);
    return `M${from.x} ${start}C${bend} ${start} ${bend} ${end} ${tip} ${end}`;
}

function elbow(from, to) {
    return `M${from.x} ${from.y + BOX.height / 2}H${to.x + OUTLINE.step.x / 2}V${to.y + BOX.height + ARROWHEAD}`;
}

/** The inner drawing clips letters that are wider than most. */
function shape({ label, detail, hint, isLock, href, tone, x, y }) {
    const line = (text, most, down) => svg('text', { x: BOX.width / 2, y: down }, shortened(printable(text), most));
    return svg(
        href ? 'a' : 'g',
        { class: tone, href, 'data-key': label },
        svg('title', {}, `${printable(label)}: ${printable(hint ?? detail)}`),
        svg('rect', { x, y, ...BOX, rx: isLock ? 6 : BOX.height / 2 }),
        svg('svg', { x, y, ...BOX }, line(label, 23, 20), line(detail, 30, 36)),
    );
}
