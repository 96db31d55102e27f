// Shows a linked PDF or image beside the page. The desk decides by its content whether a file can be shown.

const chinese = document.documentElement.lang.startsWith('zh');
const panel = Object.assign(document.createElement('aside'), { id: 'viewer', ariaLabel: chinese ? '文件' : 'File' });
const close = Object.assign(document.createElement('button'), { className: 'secondary', textContent: chinese ? '关闭' : 'Close' });

/** @type {HTMLAnchorElement | undefined} */
let opener;

function hide() {
  panel.remove();
  opener?.classList.remove('viewed');
}

/**
 * Shows a file in the panel, or else follows its link: to a download, or to the page that explains the failure.
 * @param {HTMLAnchorElement} link
 */
async function show(link) {
  hide(); // the earlier file must never pass for this one
  opener = link;
  const url = new URL(link.href);
  url.searchParams.set('view', '1');
  const response = await fetch(url, { method: 'HEAD' }).catch(() => null);
  if (opener !== link) return;
  if (!response?.headers.get('Content-Disposition')?.startsWith('inline')) return location.assign(link.href);
  const name = url.searchParams.get('name') ?? link.text;
  // The response's headers put it in a sandbox. The attribute would disable the browser's PDF viewer.
  const content = response.headers.get('Content-Type') === 'application/pdf'
    ? Object.assign(document.createElement('iframe'), { src: `${url}#navpanes=0&view=FitH`, title: name })
    : Object.assign(document.createElement('img'), { src: url.href, alt: name });
  panel.replaceChildren(Object.assign(document.createElement('strong'), { textContent: name }),
    Object.assign(document.createElement('a'), { href: link.href, text: chinese ? '下载' : 'Download' }), close, content);
  document.body.append(panel);
  link.classList.add('viewed');
  link.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  close.focus();
}

close.addEventListener('click', () => {
  hide();
  opener?.focus();
});
addEventListener('keydown', event => { if (event.key === 'Escape' && panel.isConnected) close.click(); });
document.querySelector('main')?.addEventListener('click', event => {
  const link = event.target instanceof Element && event.target.closest('a');
  if (!link || !/\/file\/[0-9a-f]{64}$/.test(link.pathname) || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  show(link);
});

export {};
