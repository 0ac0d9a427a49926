"""A registry on loopback for Python's and Node's packages, which records what is fetched."""

from hashlib import sha256
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.runner.pins.graphs.graph import ADDED
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.npm import NodeRegistry
from tests.toolchains.kits.python_backend import write_wheel


class Registry(NodeRegistry):
    def __init__(self):
        super().__init__()
        self.RequestHandlerClass = _Handler
        self.fetched_paths = []

    def publish(self, files):
        if "package.json" in files:
            super().publish(files)
            return
        with TemporaryDirectory() as scratch:
            write_files(Path(scratch), files)
            wheel = write_wheel(Path(scratch), Path(scratch))
            content = wheel.read_bytes()
        page = f"/{wheel.name.partition('-')[0].replace('_', '-')}/"
        link = f'<a href="-/{wheel.name}#sha256={sha256(content).hexdigest()}">{wheel.name}</a>\n'
        self.bodies[f"{page}-/{wheel.name}"] = content
        self.bodies[page] = self.bodies.get(page, b"") + link.encode()

    def was_downloaded(self, package):
        return any(path.startswith(f"/{package}/-/") for path in self.fetched_paths)


class _Handler(BaseHTTPRequestHandler):
    def do_HEAD(self):
        body = self.server.bodies.get(self.path, b"")
        self.send_response(200 if body else 404)
        self.send_header("Content-Type", "text/html" if self.path.endswith("/") else "application/octet-stream")
        # A cache must not hide the release that comes between the rehearsal and the move.
        self.send_header("Cache-Control", "no-store" if ADDED in self.path else "public, max-age=300")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()

    def do_GET(self):
        self.server.fetched_paths.append(self.path)
        self.do_HEAD()
        self.wfile.write(self.server.bodies.get(self.path, b""))

    def log_message(self, *arguments):
        pass
