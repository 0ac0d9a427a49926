"""A read-only GitHub with generated repositories, for a person's token and for an App. It has no rate limit.

As a process: ``python -m benchmarks.servers.github PORT SHAPE_AS_JSON DELAY``. ``GET /_counts`` returns the ``Counts``,
and ``DELETE /_counts`` resets them too. In a test::

    with serving(Shape(repositories=2, items=30)) as github:
        ...  # use github.url and TOKEN
        github.edit("repo-1", 1, body="Depends on #3")
"""

import json
import re
import sys
import threading
import time
from base64 import b64encode
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from copy import replace
from dataclasses import dataclass, field
from functools import partial
from hashlib import sha1
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qsl, unquote, urlencode, urlsplit

import msgspec

from benchmarks.inputs.generated import OWNER, Comment, Item, Repository, Shape, generate
from benchmarks.inputs.sandbox import APP_ID
from benchmarks.servers.github_json import Json, Located, View, iso, user
from bot.github.app_permissions import EVENTS, PERMISSIONS

TOKEN = "ghp_generated"
"""Can push to all repositories. So can any other token, except the next."""
READER_TOKEN = "ghp_reader"
"""Cannot push, so it gets 403 for collaborators."""

Query = dict[str, str]
_LIST = re.compile(r"/repos/[^/]+/[^/]+/(issues|pulls)(/comments)?|/(orgs|users)/[^/]+/repos")


@dataclass(slots=True)
class Counts:
    """``pages``: path and query of each request for a page of repositories, or of a repository's items or comments."""

    requests: int = 0
    not_get: int = 0
    not_modified: int = 0
    most_at_a_time: int = 0
    pages: list[str] = field(default_factory=list)


@dataclass(frozen=True, slots=True)
class _Paged:
    """A list of which only the requested page is turned into JSON. ``key``: where an object holds the page."""

    entries: Sequence[Any]
    show: Callable[[Any], Json]
    key: str | None = None


Found = Json | _Paged | int
"""A number is the status of a refusal."""


