"""P15: an agent's answers do not depend on what it may not see, and it acts only where it is allowed to.

Two simulated worlds begin alike, with links, claims and offers. Then rights are removed or a repository is
hidden, and from then on the worlds differ in what the agent may not see.
"""

from contextlib import suppress
from copy import replace
from random import Random
from typing import Any

import pytest

from bot.api import handlers
from bot.api.caller import Caller
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import DAY
from bot.features.agents.claims import offers
from bot.features.agents.claims.inbounds import WorkCalled
from bot.features.agents.sessions.tools import service
from bot.features.agents.teams import team_input
from bot.features.agents.tools import backlog, inbox
from bot.features.agents.tools import service as claim_tools
from bot.features.plans.links import handlers as meanings
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.messaging import access
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.say.audience import Audience
from bot.record.clients import ApiTokenGrant
from bot.record.payload import Received
from bot.runner_api import agent_tools as tools
from bot.runner_api import runs
from bot.state.feature_tables import claims
from bot.work.board import StatusBoard
from bot.work.status import build_work_for_readers
from tests.choice import mark_long_except
from tests.conftest import LONG
from tests.features.agents.claims.group import GroupHarness
from tests.features.agents.claims.harness import MINUTE, AgentHarness, find_operation
from tests.properties.rights_of_agents_harness import ASKED, CASES, CHORE, PLAN, ROUNDS, PropertyViolated, World
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.slow

SEEDS = range(len(CASES))
"""These find each planted bug, so they also find it in the shipped code."""


class WorldOfOneIssue(World):
    """The agent may see everything, but has the token that a runner got for a public issue."""

    def __init__(self, seed: int, side: int) -> None:
        super().__init__(seed * len(CASES), side)
        self.dice, self.item = (Random(seed), self.harness.create_issue("anna", "WAZAA", "Own", f"Part of {PLAN}"))
        self.harness.settle()
        self.harness.run(self.harness.request(OPERATOR_GRANT, runs.Enroll("coder")))
        self.harness.comment_and_settle("anna", CHORE, "/ecos stop")
        self.harness.comment_and_settle("anna", self.case.hidden, f"Needed-By: {self.item}")
        self.harness.act_and_settle(acts.CloseIssue, "anna", self.case.hidden)

    def play(self, hidden_acts: int) -> list[str]:
        harness, asked = self.harness, runs.Next("coder", "laptop", EVERYBODY, plan=PLAN, lasting=86_400)
        job = harness.run(harness.request(OPERATOR_GRANT, asked)).job
        assert (job.item, job.depends_on) == (f"gerivdb/{self.item}", ())
        grant = ApiTokenGrant("coder", agent=True, instance="laptop-1", only=harness.get_item_id(self.item))
        self.sessions, logged = [PLAN], len(harness.list_payloads())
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
                if not isinstance(request, tools.Ask | tools.Block) or request in own or request.item != self.item:
                    self.operate(find_operation(request), request, grant)
        for payload in harness.list_payloads()[logged:]:
            match payload:
                case Received(WorkCalled(item, _, by) as call) if by.agent == "coder" and item != grant.only:
                    raise PropertyViolated(f"it acted on another issue: {call}")
                case _:
                    pass
        return self.heard


def compare_runs(seed: int) -> None:
    if (busy := WorldOfOneIssue(seed, 0).play(4)) != (other := WorldOfOneIssue(seed, 1).play(0)):
        raise PropertyViolated(next(f"{a}\n{b}" for a, b in zip(busy, other, strict=True) if a != b))


@pytest.mark.guard
@pytest.mark.parametrize("seed", mark_long_except(range(8), 0, 1, 2))
def test_issue_scoped_token_reveals_nothing_hidden_and_acts_only_on_its_issue(seed: int) -> None:
    compare_runs(seed)


@pytest.mark.long
@pytest.mark.parametrize(
    "bug",
    [
        [(access, "may_readers_know", lambda *_: True)],
        [(Caller, "require_workable", lambda _, item: item), (claim_tools, "resolve_claim_token", lambda *_: None)],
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
        "StatusBoard",
        lambda state, _, now: StatusBoard(state, state.repositories, now),
    ),
    "hidden blockers count in a thread": (Audience, "work", property(with_all)),
    "hidden blockers are listed": (Caller, "build_work_model", with_all),
    "hidden pull requests count": (claims, "may_readers_know_if_reachable", lambda *_: True),
    "who reads may act": (Caller, "resolve_workable_item", Caller.resolve_item),
    "who reads may write in a session": (
        service,
        "_build_session_call",
        lambda caller, *rest, real=service._build_session_call: real(replace(caller, works=caller.sees), *rest),
    ),
    "hidden sessions are found by their id": (
        service,
        "_find_referenced_sessions",
        lambda caller, words, real=service._find_referenced_sessions: real(
            caller if "#" in words else replace(caller, sees=caller.state.repositories), words
        ),
    ),
    "hidden blockers end offers": (
        offers,
        "build_work_for_readers",
        lambda state, _: build_work_for_readers(state, None),
    ),
    "hidden work decides what is offered": (team_input, "may_readers_know", lambda *_: True),
    "hidden offers are listed": (inbox, "list_open_offers", lambda caller: sorted(offers.OFFERS.of(caller.state))),
    "hidden links are listed": (handlers, "get_other_end", lambda _, item: item),
    "who reads may link": (meanings, "find_thread_for_link", lambda link, *_: link.source),
    "removed rights stay": (access, "ROLE_CACHE_TTL_MS", DAY),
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
