"""Generates and plays scenarios that check what an agent may see and do."""

import json
import re
from contextlib import suppress
from copy import replace
from dataclasses import dataclass
from random import Random
from typing import Any

from bot.api.arguments import Arguments, StatusArguments
from bot.api.operation import Operation, OperationEffect
from bot.app.operations import TOOLS
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Permission, Relation, Visibility
from bot.features.agents.claims.inbounds import WorkCalled
from bot.features.agents.runs.facts import StartCalled
from bot.features.agents.runs.operations import PREVIEW
from bot.features.agents.sessions.tools import arguments as session_tools
from bot.features.agents.teams.model import AssignTasks, ProfileChange
from bot.features.plans.links.handlers import LinkCalled
from bot.features.plans.links.operations import LINK, Link
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.messaging.events.formats import format_timestamp
from bot.record.clients import AgentAttemptEnding, ApiTokenGrant
from bot.record.payload import Received
from bot.record.plain import to_plain
from bot.record.policy import Agent
from bot.runner_api import agent_tools as tools
from bot.runner_api import runs
from bot.runner_api.operations import BEAT, END, LIST, NEXT, SET
from bot.runner_api.run_listing import List, Set
from tests.features.agents.claims.harness import AGENT_REPOS, MINUTE, AgentHarness, find_operation
from tests.replica.harness import build_test_policy, parse_issue_name
from tests.replica.virtual import SimulationSettings
from tests.runner_calls import EVERYBODY

PLAN, CHORE, OTHER, ECO = "WAZAA#29", "WAZAA#31", "WAZAA#32", "ECOYSTEM#236"
ROUNDS = 3
EVE = ApiTokenGrant("eve", agent=True)
DRAWN = [name for name in TOOLS if name not in ("link", "status")]
ASKED = (*DRAWN, *(name for name in DRAWN if "session" not in name))
ACTING = {tool for tool in TOOLS.values() if tool.effect is not OperationEffect.READS} - {LINK}
"""Their answer names an item that they acted on."""
RELATIONS = ("Depends on", "Needed-By:", "Part of", "Contains")
ASIDE = re.compile(r'(?<=token )\d+|(?<="token": )\d+|(?<=issuecomment-)\d+|T\d\d:[\d:.]+Z|[0-9a-f]{8,24}')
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
        rules = dict.fromkeys(("skip_unreadable", "approve_filed", "obey_roster"), seed // len(CASES) % 2 == 1)
        self.harness = harness(
            replace(build_test_policy(agent_rules=rules | {"label": False}), agents=agents),
            course=SimulationSettings(seed),
        )
        self.who = "eve/left" if seed % 2 else "eve"
        self.heard: list[str] = []
        self.tokens: dict[str, int] = {}
        self.hidden_id = self.harness.get_item_id(case.hidden).repo

    def play(self, hidden_acts: int) -> list[str]:
        harness, dice = self.harness, self.dice
        self.begin()
        logged = len(harness.list_payloads())
        for nth in range(ROUNDS):
            end = harness.now + 10 * MINUTE
            for _ in range(hidden_acts):
                with suppress(Refusal, UserMistake):
                    self.in_hiding()
                harness.wait(self.secret.choice((0, 300, 3_000)))
            harness.wait(end - 8 * MINUTE - harness.now)
            self.link(dice, dice.choice((CHORE, OTHER)), (PLAN, ECO, self.case.hidden))
            if dice.random() < 0.3:
                harness.crash_and_restart()
            harness.settle()
            harness.request_staffing(ProfileChange("eve", capacity=str(2 + nth)) if nth else AssignTasks())
            harness.wait(end - 6 * MINUTE - harness.now)
            harness.comment_and_settle("rita", PLAN, f"/ecos ready {dice.choice(('', '', PLAN, self.case.hidden))}")
            self.heard.append(harness.list_reply_texts(PLAN)[-1])
            for tool in dice.sample(ASKED, len(ASKED)):
                self.ask(self.request(tool))
            self.as_runner()
            self.link_and_read(CHORE, (ECO, OTHER, "DevTools#162")[nth])
            harness.wait(end - harness.now)
        self.offer_new_work()
        for payload in harness.list_payloads()[logged:]:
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
        harness.create_issue("tom", "WAZAA", "Another chore", "Part of #29")
        harness.comment_and_settle(case.agent.user or "tom", PLAN, "/ecos agent eve")
        harness.request_staffing(ProfileChange("eve", capacity="20"))
        for item in (case.hidden, ECO, CHORE):
            with suppress(UserMistake):
                self.tokens[item] = harness.call(self.who, tools.Claim(item))["token"]
        self.sessions = [
            harness.call("terminal", session_tools.SessionCreate(item))["session"] for item in (case.hidden, ECO, PLAN)
        ]
        harness.create_issue("anna", self.hidden.repo.name, "On offer")
        harness.settle()
        harness.request_staffing(ProfileChange("eve", ("keys",), "20"))
        harness.request_staffing(AssignTasks(apply=True))
        self.link(self.dice, case.hidden, (PLAN, CHORE, OTHER))
        harness.settle()
        for change in case.changes:
            harness.act(change)
        harness.settle()

    def link(self, dice: Random, item: str, others: tuple[str, ...]) -> None:
        self.harness.comment("anna", item, f"{dice.choice(RELATIONS)} {dice.choice(others)}")

    def link_and_read(self, *items: str) -> None:
        """Each of ``items`` is linked with the plan, with another repository, and with what is hidden."""
        for item in items:
            self.ask(Link(item, Relation.USES, PLAN))
            self.ask(Link("DevTools#162", Relation.USES, item))
            self.ask(Link(item, Relation.DEPENDS_ON, self.case.hidden))
        for item in (*items, PLAN, self.case.hidden):
            self.ask(StatusArguments(item))

    def as_runner(self) -> None:
        """It starts an attempt, and asks about it and about what is hidden."""
        plan = self.dice.choice((None, None, PLAN, self.case.hidden))
        asked = runs.Next("eve", "laptop", EVERYBODY, plan=plan, limits=runs.ProfileLimits(open_pull_requests=3))
        self.operate(PREVIEW, asked)
        if job := getattr(self.operate(NEXT, asked), "job", None):
            self.operate(BEAT, runs.Beat("eve", job.token, 1))
            self.operate(END, runs.End("eve", job.token, AgentAttemptEnding.CRASHED, 1))
        self.operate(SET, Set("insider", runs.ProfileLimits(daily_attempts=9)))
        self.operate(LIST, List((self.case.hidden, f"Crypt#{self.hidden.number}", CHORE)))

    def offer_new_work(self) -> None:
        """In one world a hidden issue blocks it. The rounds seldom get there: they leave little to offer."""
        harness, end = self.harness, self.harness.now + 5 * MINUTE
        item = harness.create_issue("anna", "WAZAA", "A last chore", "Part of #29")
        harness.settle()
        name = harness.world.store.repositories[self.hidden_id].name  # it may have been renamed
        if self.side == 0:
            harness.create_issue("anna", name, "A secret", f"Needed-By: {item}")
        harness.wait(end - harness.now)
        harness.request_staffing(ProfileChange("eve", capacity="20"))
        harness.request_staffing(AssignTasks(apply=True))
        self.ask(tools.Inbox())

    def operate(self, operation: Operation[Any, Any], asked: Arguments, grant: ApiTokenGrant = EVE) -> Any:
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
        linking: list[acts.Act] = [acts.Comment(*there, link), acts.OpenIssue("anna", repo, "A secret", link)]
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
            "claim": tools.Claim(item, dice.choice((None, "5m")), dice.choice((None, token)), ("src",)),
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
