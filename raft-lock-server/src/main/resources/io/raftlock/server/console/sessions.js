// The list of sessions.

import { list, may } from './api.js';
import { endSessionButton } from './dialogs.js';
import { count, duration, latency } from './format.js';
import { badge, card, client, column, foreign, note, nothingVisible, numberColumn, pager, sessionIdLink, table } from './parts.js';

export const sessions = {
    title: () => 'Sessions',
    load: ({ cursor }) => list('sessions', { cursor }),
    render(page, parameters, caller) {
        const columns = [
            column('Client', (session) => client(session.client)),
            column('Session', ({ id, ending }) => [sessionIdLink(id), ending && note('ending')]),
            column('User', ({ user }) => foreign(user)),
            numberColumn('Holds', ({ holds }) => count(holds)),
            numberColumn('Waits', ({ waits }) => count(waits)),
            numberColumn('TTL', ({ ttlMillis }) => latency(ttlMillis / 1000)),
            numberColumn('Last heard', lastHeard),
            may(caller, 'administer') && numberColumn('Action', endSessionButton),
        ];
        return [
            card(
                null,
                page.rows.length > 0
                    ? table('Sessions', page.rows, ({ id }) => id, columns)
                    : nothingVisible(caller, 'No sessions', 'that you may inspect'),
            ),
            pager('sessions', parameters, page.next),
        ];
    },
};

function lastHeard({ silentMillis, ttlMillis }) {
    if (silentMillis === null) return badge('warn', 'not by this leader');
    const ago = `${duration(silentMillis)} ago`;
    return silentMillis > ttlMillis / 2 ? badge('warn', `late: ${ago}`) : ago;
}
