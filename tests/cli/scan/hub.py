"""A simulated GitHub that respx serves at the real GitHub's address, and the repositories that scan tests read."""

from collections.abc import Callable
from copy import replace
from dataclasses import dataclass, field
from functools import cache
from typing import Any

import httpx
import pytest

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import DAY, CommentId, Instant, IssueRef, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.stories.story import Story, parse_story
from bot.lab.sandbox.wire import Answered, Request
from bot.lab.sandbox.world import World
from bot.system.clock import wall_clock
from tests.lab.sandbox.client import person

Json = dict[str, Any]
ResponseOverride = Callable[[httpx.Request], httpx.Response | None]
"""A function that returns a response in place of the simulated GitHub's, or None to leave the request to it."""
API, WEB, LIB = (RepoName("octo", name) for name in ("api", "web", "lib"))
ANNA, RITA = "ghp_anna", "ghp_rita"
"""The tokens of two users. Anna may push to all repositories. Rita may only read, so GitHub hides permissions
from her.
"""
HOSTILE = "\x1b[2J\x1b]0;t\x07\x9b\u202e [bold]b[/bold] [/x] :smile: <script>alert(1)</script>\nsecond line"
"""A title with terminal escape codes, markup, HTML and a line break."""
STORY = """
name: scanned
ecosystem:
  app: ecos
  owners:
    octo: {}
    solo: {kind: user, installed: false}
  users: {anna: {}, tom: {}, rita: {}, otto: {}}
  repositories:
    octo/api:
      visibility: public
      roles: {anna: admin, tom: triage, rita: read}
      issues:
        - {number: 1, by: anna, title: Release, body: "- [ ] #2\\n- [ ] #3\\n- [ ] web#1\\n- [ ] Tell the users"}
        - {number: 2, by: tom, title: Schema}
        - {number: 3, by: anna, title: Endpoint, body: "Depends on lib#1"}
        - {number: 4, by: anna, title: Migration, body: "Part of #1"}
        - {number: 5, by: anna, title: Cache}
        - {number: 6, by: anna, title: Metrics}
        - {number: 7, by: anna, title: Add the schema, body: "Fixes #2", pull: true}
        - {number: 8, by: anna, title: Old, opened: 2025-01-01, closed: 2025-01-02}
        - {number: 9, by: anna, title: Unrelated, body: "See #8"}
    octo/web:
      visibility: public
      roles: {anna: admin, tom: triage}
      issues:
        - {number: 1, by: anna, title: Form}
        - {number: 2, by: tom, title: Styles}
        - {number: 3, by: anna, title: Icons}
    octo/lib:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 1, by: anna, title: Parser}
        - {number: 2, by: anna, title: Printer}
    solo/open:
      visibility: public
      issues:
        - {number: 1, by: solo, title: Public, body: "Depends on octo/api#5"}
    solo/secret:
      visibility: private
      issues:
        - {number: 1, by: solo, title: Private, body: "Depends on open#1"}
acts:
  - {at: 2025-03-02T09:00:00Z, by: anna, comment: "api#1", body: hello}
expect: []
"""
LINKS = {
    "api#1 relates api#2",
    "api#1 relates api#3",
    "api#1 relates web#1",
    "api#3 depends-on lib#1",
    "api#4 part-of api#1",
    "api#5 part-of api#1",
    "api#5 depends-on lib#2",
    "api#6 depends-on api#2",
    "api#7 closes api#2",
    "api#9 relates api#8",
    "web#2 part-of api#1",
}
"""The confirmed links in the repositories of ``octo`` after :func:`add_tokens_and_history`."""


@cache
def load_scan_story() -> Story:
    return parse_story(STORY, "scanned.yml")


def add_tokens_and_history(world: World) -> CommentId:
    """Add user tokens, and relations and comments dated yesterday. Return the id of the comment on api#6.

    No webhook is sent for these changes.
    """
    for login in ("anna", "rita", "solo"):
        person(world, login)
    yesterday = Instant(wall_clock() - DAY)
    world.act(acts.AddSubIssue("anna", API, 5, IssueRef(API, 1)), yesterday)
    world.act(acts.Block("anna", API, 5, IssueRef(LIB, 2)), yesterday)
    world.act(acts.Comment("tom", WEB, 2, "Part of octo/api#1"), yesterday)
    world.act(acts.Comment("anna", API, 2, "Thank you"), yesterday)
    comment = world.act(acts.Comment("anna", API, 6, "Depends on #2"), yesterday)
    forget_webhooks(world)
    return CommentId(comment.id)


