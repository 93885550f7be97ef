// What has happened: the past holds of one lock, and the page of recent losses and the busiest locks.

import { get, query } from './api.js';
import { html } from './dom.js';
import { NONE, capital, count, day, duration, inLocalTime, latency, preciseTime, printable, timeZone } from './format.js';
import {
    badge,
    card,
    client,
    column,
    empty,
    foreign,
    lockLink,
    note,
    nothingVisible,
    numberColumn,
    pager,
    table,
} from './parts.js';
import { periodForm } from './period.js';
import { holderName, isHeld, timeline } from './timeline.js';

const HOLDS_PER_PAGE = 50;
const LOSSES_PER_PAGE = 20;
const RANKINGS = { grants: 'Grants', 'failed-tries': 'Failed tries', waiting: 'Waiting time' };

const HOLDER = column('Holder', (hold) => client({ ...hold.client, name: holderName(hold) }));
const USER = column('User', ({ user }) => foreign(user ?? NONE));
const ENDED = column('Ended', (hold) => (isHeld(hold) ? NONE : moment(hold.ended, hold.estimated)));

const HOLD_COLUMNS = [
    column('Token', ({ token, lastToken, cached, kind }) => [
        html('code', {}, token),
        kind !== 'mutex' && note(kind),
        cached && note(`cached, up to ${lastToken}`),
    ]),
    HOLDER,
    USER,
    column('Metadata', ({ metadata }) => foreign(metadata || NONE)),
    column('Began', ({ began, estimated }) => moment(began, estimated)),
    ENDED,
    column('Outcome', (hold) => [outcome(hold), heldFor(hold)]),
];

/** On a busy lock, the loss is many pages back: its token leads straight to it. */
const LOST_LOCK = column('Lock', (hold) => [
    lockLink(hold),
    note(html('a', { href: `#/lock${query({ name: hold.name, token: hold.token })}` }, `token ${hold.token}`)),
]);

const LOCK = column('Lock', lockLink);
const FAMILY = column('Family', ({ name }) => foreign(name));

const BUSY_COLUMNS = [
    numberColumn('Grants', ({ grants }) => count(grants)),
    numberColumn('Failed tries', ({ failedTries }) => count(failedTries)),
    numberColumn('Waiting time', ({ waitedMillis }) => length(waitedMillis)),
];

export const pastHolds = {
    load: ({ name, token, lost, since, until, cursor }) =>
        get('history', { name, token, lost, since, until, cursor, limit: HOLDS_PER_PAGE }),
    render(found, parameters) {
        const { name, token, lost, since, until } = parameters;
        const views = [
            ['All holds', { name, since, until }, !token && !lost],
            ['Losses', { name, lost: true, since, until }, !token && Boolean(lost)],
            token && [`Token ${printable(token)}`, { name, token }, true],
        ];
        return [
            card(
                'History',
                choices('lock', views),
                periodForm(parameters),
                found.holds.length > 0
                    ? [timeline(found), holdTable('History', found, HOLD_COLUMNS)]
                    : none(lost ? 'losses' : 'holds', found, parameters),
                caveats(found),
            ),
            pager('lock', parameters, found.cursor, ['Newest holds', 'Older holds']),
        ];
    },
};

export const history = {
    title: () => 'History',
    hasSearch: true,
    isHistory: true,
    load: ({ prefix, since, until, cursor, by, families }) =>
        Promise.all([
            get('history', { prefix, since, until, cursor, lost: true, limit: LOSSES_PER_PAGE }),
            get('top', { prefix, by, families }),
        ]),
    render: ([losses, top], parameters, caller) =>
        html('div', { class: 'columns wide' }, recentLosses(losses, parameters, caller), busiest(top, parameters, caller)),
};

function recentLosses(found, parameters, caller) {
    return card(
        'Recent losses',
        periodForm(parameters),
        found.holds.length > 0
            ? holdTable('Recent losses', found, [LOST_LOCK, HOLDER, ENDED, column('Cause', cause)])
            : none('losses', found, parameters, caller),
        caveats(found),
        pager('history', parameters, found.cursor, ['Newest losses', 'Older losses']),
    );
}

function busiest({ locks, windowMillis }, parameters, caller) {
    const view = ([by, text]) => [text, { ...parameters, by }, by === (parameters.by ?? 'grants')];
    const isByFamily = parameters.families === 'true';
    const columns = [isByFamily ? FAMILY : LOCK, ...BUSY_COLUMNS];
    return card(
        'Busiest locks',
        choices('history', Object.entries(RANKINGS).map(view)),
        choices('history', [
            ['Single locks', { ...parameters, families: null }, !isByFamily],
            ['Families', { ...parameters, families: true }, isByFamily],
        ]),
        locks.length > 0 ? table('Busiest locks', locks, ({ name }) => name, columns) : nothingVisible(caller, 'None'),
        note(`In the last ${duration(windowMillis).replace(/ 0 s$/, '')}.`),
    );
}

/** @param views each has a text, the parameters of the page, and whether it is the one shown */
function choices(page, views) {
    const link = ([text, parameters, isShown]) =>
        html('a', { href: `#/${page}${query(parameters)}`, 'aria-current': isShown }, text);
    return html('div', { class: 'choices' }, views.filter(Boolean).map(link));
}

function holdTable(label, { holds }, columns) {
    const key = ({ name, token, session }) => `${token} ${session} ${name}`;
    const shown = columns.filter((each) => each !== USER || holds.some(({ user }) => user));
    return html('div', { class: 'holds' }, table(label, holds, key, shown));
}

/** @param caller is given unless the page is that of one lock, which the caller may inspect */
function none(what, { cursor }, { since, until }, caller) {
    if (cursor) return empty(`None so far: the search continues with older ${what}.`);
    const text = `No ${what} are recorded${since || until ? ` in this period (${timeZone})` : ''}`;
    return caller ? nothingVisible(caller, text) : empty(text, '.');
}

const about = (estimated) => (estimated ? '≈\u00a0' : '');

const length = (millis) => (millis < 60_000 ? latency(millis / 1000) : duration(millis));

function moment(instant, estimated) {
    if (!instant) return 'Unknown';
    const millis = Date.parse(instant);
    return html('time', { datetime: instant }, about(estimated), preciseTime(millis), note(day(millis)));
}

function heldFor({ began, ended, estimated }) {
    if (!began || !ended) return null;
    return note('held for ', about(estimated), length(Math.max(Date.parse(ended) - Date.parse(began), 0)));
}

function outcome(hold) {
    return isHeld(hold) ? badge('good', 'Still held') : [hold.lost && [badge('bad', 'Lost'), ' '], cause(hold)];
}

function cause({ message, forcedBy, reason }) {
    return [capital(message), forcedBy ? note('by ', foreign(forcedBy)) : null, reason ? note('“', foreign(reason), '”') : null];
}

/** Deleting and counting holds is routine, so only what was not recorded stands out. */
function caveats({ holds, gaps }) {
    const estimates = holds.some(({ estimated }) => estimated) && ' Those marked ≈ are estimated.';
    return [
        gaps.map(({ kind, message }) =>
            kind === 'not-recorded' ? html('p', { class: 'banner warn' }, inLocalTime(message)) : note(inLocalTime(message)),
        ),
        holds.length + gaps.length > 0 && note(`Times are in ${timeZone}.`, estimates),
    ];
}