class GitHub(ThreadingHTTPServer):
    """``delay``: seconds before each answer. It listens before it generates, since texts contain its address."""

    request_queue_size = 128

    def __init__(self, shape: Shape, delay: float = 0, port: int = 0) -> None:
        super().__init__(("127.0.0.1", port), _Handler)
        self.url, self.delay = f"http://127.0.0.1:{self.server_port}", delay
        self.data = generate(shape, self.url)
        self.counts = Counts()
        self._lock, self._running = threading.Lock(), 0
        self.changed()

    def changed(self) -> None:
        """Call this after you changed ``data`` yourself."""
        self._view = View(self.data, self.url)
        self._selections: dict[tuple[str, ...], list[Any]] = {}

    def edit(self, name: str, number: int, **fields: Any) -> None:
        """Set fields of an ``Item``. It counts as updated now, and later than before."""
        items = self.data[name].items
        now = max(int(time.time()), items[number].updated + 1)
        items[number] = replace(items[number], **{"updated": now, **fields})
        self.changed()

    def comment(self, name: str, number: int, author: str, body: str) -> Comment:
        self.edit(name, number)
        repo = self.data[name]
        now, fresh = repo.items[number].updated, repo.id * 10**6 + len(repo.comments)
        repo.comments.append(Comment(fresh, number, author, body, now, now))
        self.changed()
        return repo.comments[-1]

    def take_counts(self) -> Counts:
        """The counts since the last call."""
        with self._lock:
            taken, self.counts = self.counts, Counts()
        return taken

    @contextmanager
    def counting(self, method: str, target: str) -> Iterator[Counts]:
        with self._lock:
            counts = self.counts
            self._running += 1
            counts.requests += 1
            counts.not_get += method != "GET"
            counts.most_at_a_time = max(counts.most_at_a_time, self._running)
            if _LIST.fullmatch(urlsplit(target).path):
                counts.pages.append(target)
        try:
            yield counts
        finally:
            with self._lock:
                self._running -= 1

    def find(self, path: str, query: Query, *, push: bool) -> Found:
        match path.split("/")[1:]:
            case ["repos", owner, name, *rest] if owner.lower() == OWNER:
                repo = self.data.get(name.lower())
                return 404 if repo is None else self._in_repository(repo, rest, query, push)
            case ["orgs" | "users", owner, "repos"] if owner.lower() == OWNER:
                return _Paged([*self.data.values()], partial(self._repository, push=push))
            case ["installation", "repositories"]:
                return _Paged([*self.data.values()], self._view.repository, "repositories")
            case ["user", "repos"] | ["app", "hook", "deliveries"]:
                return _Paged([], dict)
            case ["app", "installations"]:
                return _Paged([self._installation()], dict)
            case _:
                return self._single(path)

    def _single(self, path: str) -> Found:
        match path.split("/")[1:]:
            case ["user"]:
                return user(self.url, "visitor")
            case ["orgs" | "users" as kind, login] if kind == "users" or login == OWNER:
                return user(self.url, login)
            case ["app"]:
                app = {"id": APP_ID, "slug": "ecos", "name": "ecos", "owner": user(self.url, OWNER)}
                return app | {"permissions": PERMISSIONS, "events": EVENTS}
            case ["app", "installations", "1"]:
                return self._installation()
            case _:
                return 404

    def _installation(self) -> Json:
        return {
            "id": 1, "app_id": APP_ID, "account": user(self.url, OWNER), "suspended_at": None,
            "repository_selection": "all", "permissions": PERMISSIONS, "events": EVENTS,
        }  # fmt: skip

    def _repository(self, repo: Repository, push: bool) -> Json:
        return self._view.repository(repo) | {"permissions": _permissions(push)}

    def _in_repository(self, repo: Repository, path: list[str], query: Query, push: bool) -> Found:
        match path:
            case []:
                return self._repository(repo, push)
            case ["installation"]:
                return self._installation()
            case ["issues" | "pulls"] | ["issues" | "pulls", "comments"]:
                return self._list(repo, "/".join(path), query)
            case ["issues" | "pulls" as kind, number, *rest] if number.isdecimal():
                item = repo.items.get(int(number))
                if item is not None and (item.pull or kind == "issues"):
                    return self._of_item((repo, item), "/".join((kind, *rest)), query)
            case ["collaborators", *rest]:
                return self._roles(repo, rest) if push else 403
            case ["contents", *rest] if (name := "/".join(rest)) in repo.files:
                return _file(name, repo.files[name].encode())
        return 404

    def _roles(self, repo: Repository, path: list[str]) -> Found:
        def collaborator(login: str) -> Json:
            push = login in repo.members
            role = {"role_name": "write" if push else "read", "permissions": _permissions(push)}
            return user(self.url, login) | role

        match path:
            case []:
                return _Paged(repo.members, collaborator)
            case [login, "permission"]:
                one = collaborator(login)
                return {"permission": one["role_name"], "role_name": one["role_name"], "user": one}
            case _:
                return 404

    def _list(self, repo: Repository, name: str, query: Query) -> _Paged:
        """The filtered and sorted list is kept for its next pages."""
        view, of_items = self._view, "/" not in name
        lists: dict[str, tuple[Sequence[Item | Comment], Callable[..., Json]]] = {
            "issues": ([*repo.items.values()], view.issue),
            "pulls": ([one for one in repo.items.values() if one.pull], view.pull),
            "issues/comments": (repo.comments, view.comment),
            "pulls/comments": (repo.review_comments, view.review_comment),
        }
        entries, show = lists[name]
        state, since = query.get("state", "open"), query.get("since", "")
        order = query.get("sort", "created")
        direction = query.get("direction", "desc" if of_items else "asc")
        key = repo.name, name, state, since, order, direction
        if key not in self._selections:
            self._selections[key] = sorted(
                (one for one in _since(entries, since) if _has_state(one, state)),
                key=lambda one: (one.updated if order == "updated" else one.created, one.id),
                reverse=direction == "desc",
            )
        return _Paged(self._selections[key], partial(show, repo))

    def _of_item(self, located: Located, path: str, query: Query) -> Found:
        view, (repo, item), since = self._view, located, query.get("since", "")
        place = repo.name, item.number

        def issues(found: Sequence[Located]) -> _Paged:
            return _Paged(found, lambda one: view.issue(*one))

        answers: dict[str, Callable[[], Found]] = {
            "issues": lambda: view.issue(repo, item),
            "pulls": lambda: view.pull(repo, item),
            "issues/comments": lambda: _Paged(_since(view.comments[place], since), partial(view.comment, repo)),
            "pulls/comments": lambda: _Paged(
                _since(view.review_comments[place], since), partial(view.review_comment, repo)
            ),
            "issues/timeline": lambda: _Paged(view.mentions[place], lambda one: view.cross_reference(*one)),
            "issues/parent": lambda: view.issue(*view.at(item.parent)) if item.parent else 404,
            "issues/sub_issues": lambda: issues(view.children[place]),
            "issues/dependencies/blocked_by": lambda: issues([*map(view.at, item.blockers)]),
            "issues/dependencies/blocking": lambda: issues(view.blocked[place]),
        }
        return answers[path]() if path in answers else 404


