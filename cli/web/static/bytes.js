// Bytes, hashes, Ed25519 and errors, for the modules of the verifier.

/** Why something does not hold, in both languages. */
export class Wrong extends Error {
  constructor(zh, en) { super(en); this.zh = zh; this.en = en; }
}
/** Bytes that break a rule of the format. */
export class Malformed extends Wrong {}
/** Genuine evidence that only a later release can read. */
export class Later extends Wrong {}
/** Genuine evidence of an entry that a forced recovery did not keep. */
export class Void extends Wrong {}
export const need = (ok, zh, en) => { if (!ok) throw new Wrong(zh, en); };

export const text = new TextEncoder();
const read = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
export const bytes = (...parts) => {
  const all = parts.map(p => typeof p === 'string' ? text.encode(p) : typeof p === 'number' ? Uint8Array.of(p) : p);
  const out = new Uint8Array(all.reduce((n, p) => n + p.length, 0));
  let at = 0;
  for (const p of all) { out.set(p, at); at += p.length; }
  return out;
};
export const same = (a, b) => a.length === b.length && a.every((x, i) => x === b[i]);
export const compare = (a, b) => {
  for (let i = 0; i < Math.min(a.length, b.length); i++) if (a[i] !== b[i]) return a[i] - b[i];
  return a.length - b.length;
};
export const hex = b => Array.from(b, x => x.toString(16).padStart(2, '0')).join('');
export const unhex = s => Uint8Array.from(s.match(/../g) ?? [], x => parseInt(x, 16));
export const sha = async (...parts) => new Uint8Array(await crypto.subtle.digest('SHA-256', bytes(...parts)));
export const eight = n => { const b = new Uint8Array(8); new DataView(b.buffer).setBigUint64(0, BigInt(n)); return b; };
export const number = b => new DataView(b.buffer, b.byteOffset, 8).getBigUint64(0);

export const base64 = (s, exact = true) => {
  let b;
  try { b = Uint8Array.from(atob(s), c => c.charCodeAt(0)); } catch { b = null; }
  need(b && s.length % 4 === 0 && !/\s/.test(s) && (!exact || btoa(Array.from(b, x => String.fromCharCode(x)).join('')) === s), 'base64 编码有误', 'invalid or non-canonical base64');
  return b;
};
export const utf8 = b => { try { return read.decode(b); } catch { throw new Wrong('不是 UTF-8 文本', 'the text is not valid UTF-8'); } };

// Whatever the browser's own Ed25519 takes, ZIP-215 takes too.
export async function ed25519(key, message, signature) {
  try {
    const k = await crypto.subtle.importKey('raw', key, 'Ed25519', false, ['verify']);
    return await crypto.subtle.verify('Ed25519', k, signature, message);
  } catch (e) {
    need(e.name !== 'NotSupportedError' && crypto.subtle, '此浏览器不支持 Ed25519 签名，请更新浏览器', 'this browser does not support Ed25519: update it');
    return false;
  }
}
