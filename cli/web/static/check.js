// The page on which a visitor drops a file.
import { learn, policy, included, record, stateFile, statement, decode, read, isLater, genuine } from './verify.js';
import { hex, unhex, Wrong, Later, Void } from './bytes.js';
import { t, say, account, tonnes, day, outcome, tookNoEffect, directory, render } from './answer.js';

const place = document.getElementById('check'), result = document.getElementById('result'), drop = document.querySelector('.drop');
const utf8 = new TextDecoder();

const node = (name, text, ...children) => {
  const n = document.createElement(name);
  if (text !== null) n.textContent = text;
  n.append(...children);
  return n;
};
const when = ms => new Date(Number(ms) + 8 * 3600e3).toISOString().slice(0, 19).replace('T', ' ') + ' UTC+8';

/** What a message says, in the names of the format. */
function shown(value) {
  if (value instanceof Uint8Array) return node('span', hex(value));
  if (Array.isArray(value)) return node('span', null, ...value.map(v => node('div', null, shown(v))));
  if (value !== null && typeof value === 'object') {
    const list = node('dl', null);
    list.className = 'facts';
    for (const [name, v] of Object.entries(value)) {
      if (v === null || v === '' || v === 0 || v === 0n || v.length === 0) continue;
      list.append(node('dt', name.replaceAll('_', ' ')), node('dd', null, shown(v)));
    }
    return list;
  }
  return node('span', String(value));
}

const facts = rows => {
  const list = node('dl', null);
  list.className = 'facts';
  for (const [name, value] of rows) list.append(node('dt', name), node('dd', null, value instanceof Node ? value : node('span', String(value))));
  return list;
};

async function receipt(file, p) {
  const at = await included(file, p), part = at.extract;
  const { entry, body, signatures } = part ? { entry: part, body: { chain_id: part.chain_id, operations: part.operations.map(o => o.operation) } }
    : await genuine(at.later, () => record(at.raw, at.index, unhex(place.dataset.genesis), at.later));
  const r = entry.receipt;
  const rows = [[t('登记号', 'Registration number'), at.index]];
  if (r) {
    rows.push([t('结果', 'Outcome'), r.reason ? t('已拒绝，原因代码 ', 'REJECTED, reason ') + r.reason : t('已接受并登记', 'accepted')],
      [t('提交方', 'Party'), r.party], [t('业务流水号', 'Reference'), r.reference], [t('账本时间', 'Ledger time'), when(r.time)],
      [t('区块高度', 'Height'), r.height], [t('账本交易标识', 'Transaction ID'), hex(r.id)],
      [t('操作（金额以分计）', 'Operations (money in fen)'), shown(body.operations)]);
  }
  if (part) rows.push([t('摘录对象', 'Extract for'), part.party], [t('摘录签署方', 'Extract signed by'), part.signers.join(', ')]);
  rows.push([t('联署方', 'Cosigned by'), at.checkpoint.cosigned.map(c => c.name).join(', ')]);
  if (at.checkpoint.policy !== p && at.kept === undefined && !at.checkpoint.recoveries.length) {
    rows.push([t('验证节点变更', 'Validator changes'), t('签署所用的密钥与策略所列不同，二者由验证节点变更链衔接。',
      'The signing keys differ from those in the policy. The validator chain links the two.')]);
  }
  const proven = outcome(entry, body), says = t(say`回执真实：${proven}。`, say`This receipt is valid: ${proven}.`);
  const notes = r?.script_clock ? [t('脚本时钟：该记录来自练习网络。', 'SCRIPT CLOCK: the record is from a practice network.')] : [];
  return { says, proven, notes, noEffect: tookNoEffect(entry, body), rows, at, r, body, entry, signatures, later: at.later };
}

