"""Failover between validators, for calls and for streams."""

import logging
import math
import random
import threading
import time
from collections.abc import Callable, Generator, Iterator, Mapping, Sequence
from contextlib import suppress
from http.client import HTTPResponse
from typing import TypeVar
from urllib.parse import urlencode

from google.protobuf.message import DecodeError

from . import api, tx
from ._endpoint import Broken, Endpoint, NotSent, Untrusted
from ._errors import ApiError, Unavailable
from ._recovery import announce
from ._wire import M, from_json

T = TypeVar("T")
Event = TypeVar("Event", tx.MarketEvent, tx.OrderEvent)

_MAX_RESPONSE_BYTES, _MAX_EVENT_BYTES = 64 << 20, 1 << 20
_log = logging.getLogger("carbonledger")


class Cluster:
    """Uses one validator until it fails, and then the next. Without a genesis hash, the endpoints are public sites."""

    def __init__(self, endpoints: Sequence[Endpoint], genesis_hash: bytes, timeout: float, attempt: float) -> None:
        self._endpoints, self._genesis_hash = endpoints, genesis_hash
        self._timeout, self._attempt = timeout, attempt
        self._current = endpoints[0]
        self._identified: set[Endpoint] = set()
        self._closed = threading.Event()

    @property
    def recovery(self) -> int:
        """The number of the newest forced recovery that a validator has reported."""
        return max(endpoint.recovery for endpoint in self._endpoints)

    def close(self) -> None:
        self._closed.set()
        for endpoint in self._endpoints:
            endpoint.close()

    def call(self, attempt: Callable[[Endpoint, float], T]) -> T:
        """Repeats attempt(endpoint, timeout) until it succeeds, fails permanently or runs out of time."""
        retries = _Retries(self._endpoints, self._current, self._timeout, self._closed)
        for endpoint in retries:
            try:
                self._identify(endpoint, min(self._attempt, retries.left()))
                result = attempt(endpoint, min(self._attempt, retries.left()))
                self._check_recovery(endpoint)
            except (Broken, ApiError) as error:
                self._forget(endpoint, error)
                retries.failed(endpoint, error)
                self._current = retries.next()
            else:
                self._current = endpoint
                return result
        raise Unavailable("the client is closed")

    def agreed(self, first: T, attempt: Callable[[Endpoint, float], T], key: Callable[[T], object]) -> T:
        """Returns the answer whose key most validators give.

        Without a majority, all that answer must agree with `first`, and a key that is not empty needs two of them.
        An empty key never overrules `first`.
        """
        keys = []
        for endpoint in sorted(self._endpoints, key=lambda e: e is not self._current):
            with suppress(Broken, ApiError):
                answer = attempt(endpoint, self._attempt) if len(self._endpoints) > 1 else first
                keys.append(key(answer))
                if 2 * keys.count(key(answer)) > len(self._endpoints) and (key(answer) or not key(first)):
                    return first if key(first) == key(answer) else answer
        if all(k == key(first) for k in keys) and (not key(first) or len(keys) > 1):
            return first
        raise Unavailable("too few validators agree on the keepers' keys: name all running validators, and no others")

    def follow(
        self,
        cls: type[Event],
        route: str,
        query: Mapping[str, str],
        headers: Callable[[], Mapping[str, str]],
        after: int,
        once: bool,
        silence: float,
    ) -> Generator[Event, None, None]:
        """Yields each event after a number once and in order, from whichever validator works."""
        if silence <= 0:
            raise ValueError("silence must be a positive number of seconds")
        retries = _Retries(self._endpoints, self._current, self._timeout if once else math.inf, self._closed)
        for endpoint in retries:
            path = f"{route}?{urlencode({**query, 'after': after})}{'&once' if once else ''}"
            try:
                self._identify(endpoint, min(self._attempt, retries.left()))
                wait = min(silence, self._attempt, retries.left()) if once else silence
                with endpoint.request(path, None, headers(), wait) as response:
                    for event in _events(response, cls):
                        if event.number != after + 1:
                            raise Broken(f"it sent event {event.number} after event {after}")
                        after += 1
                        yield event
                        retries.reset()
                if once and not self._closed.is_set():
                    return
                raise Broken("it ended the stream")
            except (Broken, ApiError) as error:
                self._forget(endpoint, error)
                retries.failed(endpoint, error)
        if once:
            raise Unavailable("the client was closed during a replay")

    def _identify(self, endpoint: Endpoint, timeout: float) -> None:
        """Detects a wrong genesis document, which would otherwise show only as invalid signatures."""
        if endpoint in self._identified or not self._genesis_hash:
            return
        try:
            theirs = post(endpoint, api.Status.path, b"", api.StatusResponse, {}, timeout).head.chain.genesis_hash
        except ApiError as error:
            if error.status == 405:
                raise Untrusted("it is not a validator: pass the address of a public site as `sites`") from error
            raise NotSent(str(error)) from error
        if not theirs:
            raise NotSent("it is not ready")
        if theirs != self._genesis_hash:
            raise Untrusted(
                f"its genesis document has the SHA-256 {theirs.hex()}, and yours {self._genesis_hash.hex()}:"
                " check the address, or copy the original again (line endings count too)"
            )
        self._check_recovery(endpoint)
        self._identified.add(endpoint)

    def _forget(self, endpoint: Endpoint, error: Exception) -> None:
        if isinstance(error, Broken):  # it may return after a forced recovery, which Status reports
            self._identified.discard(endpoint)

    def _check_recovery(self, endpoint: Endpoint) -> None:
        if endpoint.recovery < self.recovery:
            raise Broken(f"the ledger continued without it after forced recovery {self.recovery}")
        if endpoint.recovery:
            announce(endpoint.recovery)


