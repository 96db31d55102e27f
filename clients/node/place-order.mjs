// Signs a listed order and submits it, with Node.js 26 and no dependencies. docs/format.md defines every byte.
import { Buffer } from 'node:buffer';
import { createHash, createHmac, createPrivateKey, sign } from 'node:crypto';
import { readFileSync } from 'node:fs';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';

const USAGE = 'usage: node place-order.mjs GENESIS KEY PARTY REFERENCE YYYYMMDD INSTRUMENT buy|sell FEN TONNES URL...';
const ED25519_PKCS8_PREFIX = '302e020100300506032b657004220420';
const RETRY_REASONS = [259, 264]; // LEDGER_TIME_BEHIND, BLOCK_FULL
const ATTEMPTS = 30;

/** @typedef {{ reason: number, subject: string, height: string, orders: { number: string }[] }} Receipt */

/** @param {(string | Uint8Array)[]} parts */
const join = (...parts) => Buffer.concat(parts.map(part => Buffer.from(part)));

/** @param {number | bigint} value */
function varint(value) {
  const bytes = [];
  let rest = BigInt.asUintN(64, BigInt(value));
  for (; rest > 127n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128);
  return Buffer.from([...bytes, Number(rest)]);
}

/**
 * Encodes an integer field. The canonical encoding leaves out zero, and has the fields in ascending order.
 * @param {number} field
 * @param {number | bigint} value
 */
const integer = (field, value) => (value ? join(varint(field << 3), varint(value)) : join());

/**
 * Encodes a message field, or a text or bytes field that is not empty.
 * @param {number} field
 * @param {(string | Uint8Array)[]} parts
 */
function delimited(field, ...parts) {
  const content = join(...parts);
  return join(varint((field << 3) | 2), varint(content.length), content);
}

/**
 * Returns a signed transaction. The same arguments give the same bytes.
 * @param {string} genesisFile
 * @param {string} keyFile
 * @param {string} party
 * @param {string} reference
 * @param {Uint8Array} operation
 */
function signTransaction(genesisFile, keyFile, party, reference, operation) {
  const genesis = readFileSync(genesisFile);
  const chain = /^chain_id\s*=\s*["']([^"']+)/m.exec(genesis.toString());
  if (!chain) throw new Error(`${genesisFile} has no chain_id: give the network's genesis.toml`);
  const key = /public: ed25519:([0-9a-f]{64})\s+protected: no\s+([0-9a-f]{64})/.exec(readFileSync(keyFile, 'utf8'));
  if (!key) throw new Error(`${keyFile} is not an unencrypted Ed25519 key: give a practice network's key file`);

  const network = createHash('sha256').update(genesis).digest();
  const hmac = createHmac('sha256', Buffer.from(key[2], 'hex'));
  const salt = hmac.update(join('carbonledger/salt/v1\0', network, party, '\0', reference)).digest().subarray(0, 16);
  const body = join(
    delimited(1, chain[1]), delimited(2, party), delimited(3, reference), delimited(5, operation), delimited(6, salt));
  const secret = createPrivateKey({ key: Buffer.from(ED25519_PKCS8_PREFIX + key[2], 'hex'), format: 'der', type: 'pkcs8' });
  const signature = sign(null, join('carbonledger/tx/v1\0', network, body), secret);
  const publicKey = join(integer(1, 1), delimited(2, Buffer.from(key[1], 'hex')));
  return join(delimited(1, body), delimited(2, delimited(1, publicKey), delimited(2, signature)));
}

/**
 * Sends the same bytes to one validator after another. Returns nothing if the outcome stays unknown.
 * @param {Buffer} transaction
 * @param {string[]} urls
 * @returns {Promise<Receipt | undefined>}
 */
async function submit(transaction, urls) {
  const body = JSON.stringify({ transactions: [transaction.toString('base64')] });
  const headers = { 'Content-Type': 'application/json' };
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    if (attempt >= urls.length) await sleep(1000);
    const url = new URL(`${urls[attempt % urls.length].replace(/\/$/, '')}/carbonledger.api.v1.Ledger/Submit`);
    let response, text;
    try {
      response = await fetch(url, { method: 'POST', headers, body, signal: AbortSignal.timeout(10_000) });
      text = await response.text();
    } catch (error) {
      console.error(`${url.host}: ${(error instanceof Error && error.cause) || error}`);
      continue;
    }
    if (response.ok) {
      const [receipt] = JSON.parse(text).receipts;
      if (!RETRY_REASONS.includes(receipt.reason)) return receipt;
    } else if (response.status !== 429 && response.status < 500) {
      throw new Error(`the request was refused: ${text}`);
    }
    console.error(`${url.host}: ${text}`);
  }
}

/**
 * Returns the exit code.
 * @param {string[]} args
 */
async function main([genesis, key, party, reference, day, instrument, sideName, fen, tonnes, ...urls]) {
  const side = ['buy', 'sell'].indexOf(sideName) + 1;
  if (!urls.length || !side || ![day, fen, tonnes].every(text => /^\d{1,18}$/.test(text))) throw new Error(USAGE);
  const placeOrder = delimited(64, delimited(1, reference), integer(2, BigInt(day)), delimited(3, instrument),
    integer(4, side), integer(5, BigInt(fen)), integer(6, BigInt(tonnes)));
  const receipt = await submit(signTransaction(genesis, key, party, reference, placeOrder), urls);
  if (!receipt) {
    console.error('the outcome is unknown: run the same command again');
    return 3;
  }
  if (receipt.reason) {
    console.log(`rejected for reason ${receipt.reason}: ${receipt.subject}`);
    return 1;
  }
  console.log(`accepted at height ${receipt.height} as order ${receipt.orders[0].number}`);
  return 0;
}

process.exitCode = await main(process.argv.slice(2)).catch(error => {
  console.error(error.message);
  return 2;
});
