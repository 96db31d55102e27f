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
addEventListener('beforeprint', () => {
  for (const fold of document.querySelectorAll('[data-printed]')) fold.setAttribute('open', '');
});
enable('[data-pick-all]', button => {
  const boxes = [...button.closest('form')?.querySelectorAll('input') ?? []].filter(input => input.name === 'pick');
  const check = boxes.some(box => !box.checked);
  for (const box of boxes) box.checked = check;
  button.dispatchEvent(new Event('input', { bubbles: true }));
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

// A newly chosen file replaces what was kept as a whole. Files that are listed singly stay beside it.
addEventListener('change', ({ target }) => {
  if (!(target instanceof HTMLInputElement) || !target.files) return;
  for (const box of target.parentElement?.querySelectorAll('input') ?? []) {
    if (box.name === 'kept-file' && box.value.endsWith(`//${target.name}`)) box.checked = target.files.length === 0;
  }
});
