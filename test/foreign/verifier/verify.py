#!/usr/bin/env python3
"""Verify a log in its static form, or a receipt, from docs/format.md alone: (4) is
its section 4. Python's standard library only. What section 11 lists is checked but
for the size of blocks, and other copies. Ed25519
is verified without the cofactor, which agrees with ZIP-215 on all that is honest.
A log that a refounding crosses needs the genesis document itself, not only its hash."""
import argparse, base64, hashlib, os, re, sys
import chain, ed25519, recovery, sm2
from wire import ENUMS, decode, is_later, need, shows, unbase64
from wire import read as read_message

def sha(b): return hashlib.sha256(b).digest()
def get(path):
    with open(path, "rb") as f:
        return f.read()

count = {"transactions": 0, "Ed25519": 0, "SM2": 0}

def visible(b):
    return 1 <= len(b) <= 32 and all(0x21 <= c <= 0x7e for c in b)

def holds(key, message, sig):
    if key["scheme"] not in ENUMS["KeyScheme"]:  # only the lenient decoder lets it pass
        return
    need(len(sig) == 64 and len(key["key"]) == (32 if key["scheme"] == 1 else 33), "a signature of no scheme")
    count["Ed25519" if key["scheme"] == 1 else "SM2"] += 1
    need((ed25519 if key["scheme"] == 1 else sm2).verify(key["key"], message, sig), "a signature does not hold")

def operation(tag, party, o, later, prepared=False):  # the table of (2)
    members = [(name, value) for name, value in o.items() if value is not None]
    if later and not members:
        return
    need(len(members) == 1, "an operation without its one member")
    name, o = members[0]
    if name in ("open_account", "add_key", "recover_keys"):
        who = {"open_account": o.get("id"), "recover_keys": o.get("party")}.get(name, party)
        for k in o["keys"] if name != "add_key" else [o["key"]]:
            holds(k["key"], tag(b"key") + who, k["proof"])
    elif name == "register_order":
        signed = o["order"]
        need(later or len(signed["cosignatures"]) <= 15, "an order with too many signatures")
        for s in [signed["signature"], *signed["cosignatures"]]:
            holds(s["key"], tag(b"order") + signed["body"], s["signature"])
        body = read_message("OrderBody", signed["body"], later, texts=True)
        need(later or body["side"] in (1, 2) and body["kind"] in (10, 20, 21) and visible(body["reference"]), "an order without form")
    elif name in ("place_order", "take_orders", "take_best", "offer_block", "accept_block", "bid", "sealed_bid"):
        sided = name in ("accept_block", "bid", "sealed_bid") or o["side"]
        need(later or visible(o["reference"]) and sided and not (name == "offer_block" and o["to"] and o["answers"]), "a malformed direct order")
    elif name == "prepare":
        need(not prepared, "a prepared operation that prepares")
        for one in o["operations"]:
            operation(tag, party, one, later, True)
    need(name not in ("approve", "withdraw_prepared") or len(o["prepared"]) == 32, "an id that is none")
    need(name != "bring_forward_page" or o["page"], "a page without bytes")

def transaction(raw, genesis, later=False):
    def tag(what): return b"carbonledger/" + what + b"/v1\0" + genesis
    need(later or len(raw) <= 60000, "a transaction of more than 60,000 bytes")
    t = read_message("Transaction", raw, later)
    body = read_message("Body", t["body"], later, texts=True)
    keys = {(s["key"]["scheme"], s["key"]["key"]) for s in t["signatures"]}
    need(keys and len(keys) == len(t["signatures"]), "no signature, or two by one key")
    need(later or 1 <= len(body["operations"]) <= 2000 and visible(body["reference"]) and len(body["salt"]) == 16, "a transaction without form")
    for s in t["signatures"]:
        holds(s["key"], tag(b"tx") + t["body"], s["signature"])
    for o in body["operations"]:
        operation(tag, body["party"], o, later)
    count["transactions"] += 1
    return sha(tag(b"tx") + t["body"]), body

