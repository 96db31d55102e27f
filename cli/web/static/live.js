// Keeps what a page shows up to date: it asks for the same page again, and takes over the parts that are
// marked. A page that has not changed costs an answer without a body.
const zh = document.documentElement.lang.startsWith('zh');
const parts = () => document.querySelectorAll('[data-live]');
const button = document.createElement('button');
let paused = false, tag = null;

function name() { button.textContent = paused ? (zh ? '继续更新' : 'Resume') : (zh ? '暂停更新' : 'Pause'); }

async function look() {
  if (paused || document.hidden) return;
  let answer;
  try {
    answer = await fetch(location.href, { cache: 'no-store', headers: tag ? { 'If-None-Match': tag } : {} });
  } catch {
    return; // what stands there stays
  }
  if (answer.status === 200 && document.getElementById('problem')) location.reload();
  if (answer.status !== 200 || !answer.headers.get('Content-Type')?.startsWith('text/html')) return;
  tag = answer.headers.get('ETag');
  const fresh = new DOMParser().parseFromString(await answer.text(), 'text/html');
  for (const old of parts()) {
    const now = fresh.getElementById(old.id);
    if (now && now.innerHTML !== old.innerHTML && !old.contains(document.activeElement)) old.replaceChildren(...now.childNodes);
  }
}

// The address of an unavailable file may later answer with a user's file, which must not become part of the page.
if (!document.getElementById('no-file') && document.querySelector('main [data-live]:not(#stale), #stale:not(:empty), .cities')) {
  button.id = 'live';
  button.type = 'button';
  name();
  button.addEventListener('click', () => { paused = !paused; name(); });
  document.querySelector('header > div').append(button);
  setInterval(look, 1000);
}
