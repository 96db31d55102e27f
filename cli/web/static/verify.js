// Verifies the ledger's files offline, in the browser: receipts, state proofs
// and statements. docs/format.md specifies every step; the numbers in brackets are its sections.
import { Wrong, Malformed, Later, Void, need, text, bytes, same, compare, hex, unhex, sha, eight, number, base64, utf8, ed25519 } from './bytes.js';
import { succession, cut, candidates } from './chain.js';
import { lineage, follow, forEvidence, linksTag, signersTag } from './recovery.js';

export { Wrong, Void, hex, unhex };

const form = (ok, en) => { if (!ok) throw new Malformed('记录的格式不符合规定（' + en + '）', en); };

/**
 * Returns the check for rules of form that a later release may relax.
 * @type {(later: boolean) => (ok: unknown, en: string) => void}
 */
const formUnless = later => later ? () => {} : form;

/**
 * Decodes bytes whose hashes and signatures hold. If a later release wrote them, a failure does not mean forgery.
 * @type {<T>(later: boolean, read: () => T | Promise<T>) => Promise<T>}
 */
export async function genuine(later, read) {
  try {
    return await read();
  } catch (e) {
    if (!(e instanceof Malformed)) throw e;
    throw later ? new Later('记录真实，但本页无法读取。它似由较新版本写入：请用较新版本核验',
      'the entry is genuine, but this page cannot read it. It appears to have been written by a later release: use one')
      : new Wrong(`${e.zh}：该记录已由验证节点签署，请试用较新版本`, `${e.en}: the validators signed it, so try a later release`);
  }
}

/** Ends an error about bytes that no hash or signature covers, where damage looks like a later format. */
const orLater = { zh: '：文件已损坏，或需要较新版本', en: ': the file is damaged, or it needs a later release' };

// Signatures (2).
export async function holds(key, message, signature) {
  if (!(key.scheme in schema.enums.KeyScheme)) return; // only the lenient decoder lets it pass
  form(signature.length === 64 && key.key.length === (key.scheme === 1 ? 32 : 33), 'a signature or key has the wrong length');
  const ok = key.scheme === 1 ? await ed25519(key.key, message, signature) : (await import('./sm2.js')).verify(key.key, message, signature);
  need(ok, '记录中含有无效签名', 'a signature in the record is invalid');
}

// The one encoding (3). The schema is made from the .proto files.
let schema;
export const learn = s => { schema = s; };
const limits = { uint64: [0n, 1n << 64n], uint32: [0n, 1n << 32n], int64: [-(1n << 63n), 1n << 63n], int32: [-(1n << 31n), 1n << 31n], bool: [0n, 2n] };
const hidden = /[\0-\x1f\x7f-\x9f\xad\u0600-\u0605\u061c\u06dd\u070f\u0890\u0891\u08e2\u180e\u200b-\u200f\u2028-\u202e\u2060-\u2064\u2066-\u206f\ufeff\ufff9-\ufffb\u{110bd}\u{110cd}\u{13430}-\u{1343f}\u{1bca0}-\u{1bca3}\u{1d173}-\u{1d17a}\u{e0001}\u{e0020}-\u{e007f}]/u;
const longTexts = { 'SetParameter.value': 2000, 'PublishNotice.paragraphs': Infinity };
for (const message of ['RaiseFinding', 'AnswerFinding', 'CloseFinding', 'FileObjection', 'DecideObjection']) {
  longTexts[`${message}.more_text`] = Infinity;
}
const shows = (s, most = 256) => text.encode(s).length <= most && !hidden.test(s);

function uvarint(b, at) {
  for (let n = 0n, shift = 0n; ; shift += 7n) {
    form(at < b.length && shift < 70n, 'a varint is truncated or too long');
    const c = b[at++];
    n |= BigInt(c & 127) << shift;
    if (c < 128) {
      form(n < 1n << 64n && (c || shift === 0n), 'a varint is too large or not minimally encoded');
      return [n, at];
    }
  }
}

/**
 * The value of a varint in a field of a numeric type or an enumeration.
 * @param {string} field its name, for errors
 * @param {string} kind its type in the schema
 * @param {bigint} value
 * @param {Unknown} [unknown]
 * @returns {bigint | number} a bigint for the 64-bit types
 */
function numberOf(field, kind, value, unknown) {
  const values = schema.enums[kind], [low, high] = limits[kind] ?? limits.int32;
  if (low < 0n) value = BigInt.asIntN(64, value);
  const known = !values || String(value) in values;
  if (!known && unknown) unknown.found = true;
  form(low <= value && value < high && (known || unknown), `${field} is out of range`);
  return kind === 'uint64' || kind === 'int64' ? value : Number(value);
}

/**
 * The items of a packed repeated number.
 * @param {string} field its name, for errors
 * @param {string} kind the type of an item
 * @param {Uint8Array} raw
 * @param {Unknown} [unknown]
 * @returns {Array<bigint | number>}
 */
