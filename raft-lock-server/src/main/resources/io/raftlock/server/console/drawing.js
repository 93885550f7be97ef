// Draws trees of boxes {label, detail, hint, isLock, href, tone, children} into a frame of a given width.

import { html, svg } from './dom.js';
import { printable, shortened } from './format.js';

const BOX = { minWidth: 184, height: 46, padding: 12 };

/** As in the style sheet. */
const FONTS = { label: '600 13px', detail: '400 11px' };

const ruler = document.createElement('canvas').getContext('2d');

/** More letters than fit in any box. */
const MOST_LETTERS = 120;

const GAP = 56;
const MARGIN = 2;
const ARROWHEAD = 10;

/** Children stand to the right of their parent. */
const columns = (boxWidth) => ({ boxWidth, step: { x: boxWidth + GAP, y: 58 }, arrow: curve });

/** For narrow frames: each box has a row, and children are indented below their parent. */
const OUTLINE = { boxWidth: BOX.minWidth, step: { x: 22, y: 72 }, arrow: elbow };

const FEWEST_LEVELS = 3;

export function drawing(trees, frameWidth) {
    const levelsOf = ({ boxWidth, step }) => 1 + Math.floor((frameWidth - boxWidth - 2 * MARGIN) / step.x);
    const wide = columns(boxWidthFor(trees, frameWidth));
    const layout = levelsOf(wide) >= FEWEST_LEVELS ? wide : OUTLINE;
    const levels = Math.max(FEWEST_LEVELS, levelsOf(layout));
    const boxes = layOut(
        trees.flatMap((tree) => wrapped(tree, levels)),
        layout,
    );
    const width = Math.max(...boxes.map(({ x }) => x)) + layout.boxWidth + MARGIN;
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
            boxes.map((box) => shape(box, layout.boxWidth)),
        ),
    );
}

/** Boxes grow with the longest label, as far as the frame has room to spare. */
function boxWidthFor(trees, frameWidth) {
    const depth = ({ children }) => 1 + Math.max(0, ...children.map(depth));
    const widest = ({ label, children }) => Math.max(textWidth(printable(label), FONTS.label), ...children.map(widest));
    const room = (frameWidth - 2 * MARGIN + GAP) / Math.max(FEWEST_LEVELS, ...trees.map(depth)) - GAP;
    const wanted = Math.ceil(Math.max(...trees.map(widest))) + 2 * BOX.padding;
    return Math.max(BOX.minWidth, Math.min(wanted, Math.floor(room)));
}

function textWidth(text, font) {
    ruler.font = `${font} ${getComputedStyle(document.body).fontFamily}`;
    return ruler.measureText(text).width;
}

function fitted(text, font, width) {
    let most = Math.min(text.length, MOST_LETTERS);
    while (most > 3 && textWidth(shortened(text, most), font) > width) most--;
    return shortened(text, most);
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
    return svg('path', { class: `line ${series}`, d: layout.arrow(from, to, layout), 'marker-end': `url(#${series})` });
}

function curve(from, to, { boxWidth }) {
    const tip = to.x + boxWidth + ARROWHEAD;
    const bend = (from.x + tip) / 2;
    const [start, end] = [from, to].map(({ y }) => y + BOX.height / 2);
    return `M${from.x} ${start}C${bend} ${start} ${bend} ${end} ${tip} ${end}`;
}

function elbow(from, to) {
    return `M${from.x} ${from.y + BOX.height / 2}H${to.x + OUTLINE.step.x / 2}V${to.y + BOX.height + ARROWHEAD}`;
}

function shape({ label, detail, hint, isLock, href, tone, x, y }, width) {
    const frame = { x, y, width, height: BOX.height };
    const line = (text, font, down) =>
        svg('text', { x: width / 2, y: down }, fitted(printable(text), font, width - 2 * BOX.padding));
    return svg(
        href ? 'a' : 'g',
        { class: tone, href, 'data-key': label },
        svg('title', {}, `${printable(label)}: ${printable(hint ?? detail)}`),
        svg('rect', { ...frame, rx: isLock ? 6 : BOX.height / 2 }),
        svg('svg', frame, line(label, FONTS.label, 20), line(detail, FONTS.detail, 36)),
    );
}