class _Retries:
    """Yields endpoints in turn, each with its own backoff. It ends when the client is closed."""

    def __init__(self, endpoints: Sequence[Endpoint], first: Endpoint, timeout: float, closed: threading.Event) -> None:
        start = endpoints.index(first)
        self._due = dict.fromkeys([*endpoints[start:], *endpoints[:start]], 0.0)
        self._timeout, self._closed = timeout, closed
        self.reset()

    def reset(self) -> None:
        self._deadline, self._backoff = time.monotonic() + self._timeout, 0.05
        self._errors: dict[Endpoint, Exception] = {}

    def left(self) -> float:
        return max(self._deadline - time.monotonic(), 0.001)

    def next(self) -> Endpoint:
        return min(self._due, key=self._due.__getitem__)

    def __iter__(self) -> Iterator[Endpoint]:
        while True:
            endpoint, now = self.next(), time.monotonic()
            start = max(self._due[endpoint], now)
            if start >= self._deadline or all(isinstance(self._errors.get(e), Untrusted) for e in self._due):
                causes = "; ".join(f"{e.url}: {error}" for e, error in self._errors.items())
                raise Unavailable(f"no validator is available: {causes}")
            if self._closed.wait(start - now):
                return
            yield endpoint

    def failed(self, endpoint: Endpoint, error: Broken | ApiError) -> None:
        """Notes a temporary failure, and raises any other."""
        delay = self._backoff * random.uniform(0.5, 1)
        if isinstance(error, ApiError):
            if error.status not in (408, 429, 500, 502, 503, 504) and error.reason != "HEIGHT_NOT_KNOWN":
                raise error
            delay = max(delay, error.retry_after)
        if endpoint not in self._errors and not self._closed.is_set():
            _log.warning("validator %s failed: %s", endpoint.url, error)
        self._errors[endpoint], self._due[endpoint] = error, time.monotonic() + delay
        self._backoff = min(self._backoff * 1.5, 1.0)


def post(endpoint: Endpoint, path: str, body: bytes, cls: type[M], headers: Mapping[str, str], timeout: float) -> M:
    """Makes one unary call by the Connect protocol."""
    with endpoint.request(path, body, {"Content-Type": "application/proto", **headers}, timeout) as response:
        _expect(response, "application/proto")
        data = response.read(_MAX_RESPONSE_BYTES)
        if response.length or response.read(1):  # a truncated message could still decode
            raise Broken(f"its answer is incomplete, or exceeds {_MAX_RESPONSE_BYTES:,} bytes")
        try:
            return cls.FromString(data)
        except DecodeError as error:
            raise Broken("its answer is malformed") from error


def get(path: str, cls: type[M], endpoint: Endpoint, timeout: float) -> M:
    """Reads a JSON route."""
    with endpoint.request(path, None, {}, timeout) as response:
        _expect(response, "application/json")
        try:
            return from_json(cls, response.read(_MAX_RESPONSE_BYTES))
        except ValueError as error:
            raise Broken("its answer is malformed") from error


def _expect(response: HTTPResponse, content_type: str) -> None:
    if (actual := response.headers.get_content_type()) != content_type:
        raise Broken(f"it answered with {actual}: check that this is a validator's http-listen address")


def _events(response: HTTPResponse, cls: type[M]) -> Iterator[M]:
    _expect(response, "text/event-stream")
    rest = b""
    while chunk := response.read1(64 << 10):
        *lines, rest = (rest + chunk).split(b"\n")
        for line in lines:
            if line.startswith(b"data:"):
                try:
                    event = from_json(cls, line[5:])
                except ValueError as error:
                    raise Broken("it sent a malformed event") from error
                yield event
        if len(rest) > _MAX_EVENT_BYTES:
            raise Broken(f"it sent an event of more than {_MAX_EVENT_BYTES:,} bytes")
    if rest:
        raise Broken("the stream ended within an event")
