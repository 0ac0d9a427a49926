"""P15: an agent's answers do not depend on what it may not see, and it acts only where it is allowed to.

Two simulated worlds begin alike, with links, claims and offers. Then rights are removed or a repository is
hidden, and from then on the worlds differ in what the agent may not see.
"""

import json
import re
from contextlib import suppress
from dataclasses import dataclass, replace
from random import Random
from typing import Any

import pytest

from bot.api import handlers
from bot.api.arguments import Arguments, Status
from bot.api.caller import Caller
from bot.api.operation import Effect, Operation
from bot.errors import UserMistake
from bot.features.claims.inbounds import WorkCalled
from bot.features.claims.runs import arguments as runs
from bot.features.claims.runs.facts import StartCalled
from bot.features.claims.runs.operations import BEAT, END, LIST, NEXT, PREVIEW, SET
from bot.features.claims.teams import offers, team_input
from bot.features.claims.teams.model import AssignTasks, ProfileChange
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools import backlog, inbox
from bot.features.claims.tools import service as claim_tools
from bot.features.links import handlers as meanings
from bot.features.links.handlers import LinkCalled
from bot.features.links.operations import LINK, Link
from bot.features.sessions.tools import arguments as session_tools
from bot.features.sessions.tools import service
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.messaging import access
from bot.messaging.events.formats import format_timestamp
from bot.messaging.tokens import OPERATOR_GRANT
from bot.operations import TOOLS
from bot.orchestrator.say.audience import Audience
from bot.record.clients import AttemptEnding, Grant
from bot.record.payload import Received
from bot.record.plain import to_plain
from bot.record.policy import Agent
from bot.state.feature_tables import claims
from bot.vocabulary import DAY, Permission, Relation, Visibility
from bot.work.board import StatusBoard
from bot.work.status import build_work_for_readers
from tests.conftest import LONG
from tests.features.claims.group import GroupHarness
from tests.features.claims.harness import AGENT_REPOS, MINUTE, AgentHarness, find_operation
from tests.replica.harness import build_test_policy, parse_issue_name
from tests.replica.virtual import SimulationSettings

PLAN, CHORE, OTHER, ECO = "WAZAA#29", "WAZAA#31", "WAZAA#32", "ECOYSTEM#236"
ROUNDS = 3
EVE = Grant("eve", agent=True)
DRAWN = [name for name in TOOLS if name not in ("link", "status")]
ASKED = (*DRAWN, *(name for name in DRAWN if "session" not in name))
ACTING = {tool for tool in TOOLS.values() if tool.effect is not Effect.READS} - {LINK}
"""Their answer names an item that they acted on."""
RELATIONS = ("Depends on", "Needed-By:", "Part of", "Contains")
ASIDE = re.compile(
    r'(?<=token )\d+|(?<="token": )\d+|(?<=issuecomment-)\d+|T\d\d:[\d:.]+Z|[0-9a-f]{8,24}'
)
"""Tokens, GitHub's numbers of comments, times of day, and the ids of events, sessions and notes."""


@dataclass(frozen=True)
class Case:
    """A scenario in which an agent may not see one repository, at the latest after some changes on GitHub."""

    agent: Agent
    hidden: str
    """An issue in the repository that the agent may not see after the ``changes``."""
    works: tuple[str, ...]
    """The names of the only repositories in which the agent may work after the ``changes``."""
    changes: tuple[acts.Act, ...] = ()


def build_role_change(item: str, permission: Permission) -> acts.Act:
    """Return the act that gives Tom ``permission`` in the repository of ``item``."""
    return acts.SetRole("anna", parse_issue_name(item).repo, "tom", permission)


def build_change_to_private(item: str) -> acts.Act:
    """Return the act that makes the repository of ``item`` private."""
    return acts.ChangeVisibility("anna", parse_issue_name(item).repo, Visibility.PRIVATE)


LISTED, TOMS = Agent("eve", AGENT_REPOS[:1]), Agent("eve", user="tom")
OF_TOM = ("WAZAA", "Shop", "ECOYSTEM", "Vault")
CASES = (
    Case(LISTED, "Vault#7", ("WAZAA",)),
    Case(
        TOMS,
        "Vault#7",
        OF_TOM[:2],
        (build_role_change("Vault#7", Permission.NONE), build_role_change(ECO, Permission.READ)),
    ),
    Case(TOMS, "FLUENCE#20", OF_TOM, (build_change_to_private("FLUENCE#20"),)),
    Case(replace(LISTED, user="anna"), "Vault#7", ("WAZAA",)),
    Case(LISTED, ECO, ("WAZAA",), (build_change_to_private(ECO),)),
    Case(TOMS, "Inner#3", OF_TOM),
)
SEEDS = range(len(CASES))
"""These find each planted bug, so they also find it in the shipped code."""