function unpack(field, kind, raw, unknown) {
  const items = [];
  for (let at = 0, value; at < raw.length;) {
    [value, at] = uvarint(raw, at);
    items.push(numberOf(field, kind, value, unknown));
  }
  return items;
}

/** @typedef {{found?: boolean}} Unknown whether a decoder has met parts that its schema lacks */

/** The bytes fields that hold encoded messages. */
const embedded = {
  'SignedExtract.extract': 'Extract', 'OutcomeRecord.transaction': 'Transaction', 'Transaction.body': 'Body',
  'CarriedOut.body': 'Body', 'SignedOrder.body': 'OrderBody',
};

/**
 * Reports whether an encoded message has a field, a value or an operation that the schema lacks.
 * @type {(message: string, b: Uint8Array) => boolean}
 */
export function isLater(message, b) {
  const unknown = {};
  try { decode(message, b, false, unknown); } catch (e) { if (!(e instanceof Wrong)) throw e; }
  return Boolean(unknown.found);
}

/**
 * Decodes for a reader: if later is set, it leaves out the parts that the schema lacks.
 * @type {(message: string, b: Uint8Array, later: boolean, texts?: boolean) => Record<string, any>}
 */
export const read = (message, b, later, texts = false) => decode(message, b, texts || later, later ? {} : undefined);

/**
 * A message by the names of its fields, if these bytes are its one encoding. With `unknown`, it may have further parts.
 * @type {(message: string, b: Uint8Array, texts?: boolean, unknown?: Unknown) => Record<string, any>}
 */
export function decode(message, b, texts = false, unknown = undefined) {
  if (unknown && message === 'Operation' && !b.length) unknown.found = true;
  const fields = schema.messages[message], out = {};
  const isMessage = kind => kind in schema.messages;
  for (const [name, kind, many] of Object.values(fields)) out[name] = many ? [] : kind === 'string' ? '' : kind === 'bytes' ? new Uint8Array() : isMessage(kind) ? null : 0n;
  let last = 0;
  for (let at = 0; at < b.length;) {
    let tag, value;
    [tag, at] = uvarint(b, at);
    const n = Number(tag >> 3n), wire = Number(tag & 7n), field = fields[n], fixed = { 1: 8, 5: 4 }[wire];
    [value, at] = fixed ? [0n, at + fixed] : uvarint(b, at);
    if (!field && unknown) {
      at += wire === 2 ? Number(value) : 0;
      form(n > 0 && (fixed || wire === 0 || wire === 2) && at <= b.length, `${message} field ${n} is truncated`);
      unknown.found = true;
      continue;
    }
    const [name, kind, many] = field ?? [], numeric = kind in limits || kind in schema.enums, place = `${message}.${name}`;
    const itemized = many && !numeric; // each item has a tag of its own, and may be empty
    form(field && (n > last || n === last && itemized), `${message} field ${n} is unknown, repeated or out of order`);
    last = n;
    form(wire === (numeric && !many ? 0 : 2), `${place} has the wrong wire type ${wire}`);
    form(value !== 0n || itemized || isMessage(kind), `${place} is empty and must be omitted`);
    if (wire === 0) {
      value = numberOf(place, kind, value, unknown);
      if (unknown && place === 'Receipt.reason' && !schema.reasons.includes(value)) unknown.found = true;
    } else {
      const end = at + Number(value);
      form(end <= b.length, `${place} is truncated`);
      const raw = b.subarray(at, end);
      at = end;
      if (unknown && place in embedded && isLater(embedded[place], raw)) unknown.found = true;
      value = numeric ? unpack(place, kind, raw, unknown) : isMessage(kind) ? decode(kind, raw, texts, unknown)
        : kind === 'string' ? utf8(raw) : raw;
      const most = unknown ? Infinity : longTexts[place];
      form(kind !== 'string' || !texts || shows(value, most), `${place} is too long or contains invisible characters`);
    }
    if (itemized) out[name].push(value); else out[name] = value;
  }
  for (const [name, kind, many, always] of Object.values(fields)) {
    form(many || !always || out[name] !== null, `${message}.${name} is missing`);
    if (!many && !isMessage(kind) && out[name] === 0n && kind !== 'uint64' && kind !== 'int64') out[name] = 0;
  }
  form(unknown || message !== 'PublicKey' || (out.scheme === 1 || out.scheme === 2) && out.key.length <= 33, 'a key has an unknown scheme or is too long');
  return out;
}

