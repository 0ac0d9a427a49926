"""Simulates a corporate network on loopback: a TLS server with a private certificate authority, and HTTP and
SOCKS proxies.
"""

import base64
import select
import socket
import socketserver
import ssl
import threading
from contextlib import contextmanager, suppress
from datetime import UTC, datetime, timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

HOST = "github.test"
"""The host name of the fake GitHub. It does not resolve, so it can be reached only through the proxies."""


def write_certificate(path, *, days=1):
    """Write a self-signed certificate for ``HOST`` and localhost, with its key, and return ``path``.

    The certificate expires in ``days`` days.
    """
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name.from_rfc4514_string("CN=Office")
    end = datetime.now(UTC) + timedelta(days)
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1, end - timedelta(5), end)
    hosts = x509.SubjectAlternativeName([x509.DNSName(HOST), x509.DNSName("localhost")])
    certificate = builder.add_extension(hosts, critical=False).sign(key, hashes.SHA256())
    pem = serialization.Encoding.PEM
    secret = key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    path.write_bytes(certificate.public_bytes(pem) + secret)
    return path


@contextmanager
def serve_tcp(handle):
    """Run a TCP server on loopback that passes each connection to ``handle``, and yield its port."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            with suppress(OSError, IndexError):
                handle(self.request)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()


def read_http_head(connection):
    """Read and return an HTTP request line and its headers, up to the empty line or the end of the connection."""
    head = b""
    while not head.endswith(b"\r\n\r\n") and (byte := connection.recv(1)):
        head += byte
    return head


def serve_tls(certificate, body=b"{}"):
    """Return a context manager that runs an HTTPS server, which answers every request with ``body``, and
    yields its port.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)

    def handle(connection):
        with context.wrap_socket(connection, server_side=True) as secure:
            while read_http_head(secure):
                secure.sendall(b"HTTP/1.1 200 OK\r\ncontent-length: %d\r\n\r\n%s" % (len(body), body))

    return serve_tcp(handle)


def relay_to_port(client, port):
    """Copy bytes in both directions between ``client`` and the local ``port`` until one side closes."""
    with socket.create_connection(("127.0.0.1", port)) as server:
        while True:
            for source in select.select([client, server], [], [])[0]:
                data = source.recv(65536)
                if not data:
                    return
                (server if source is client else client).sendall(data)


def serve_tls_relay(certificate, port):
    """Return a context manager that runs a TLS front end for the plain server at ``port``, and yields its own port."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)

    def handle(connection):
        with context.wrap_socket(connection, server_side=True) as secure:
            relay_to_port(secure, port)

    return serve_tcp(handle)


def serve_connect_proxy(port, login=None):
    """Return a context manager that runs an HTTP CONNECT proxy, and yields its port.

    The proxy connects every tunnel to the local ``port``. If ``login`` is given, it requires that
    ``user:password``.
    """

    def handle(connection):
        head = read_http_head(connection)
        if login and base64.b64encode(login.encode()) not in head:
            connection.sendall(b"HTTP/1.1 407 Who are you\r\ncontent-length: 0\r\n\r\n")
            return
        connection.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
        relay_to_port(connection, port)

    return serve_tcp(handle)


def serve_socks_proxy(port, login=None):
    """Return a context manager that runs a SOCKS 5 proxy, and yields its port.

    The proxy forwards every connection to the local ``port``. If ``login`` is given, it requires that
    ``user:password``.
    """

    def read_field(connection):
        return connection.recv(connection.recv(1)[0])

    def handle(connection):
        if connection.recv(1) != b"\5":
            return
        read_field(connection)  # the methods
        connection.sendall(b"\5\2" if login else b"\5\0")
        if login:
            connection.recv(1)
            is_known = b"%s:%s" % (read_field(connection), read_field(connection)) == login.encode()
            connection.sendall(b"\1\0" if is_known else b"\1\1")
            if not is_known:
                return
        connection.recv(512)  # the host and port
        connection.sendall(b"\5\0\0\1" + bytes(6))
        relay_to_port(connection, port)

    return serve_tcp(handle)
