"""A read-only GitHub that serves recorded repositories, as the token of a stranger sees them."""

import gzip
import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from hashlib import sha256
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from urllib.parse import parse_qsl, urlencode, urlsplit

LIST_BY_PATH = {
    "issues": "issues",
    "pulls": "pulls",
    "issues/comments": "comments",
    "pulls/comments": "review_comments",
}
THREAD_LISTS = {
    "issues/comments": ("comments", "issue_url"),
    "pulls/comments": ("review_comments", "pull_request_url"),
    "pulls/reviews": ("reviews", "pull_request_url"),
}
"""For each list of one item: the recorded list of its repository, and the field that names the item."""
NOT_RECORDED = re.compile(r"issues/events|labels|\w+/\d+/(sub_issues|dependencies/\w+|events|timeline|files|reactions)")
"""These lists are served empty."""


def apply_query(entries, query):
    """Filter and sort ``entries`` as GitHub does by the parameters ``state``, ``since``, ``sort`` and ``direction``."""
    state = query.get("state", "all")
    since = query.get("since", "")
    sort_field = "updated_at" if query.get("sort") == "updated" else "created_at"
    chosen = [entry for entry in entries if state in ("all", entry.get("state"))]
    chosen = [entry for entry in chosen if (entry.get("updated_at") or "") >= since]
    chosen.sort(key=lambda entry: (entry.get(sort_field) or "", entry["id"]))
    return chosen[::-1] if query.get("direction") == "desc" else chosen


def read_repository(recording, path, query):
    """Return the resource at ``path`` below a repository, or None if there is none."""
    if not path:
        rights = {"pull": True, "triage": False, "push": False, "admin": False}
        return recording["repository"] | {"permissions": rights}
    if path in ("issues", "pulls"):
        return apply_query(recording[path], {"state": "open", "direction": "desc"} | query)
    if path in LIST_BY_PATH:
        return apply_query(recording[LIST_BY_PATH[path]], query)
    if NOT_RECORDED.fullmatch(path):
        return []
    match = re.fullmatch(r"([a-z/]+)/(\d+)(/\w+)?", path)
    if match is None:
        return None
    kind, number, part = match.groups("")
    if part and kind + part in THREAD_LISTS:
        name, item_field = THREAD_LISTS[kind + part]
        thread = [entry for entry in recording[name] if entry[item_field].endswith(f"/{number}")]
        return apply_query(thread, query)
    if part or kind not in LIST_BY_PATH:
        return None
    key = "id" if kind.endswith("comments") else "number"
    entries = recording[LIST_BY_PATH[kind]]
    return next((entry for entry in entries if entry[key] == int(number)), None)


class RecordedGitHub(ThreadingHTTPServer):
    """The server, on a free port of this machine. It answers every write with an error."""

    def __init__(self, file: Path) -> None:
        super().__init__(("127.0.0.1", 0), RequestHandler)
        self.recordings = json.loads(gzip.decompress(file.read_bytes()))
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.methods: list[str] = []
        """The method of each request so far."""

    def read_resource(self, path, query):
        """Return the resource at ``path``, or None if there is none."""
        if match := re.fullmatch(r"/repos/([^/]+/[^/]+)/?(.*)", path):
            recording = self.recordings.get(match[1].lower())
            return recording and read_repository(recording, match[2], query)
        repositories = [recording["repository"] for recording in self.recordings.values()]
        owner = repositories[0]["owner"]
        if re.fullmatch(rf"/(orgs|users)/{owner['login']}(/repos)?", path):
            return repositories if path.endswith("/repos") else owner
        visitor = {"login": "visitor", "id": 1, "type": "User"}
        return {"/user": visitor, "/user/repos": [], "/user/orgs": []}.get(path)


class RequestHandler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_request(self, *_) -> None:
        self.server.methods.append(self.command)

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        query = dict(parse_qsl(url.query))
        resource = self.server.read_resource(url.path, query)
        if "/collaborators" in url.path:
            self.send_json(403, {"message": "Must have push access to view collaborators."}, {})
        elif resource is None:
            self.send_json(404, {"message": "Not Found"}, {})
        elif isinstance(resource, list):
            self.send_page(resource, url.path, query)
        else:
            self.send_json(200, resource, {})

    def send_page(self, entries, path, query) -> None:
        size = min(int(query.get("per_page", 30)), 100)
        page = int(query.get("page", 1))
        headers = {}
        if len(entries) > page * size:
            next_query = urlencode(query | {"page": page + 1})
            headers["Link"] = f'<{self.server.url}{path}?{next_query}>; rel="next"'
        self.send_json(200, entries[(page - 1) * size : page * size], headers)

    def send_json(self, status, value, headers) -> None:
        body = json.dumps(value).encode()
        if status == 200:
            headers["ETag"] = f'W/"{sha256(body).hexdigest()}"'
            if self.headers.get("If-None-Match") == headers["ETag"]:
                status = 304
                body = b""
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        for name, text in headers.items():
            self.send_header(name, text)
        self.end_headers()
        self.wfile.write(body)


@contextmanager
def serve_recording(file: Path) -> Iterator[RecordedGitHub]:
    """Serve the repositories that are recorded in ``file`` until the block ends."""
    with RecordedGitHub(file) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
