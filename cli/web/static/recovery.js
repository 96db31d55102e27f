// Forced recoveries (docs/format.md, section 7): the links that lead from one log's validators to the next's.
import { Wrong, need, bytes, same, hex, sha, number, base64, ed25519 } from './bytes.js';
import { decode as decodeChain, comments, majority, trusted, withSet } from './chain.js';

/**
 * @typedef {import('./chain.js').Policy} Policy
 * @typedef {import('./chain.js').VoterSet} VoterSet
 * @typedef {{chain: VoterSet[], transaction: Uint8Array, applied: Uint8Array, signers: Uint8Array, attestations: Uint8Array}} Link
 * @typedef {{ended: VoterSet[][], leastKept: bigint}} Lineage the chain of each earlier log, and which recoveries to follow
 * @typedef {(raw: Uint8Array, genesis: Uint8Array) => Promise<Record<string, any>>} Opener verifies a transaction's signatures
 */

export const linksTag = 'carbonledger/recoveries/v1', signersTag = 'carbonledger/recovery-signers/v1';
const never = (1n << 64n) - 1n, attestationBytes = 112, roles = { ministry: 1, registry: 3, auditor: 7 };
const valid = ok => need(ok, '强制恢复的证明格式有误', 'the proof of a forced recovery is malformed');

/** @type {(b: Uint8Array) => Uint8Array[]} an empty list for malformed bytes */
function fields(b) {
  const all = [];
  let at = 0;
  while (at + 2 <= b.length) all.push(b.subarray(at + 2, at += 2 + (b[at] << 8 | b[at + 1])));
  return at === b.length ? all : [];
}

/** @type {(text: string) => Link[]} */
function decode(text) {
  const all = fields(base64(text)), links = [];
  valid(all.length % 5 === 0 && (all.length || !text));
  while (all.length) {
    const [chain, transaction, applied, signers, attestations] = all.splice(0, 5);
    valid(attestations.length % attestationBytes === 0);
    links.push({ chain: chain.length ? decodeChain(chain) : [], transaction, applied, signers, attestations });
  }
  return links;
}

/** @type {(current: string, recoveries: number) => string[]} the names of the earlier logs, oldest first */
function earlierOrigins(current, recoveries) {
  const suffix = `/${recoveries + 1}`, first = current.slice(0, -suffix.length);
  valid(!recoveries || current.endsWith(suffix));
  return Array.from({ length: recoveries }, (_, i) => i ? `${first}/${i + 1}` : first);
}

/** @type {(p: Policy, text: string) => Lineage} reads a policy's comments about recoveries */
export function lineage(p, text) {
  const damaged = ok => need(ok, '验证策略中有关强制恢复的行有误：请重新获取策略', "the policy's lines about recoveries are damaged: get the policy again");
  const [follow = '0', ...again] = comments(text, 'carbonledger/follow-recoveries/v1');
  damaged(!again.length && (follow === 'never' || /^[0-9]+$/.test(follow) && BigInt(follow) <= never));
  const lines = p.follows?.history.length ? comments(text, linksTag) : [], ended = decode(lines[0] ?? '').map(link => link.chain);
  damaged(lines.length <= 1 && earlierOrigins(p.log.name, ended.length).every((_, i) => ended[i].length));
  return { ended, leastKept: follow === 'never' ? never : BigInt(follow) };
}

/** @type {(p: Policy, origin: string, chain: VoterSet[]) => Promise<Policy>} */
const forLog = async (p, origin, chain) =>
  ({ ...await withSet(p, chain.at(-1), origin), follows: { group: p.follows.group, own: chain.at(-1), history: chain } });

/**
 * Returns the policy for a log of any date and, if a recovery has ended that log, how many entries it kept.
 * @type {(p: Policy, origin: string) => Promise<{policy: Policy, kept?: bigint}>}
 */
export async function forEvidence(p, origin) {
  const { ended } = p.lineage, i = earlierOrigins(p.log.name, ended.length).indexOf(origin);
  if (i < 0) return { policy: p };
  return { policy: await forLog(p, origin, ended[i]), kept: (ended[i + 1] ?? p.follows.history)[0].size - 1n };
}