def shape(raw, index, later=False):  # (4), what needs no genesis document
    need(len(raw) <= 65535, "an entry of more than 65,535 bytes")
    e = read_message("OutcomeRecord", raw, later)
    height, head, root, r = e["height"], e["head"], e["state_root"], e["receipt"]
    if later:
        need(r is None or (r["index"], r["height"], len(r["id"])) == (index, height, 32), "the receipt is of another place")
        need(root is None or root["height"] == height - 1 and len(root["root"]) == 32, "a state root of another place")
        return e
    need(len(e["previous_hash"]) == 32 and bool(e["transaction"]) == (r is not None), "an entry without form")
    need((height == 0) == (index == 0) and (index or len(raw) == 34), "the founding in another place, or with more in it")
    need(head is None or head["applied_height"] < height and len(head["applied_hash"]) == 32 and shows(head["proposer"]), "a head without form")
    need(head is not None or r is not None or not index, f"what was proposed for height {height} is no block")
    need(root is None or 0 < root["height"] == height - 1 and len(root["root"]) == 32 and (r is None or head is not None), "a state root of another place")
    if r is not None:
        need(r["index"] == index and r["height"] == height and (r["position"] == 0) == (head is not None), "the receipt is of another place")
        need(not r["first_id"] and len(r["id"]) == 32 and shows(r["subject"], 403), "a receipt without form")
        need(not r["work"] and not r["stored"] and not r["orders"], "a receipt with work or orders, which the log does not have")
        need(r["reason"] not in (*range(1, 9), 10, 11, 20, 23, 25, 28, 29, 259, 264), f"a record with reason {r['reason']}")
        need(r["reason"] or not any(r[n] for n in ("operation", "subject", "have", "want")), "accepted, but refused")
    need(r or not e["carried_out"], "carried out by no transaction")
    work = e["work"]
    need(work is None or r is None and head is not None and not head["refounding"] and work["steps"], "due work in another place")
    need((e["records"] > 0) == (head is not None and (r is not None or work is not None)), "a count of records where none stands, or none where it does")
    return e

def record(raw, index, genesis, later=False):  # (4)
    e, body = shape(raw, index, later), None
    r = e["receipt"]
    need(index or raw == b"\x12\x20" + genesis, "the founding is by another genesis document")
    if r is not None:
        id, body = transaction(e["transaction"], genesis, later)
        need(id == r["id"], "the receipt's id is not the transaction's")
        need((r["party"], r["reference"]) == (body["party"], body["reference"]) and r["operation"] < len(body["operations"]), "the receipt is of another transaction")
        for c in e["carried_out"]:
            at, prepared = c["operation"], read_message("Body", c["body"], later, texts=True)
            need(not r["reason"] and 0 < c["index"] < index and at < len(body["operations"]) and prepared["party"] == r["party"], "carried out, but where")
            approve = body["operations"][at]["approve"]
            need(approve and approve["prepared"] == sha(b"carbonledger/tx/v1\0" + genesis + c["body"]), "what was carried out is not what was approved")
            need(later or len(prepared["operations"]) == 1 and prepared["operations"][0]["prepare"] and len(prepared["salt"]) == 16, "what was carried out was not prepared")
        need(sorted({c["operation"] for c in e["carried_out"]}) == [c["operation"] for c in e["carried_out"]], "carried out in another order")
        need(r["reason"] != 24 or 0 != body["expiry"] == r["have"] < r["want"] == r["time"], "expired, but not by its expiry")
    return e, body

def tree(leaves):  # the root (6)
    while len(leaves) > 1:
        leaves = up(leaves)
    return leaves[0] if leaves else sha(b"")

def up(level):
    return [sha(b"\1" + b"".join(level[i:i + 2])) if i + 1 < len(level) else level[i] for i in range(0, len(level), 2)]

