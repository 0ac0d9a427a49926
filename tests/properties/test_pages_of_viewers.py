"""P6: two worlds that differ only in what a viewer may not see give the same status and bytes on every page.

The viewer first opens the pages, which fills the caches. Then rights are removed or a repository is hidden.
Forms and the events of open pages are compared too.
Operators see figures of the whole installation, so their own pages are only searched for hidden names.
"""

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from copy import replace
from dataclasses import dataclass
from html import unescape
from random import Random
from typing import Any
from urllib.parse import urldefrag, urljoin

import pytest

from bot.api.arguments import Arguments
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import DAY, Instant, Permission, RepoName
from bot.dashboard import actions, plan, profile_forms, viewers
from bot.dashboard.forecast import forecast_completion
from bot.dashboard.graphs.ecosystem import DependencyMap
from bot.dashboard.home.rows import Reviews
from bot.dashboard.issue.link_forms import LINK_FORMS
from bot.dashboard.page import Forbidden, NotFound, Page, Request, Viewer
from bot.dashboard.pages import activity, agents, deliveries, ecosystem, home, masters, search
from bot.dashboard.runs import pages as runs
from bot.dashboard.visible_state import filter_visible_state
from bot.dashboard.web import Dashboard, list_all_pages
from bot.features.agents.sessions.tools import arguments as session_tools
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.messaging.events.record import EventRecord
from bot.record.policy import Agent
from bot.runner_api import agent_tools as tools
from tests.conftest import LONG
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts
from tests.dashboard.web_harness import open_event_stream
from tests.features.agents.claims.harness import MINUTE, AgentHarness
from tests.properties.all_pages import (
    CHORE,
    OTHER,
    PLAN,
    PULL,
    WAZAA,
    PathParameters,
    build_item_path_parameters,
    list_page_paths,
    populate_agent_runs,
    populate_dashboard,
    start_agent_attempt,
    to_json_path,
)
from tests.properties.rights_of_agents_harness import (
    RELATIONS,
    PropertyViolated,
    build_change_to_private,
    build_role_change,
)
from tests.replica.harness import build_seeded_store, build_test_policy, parse_issue_name
from tests.replica.virtual import SimulationSettings
from tests.work.gate import STORY, GateHarness

pytestmark = pytest.mark.slow

SECRET = "Login forgets Geheimnis"
LINK = re.compile(r'href="(?!/static|/sign-)([/?][^"]*)"')
COMMENT = re.compile(r"(?<=issuecomment-)\d+|(?<=data-version=\")\w+")
"""GitHub's numbers of comments, and the digest of the twin, which has them."""
SEARCHES = ("q=Login", "q=7", "q=work&status=blocked", "worker=insider", "label=bug")
NAMING = (
    *("/search?repository={name}", "/search?q={name}%23{number}", "/activity?repository={name}"),
    *(
        "/map?repository={name}",
        "/map?plan={owner}/{name}/{number}",
        "/runs/{owner}/{name}/{number}",
        "/runs/{owner}/{name}/{number}/transcript",
    ),
    "/masters/gerivdb/WAZAA/29?under={owner}/{name}%23{number}",
    "/masters/gerivdb/WAZAA/29?view=board&repository={name}",
    "/masters/gerivdb/WAZAA/29?view=graph&repository={name}",
)
"""Addresses in which a viewer can try the name of a repository."""
FAR = RepoName("far", "lib")
"""Public, but ecos knows of it only because a hidden issue depends on it."""


@dataclass(frozen=True)
class Case:
    """After the ``changes``, ``login`` may not see the repository of ``hidden``, a master issue."""

    login: str | None
    hidden: str
    changes: tuple[acts.Act, ...] = ()
    operator: bool = False


CASES = (
    Case("tom", "Vault#7", (build_role_change("Vault#7", Permission.NONE),), operator=True),
    Case(None, "FLUENCE#20", (build_change_to_private("FLUENCE#20"),)),
    Case("rita", "Vault#7"),
    Case("tom", "Inner#3"),
    Case("tom", "FLUENCE#20", (build_change_to_private("FLUENCE#20"),), operator=True),
    Case(None, "Vault#7"),
)


