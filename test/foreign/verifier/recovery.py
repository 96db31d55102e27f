"""Forced recoveries: links, and the earlier logs of a policy. See docs/format.md, section 7."""
import hashlib
import re
from typing import Any, Callable, NamedTuple
import chain
import ed25519
from wire import need, unbase64

LINKS, SIGNERS = "carbonledger/recoveries/v1", "carbonledger/recovery-signers/v1"
NEVER = 2**64 - 1
MINISTRY, REGISTRY, AUDITOR = 1, 3, 7
# Verifies a transaction's signatures under a genesis hash. It returns the id, the operations and the signers' keys.
Opener = Callable[[bytes, bytes], tuple[bytes, list[dict[str, Any]], set[bytes]]]


class Link(NamedTuple):
    sets: list[chain.VoterSet]
    transaction: bytes
    applied: bytes
    signers: bytes
    attestations: bytes


def fields(b: bytes) -> list[bytes]:
    out = []
    while b:
        end = 2 + int.from_bytes(b[:2], "big")
        need(end <= len(b), "a field is cut short")
        out.append(b[2:end])
        b = b[end:]
    return out


def decode(text: str) -> list[Link]:
    f = fields(unbase64(text))
    need(len(f) % 5 == 0 and all(len(a) % 112 == 0 for a in f[4::5]), "the links are malformed")
    return [Link(chain.decode_bytes(f[i]) if f[i] else [], *f[i + 1:i + 5]) for i in range(0, len(f), 5)]


def origins(current: str, links: int) -> list[str]:
    first = current.removesuffix(f"/{links + 1}") if links else current
    names = [first] + [f"{first}/{n + 1}" for n in range(1, links + 1)]
    need(names[-1] == current, "the number of links does not match the origin")
    return names


def with_lineage(policy: chain.Policy, text: str) -> chain.Policy:
    def comment(name: str, default: str) -> str:
        found: list[str] = re.findall(f"^# {name} (.*)$", text, re.MULTILINE)
        need(len(found) <= 1, f"the line {name} is repeated")
        return found[0].strip(" \t") if found else default
    least = comment("carbonledger/follow-recoveries/v1", "0")
    need(least == "never" or re.fullmatch("[0-9]+", least) and int(least) <= NEVER, "follow-recoveries is malformed")
    if not policy.follows:
        return policy
    ended = tuple(link.sets for link in decode(comment(LINKS, ""))) if policy.follows.history else ()
    need(all(ended) and origins(policy.log[0], len(ended)), "a link of the policy has no chain")
    least_kept = NEVER if least == "never" else int(least)
    return policy._replace(follows=policy.follows._replace(ended=ended, least_kept=least_kept))


def for_log(policy: chain.Policy, origin: str, sets: list[chain.VoterSet]) -> chain.Policy:
    assert policy.follows
    renamed = chain.with_set(policy._replace(log=(origin, b"", b"")), sets[-1])
    return renamed._replace(follows=chain.Succession(policy.follows.group, sets[-1], sets))


def for_evidence(policy: chain.Policy, origin: str) -> tuple[chain.Policy, int]:
    """The policy for a log of any date, and the number of its entries that count."""
    if policy.follows:
        chains = [*policy.follows.ended, policy.follows.history]
        for name, sets, later in zip(origins(policy.log[0], len(chains) - 1), chains, chains[1:]):
            if name == origin:
                return for_log(policy, name, sets), later[0].size - 1
    return policy, NEVER


def attested(link: Link, origin: str, kept: int) -> bool:
    all_of = [link.attestations[i:i + 112] for i in range(0, len(link.attestations), 112)]
    firsts = [next((a for a in all_of if a[:32] == key), None) for _, key in link.sets[-1].voters]
    prefix, digest = f"{SIGNERS}\0{origin}\0".encode(), hashlib.sha256(link.signers).digest()
    valid = [a for a in firsts if a and ed25519.verify(a[:32], prefix + a[32:48] + digest, a[48:])]
    size = kept.to_bytes(8, "big")
    return len(valid) >= link.sets[-1].majority() and any(a[32:40] <= size <= a[40:48] for a in valid)


def has_signed(party: bytes, role: int, keys: set[bytes]) -> bool:
    try:
        (its_role, number), *listed = fields(party)
    except ValueError:
        return False
    signed = [key for key in listed if key[2:] in keys]
    further = {key[0] for key in signed if key[1] & 2}
    return its_role == role and any(1 + len(further - {key[0]}) >= number for key in signed if key[1] & 1)


def follow(policy: chain.Policy, origin: str, text: str, opener: Opener) -> chain.Policy:
    """The policy for a later log, by steps 1 to 6."""
    links = decode(text)
    names = origins(origin, len(links))
    need(policy.log[0] in names and policy.follows, "no checkpoint of this log")
    for i in range(names.index(policy.log[0]), len(links)):
        assert policy.follows
        link = links[i]
        run = chain.trusted(policy, link.sets)
        need(run and link.sets and run[-1].size == link.sets[-1].size, "the link's chain is not trusted")
        genesis, *parties = fields(link.signers)
        need(len(genesis) == 32, "the signers have no genesis hash")
        transaction_id, operations, keys = opener(link.transaction, genesis)
        r = operations[0]["refound"]
        need(len(operations) == 1 and r and r["log_origin"] == names[i + 1].encode(), "not this log's recovery")
        kept, voters = r["kept"]["log_size"], [v for v in r["validators"] if v["voter"]]
        need(voters and kept >= link.sets[-1].size and attested(link, names[i], kept), "the signers are not attested")
        need(all(any(has_signed(p, role, keys) for p in parties) for role in (MINISTRY, REGISTRY, AUDITOR)),
             "too few persons signed the recovery")
        node_key, message = voters[0]["node_key"], b"carbonledger/applied/v1\0" + transaction_id
        need((len(node_key), len(link.applied)) == (32, 64) and ed25519.verify(node_key, message, link.applied),
             "the recovery was not applied")
        need(kept >= policy.follows.least_kept, "the policy does not follow this recovery")
        first = chain.VoterSet(r["log_key"], sorted((v["name"].decode(), v["cosign_key"]) for v in voters), kept + 1)
        policy = for_log(policy, names[i + 1], [first])
    return policy
