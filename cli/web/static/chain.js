// The validator chain (docs/format.md, section 7): which validators a policy trusts for a checkpoint.
import { need, bytes, same, hex, sha, number, base64, ed25519 } from './bytes.js';

/**
 * @typedef {{name: string, id: string, key: Uint8Array, log: boolean}} Key
 * @typedef {{k: number, of: string[]}} Group
 * @typedef {{name: string, key: Uint8Array}} Voter
 * @typedef {{logKey: Uint8Array, voters: Voter[]}} Keys
 * @typedef {Keys & {size: bigint, body: Uint8Array, signatures: Array<[number, Uint8Array]>}} VoterSet
 * @typedef {{group: string, own: Keys, history: VoterSet[]}} Succession
 * @typedef {{log: Key, names: Map<string, Key | Group>, quorum: string, follows?: Succession | null,
 *   lineage?: import('./recovery.js').Lineage}} Policy
 * @typedef {{zh: string, en: string}} Hint
 */

const tag = 'carbonledger/validator-chain/v1', maxBytes = 48000;
export const majority = voters => Math.floor(voters.length / 2) + 1;
const sameVoter = (a, b) => a.name === b.name && same(a.key, b.key);
const sameKeys = (a, b) => same(a.logKey, b.logKey) && a.voters.length === b.voters.length &&
  a.voters.every(v => b.voters.some(w => sameVoter(v, w)));

/**
 * Decodes a chain from its one valid encoding. It verifies no signature.
 * @param {Uint8Array} raw
 * @returns {VoterSet[]}
 */
export function decode(raw) {
  const valid = ok => need(ok, '验证节点变更链的格式有误', 'the validator chain is malformed');
  const sets = [];
  valid(raw.length > 0 && raw.length <= maxBytes);
  let at = 0;
  const take = n => { valid(at + n <= raw.length); return raw.subarray(at, at += n); };
  const byte = () => take(1)[0];
  while (at < raw.length) {
    const previous = sets.at(-1) ?? { size: 0n, logKey: new Uint8Array(), voters: [] }, start = at;
    const size = number(take(8)), changed = byte(), logKey = changed ? take(32) : previous.logKey, voters = [];
    valid(size > previous.size && logKey.length && changed === (same(logKey, previous.logKey) ? 0 : 1));
    for (let n = byte(); n > 0; n--) {
      const reference = byte();
      const v = reference ? previous.voters[reference - 1] : { name: String.fromCharCode(...take(byte())), key: take(32) };
      valid(v && (reference || !previous.voters.some(w => sameVoter(v, w))));
      valid(/^[A-Za-z0-9-]{1,24}$/.test(v.name) && voters.every(w => w.name < v.name && !same(w.key, v.key)));
      voters.push(v);
    }
    valid(voters.length);
    const body = raw.subarray(start, at), signatures = [];
    for (let n = byte(); n > 0; n--) {
      const position = byte();
      valid(position < previous.voters.length && position > (signatures.at(-1)?.[0] ?? -1));
      signatures.push([position, take(64)]);
    }
    sets.push({ size, logKey, voters, body, signatures });
  }
  return sets;
}

/** @type {(policy: string, name: string) => string[]} the values of a policy's comments with a name */
export const comments = (policy, name) => policy.split('\n').filter(line => line.startsWith(`# ${name} `))
  .map(line => line.slice(`# ${name} `.length).replace(/^[ \t]+|[ \t]+$/g, ''));

/**
 * Decides whether a policy follows changes: only if it asks for a simple majority of its validators.
 * @param {Policy} p
 * @param {string} text the policy as written
 * @returns {Succession | null}
 */
export function succession(p, text) {
  const prefix = p.log.name + '/', validators = [...p.names].filter(([, k]) => k.key && k.name.startsWith(prefix));
  const groupsIn = name => p.names.get(name)?.of ? [name, ...p.names.get(name).of.flatMap(groupsIn)] : [];
  const group = groupsIn(p.quorum).find(name => {
    const { k, of } = p.names.get(name);
    return k === majority(validators) && of.length === validators.length && validators.every(([member]) => of.includes(member));
  });
  if (!group) return null;
  const own = { logKey: p.log.key, voters: validators.map(([, k]) => ({ name: k.name.slice(prefix.length), key: k.key })) };
  const lines = comments(text, tag), history = lines.length ? decode(base64(lines[0])) : [];
  need(!lines.length || lines.length === 1 && sameKeys(history.at(-1), own),
    '验证策略中的变更链重复，或与其验证节点不符：请重新获取策略',
    "the policy's validator-chain line is repeated or does not end with its validators: get the policy again");
  return { group, own, history };
}

