// The first page: is the cluster well, and where do callers wait?

import { get } from './api.js';
import { deadlocks } from './cycles.js';
import { html } from './dom.js';
import { NONE, capital, count, duration, latency, plural, rounded, sentence } from './format.js';
import { LOCK_COLUMNS } from './locks.js';
import { badge, banner, card, column, empty, lockAddress, note, nothingVisible, table, tiles } from './parts.js';
import { plot } from './plot.js';

const QUEUES_SHOWN = 3;

export const overview = {
    title: () => 'Overview',
    load: async () => ({ ...(await get('graph')), oldestLock: (await get('oldest-hold')).name }),
    render: ({ locks }, parameters, caller) =>
        locks.length === 0
            ? nothingVisible(caller, 'No lock with waiters was found')
            : table('Longest queues', locks.slice(0, QUEUES_SHOWN), (lock) => lock.name, LOCK_COLUMNS),
    alerts: deadlocks,
    frame,
};

/** Needs neither a leader nor credentials. */
function frame(queues, { cluster, peers, samples, oldest }, loaded) {
    const last = samples.at(-1);
    const withAge = (amount, millis, name) => [count(amount), amount > 0 && age(millis, cluster, name)];
    return [
        tiles({
            Leader: cluster.leader ?? 'None',
            'Failure tolerance': tolerance(cluster),
            Term: count(cluster.term),
            Sessions: last ? count(last.counts.sessions) : NONE,
            'Locks held': last ? withAge(last.counts.holds, oldest?.holdMillis, loaded?.oldestLock) : NONE,
            Waiters: last ? withAge(last.counts.waiters, oldest?.waitMillis) : NONE,
            'Grants per second': last ? rounded(last.perSecond.granted) : NONE,
        }),
        html('div', { class: 'columns' }, card('Longest queues', queues), card('Members', members(cluster, peers))),
        html(
            'div',
            { class: 'columns' },
            plots(cluster).map((each) => plot(each, samples)),
        ),
        follows(cluster) && card(null, pointerToLeader(cluster)),
    ];
}

const follows = ({ leader, node }) => Boolean(leader) && leader !== node;

function tolerance({ failureTolerance: now, configuredFailureTolerance: normal }) {
    return [plural(now, 'node'), note(now < normal ? `Normally ${normal}` : 'May fail')];
}

/**
 * A node does not know the API addresses of the others. If each has its own host, and the browser
 * has reached this one by that name, the leader presumably uses the same port.
 */
function pointerToLeader({ leader, node, members }) {
    const hostOf = (id) => members.find((member) => member.id === id)?.client.replace(/:\d+$/, '').toLowerCase();
    const host = hostOf(leader);
    const isLinked = host && host !== hostOf(node) && location.hostname === hostOf(node);
    const href = `${location.protocol}//${host}${location.port && `:${location.port}`}${location.pathname}`;
    return empty(
        `Only the leader, ${leader}, measures acquire, hold and commit times. `,
        isLinked ? html('a', { href }, 'Open its console') : `Open its console${host ? ` on ${host}` : ''}`,
        '.',
    );
}

/** Only the leader measures ages. An age is 0 if all such locks are ignored. */
function age(millis, cluster, name) {
    if (follows(cluster)) return note(`Oldest: see ${cluster.leader}`);
    return millis > 0 && note('Oldest: ', name ? html('a', { href: lockAddress(name) }, duration(millis)) : duration(millis));
}

/** Only the leader has peers: they tell whether replication works. An awaited member need not run yet. */
const isDown = ({ id, state, reachable }, peers) => state !== 'AWAITED' && (reachable === false || peers[id] === false);

/** Returns banners for what is wrong with the cluster, or null. */
export function trouble({ cluster, peers }) {
    const down = cluster.members.filter((member) => isDown(member, peers)).map(({ id }) => id);
    const warnings = [...cluster.warnings];
    const obstacle = cluster.canGrant === false && warnings.shift();
    const banners = [
        !cluster.leader &&
            banner(
                'bad',
                `${cluster.node} knows of no leader.`,
                'An election is under way, a majority is down, or this node is cut off.',
            ),
        cluster.leader && obstacle && banner('bad', 'Unavailable.', sentence(obstacle)),
        down.length > 0 && banner('warn', `${cluster.node} cannot reach ${down.join(', ')}.`, outlook(cluster)),
        ...warnings.map((warning) => banner('warn', 'Warning.', sentence(warning))),
    ].filter(Boolean);
    return banners.length > 0 ? banners : null;
}

function outlook({ leader, canGrant, failureTolerance }) {
    if (!leader || canGrant === false) return null;
    return failureTolerance > 0 ? 'Locks are still granted.' : 'One more failure may stop the cluster.';
}

export function allClear({ cluster }) {
    const voters = cluster.members.length > 1 && 'All voters are reachable.';
    if (cluster.leader === cluster.node) return banner('good', `${cluster.leader} leads.`, voters);
    return banner('good', `${cluster.node} follows ${cluster.leader}.`, [
        voters,
        ` The console of ${cluster.leader} also shows latencies.`,
    ]);
}

function members(cluster, peers) {
    const role = (member) => {
        const { id, state } = member;
        if (isDown(member, peers)) return badge('bad', 'Unreachable');
        if (id === cluster.leader) return badge('info', 'Leader');
        if (state !== 'VOTER') return badge('warn', capital(state.toLowerCase()));
        return cluster.leader ? badge('good', 'Follower') : badge('', 'Voter');
    };
    return table('Members', cluster.members, ({ id }) => id, [
        column('Node', ({ id }) => [html('b', {}, id), id === cluster.node && note('this node')]),
        column('State', role),
        column('Address', ({ client, raft }) => [client, note(`Raft ${raft}`)]),
    ]);
}

function plots(cluster) {
    const times = (title, kind) => ({
        title,
        empty: 'None in the last 15 minutes.',
        format: latency,
        lines: { median: (sample) => sample[kind]?.p50, p99: (sample) => sample[kind]?.p99 },
    });
    const amounts = (title, kind, names) => ({
        title,
        format: rounded,
        lines: Object.fromEntries(names.map((name) => [name, (sample) => sample[kind][name]])),
    });
    const onLeader = (title, kind) => !follows(cluster) && times(title, kind);
    return [
        amounts('Requests per second', 'perSecond', ['granted', 'queued', 'refused']),
        onLeader('Time to acquire', 'acquire'),
        onLeader('Time held', 'hold'),
        amounts('In use', 'counts', ['holds', 'waiters', 'sessions']),
        onLeader('Commit time', 'commit'),
        times('Log sync time', 'sync'),
    ].filter(Boolean);
}
