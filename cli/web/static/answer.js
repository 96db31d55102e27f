// The sentence in which the Verify page answers. Everything in it is proven, except the names of accounts.
import { read } from './verify.js';

/** @typedef {Array<string | {account: string}>} Sentence */
/** @typedef {Record<string, any>} Message a decoded message */

const zh = document.documentElement.lang.startsWith('zh');
/** @type {<T>(chinese: T, english: T) => T} */
export const t = (chinese, english) => zh ? chinese : english;

/** @type {(texts: TemplateStringsArray, ...values: any[]) => Sentence} */
export const say = (texts, ...values) => texts.flatMap((text, i) => [text].concat(values[i] ?? []));
/** @param {string} id */
export const account = id => ({ account: id });
/** @param {bigint} n */
export const tonnes = n => n.toLocaleString('en') + t('吨', ' t');
/** @param {number | bigint} d such as 20240131 */
export const day = d => String(d).replace(/(\d{4})(\d\d)(\d\d)/, '$1-$2-$3');

const operationNames = new Map(Object.entries(JSON.parse(document.getElementById('check').dataset.operations))
  .map(([operation, name]) => [operation.toLowerCase(), name])).set('unknown', t('较新版本的业务', 'an operation of a later release'));

/** @type {(operation: Message) => [string, Message]} */
const member = operation => Object.entries(operation).find(([, value]) => value !== null) ?? ['unknown', {}];

/**
 * Returns the operations of a record or an extract, with what an approval carried out in place of that approval.
 * @param {Message} entry
 * @param {Message} body
 * @returns {Message[]}
 */
function effective(entry, body) {
  if (!entry.carried_out) return entry.operations.filter(o => !o.carries_out).map(o => o.operation);
  return body.operations.flatMap((operation, i) => {
    const carried = entry.carried_out.find(c => Number(c.operation) === i);
    return carried ? read('Body', carried.body, true).operations.flatMap(o => o.prepare?.operations ?? [o]) : [operation];
  });
}

/** @param {Message[]} operations */
function named(operations) {
  const most = 3, kinds = [...new Set(operations.map(o => member(o)[0]))];
  const names = kinds.slice(0, most).map(kind => `“${operationNames.get(kind.replaceAll('_', '')) ?? kind}”`);
  return (names.join(t('', ', ')) || t('一项业务', 'an action')) + (kinds.length > most ? t('等业务', ' and more') : '');
}

/** @type {(operations: Message[], sender: string) => Sentence} */
function concerning(operations, sender) {
  const ids = new Set(operations.map(member).flatMap(([, o]) => [o.applicant, o.entity, o.party, o.from, o.to])
    .filter(id => typeof id === 'string' && id && id !== sender));
  if (ids.size > 1) return [t(`，涉及${ids.size}个账户`, `, concerning ${ids.size} accounts`)];
  return [...ids].flatMap(id => [t('，涉及', ', concerning '), account(id)]);
}

/**
 * Words decisions that differ only in vintage and tonnes, and returns null for anything else.
 * @type {(operations: Message[], date: string) => Sentence | null}
 */
function decision(operations, date) {
  const all = operations.map(o => o.decide_application), [d] = all;
  if (!d || !all.every(o => o && ['applicant', 'beneficiary', 'kind', 'year', 'approved'].every(field => o[field] === d[field]))) return null;
  const sum = tonnes(all.reduce((n, o) => n + o.tonnes, 0n)), who = account(d.applicant), other = account(d.beneficiary);
  const what = [ // by ApplicationKind
    null,
    t(`为${d.year}年度清缴${sum}配额`, `surrender ${sum} for ${d.year}`),
    t(say`代${other}为${d.year}年度清缴${sum}配额`, say`surrender ${sum} for ${d.year} on behalf of ${other}`),
    t(`自愿注销${sum}配额`, `cancel ${sum} voluntarily`),
    t(`结转${sum}配额`, `carry over ${sum}`),
    t(`为${d.year}年度使用${sum}CCER抵销`, `offset ${sum} with CCER for ${d.year}`),
  ][d.kind];
  return what ? t(say`${who}${what}的申请已于${date}${d.approved ? '获得批准' : '被退回，未获批准'}`,
    say`the application of ${who} to ${what} was ${d.approved ? 'approved' : 'REFUSED'} on ${date}`) : null;
}

/**
 * Says what a verified record or extract proves.
 * @type {(entry: Message, body: Message) => Sentence}
 */
export function outcome(entry, body) {
  const r = entry.receipt;
  if (!r) return [t('该记录已载入日志', 'the record is in the log')];
  const date = new Date(Number(r.time) + 8 * 3600e3).toISOString().slice(0, 10), who = account(r.party);
  const done = effective(entry, body), waits = done.length > 0 && done.every(o => o.prepare || o.approve);
  const operations = waits ? done.flatMap(o => o.prepare?.operations ?? []) : done;
  const what = named(operations), whom = concerning(operations, r.party);
  if (r.reason) return t(say`账本于${date}拒绝了${who}提交的${what}，该业务未生效`, say`on ${date} the ledger REJECTED ${what} from ${who}`);
  if (waits) {
    return t(say`${who}于${date}签署了${what}${whom}，当时尚待复核，未生效`,
      say`on ${date} ${who} signed ${what}${whom}, which still needed approval and was NOT YET in effect`);
  }
  return decision(done, date) ?? t(say`账本于${date}登记了${who}提交的${what}${whom}`, say`on ${date} the ledger accepted ${what} from ${who}${whom}`);
}

/**
 * Reports whether a valid record proves a rejection, a refusal or an unfinished approval, which must not look like a success.
 * @type {(entry: Message, body: Message) => boolean}
 */
export const tookNoEffect = (entry, body) => Boolean(entry.receipt && (entry.receipt.reason ||
  effective(entry, body).some(o => o.prepare || o.approve || o.decide_application && !o.decide_application.approved)));

/**
 * Loads all names before any file is chosen, so that no request depends on a file. Without them, a sentence has IDs alone.
 * @type {Promise<Map<string, string>>}
 */
export const directory = fetch(new URL('../verify/names.json', import.meta.url), { signal: AbortSignal.timeout(10_000) })
  .then(answer => answer.json()).then(names => new Map(Object.entries(names))).catch(() => new Map());

/**
 * Renders a sentence. Each name is set apart and marked as unproven, beside the ID that is proven.
 * @type {(sentence: Sentence, names: Map<string, string>) => HTMLElement[]}
 */
export function render(sentence, names) {
  const element = (tag, className, textContent) => Object.assign(document.createElement(tag), { className, textContent });
  const line = element('strong', 'answer', '');
  line.append(...sentence.flatMap(part => {
    if (typeof part !== 'object') return [String(part)];
    const id = t(`账户${part.account}`, `account ${part.account}`);
    return names.has(part.account) ? [element('bdi', 'unproven', names.get(part.account) + '*'), t(`（${id}）`, ` (${id})`)] : [id];
  }));
  return line.querySelector('.unproven') ? [line, element('p', 'tools', t('* 名称取自本站当前的账户名录，未经核验；文件证明的是账户标识。',
    "* The name is from this site's current list of accounts, and is not verified. The file proves the account ID."))] : [line];
}