/**
 * Separates a signed checkpoint from an attached line.
 * @param {string} note
 * @param {string} [name] the line's, by default that of the chain
 * @returns {[string, string]} the rest, and the line's text, which is empty if there is none
 */
export function cut(note, name = tag) {
  const marker = `\n— ${name} `, start = note.indexOf(marker), end = note.indexOf('\n', start + 1);
  if (start < 0 || end <= start + marker.length) return [note, ''];
  return [note.slice(0, start) + note.slice(end), note.slice(start + marker.length, end)];
}

/**
 * Reports whether a majority of the previous set signed set i. An invalid signature is an error.
 * @param {string} origin
 * @param {VoterSet[]} sets
 * @param {number} i
 * @returns {Promise<boolean>}
 */
async function signed(origin, sets, i) {
  const { size, signatures } = sets[i], { voters } = sets[i - 1];
  const message = bytes(tag, 0, origin, 0, await sha(...sets.slice(0, i + 1).map(s => s.body)));
  for (const [position, signature] of signatures) {
    need(await ed25519(voters[position].key, message, signature),
      `日志第 ${size} 条处的验证节点变更含有无效签名`, `the change of validators at log size ${size} has an invalid signature`);
  }
  return signatures.length >= majority(voters);
}

/**
 * Finds the last unbroken run of trusted sets.
 * @param {Policy} p one that follows changes
 * @param {VoterSet[]} sets the checkpoint's
 * @returns {Promise<{run: VoterSet[], hint?: Hint}>} hint says why the run ends before the chain does
 */
export async function trusted(p, sets) {
  const { own, history } = p.follows;
  need(sets.slice(0, history.length).every((s, i) => s.size === history[i].size && sameKeys(s, history[i])),
    '检查点的验证节点变更链与验证策略矛盾：系伪造，或属于另一个网络',
    "the checkpoint's validator chain contradicts the policy's: it is forged, or belongs to another network");
  if (sets.length < history.length) return { run: history };
  let from = 0, to = history.length;
  for (let i = to; i < sets.length; i++) {
    if (i > 0 && to === i && await signed(p.log.name, sets, i)) to++;
    else if (!history.length && sameKeys(sets[i], own)) [from, to] = [i, i + 1];
  }
  const run = sets.slice(from, to);
  if (to === sets.length) return { run };
  const hint = to ? {
    zh: `日志第 ${sets[to].size} 条处的验证节点变更未经原节点过半数签署`,
    en: `the change of validators at log size ${sets[to].size} is not signed by a majority of the previous voters`,
  } : { zh: '策略中的验证节点不在检查点的变更链中', en: "the policy's validators are not in the checkpoint's validator chain" };
  return { run, hint };
}

/**
 * Puts a set's log key and voters in place of the policy's. External witnesses stay.
 * @param {Policy} p one that follows changes
 * @param {VoterSet} set
 * @param {string} [origin] of the set's log
 * @returns {Promise<Policy>} p itself if it has these keys
 */
export async function withSet(p, set, origin = p.log.name) {
  if (origin === p.log.name && sameKeys(set, p.follows.own)) return p;
  const keyOf = async (name, kind, key) => ({ name, key, log: kind === 1, id: hex((await sha(name, '\n', kind, key)).subarray(0, 4)) });
  const names = new Map(p.names), of = set.voters.map(v => `validator ${v.name}`); // no name in a policy has a space
  for (const member of names.get(p.follows.group).of) names.delete(member);
  for (const [i, v] of set.voters.entries()) names.set(of[i], await keyOf(`${origin}/${v.name}`, 4, v.key));
  names.set(p.follows.group, { k: majority(of), of });
  return { log: await keyOf(origin, 1, set.logKey), names, quorum: p.quorum };
}

/**
 * Returns the policies by which a checkpoint may count, in the order in which to try them.
 * @param {Policy} p
 * @param {string} chain the checkpoint's, or empty
 * @param {bigint} size the checkpoint's
 * @returns {Promise<{policies: Policy[], hint?: Hint}>} hint says why p cannot follow the whole chain
 */
export async function candidates(p, chain, size) {
  if (!p.follows) {
    const hint = {
      zh: '验证节点已变更，而只有要求简单多数的策略才跟随变更',
      en: 'the validators have changed, and only a policy that asks for a simple majority of them follows changes',
    };
    return { policies: [p], hint: chain ? hint : undefined };
  }
  const { run, hint } = await trusted(p, chain ? decode(base64(chain)) : []), i = Math.max(run.findLastIndex(s => s.size <= size), 0);
  return { policies: run.length ? await Promise.all(run.slice(i, i + 2).map(set => withSet(p, set))) : [p], hint };
}
