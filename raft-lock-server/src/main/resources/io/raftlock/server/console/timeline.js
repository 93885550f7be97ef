// Holds as bars on one axis of time, in a lane for each client. The table below it has the same as text.

import { html, svg } from './dom.js';
import { day, dayAndTime, inLocalTime, plural, preciseTime, printable, timeOfDay } from './format.js';
import { foreign } from './parts.js';

const TICKS = [0, 0.25, 0.5, 0.75, 1];
const LEAST_SPAN_MILLIS = 4;

/** Over a shorter span, ticks need their milliseconds to differ. */
const PRECISE_SPAN_MILLIS = 10_000;

/** The width of the shortest holds, as a part of the axis. */
const LEAST_WIDTH = 0.003;

const percent = (part) => `${(part * 100).toFixed(2)}%`;

export const isHeld = ({ outcome }) => outcome === 'held';

export const holderName = ({ client, kind }) => client.name || kind;

/** The axis spans the holds, not the time since then, which would squeeze last night's holds into a corner. */
export function timeline({ holds, gaps, now }) {
    const spans = holds
        .map((hold) => spanOf(hold, now))
        .filter((span) => Number.isFinite(span.to))
        .reverse()
        .sort((one, other) => one.from - other.from);
    if (spans.length === 0) return null;
    const to = Math.max(...spans.map((span) => span.to));
    const from = Math.min(spans[0].from, to - LEAST_SPAN_MILLIS);
    const x = (millis) => Math.min(Math.max((millis - from) / (to - from), 0), 1);
    const missing = gaps
        .filter((gap) => gap.from || gap.to)
        .map((gap) => ({
            from: gap.from ? Date.parse(gap.from) : -Infinity,
            to: gap.to ? Date.parse(gap.to) : Infinity,
            style: gap.kind === 'counted' ? 'counted' : 'gap warn',
            hint: inLocalTime(gap.message),
        }))
        .filter((gap) => gap.to > from && gap.from < to);
    const rows = [...lanes(spans), ...(missing.length > 0 ? [{ label: 'Gaps', spans: missing }] : [])];
    const losses = holds.filter(({ lost }) => lost).length;
    const label = `Timeline of ${plural(holds.length, 'hold')} from ${dayAndTime(from)} to ${dayAndTime(to)}, ${losses} lost`;
    return html(
        'div',
        { class: 'timeline', role: 'img', 'aria-label': label },
        legend([...spans, ...missing]),
        rows.map((row) => lane(row, x)),
        axis(from, to),
    );
}

/** A hold whose beginning is unknown is drawn at its end, and one whose end is unknown is not drawn. */
function spanOf(hold, now) {
    const to = Date.parse(isHeld(hold) ? now : hold.ended);
    const mode = ['read', 'write'].includes(hold.kind) ? ` (${hold.kind})` : '';
    const tone = hold.lost ? 'lost bad' : isHeld(hold) ? 'held good' : 'ended info';
    return {
        from: hold.began ? Math.min(Date.parse(hold.began), to) : to,
        to,
        label: holderName(hold) + mode,
        style: hold.estimated || !hold.began ? `${tone} estimated` : tone,
        hint: `${printable(holderName(hold))}, token ${hold.token}: ${hold.message}`,
    };
}

/** A client gets further lanes for holds that overlap. */
function lanes(spans) {
    const all = [];
    for (const span of spans) {
        const free = all.find(({ label, spans: taken }) => label === span.label && taken.at(-1).to <= span.from);
        if (free) free.spans.push(span);
        else all.push({ label: span.label, spans: [span] });
    }
    return all;
}

/** Losses are drawn last, so that no neighbour covers them. */
function lane({ label, spans }, x) {
    const isLost = ({ style }) => style.startsWith('lost');
    return [
        html('div', { class: 'label', title: printable(label) }, foreign(label)),
        svg(
            'svg',
            { class: 'lane' },
            TICKS.map((at) => svg('line', { class: 'grid', x1: percent(at), x2: percent(at), y2: '100%' })),
            [...spans].sort((one, other) => isLost(one) - isLost(other)).map((span) => bar(span, x(span.from), x(span.to))),
        ),
    ];
}

/** A cross ends a loss, and an arrow what is still held. */
function bar({ style, hint }, left, right) {
    const mark = { lost: 'M-6-6 6 6M-6 6 6-6', held: 'M4-5 9 0 4 5' }[style.split(' ')[0]];
    return svg(
        'g',
        { class: `bar ${style}` },
        hint && svg('title', {}, hint),
        svg('rect', { x: percent(left), width: percent(Math.max(right - left, LEAST_WIDTH)), y: '22%', height: '56%' }),
        mark && svg('svg', { x: percent(right), y: '50%' }, svg('path', { class: 'halo', d: mark }), svg('path', { d: mark })),
    );
}

function legend(spans) {
    const entries = [
        ['ended info', 'Ended'],
        ['lost bad', 'Lost'],
        ['held good', 'Still held'],
        ['estimated info', 'Estimated'],
        ['gap warn', 'Holds may be missing'],
        ['counted', 'Short holds may be missing'],
    ].filter(([style]) => spans.some((span) => span.style.includes(style.split(' ')[0])));
    const entry = ([style, text]) => html('span', {}, svg('svg', {}, bar({ style }, 0, /^(lost|held)/.test(style) ? 0.6 : 0.85)), text);
    return html('div', { class: 'legend' }, entries.map(entry));
}

function axis(from, to) {
    const time = to - from < PRECISE_SPAN_MILLIS ? preciseTime : timeOfDay;
    const tick = (millis) => html('span', {}, time(millis), day(from) !== day(to) && html('div', {}, day(millis)));
    return html('div', { class: 'axis times' }, TICKS.map((at) => tick(from + at * (to - from))));
}