// Transactions (2, 3).
const visible = s => /^[!-~]{1,32}$/.test(s);
async function operation(tag, party, o, later, prepared = false) {
  const members = Object.entries(o).filter(([, value]) => value !== null), usual = formUnless(later);
  form(members.length === 1 || later && !members.length, 'an operation must have exactly one field set');
  const [name, one] = members[0] ?? [];
  if (['open_account', 'add_key', 'recover_keys'].includes(name)) {
    const who = name === 'open_account' ? one.id : name === 'recover_keys' ? one.party : party;
    for (const k of name === 'add_key' ? [one.key] : one.keys) await holds(k.key, bytes(tag('key'), who), k.proof);
  } else if (name === 'register_order') {
    usual(one.order.cosignatures.length <= 15, 'an order has too many signatures');
    for (const s of [one.order.signature, ...one.order.cosignatures]) await holds(s.key, bytes(tag('order'), one.order.body), s.signature);
    const body = read('OrderBody', one.order.body, later, true);
    usual([1, 2].includes(body.side) && [10, 20, 21].includes(body.kind) && visible(body.reference), 'malformed order');
  } else if (['place_order', 'take_orders', 'take_best', 'offer_block', 'accept_block', 'bid', 'sealed_bid'].includes(name)) {
    const sided = ['accept_block', 'bid', 'sealed_bid'].includes(name) || one.side;
    usual(visible(one.reference) && sided && !(name === 'offer_block' && one.to && one.answers), 'malformed direct order');
  } else if (name === 'prepare') {
    form(!prepared, 'prepared transactions cannot be nested');
    for (const x of one.operations) await operation(tag, party, x, later, true);
  }
  form(!['approve', 'withdraw_prepared'].includes(name) || one.prepared.length === 32, 'the ID of a prepared transaction must have 32 bytes');
  form(name !== 'bring_forward_page' || one.page.length, 'a page of the opening position is empty');
}

export async function transaction(raw, genesis, later = false) {
  const tag = what => bytes(`carbonledger/${what}/v1\0`, genesis);
  const usual = formUnless(later);
  usual(raw.length <= 60000, 'the transaction exceeds 60,000 bytes');
  const t = read('Transaction', raw, later), body = read('Body', t.body, later, true);
  const keys = new Set(t.signatures.map(s => s.key.scheme + hex(s.key.key)));
  form(keys.size && keys.size === t.signatures.length, 'the transaction is unsigned, or one key signed it twice');
  usual(body.operations.length >= 1 && body.operations.length <= 2000 && visible(body.reference) && body.salt.length === 16, 'malformed transaction');
  for (const s of t.signatures) await holds(s.key, bytes(tag('tx'), t.body), s.signature);
  for (const o of body.operations) await operation(tag, body.party, o, later);
  return { id: await sha(tag('tx'), t.body), body, signatures: t.signatures };
}

// Entries (4).
const neverRecorded = new Set([1, 2, 3, 4, 5, 6, 7, 8, 10, 11, 20, 23, 25, 28, 29, 259, 264]);
export function shape(raw, index, later = false) {
  form(raw.length <= 65535, 'the entry exceeds 65,535 bytes');
  const e = read('OutcomeRecord', raw, later), { height, head, receipt: r } = e, root = e.state_root;
  if (later) {
    form(!r || r.index === index && r.height === height && r.id.length === 32, 'the receipt does not match its entry');
    form(!root || root.height + 1n === height && root.root.length === 32, 'the state root is malformed or misplaced');
    return e;
  }
  form(e.previous_hash.length === 32 && (e.transaction.length > 0) === (r !== null), 'malformed entry');
  form((height === 0n) === (index === 0n) && (index || raw.length === 34), 'the genesis entry is misplaced or has extra fields');
  form(!head || head.applied_height < height && head.applied_hash.length === 32 && shows(head.proposer), 'malformed block header');
  form(head || r || !index, `the proposal at height ${height} is not a valid block`);
  form(!root || 0n < root.height && root.height === height - 1n && root.root.length === 32 && (!r || head), 'the state root is malformed or misplaced');
  if (r) {
    form(r.index === index && r.height === height && (r.position === 0) === (head !== null), 'the index, height or position of the receipt does not match its entry');
    form(!r.first_id.length && r.id.length === 32 && shows(r.subject, 403), 'malformed receipt');
    form(!r.work && !r.stored && !r.orders.length, 'a receipt in the log must not list work, storage or orders');
    form(!neverRecorded.has(r.reason), `rejections with reason ${r.reason} are never recorded`);
    form(r.reason || !r.operation && !r.subject && !r.have && !r.want, 'an accepted transaction has rejection details');
  }
  form(r || !e.carried_out.length, 'the entry executes a prepared transaction without an approval');
  form(!e.work || !r && head !== null && !head.refounding && e.work.steps.length > 0, 'due work is empty or misplaced');
  form(e.records > 0 === (head !== null && (r !== null || e.work !== null)), 'the record count is missing or misplaced');
  return e;
}