class PropertyViolated(AssertionError):
    """Something hidden has leaked, or an agent has acted where it may not."""


class World:
    """One of two simulations that differ only in what the agent may not see.

    The random generator ``dice`` is the same in both worlds, and ``secret`` is not. ``heard`` collects
    everything that the agent is told.
    """

    def __init__(self, seed: int, side: int, harness: type[AgentHarness] = AgentHarness) -> None:
        self.case = case = CASES[seed % len(CASES)]
        self.dice, self.secret = Random(seed), Random(f"{seed} {side}")
        self.hidden, self.side = parse_issue_name(case.hidden), side
        agents = case.agent, Agent("insider", (self.hidden.repo,))
        rules = dict.fromkeys(
            ("skip_unreadable", "approve_filed", "obey_roster"), seed // len(CASES) % 2 == 1
        )
        self.harness = harness(
            replace(build_test_policy(agent_rules=rules), agents=agents),
            course=SimulationSettings(seed),
        )
        self.who = "eve/left" if seed % 2 else "eve"
        self.heard: list[str] = []
        self.tokens: dict[str, int] = {}
        self.hidden_id = self.harness.id(case.hidden).repo

    def play(self, hidden_acts: int) -> list[str]:
        harness, dice = self.harness, self.dice
        self.begin()
        logged = len(harness.payloads())
        for nth in range(ROUNDS):
            end = harness.now + 10 * MINUTE
            for _ in range(hidden_acts):
                with suppress(Refusal, UserMistake):
                    self.in_hiding()
                harness.wait(self.secret.choice((0, 300, 3_000)))
            harness.wait(end - 8 * MINUTE - harness.now)
            self.link(dice, dice.choice((CHORE, OTHER)), (PLAN, ECO, self.case.hidden))
            if dice.random() < 0.3:
                harness.die()
            harness.settle()
            harness.staff(ProfileChange("eve", capacity=str(2 + nth)) if nth else AssignTasks())
            harness.wait(end - 6 * MINUTE - harness.now)
            harness.says(
                "rita", PLAN, f"/ecos ready {dice.choice(('', '', PLAN, self.case.hidden))}"
            )
            self.heard.append(harness.list_reply_texts(PLAN)[-1])
            for tool in dice.sample(ASKED, len(ASKED)):
                self.ask(self.request(tool))
            self.as_runner()
            self.link_and_read(CHORE, (ECO, OTHER, "DevTools#162")[nth])
            harness.wait(end - harness.now)
        self.offer_new_work()
        for payload in harness.payloads()[logged:]:
            match payload:
                case Received(WorkCalled(item, _, by) as call) if by.agent == "eve":
                    self.check_allowed(harness.format_issue_name(item), call)
                case Received(StartCalled(item) as starting):
                    self.check_allowed(harness.format_issue_name(item), starting)
                case Received(LinkCalled(item) as linking):
                    self.check_allowed(harness.format_issue_name(item), linking)
                case _:
                    pass
        return self.heard

    def begin(self) -> None:
        harness, case = self.harness, self.case
        harness.open("tom", "WAZAA", "Another chore", "Part of #29")
        harness.says(case.agent.user or "tom", PLAN, "/ecos agent eve")
        harness.staff(ProfileChange("eve", capacity="20"))
        for item in (case.hidden, ECO, CHORE):
            with suppress(UserMistake):
                self.tokens[item] = harness.call(self.who, tools.Claim(item))["token"]
        self.sessions = [
            harness.call("terminal", session_tools.SessionCreate(item))["session"]
            for item in (case.hidden, ECO, PLAN)
        ]
        harness.open("anna", self.hidden.repo.name, "On offer")
        harness.settle()
        harness.staff(ProfileChange("eve", ("keys",), "20"))
        harness.staff(AssignTasks(apply=True))
        self.link(self.dice, case.hidden, (PLAN, CHORE, OTHER))
        harness.settle()
        for change in case.changes:
            harness.act(change)
        harness.settle()

    def link(self, dice: Random, item: str, others: tuple[str, ...]) -> None:
        self.harness.say("anna", item, f"{dice.choice(RELATIONS)} {dice.choice(others)}")

    def link_and_read(self, *items: str) -> None:
        """Each of ``items`` is linked with the plan, with another repository, and with what is hidden."""
        for item in items:
            self.ask(Link(item, Relation.USES, PLAN))
            self.ask(Link("DevTools#162", Relation.USES, item))
            self.ask(Link(item, Relation.DEPENDS_ON, self.case.hidden))
        for item in (*items, PLAN, self.case.hidden):
            self.ask(Status(item))

    def as_runner(self) -> None:
        """It starts an attempt, and asks about it and about what is hidden."""
        plan = self.dice.choice((None, None, PLAN, self.case.hidden))
        asked = runs.Next("eve", "laptop", plan=plan, limits=runs.Limits(open_pull_requests=3))
        self.operate(PREVIEW, asked)
        if job := getattr(self.operate(NEXT, asked), "job", None):
            self.operate(BEAT, runs.Beat("eve", job.token, 1))
            self.operate(END, runs.End("eve", job.token, AttemptEnding.CRASHED, 1))
        self.operate(SET, runs.Set("insider", runs.Limits(daily_attempts=9)))
        self.operate(LIST, runs.List((self.case.hidden, f"Crypt#{self.hidden.number}", CHORE)))

    def offer_new_work(self) -> None:
        """In one world a hidden issue blocks it. The rounds seldom get there: they leave little to offer."""
        harness, end = self.harness, self.harness.now + 5 * MINUTE
        item = harness.open("anna", "WAZAA", "A last chore", "Part of #29")
        harness.settle()
        name = harness.world.store.repositories[self.hidden_id].name  # it may have been renamed
        if self.side == 0:
            harness.open("anna", name, "A secret", f"Needed-By: {item}")
        harness.wait(end - harness.now)
        harness.staff(ProfileChange("eve", capacity="20"))
        harness.staff(AssignTasks(apply=True))
        self.ask(tools.Inbox())

    def operate(self, operation: Operation[Any, Any], asked: Arguments, grant: Grant = EVE) -> Any:
        end, answer = self.harness.now + 7_000, None
        try:
            answer = self.harness.run(self.harness.request(grant, asked, operation))
        except UserMistake as mistake:
            self.heard.append(ASIDE.sub("", str(mistake)))
        else:
            self.heard.append(ASIDE.sub("", json.dumps(to_plain(answer))))
            if str(self.hidden.repo) in self.heard[-1]:
                raise PropertyViolated(f"{asked} names what is hidden: {answer}")
        self.harness.wait(end - self.harness.now)
        return answer

    def in_hiding(self) -> None:
        dice, item, repo = self.secret, self.case.hidden, self.hidden.repo
        there, target = ("anna", repo, self.hidden.number), dice.choice((PLAN, CHORE, OTHER))
        link = f"{dice.choice(RELATIONS)} {target}"
        linking: list[acts.Act] = [
            acts.Comment(*there, link),
            acts.OpenIssue("anna", repo, "A secret", link),
        ]
        choices: tuple[acts.Act | Arguments, ...] = (
            *linking * 4,
            *[acts.OpenPull("anna", repo, "A secret", f"Closes gerivdb/{target}")] * 2,
            acts.Comment(*there, "/ecos release"),
            acts.AddLabel(*there, "P0"),
            acts.Assign(*there, "anna"),
            acts.CloseIssue(*there),
            acts.DeleteIssue(*there),
            acts.RenameRepository("anna", repo, "Crypt"),
            tools.Claim(item, paths=("src/secret.py",)),
            tools.Note(item, "A secret"),
            session_tools.SessionNote(item, "A secret"),
        )
        if isinstance(act := dice.choice(choices), Arguments):
            self.harness.call("terminal", act)
        else:
            self.harness.act(act)

    def request(self, tool: str) -> Arguments:
        dice, name, number = self.dice, self.hidden.repo.name, self.hidden.number
        guess = dice.choice((f"{name}#{number + 1}", f"Crypt#{number}", "DevTools#162", PLAN))
        item = dice.choice((CHORE, CHORE, OTHER, OTHER, ECO, self.case.hidden, guess))
        token, plan = self.tokens.get(item), dice.choice((None, None, PLAN, item))
        repository = dice.choice((None, None, None, None, "WAZAA", name, "Crypt"))
        session, now = dice.choice((item, *self.sessions)), format_timestamp(self.harness.now)
        return {
            "session_create": session_tools.SessionCreate(item, dice.choice((None, "strong"))),
            "session_join": session_tools.SessionJoin(session),
            "session_note": session_tools.SessionNote(session, "so far"),
            "session_show": session_tools.SessionShow(session, dice.choice((None, now))),
            "session_list": session_tools.SessionList(plan),
            "session_restore": session_tools.SessionRestore(session, now),
            "session_erase": session_tools.SessionErase(session, "all"),
            "session_close": session_tools.SessionClose(session),
            "ready": tools.Ready(plan, repository),
            "next": tools.Next(plan, repository, wait=2),
            "claim": tools.Claim(
                item, dice.choice((None, "5m")), dice.choice((None, token)), ("src",)
            ),
            "context": tools.Context(item, untrusted=True),
            "note": tools.Note(item, "so far"),
            "discovered": tools.Discovered(
                "A find",
                item=dice.choice((None, item)),
                relation=dice.choice((None, "part", "blocker", "related")),
                repository=repository,
            ),
            "block": tools.Block(item, dice.choice((OTHER, ECO, self.case.hidden, guess)), token),
            "ask": tools.Ask(item, f"@anna: before {guess}?", token),
            "release": tools.Release(item, token),
            "done": tools.Done(item, dice.choice((None, token))),
            "inbox": tools.Inbox(dice.choice((None, "0"))),
        }[tool]

    def ask(self, asked: Arguments) -> None:
        end = self.harness.now + 7_000
        try:
            answer = self.harness.call(self.who, asked)
        except UserMistake as mistake:
            self.heard.append(ASIDE.sub("", str(mistake)))
        else:
            self.heard.append(ASIDE.sub("", json.dumps(answer)))
            if str(self.hidden.repo) in self.heard[-1]:
                raise PropertyViolated(f"{asked} names what is hidden: {answer}")
            if answer["ok"] and answer.get("item") and find_operation(asked) in ACTING:
                self.check_allowed(answer["item"], asked)
            if "token" in answer:
                self.tokens[answer["item"].removeprefix("gerivdb/")] = answer["token"]
        self.harness.wait(end - self.harness.now)

    def check_allowed(self, item: str, what: object) -> None:
        if parse_issue_name(item).repo.name not in self.case.works:
            raise PropertyViolated(f"it acted on {item}: {what}")


