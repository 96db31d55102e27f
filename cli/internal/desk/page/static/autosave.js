// Saves forms at the desk while they are typed. The browser itself stores nothing, so a locked desk reveals nothing.

/** @type {Set<HTMLFormElement>} The forms with input that the desk does not have. */
const unsaved = new Set();
/** @type {Set<HTMLFormElement>} The forms whose files have not changed since they were saved. */
const sameFiles = new Set();
/** @type {Promise<void> | null} The saving that is under way. */
let saving = null;
let edits = 0;

/** Reports whether leaving the page would lose input. */
export const hasUnsaved = () => unsaved.size > 0;

/**
 * Sends a form to the desk, and returns its answer, or null after a failure.
 * @param {HTMLFormElement} form
 * @returns {Promise<{ token: string, address: string, discard: string } | null>}
 */
async function send(form) {
  const withoutFiles = sameFiles.has(form);
  const body = new FormData();
  for (const [name, value] of new FormData(form)) {
    if (!withoutFiles || typeof value === 'string' && name !== 'kept-file') body.append(name, value);
  }
  body.set('autosave', form.dataset.autosave ?? '');
  if (withoutFiles) body.set('same-files', '1');
  sameFiles.add(form);
  try {
    const headers = { 'Desk-Background': '1' }; // retries must not keep the desk unlocked
    const response = await fetch(form.getAttribute('action') ?? location.href, { method: 'POST', body, headers });
    return await response.json();
  } catch {
    sameFiles.delete(form);
    return withoutFiles ? send(form) : null; // another tab may have taken over the saved files
  }
}

/**
 * Saves a form until the desk has its latest input, or fails.
 * @param {HTMLFormElement} form
 */
async function save(form) {
  while (unsaved.has(form) && form.dataset.autosave) {
    const before = edits;
    const answer = await send(form);
    form.dataset.saved = String(answer !== null);
    if (!answer) return;
    if (edits === before) unsaved.delete(form);
    form['draft-token'].value = answer.token;
    form.querySelector('.saved a')?.setAttribute('href', answer.discard);
    if (location.pathname + location.search !== answer.address) history.replaceState(null, '', answer.address);
    document.getElementById('translation')?.setAttribute('href', translated(answer.address));
  }
}

/** @param {string} address */
const translated = address => address.replace(/\/(zh|en)\//, (_, language) => language === 'zh' ? '/en/' : '/zh/');

/** Saves all changed forms. It lets the page's other scripts react to the input first. */
export function saveAll() {
  if (saving || !hasUnsaved()) return;
  saving = new Promise(resolve => setTimeout(resolve)).then(async () => {
    for (const form of unsaved) await save(form);
    saving = null;
  });
}

/** @param {HTMLFormElement} form */
const contentOf = form => JSON.stringify([...new FormData(form)].map(([, v]) => typeof v === 'string' ? v : v.name));

for (const form of document.forms) {
  if (!form.hasAttribute('data-autosave')) continue;
  const initial = contentOf(form);
  if (form.dataset.saved === 'false') unsaved.add(form);
  form.addEventListener('input', ({ target }) => {
    if (!(target instanceof Element) || target.matches('[type=password], [type=search]')) return;
    if (target.matches('[type=file], [name=kept-file]')) sameFiles.delete(form);
    edits++;
    unsaved.add(form);
    saveAll();
  });
  form.addEventListener('submit', ({ submitter }) => {
    const entered = contentOf(form) !== initial || submitter?.matches('[value*=".pick=all"]');
    if (!entered) form['draft-title']?.remove(); // no draft is listed
    unsaved.delete(form);
  });
}

// Links and buttons wait for a save, so that the next page sees it. Enter also clicks a button. The lock never waits.
addEventListener('click', event => {
  const control = event.target instanceof Element && event.target.closest('a, main button');
  if (!saving || !(control instanceof HTMLElement) || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  event.stopPropagation();
  saving.then(() => control.click());
}, { capture: true });

addEventListener('beforeunload', event => {
  if (hasUnsaved()) event.preventDefault();
});

// The answer to a submission takes the address that restores it, so that Back and a reload never submit it again.
if (document.body.dataset.address) history.replaceState(null, '', document.body.dataset.address + location.hash);

// A page from the browser's cache may be older than its draft, or than the lock.
addEventListener('pageshow', event => {
  if (event.persisted && !hasUnsaved()) location.reload();
});