def join(entries, genesis, ages=None):  # (4, 5, 10)
    hashes, last, clock, used, ids, network, missing = [], None, None, set(), {}, None, 0  # hashes[h] is hash(h-1)
    for i, raw in enumerate(entries):
        try:
            need(not is_later("OutcomeRecord", raw), "not checked: it needs the schema of a later release")
            e, body = record(raw, i, genesis)
            h, head, r = e["height"], e["head"], e["receipt"]
            if last is None or h != last["height"]:
                need(last is None or h == last["height"] + 1 and head is not None, f"height {h} does not follow, or has no head")
                need(missing == 0, f"the block before lacks {missing} records")
                missing = e["records"]
                hashes.append(e["previous_hash"])
                if h:
                    need(head["applied_hash"] == hashes[head["applied_height"] + 1], f"the proposer had another hash at height {head['applied_height']}")
                    if clock is not None and not network[1]:
                        clock = max(clock, min(head["stamp"], clock + 600000, 253402271999999))
            else:
                before = 0 if last["work"] is not None else last["receipt"] and last["receipt"]["position"]
                need(r is not None and before is not None and r["position"] == before + 1, "a position does not follow")
                need(e["previous_hash"] == last["previous_hash"], "two records of a block with different hashes before it")
            if r is not None:
                network, unique = network or (body["chain_id"], r["script_clock"]), (r["party"], r["reference"])
                need((body["chain_id"], r["script_clock"]) == network and unique not in used, "another network, or a reference used twice")
                need(clock is None or (r["time"] >= clock if network[1] else r["time"] == clock), f"ledger time {r['time']}, the stamps give {clock}")
                need(network[1] or r["reason"] == 24 or not 0 != body["expiry"] < r["time"], "it has expired, but is not refused for it")
                clock = r["time"]
                used.add(unique)
                ids[i] = None if r["reason"] else r["id"]
                for c in e["carried_out"]:
                    need(ids.get(c["index"]) == body["operations"][c["operation"]]["approve"]["prepared"], f"entry {c['index']} did not prepare it")
            if head is not None and head["refounding"]:
                need(e["records"] == 1 and not r["reason"] and len(body["operations"]) == 1 and body["operations"][0]["refound"], "a block of a refounding that holds something else")
                need(ages, "the log goes on by a refounding: give the genesis document, which says who may sign one")
            if ages and r is not None and not r["reason"]:
                ages.take(i, e, body, lambda: tree([sha(b"\0" + raw) for raw in entries[:i]]))
            last, missing = e, missing - (r is not None or e["work"] is not None)
            need(missing >= 0, "more records than the block has")
        except ValueError as bad:
            raise ValueError(f"entry {i}: {bad}")
    need(missing == 0, f"the last block lacks {missing} records")
    return len(hashes) - 1

# Tree and files (6).
def read(directory, kind, index, width):
    name, n = f"{index % 1000:03}", index // 1000
    while n:
        name, n = f"x{n % 1000:03}/{name}", n // 1000
    path = os.path.join(directory, "tile", kind, name)
    if width < 256 and os.path.exists(f"{path}.p/{width}"):
        return get(f"{path}.p/{width}"), width
    return get(path), 256