class WorldOfOneIssue(World):
    """The agent may see everything, but has the token that a runner got for a public issue."""

    def __init__(self, seed: int, side: int) -> None:
        super().__init__(seed * len(CASES), side)
        self.dice, self.item = (
            Random(seed),
            self.harness.open("anna", "WAZAA", "Own", f"Part of {PLAN}"),
        )
        self.harness.settle()
        self.harness.run(self.harness.request(OPERATOR_GRANT, runs.Enroll("coder")))
        self.harness.says("anna", CHORE, "/ecos stop")
        self.harness.says("anna", self.case.hidden, f"Needed-By: {self.item}")
        self.harness.does(acts.CloseIssue, "anna", self.case.hidden)

    def play(self, hidden_acts: int) -> list[str]:
        harness, asked = self.harness, runs.Next("coder", "laptop", plan=PLAN, lasting=86_400)
        job = harness.run(harness.request(OPERATOR_GRANT, asked)).job
        assert (job.item, job.depends_on) == (f"gerivdb/{self.item}", ())
        grant = Grant("coder", agent=True, instance="laptop-1", only=harness.id(self.item))
        self.sessions, logged = [PLAN], len(harness.payloads())
        for _ in range(ROUNDS):
            end = harness.now + 10 * MINUTE
            for _ in range(hidden_acts):
                with suppress(Refusal, UserMistake):
                    self.in_hiding()
            harness.wait(end - harness.now)
            own = (
                *(tools.Context(item) for item in (self.item, PLAN, self.case.hidden)),
                tools.Block(self.item, self.case.hidden),
                *(tools.Discovered("A find", repository=name) for name in ("Vault", "Crypt")),
            )
            for request in (*own, *map(self.request, ASKED)):
                if (
                    not isinstance(request, tools.Ask | tools.Block)
                    or request in own
                    or request.item != self.item
                ):
                    self.operate(find_operation(request), request, grant)
        for payload in harness.payloads()[logged:]:
            match payload:
                case Received(WorkCalled(item, _, by) as call) if (
                    by.agent == "coder" and item != grant.only
                ):
                    raise PropertyViolated(f"it acted on another issue: {call}")
                case _:
                    pass
        return self.heard


