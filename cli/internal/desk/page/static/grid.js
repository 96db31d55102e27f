// Spreadsheet habits for a grid of inputs: pasting a block, and moving with Enter and the arrow keys.

/** @typedef {HTMLInputElement | HTMLSelectElement} GridControl */

/**
 * Returns the controls of a grid by row and column. A cell without one is null.
 * @param {Element} grid
 * @returns {(GridControl | null)[][]}
 */
function gridControls(grid) {
  return [...grid.querySelectorAll('tr')].map(row => [...row.cells].map(cell => {
    const c = cell.firstElementChild;
    return c instanceof HTMLInputElement || c instanceof HTMLSelectElement ? c : null;
  })).filter(row => row.some(Boolean));
}

/**
 * Returns the controls from the focused one on, to the right and downwards, and the one above it.
 * @param {Element} grid
 * @param {EventTarget | null} target
 */
function gridFrom(grid, target) {
  const rows = gridControls(grid);
  const top = rows.findIndex(row => row.some(c => c && c === target));
  const left = rows[top]?.findIndex(c => c === target) ?? 0;
  return { rows: top < 0 ? [] : rows.slice(top).map(row => row.slice(left)), above: rows[top - 1]?.[left] };
}

/**
 * Marks a cell as changed, and the results and totals that depend on it as outdated.
 * @param {Element} control
 */
function gridChanged(control) {
  const cell = control.closest('td');
  if (!cell) return;
  cell.classList.add('is-waiting');
  for (const row of cell.closest('table')?.querySelectorAll('.result') ?? []) row.children[cell.cellIndex]?.classList.add('outdated');
  for (const total of cell.closest('table')?.querySelectorAll('.result .total') ?? []) total.classList.add('outdated');
  cell.parentElement?.querySelector('.total')?.classList.add('outdated');
}

/**
 * Enters tab-separated lines, either all or none, and reports which.
 * @param {(GridControl | null)[][]} rows
 * @param {string} text
 */
function gridPaste(rows, text) {
  /** @type {[GridControl, string][]} */
  const entries = [];
  for (const [y, line] of text.replace(/\r?\n$/, '').split(/\r?\n/).entries()) {
    for (const [x, word] of line.split('\t').map(w => w.trim()).entries()) {
      const control = rows[y]?.[x];
      const value = control instanceof HTMLSelectElement
        ? [...control.options].find(o => [o.value, o.text.toLowerCase()].includes(word.toLowerCase()))?.value : word;
      if (control && value !== undefined) entries.push([control, value]);
      else if (word) return false;
    }
  }
  for (const [control, value] of entries.filter(([c, v]) => c.value !== v)) {
    control.value = value;
    control.dispatchEvent(new Event('input', { bubbles: true }));
  }
  return true;
}

/**
 * Scrolls sideways to the first mistake, or else to the first change, or else to the column that is due.
 * @param {HTMLElement} grid
 */
function gridReveal(grid) {
  const cell = grid.querySelector('td:has([aria-invalid])') ?? grid.querySelector('td.is-waiting:has(del)')
    ?? grid.querySelector('tr')?.cells[Number(grid.dataset['due'] ?? 0)];
  if (cell) grid.scrollLeft += Math.max(0, Math.ceil(cell.getBoundingClientRect().right - grid.getBoundingClientRect().right) + 1);
}

for (const grid of document.querySelectorAll('div')) {
  if (!grid.matches('form .sheet')) continue;
  const problem = Object.assign(document.createElement('p'), { className: 'error', role: 'status' });
  grid.before(problem);
  gridReveal(grid);

  // A drop-down does not get the event itself.
  document.addEventListener('paste', event => {
    const { rows } = gridFrom(grid, document.activeElement);
    const text = event.clipboardData?.getData('text/plain') ?? '';
    if (!rows.length || !/[\t\n]/.test(text)) return;
    event.preventDefault();
    problem.textContent = gridPaste(rows, text) ? '' : grid.dataset['misfit'] ?? '';
    if (problem.textContent) problem.scrollIntoView({ block: 'nearest' });
  });

  grid.addEventListener('keydown', event => {
    if (event.isComposing || !(event.target instanceof HTMLInputElement) || !['Enter', 'ArrowDown', 'ArrowUp'].includes(event.key)) return;
    const { rows, above } = gridFrom(grid, event.target);
    if (!rows.length) return;
    event.preventDefault();
    const next = event.key === 'ArrowUp' || event.shiftKey ? above : rows[1]?.[0];
    next?.focus();
    if (next instanceof HTMLInputElement) next.select();
  });

  grid.addEventListener('input', ({ target }) => target instanceof Element && gridChanged(target));

  /** @type {Set<Element>} The choices that were filled from their left, and not chosen since. */
  const following = new Set();
  grid.addEventListener('change', ({ target }) => {
    if (target instanceof HTMLSelectElement) {
      following.delete(target);
      for (const later of gridFrom(grid, target).rows[0]?.slice(1) ?? []) {
        if (!later?.closest('[data-follows]') || later.value && !following.has(later)) break;
        later.value = target.value;
        following.add(later);
      }
    } else if (target instanceof HTMLInputElement && target.files && target.previousElementSibling) {
      target.previousElementSibling.textContent = [...target.files].map(file => file.name).join(', ') || '…';
    }
  });
}
