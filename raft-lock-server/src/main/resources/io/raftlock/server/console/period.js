// The time filter of the history. An address has instants, so that it means the same in every time zone.

import { html } from './dom.js';
import { timeZone } from './format.js';

const MINUTE_MILLIS = 60_000;
const DAY_MILLIS = 86_400_000;

/** Without a maximum, browsers take years of six digits. */
const RANGE = { min: '1970-01-02T00:00', max: '9999-01-01T00:00' };

/** Its key makes a refresh keep what is being typed, and another period replace it. */
export function periodForm({ since, until }) {
    const field = (label, name, instant) =>
        html('label', {}, label, html('input', { type: 'datetime-local', name, ...RANGE, value: localMinute(instant) }));
    return html(
        'form',
        { class: 'period', 'data-key': `${since} ${until}`, 'aria-label': `Period, in ${timeZone}` },
        field('From', 'since', since),
        field('To', 'until', until),
        html('button', {}, 'Show'),
    );
}

/** Returns the parameters that a submitted form stands for. The period includes its last minute. */
export function periodOf({ elements: { since, until } }) {
    const instant = ({ value }, choose) => value && new Date(choose(Date.parse(value))).toJSON();
    return { since: instant(since, (first) => first), until: instant(until, (first) => lastOccurrence(first) + MINUTE_MILLIS - 1) };
}

/** A local time occurs twice when the clocks go back. */
function lastOccurrence(first) {
    const second = first + (new Date(first + DAY_MILLIS).getTimezoneOffset() - new Date(first).getTimezoneOffset()) * MINUTE_MILLIS;
    return localMinute(second) === localMinute(first) ? second : first;
}

/** Returns why the period cannot be searched, or an empty string. */
export const periodError = ({ since, until }) => (since && until && until < since ? 'Choose an end after the start.' : '');

function localMinute(instant) {
    const time = new Date(instant);
    return new Date(time - time.getTimezoneOffset() * MINUTE_MILLIS).toJSON()?.slice(0, 16);
}
