// The order ticket. The desk computes the total, with the parser and the arithmetic that it uses for the order itself.

/** How long typing must pause before the total is requested, in milliseconds. */
const typingPause = 150;

/**
 * Keeps a form's total up to date.
 * @param {HTMLFormElement} form
 * @param {HTMLElement} total
 */
function followTotal(form, total) {
  let timer = 0;
  let request = new AbortController();
  /** @param {AbortSignal} signal */
  const load = async signal => {
    const url = new URL(total.dataset.source ?? '', location.href);
    for (const [name, value] of new FormData(form)) url.searchParams.set(name, String(value));
    const html = await fetch(url, { signal, headers: { 'Desk-Background': '1' } }).then(response => response.text()).catch(() => '');
    if (signal.aborted) return;
    const next = new DOMParser().parseFromString(html, 'text/html').getElementById(total.id);
    document.body.style.minHeight = `${scrollY + innerHeight}px`; // a shorter page would scroll, and move the buttons
    if (next?.innerHTML !== total.innerHTML) total.replaceChildren(...next?.childNodes ?? [total.dataset.failure ?? '']);
    total.removeAttribute('aria-busy');
  };
  const update = () => {
    clearTimeout(timer);
    request.abort();
    request = new AbortController();
    total.setAttribute('aria-busy', 'true');
    timer = setTimeout(load, typingPause, request.signal);
  };
  form.addEventListener('input', update);
  addEventListener('pageshow', update); // the browser or a change of language may have restored what was typed
  for (const id of ['book', 'figures']) {
    const parent = document.getElementById(id)?.parentNode;
    if (parent) new MutationObserver(update).observe(parent, { childList: true });
  }
}

/**
 * Lets a click on a price fill the form. A quantity that did not come from such a click stays.
 * @param {HTMLFormElement} form
 */
function fillFromBook(form) {
  let proposed = '';
  document.addEventListener('click', event => {
    const link = event.target instanceof Element && event.target.closest('.book a');
    if (!(link instanceof HTMLAnchorElement) || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    const terms = new URL(link.href).searchParams;
    form.side.value = terms.get('side');
    form.price.value = terms.get('price');
    if (['', proposed].includes(form.tonnes.value)) form.tonnes.value = proposed = terms.get('tonnes') ?? '';
    form.tonnes.focus();
    form.dispatchEvent(new Event('input', { bubbles: true }));
  });
}

/**
 * Names the form's instrument in the address. Otherwise a refresh could show the book of a new default beside the form.
 * @param {HTMLFormElement} form
 */
function pinInstrument(form) {
  const here = new URL(location.href);
  const instrument = new URL(form.action).searchParams.get('instrument');
  if (!instrument) return;
  here.searchParams.set('instrument', instrument);
  history.replaceState(null, '', here);
}

const total = document.getElementById('order-total');
const form = total?.closest('form');
if (total && form) {
  followTotal(form, total);
  fillFromBook(form);
  pinInstrument(form);
}