/** An entry with its transaction, all signatures and ids checked. Pass `later` if it has unknown parts. */
export async function record(raw, index, genesis, later = false) {
  const e = shape(raw, index, later), r = e.receipt;
  need(index || same(raw, bytes(0x12, 0x20, genesis)), '记录属于另一个网络', 'the genesis entry belongs to another network');
  if (!r) return { entry: e };
  const t = await transaction(e.transaction, genesis, later), body = t.body;
  need(same(t.id, r.id), '回执中的标识与账本交易不符', "the receipt's ID does not match the transaction");
  form(r.party === body.party && r.reference === body.reference && r.operation < body.operations.length, 'the receipt belongs to another transaction');
  let before = -1;
  for (const c of e.carried_out) {
    const prepared = read('Body', c.body, later, true), at = c.operation;
    form(!r.reason && 0n < c.index && c.index < index && at < body.operations.length && prepared.party === r.party, 'invalid reference to a prepared transaction');
    const approve = body.operations[at].approve;
    form(approve && same(approve.prepared, await sha('carbonledger/tx/v1\0', genesis, c.body)), 'the executed transaction differs from the approved one');
    formUnless(later)(prepared.operations.length === 1 && prepared.operations[0].prepare && prepared.salt.length === 16,
      'the executed transaction is not a prepared transaction');
    form(at > before, 'prepared transactions were executed out of order');
    before = at;
  }
  form(r.reason !== 24 || body.expiry !== 0n && body.expiry === r.have && r.have < r.want && r.want === r.time, 'the rejection as expired does not match the expiry of the transaction');
  return { entry: e, ...t };
}

// Policies and checkpoints (7).
async function vkey(s, kind) {
  const [name, id, ...rest] = s.split('+'), key = base64(rest.join('+'));
  const right = name && key.length === 33 && key[0] === kind && id === hex((await sha(name, '\n', key)).subarray(0, 4));
  need(right, '策略中的公钥有误：' + s, `the policy has an invalid key of type ${kind}: ${s}`);
  return { name, id, key: key.subarray(1), log: kind === 1 };
}

export async function policy(s) {
  const bad = (ok, en) => need(ok, '验证策略有误（' + en + '）', en);
  bad(text.encode(s).length <= 65536 && !/[\0-\x08\x0b-\x1f\x7f]/.test(s), 'the policy is too long or contains control characters');
  let log, quorum;
  const names = new Map(), members = new Set(), keys = new Set();
  for (const line of s.split('\n')) {
    const w = line.replace(/^[ \t]+|[ \t]+$/g, '').split(/[ \t]+/);
    if (w[0] === '' || w[0].startsWith('#')) continue;
    if (w[0] === 'log' && (w.length === 2 || w.length === 3) && !log) {
      log = await vkey(w[1], 1);
    } else if ((w[0] === 'witness' || w[0] === 'group') && w.length >= 3) {
      bad(!names.has(w[1]) && !['log', 'witness', 'group', 'quorum', 'any', 'all', 'none'].includes(w[1]), `the name ${w[1]} in the policy is reserved or repeated`);
      if (w[0] === 'witness') {
        const key = await vkey(w[2], 4);
        bad(w.length <= 4 && !keys.has(hex(key.key)), `witness ${w[1]} in the policy repeats a key or has extra fields`);
        keys.add(hex(key.key));
        names.set(w[1], key);
        continue;
      }
      const of = w.slice(3), k = w[2] === 'any' ? 1 : w[2] === 'all' ? of.length : /^[0-9]{1,3}$/.test(w[2]) ? Number(w[2]) : 0;
      bad(k >= 1 && k <= of.length && new Set(of).size === of.length && of.every(m => names.has(m) && !members.has(m)), `invalid policy group ${w[1]}`);
      of.forEach(m => members.add(m));
      names.set(w[1], { k, of });
    } else {
      bad(w[0] === 'quorum' && w.length === 2 && !quorum && (names.has(w[1]) || w[1] === 'none'), `invalid policy line: ${line}`);
      quorum = w[1];
    }
  }
  bad(log && quorum, 'the policy lacks a log or quorum line');
  const p = { log, names, quorum, follows: succession({ log, names, quorum }, s) };
  return { ...p, lineage: lineage(p, s) };
}

const lastIndex = (b, ...what) => {
  for (let i = b.length - what.length; i >= 0; i--) if (what.every((x, k) => b[i + k] === x)) return i;
  return -1;
};

/** @typedef {import('./chain.js').Policy} Policy */

/**
 * Verifies a checkpoint against the validators of its time.
 * @param {Uint8Array} note
 * @param {Policy} p
 * @returns {Promise<{size: bigint, root: Uint8Array, cosigned: Array<{name: string, at: bigint}>, policy: Policy,
 *   recoveries: Array<Record<string, any>>}>} policy has these validators; it is p unless changes or recoveries led to others
 */
export async function checkpoint(note, p) {
  const [unchained, chain] = cut(utf8(note)), [unlinked, links] = cut(unchained, linksTag), [bare] = cut(unlinked, signersTag);
  const [origin, size] = bare.split('\n', 2), open = (raw, genesis) => transaction(raw, genesis, isLater('Transaction', raw));
  const { policy: own, recoveries } = origin === p.log.name ? { policy: p, recoveries: [] } : await follow(p, origin, links, open);
  const { policies, hint } = /^[0-9]{1,20}$/.test(size) ? await candidates(own, chain, BigInt(size)) : { policies: [own] };
  let first;
  for (const policy of policies) {
    try {
      return { ...await pinnedCheckpoint(bytes(bare), policy), policy, recoveries };
    } catch (e) {
      if (!(e instanceof Wrong)) throw e;
      first ??= e;
    }
  }
  throw hint ? new Wrong(`${first.zh}；${hint.zh}：请从可信来源获取现行策略`,
    `${first.en}; ${hint.en}: get the current policy from a source that you trust`) : first;
}