def forget_webhooks(world: World) -> None:
    """Discard all pending and recorded webhook deliveries, as if the App had not been installed yet."""
    world.due_webhooks(wall_clock())
    world.store = replace(world.store, deliveries=Map())


@dataclass
class MockedGitHub:
    """Answers httpx requests from a simulated GitHub, records them, and lets a test inject failures."""

    world: World
    comment: CommentId
    """The id of the comment "Depends on #2" on api#6."""
    trouble: ResponseOverride = lambda _: None
    """A function that sees each request first, and may return a response in place of the simulated GitHub's."""
    page: int = 100
    """The maximum number of entries on a page of a list."""
    requests: list[httpx.Request] = field(default_factory=list)

    def act(self, act: acts.Act) -> int:
        """Perform a user's action on the simulated GitHub now, and return the id of its effect, such as a new
        comment's id.
        """
        return self.world.act(act, wall_clock()).id

    def take_request_paths(self) -> list[str]:
        """Return the path and query of each request since the last call, and clear the record of requests."""
        taken, self.requests = self.requests, []
        return [request.url.raw_path.decode() for request in taken]

    def answer(self, request: httpx.Request) -> httpx.Response:
        """Record ``request``, and return the response of ``trouble`` if there is one, or else the simulated
        GitHub's.
        """
        self.requests.append(request)
        return self.trouble(request) or self.answer_from_simulation(request)

    def answer_from_simulation(self, request: httpx.Request) -> httpx.Response:
        """Return the simulated GitHub's response to ``request``, without any injected failure.

        The simulated GitHub requires a token for most lists, so a request without one gets the token of Rita,
        who may only read.
        """
        query = dict(request.url.params)
        query |= {"per_page": str(self.page)} if "per_page" in query else {}
        headers = {"authorization": f"Bearer {RITA}"} | dict(request.headers)
        simulated_request = Request(request.method, request.url.path, query, headers)
        answer = self.world.handle(simulated_request, wall_clock())
        assert isinstance(answer, Answered)
        response = answer.response
        return httpx.Response(response.status, headers=dict(response.headers), content=response.body)


def override_urls_containing(part: str, answer: httpx.Response) -> ResponseOverride:
    """Return an override that responds with ``answer`` to each request whose URL contains ``part``."""
    return lambda request: (
        httpx.Response(answer.status_code, headers=answer.headers, content=answer.content)
        if part in str(request.url)
        else None
    )


def build_github_error(status: int, message: str, **headers: str) -> httpx.Response:
    """Return an error response in GitHub's format. Underscores in the names of ``headers`` become hyphens."""
    named = {name.replace("_", "-"): value for name, value in headers.items()}
    return httpx.Response(status, headers=named, json={"message": message})


RATE_LIMIT_EXCEEDED = build_github_error(
    403, "API rate limit exceeded", x_ratelimit_remaining="0", x_ratelimit_reset="9999999999"
)
BAD_GATEWAY = httpx.Response(502, text="<html>Bad Gateway</html>")


def mark_param_long(value: str) -> object:
    """Return ``value`` as a pytest parameter that only ``make test-long`` runs."""
    return pytest.param(value, marks=pytest.mark.long)


def strip_octo_prefix(item: str) -> str:
    return item.removeprefix("octo/")


def collect_confirmed_links(scan: Json) -> set[str]:
    """Return the confirmed links in a scan's JSON output, as strings such as "api#3 depends-on lib#1"."""
    confirmed = (link for link in scan["links"] if link["confirmed"])
    return {
        f"{strip_octo_prefix(link['source'])} {link['relation']} {strip_octo_prefix(link['target'])}"
        for link in confirmed
    }


def collect_item_names(rows: list[Json]) -> set[str]:
    """Return the short names, such as "api#3", of the items in ``rows``."""
    return {strip_octo_prefix(row["item"]) for row in rows if "item" in row}


def select_stable_fields(scan: Json) -> Json:
    """Return the fields of a scan's JSON output that must not depend on how often, or in which order, scans ran."""
    return {key: scan[key] for key in ("items", "links", "plans", "partial", "rights_unknown")}
