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
