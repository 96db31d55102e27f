// Remembers in this browser what the log was, and checks at each visit that it has only grown since. A site
// that shows this visitor another history is found out.
import { learn, policy, checkpoint, growth, consistent, hex, unhex, Wrong } from './verify.js';

const zh = document.documentElement.lang.startsWith('zh');
const t = (chinese, english) => zh ? chinese : english;
const place = document.getElementById('memory'), name = 'carbonledger ' + place.dataset.genesis;

/** node reads the tree's public hashes: a file has 256 of every eighth height. */
const files = new Map();
const node = size => async (height, index) => {
  const level = Math.floor(height / 8), wide = 2 ** (height % 8), first = index * wide, n = Math.floor(first / 256);
  const width = Math.min(256, Math.floor(size / 256 ** level) - 256 * n), path = new URL(`../log/tile/${level}/${digits(n)}${width < 256 ? `.p/${width}` : ''}`, import.meta.url).pathname;
  if (!files.has(path)) files.set(path, fetch(path).then(async r => { if (!r.ok) throw new Error(path); return new Uint8Array(await r.arrayBuffer()); }));
  const all = await files.get(path);
  let row = Array.from({ length: wide }, (_, i) => all.subarray(32 * (first % 256 + i), 32 * (first % 256 + i + 1)));
  while (row.length > 1) {
    const above = [];
    for (let i = 0; i < row.length; i += 2) above.push(new Uint8Array(await crypto.subtle.digest('SHA-256', Uint8Array.from([1, ...row[i], ...row[i + 1]]))));
    row = above;
  }
  return row[0];
};
const digits = n => { let s = String(n % 1000).padStart(3, '0'); for (n = Math.floor(n / 1000); n; n = Math.floor(n / 1000)) s = 'x' + String(n % 1000).padStart(3, '0') + '/' + s; return s; };

function say(kind, text, more) {
  place.className = kind;
  const strong = document.createElement('strong');
  strong.textContent = text;
  place.replaceChildren(strong);
  if (more) {
    const evidence = document.createElement('pre');
    evidence.textContent = more;
    evidence.tabIndex = 0;
    place.append(evidence);
  }
}

/**
 * Reports whether proofs lead from a remembered policy to the keys and the quorum of the site's.
 * @param {string} remembered
 * @param {string} note
 * @param {import('./chain.js').Policy} current
 * @returns {Promise<{leads: boolean, kept?: bigint}>} kept is set if they cross a forced recovery
 */
async function leadsTo(remembered, note, current) {
  const rule = (p, name) => {
    const one = p.names.get(name);
    return !one ? name : one.key ? one.name + hex(one.key) : `${one.k}(${one.of.map(member => rule(p, member)).sort()})`;
  };
  const keys = p => hex(p.log.key) + rule(p, p.quorum);
  try {
    learn(await (await fetch(new URL('schema.json', import.meta.url))).json());
    const reached = await checkpoint(new TextEncoder().encode(note), await policy(remembered));
    return { leads: keys(reached.policy) === keys(current), kept: reached.recoveries[0]?.kept.log_size };
  } catch (e) {
    if (e instanceof Wrong) return { leads: false };
    throw e;
  }
}

async function look() {
  const request = { cache: 'no-store', headers: { 'Carbonledger-Validator-Chain': '1,recoveries' } };
  const note = await (await fetch(new URL('../log/checkpoint', import.meta.url), request)).text(), own = place.dataset.policy;
  const current = await policy(own), now = await checkpoint(new TextEncoder().encode(note), current), before = JSON.parse(localStorage.getItem(name) ?? 'null');
  const keep = () => localStorage.setItem(name, JSON.stringify({ size: String(now.size), root: hex(now.root), note, policy: own, day: new Date().toISOString().slice(0, 10) }));
  const size = now.size.toLocaleString('en');
  if (!before) {
    keep();
    return say('good', t(`本浏览器已核对 ${now.cosigned.length} 个联署，并记住这份日志（${size} 条）。下次访问时将核对它只增不改。`, `This browser checked ${now.cosigned.length} cosignatures, and remembers the log: ${size} entries. At your next visit it checks that the log has only grown.`));
  }
  const old = BigInt(before.size), [low, high] = old <= now.size ? [old, now.size] : [now.size, old];
  const [first, second] = old <= now.size ? [unhex(before.root), now.root] : [now.root, unhex(before.root)];
  const { leads, kept } = before.policy === own ? { leads: true } : await leadsTo(before.policy, note, current);
  const changed = leads ? '' : t('验证策略自那时起有变更，请向其他来源核实。', ' The verification policy has changed since then: confirm it with another source.');
  if (kept < old) {
    keep();
    return say('', t(`强制恢复已获证明：本浏览器所记日志的 ${old} 条中，只保留了前 ${kept} 条，其余已作废。现已记住新的日志（${size} 条）。`,
      `A proven forced recovery kept ${kept} of the ${old} entries that this browser remembers. The others are void. It now remembers the new log: ${size} entries.`) + changed);
  }
  if (old > now.size) {
    return say('', t(`这份日志比本浏览器记住的（${old} 条）短：该节点落后，请稍后再试。`, `This log is shorter than the one that this browser remembers (${old} entries): the node is behind. Try again later.`));
  }
  if (!await consistent(low, high, low === high ? [] : await growth(node(Number(high)), Number(low), Number(high)), first, second)) {
    return say('bad', t('日志已被篡改：它不是本浏览器所记日志的延续。请保存以下两个检查点，并交给审计方。', 'THE LOG WAS CHANGED: it does not extend the one that this browser remembers. Keep both checkpoints, and show them to an auditor.'), before.note + '\n' + note);
  }
  keep();
  say('good', t(`本浏览器已核对：自 ${before.day} 起日志只增不改，从 ${old.toLocaleString('en')} 条到 ${size} 条。`, `This browser checked that since ${before.day} the log has only grown, from ${old.toLocaleString('en')} to ${size} entries.`) + changed);
}

look().catch(e => say(e instanceof Wrong ? 'bad' : '', e instanceof Wrong ? t(e.zh, e.en) : t('暂时无法核对日志。', 'The log cannot be checked now.')));
