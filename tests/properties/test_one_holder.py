"""P13: claims are linearizable, whatever agents and people do concurrently and whenever ecos crashes.

Some order of all calls must explain each answer. The reference model is ``claim_model``. It learns what
callers are told and what GitHub shows, and never reads the state.
"""

import asyncio
import re
from contextlib import suppress
from copy import replace
from random import Random
from typing import Any

import pytest

from bot.api.arguments import Arguments, JsonObject
from bot.features.agents.claims import activity, rules
from bot.features.agents.claims.facts import ClaimRenewed
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.replica.assembly import Replica
from bot.runner_api import agent_tools as tools
from bot.state.feature_tables.claims import CLAIMS
from tests.conftest import LONG
from tests.features.agents.claims.group import GroupHarness
from tests.features.agents.claims.harness import MINUTE, AgentHarness
from tests.properties.claim_model import Call, IssueModel, UserAction, advance_time, list_possible_states
from tests.properties.one_holder_harness import AGENTS, GAPS, ModelMismatch
from tests.replica.harness import parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

ITEMS = ("gerivdb/WAZAA#31", "gerivdb/WAZAA#32")
WAZAA = parse_issue_name(ITEMS[0]).repo
SEEDS = (0, 3, 307, 376)
"""These find each planted bug, so they also find it in the shipped code."""
ROUNDS = 30
ROUND, EXPIRY = 9, 6
LASTINGS = (6, 15, 15, 24)
"""Minutes. Like a person's hour, each ends at ``EXPIRY`` in a round; the issues are looked at 20 s before and after."""
COMMENTS = ("Any news?", "Any news?", "/ecos claim for 1h", "/ecos release")
ENDINGS = {"Release": "release", "Done": "done", "Ask": "asked", "Block": "blocked"}
ALONE = ("label", "abandon", "merge", "reopen")
"""These take ecos several steps, and the model one, so nobody calls meanwhile."""

Begun = tuple[str, Any, asyncio.Task[JsonObject]]


