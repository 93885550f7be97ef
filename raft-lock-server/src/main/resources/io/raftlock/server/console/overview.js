// The first page: is the cluster well, and where do callers wait?

import { get } from './api.js';
import { html } from './dom.js';
import { NONE, capital, count, latency, rounded } from './format.js';
import { LOCK_COLUMNS } from './locks.js';
import { badge, banner, card, column, empty, note, table, tiles } from './parts.js';
import { plot } from './plot.js';

const QUEUES_SHOWN = 3;

export const overview = {
    title: () => 'Overview',
    load: () => get('graph'),
    render: ({ locks }) =>
        locks.length === 0
            ? empty('No lock with waiters was found.')
            : table('Longest queues', locks.slice(0, QUEUES_SHOWN), (lock) => lock.name, LOCK_COLUMNS),
    frame,
};

/** Needs neither a leader nor credentials. */
function frame(queues, { cluster, peers, samples }) {
    const last = samples.at(-1);
    return [
        tiles({
            Leader: cluster.leader ?? 'None',
            Term: count(cluster.term),
            Sessions: last ? count(last.counts.sessions) : NONE,
            'Locks held': last ? count(last.counts.holds) : NONE,
            Waiters: last ? count(last.counts.waiters) : NONE,
            'Grants a second': last ? rounded(last.perSecond.granted) : NONE,
        }),
        html('div', { class: 'columns' }, card('Longest queues', queues), card('Members', members(cluster, peers))),
        html(
            'div',
            { class: 'columns' },
            plots(cluster).map((each) => plot(each, samples)),
        ),
    ];
}

/** Returns what is wrong with the cluster, or null. */
export function trouble({ cluster, peers }) {
    if (!cluster.leader) {
        return banner(
            'bad',
            `${cluster.node} knows no leader.`,
            'An election is under way, a majority is down, or this node is cut off.',
        );
    }
    const silent = Object.keys(peers).filter((id) => !peers[id]);
    if (silent.length === 0) return null;
    const spare = Math.floor(Object.keys(peers).length / 2) - silent.length;
    const outlook = spare > 0 ? 'Locks are still granted.' : 'One more failure stops the cluster.';
    return banner('warn', `The leader does not reach ${silent.join(', ')}.`, outlook);
}

/** Says no more than this node knows. */
export function allClear({ cluster, peers }) {
    if (cluster.leader !== cluster.node) {
        return banner(
            'info',
            `${cluster.node} follows ${cluster.leader}.`,
            `The console of ${cluster.leader} also shows latencies, and which members answer.`,
        );
    }
    return banner('good', `${cluster.leader} leads.`, Object.keys(peers).length > 0 && 'All voters answer.');
}

function members(cluster, peers) {
    const role = ({ id, state }) => {
        if (id === cluster.leader) return badge('info', 'Leader');
        if (peers[id] === false) return badge('bad', 'Unreachable');
        if (state !== 'VOTER') return badge('warn', capital(state.toLowerCase()));
        return peers[id] ? badge('good', 'Follower') : badge('', 'Voter');
    };
    return table('Members', cluster.members, ({ id }) => id, [
        column('Node', ({ id }) => [html('b', {}, id), id === cluster.node && note('this node')]),
        column('State', role),
        column('Address', ({ client, raft }) => [client, note(`Raft ${raft}`)]),
    ]);
}

function plots(cluster) {
    const idle = 'None in the last 15 minutes.';
    const onLeader = cluster.leader === cluster.node ? idle : 'Only the leader measures this.';
    const times = (title, kind, empty) => ({
        title,
        empty,
        format: latency,
        lines: { median: (sample) => sample[kind]?.p50, p99: (sample) => sample[kind]?.p99 },
    });
    const amounts = (title, kind, names) => ({
        title,
        format: rounded,
        lines: Object.fromEntries(names.map((name) => [name, (sample) => sample[kind][name]])),
    });
    return [
        amounts('Requests a second', 'perSecond', ['granted', 'queued', 'refused']),
        times('Time to acquire', 'acquire', onLeader),
        times('Time held', 'hold', onLeader),
        amounts('In use', 'counts', ['holds', 'waiters', 'sessions']),
        times('Commit time', 'commit', onLeader),
        times('Log sync time', 'sync', idle),
    ];
}
