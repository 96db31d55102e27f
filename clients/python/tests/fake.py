"""A scripted HTTP server, for failures that real validators do not produce on demand."""

import json
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from google.protobuf.message import Message

from carbonledger import Genesis, api, tx

GENESIS = Genesis(bytes(32), "test")
DROP = b""


def response(body: bytes, content_type: str, status: int = 200, headers: str = "") -> bytes:
    head = f"HTTP/1.0 {status} Status\r\nContent-Type: {content_type}\r\nContent-Length: {len(body)}\r\n{headers}\r\n"
    return head.encode() + body


def answer(message: Message) -> bytes:
    return response(message.SerializeToString(), "application/proto")


def failure(status: int, reason: str, headers: str = "", **metadata: str) -> bytes:
    body = json.dumps({"message": "scripted", "reason": reason, "metadata": metadata})
    return response(body.encode(), "application/json", status, headers)


def stream(*numbers: int, tail: str = "", aborted: bool = False) -> bytes:
    body = ": heartbeat\n\n" + "".join(f'data: {{"number":"{n}","newField":1}}\n\n' for n in numbers) + tail
    head = "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n"
    return f"{head}{len(body):x}\r\n{body}\r\n".encode() + (b"" if aborted else b"0\r\n\r\n")


class Fake(ThreadingHTTPServer):
    """Answers Status and GetSession by itself. Any other request gets the script's next raw response, and then none."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url, self.genesis = f"http://127.0.0.1:{self.server_port}", GENESIS
        self.script: list[bytes | Callable[[bytes], bytes]] = []
        self.head = tx.Head(protocol_version=4)
        self.session = tx.BiddingSession(day=20250303)
        self.paths: list[str] = []
        self.bodies: list[bytes] = []
        self.tokens: list[str] = []
        self.linearizable: list[str] = []
        threading.Thread(target=self.serve_forever, args=[0.01], daemon=True).start()


class Handler(BaseHTTPRequestHandler):
    server: Fake

    def do_POST(self) -> None:
        fake, body = self.server, self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path.endswith(api.Status.path):
            head = tx.Head(chain=tx.ChainInfo(genesis_hash=fake.genesis.hash))
            head.MergeFrom(fake.head)
            self.wfile.write(answer(api.StatusResponse(head=head)))
            return
        if self.path.endswith(api.GetSession.path):
            self.wfile.write(answer(api.GetSessionResponse(session=fake.session)))
            return
        fake.paths.append(self.path)
        fake.bodies.append(body)
        fake.tokens.append(self.headers.get("Authorization", ""))
        fake.linearizable.append(self.headers.get("Carbonledger-Linearizable", ""))
        step = fake.script.pop(0) if fake.script else DROP
        self.wfile.write(step(body) if callable(step) else step)

    do_GET = do_POST
