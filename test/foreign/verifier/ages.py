"""The ages of a log, and who may begin one: docs/format.md, section 10. Python 3.11 or newer."""
import tomllib
from datetime import UTC, datetime, timedelta
from wire import decode, need

MINISTRY, REGISTRY, AUDITOR = "ministry", "registry", "auditor"
ROLES = {1: MINISTRY, 3: REGISTRY, 7: AUDITOR}  # of enum Role, those who may
PREPARE, APPROVE = 1, 2
RIGHTS = {"prepare": PREPARE, "approve": APPROVE, "trade": 4, "treasury": 8, "view": 16, "all": 31}
WAITING = 14 * 86400000  # until new keys of the ministry hold

class Party:
    def __init__(self, role):
        self.role, self.persons, self.keys, self.waiting = role, 2, {}, None  # key: [rights, person, from, until]

    def grant(self, keys, since=0):
        for k in keys:
            id = k["key"]["scheme"], k["key"]["key"]
            self.keys[id] = [k["rights"] or 31, k["person"] or named(id), max(k["valid_from"], since), k["valid_until"]]

    def configure(self, account):  # one of the genesis document's [[accounts]]
        for g in account.get("grants", []):
            id = next(id for id in self.keys if named(id) == g["key"].encode())
            rights = sum({RIGHTS[name] for name in (g.get("rights") or "all").split(",")})
            self.keys[id] = [rights, g.get("person", "").encode() or named(id), instant(g.get("valid_from")), instant(g.get("valid_until"))]
        for p in account.get("policies", []):
            if p["operation"] == "Refound":
                self.persons = max(2, p["persons"])

    def recover(self, keys, now):
        if self.role != MINISTRY:
            self.keys = {}
            return self.grant(keys)
        self.stop(now)
        begins, before = now + WAITING, {id: k[3] for id, k in self.keys.items()}
        for k in self.keys.values():
            k[3] = min(k[3] or begins, begins - 1)
        self.grant(keys, begins)
        self.waiting = begins, before, set(self.keys) - set(before)

    def stop(self, now):
        if self.waiting and now < self.waiting[0]:
            for id in self.waiting[2]:
                self.keys.pop(id, None)
            for id, until in self.waiting[1].items():
                if id in self.keys:
                    self.keys[id][3] = until
        self.waiting = None

    def signed(self, signers, now, right, script):  # one person with the right, and others who approve
        own = [self.keys[s] for s in signers if s in self.keys and self.keys[s][2] <= now and (not self.keys[s][3] or now <= self.keys[s][3])]
        least = 1 if script else self.persons
        return any(k[0] & right and len({o[1] for o in own if o[0] & APPROVE} - {k[1]}) >= least - 1 for k in own)

def named(id):
    return f"{'ed25519' if id[0] == 1 else 'sm2'}:{id[1].hex()}".encode()

def instant(text):
    return (datetime.fromisoformat(text) - datetime.fromtimestamp(0, UTC)) // timedelta(milliseconds=1) if text else 0

class Ages:
    def __init__(self, document):
        d = tomllib.loads(document.decode())
        self.all, self.parties = [(d["log"]["origin"], [bytes.fromhex(d["log"]["key"].split(":")[1])], None)], {}
        for p in d["parties"]:
            own = self.parties[p["id"].encode()] = Party(p["role"])
            for k in p["keys"]:
                scheme, key = k.split(":")
                id = 1 if scheme == "ed25519" else 2, bytes.fromhex(key)
                own.keys[id] = [31, named(id), 0, 0]
        for account in d.get("accounts", []):
            self.parties[account["party"].encode()].configure(account)

    def take(self, index, e, body, root):  # an accepted transaction; root() is that of all entries before it
        r, alone = e["receipt"], body["operations"][0]["refound"]
        need(not alone or e["head"] and e["head"]["refounding"], "a refounding among the transactions of a leader")
        if alone:
            return self.refound(index, e, body, alone, root())
        carried = {c["operation"]: decode("Body", c["body"])["operations"][0]["prepare"]["operations"] for c in e["carried_out"]}
        for i, o in enumerate(body["operations"]):
            self.apply(r["party"], o, r["time"])
            for inner in carried.get(i, []):
                self.apply(r["party"], inner, r["time"])

    def apply(self, party, o, now):
        own, name = self.parties[party], next(name for name, value in o.items() if value is not None)
        o = o[name]
        if name == "open_account":
            self.parties[o["id"]] = Party(ROLES.get(o["role"]))
            self.parties[o["id"]].grant(o["keys"])
        elif name == "add_key":
            own.grant([o["key"]])
        elif name == "revoke_key":
            own.keys.pop((o["key"]["scheme"], o["key"]["key"]), None)
        elif name == "set_key_rights":
            key = own.keys.get((o["key"]["scheme"], o["key"]["key"]))
            need(key, "the rights of an unknown key are changed")
            key[0] = o["rights"]
        elif name == "recover_keys":
            self.parties[o["party"]].recover(o["keys"], now)
        elif name == "stop_recovery":
            own.stop(now)
        elif name == "close_account":
            self.parties[o["party"]].keys = {}
        elif name == "set_log_key":
            self.log_keys().append(o["log_key"])
        elif name == "set_policy" and o["operation"] == b"Refound":
            own.persons = max(2, o["persons"])

    def refound(self, index, e, body, o, root):
        k, n, signers = o["kept"], len(self.all), [(s["key"]["scheme"], s["key"]["key"]) for s in decode("Transaction", e["transaction"])["signatures"]]
        need(k and (k["height"], k["hash"], k["log_size"]) == (e["height"] - 1, e["previous_hash"], index), "the refounding keeps a history that ends elsewhere")
        need(k["root"] == root, "the refounding keeps another history: its root is not that of the entries before it")
        need(o["number"] == n and o["log_origin"].decode() == f"{self.all[0][0]}/{n + 1}" and len(o["log_key"]) == 32, "the refounding gives the log no name or key, or another's number")
        def signed(p, right): return p.signed(signers, e["receipt"]["time"], right, e["receipt"]["script_clock"])
        ministry = self.parties.get(body["party"])
        need(ministry and ministry.role == MINISTRY and signed(ministry, PREPARE), "the refounding is not signed by two persons of the ministry")
        for role in (REGISTRY, AUDITOR):
            need(any(p.role == role and signed(p, PREPARE | APPROVE) for p in self.parties.values()), f"the refounding is not signed by two persons of a party that is {role}")
        self.all.append((o["log_origin"].decode(), [o["log_key"]], index))

    def log_keys(self) -> list[bytes]:
        """The keys that the log has had in its newest age, oldest first."""
        return self.all[-1][1]

    def of(self, *policies):  # number of the age that policies of one chain name; the log must know the key of one
        name = policies[0].log[0]
        for i, (origin, own, _) in enumerate(self.all):
            if origin == name:
                need(any(p.log[2] in own for p in policies), f"the policy names {name} with a key that is not its own: {f'refounding {i}' if i else 'the genesis document'} gives another")
                return i
        raise ValueError(f"the policy names {name}, and no age of this log has that name")

    def end(self, age):  # how many entries of its log count
        return self.all[age + 1][2] if age + 1 < len(self.all) else 2**64
