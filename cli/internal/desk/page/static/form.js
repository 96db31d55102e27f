// Conveniences of the desk's forms, which also work without them.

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
  return new Map(all.filter(c => !['password', 'hidden', 'file'].includes(c.type))
    .map(c => [['checkbox', 'radio'].includes(c.type) ? `${c.name}=${c.value}` : c.name, c]));
}

const translation = document.getElementById('translation');
if (translation instanceof HTMLAnchorElement) {
  translation.addEventListener('click', () => {
    const entries = [...keptControls()].map(([key, c]) => [key, c.value, 'checked' in c && c.checked]);
    sessionStorage.setItem(typedKey, JSON.stringify({ path: translation.pathname, entries }));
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
    if (control.value !== value) control.dispatchEvent(new Event('input', { bubbles: true }));
    control.value = value;
    if ('checked' in control) control.checked = checked;
  }
}

restoreTyped();
