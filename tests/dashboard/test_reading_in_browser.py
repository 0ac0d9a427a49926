"""Reading a large review in Chromium. The checks are in reading.mjs."""

import os
import subprocess
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from bot.dashboard.review import branches
from tests.dashboard.browser_harness import HERE, MODULES
from tests.dashboard.browser_harness import chromium as chromium
from tests.dashboard.night_harness import Work, play_night
from tests.dashboard.visitor import Visitor


class VisitorProxy(BaseHTTPRequestHandler):
    """Passes the browser's requests to the server's visitor, since a harness has no socket."""

    timeout = 2  # Chromium also opens connections that it does not use.

    def do_GET(self):
        content = self.rfile.read(int(self.headers.get("content-length", 0)))
        headers = {"referer": self.headers.get("referer", "")}
        response = self.server.visitor.send(self.command, self.path, content=content, headers=headers)
        self.send_response(response.status_code)
        for name, value in response.headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(response.content)

    def do_POST(self):
        self.do_GET()


@pytest.mark.long
def test_diffs_load_as_needed_and_keys_step_through_files(chromium, monkeypatch):
    monkeypatch.setattr(branches, "MAX_INLINE_COMMITS", 1)
    lock = "".join(f"package {index}\n" for index in range(150))
    code = "def pay(order):\n    return round(order.net, 2)\n"
    first = Work("Pay", files={"pay.py": code, "yarn.lock": lock})
    night = play_night([first, Work("Add VAT", files={"pay.py": code.replace("net", "gross")})])
    with HTTPServer(("127.0.0.1", 0), VisitorProxy) as server:
        server.visitor = Visitor(night, "anna")
        server.timeout = 0.2
        address = f"http://127.0.0.1:{server.server_port}{night.path}"
        command = ["node", str(HERE / "reading.mjs"), chromium, address]
        with subprocess.Popen(command, env={**os.environ, "NODE_PATH": str(MODULES)}) as browser:
            while browser.poll() is None:
                server.handle_request()
    assert browser.returncode == 0
