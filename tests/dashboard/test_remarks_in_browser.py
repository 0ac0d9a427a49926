"""Remarks in Chromium. The steps are in remarks.mjs."""

import os
import subprocess
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from bot.lab.sandbox import acts
from bot.record.text import read_span
from bot.state.feature_tables.repairs import get_repair_state
from tests.dashboard.browser_harness import HERE, MODULES
from tests.dashboard.browser_harness import chromium as chromium
from tests.dashboard.night_harness import Work, play_night
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.joint_harness import API
from tests.replica.harness import parse_issue_name


class VisitorRelay(BaseHTTPRequestHandler):
    """Passes the browser's requests to the server's visitor, whose dashboard runs in virtual time."""

    timeout = 2  # A browser opens connections that it may never use.

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        response = self.server.visitor.send(self.command, self.path, content=body)
        with suppress(ConnectionError):
            self.send_response(response.status_code)
            for name, value in response.headers.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(response.content)

    def do_GET(self):
        self.do_POST()


@pytest.mark.long
def test_remarks_from_two_tabs_with_and_without_a_script_are_each_sent_once(chromium):
    night = play_night([Work("Weigh", API, {"a.py": "grams = 1\ntotal = 2\n"})])
    pull = parse_issue_name(night.pulls[API])
    night.act(acts.Review("anna", pull.repo, pull.number, "Why 2?", True, path="a.py", line=2))
    night.end_checks()
    with HTTPServer(("127.0.0.1", 0), VisitorRelay) as server:
        server.visitor = Visitor(night, "anna")
        server.timeout = 0.2
        address = f"http://127.0.0.1:{server.server_port}{night.path}"
        command = ["node", HERE / "remarks.mjs", chromium, address]
        with subprocess.Popen(command, env={**os.environ, "NODE_PATH": str(MODULES)}) as browser:
            while browser.poll() is None:
                server.handle_request()

    assert browser.returncode == 0
    requests = get_repair_state(night.get_item_id(night.pulls[API]), night.state).requests
    words = [read_span(request.wish.words, night.history.get_text) for request in requests]
    assert words == ["By mouse, edited", "Just before a reload", "Without a script"]
