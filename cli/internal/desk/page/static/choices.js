// Searches long lists, and updates those that depend on another field.

/** The most options that a list has without a search box. */
const shortList = 25;

/** @param {string} text */
const fold = text => text.normalize('NFKC').toLowerCase();

/**
 * Puts a search box above a long list. A search never changes what is chosen.
 * @param {HTMLSelectElement} list
 */
function addSearch(list) {
  const all = [...list.options];
  const prompt = list.form?.dataset.searchPrompt;
  if (all.length <= shortList || !prompt || !list.closest('.field')) return;
  const search = Object.assign(document.createElement('input'), { type: 'search', placeholder: prompt, className: 'narrow' });
  search.setAttribute('aria-label', `${prompt} ${list.labels[0]?.textContent ?? ''}`);
  search.addEventListener('input', () => {
    const words = fold(search.value).split(/\s+/);
    const chosen = list.value;
    list.replaceChildren(...all.filter(o => !o.value || o.value === chosen || words.every(w => fold(`${o.text} ${o.value}`).includes(w))));
    list.size = search.value ? Math.min(Math.max(list.length, 2), 8) : 0;
    list.value = chosen;
  });
  search.addEventListener('keydown', event => {
    if (event.isComposing || !['Enter', 'ArrowDown'].includes(event.key)) return;
    event.preventDefault();
    list.focus();
  });
  list.before(search);
}

/**
 * @param {unknown} node
 * @returns {node is HTMLInputElement | HTMLSelectElement}
 */
const isControl = node => node instanceof HTMLInputElement || node instanceof HTMLSelectElement;

/** Counts the updates, so that a late answer does not replace a newer one. */
let updates = 0;

/**
 * Reloads the dependent lists below a field. If that fails, the form shows its button for it.
 * @param {Element} changed
 * @param {HTMLFormElement} form
 */
async function update(changed, form) {
  const own = ++updates;
  const below = [...form.querySelectorAll('[data-dependent]')].filter(isControl)
    .filter(c => changed.compareDocumentPosition(c) & Node.DOCUMENT_POSITION_FOLLOWING);
  const address = new URL(location.href);
  address.searchParams.set('resume', '');
  for (const c of [...form.querySelectorAll('[data-narrows], [type=hidden][name$="-rows"]')].filter(isControl)) {
    address.searchParams.set(c.name, c.value);
  }
  for (const c of below) address.searchParams.delete(c.name);
  const html = await fetch(address, { redirect: 'error' }).then(r => r.ok ? r.text() : '').catch(() => '');
  if (own !== updates) return;
  const newer = new DOMParser().parseFromString(html, 'text/html');
  for (const old of below) {
    const next = newer.getElementById(old.id);
    if (!isControl(next)) continue;
    const focused = document.activeElement === old;
    old.closest('.field')?.replaceWith(next.closest('.field') ?? next);
    if (next instanceof HTMLSelectElement && old instanceof HTMLSelectElement) {
      // The same number may be another company's record, so the text must match too.
      next.value = [...next.options].find(o => o.value === old.value && o.text === old.selectedOptions[0]?.text)?.value ?? '';
    } else if (next instanceof HTMLInputElement) next.value = old.value;
    if (next instanceof HTMLSelectElement) addSearch(next);
    if (focused) next.focus();
  }
  for (const button of form.querySelectorAll('.update')) button.toggleAttribute('hidden', html !== '');
  const narrower = below.map(c => document.getElementById(c.id)).filter(isControl).find(c => c.matches('[data-narrows]') && c.value);
  if (narrower) await update(narrower, form);
}

document.querySelectorAll('select').forEach(addSearch);
for (const button of document.querySelectorAll('.update')) button.setAttribute('hidden', '');
addEventListener('change', ({ target }) => {
  if (isControl(target) && target.form && target.matches('[data-narrows]')) update(target, target.form);
});