/** All numbers that a text on paper may have, for what a record says: as they are, with commas, in yuan, as days and times. */
function numbers(value, all = new Set()) {
  const add = text => { for (const n of String(text).match(number) ?? []) all.add(n); };
  if (value instanceof Uint8Array) {
    add(hex(value));
    add(btoa(Array.from(value, x => String.fromCharCode(x)).join('')));
  }
  else if (typeof value === 'string') add(value);
  else if (typeof value === 'bigint' || typeof value === 'number') {
    const n = BigInt(value) < 0n ? -BigInt(value) : BigInt(value), yuan = n / 100n;
    add(n);
    add(Number(n) / 1000); // seconds
    add(n.toLocaleString('en'));
    add(`${yuan.toLocaleString('en')}.${String(n % 100n).padStart(2, '0')}`);
    add(`${yuan}.${String(n % 100n).padStart(2, '0')}`);
    if (n > 19000000n && n < 100000000n) add(`${n / 10000n} ${String(n / 100n % 100n).padStart(2, '0')} ${String(n % 100n).padStart(2, '0')}`);
    if (n > 10n ** 12n && n < 10n ** 14n) { const at = new Date(Number(n) + 8 * 3600e3).toISOString(); add(at.slice(0, 23)); add(at.slice(0, 19)); }
    if (n > 10n ** 9n && n < 10n ** 11n) { const at = new Date(Number(n) * 1000 + 8 * 3600e3).toISOString(); add(at.slice(0, 23)); add(at.slice(0, 19)); }
  } else if (value && typeof value === 'object') {
    for (const v of Object.values(value)) numbers(v, all);
    // What stands in layers of its own, and what a trade comes to.
    if (value.body instanceof Uint8Array) {
      for (const kind of ['OrderBody', 'Body']) try { numbers(decode(kind, value.body), all); } catch { /* of the other kind */ }
    }
    if (value.price && value.tonnes) numbers(value.price * value.tonnes, all);
  }
  return all;
}
const number = /\d+(?:,\d{3})*(?:\.\d+)?/g;

/**
 * Throws if the tables or the numbers of a certificate differ from its verified receipt.
 * @type {(page: string, doc: Document, found: Record<string, any>) => void}
 */
function compareText(page, doc, found) {
  const { r, at } = found;
  const cells = [...doc.querySelectorAll('table')[0]?.querySelectorAll('td') ?? []].map(c => c.textContent);
  const want = r ? [at.index, hex(r.id), found.body.chain_id, r.height, null, r.party, r.reference] : [];
  want.forEach((value, i) => {
    if (value !== null && cells[i] !== String(value)) throw new Wrong(`证明文字与回执不符：“${cells[i]}”应为“${value}”`, `the certificate shows "${cells[i]}", but its receipt has "${value}"`);
  });
  const known = numbers({ record: found.entry, body: found.body, signatures: found.signatures, at: { ...at, kept: null, checkpoint: { ...at.checkpoint, policy: null, recoveries: null } }, since: '2017' /* the year of the old CCER */ });
  const sums = found.body?.operations.some(o => o.bring_forward_page); // of a page's rows, which are too many to be shown
  for (const cell of sums ? [] : doc.querySelectorAll('td, p bdi')) {
    for (const n of cell.textContent.replaceAll(/ed25519:|SHA-256/g, ' ').match(number) ?? []) {
      if (n.length > 2 && !known.has(n)) throw new Wrong(`证明中的数字“${n}”不在其回执中：${cell.textContent}`, `the certificate shows ${n}, which is not in its receipt: ${cell.textContent}`);
    }
  }
  if (page.includes('class="result"') && r && (r.reason !== 0) !== /Result: REJECTED/.test(doc.body.textContent)) throw new Wrong('证明所称结果与回执不符', 'the outcome on the certificate does not match its receipt');
}

/**
 * Answers for a certificate that only a later release can check. A difference may be forgery, or a part unknown here.
 * @type {(page: string, doc: Document, found: Record<string, any>) => Record<string, any>}
 */
function uncheckedCertificate(page, doc, found) {
  const says = t(say`证明的文字未经核对：它可能已被改动，或由较新版本写入。请只以下列内容为准：其回执真实，${found.proven}。`,
    ["The certificate's text was NOT checked: it may be altered, or from a later release. ",
      ...say`Rely only on this and the details below: its receipt is genuine, and ${found.proven}.`]);
  try {
    compareText(page, doc, found);
  } catch (e) {
    if (!(e instanceof Wrong)) throw e;
    says.unshift(t(`警告：${e.zh}。`, `WARNING: ${e.en}. `));
  }
  return { ...found, says, noEffect: true, unchecked: true };
}

/** Verifies a certificate's receipt. The text stays unchecked: compareText finds only some forgeries. */
export async function certificate(page, p) {
  const doc = new DOMParser().parseFromString(page.replaceAll('<br>', '<br> '), 'text/html'), own = doc.getElementById('tlog-proof');
  if (!own) throw new Wrong('页面中没有回执', 'this page contains no receipt');
  const found = await receipt(new TextEncoder().encode(own.textContent), p);
  const form = /certificate\/v([1-9][0-9]{0,3})$/.exec(doc.querySelector('meta[name=generator]')?.content)?.[1];
  if (found.later || Number(form) > 3) return uncheckedCertificate(page, doc, found);
  compareText(page, doc, found);
  const says = t(say`证明的文字尚未核对。逐字核对之前，请只以下列内容为准：其回执真实，${found.proven}。`,
    ["The certificate's text is NOT checked yet. Until every word is compared, ",
      ...say`rely only on this and the details below: its receipt is genuine, and ${found.proven}.`]);
  return { ...found, says, unchecked: true, page: page.trim() + '\n\n' }; // every form ends with an empty line
}

