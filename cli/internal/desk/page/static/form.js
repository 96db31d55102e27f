// Conveniences of the desk's forms, which also work without them.

import './choices.js';

/**
 * Shows the buttons that need a script, and gives them their action.
 * @param {string} selector
 * @param {(button: Element) => void} action
 */
function enable(selector, action) {
  for (const button of document.querySelectorAll(selector)) {
    button.removeAttribute('hidden');
    button.addEventListener('click', () => action(button));
  }
}

enable('[data-print]', () => print());
enable('[data-pick-all]', button => {
  const boxes = [...button.closest('form')?.querySelectorAll('input') ?? []].filter(input => input.name === 'pick');
  const check = boxes.some(box => !box.checked);
  for (const box of boxes) box.checked = check;
});

// Signing can take a while, for example with a hardware key.
for (const form of document.forms) {
  form.addEventListener('submit', () => form.setAttribute('aria-busy', 'true'));
  addEventListener('pageshow', () => form.removeAttribute('aria-busy'));
}

// After an error, the keyboard and screen readers start at its summary.
const summary = document.querySelector('form[data-failed]') && document.querySelector('main [role=alert]');
if (summary instanceof HTMLElement) {
  summary.tabIndex = -1;
  summary.focus();
}

/** The key under which this tab keeps what was typed, until the page in the other language has loaded. */
const typedKey = 'typed';

/**
 * Returns the controls that survive a change of language, by a key that is the same in both. No passphrase does.
 * @returns {Map<string, HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement>}
 */
function keptControls() {
  const all = [...document.querySelectorAll('input'), ...document.querySelectorAll('select'), ...document.querySelectorAll('textarea')];
  return new Map(all.filter(c => c.name && !['password', 'hidden', 'file'].includes(c.type))
    .map(c => [['checkbox', 'radio'].includes(c.type) ? `${c.name}=${c.value}` : c.name, c]));
}

// A newly chosen file replaces what was kept as a whole. Files that are listed singly stay beside it.
addEventListener('change', ({ target }) => {
  if (!(target instanceof HTMLInputElement) || !target.files) return;
  for (const box of target.parentElement?.querySelectorAll('input') ?? []) {
    if (box.name === 'kept-file' && box.value.endsWith(`//${target.name}`)) box.checked = target.files.length === 0;
  }
});

/**
 * Hands forms with files or dependent lists to the desk, and opens a page that they fill in.
 * @param {HTMLFormElement[]} forms
 * @param {URL} next
 */
async function carry(forms, next) {
  const body = new FormData();
  body.set('cache-only', '1');
  for (const form of forms) {
    form.setAttribute('aria-busy', 'true');
    new FormData(form).forEach((value, name) => body.append(name, value));
  }
  const address = forms[0]?.getAttribute('action') ?? location.href;
  const response = await fetch(address, { method: 'POST', body, redirect: 'error' }).catch(() => null);
  if (response?.ok) body.forEach((value, name) => {
    if (name === 'checkboxes') next.searchParams.delete(String(value));
    else if (next.searchParams.get(name) !== value) next.searchParams.delete(name);
  });
  next.searchParams.set('resume', response?.ok ? await response.text() : 'lost'); // the page reports an unknown ID
  location.assign(next);
}

const translation = document.getElementById('translation');
if (translation instanceof HTMLAnchorElement) {
  translation.addEventListener('click', event => {
    const entries = [...keptControls()].map(([key, c]) => [key, c.value, 'checked' in c && c.checked]);
    sessionStorage.setItem(typedKey, JSON.stringify({ path: translation.pathname, entries }));
    const carried = [...document.forms].filter(form => form.hasAttribute('data-cached') &&
      (form.querySelector('[data-narrows]') || [...form.querySelectorAll('input')].some(input => input.files?.length)));
    if (carried.length === 0) return;
    event.preventDefault();
    carry(carried, new URL(translation.href));
  });
}

/** Enters what was typed into this page in the other language. */
function restoreTyped() {
  /** @type {{ path: string, entries: [string, string, boolean][] } | null} */
  const typed = JSON.parse(sessionStorage.getItem(typedKey) ?? 'null');
  sessionStorage.removeItem(typedKey);
  if (typed?.path !== location.pathname) return;
  const controls = keptControls();
  for (const [key, value, checked] of typed.entries) {
    const control = controls.get(key);
    if (!control) continue;
    if (control.value !== value || checked) control.closest('details')?.setAttribute('open', '');
    const changed = control.value !== value || 'checked' in control && control.checked !== checked;
    control.value = value;
    if ('checked' in control) control.checked = checked;
    if (changed) control.dispatchEvent(new Event('input', { bubbles: true }));
  }
}

restoreTyped();