class World:
    """``dice`` are the same in both worlds, ``secret`` are not. ``busy``: hidden acts in each round."""

    def __init__(self, seed: int, busy: int) -> None:
        self.case = case = CASES[seed % len(CASES)]
        self.dice, self.secret, self.busy = Random(seed), Random(f"{seed} {busy}"), busy
        self.hidden = parse_issue_name(case.hidden)
        rules = build_test_policy(
            master_issues=[str(parse_issue_name(PLAN)), str(self.hidden)], agent_rules={"label": False}
        )
        team = Agent("ada", (WAZAA,)), Agent("insider", (self.hidden.repo,))
        self.harness = harness = AgentHarness(
            replace(rules, agents=team), course=SimulationSettings(seed), store=build_seeded_store(STORY)
        )
        harness.comment_and_settle("anna", case.hidden, f"Part of {PLAN}\n\nNeeded-By: {CHORE}")
        own = populate_dashboard(harness, "A title")
        other = harness.call("insider", session_tools.SessionCreate(case.hidden))["session"]
        self.examples: list[PathParameters] = [{"session": own}, {"session": other}]
        self.examples += map(build_item_path_parameters, (PLAN, case.hidden, f"Crypt#{self.hidden.number}"))
        self.examples.append({"cause": [*harness.history.read()][-1].entry.key})
        self.examples += populate_agent_runs(harness, "A title")
        self.times: list[int] = []
        self.restart()
        self.round(early=True)
        for _, path in list_page_paths(self.examples):
            self.visitor.get(f"{path}?at={self.times[0]}")
        harness.wait(MINUTE - harness.now % MINUTE)
        for change in case.changes:
            harness.act(change)
        harness.settle()

    def restart(self) -> None:
        settings = replace(SETTINGS, operators=("tom",) * self.case.operator)
        self.dashboard = Dashboard(settings, build_dashboard_parts(self.harness), b"key")

    @property
    def visitor(self) -> Visitor:
        return Visitor(self.harness, self.case.login, self.dashboard)

    def round(self, days: int = 0, *, early: bool = False) -> None:
        """``early``: the repository may still be public, where a pull request would end a claim."""
        harness, dice = self.harness, self.dice
        harness.now = Instant(harness.now + days * DAY)
        end = (harness.now // (10 * MINUTE) + 2) * 10 * MINUTE
        harness.settle()
        harness.create_issue("anna", "WAZAA", "More work", f"{dice.choice(RELATIONS)} {self.case.hidden}")
        harness.comment("anna", dice.choice((CHORE, OTHER)), f"{dice.choice(RELATIONS)} ECOYSTEM#236")
        harness.settle()
        if self.busy:
            self.hide(acts.OpenIssue("anna", self.hidden.repo, SECRET, f"Part of {PLAN}"))
            with suppress(UserMistake):
                start_agent_attempt(harness, "insider", SECRET, slot=len(self.times) + 1)
            if not early:
                self.hide(acts.OpenIssue("anna", self.hidden.repo, SECRET, f"Needs {FAR}#{self.busy}"))
        for _ in range(0 if early else self.busy):
            self.hide(self.secret.choice(self.choices()))
        harness.wait(end - 3 * MINUTE - harness.now)
        harness.create_issue("anna", "WAZAA", "Later work", "Part of #29")
        harness.wait(end - harness.now)
        self.times.append((end - MINUTE) // 1000)

    def hide(self, act: acts.Act | Arguments) -> None:
        with suppress(Refusal, UserMistake):
            if isinstance(act, Arguments):
                self.harness.call("insider", act)
            else:
                self.harness.act(act)
        self.harness.wait(self.secret.choice((0, 300, 3_000)))

    def choices(self) -> list[acts.Act | Arguments]:
        dice, item, repo = self.secret, self.case.hidden, self.hidden.repo
        there = "anna", repo, self.hidden.number + dice.choice((0, 0, 1, 2))
        target = dice.choice((PLAN, CHORE, OTHER, PULL))
        link = f"{dice.choice(RELATIONS)} {target}"
        return [
            *[acts.Comment(*there, link)] * 3,
            *[acts.OpenIssue("anna", repo, SECRET, link)] * 3,
            *[acts.OpenPull("anna", repo, SECRET, f"Closes gerivdb/{target}")] * 2,
            acts.Comment(*there, f"/ecos silence {dice.choice(('circle', 'unowned', 'stale'))}"),
            acts.Assign(*there, "anna"),
            acts.CloseIssue(*there),
            acts.MergePull(*there),
            acts.DeleteIssue(*there),
            acts.RenameRepository("anna", repo, "Crypt"),
            tools.Claim(item),
            tools.Ask(item, SECRET),
            session_tools.SessionNote(item, SECRET),
            acts.Comment(*there, "/ecos docs --summary"),
        ]

    def answers(self) -> Iterator[str]:
        """Of every page, now and as of earlier times, of all that they link to, and of the twins."""
        ahead, closed = ["/activity?repository=Crypt", "/activity?type=plan.progressed"], set()
        for page, path in list_page_paths(self.examples):
            if page.operators and self.case.operator:
                closed.add(path)
            elif not LONG and ("Crypt" in path or self.hidden.repo.name in path):
                ahead.append(path)
            else:
                ahead += [path, *(f"{path}?at={at}" for at in self.times if "{owner}" in page.path)]
        ahead += [f"/search?{query}" for query in SEARCHES]
        visitor, insider = self.visitor, Visitor(self.harness, "anna", self.dashboard)
        for address in ahead if LONG else ():
            insider.get(address)  # what she sees is in the caches first
        for address in ahead:
            yield (text := self.read(visitor, address))
            yield self.read(visitor, to_json_path(address))
            for link in LINK.findall(text) if LONG or "at=" not in address else ():
                link = urldefrag(urljoin(address, unescape(link))).url  # noqa: PLW2901
                if link not in (*ahead, *closed) and ".json" not in link:
                    ahead.append(link)
        for address in closed:
            for link in re.findall('"url": "(/[^"]+)', self.read(visitor, to_json_path(address)))[:9]:
                self.read(visitor, to_json_path(link))
        self.harness.wait(MINUTE - self.harness.now % MINUTE)

    def try_names(self) -> None:
        """The name of a repository that the viewer cannot know is answered like one that does not exist."""
        visitor = self.visitor
        for repo, number in ((self.hidden.repo, self.hidden.number), (FAR, self.busy)):
            for address in map(to_json_path, NAMING):
                answers = {
                    visitor.get(address.format(owner=repo.owner, name=name, number=number)).text.replace(name, "")
                    for name in (repo.name, "Nothing")
                }
                if len(answers) > 1:
                    raise PropertyViolated(f"{address} tells that {repo} exists: {answers}")

    def hidden_forms(self) -> Iterator[dict[str, str]]:
        """About what is hidden, with right versions. The first is about what does not exist."""
        repo, state = self.harness.get_item_id(CHORE).repo, self.harness.state
        yield {"item": "gerivdb/Nothing/1", "profile": "nobody", "draft": "0", "version": "0"}
        drafts = OPEN_DRAFTS.of(state).items()
        for item in sorted(state.items):
            name = state.repositories[item.repo].snapshot.name
            if item.repo != repo and name.name in (self.hidden.repo.name, "Crypt"):
                draft, body = next(
                    ((key, open_draft.body) for key, open_draft in drafts if open_draft.item == item), ("", "")
                )
                yield {
                    "item": f"{name}/{item.number}",
                    "pair": f"{name}/{item.number} gerivdb/Extension/2",
                    "profile": "insider",
                    "draft": draft,
                    "version": body or "",
                }

    def posts(self) -> Iterator[str]:
        """The answers of all forms. One about something hidden is that about nothing, and adds nothing to the log."""
        visitor, forms = self.visitor, [*self.hidden_forms()]
        for path in (*actions.FORM_HANDLERS, *(page.path for page in list_all_pages() if page.action)):
            applied = self.harness.state.applied_index
            sent = [visitor.post(path, text="Yes", verdict="reject", **form) for form in forms]
            if (
                len({(response.status_code, response.text) for response in sent}) > 1
                or applied != self.harness.state.applied_index
            ):
                raise PropertyViolated(f"{path} tells what is hidden from what does not exist")
        here = f"gerivdb/{CHORE.replace('#', '/')}"
        for path in LINK_FORMS:
            links = (f"{here} uses {form['item']}" for form in forms)
            sent = [visitor.post(path, item=here, link=link) for link in links]
            if len({(response.status_code, response.text) for response in sent}) > 1:
                raise PropertyViolated(f"{path} tells a link's hidden end from one that does not exist")
        run = self.examples[-1]
        own = {"item": f"gerivdb/WAZAA/{run['number']}", "profile": "coder", "text": "Yes"}
        for path in actions.FORM_HANDLERS:
            answer = visitor.post(path, **own)
            yield f"{path}: {answer.status_code}\n{answer.text}"
            yield self.read(visitor, "/runs")

    def read(self, visitor: Visitor, address: str) -> str:
        answer = visitor.get(address)
        assert answer.status_code < 500, address
        said = answer.text
        if answer.is_success and (issue := re.match(r"/issues/gerivdb/WAZAA/(\d+)", address)):
            # The viewer reads this description on GitHub too, whatever it names.
            description = self.harness.get_body(f"WAZAA#{issue[1]}")
            for line in description.splitlines():
                said = said.replace(line, "", 2 if ".json" in address else 1)  # JSON has it as text and as HTML.
            for reference in re.findall(r"[\w/]+#\d+", description):
                said = said.replace(f"waits for {reference}, which ecos cannot find", "")
        for word in (self.hidden.repo.name, "Crypt", "Geheimnis"):
            if word in said and (answer.is_success or word not in address):
                raise PropertyViolated(f"{address} names {word}: {answer.text}")
        return f"{address}: {answer.status_code}\n{COMMENT.sub('', answer.text)}"


def compare(worlds: tuple[World, World], answers: Callable[[World], Iterator[str]] = World.answers) -> None:
    for here, there in zip(*map(answers, worlds), strict=True):
        if here != there:
            differences = (at for at, pair in enumerate(zip(here, there, strict=False)) if pair[0] != pair[1])
            start = max(0, next(differences, min(len(here), len(there))) - 300)
            raise PropertyViolated(f"{here.split()[0]}\n{here[start:][:600]}\nbut\n{there[start:][:600]}")


def parted(seed: int) -> tuple[World, World]:
    worlds = World(seed, 6), World(seed, 2 * (seed // len(CASES) % 2))
    for world in worlds:
        world.round()
    return worlds


@pytest.fixture(autouse=True)
def tuned(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(activity, "EVENTS_PER_PAGE", 15)
    monkeypatch.setattr("bot.features.agents.sessions.yjs.service.PRESENCE_SECONDS", DAY)  # by the real clock


@pytest.mark.parametrize("seed", range(8 if LONG else 1))
def test_dashboard_pages_and_forms_do_not_depend_on_data_hidden_from_the_viewer(seed: int) -> None:
    compare(worlds := parted(seed))
    if LONG:
        for world in worlds:
            world.round(days=(0, 2, 16, 40, 0)[seed % 5])
        compare(worlds)
    compare(worlds, World.posts)
    if LONG:
        worlds[0].try_names()


def test_search_lists_an_upstream_blocker_only_to_viewers_who_see_the_blocked_issue() -> None:
    gate = GateHarness()
    gate.comment_and_settle("anna", "Vault#7", f"Blocked by {FAR}#2")
    gate.comment_and_settle("anna", CHORE, f"Blocked by {FAR}#3")
    for login, known in (("anna", {"lib#2", "lib#3"}), (None, {"lib#3"})):
        found = Visitor(gate, login).json("/search?repository=lib")["rows"]
        assert {row["item"]["name"] for row in found} == known


@pytest.mark.long
@pytest.mark.parametrize("seed", range(3))
def test_live_dashboard_pages_get_no_events_for_hidden_activity(seed: int) -> None:
    world = World(seed, 6)
    harness = world.harness
    harness.wait(60 * MINUTE)  # claims expire
    shown = [path for page, path in list_page_paths(world.examples) if page.live and not page.operators]
    shown = [path for path in (*shown, "/search?q=Login") if world.visitor.get(path).is_success]
    heard = {path: open_event_stream(world.visitor, path)[0] for path in shown}
    harness.wait(MINUTE - harness.now % MINUTE + 20_000)
    end = harness.now + 39_000  # a plan's page has the current minute
    before = {path: [*events] for path, events in heard.items()}
    assert all(before.values())
    world.hide(acts.OpenIssue("anna", world.hidden.repo, SECRET, f"Part of {PLAN}"))
    harness.wait(2_000)
    assert start_agent_attempt(harness, "insider", SECRET, slot=9)
    for _ in range(8):
        world.hide(world.secret.choice(world.choices()))
    harness.wait(end - harness.now)
    assert heard == before


async def counted(_: Viewer, request: Request) -> dict[str, Any]:
    return {"error": len(request.parts.state.items)}


async def found(viewer: Viewer, request: Request) -> dict[str, Any]:
    raise (Forbidden if len(request.parts.state.items) > len(viewer.audience.state.items) + 2 else NotFound)


def everything(audience: Any) -> Any:
    state = audience.state.create_branch()
    state.items, state.links, state.links_of = (
        getattr(table, "_whole", table) for table in (state.items, state.links, state.links_of)
    )
    for item in state.items:
        state.repositories = state.repositories.set(item.repo, next(iter(state.repositories.values())))
    return replace(audience, state=state)


LEAKS: dict[str, tuple[object, str, object]] = {
    "a new page counts all items": (agents, "PAGES", (Page("/new", "New", "error.html", counted), *agents.PAGES)),
    "a status code differs": (agents, "PAGES", (Page("/new", "New", "error.html", found),)),
    "the state is not filtered": (viewers, "filter_visible_state", lambda state, *_: state),
    "the past is not filtered": (
        masters,
        "build_past_viewer",
        lambda viewer, then, _: replace(viewer, audience=replace(viewer.audience, state=then)),
    ),
    "hidden work changes the forecast": (
        plan,
        "forecast_completion",
        lambda item, audience, language: forecast_completion(item, everything(audience), language),
    ),
    "hidden work counts in events": (
        EventRecord,
        "build_event",
        lambda record, sees, state, real=EventRecord.build_event: (
            real(record, sees, state) and real(record, None, state)
        ),
    ),
    "every operator reads the log": (deliveries, "_refers_only_to", lambda *_: True),
    "a profile tells of hidden runs": (runs, "can_see_profile", lambda *_: True),
    "the search reads all items": (
        search,
        "_build_search_results",
        lambda filters, page, parts, viewer, real=search._build_search_results: real(
            filters, page, parts, replace(viewer, audience=everything(viewer.audience))
        ),
    ),
    "the map counts hidden work": (
        ecosystem,
        "DependencyMap",
        lambda viewer, real=DependencyMap: real(replace(viewer, audience=everything(viewer.audience))),
    ),
    "the home page counts hidden pull requests": (
        home,
        "group_needs",
        lambda viewer, entries, real=home.group_needs: replace(
            real(viewer, entries),
            reviews=Reviews(rows=[], plans=[], total=len(everything(viewer.audience).state.items)),
        ),
    ),
    "removed rights stay": (viewers, "ROLE_CACHE_DURATION", DAY),
}


@pytest.mark.long
@pytest.mark.parametrize("leak", LEAKS)
def test_page_comparison_detects_a_planted_leak_of_hidden_data(leak: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(*LEAKS[leak])
    if LEAKS[leak][0] is deliveries:
        monkeypatch.setattr(deliveries, "can_read_all_repositories", lambda *_: True)

    with pytest.raises(PropertyViolated):
        compare(parted(0))


@pytest.mark.long
def test_form_comparison_detects_a_planted_leak_of_a_hidden_profile(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(profile_forms, "can_see_profile", lambda *_: True)

    with pytest.raises(PropertyViolated):
        compare(parted(0), World.posts)


@pytest.mark.long
def test_name_probing_detects_a_planted_leak_of_a_repository_name(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(viewers, "filter_visible_state", lambda state, sees, *_: filter_visible_state(state, sees))
    world = World(0, 6)
    world.round()

    with pytest.raises(PropertyViolated, match="far/lib"):
        world.try_names()