def log(directory, size, root, genesis, ages=None):
    entries = []
    for n in range((size + 255) // 256):
        b, width = read(directory, "entries", n, min(256, size - 256 * n))
        at = 0
        for i in range(width):
            end = at + 2 + int.from_bytes(b[at:at + 2], "big")
            need(at + 2 <= len(b) and end <= len(b), f"bundle {n} is cut short")
            entries.append(b[at + 2:end])
            at = end
        need(at == len(b), f"bundle {n} is too long")
    del entries[size:]
    level, height = [sha(b"\0" + e) for e in entries], 0
    while level:
        if height % 8 == 0 and (size >> height):
            full = level[:size >> height]
            for n in range((len(full) + 255) // 256):
                want = b"".join(full[256 * n:256 * n + 256])
                b, width = read(directory, str(height // 8), n, len(want) // 32)
                need(len(b) == 32 * width and b.startswith(want), f"tile {n} of level {height // 8} does not follow from the entries")
        if len(level) == 1 and not size >> height + 1:
            break
        level, height = up(level), height + 1
    need((level[0] if level else sha(b"")) == root, "the entries do not lead to the checkpoint's root")
    return join(entries, genesis, ages), entries

# Checkpoint and policy (7).
def vkey(s, kind):
    name, id, key = (s.split("+", 2) + ["", ""])[:3]
    b = unbase64(key)
    need(name and len(b) == 33 and b[0] == kind and id == sha(name.encode() + b"\n" + b)[:4].hex(), f"no key of type {kind}: {s}")
    return name, bytes.fromhex(id), b[1:]

def read_policy(text):
    need(len(text.encode()) <= 65536 and not re.search(r"[\0-\x08\x0b-\x1f\x7f]", text), "a policy with control characters, or too long")
    logkey, quorum, names, members, keys = None, None, {}, set(), set()
    for line in text.split("\n"):
        w = re.split(r"[ \t]+", line.strip(" \t"))
        if w[0] == "" or w[0].startswith("#"):
            continue
        if w[0] == "log" and len(w) in (2, 3) and not logkey:
            logkey = vkey(w[1], 1)
        elif w[0] in ("witness", "group") and len(w) >= 3:
            need(w[1] not in names and w[1] not in "log witness group quorum any all none".split(), f"the name {w[1]} is taken")
            if w[0] == "witness":
                names[w[1]] = key = vkey(w[2], 4)
                need(len(w) <= 4 and key[2] not in keys, f"the key of {w[1]} stands there twice")
                keys.add(key[2])
                continue
            k = {"any": 1, "all": len(w) - 3}.get(w[2]) or (int(w[2]) if re.fullmatch("[0-9]{1,3}", w[2]) else 0)
            need(1 <= k <= len(w) - 3 and len(set(w[3:])) == len(w) - 3 and all(m in names and m not in members for m in w[3:]), f"the group {w[1]}")
            names[w[1]] = k, w[3:]
            members.update(w[3:])
        else:
            need(w[0] == "quorum" and len(w) == 2 and not quorum and (w[1] in names or w[1] == "none"), f"the policy's line {line}")
            quorum = w[1]
    need(logkey and quorum, "a policy without log or quorum")
    policy = chain.Policy(logkey, names, quorum)
    return recovery.with_lineage(policy._replace(follows=chain.succession(policy, text)), text)

def signed_recovery(raw: bytes, genesis: bytes) -> tuple:
    later = is_later("Transaction", raw)
    transaction_id, body = transaction(raw, genesis, later)
    keys = [s["key"] for s in read_message("Transaction", raw, later)["signatures"]]
    return transaction_id, body["operations"], {bytes([k["scheme"]]) + k["key"] for k in keys if k["scheme"] in (1, 2)}

def origin_of(note: bytes) -> str:
    return note.partition(b"\n")[0].decode(errors="surrogateescape")

def checkpoint(note: bytes, policy: chain.Policy) -> tuple[int, bytes, chain.Policy]:
    """Return a checkpoint's size and root, and the policy with the validators of its time."""
    note, line = chain.cut(note)
    note, links = chain.cut(note, recovery.LINKS)
    note, _ = chain.cut(note, recovery.SIGNERS)
    if origin_of(note) != policy.log[0]:
        policy = recovery.follow(policy, origin_of(note), links, signed_recovery)
    size, failures = re.match(re.escape(policy.log[0].encode()) + rb"\n([0-9]{1,20})\n", note), []
    for signers in chain.candidates(policy, line, int(size[1])) if size else [policy]:
        try:
            return *pinned_checkpoint(note, signers), signers
        except ValueError as failure:
            failures.append(failure)
    raise failures[0]

def pinned_checkpoint(note, policy):
    need(len(note) <= 16384 and not re.search(rb"[\0-\x09\x0b-\x1f]", note) and note.endswith(b"\n") and b"\n\n" in note, "no signed note")
    logkey, names, quorum, _ = policy
    text, lines = note[:note.rindex(b"\n\n") + 1], note[note.rindex(b"\n\n") + 2:-1].decode(errors="surrogateescape").split("\n")
    three = text.decode(errors="surrogateescape").split("\n")
    need(len(three) == 4 and three[0] == logkey[0] and re.fullmatch("0|[1-9][0-9]{0,19}", three[1]) and len(lines) <= 100, "no checkpoint of this log")
    root, signers, wanted = unbase64(three[2]), set(), {k[:2]: k for k in [logkey, *(k for k in names.values() if len(k) == 3)]}
    for line in lines:
        w = re.fullmatch(r"— ([^\s+]+) (\S+)", line)
        need(w, "a line that is no signature")
        sig = base64.b64decode(w[2], validate=True)
        need(len(sig) > 4, "a signature of no byte")
        key = wanted.get((w[1], sig[:4]))
        if key is None:
            continue
        unbase64(w[2])
        need(key not in signers and len(sig) == (68 if key == logkey else 76), f"a second signature of {w[1]}, or one of another length")
        at = int.from_bytes(sig[4:12], "big")
        message = text if key == logkey else b"cosignature/v1\ntime %d\n" % at + text
        need((key == logkey or at < 2**63) and ed25519.verify(key[2], message, sig[-64:]), f"the signature of {w[1]} does not hold")
        signers.add(key)
    def counts(name): return names[name] in signers if len(names[name]) == 3 else sum(map(counts, names[name][1])) >= names[name][0]
    need(logkey in signers and len(root) == 32 and (quorum == "none" or counts(quorum)), "the checkpoint does not count by the policy")
    return int(three[1]), root

def lead(index, size, h, path):  # the root to which the path leads, None for none: RFC 9162, 2.1.3.2
    n, last = index, size - 1
    for p in path:
        if not last:
            return None
        if n & 1 or n == last:
            h = sha(b"\1" + p + h)
            while n and not n & 1:
                n, last = n >> 1, last >> 1
        else:
            h = sha(b"\1" + h + p)
        n, last = n >> 1, last >> 1
    return h if last == 0 else None

def extract_message(origin: str, extract: bytes, proof: bytes) -> bytes:
    """What validators sign for an extract: its bytes, or the root of its page (8)."""
    if not proof:
        return f"carbonledger/extract/v1\0{origin}\0".encode() + extract
    need(len(proof) == 352, "a page proof that does not have 352 bytes")
    h = sha(b"\0" + proof[:32] + extract)
    for at in range(32, len(proof), 32):
        h = sha(b"\1" + b"".join(sorted([h, proof[at:at + 32]])))
    return f"carbonledger/extract-page/v1\0{origin}\0".encode() + h

def extract(raw, index, policy):  # (8) the verified Extract; None for a whole entry
    if not raw.startswith(b"\xa2\x06"):
        return None
    need(len(raw) <= 131072, "an extract of more than 131,072 bytes")
    e = signed_extract(raw, policy)
    r, root = e["receipt"], e["state_root"]
    need(e["index"] == index and len(e["leaf"]) == 32, "an extract of another entry")
    need(r and not root and (r["index"], r["height"]) == (index, e["height"]) if e["party"]
         else root and not r and not e["operations"] and root["height"] + 1 == e["height"], "a malformed extract")
    return e

def signed_extract(raw: bytes, policy: tuple) -> dict:
    """The Extract in a SignedExtract, if enough of the policy's validators signed it (8)."""
    (origin, *_), names, quorum, _ = policy
    later = is_later("SignedExtract", raw)
    signed = read_message("SignedExtract", raw, later)
    e = read_message("Extract", signed["extract"], later)
    message, signers = extract_message(origin, signed["extract"], signed["page_proof"]), set()
    validators = {k for k in names.values() if len(k) == 3 and k[0].startswith(origin + "/")}
    for s in signed["signatures"]:
        keys = {k for k in validators if k[0] == origin + "/" + s["validator"].decode()}
        new = {k for k in keys - signers if len(s["signature"]) == 64 and ed25519.verify(k[2], message, s["signature"])}
        need(new or not keys, "an invalid or repeated signature of an extract")
        signers |= new
    def counts(name):
        one = names[name]
        return one in signers or one not in validators if len(one) == 3 else sum(map(counts, one[1])) >= one[0]
    need(2 * len(signers) > len(validators) and (quorum == "none" or counts(quorum)), "too few validators signed the extract")
    return e

def included(file, leaf, policy):  # (8)
    need(len(file) <= 163840, "a receipt of more than 163,840 bytes")
    top, _, note = file.partition(b"\n\n")
    lines = top.decode(errors="surrogateescape").split("\n")
    need(lines.pop(0) == "c2sp.org/tlog-proof@v1" and lines, "no tlog-proof")
    raw = leaf
    if lines[0].startswith("extra "):
        raw = unbase64(lines.pop(0)[6:])
        need(0 < len(raw) <= 49146 and leaf is None, "a record that cannot stand in a receipt, or two")
    need(raw and lines and re.fullmatch("index (0|[1-9][0-9]{0,18})", lines[0]), "no record, or no index")
    policy, kept = recovery.for_evidence(policy, origin_of(note))
    size, root, signers = checkpoint(note, policy)
    index, path, h = int(lines[0][6:]), [unbase64(s) for s in lines[1:]], sha(b"\0" + raw)
    if e := extract(raw, index, signers):
        h = e["leaf"]
    need(index < size and len(path) <= 63 and all(len(p) == 32 for p in path), "a path without form")
    need(lead(index, size, h, path) == root, "the path does not lead to the checkpoint's root")
    need(index < kept, f"the receipt is void: a forced recovery kept {kept} entries, and this is number {index}")
    return index, size, raw, signers

def receipt(file, leaf, policies, genesis, ages, entries):  # (8), and in a log of several ages (10)
    name = file.partition(b"\n\n")[2].partition(b"\n")[0].decode(errors="surrogateescape")
    policy = next((p for p in policies if p[0][0] == name), policies[0])
    index, size, raw, signers = included(file, leaf, policy)
    e = extract(raw, index, signers)
    if not e:
        record(raw, index, genesis, is_later("OutcomeRecord", raw))
    if is_later("SignedExtract" if e else "OutcomeRecord", raw):
        print("NOTE written by a later release")
    if ages and entries:
        end = ages.end(ages.of(signers, policy))
        need(index < end, f"the receipt is void: the refounding behind {name} kept {end} entries, and this is number {index}")
        need(sha(b"\0" + entries[index]) == e["leaf"] if e else entries[index] == raw, "the log has another entry in the receipt's place")
    return index, size

def main():
    a = argparse.ArgumentParser(description=__doc__)
    a.add_argument("--policy", required=True, action="append", help="the log's; again for each earlier age of which there are receipts")
    a.add_argument("--genesis", required=True, help="the genesis document, or its SHA-256")
    for name in ("--receipt", "--leaf", "--log"):
        a.add_argument(name)
    a = a.parse_args()
    try:
        policies, ages, entries = [read_policy(get(p).decode()) for p in a.policy], None, None
        if re.fullmatch("[0-9a-f]{64}", a.genesis):
            genesis = bytes.fromhex(a.genesis)
        else:
            from ages import Ages
            genesis, ages = sha(get(a.genesis)), Ages(get(a.genesis))
        if a.log:
            size, root, signers = checkpoint(get(os.path.join(a.log, "checkpoint")), policies[0])
            height, entries = log(a.log, size, root, genesis, ages)
            need(not ages or ages.of(signers) == len(ages.all) - 1, "the checkpoint is of an age that has ended")
            need(not ages or signers.log[2] == ages.log_keys()[-1], "the checkpoint is signed with a log key that the log has replaced")
            print(f"OK log of size {size}, height {height}, age {len(ages.all)}" if ages else f"OK log of size {size}, height {height}")
        if a.receipt:
            index, size = receipt(get(a.receipt), a.leaf and get(a.leaf), policies, genesis, ages, entries)
            print(f"OK receipt: index {index}, size {size}")
        print(", ".join(f"{n} {what}" for what, n in count.items()))
    except (OSError, ValueError) as e:
        sys.exit(f"FAILED: {e}")

if __name__ == "__main__":
    main()