class Play:
    """``possible``: for each issue, all states of the model that explain what was seen."""

    def __init__(self, seed: int, harness: type[AgentHarness] = AgentHarness) -> None:
        self.dice, self.harness = Random(seed), harness(course=SimulationSettings(seed))
        self.manner = Random(f"instances and waits {seed}")
        self.harness.create_issue("tom", "WAZAA", "Another chore")
        self.harness.comment_and_settle("tom", "WAZAA#29", "/ecos agent toms")
        self.possible = {item: {IssueModel()} for item in ITEMS}
        self.tokens: list[tuple[str, str, int]] = []
        self.pulls: dict[str, int] = {}
        self.story: dict[str, list[object]] = {item: [] for item in ITEMS}

    def run(self) -> None:
        for _ in range(ROUNDS):
            start = self.harness.now
            self.act()
            self.look(start + EXPIRY * MINUTE - 20_000)
            self.age(EXPIRY)
            self.look(start + EXPIRY * MINUTE + 20_000)
            self.age(ROUND - EXPIRY)
            self.harness.wait(start + ROUND * MINUTE - self.harness.now)
        assert len({token for _, _, token in self.tokens}) == len(self.tokens)

    def act(self) -> None:
        dice, harness, begun = self.dice, self.harness, list[Begun]()
        closed = [item for item in ITEMS if not harness.is_open(item)]
        where = dice.choice(closed or ITEMS)
        deed = self.deed(where) if dice.random() < 0.6 else None
        for _ in range(0 if deed and deed.what in ALONE else dice.choice((0, 0, 1, 2, 3, 4))):
            harness.wait(dice.choice(GAPS))
            who, asked = self.request()
            who += self.manner.choice(("", "", "/left", "/right"))
            if isinstance(asked, tools.Next):
                asked = tools.Next(None, "WAZAA", asked.lasting, wait=self.manner.choice((0, 5)))
            begun.append((who, asked, harness.start_call(who, asked)))
        if crash := dice.random() < 0.2:
            harness.wait(dice.randrange(dice.choice((15, 500, 2_000, 32_000))))
            harness.crash_and_restart()
        harness.settle()
        assert crash or all(task.done() for _, _, task in begun)
        for item in ITEMS:
            calls = (self.call(item, begun_call) for begun_call in begun)
            steps: tuple[Call | UserAction, ...] = (*calls, *([deed] if deed and item == where else []))
            self.story[item].append((*steps, "crash") if crash else steps)
            self.keep(item, {new for old in self.possible[item] for new in list_possible_states(old, steps)})

    def request(self) -> tuple[str, Arguments]:
        """One name may call twice at once, and with a token that is old, or of another agent or issue."""
        dice = self.dice
        who, item, lasting = dice.choice(AGENTS), dice.choice(ITEMS), f"{dice.choice(LASTINGS)}m"
        if not self.tokens or dice.random() < 0.5:
            claim = tools.Claim(item, lasting)
            return who, dice.choice((claim, claim, tools.Next(None, "WAZAA", lasting)))
        owner, of, token = dice.choice(self.tokens[-dice.choice((1, 2, 6)) :])
        who, item = dice.choice((owner, owner, who)), dice.choice((of, of, of, item))
        keeping = tools.Claim(item, token=token), tools.Note(item, "so far", token)
        ending = (tools.Release(item, token), tools.Release(item, token), tools.Done(item, token))
        return who, dice.choice((*keeping, *ending))

    def call(self, item: str, begun: Begun) -> Call:
        """What it means for ``item``."""
        name, asked, task = begun
        who, _, instance = name.partition("/")
        answer = task.result() if task.done() else {}
        ok, meant = answer.get("ok"), getattr(asked, "item", answer.get("item") if answer else item)
        if meant != item:
            return Call("elsewhere", who, True if answer else None, instance=instance)
        told = "".join(re.findall(r"(?:by|to|work of) `(@?\w+)`", answer.get("message", "")))
        if token := getattr(asked, "token", None):
            what = ENDINGS.get(type(asked).__name__, "check" if isinstance(asked, tools.Claim) else "keep")
            return Call(what, who, ok, token, told=told, instance=instance)
        if ok:
            self.tokens.append((who, item, answer["token"]))
        return Call("claim", who, ok, answer.get("token"), int(asked.lasting[:-1]), told, instance)

    def deed(self, item: str) -> UserAction:
        harness, number, by = (self.harness, parse_issue_name(item).number, self.dice.choice(("tom", "anna")))
        assigned, pull = harness.list_assignees(item), self.pulls.get(item)
        choices = [*COMMENTS * 2, *(("abandon", "abandon", "merge") * 3 if pull else ("pull",))]
        choices += ["unassign"] * 8 if assigned else []
        choices += [] if by in assigned or any(issue.assigned for issue in self.possible[item]) else ["assign"]
        choices += [] if harness.list_labels(item) or item != ITEMS[0] else ["label"]
        match what := self.dice.choice(choices) if harness.is_open(item) else "reopen":
            case "assign":
                harness.act(acts.Assign(by, WAZAA, number, by))
            case "unassign":
                harness.act(acts.Unassign(by, WAZAA, number, assigned[0]))
            case "label":
                harness.act(acts.AddLabel(by, WAZAA, number, "claimed"))
            case "pull":
                opened = harness.act(acts.OpenPull(by, WAZAA, "A fix", f"Closes #{number}"))
                self.pulls[item] = opened.number or 0
            case "abandon":
                harness.act(acts.CloseIssue("anna", WAZAA, self.pulls.pop(item)))
            case "merge":
                harness.act(acts.MergePull("anna", WAZAA, self.pulls.pop(item)))
                with suppress(Refusal):
                    harness.act(acts.CloseIssue("anna", WAZAA, number))
            case "reopen":
                harness.act(acts.ReopenIssue(by, WAZAA, number))
            case _:
                harness.comment(by, item, what)
        return UserAction(what, by)

    def look(self, at: int) -> None:
        harness = self.harness
        harness.wait(at - self.harness.now)
        rows = harness.call("reno", tools.Ready())["taken"]
        holders = {row["item"]: row["holder"] or row["status"] for row in rows}
        for item in ITEMS:
            holder = holders.get(item, "") if harness.is_open(item) else "closed"
            seen = holder, harness.list_assignees(item), harness.list_labels(item)
            self.story[item].append(seen)
            self.keep(item, {issue for issue in self.possible[item] if shown(issue) == seen})

    def age(self, minutes: int) -> None:
        for item in ITEMS:
            self.keep(item, {advance_time(issue, minutes) for issue in self.possible[item]})

    def keep(self, item: str, left: set[IssueModel]) -> None:
        if not left:
            story = "\n".join(map(str, self.story[item][-9:]))
            raise ModelMismatch(f"{item}:\n{story}\nThe last line fits none of {self.possible[item]}")
        self.possible[item] = left