/** Returns a button that has the site compare the whole text of a certificate with its receipt. */
function wordByWord(found) {
  const button = node('button', t('逐字核对（将证明发送至本站，不留存）', 'Compare every word (sends the certificate to this site, which does not store it)'));
  button.id = 'words';
  button.addEventListener('click', async () => {
    button.disabled = true;
    const { problem, reversals } = await fetch(new URL('../verify/certificate', import.meta.url), { method: 'POST', body: found.page })
      .then(answer => answer.ok ? answer.json() : {}).catch(() => ({}));
    if (!button.isConnected) return; // the page shows another file by now
    if (problem) return refuse(new Wrong('文字与回执不符：' + problem, 'The text does not match the receipt: ' + problem));
    if (problem !== '') return show({ ...found, retry: t('本站未能核对，请重试。', 'The site could not compare it. Try again.') });
    if (reversals) {
      const says = [t('证明真实，但已不再成立。', 'This certificate is genuine, but no longer holds. '), reversals.map(r => t(r.ZH, r.EN)).join(' ')];
      return show({ ...found, says, noEffect: true, page: null });
    }
    const says = t(say`证明真实，全部文字与回执一致：${found.proven}。`,
      say`This certificate is valid. The whole text matches its receipt: ${found.proven}.`);
    return show({ ...found, says, unchecked: false, page: null });
  });
  return node('p', null, button, ' ', found.retry ?? '');
}

/**
 * What a verified CCER retirement certificate says.
 * @param {Record<string, any>} r the decoded SerialRange
 * @returns {Record<string, any>} serial is set if the retirement is not final
 */
function retirement(r) {
  const uses = ['', t('全国碳市场抵销', 'national offset'), t('地方碳市场抵销', 'local offset'), t('大型活动碳中和', 'event'),
    t('企业自愿抵销', 'corporate offset'), t('自愿注销', 'voluntary'), t('等量补偿', 'compensation'), t('跨境使用', 'use abroad')];
  const rows = [
    [t('序列号', 'Serial numbers'), r.first <= r.last && `${r.batch}:${r.first}-${r.last}`],
    [t('数量（吨）', 'Tonnes'), (r.last - r.first + 1n).toLocaleString('en')],
    [t('受益人', 'Beneficiary'), r.beneficiary], [t('目的', 'Purpose'), r.purpose], [t('项目', 'Project'), r.project_name],
    [t('注销人', 'Retired by'), r.owner], [t('日期', 'Day'), day(r.day)],
    [t('用途', 'Use'), uses[r.kind]], [t('转往', 'Transferred to'), r.country], [t('注销编号', 'Cancellation'), r.cancellation],
    [t('已作废的序列号', 'Void serial numbers'), r.reversed && `${r.batch}:${r.first - r.reversed}-${r.first - 1n}`],
    ...r.issues.map(i => [t(`第${i.report}份报告`, `Report ${i.report}`), hex(i.report_sha256)]),
  ];
  const amount = tonnes(r.last - r.first + 1n), who = account(r.owner);
  const proven = r.owner ? t(say`${who}于${day(r.day)}注销了${amount}CCER`, say`${who} retired ${amount} of CCER on ${day(r.day)}`)
    : t(`${amount}CCER已注销`, `${amount} of CCER were retired`);
  const noEffect = r.first > r.last;
  const says = noEffect ? [t('该注销已不再成立。', 'This retirement no longer holds.')]
    : t(say`注销证明真实：${proven}。`, say`This retirement certificate is valid: ${proven}.`);
  if (r.reversed) {
    const reversed = tonnes(r.reversed), on = day(r.reversed_on);
    says.push(t(`${reversed}已撤销（${on}）。`, ` ${reversed} were reversed (${on}).`));
  }
  if (r.reversible_until && !noEffect) {
    says.push(t(`可撤销截止日为${day(r.reversible_until)}。`, ` It can be reversed until ${day(r.reversible_until)}.`));
  }
  const serial = (r.reversible_until || r.obligation) && `${r.batch}:${r.last}`;
  return { says, noEffect, unchecked: noEffect, serial, rows: rows.filter(([, value]) => value) };
}

/**
 * Reads a text file as editors and shells save it: in UTF-8 or UTF-16, with a byte order mark, or with any line ending.
 * @param {Uint8Array} saved
 * @returns {string}
 */