def compare_runs(seed: int) -> None:
    if (busy := WorldOfOneIssue(seed, 0).play(4)) != (other := WorldOfOneIssue(seed, 1).play(0)):
        raise PropertyViolated(
            next(f"{a}\n{b}" for a, b in zip(busy, other, strict=True) if a != b)
        )


@pytest.mark.long
@pytest.mark.parametrize("seed", range(8))
def test_issue_scoped_token_reveals_nothing_hidden_and_acts_only_on_its_issue(seed: int) -> None:
    compare_runs(seed)


@pytest.mark.long
@pytest.mark.parametrize(
    "bug",
    [
        [(access, "may_know", lambda *_: True)],
        [(Caller, "may_work_on", lambda _, item: item), (claim_tools, "token_of", lambda *_: None)],
    ],
    ids=["it sees what its agent sees", "it acts where its agent may"],
)
def test_rights_check_detects_an_issue_scoped_token_with_planted_extra_rights(
    bug: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    for patch in bug:
        monkeypatch.setattr(*patch)

    with pytest.raises(PropertyViolated):  # noqa: PT012 any of the seeds may find it
        for seed in SEEDS:
            compare_runs(seed)


def compare(seed: int, harness: type[AgentHarness] = AgentHarness) -> None:
    busy = World(seed, 0, harness).play(4)
    other = World(seed, 1, harness).play(Random(seed).choice((0, 2)))
    for here, there in zip(busy, other, strict=True):
        if here != there:
            raise PropertyViolated(f"the worlds differ:\n{here}\n{there}")


@pytest.mark.parametrize("seed", range(48) if LONG else SEEDS)
def test_agent_learns_nothing_hidden_and_acts_only_in_permitted_repositories(seed: int) -> None:
    compare(seed)


@pytest.mark.long
@pytest.mark.parametrize("seed", range(2 * len(CASES)))
def test_every_replica_of_a_group_enforces_the_read_and_write_rights_of_an_agent(seed: int) -> None:
    compare(seed, GroupHarness)


def with_all(viewer: Any) -> Any:
    return build_work_for_readers(viewer.state, None)


BUGS: dict[str, tuple[object, str, object]] = {
    "hidden blockers count": (
        backlog,
        "Board",
        lambda state, _, now: StatusBoard(state, state.repositories, now),
    ),
    "hidden blockers count in a thread": (Audience, "work", property(with_all)),
    "hidden blockers are listed": (Caller, "work", with_all),
    "hidden pull requests count": (claims, "may_know", lambda *_: True),
    "who reads may act": (Caller, "workable", Caller.resolve_item),
    "who reads may write in a session": (
        service,
        "_call",
        lambda caller, *rest, real=service._build_session_call: real(
            replace(caller, works=caller.sees), *rest
        ),
    ),
    "hidden sessions are found by their id": (
        service,
        "_meant",
        lambda caller, words, real=service._find_referenced_sessions: real(
            caller if "#" in words else replace(caller, sees=caller.state.repositories), words
        ),
    ),
    "hidden blockers end offers": (
        offers,
        "for_readers",
        lambda state, _: build_work_for_readers(state, None),
    ),
    "hidden work decides what is offered": (team_input, "may_know", lambda *_: True),
    "hidden offers are listed": (
        inbox,
        "offers_to",
        lambda caller: sorted(offers.OFFERS.of(caller.state)),
    ),
    "hidden links are listed": (handlers, "other_end", lambda _, item: item),
    "who reads may link": (meanings, "thread_for", lambda link, *_: link.source),
    "removed rights stay": (access, "TRUSTED", DAY),
}


@pytest.mark.long
@pytest.mark.parametrize("bug", BUGS)
def test_rights_check_detects_a_planted_bug_in_the_access_control_of_agents(
    bug: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(*BUGS[bug])

    with pytest.raises(PropertyViolated):  # noqa: PT012 any of the seeds may find it
        for seed in SEEDS:
            compare(seed)
