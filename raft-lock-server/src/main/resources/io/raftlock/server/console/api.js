// Calls the node's HTTP API. Credentials live in this module alone, and end with the page.

const READ_TIMEOUT_MILLIS = 8_000;
const CHANGE_TIMEOUT_MILLIS = 20_000;
const PAGE_ROWS = 100;

/** A rare prefix among many locks gives empty pages, and each costs the leader a little. */
const REQUESTS_PER_PAGE = 20;

let authorization = null;

class ApiError extends Error {
    /** @param status of the answer, or 0 without one */
    constructor(status, message) {
        super(message);
        this.status = status;
    }

    /** Whether the same request would be refused again. */
    get isRefusal() {
        return [400, 401, 403].includes(this.status);
    }

    get isOutcomeUnknown() {
        return this.status === 0 || (this.status >= 500 && this.status !== 503);
    }
}

async function call(path, body, credentials) {
    let response;
    let answer;
    try {
        response = await fetch(`../v1/${path}`, {
            method: body ? 'POST' : 'GET',
            body: body && JSON.stringify(body),
            headers: {
                ...(body && { 'Content-Type': 'application/json' }),
                ...(credentials && { Authorization: credentials }),
                'X-Requested-With': 'console',
            },
            cache: 'no-store',
            signal: AbortSignal.timeout(body ? CHANGE_TIMEOUT_MILLIS : READ_TIMEOUT_MILLIS),
        });
        answer = await response.json();
    } catch {
        throw new ApiError(0, 'the node does not respond');
    }
    if (!response.ok) throw new ApiError(response.status, answer.message ?? `status ${response.status}`);
    return answer;
}

/** Returns a query of the parameters that have a value. */
export function query(parameters) {
    const given = Object.entries(parameters).filter(([, value]) => value);
    return given.length === 0 ? '' : `?${new URLSearchParams(given)}`;
}

export const get = (path, parameters = {}) => call(path + query(parameters), null, authorization);

export const post = (path, body) => call(path, body, authorization);

/** Reads the list "locks" or "sessions" from the cursor on, until there are rows enough for a screen. */
export async function list(name, { prefix, cursor }) {
    const rows = [];
    let next = cursor;
    let requests = 0;
    do {
        const page = await get(name, { prefix, cursor: next, limit: PAGE_ROWS - rows.length });
        rows.push(...page[name]);
        next = page.cursor;
    } while (next && rows.length < PAGE_ROWS && ++requests < REQUESTS_PER_PAGE);
    return { rows, next };
}

/**
 * Reads a page of locks. A cursor is valid only on the leader that issued it, so under another one
 * this finds the page by its number.
 */
export async function listLocks({ prefix, cursor, page }) {
    try {
        return await list('locks', { prefix, cursor });
    } catch (failure) {
        if (failure.status !== 400 || !cursor) throw failure;
    }
    let found = await list('locks', { prefix });
    for (let number = 1; number < Number(page); number++) {
        if (!found.next) return { rows: [] };
        found = await list('locks', { prefix, cursor: found.next });
    }
    return found;
}

const utf8 = (text) => String.fromCharCode(...new TextEncoder().encode(text));

/** Keeps the credentials if the cluster accepts them. Without a user, the secret is the admin secret. */
export async function signIn(user, secret) {
    const credentials = user ? `Basic ${btoa(utf8(`${user}:${secret}`))}` : `Bearer ${utf8(secret)}`;
    await call('caller', null, credentials);
    authorization = credentials;
}

export function signOut() {
    authorization = null;
}

export const isSignedIn = () => authorization !== null;

/** Only decides what is shown: the cluster checks each request itself. */
export function may(caller, wanted, name = '') {
    const implies = (right) => wanted === 'inspect' || [wanted, 'administer'].includes(right);
    return caller.rights.some(({ right, prefix }) => implies(right) && name.startsWith(prefix));
}