/** Verifies a checkpoint without a chain against exactly the policy's keys. */
async function pinnedCheckpoint(note, p) {
  const split = lastIndex(note, 10, 10);
  const bad = (ok, en) => need(ok, '检查点格式有误（' + en + '）', en);
  bad(note.length <= 16384 && !note.some(c => c < 32 && c !== 10) && note.at(-1) === 10 && split >= 0 && split < note.length - 2, 'the checkpoint is not a valid signed note');
  const signed = note.subarray(0, split + 1), three = utf8(signed).split('\n'), lines = utf8(note.subarray(split + 2, -1)).split('\n');
  bad(three.length === 4 && /^(0|[1-9][0-9]{0,19})$/.test(three[1]) && BigInt(three[1]) < 1n << 64n && lines.length <= 100, 'malformed checkpoint');
  const root = base64(three[2]), wanted = new Map(), signers = new Map();
  for (const key of [p.log, ...p.names.values()]) if (key.key) wanted.set(key.name + key.id, key);
  for (const line of lines) {
    const w = /^— ([^\s+]+) (\S+)$/u.exec(line);
    bad(w, 'malformed signature line');
    const sig = base64(w[2], false);
    bad(sig.length > 4, 'a signature is empty');
    const key = wanted.get(w[1] + hex(sig.subarray(0, 4)));
    if (!key) continue;
    base64(w[2]);
    bad(!signers.has(key) && sig.length === (key.log ? 68 : 76), `the signature of ${w[1]} is repeated or has the wrong length`);
    const at = key.log ? 0n : number(sig.subarray(4));
    const message = key.log ? signed : bytes(`cosignature/v1\ntime ${at}\n`, signed);
    need(at < 1n << 63n && await ed25519(key.key, message, sig.subarray(-64)), `${w[1]} 的签名无效`, `the signature of ${w[1]} is invalid`);
    signers.set(key, at);
  }
  const counts = name => { const one = p.names.get(name); return one.key ? signers.has(one) : one.of.filter(counts).length >= one.k; };
  need(signers.has(p.log) && root.length === 32 && (p.quorum === 'none' || counts(p.quorum)), '检查点无效：签名未达到验证策略的要求', 'the checkpoint is invalid: it lacks signatures that the policy requires');
  return { size: BigInt(three[1]), root, cosigned: [...signers].filter(([k]) => !k.log).map(([k, at]) => ({ name: k.name, at })) };
}

// Inclusion (6; RFC 9162, 2.1.3.2): the root to which a path leads, null for none.
export async function lead(index, size, hash, path) {
  let n = index, last = size - 1n;
  for (const p of path) {
    if (!last) return null;
    if (n & 1n || n === last) {
      hash = await sha(1, p, hash);
      while (n && !(n & 1n)) { n >>= 1n; last >>= 1n; }
    } else {
      hash = await sha(1, hash, p);
    }
    n >>= 1n;
    last >>= 1n;
  }
  return last === 0n ? hash : null;
}

// Growth (6; RFC 6962, 2.1.2; RFC 9162, 2.1.4.2). node(height, index) gives the hash of a whole subtree.
const below = n => { let k = 1; while (2 * k < n) k *= 2; return k; };

/** The root over the entries from start to end. */
export async function span(node, start, end) {
  const n = end - start, k = below(n);
  if (n === 0) return sha();
  if (n === 1) return node(0, start);
  if (2 * k === n && start % n === 0) return node(Math.round(Math.log2(n)), start / n);
  return sha(1, await span(node, start, start + k), await span(node, start + k, end));
}

/** The proof that a log of this size goes on from its first old entries. */
export async function growth(node, old, size) {
  const part = async (m, start, end, whole) => {
    if (m === end - start) return whole ? [] : [await span(node, start, end)];
    const k = below(end - start);
    if (m <= k) return [...await part(m, start, start + k, whole), await span(node, start + k, end)];
    return [...await part(m - k, start + k, end, false), await span(node, start, start + k)];
  };
  return old ? part(old, 0, size, true) : [];
}

/** Whether a proof leads from one root to the other. */
export async function consistent(old, size, path, first, second) {
  if (old === size) return path.length === 0 && same(first, second);
  if (old === 0n) return path.length === 0 && same(first, await sha());
  if (!(old & old - 1n)) path = [first, ...path];
  if (!path.length) return false;
  let n = old - 1n, last = size - 1n, a = path[0], b = path[0];
  while (n & 1n) { n >>= 1n; last >>= 1n; }
  for (const p of path.slice(1)) {
    if (!last) return false;
    if (n & 1n || n === last) {
      a = await sha(1, p, a);
      b = await sha(1, p, b);
      while (n && !(n & 1n)) { n >>= 1n; last >>= 1n; }
    } else {
      b = await sha(1, b, p);
    }
    n >>= 1n;
    last >>= 1n;
  }
  return last === 0n && same(a, first) && same(b, second);
}

// Extracts (8).
const isExtract = raw => raw[0] === 0xa2 && raw[1] === 0x06;