def _since(entries: Sequence[Item | Comment], since: str) -> Sequence[Item | Comment]:
    return [one for one in entries if iso(one.updated) >= since] if since else entries


def _has_state(one: Item | Comment, state: str) -> bool:
    return isinstance(one, Comment) or state in ("all", "open" if one.open else "closed")


def _permissions(push: bool) -> Json:
    return {"pull": True, "triage": push, "push": push, "maintain": False, "admin": False}


def _file(path: str, content: bytes) -> Json:
    return {
        "type": "file", "path": path, "size": len(content), "sha": sha1(content).hexdigest(),
        "encoding": "base64", "content": b64encode(content).decode(),
    }  # fmt: skip


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: GitHub

    def _handle(self) -> None:
        self.rfile.read(int(self.headers.get("content-length", 0)))
        github, headers = self.server, dict[str, str]()
        if self.path == "/_counts":
            counts = github.take_counts() if self.command == "DELETE" else github.counts
            self._send(200, msgspec.json.encode(counts), headers)
            return
        # The count ends before the answer leaves, or the client's next request could overlap with it.
        with github.counting(self.command, self.path) as counts:
            time.sleep(github.delay)
            status, value = self._answer(headers)
            body = msgspec.json.encode(value)
            if status == 200:
                headers["etag"] = f'W/"{sha1(body).hexdigest()}"'
                if headers["etag"] == self.headers.get("if-none-match"):
                    status, body = 304, b""
                    counts.not_modified += 1
        self._send(status, body, headers)

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = _handle  # noqa: N815 names of the base class

    def _answer(self, headers: dict[str, str]) -> tuple[int, object]:
        """Adds ``link`` to ``headers`` if there is a next page."""
        url = urlsplit(self.path)
        if (self.command, url.path) == ("POST", "/app/installations/1/access_tokens"):
            expires = iso(int(time.time()) + 3_600)
            return 201, {"token": "ghs_app", "expires_at": expires, "permissions": PERMISSIONS}
        query = dict(parse_qsl(url.query))
        push = not self.headers.get("authorization", "").endswith(READER_TOKEN)
        found = self.server.find(unquote(url.path), query, push=push) if self.command == "GET" else 403
        if isinstance(found, int):
            return found, {"message": "Not Found" if found == 404 else "Resource not accessible"}
        if isinstance(found, dict):
            return 200, found
        size, page = min(int(query.get("per_page", 30)), 100), int(query.get("page", 1))
        if page * size < len(found.entries):
            following = urlencode(query | {"page": str(page + 1)})
            headers["link"] = f'<{self.server.url}{url.path}?{following}>; rel="next"'
        shown = [*map(found.show, found.entries[(page - 1) * size : page * size])]
        return 200, {"total_count": len(found.entries), found.key: shown} if found.key else shown

    def _send(self, status: int, body: bytes, headers: dict[str, str]) -> None:
        self.send_response(status)
        self.send_header("content-type", "application/json; charset=utf-8")
        self.send_header("content-length", str(len(body)))
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        """No line for each request."""


@contextmanager
def serving(shape: Shape, delay: float = 0) -> Iterator[GitHub]:
    """Serve from a thread of this process, on a free port."""
    with GitHub(shape, delay) as github:
        thread = threading.Thread(target=github.serve_forever, args=(0.02,))
        thread.start()
        try:
            yield github
        finally:
            github.shutdown()
            thread.join()


if __name__ == "__main__":
    with GitHub(Shape(**json.loads(sys.argv[2])), float(sys.argv[3]), int(sys.argv[1])) as server:
        print("ready", flush=True)
        server.serve_forever()
