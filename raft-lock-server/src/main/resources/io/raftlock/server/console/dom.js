// Builds and updates elements. Nothing here parses markup, so what clients have named stays text.

/** Returns an element. Attributes and children that are false, null or undefined are left out. */
export function html(tag, attributes, ...children) {
    return fill(document.createElement(tag), attributes, children);
}

/** As html, for drawings. */
export function svg(tag, attributes, ...children) {
    return fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

export const byId = (id) => document.getElementById(id);

const isPresent = (value) => value !== false && value !== null && value !== undefined;

function fill(element, attributes, children) {
    for (const [name, value] of Object.entries(attributes)) {
        if (isPresent(value)) element.setAttribute(name, value);
    }
    element.append(...children.flat(Infinity).filter(isPresent));
    return element;
}

/**
 * Gives the element these children, and touches only what differs: focus, selected text and the
 * place of a screen reader survive a refresh. An element with a data-key never turns into another.
 */
export function show(element, ...children) {
    const focused = document.activeElement;
    patchChildren(element, html('div', {}, children));
    if (focused !== document.activeElement) {
        (focused.isConnected ? focused : byId('title')).focus({ preventScroll: true });
    }
}

const identity = (node) => `${node.nodeName} ${node.dataset?.key ?? ''}`;

function patchChildren(parent, model) {
    const unused = [...parent.childNodes];
    const children = [...model.childNodes].map((wanted) => {
        const at = unused.findIndex((node) => identity(node) === identity(wanted));
        return at < 0 ? wanted : patch(unused.splice(at, 1)[0], wanted);
    });
    unused.forEach((node) => node.remove());
    children.forEach((child, at) => {
        if (parent.childNodes[at] !== child) parent.insertBefore(child, parent.childNodes[at] ?? null);
    });
}

function patch(node, model) {
    if (node.isEqualNode(model)) return node;
    if (node.nodeType === Node.TEXT_NODE) {
        node.data = model.data;
        return node;
    }
    for (const name of node.getAttributeNames()) {
        if (!model.hasAttribute(name)) node.removeAttribute(name);
    }
    for (const { name, value } of model.attributes) {
        if (node.getAttribute(name) !== value) node.setAttribute(name, value);
    }
    patchChildren(node, model);
    return node;
}