/**
 * Returns what validators sign for an extract: its bytes, or the root of its page.
 * @param {string} origin
 * @param {{extract: Uint8Array, page_proof: Uint8Array}} signed
 * @returns {Promise<Uint8Array>}
 */
async function extractMessage(origin, { extract, page_proof: proof }) {
  if (!proof.length) return bytes('carbonledger/extract/v1\0', origin, 0, extract);
  form(proof.length === 352, 'a page proof must have 352 bytes');
  let hash = await sha(0, proof.subarray(0, 32), extract);
  for (let at = 32; at < proof.length; at += 32) hash = await sha(1, ...[hash, proof.subarray(at, at + 32)].sort(compare));
  return bytes('carbonledger/extract-page/v1\0', origin, 0, hash);
}

/** The part of an entry that one party may read, if enough of the policy's validators signed it. */
async function extract(raw, index, p) {
  form(raw.length <= 131072, 'the extract exceeds 131,072 bytes');
  const later = isLater('SignedExtract', raw), signed = read('SignedExtract', raw, later);
  const signers = await extractSigners(signed, p).catch(e => {
    try { decode('SignedExtract', raw); } catch { // an unknown field may define another way to sign
      throw new Wrong('本页无法核验摘录的签名' + orLater.zh, "this page cannot check the extract's signatures" + orLater.en);
    }
    throw e;
  });
  const e = await genuine(later, () => read('Extract', signed.extract, later)), r = e.receipt, root = e.state_root;
  form(e.index === index && e.leaf.length === 32, 'the extract belongs to another entry');
  form((!r || r.index === index && r.height === e.height && r.id.length === 32) &&
    (!root || root.height + 1n === e.height && root.root.length === 32), 'malformed extract');
  formUnless(later)(e.party ? r && !root : root && !r && !e.operations.length, 'malformed extract');
  return { ...e, signers, later };
}

/**
 * Verifies the signatures of an extract, and returns the names of the validators that made them.
 * @type {(signed: Record<string, any>, p: Policy) => Promise<string[]>}
 */
async function extractSigners(signed, p) {
  const message = await extractMessage(p.log.name, signed), signers = new Set();
  const validators = [...p.names.values()].filter(k => k.key && k.name.startsWith(p.log.name + '/'));
  for (const s of signed.signatures) {
    const keys = validators.filter(k => k.name === `${p.log.name}/${s.validator}`), before = signers.size;
    for (const k of keys) if (await ed25519(k.key, message, s.signature)) signers.add(k);
    need(!keys.length || signers.size > before, `${s.validator} 对摘录的签名无效`, `the extract has an invalid or repeated signature of ${s.validator}`);
  }
  const counts = name => { const one = p.names.get(name); return one.key ? signers.has(one) || !validators.includes(one) : one.of.filter(counts).length >= one.k; };
  need(2 * signers.size > validators.length && (p.quorum === 'none' || counts(p.quorum)), '签署摘录的验证节点不足', 'too few of the named validators signed the extract');
  return [...signers].map(k => k.name);
}

/** A receipt's place in the log (8). If it holds an extract, that is verified too. kept is set if a recovery has ended its log. */
export async function included(file, p, leaf = null) {
  need(file.length <= 163840, '文件超过 163,840 字节', 'the receipt exceeds 163,840 bytes');
  let split = -1;
  for (let i = 0; i + 1 < file.length && split < 0; i++) if (file[i] === 10 && file[i + 1] === 10) split = i;
  const lines = utf8(file.subarray(0, Math.max(split, 0))).split('\n');
  need(lines.shift() === 'c2sp.org/tlog-proof@v1' && lines.length, '这不是回执文件（tlog-proof）', 'this file is not a receipt (tlog-proof)');
  let raw = leaf;
  if (lines[0].startsWith('extra ')) {
    raw = base64(lines.shift().slice(6));
    form(raw.length && raw.length <= 49146 && !leaf, 'the record in the receipt is empty, too long or supplied twice');
  }
  need(raw, '记录过长，未载于回执：请用命令行并附上记录文件（--leaf）', 'the record is too long for the receipt: use the command line, and pass the record with --leaf');
  form(lines.length && /^index (0|[1-9][0-9]{0,18})$/.test(lines[0]), 'the index line is missing or malformed');
  const note = file.subarray(split + 2), { policy: ofLog, kept } = await forEvidence(p, utf8(note).split('\n', 1)[0]);
  const c = await checkpoint(note, ofLog);
  const index = BigInt(lines[0].slice(6)), path = lines.slice(1).map(s => base64(s));
  const part = isExtract(raw) ? await extract(raw, index, c.policy) : null, hash = part ? part.leaf : await sha(0, raw);
  form(index < c.size && path.length <= 63 && path.every(x => x.length === 32), 'malformed inclusion proof');
  const root = await lead(index, c.size, hash, path);
  need(root && same(root, c.root), '记录不在日志中：包含证明与检查点的根哈希不符', "the record is not in the log: the inclusion proof does not match the checkpoint's root");
  if (kept !== undefined && index >= kept) {
    throw new Void(`文件真实，但其记录（登记号${index}）未被保留：强制恢复只保留到登记号${kept - 1n}为止。请重新提交同一笔账本交易，或重新获取证明、对账单。`,
      `The file is genuine, but its entry (number ${index}) was not kept: a forced recovery kept the log only up to number ${kept - 1n}. ` +
      'Submit the same transaction again, or fetch a new proof or statement.');
  }
  return { index, raw, leaf: hash, checkpoint: c, kept, extract: part, later: part ? part.later : isLater('OutcomeRecord', raw) };
}

