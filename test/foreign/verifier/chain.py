"""The validator chain: which validators a policy trusts for a checkpoint. See docs/format.md, section 7."""
import hashlib
import io
import re
from typing import NamedTuple, cast
import ed25519
from wire import need, unbase64

TAG = "carbonledger/validator-chain/v1"
Key = tuple[str, bytes, bytes]  # name, id, public key
Group = tuple[int, list[str]]
Voter = tuple[str, bytes]


class VoterSet(NamedTuple):
    log_key: bytes
    voters: list[Voter]
    size: int = 0
    body: bytes = b""
    signatures: tuple[tuple[int, bytes], ...] = ()

    def same_keys(self, other: "VoterSet") -> bool:
        return (self.log_key, self.voters) == (other.log_key, other.voters)

    def majority(self) -> int:
        return len(self.voters) // 2 + 1


class Succession(NamedTuple):
    group: str  # the one that has the policy's validators
    own: VoterSet
    history: list[VoterSet]
    ended: tuple[list[VoterSet], ...] = ()  # the chains of earlier logs
    least_kept: int = 0


class Policy(NamedTuple):
    log: Key
    names: dict[str, Key | Group]
    quorum: str
    follows: Succession | None = None


def decode(text: str) -> list[VoterSet]:
    return decode_bytes(unbase64(text))


def decode_bytes(raw: bytes) -> list[VoterSet]:
    """Read a chain from its one valid encoding, without verifying signatures."""
    sets: list[VoterSet] = []
    stream = io.BytesIO(raw)
    def valid(ok: object) -> None: need(ok, "the validator chain is malformed")
    def byte() -> int: return take(1)[0]

    def take(n: int) -> bytes:
        valid(stream.tell() + n <= len(raw))
        return stream.read(n)
    valid(0 < len(raw) <= 48000)
    while (start := stream.tell()) < len(raw):
        previous = sets[-1] if sets else VoterSet(b"", [])
        size, changed = int.from_bytes(take(8), "big"), byte()
        log_key = take(32) if changed else previous.log_key
        voters: list[Voter] = []
        valid(size > previous.size and log_key and changed == (log_key != previous.log_key))
        for _ in range(byte()):
            reference = byte()
            valid(reference <= len(previous.voters))
            name, key = previous.voters[reference - 1] if reference else (take(byte()).decode("latin-1"), take(32))
            valid(reference or (name, key) not in previous.voters)
            valid(re.fullmatch("[A-Za-z0-9-]{1,24}", name) and all(n < name and k != key for n, k in voters))
            voters.append((name, key))
        body = raw[start:stream.tell()]
        signatures = tuple((byte(), take(64)) for _ in range(byte()))
        positions = [position for position, _ in signatures]
        valid(voters and all(a < b for a, b in zip(positions, positions[1:] + [len(previous.voters)])))
        sets.append(VoterSet(log_key, voters, size, body, signatures))
    return sets


def succession(policy: Policy, text: str) -> Succession | None:
    """A policy follows changes only if it asks for a simple majority of its validators."""
    prefix = policy.log[0] + "/"
    keys = {member: cast(Key, k) for member, k in policy.names.items() if len(k) == 3}
    validators = {member: k for member, k in keys.items() if k[0].startswith(prefix)}
    own = VoterSet(policy.log[2], sorted((name.removeprefix(prefix), key) for name, _, key in validators.values()))
    within = [policy.quorum]
    for group in within:
        if len(policy.names.get(group, ())) == 2:
            k, members = cast(Group, policy.names[group])
            if k == own.majority() and set(members) == set(validators):
                break
            within += members
    else:
        return None
    lines = re.findall(f"^# {TAG} (.*)$", text, re.MULTILINE)
    history = decode(lines[0].strip(" \t")) if lines else []
    need(not lines or len(lines) == 1 and history[-1].same_keys(own),
         "the policy's validator-chain line is repeated or does not end with its validators")
    return Succession(group, own, history)


def cut(note: bytes, tag: str = TAG) -> tuple[bytes, str]:
    """Separate a signed checkpoint from the text of an attached line, which is empty if it has none."""
    before, _, rest = note.partition(f"\n— {tag} ".encode())
    line, newline, after = rest.partition(b"\n")
    return (before + newline + after, line.decode("latin-1")) if line and newline else (note, "")


def signed(origin: str, sets: list[VoterSet], i: int) -> bool:
    """Whether a majority of the previous set signed set i. An invalid signature is an error."""
    message = f"{TAG}\0{origin}\0".encode() + hashlib.sha256(b"".join(s.body for s in sets[:i + 1])).digest()
    for position, signature in sets[i].signatures:
        need(ed25519.verify(sets[i - 1].voters[position][1], message, signature),
             f"the change of validators at log size {sets[i].size} has an invalid signature")
    return len(sets[i].signatures) >= sets[i - 1].majority()


def trusted(policy: Policy, sets: list[VoterSet]) -> list[VoterSet]:
    """The last unbroken run of trusted sets."""
    assert policy.follows
    own, history = policy.follows.own, policy.follows.history
    need(all(a.size == b.size and a.same_keys(b) for a, b in zip(sets, history)),
         "the checkpoint's validator chain contradicts the policy's")
    if len(sets) <= len(history):
        return history
    start, end = 0, len(history)
    for i in range(end, len(sets)):
        if 0 < i == end and signed(policy.log[0], sets, i):
            end += 1
        elif not history and sets[i].same_keys(own):
            start, end = i, i + 1
    return sets[start:end]


def with_set(policy: Policy, s: VoterSet) -> Policy:
    """Put a set's log key and voters in place of the policy's. External witnesses stay."""
    def key_of(name: str, kind: bytes, key: bytes) -> Key:
        return name, hashlib.sha256(name.encode() + b"\n" + kind + key).digest()[:4], key
    assert policy.follows
    origin, group = policy.log[0], policy.follows.group
    _, replaced = cast(Group, policy.names[group])
    others = {name: one for name, one in policy.names.items() if name not in replaced}
    # No name in a policy's text has a space.
    voters = {f"validator {name}": key_of(f"{origin}/{name}", b"\4", key) for name, key in s.voters}
    return Policy(key_of(origin, b"\1", s.log_key), others | voters | {group: (s.majority(), list(voters))},
                  policy.quorum)


def candidates(policy: Policy, text: str, size: int) -> list[Policy]:
    """The policies by which a checkpoint of this size and with this chain may count, in the order to try them."""
    run = trusted(policy, decode(text) if text else []) if policy.follows else []
    i = max(sum(s.size <= size for s in run) - 1, 0)
    return [with_set(policy, s) for s in run[i:i + 2]] or [policy]
