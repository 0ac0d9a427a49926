"""Finds Chromium and the Node modules that the browser tests need, and lets a script browse a harness."""

import os
import shutil
import subprocess
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest

from tests.dashboard.visitor import Visitor

HERE = Path(__file__).parent
MODULES = HERE.parents[1] / ".clients/browser/node_modules"


@pytest.fixture
def chromium() -> str:
    found = shutil.which(os.environ.get("CHROMIUM", "chromium"))
    if "CHROMIUM" not in os.environ and not (found and MODULES.exists()):
        pytest.skip("needs chromium, and `make clients`")
    assert found, "install chromium, or name its program in CHROMIUM"
    return found


class VisitorRelay(BaseHTTPRequestHandler):
    """Passes the browser's requests to the server's visitor, since a harness has no socket."""

    timeout = 2  # A browser opens connections that it may never use.

    def do_GET(self):
        content = self.rfile.read(int(self.headers.get("content-length", 0)))
        headers = {"referer": self.headers.get("referer", "")}
        response = self.server.visitor.send(self.command, self.path, content=content, headers=headers)
        with suppress(ConnectionError):
            self.send_response(response.status_code)
            for name, value in response.headers.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(response.content)

    def do_POST(self):
        self.do_GET()


def browse_as(visitor: Visitor, script: str, chromium: str, *paths: str) -> int:
    """Run ``script`` with the addresses of ``paths`` on the visitor's dashboard, and return its exit code."""
    with HTTPServer(("127.0.0.1", 0), VisitorRelay) as server:
        server.visitor = visitor
        server.timeout = 0.2
        addresses = [f"http://127.0.0.1:{server.server_port}{path}" for path in paths]
        command = ["node", HERE / script, chromium, *addresses]
        with subprocess.Popen(command, env={**os.environ, "NODE_PATH": str(MODULES)}) as browser:
            while browser.poll() is None:
                server.handle_request()
    return browser.returncode