class HoldingPlay(Play):
    """Agents also ask and block. Each round has its own blocker, which is closed at its end."""

    def act(self) -> None:
        self.blocker = self.harness.create_issue("anna", "FLUENCE", "A blocker")
        self.harness.wait(5_000)
        super().act()
        self.harness.act_and_settle(acts.CloseIssue, "anna", self.blocker)
        for item in ITEMS:
            self.keep(item, {replace(issue, blocked=False) for issue in self.possible[item]})

    def request(self) -> tuple[str, Arguments]:
        who, asked = super().request()
        if isinstance(asked, tools.Release):
            item, token = asked.item, asked.token
            holds = tools.Ask(item, "Which?", token), tools.Block(item, self.blocker, token)
            return who, self.dice.choice(holds)
        return who, asked


def shown(issue: IssueModel) -> tuple[str, list[str], list[str]]:
    """Its holder, assignees and labels."""
    claimant = issue.claim.holder if issue.claim else ""
    holder = "" if issue.asked else issue.holder  # `ready` does not list what is on hold
    return (
        (holder or ("stuck" if issue.lapses >= 3 else "")) if issue.open else "closed",
        [*issue.assignees],
        ["claimed"] if issue.labelled or claimant in AGENTS else [],
    )


@pytest.mark.parametrize("seed", [*SEEDS, *range(4, 100 if LONG else 4)])
def test_concurrent_claims_with_crashes_match_the_reference_model(seed: int) -> None:
    Play(seed).run()


@pytest.mark.long
@pytest.mark.parametrize("seed", range(30))
def test_concurrent_claims_with_block_and_ask_calls_match_the_reference_model(seed: int) -> None:
    HoldingPlay(seed).run()


@pytest.mark.long
@pytest.mark.parametrize("play", [Play, HoldingPlay])
@pytest.mark.parametrize("seed", range(20))
def test_concurrent_claims_on_a_replica_group_match_the_reference_model(play: type[Play], seed: int) -> None:
    play(seed, GroupHarness).run()


def forgetful(replica: Replica, recover: Any = Replica.recover) -> None:
    recover(replica)
    for item in [*CLAIMS.of(replica.state)]:
        CLAIMS.drop(replica.state, item, replica.state.applied_index)


BUGS: dict[str, tuple[object, str, object]] = {
    "stale token accepted": (rules, "is_called_by_holder", lambda call, claim: claim and claim.holder == call.by),
    "foreign token accepted": (rules, "is_called_by_holder", lambda call, claim: claim and claim.token == call.token),
    "claimed twice": (rules, "_find_claim_refusal_reason", lambda *_: None),
    "lease renewed by another": (activity, "_renew_claims_of_actor", lambda items, *_: map(ClaimRenewed, items)),
    "claim lost at a restart": (Replica, "recover", forgetful),
}


@pytest.mark.long
@pytest.mark.parametrize("bug", BUGS)
def test_reference_model_detects_a_planted_bug_in_claim_handling(bug: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(*BUGS[bug])

    with pytest.raises(ModelMismatch):  # noqa: PT012 any of the seeds may find it
        for seed in SEEDS:
            Play(seed).run()