/** @type {(link: Link, origin: string, set: VoterSet, kept: bigint) => Promise<void>} */
async function checkAttestations({ signers, attestations }, origin, { voters }, kept) {
  const unheard = new Set(voters.map(v => hex(v.key))), covers = [], hash = await sha(signers);
  for (let at = 0; at < attestations.length; at += attestationBytes) {
    const a = attestations.subarray(at, at + attestationBytes), key = a.subarray(0, 32), sizes = a.subarray(32, 48);
    if (unheard.delete(hex(key)) && await ed25519(key, bytes(signersTag, 0, origin, 0, sizes, hash), a.subarray(48))) {
      covers.push(number(sizes) <= kept && kept <= number(sizes.subarray(8)));
    }
  }
  need(covers.length >= majority(voters) && covers.includes(true), '原验证节点未证明签署人的密钥在保留位置有效',
    "the former voters have not attested its signers' keys for the kept size");
}

/** @type {(party: Uint8Array, role: number, signed: Uint8Array[]) => boolean} whether enough persons of a party with a role signed */
function agrees(party, role, signed) {
  const [head, ...keys] = fields(party);
  const persons = right => keys.filter(k => k[1] & right && signed.some(s => same(s, k.subarray(2)))).map(k => k[0]);
  return head?.length === 2 && head[0] === role && persons(1).some(first => new Set([first, ...persons(2)]).size >= head[1]);
}

/** @type {(link: Link, p: Policy, open: Opener) => Promise<Record<string, any>>} returns the Refound that ended the policy's log */
async function verifyLink(link, p, open) {
  const last = link.chain.at(-1), [genesis, ...parties] = fields(link.signers);
  need(last && (await trusted(p, link.chain)).run.at(-1) === last, '它不是从受信任的验证节点延续而来', 'it does not continue from the trusted validators');
  valid(genesis?.length === 32);
  const { id, body, signatures } = await open(link.transaction, genesis);
  const refound = body.operations[0]?.refound, voter = refound?.validators.find(v => v.voter);
  valid(voter && body.operations.length === 1 && refound.kept.log_size >= last.size);
  await checkAttestations(link, p.log.name, last, refound.kept.log_size);
  const signed = signatures.filter(s => [1, 2].includes(s.key.scheme)).map(s => bytes(s.key.scheme, s.key.key));
  need(Object.values(roles).every(role => parties.some(party => agrees(party, role, signed))),
    '生态环境部、注册登记机构或审计方的签署人数不足', 'too few persons of the ministry, the registry or an auditor signed it');
  need(await ed25519(voter.node_key, bytes('carbonledger/applied/v1\0', id), link.applied),
    '方案已签署，但未证明已执行', 'it was signed, but is not proven to have been applied');
  return refound;
}

/**
 * Follows a checkpoint's links to its log.
 * @param {Policy} p of an earlier log
 * @param {string} origin the checkpoint's
 * @param {string} text its links
 * @param {Opener} open
 * @returns {Promise<{policy: Policy, recoveries: Array<Record<string, any>>}>} recoveries has each Refound that it followed
 */
export async function follow(p, origin, text, open) {
  const recoveries = [], { leastKept = never } = p.lineage ?? {};
  try {
    const links = decode(text), origins = earlierOrigins(origin, links.length), first = origins.indexOf(p.log.name);
    need(first >= 0, '没有通向该日志的强制恢复证明', 'no proof of a forced recovery leads there');
    need(p.follows && leastKept < never, '该策略不跟随强制恢复', 'the policy follows no forced recovery');
    for (let i = first; i < links.length; i++) {
      const r = await verifyLink(links[i], p, open);
      valid(r.log_origin === (origins[i + 1] ?? origin));
      need(r.kept.log_size >= leastKept, '该策略已知签署人的密钥此后有变更', "the policy knows that its signers' keys have changed since");
      const voters = r.validators.filter(v => v.voter).map(v => ({ name: v.name, key: v.cosign_key }));
      p = await forLog(p, r.log_origin, [{ size: r.kept.log_size + 1n, logKey: r.log_key, voters }]);
      recoveries.push(r);
    }
    return { policy: p, recoveries };
  } catch (e) {
    if (!(e instanceof Wrong)) throw e;
    throw new Wrong(`检查点属于另一份日志：${origin}（${e.zh}）。如认可强制恢复，请从可信来源获取现行策略`,
      `the checkpoint belongs to another log: ${origin} (${e.en}). If you accept a forced recovery, get the current policy from a source that you trust`);
  }
}
