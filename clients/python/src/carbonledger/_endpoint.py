"""HTTP connections to one validator."""

import hashlib
import ipaddress
import json
import re
import selectors
import socket
import ssl
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection, HTTPException, HTTPResponse, HTTPSConnection, IncompleteRead
from typing import cast
from urllib.parse import urlsplit

from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from ._errors import ApiError, ProofError
from ._genesis import Genesis, host_of
from ._note import READS_ALL, Checkpoint
from ._policy import Policy

_IDLE_SECONDS = 10
_MAX_CHECKPOINT_BYTES = 160 << 10
# The first ALPN offer asks a validator for its own key. The second gets that of its tls-cert, which may be pinned too.
_PINNED_OFFERS = (["carbonledger-pinned-key/1", "http/1.1"], ["http/1.1"])


class Broken(Exception):
    """A connection failed, or a validator's answer is unusable. Another attempt may succeed."""


class NotSent(Broken):
    """There was no connection, so the request had no effect."""


class Untrusted(NotSent):
    """The server is not a validator of this network, as far as the client can tell."""


class Endpoint:
    """A validator at URL or NAME=URL, with a pool of connections."""

    def __init__(
        self, address: str, genesis: Genesis, pins: Mapping[str, str], tls: ssl.SSLContext | None, follows: bool
    ) -> None:
        match = re.fullmatch(r"(?:([^=:/]+)=)?(https?://[^\s?#@,]+)", address.strip())
        if not match or not (url := urlsplit(match[2])).hostname:
            raise ValueError(f"{address!r} is not an address: write https://HOST:PORT or NAME=https://HOST:PORT")
        self._name, self.url = match.groups()
        self._secure, self._host, self._prefix = url.scheme == "https", url.hostname, url.path.rstrip("/")
        self._port = url.port or (443 if self._secure else 80)
        if not self._secure and not _is_loopback(self._host):
            raise ValueError(f"{self.url} would send tokens unencrypted to another machine: use https://")
        self._genesis, self._given_pins, self._tls, self._follows = genesis, dict(pins), tls, follows
        self._pins = self._pins_among([(v.name, v.host, v.tls_key_sha256) for v in genesis.validators])
        self.recovery = 0  # the number of the newest forced recovery that the validator has reported
        self._lock = threading.Lock()
        self._idle: list[tuple[float, HTTPConnection]] = []
        self._busy: set[socket.socket] = set()
        self._closed = False

    @contextmanager
    def request(
        self, path: str, body: bytes | None, headers: Mapping[str, str], timeout: float
    ) -> Iterator[HTTPResponse]:
        """Yields a successful response. Raises ApiError or Broken, also for a failure while the caller reads."""
        connection = self._reuse() or self._connect(timeout)
        sock, reusable = connection.sock, False
        try:
            with self._lock:
                if self._closed:
                    raise NotSent("the client is closed")
                self._busy.add(sock)
            sock.settimeout(timeout)
            connection.request("GET" if body is None else "POST", self._prefix + path, body, headers)
            with connection.getresponse() as response:
                if (number := response.getheader("Trailer-Carbonledger-Refounding", "")).isdecimal():
                    self.recovery = int(number)
                if response.status != 200:
                    raise _refusal(response)
                yield response
                reusable = body is not None and response.isclosed() and not response.will_close
        except OSError as error:
            raise Broken(str(error)) from error
        except IncompleteRead as error:
            raise Broken("the connection ended within an answer") from error
        except HTTPException as error:
            raise Broken(f"invalid HTTP ({type(error).__name__}): use the http-listen port") from error
        finally:
            with self._lock:
                self._busy.discard(sock)
                if reusable and not self._closed:
                    self._idle.append((time.monotonic(), connection))
                else:
                    connection.close()

    def close(self) -> None:
        """Closes idle connections, and wakes the threads that wait on the others."""
        with self._lock:
            self._closed = True
            while self._idle:
                self._idle.pop()[1].close()
            for sock in self._busy:
                with suppress(OSError):
                    socket.socket.shutdown(sock, socket.SHUT_RDWR)  # SSLSocket's method would turn off encryption first

    def _reuse(self) -> HTTPConnection | None:
        with self._lock:
            while self._idle and time.monotonic() - self._idle[0][0] > _IDLE_SECONDS:
                self._idle.pop(0)[1].close()
            while self._idle and _was_closed(self._idle[-1][1]):  # a request on it would leave its outcome in doubt
                self._idle.pop()[1].close()
            return self._idle.pop()[1] if self._idle else None

    def _pins_among(self, validators: Sequence[tuple[str, str, bytes]]) -> set[str]:
        """Selects the TLS keys for this address, from the name, host and key of each validator."""
        known = {name: key.hex() for name, _, key in validators} | self._given_pins
        at_host = [self._host, *(name for name, host, _ in validators if host == self._host)]
        return {known[name].lower() for name in ([self._name] if self._name else at_host) if name in known}

    def _follow_recoveries(self, timeout: float) -> bool:
        """Pins the keys that the last forced recovery names, if links prove it, and reports whether there are any."""
        with suppress(OSError, HTTPException, ProofError, UnicodeError, IndexError):
            with closing(self._open(timeout, _unverified(_PINNED_OFFERS[0]))) as connection:
                connection.request("GET", f"{self._prefix}/checkpoint", None, READS_ALL)
                checkpoint = Checkpoint(connection.getresponse().read(_MAX_CHECKPOINT_BYTES).decode())
            listed = Policy.from_genesis(self._genesis).last_recovery(checkpoint).validators
            pins = self._pins_among([(v.name, host_of(v.address), v.tls_key_sha256) for v in listed])
            self._pins = pins or self._pins
            return bool(pins)
        return False

    def _connect(self, timeout: float, again: bool = False) -> HTTPConnection:
        try:
            if not self._secure:
                return self._open(timeout, None)
            for protocols in _PINNED_OFFERS if self._pins else ():
                if pinned := self._open_pinned(timeout, protocols):
                    return pinned
            self._tls = self._tls or ssl.create_default_context()
            return self._open(timeout, self._tls)
        except ssl.SSLCertVerificationError as error:
            if self._follows and not again and self._follow_recoveries(timeout):
                return self._connect(timeout, again=True)
            raise Untrusted(
                f"its TLS key is not the expected validator's, and no trusted CA certifies it ({error.verify_message}):"
                " write the address as NAME=URL, and pass tls_pins for a new key or ssl_context for a private CA"
            ) from error
        except OSError as error:
            raise NotSent(str(error)) from error

    def _open_pinned(self, timeout: float, protocols: list[str]) -> HTTPConnection | None:
        # A validator's own certificate is self-signed. The handshake proves possession of the key, which is pinned.
        connection = self._open(timeout, _unverified(protocols))
        certificate = cast(ssl.SSLSocket, connection.sock).getpeercert(binary_form=True)
        with suppress(ValueError, UnsupportedAlgorithm, x509.InvalidVersion):
            key = x509.load_der_x509_certificate(certificate or b"").public_key()
            encoded = key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
            if hashlib.sha256(encoded).hexdigest() in self._pins:
                return connection
        connection.close()
        return None

    def _open(self, timeout: float, context: ssl.SSLContext | None) -> HTTPConnection:
        connection = (
            HTTPSConnection(self._host, self._port, timeout=timeout, context=context)
            if context
            else HTTPConnection(self._host, self._port, timeout=timeout)
        )
        connection.auto_open = 0  # a silent reconnect would skip the check of the pin
        connection.connect()
        return connection


def _was_closed(idle: HTTPConnection) -> bool:
    with selectors.DefaultSelector() as selector:
        selector.register(idle.sock, selectors.EVENT_READ)
        return bool(selector.select(0))


def _unverified(protocols: list[str]) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.set_alpn_protocols(protocols)
    return context


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def _refusal(response: HTTPResponse) -> ApiError:
    delay = response.getheader("Retry-After", "")
    try:
        body = json.loads(response.read(64 << 10))
        message, reason, metadata = body["message"], body.get("reason", ""), dict(body.get("metadata") or {})
    except (ValueError, KeyError, TypeError):  # such as a proxy's error page
        message, reason, metadata = response.reason, "", {}
    return ApiError(response.status, reason, message, metadata, int(delay) if delay.isdecimal() else 0)
