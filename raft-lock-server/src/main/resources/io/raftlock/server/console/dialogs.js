// Signing in, and the changes that need a confirmation.

import { post, signIn } from './api.js';
import { byId, html, show } from './dom.js';
import { duration, printable, sentence } from './format.js';
import { banner, foreign, process } from './parts.js';

/** Shows the dialog until its work is done or it is cancelled. It stays while the work is under way. */
function ask(dialog, work) {
    const form = dialog.querySelector('form');
    const problem = dialog.querySelector('[role=alert]');
    const [cancel, submit] = dialog.querySelectorAll('button');
    problem.textContent = '';
    cancel.onclick = () => dialog.close();
    dialog.oncancel = () => !cancel.disabled;
    form.onsubmit = async (event) => {
        event.preventDefault();
        problem.textContent = '';
        cancel.disabled = submit.disabled = true;
        try {
            await work();
            dialog.close();
        } catch (failure) {
            problem.textContent = sentence(failure.message);
            // Browsers close a dialog at the second Escape, whatever the page says.
            if (!dialog.open) dialog.showModal();
            dialog.querySelector('input').focus();
        } finally {
            cancel.disabled = submit.disabled = false;
        }
    };
    dialog.showModal();
    return new Promise((closed) => {
        dialog.onclose = () => {
            form.reset();
            closed();
        };
    });
}

export function askToSignIn() {
    byId('plain').hidden = window.isSecureContext;
    return ask(byId('sign-in'), () => signIn(byId('user').value.trim(), byId('secret').value.trim()));
}

/** The hold whose coming end the outcome announces, if any. */
let endingHold = null;

/** Shows what a change has done, or nothing. */
export function showOutcome({ text, hold = null } = {}) {
    endingHold = hold;
    show(byId('outcome'), text && banner('info', 'Done.', text));
}

/** Whether this page has just released the hold by force. */
const isEnding = ({ token, session }) =>
    endingHold?.token === token && (!endingHold.sessionId || endingHold.sessionId === session);

/** Keeps the announcement of a hold's end from staying above the next holder. */
export function updateOutcome({ holders, holderCount }) {
    if (endingHold && holders.length === holderCount && !holders.some(isEnding))
        showOutcome({ text: `The hold with token ${endingHold.token} has ended.` });
}

/** @param change is given the reason and the grace period, and returns the outcome to show */
function confirm({ question, consequence, verb, graceLabel, needsGrace = false }, change) {
    show(byId('question'), question);
    show(byId('consequence'), consequence);
    show(byId('proceed'), verb);
    show(byId('grace-label'), graceLabel);
    byId('grace').required = needsGrace;
    show(byId('default-grace'), needsGrace ? 'Choose…' : 'Until it has heard, or its lease has ended');
    return ask(byId('confirm'), async () => {
        try {
            const graceMillis = byId('grace').value ? Number(byId('grace').value) : undefined;
            showOutcome(await change({ reason: byId('reason').value, graceMillis }));
        } catch (failure) {
            if (!failure.isOutcomeUnknown) throw failure;
            throw new Error(`${sentence(failure.message)} It may have taken effect, and is safe to repeat.`,
                { cause: failure });
        }
    });
}

/** By the token, so that a lock which has passed on meanwhile stays with its new holder. */
function release({ name, token, sessionId, who, isNotified }) {
    const texts = {
        question: ['Release ', foreign(name), ' by force?'],
        consequence: [
            'It is held by ',
            foreign(who),
            ` with token ${token}. The holder is ${isNotified ? 'notified first' : 'not notified'}. `,
            'If it keeps working anyway, only fencing tokens protect the data.',
        ],
        verb: 'Release',
        graceLabel: 'Time for the holder to finish',
        needsGrace: !isNotified,
    };
    return confirm(texts, async ({ reason, graceMillis }) => {
        const { leftMillis } = await post('force-release', { name, token, sessionId, graceMillis, reason });
        const when = leftMillis == null ? 'is being released' : `will end within ${duration(leftMillis)}`;
        return { text: `The hold with token ${token} ${when}.`, hold: { token, sessionId } };
    });
}

function endSession({ id, who }) {
    const texts = {
        question: `End session ${id}?`,
        consequence: [
            foreign(who),
            ' is told to stop at once. Its locks pass on when it has, or after the time below. ',
            'If it keeps working anyway, only fencing tokens protect the data.',
        ],
        verb: 'End session',
        graceLabel: 'Time to wait for the client',
    };
    return confirm(texts, async ({ reason, graceMillis }) => {
        await post('end-session', { id, graceMillis, reason });
        return { text: `Session ${id} has been told to stop.` };
    });
}

/** Opens the dialog of one of the buttons below. */
export function act({ dataset }) {
    return { release, endSession, askToSignIn }[dataset.action](JSON.parse(dataset.subject));
}

function button(text, action, subject, attributes) {
    return html('button', { 'data-action': action, 'data-subject': JSON.stringify(subject), ...attributes }, text);
}

const described = (client) => `${client.name} (${process(client)})`;

/** Holds of a lock with several holders can share a token, so their sessions are named too. */
export function releaseButton(name, { token, session, client }, isShared) {
    const who = session ? described(client) : 'a reservation';
    return button(
        'Release…',
        'release',
        { name, token, sessionId: isShared ? session : undefined, who, isNotified: Boolean(session) },
        { class: 'bad', 'aria-label': `Release the hold of ${printable(who)}` },
    );
}

export function endSessionButton({ id, client }) {
    const who = described(client);
    const label = `End the session of ${printable(who)}`;
    return button('End…', 'endSession', { id, who }, { class: 'bad', 'aria-label': label });
}

export const signInButton = () => button('Sign in', 'askToSignIn', {}, { class: 'solid info' });
