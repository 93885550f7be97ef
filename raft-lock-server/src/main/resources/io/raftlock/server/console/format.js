// Numbers, times and names as people read them.

const whole = new Intl.NumberFormat('en');
const short = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const time = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const date = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium' });

export const NONE = '–';

export const count = (number) => whole.format(number);

export const rounded = (number) => short.format(number);

export const timeOfDay = (millis) => time.format(millis);

export const preciseTime = (millis) => `${timeOfDay(millis)}.${String(Math.floor(millis) % 1000).padStart(3, '0')}`;

export const day = (millis) => date.format(millis);

export const dayAndTime = (millis) => `${day(millis)} ${timeOfDay(millis)}`;

/** Rewrites the times in a node's message, which are in UTC. */
export const inLocalTime = (text) => text.replace(/[\d-]{10}T[\d:.]+Z/g, (instant) => dayAndTime(Date.parse(instant)));

export const { timeZone } = time.resolvedOptions();

export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

export const sentence = (text) => text.replace(/^[a-z]+ /, capital).replace(/\.?$/, '.');

export const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);

export function latency(seconds) {
    if (seconds === 0) return '0';
    return seconds < 0.9995 ? `${rounded(seconds * 1000)} ms` : `${count(Number(seconds.toPrecision(3)))} s`;
}

export function duration(millis) {
    const seconds = Math.floor(millis / 1000);
    const minutes = Math.floor(seconds / 60);
    const hours = Math.floor(minutes / 60);
    if (seconds < 1) return '< 1 s';
    if (minutes < 1) return `${seconds} s`;
    if (hours < 1) return `${minutes} min ${seconds % 60} s`;
    return hours < 24 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} d ${hours % 24} h`;
}

/** Characters without a shape, and all white space but single spaces between words. */
const INVISIBLE = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]|^ | $| (?= )|(?<= ) /gu;

const spelt = (character) => `\\u{${character.codePointAt(0).toString(16)}}`;

/** Spells out the characters with which one name could pass for another. Apply it only once. */
export function printable(text) {
    const visible = text.replace(/\\(?=u\{)/g, spelt).replace(INVISIBLE, spelt);
    // A letter with a combining accent looks like the accented letter.
    return text === text.normalize() ? visible : visible.replace(/\p{M}/gu, spelt);
}

/** Cuts out the middle, since names often differ at their end. */
export function shortened(text, most) {
    const letters = [...text];
    const half = Math.floor((most - 1) / 2);
    return letters.length <= most ? text : [...letters.slice(0, half), '…', ...letters.slice(-half)].join('');
}

export function lockState({ state, holders }) {
    return holders.some(({ beingReleased }) => beingReleased) ? `${state}, being released` : state;
}
