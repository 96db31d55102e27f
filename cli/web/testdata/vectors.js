// Lets the verifier of the site judge the test vectors, and tells on which it is wrong. What belongs to
// whole logs (roots, tiles, blocks) is put together here from what the verifier knows of a record and a tree.
async (files) => {
  const v = await import('/static/verify.js'), { unhex, hex } = v, text = new TextEncoder();
  v.learn(await (await fetch('/static/schema.json')).json());
  const wrong = [], count = { taken: 0, refused: 0 };
  const outcome = async f => {
    try { return await f(); } catch (e) {
      if (!(e instanceof v.Wrong)) wrong.push(`threw ${e.stack}`);
      return undefined;
    }
  };
  const takes = async (what, f) => { count.taken++; if (!await outcome(f)) wrong.push(`refused: ${what}`); };
  const refuses = async (what, all, f) => {
    for (const one of all) { count.refused++; if (await outcome(() => f(one)) !== undefined) wrong.push(`taken: ${what} ${one.name ?? ''}`); }
  };

  const m = files['signed-messages.json'], own = unhex(m.genesis_hash);
  for (const t of [...m.transactions, ...m.sm2_transactions]) await takes(t.name, async () => hex((await v.transaction(unhex(t.transaction), own)).id) === t.id);
  const keys = Object.fromEntries(m.keys.map(k => [k.name, { scheme: k.scheme === 'sm2' ? 2 : 1, key: unhex(k.public) }]));
  const join = (...parts) => Uint8Array.from(parts.flatMap(p => typeof p === 'string' ? [...text.encode(p)] : [...p]));
  const big = n => { const b = new Uint8Array(8); new DataView(b.buffer).setBigUint64(0, BigInt(n)); return b; };
  const signed = (what, who, message, signature) => takes(what, async () => { await v.holds(keys[who], message, unhex(signature)); return true; });
  const tag = what => join(`carbonledger/${what}/v1\0`, own);
  for (const o of m.orders) await signed('order', o.signer, join(tag('order'), unhex(o.body)), o.signature);
  for (const p of m.key_proofs) await signed('key proof', p.key, join(tag('key'), p.party), p.proof);
  for (const a of m.attestations) await signed('attestation', a.signer, unhex(a.message), a.signature);
  for (const k of m.versions) await signed('version', k.signer, join(tag('version'), big(k.version).slice(4)), k.signature);
  for (const r of m.reads) await signed('read', r.signer, unhex(r.message), r.signature);
  await refuses('transaction', m.refused, t => v.transaction(unhex(t.transaction), own));

  const r = files['records.json'], genesis = unhex(r.genesis_hash);
  for (const [i, e] of r.entries.entries()) {
    await takes(e.name, async () => {
      const { entry } = await v.record(unhex(e.entry), BigInt(i), genesis), got = entry.receipt;
      return entry.height === BigInt(e.height) && (got ? got.position === e.position && hex(got.id) === e.id && got.reason === e.number : !e.id);
    });
  }
  await refuses('record', r.refused.records, x => v.record(unhex(x.entry), BigInt(x.index), genesis));

  // Blocks, and how records join to them: docs/format.md, sections 4 and 5.
  const raws = r.entries.map(e => unhex(e.entry)), decoded = raws.map(raw => v.decode('OutcomeRecord', raw));
  const length = n => { const out = []; for (; n > 127; n >>= 7) out.push(n & 127 | 128); return [...out, n]; };
  const part = (raw, want) => {
    for (let at = 0; at < raw.length;) {
      const read = () => { let n = 0, shift = 1; for (;; shift *= 128) { const c = raw[at++]; n += (c & 127) * shift; if (c < 128) return n; } };
      const tag = read(), n = read();
      if ((tag & 7) === 2) { if (tag >> 3 === want) return raw.subarray(at, at + n); at += n; }
    }
    return [];
  };
  for (const b of r.blocks) {
    await takes(`block ${b.height}`, async () => {
      const own = decoded.map((e, i) => [e, raws[i]]).filter(([e]) => e.height === BigInt(b.height));
      return hex(join(part(own[0][1], 3), ...own.filter(([e]) => e.transaction.length).map(([e]) => [0x2a, ...length(e.transaction.length), ...e.transaction]))) === b.block;
    });
  }
  const joins = async all => {
    const need = ok => { if (!ok) throw new v.Wrong('', 'records that make no block'); };
    const hashes = [], used = new Set();
    let last = null, clock = null, network = null, missing = 0;
    for (const [i, raw] of all.entries()) {
      const { entry: e, body } = await v.record(raw, BigInt(i), genesis), { head, receipt: got } = e;
      if (!last || e.height !== last.height) {
        need((!last || e.height === last.height + 1n && head) && missing === 0);
        missing = e.records;
        hashes.push(hex(e.previous_hash));
        if (head) {
          need(hex(head.applied_hash) === hashes[Number(head.applied_height) + 1]);
          if (clock !== null && !network[1]) { const by = head.stamp < clock + 600000n ? head.stamp : clock + 600000n; clock = by > clock ? by : clock; }
        }
      } else {
        need(got && last.receipt && got.position === last.receipt.position + 1 && hex(e.previous_hash) === hex(last.previous_hash));
      }
      if (got) {
        network ??= [body.chain_id, got.script_clock];
        const unique = `${got.party} ${got.reference}`;
        need(body.chain_id === network[0] && got.script_clock === network[1] && !used.has(unique));
        need(clock === null || (network[1] ? got.time >= clock : got.time === clock));
        need(network[1] || got.reason === 24 || !(body.expiry !== 0n && body.expiry < got.time));
        clock = got.time;
        used.add(unique);
      }
      last = e;
      missing -= got ? 1 : 0;
      need(missing >= 0);
    }
    need(missing === 0);
    return true;
  };
  await takes("the log's records", () => joins(raws));
  await refuses('block', r.refused.blocks, b => {
    const height = v.decode('OutcomeRecord', unhex(b.entries[0])).height;
    return joins([...raws.slice(0, decoded.findIndex(e => e.height === height)), ...b.entries.map(unhex)]);
  });

  const l = files['log.json'], policy = await v.policy(l.policy), c = l.checkpoint;
  const receipt = async file => { const at = await v.included(text.encode(file), policy); v.shape(at.raw, at.index); return at; };
  const leads = async i => {
    const root = await v.lead(BigInt(i.index), BigInt(i.size), unhex(i.leaf_hash), i.path.map(unhex));
    if (!root || hex(root) !== i.root) throw new v.Wrong('', 'no inclusion');
    return true;
  };
  await takes('checkpoint', async () => { const got = await v.checkpoint(text.encode(c.note), policy); return got.size === BigInt(c.size) && hex(got.root) === c.root; });
  for (const p of l.policies) await takes(`policy ${p.name}`, async () => (await outcome(async () => v.checkpoint(text.encode(p.note), await v.policy(p.policy))) !== undefined) === p.counts);
  for (const x of l.receipts) await takes('receipt', async () => { const at = await receipt(x.file); return at.index === BigInt(x.index) && hex(at.raw) === x.record; });
  for (const i of [...l.inclusion, ...l.counted.inclusion]) await takes('inclusion', () => leads(i));
  const grows = async i => {
    if (!await v.consistent(BigInt(i.old), BigInt(i.size), i.path.map(unhex), unhex(i.old_root), unhex(i.root))) throw new v.Wrong('', 'no consistency');
    return true;
  };
  const sha = async (...parts) => new Uint8Array(await crypto.subtle.digest('SHA-256', join(...parts)));
  const tree = leaf => {
    const known = new Map(), node = (height, index) => {
      const key = `${height}/${index}`;
      if (!known.has(key)) known.set(key, height ? Promise.all([node(height - 1, 2 * index), node(height - 1, 2 * index + 1)]).then(two => sha([1], ...two)) : leaf(index));
      return known.get(key);
    };
    return node;
  };
  const entries = l.entries.map(e => unhex(e.entry)), two = n => [n >> 8, n & 255];
  const logs = [
    [l, tree(i => sha([0], entries[i])), i => entries[i]],
    [l.counted, tree(i => sha([0], `entry ${i}`)), i => text.encode(`entry ${i}`)],
  ];
  for (const e of l.entries) await takes('leaf', async () => hex(await sha([0], unhex(e.entry))) === e.leaf_hash);
  for (const [of, node, entry] of logs) {
    for (const x of of.roots) await takes(`root of ${x.size}`, async () => hex(await v.span(node, 0, x.size)) === x.root);
    for (const i of of.consistency) {
      await takes('consistency', () => grows(i));
      await takes('the same proof', async () => (await v.growth(node, i.old, i.size)).map(hex).join() === i.path.join());
    }
    for (const t of of.tiles) {
      await takes(t.path, async () => {
        const words = t.path.split('/'), first = 256 * parseInt(words[2], 10), width = words.length === 4 ? Number(words[3]) : 256;
        const content = join(...await Promise.all(Array.from({ length: width }, (_, i) => words[1] === 'entries' ? join(two(entry(first + i).length), entry(first + i)) : node(8 * Number(words[1]), first + i))));
        return t.content ? hex(content) === t.content : hex(await sha(content)) === t.sha256;
      });
    }
  }
  await refuses('consistency', l.refused.consistency, grows);
  await refuses('note', l.refused.notes, n => v.checkpoint(text.encode(n.text), policy));
  await refuses('checkpoint', l.refused.checkpoint_texts, n => v.checkpoint(text.encode(n.text + c.note.slice(c.text.length)), policy));
  await refuses('policy', l.refused.policies, p => v.policy(p.text));
  await refuses('receipt', l.refused.receipts, x => receipt(x.text));
  await refuses('inclusion', l.refused.inclusion, leads);

  const s = files['state.json'], by = await v.policy(s.policy), root = unhex(s.root);
  for (const p of s.proofs) await takes(`proof ${p.name}`, async () => hex(await v.proven(root, unhex(p.proof), unhex(p.key)) ?? []) === (p.value ?? ''));
  for (const f of s.files) await takes(`file ${f.name}`, async () => { const got = await v.stateFile(text.encode(f.file), by); return hex(got.key) === f.key && hex(got.value ?? []) === (f.value ?? '') && got.root.height === BigInt(f.height); });
  for (const x of s.statements) await takes(`statement ${x.name}`, async () => (await v.statement(text.encode(x.file), by)).before === BigInt(x.before));
  await refuses('proof', s.refused.proofs, p => v.proven('value' in p ? unhex(p.value) : root, unhex(p.proof), unhex(p.key)));
  await refuses('file', s.refused.files, f => v.stateFile(text.encode(f.text), by));
  await refuses('statement', s.refused.statements, x => v.statement(text.encode(x.file), by));

  const changes = files['validators.json'], verifiers = { checkpoint: v.checkpoint, receipt: v.included, statement: v.statement };
  const verify = async x => verifiers[x.kind](text.encode(x.file), await v.policy(changes.policies[x.policy]));
  for (const x of changes.accepted) await takes(`${x.name} (${x.policy})`, () => verify(x));
  await refuses('validators', changes.refused, verify);

  const recoveries = files['recoveries.json'], kinds = { ...verifiers, 'state proof': v.stateFile };
  for (const x of recoveries.cases) {
    const verdict = await v.policy(recoveries.policies[x.policy]).then(p => kinds[x.kind](text.encode(x.file), p)).then(() => 'valid',
      e => e instanceof v.Void ? 'void' : !(e instanceof v.Wrong) ? e.stack : x.verdict === 'consent' && /If you accept/.test(e.en) ? 'consent' : 'invalid');
    count[x.verdict === 'valid' ? 'taken' : 'refused']++;
    if (verdict !== x.verdict) wrong.push(`${x.name} (${x.policy}): ${verdict}`);
  }
  return { wrong, taken: count.taken, refused: count.refused };
}
