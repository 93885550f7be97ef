// Line plots of a node's samples. The legend has the values as text.

import { html, svg } from './dom.js';
import { NONE, timeOfDay } from './format.js';

const SIZE = 1000;

/** A longer time between samples means that the node stood still: no line bridges it. */
const GAP_MILLIS = 10_000;

/** Where the pointer is in any plot, from 0 to 1; all plots show the values of that time. */
let cursor = null;

/** Follows the pointer, and returns whether the plots have to be drawn again. */
export function moveCursor(event) {
    const box = event.target.closest('.canvas')?.getBoundingClientRect();
    const before = cursor;
    cursor = box ? (event.clientX - box.left) / box.width : null;
    return cursor !== before;
}

/**
 * @param lines by their labels: functions that return the value of a sample, or undefined
 * @param empty what to say if there are no values
 */
export function plot({ title, format, lines, empty }, samples) {
    const series = Object.entries(lines);
    const values = series.flatMap(([, value]) => samples.map(value)).filter(Number.isFinite);
    const heading = html('h2', {}, title);
    if (samples.length < 2 || values.length === 0) {
        const why = samples.length < 2 ? 'The node has only just started.' : empty;
        return html('section', { class: 'card plot' }, heading, html('p', { class: 'empty' }, why));
    }
    const from = samples[0].timeMillis;
    const to = samples.at(-1).timeMillis;
    const highest = Math.max(...values);
    const top = roundUp(highest);
    const x = (sample) => Math.round(((sample.timeMillis - from) / (to - from)) * SIZE);
    const y = (value) => Math.round(SIZE - (value / top) * SIZE);
    const shown = nearest(samples, from + (cursor ?? 1) * (to - from));
    const label = `${title} from ${timeOfDay(from)} to ${timeOfDay(to)}, at most ${format(highest)}`;
    const canvas = svg(
        'svg',
        {
            class: 'canvas',
            viewBox: `0 0 ${SIZE} ${SIZE}`,
            preserveAspectRatio: 'none',
            role: 'img',
            'aria-label': label,
        },
        svg('path', { class: 'grid', d: `M0 0H${SIZE}M0 ${SIZE / 2}H${SIZE}M0 ${SIZE}H${SIZE}` }),
        series
            .map(([, value], at) => svg('path', { class: `line series-${at}`, d: path(samples, value, x, y) }))
            .reverse(),
        cursor !== null && svg('path', { class: 'cursor', d: `M${x(shown)} 0V${SIZE}` }),
    );
    return html(
        'section',
        { class: 'card plot' },
        heading,
        legend(series, shown, format),
        axis('values', [top, top / 2, 0].map(format)),
        canvas,
        axis('times', (cursor === null ? [from, to] : [from, shown.timeMillis, to]).map(timeOfDay)),
    );
}

function legend(series, sample, format) {
    const entry = ([name, value], at) =>
        html(
            'li',
            { class: `series-${at}` },
            `${name} `,
            html('b', {}, value(sample) === undefined ? NONE : format(value(sample))),
        );
    return html('ul', { class: 'legend' }, series.map(entry));
}

function axis(kind, labels) {
    return html(
        'div',
        { class: `axis ${kind}`, 'aria-hidden': true },
        labels.map((label) => html('span', {}, label)),
    );
}

function nearest(samples, millis) {
    const distance = (sample) => Math.abs(sample.timeMillis - millis);
    return samples.reduce((best, sample) => (distance(sample) < distance(best) ? sample : best));
}

/** Returns a number that is round, as is its half. */
function roundUp(value) {
    if (value === 0) return 2;
    const unit = 10 ** Math.floor(Math.log10(value));
    return Math.ceil(value / unit / 2) * 2 * unit;
}

/** A value without neighbours becomes a dot. */
function path(samples, value, x, y) {
    const step = (sample, at) => {
        if (value(sample) === undefined) return '';
        const before = samples[at - 1];
        const continues = before && value(before) !== undefined && sample.timeMillis - before.timeMillis < GAP_MILLIS;
        const point = `${x(sample)} ${y(value(sample))}`;
        return continues ? `L${point}` : `M${point}h3`;
    };
    return samples.map(step).join('');
}