// State proofs (9).
const leafOp = unhex('0801180120012a0100'), rightOp = unhex('08011201011a20'), leftOp = unhex('0801122101');
const commitmentTag = bytes('\0blinded\0');
const state = (ok, en) => need(ok, '状态证明无效（' + en + '）', en);
const length = b => { const out = []; let n = b.length; for (; n > 127; n >>= 7) out.push(n & 127 | 128); out.push(n); return bytes(Uint8Array.from(out), b); };

function parts(b, ...numbers) {
  const many = numbers.at(-1), out = { [many]: [] };
  for (let at = 0, last = 0; at < b.length;) {
    let tag, n;
    [tag, at] = uvarint(b, at);
    [n, at] = uvarint(b, at);
    const number = Number(tag >> 3n), end = at + Number(n);
    need((tag & 7n) === 2n && numbers.includes(number) && end <= b.length,
      '本页无法读取状态证明' + orLater.zh, 'the proof has an unknown or truncated field' + orLater.en);
    state(number > last || number === last && number === many, "the proof's fields are out of order");
    if (number === many) out[many].push(b.subarray(at, end)); else out[number] = b.subarray(at, end);
    at = end;
    last = number;
  }
  return out;
}

async function existence(b) {
  const f = parts(b, 1, 2, 3, 4), begins = (op, with_) => op.length === with_.length + 32 && same(op.subarray(0, with_.length), with_);
  state(f[1]?.length && f[2]?.length && f[3] && same(f[3], leafOp) && f[4].length <= 64, 'malformed existence proof');
  let root = await sha(0, length(f[1]), length(await sha(f[2])));
  const path = [];
  for (const op of f[4]) {
    const left = begins(op, leftOp), sibling = op.subarray(-32);
    state(left || begins(op, rightOp), 'malformed proof step');
    path.push({ left, sibling });
    root = left ? await sha(1, sibling, root) : await sha(1, root, sibling);
  }
  return { key: f[1], value: f[2], path, root };
}

/** The value of a key under a root; null where it is proven that there is none. */
export async function proven(root, proof, key) {
  state(proof.length && proof.length <= 65536 && key.length, 'the proof is empty, too long or has no key');
  let f = parts(proof, 1, 2, 15);
  state(f[15].length <= (1 in f ? 1 : 0) && (1 in f) !== (2 in f), 'the proof must show either existence or absence');
  if (1 in f) {
    const e = await existence(f[1]);
    state(same(e.key, key) && same(e.root, root), 'the proof is for another key or root');
    const opening = f[15][0], blinded = e.value.length === 41 && same(e.value.subarray(0, 9), commitmentTag);
    state(blinded ? opening?.length > 32 : !opening, 'the opening of the commitment is missing or unexpected');
    if (!blinded) return e.value;
    const value = opening.subarray(32), leaf = await sha(0, length(key), length(await sha(value)));
    state(same(e.value.subarray(9), await sha(opening.subarray(0, 32), leaf)), 'salt and value do not match the commitment');
    return value;
  }
  f = parts(f[2], 1, 2, 3);
  state(f[1] && same(f[1], key) && f[3].length <= 1 && (2 in f || f[3].length), 'the absence proof is for another key or lacks neighbours');
  const left = 2 in f ? await existence(f[2]) : null, right = f[3].length ? await existence(f[3][0]) : null;
  state((!left || compare(left.key, key) < 0 && same(left.root, root)) && (!right || compare(right.key, key) > 0 && same(right.root, root)), 'the neighbours do not enclose the key or do not match the root');
  let down = left ? left.path.reverse() : [], up = right ? right.path.reverse() : [];
  if (left && right) {
    let n = 0;
    const most = Math.min(down.length, up.length);
    while (n < most && down[n].left === up[n].left && same(down[n].sibling, up[n].sibling)) n++;
    state(n < most && !down[n].left && up[n].left, 'the neighbours are not next to each other');
    down = down.slice(n + 1);
    up = up.slice(n + 1);
  }
  state(down.every(x => x.left) && !up.some(x => x.left), 'the neighbours are not next to the key');
  return null;
}

/** @type {(raw: Uint8Array) => boolean} reports whether a transaction sets a script clock */
const setsClock = raw => read('Body', read('Transaction', raw, true).body, true).operations.some(o => o.set_clock);