function textOf(saved) {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[hex(saved.subarray(0, 2))] ?? 'utf-8';
  return new TextDecoder(encoding).decode(saved).replace(/\r\r\n|\r\n?/g, '\n');
}

/**
 * Undoes what pasting does to a file, as the command line does: it removes white space around the text and after each line.
 * @param {string} text
 * @returns {Uint8Array} UTF-8 that ends with one line feed
 */
const tidy = text => new TextEncoder().encode(text.trim().split('\n').map(line => line.trimEnd() + '\n').join(''));

/**
 * Names a state root by what left it, and by its time if the file proves that.
 * @type {(end: {root: Record<string, any>, time?: bigint, notBefore?: bigint}) => string}
 */
function moment({ root, time, notBefore }) {
  const name = root.day ? t(day(root.day) + '收市', 'the close of ' + day(root.day))
    : t('账本高度', 'height ') + root.height;
  const unknown = root.day
    ? t('通常为北京时间15:00，文件未载明确切时间', 'normally 15:00 UTC+8; exact time not in the file')
    : t('文件未载明确切时间', 'exact time not in the file');
  const late = notBefore && (!root.day || Number(notBefore) > Date.parse(day(root.day) + 'T15:00+08:00'));
  const bound = !late ? unknown
    : t(`不早于${when(notBefore)}，文件未载明确切时间`, `not before ${when(notBefore)}; exact time not in the file`);
  const clock = time ? when(time) : bound;
  return name + t(`（${clock}）`, ` (${clock})`);
}

const laterBookings = t('此后的入账即使在同一天，也不包含在内。', ' Later bookings are not included, even of the same day.');

/** @param {string} text */
async function judge(text) {
  const file = tidy(text), p = await policy(document.getElementById('policy').value), begin = utf8.decode(file.subarray(0, 64));
  if (begin.startsWith('carbonledger/state-proof@')) {
    const s = await stateFile(file, p), retired = s.key[0] === 0x58 && s.value;
    const later = s.at.later || (retired ? isLater('SerialRange', s.value) : s.key[0] === 6 && s.value?.length > 64);
    const asOf = [t('时点', 'As of'), moment(s)];
    if (retired) {
      const found = retirement(read('SerialRange', s.value, later));
      return { later, at: s.at, ...found, rows: [...found.rows, asOf] };
    }
    const rows = [[t('记录', 'Record'), utf8.decode(s.key.subarray(1)).replaceAll('\0', ' ')], [t('值', 'Value'), s.value ? hex(s.value) : t('没有这项记录', 'there is no such record')], [t('高度', 'Height'), s.root.height], asOf];
    if (s.key[0] === 6 && s.value?.length >= 48) {
      const v = new DataView(s.value.buffer, s.value.byteOffset), names = [t('登记持仓', 'registry holding'), t('交易持仓', 'trading holding'), t('锁定', 'locked'), t('在途', 'pending'), t('质押', 'pledged'), t('冻结', 'frozen')];
      rows[1] = [t('持仓（吨）', 'Holding (t)'), names.map((n, i) => `${n} ${v.getBigInt64(8 * i)}`).join(', ')];
      const [holder, instrument] = utf8.decode(s.key.subarray(1)).split('\0');
      return { rows, later, at: s.at, says: t(say`状态证明有效：它载明${account(holder)}截至${moment(s)}的${instrument}持仓。${laterBookings}`,
        say`This state proof is valid: it shows the ${instrument} holding of ${account(holder)} at ${moment(s)}.${laterBookings}`) };
    }
    return { rows, later, at: s.at, says: t(say`状态证明有效：截至${moment(s)}，该记录${s.value ? '存在' : '不存在'}。${laterBookings}`,
      say`This state proof is valid: the record ${s.value ? 'exists' : 'does NOT exist'} at ${moment(s)}.${laterBookings}`) };
  }
  if (begin.startsWith('{')) {
    const s = await statement(file, p);
    const since = s.from.root ? moment(s.from) : t('账本起始', 'the start of the ledger');
    const says = t(say`${account(s.party)}自${since}至${moment(s.to)}的这份对账单真实且完整。${laterBookings}`,
      say`This statement of ${account(s.party)} from ${since} up to ${moment(s.to)} is valid and complete.${laterBookings}`);
    const later = s.records.some(r => r.later);
    return { says, later, at: s.to.at, rows: [[t('账户', 'Party'), s.party], [t('账本交易笔数', 'Transactions'), s.records.length],
      [t('此前笔数', 'Earlier transactions'), s.before],
      [t('期初余额、成交和签署人', 'Opening balances, trades and signers'), s.annexed ? t('已核验', 'verified') : t('未包含', 'not included')],
      [t('查看逐笔变动', 'To see the movements'), 'carbonledger statement verify'],
      [t('查看此前某日24时的余额', 'For the end of an earlier day'), 'carbonledger statement verify --to YYYY-MM-DD'],
      [t('至', 'Up to'), moment(s.to)], [t('至高度', 'Up to height'), s.to.root.height]] };
  }
  if (begin.startsWith('<')) return certificate(text, p);
  return receipt(file, p);
}

