"""Raw HTTP requests and sockets for testing the limits of the server."""

import json
import socket

import httpx2

from bot.webhooks.client_limits import ClientQuota
from tests.webhooks.deliveries import COMMENT, ISSUE, build_payload, build_signed_headers, sign

PROXY, STRANGER, OTHER_STRANGER = "127.0.0.1", "127.0.0.2", "127.0.0.3"
MANY = ClientQuota(in_all=100, by_address=100)
UNFINISHED = b"GET /livez HTTP/1.1\r\nhost: x\r\n"
THE_REST = b"connection: close\r\n\r\n"
WEBHOOK = b"POST /webhooks HTTP/1.1\r\nhost: x\r\nx-hub-signature-256: " + sign(b"").encode() + b"\r\n"
CHUNKED = WEBHOOK + b"transfer-encoding: chunked\r\n\r\n1\r\nx\r\n"


def connect_and_send(url: str, sent: bytes = b"", source: str = STRANGER) -> socket.socket:
    """Connect to ``url`` from the address ``source``, send ``sent``, and return the open socket."""
    address = httpx2.URL(url)
    there = (address.host, address.port or 0)
    connection = socket.create_connection(there, source_address=(source, 0))
    connection.sendall(sent)
    return connection


def read_until_closed(connection: socket.socket, sent: bytes = b"") -> bytes:
    """Send ``sent``, and return all that the server sends until it closes the connection."""
    with connection, connection.makefile("rb") as stream:
        connection.sendall(sent)
        return stream.read()


def build_raw_webhook(size: int) -> tuple[bytes, bytes]:
    """Return the HTTP header and the body of a signed webhook whose body has ``size`` bytes."""
    document = build_payload("created", issue=ISSUE, comment=COMMENT, padding="")
    padding = size - len(json.dumps(document))
    body = json.dumps(document | {"padding": "x" * padding}).encode()
    given = build_signed_headers(body) | {"host": "x", "content-length": str(size), "connection": "close"}
    lines = "".join(f"{name}: {value}\r\n" for name, value in given.items())
    return f"POST /webhooks HTTP/1.1\r\n{lines}\r\n".encode(), body