export async function stateFile(file, p) {
  let split = -1;
  for (let i = 0; i + 1 < file.length && split < 0; i++) if (file[i] === 10 && file[i + 1] === 10) split = i;
  const lines = utf8(file.subarray(0, Math.max(split, 0))).split('\n');
  need(lines.length === 3 && lines[0] === 'carbonledger/state-proof@v1' && lines[1].startsWith('key ') && lines[2].startsWith('proof '),
    '本页无法读取状态证明' + orLater.zh, 'this page cannot read the state proof' + orLater.en);
  const key = base64(lines[1].slice(4)), proof = base64(lines[2].slice(6)), at = await included(file.subarray(split + 2), p);
  const entry = at.extract ?? await genuine(at.later, () => shape(at.raw, at.index, at.later));
  const root = entry.state_root;
  state(root, 'the entry has no state root');
  // The entry is the first after the root, so the state lasted until its time, unless it moved a script clock.
  const movedClock = entry.receipt?.script_clock && (at.later || setsClock(entry.transaction));
  const time = movedClock ? undefined : (entry.receipt ?? entry.work)?.time;
  return { key, value: await proven(root.root, proof, key), root, at, time };
}

/** A party's statement: every transaction that touched it between two days. */
export async function statement(file, p) {
  const bad = (ok, en) => need(ok, '对账单无效（' + en + '）', en), whole = utf8(file);
  let s;
  try { s = JSON.parse(whole); } catch { bad(false, 'this file is not a statement'); }
  const line = (e, i, all) => `  {\n   "index": ${e.index},\n   "record": ${JSON.stringify(e.record)},\n   "puts": ${JSON.stringify(e.puts)}\n  }${i < all.length - 1 ? ',' : ''}\n`;
  const quote = x => '"' + x.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n') + '"';
  bad(typeof s?.party === 'string' && typeof s.to === 'string' && Array.isArray(s.entries) && (s.from === undefined || typeof s.from === 'string' && s.from), 'this file is not a statement');
  bad(s.entries.every(e => Number.isSafeInteger(e?.index) && typeof e.record === 'string' && typeof e.puts === 'string'), 'the statement has a malformed entry');
  const annexes = s.annexes ?? [];
  bad(Array.isArray(annexes) && annexes.every(a => typeof a === 'string'), 'the statement has a malformed annex');
  const annexLines = annexes.length ? `,\n "annexes": [\n${annexes.map(a => '  ' + JSON.stringify(a)).join(',\n')}\n ]` : '';
  const own = `{\n "party": ${quote(s.party)},\n${s.from ? ` "from": ${quote(s.from)},\n` : ''} "to": ${quote(s.to)},\n "entries": [${s.entries.length ? '\n' + s.entries.map(line).join('') + ' ' : ''}]${annexLines}\n}\n`;
  need(own === whole, '本页无法读取对账单' + orLater.zh, 'the statement is not in canonical form' + orLater.en);
  const end = async one => {
    const { key, value, root, at, time } = await stateFile(text.encode(one), p);
    bad(same(key, bytes(0x31, s.party)) && (!value || value.length === 40), 'the opening or closing proof belongs to another statement');
    return value ? { count: number(value), head: value.subarray(8), root, at, time } : { count: 0n, head: new Uint8Array(32), root, at, time };
  };
  const from = s.from ? await end(s.from) : { count: 0n, head: new Uint8Array(32) }, to = await end(s.to), records = [];
  let head = from.head;
  for (const e of s.entries) {
    const raw = base64(e.record), puts = base64(e.puts);
    const part = isExtract(raw) ? await extract(raw, BigInt(e.index), to.at.checkpoint.policy) : null;
    bad(!part || part.party === s.party, 'an extract belongs to another party');
    const leaf = part ? part.leaf : await sha(0, raw);
    records.push({ index: BigInt(e.index), entry: part, raw, leaf, later: part ? part.later : isLater('OutcomeRecord', raw) });
    head = await sha('carbonledger/statement/v1\0', head, eight(e.index), leaf, await sha(puts));
  }
  bad(to.count === from.count + BigInt(records.length) && same(head, to.head), 'the entries do not match the opening and closing proofs');
  let covered = 0;
  for (const raw of annexes.map(a => base64(a))) {
    const later = isLater('SignedExtract', raw), signed = read('SignedExtract', raw, later);
    await extractSigners(signed, to.at.checkpoint.policy);
    const { party, annex } = read('Extract', signed.extract, later);
    bad(party === s.party && annex?.after === from.count + BigInt(covered), 'an annex belongs to another statement');
    covered += annex.entries.length;
    bad(same(annex.leaf, records[covered - 1]?.leaf ?? new Uint8Array()), 'an annex belongs to another statement');
  }
  bad(!annexes.length || covered === records.length, 'the annexes do not cover the entries');
  for (const r of records) r.entry ??= await genuine(r.later, () => read('OutcomeRecord', r.raw, r.later));
  const last = records.at(-1);
  to.notBefore = (last?.entry.receipt ?? last?.entry.work)?.time;
  if (last?.entry.height === to.root.height) to.time = to.notBefore ?? to.time;
  return { party: s.party, before: from.count, records, from, to, annexed: annexes.length > 0 };
}