/** Reports whether the policy is for this site's log. On another network, the same ID may belong to another company. */
function isOwnLog() {
  const field = document.getElementById('policy'), key = text => text.match(/^[ \t]*log[ \t]+(\S+)/m)?.[1];
  return key(field.value) === key(field.defaultValue);
}

/** Says that a proof may be out of date. The links are the same for every file, so they tell the site nothing about it. */
function caveat() {
  const note = document.getElementById('caveat').content.cloneNode(true);
  if (!isOwnLog()) note.querySelector('span').remove();
  return note;
}

/** @type {(at: Record<string, any>) => HTMLElement[]} says which forced recoveries lie between a file and the policy */
function recoveryNotes({ kept, checkpoint }) {
  const notes = checkpoint.recoveries.map(({ number, kept }) => t(
    `已凭文件所附的证明跟随第${number}次强制恢复。此前的回执，账本高度超过${kept.height}的均已作废。`,
    `The policy followed forced recovery ${number}, which the file proves. Earlier receipts are void above height ${kept.height}.`));
  if (kept !== undefined) notes.push(t('此后发生过强制恢复，该记录已被保留。', 'A later forced recovery kept this entry.'));
  return notes.map(note => node('p', note));
}

/** Shows what a genuine file proves. It is green only if all of the file was checked. */
async function show(found) {
  const answer = render(found.says, isOwnLog() ? await directory : new Map());
  answer[0].classList.toggle('void', Boolean(found.noEffect));
  answer.splice(1, 0, ...recoveryNotes(found.at), caveat());
  if (found.later) {
    answer.splice(1, 0, node('p', t('该文件似由较新版本写入，其中部分内容本页无法显示。请用较新版本查看全部内容。',
      'It appears to have been written by a later release, and has parts that this page cannot show. Use a later release to see all of it.')));
  }
  if (found.serial && isOwnLog()) {
    const link = node('a', t('查询此后是否已撤销（将序列号发送至本站）', 'Look for a later reversal (sends the serial number to this site)'));
    answer.splice(1, 0, node('p', null, Object.assign(link, { href: 'ccer/serial?q=' + encodeURIComponent(found.serial) })));
  }
  if (found.page && isOwnLog()) answer.splice(1, 0, wordByWord(found));
  result.className = found.unchecked ? '' : 'good';
  result.replaceChildren(...answer, ...(found.notes ?? []).map(note => Object.assign(node('p', note), { className: 'tools' })),
    node('details', null, node('summary', t('详细信息', 'Details')), facts(found.rows)));
  result.querySelector('details').open = Boolean(found.unchecked);
}

function refuse(e) {
  const [kind, verdict] = e instanceof Later ? ['', t('未能核验', 'Not checked')]
    : e instanceof Void ? ['voided', t('已作废', 'Void')] : ['bad', t('核验未通过', 'Verification failed')];
  result.className = kind;
  result.replaceChildren(node('strong', verdict), node('p', e instanceof Wrong ? t(e.zh, e.en) : String(e)));
}

async function check(file) {
  if (!file) return;
  const waiting = node('p', t('正在核验…', 'Verifying…')); // a later file replaces it
  result.className = '';
  result.replaceChildren(waiting);
  try {
    if (file.size > 64 << 20) throw new Wrong('文件太大', 'this file is too large');
    const [found] = await Promise.all([judge(textOf(new Uint8Array(await file.arrayBuffer()))), directory]);
    if (waiting.isConnected) await show(found);
  } catch (e) {
    if (waiting.isConnected) refuse(e);
  }
}

learn(await (await fetch(new URL('schema.json', import.meta.url))).json());
document.getElementById('file').addEventListener('change', e => check(e.target.files[0]));
for (const [event, over] of [['dragover', true], ['dragleave', false], ['drop', false]]) {
  drop.addEventListener(event, e => {
    e.preventDefault();
    drop.classList.toggle('over', over);
    if (event === 'drop') check(e.dataTransfer.files[0]);
  });
}
place.dataset.ready = 'yes';
