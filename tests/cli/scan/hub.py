"""The simulated GitHub behind respx, at the address of the real one, and a story to scan."""

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from functools import cache
from typing import Any

import httpx
import pytest
from immutables import Map

from bot.lab.sandbox import acts
from bot.lab.sandbox.stories.story import Story, parse_story
from bot.lab.sandbox.wire import Answered, Request
from bot.lab.sandbox.world import World
from bot.system.clock import wall_clock
from bot.vocabulary import DAY, CommentId, Instant, IssueRef, RepoName
from tests.lab.sandbox.client import person

Json = dict[str, Any]
Trouble = Callable[[httpx.Request], httpx.Response | None]
API, WEB, LIB = (RepoName("octo", name) for name in ("api", "web", "lib"))
ANNA, RITA = "ghp_anna", "ghp_rita"
"""Anna may push to all repositories. Rita may only read, so GitHub tells her nobody's rights."""
HOSTILE = "\x1b[2J\x1b]0;t\x07\x9b\u202e [bold]b[/bold] [/x] :smile: <script>alert(1)</script>\nsecond line"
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
"""Those of ``octo`` after :func:`populate`."""


@cache
def story() -> Story:
    return parse_story(STORY, "scanned.yml")


def populate(world: World) -> CommentId:
    """Adds tokens, and yesterday's relations and comments, of which no webhook was sent. Returns that on api#6."""
    for login in ("anna", "rita", "solo"):
        person(world, login)
    at = Instant(wall_clock() - DAY)
    world.act(acts.AddSubIssue("anna", API, 5, IssueRef(API, 1)), at)
    world.act(acts.Block("anna", API, 5, IssueRef(LIB, 2)), at)
    world.act(acts.Comment("tom", WEB, 2, "Part of octo/api#1"), at)
    world.act(acts.Comment("anna", API, 2, "Thank you"), at)
    comment = world.act(acts.Comment("anna", API, 6, "Depends on #2"), at)
    forget_webhooks(world)
    return CommentId(comment.id)


def forget_webhooks(world: World) -> None:
    """As if the App had not been installed yet."""
    world.due_webhooks(wall_clock())
    world.store = replace(world.store, deliveries=Map())


@dataclass
class Hub:
    """``trouble`` may answer in place of the world. ``page``: the most entries on a page."""

    world: World
    comment: CommentId
    trouble: Trouble = lambda _: None
    page: int = 100
    requests: list[httpx.Request] = field(default_factory=list)

    def act(self, act: acts.Act) -> int:
        return self.world.act(act, wall_clock()).id

    def take(self) -> list[str]:
        """Path and query of each request since the last call."""
        taken, self.requests = self.requests, []
        return [one.url.raw_path.decode() for one in taken]

    def answer(self, request: httpx.Request) -> httpx.Response:
        self.requests.append(request)
        return self.trouble(request) or self.usual(request)

    def usual(self, request: httpx.Request) -> httpx.Response:
        """The simulated GitHub wants a token for most lists, so a request without one gets a stranger's."""
        query = dict(request.url.params)
        query |= {"per_page": str(self.page)} if "per_page" in query else {}
        headers = {"authorization": f"Bearer {RITA}"} | dict(request.headers)
        asked = Request(request.method, request.url.path, query, headers)
        answer = self.world.handle(asked, wall_clock())
        assert isinstance(answer, Answered)
        said = answer.response
        return httpx.Response(said.status, headers=dict(said.headers), content=said.body)


def at(part: str, answer: httpx.Response) -> Trouble:
    """``answer`` for each request whose address contains ``part``."""
    return lambda request: (
        httpx.Response(answer.status_code, headers=answer.headers, content=answer.content)
        if part in str(request.url)
        else None
    )


def refusal(status: int, message: str, **headers: str) -> httpx.Response:
    named = {name.replace("_", "-"): value for name, value in headers.items()}
    return httpx.Response(status, headers=named, json={"message": message})


USED_UP = refusal(
    403, "API rate limit exceeded", x_ratelimit_remaining="0", x_ratelimit_reset="9999999999"
)
BAD_GATEWAY = httpx.Response(502, text="<html>Bad Gateway</html>")


def long(value: str) -> object:
    """A parameter that only ``make test-long`` uses."""
    return pytest.param(value, marks=pytest.mark.long)


def short(item: str) -> str:
    return item.removeprefix("octo/")


def links(found: Json) -> set[str]:
    """The confirmed ones."""
    confirmed = (one for one in found["links"] if one["confirmed"])
    return {f"{short(one['source'])} {one['relation']} {short(one['target'])}" for one in confirmed}


def names(rows: list[Json]) -> set[str]:
    return {short(one["item"]) for one in rows if "item" in one}


def contents(found: Json) -> Json:
    """What must not depend on how often, or in which order, scans ran."""
    return {key: found[key] for key in ("items", "links", "plans", "partial", "rights_unknown")}
