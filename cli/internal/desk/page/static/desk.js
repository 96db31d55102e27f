// Conveniences of the desk. Every page works without them, and nothing here is needed for safety.

import { hasUnsaved, saveAll } from './autosave.js';

/** How long a visible and a hidden page wait between two looks at the ledger, in milliseconds. */
const pause = { visible: 1000, hidden: 5000 };

/** Marks a request that does not keep the desk unlocked. */
const background = { headers: { 'Desk-Background': '1' } };

/**
 * Fetches a text from the desk.
 * @param {string} url
 * @returns {Promise<string>}
 */
async function fetchText(url) {
  const response = await fetch(url, background);
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response.text();
}

/**
 * Replaces a node, except the search forms of its lists, in which the reader may be typing.
 * @param {ChildNode} old
 * @param {ChildNode} next
 */
function replaceAroundSearch(old, next) {
  if (old instanceof Element && next instanceof Element && old.cloneNode().isEqualNode(next.cloneNode())) {
    if (old.matches('.list-search')) return;
    const children = [...next.childNodes];
    if (old.querySelector('.list-search') && old.childNodes.length === children.length) {
      [...old.childNodes].forEach((child, i) => replaceAroundSearch(child, children[i] ?? child));
      return;
    }
  }
  old.replaceWith(next);
}

/**
 * Replaces the live parts that differ from those of a newer page. A link keeps the keyboard focus.
 * @param {Document} newer
 */
function replaceLiveParts(newer) {
  for (const part of document.querySelectorAll('[data-live]')) {
    const next = newer.getElementById(part.id);
    if (!next || next.isEqualNode(part)) continue;
    const focused = part.contains(document.activeElement) ? document.activeElement?.getAttribute('href') : null;
    replaceAroundSearch(part, next);
    [...(part.isConnected ? part : next).querySelectorAll('a')].find(a => a.getAttribute('href') === focused)?.focus();
  }
}

/** Keeps the page's live parts up to date, and shows a warning while it cannot. */
async function follow() {
  const { refresh, heightUrl = '' } = document.body.dataset;
  let shown = document.body.dataset.height;
  while (refresh) {
    await new Promise(resolve => setTimeout(resolve, refresh === 'time' ? pause.hidden : pause[document.visibilityState]));
    let failed = false;
    try {
      if (refresh === 'time' || await fetchText(heightUrl) !== shown) {
        const newer = new DOMParser().parseFromString(await fetchText(location.href), 'text/html');
        shown = newer.body.dataset.height;
        replaceLiveParts(newer);
      }
    } catch {
      failed = true;
    }
    document.getElementById('offline')?.toggleAttribute('hidden', !failed);
  }
}

/**
 * Takes the page off the screen when the desk locks or stops. Unsaved input is only covered, so that it is not lost.
 * @param {HTMLElement} cover
 */
function watchLock(cover) {
  const { holder, url = '' } = cover.dataset;
  let used = false;
  for (const type of ['keydown', 'pointerdown', 'wheel', 'input']) addEventListener(type, () => { used = true; }, { passive: true });
  const check = async () => {
    const request = fetch(url, used ? { redirect: 'manual' } : background);
    used = false;
    // A request also fails when the person leaves the page, which a reload would interrupt.
    const now = await request.then(response => response.ok ? response.text() : '').catch(() => null);
    if (now === holder) saveAll();
    if (now === holder || now === null || hasUnsaved()) cover.toggleAttribute('open', now !== holder);
    else location.replace(location.pathname + location.search);
  };
  setInterval(check, pause.hidden);
  document.addEventListener('visibilitychange', () => { if (!document.hidden) check(); });
}

const cover = document.getElementById('locked');
if (cover) watchLock(cover);
follow();
