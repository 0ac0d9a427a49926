"""A server on loopback that receives the messages of Apprise's ``json://``."""

import json
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

SECRET = "q7Zk2mVx9TbW4rLp8NcY"


@dataclass
class Inbox:
    address: str = ""
    status: int = 200
    messages: list[str] = field(default_factory=list)
    """The title and the body of each message that was accepted."""
    requests: str = ""
    """The headers and bodies of all requests."""


@contextmanager
def open_inbox():
    inbox = Inbox()

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            body = self.rfile.read(int(self.headers["content-length"])).decode()
            inbox.requests += f"{self.headers}{body}"
            if inbox.status == 200:
                inbox.messages.append("{title}\n{message}".format_map(json.loads(body)))
            self.send_response_only(inbox.status)
            self.end_headers()
            self.wfile.write(self.path.encode())

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        inbox.address = f"json://127.0.0.1:{server.server_port}/{SECRET}"
        Thread(target=server.serve_forever, args=(0.02,)).start()
        try:
            yield inbox
        finally:
            server.shutdown()
