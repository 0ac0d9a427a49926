"""Checks P13 (one holder per claim) and P15 (rights of agents) while pull requests need repair.

The reference model shares no code with ecos.
"""

from collections.abc import Iterator
from copy import replace
from dataclasses import dataclass
from random import Random

import pytest

from bot.api.arguments import Arguments
from bot.basics.vocabulary import DAY
from bot.features.agents.claims.of_repairs import rules
from bot.features.agents.tools.pull_report import add_pull_report_to_context
from bot.lab.sandbox import acts
from bot.runner_api import agent_tools as tools
from bot.state.feature_tables.repairs import REPAIRS
from tests.conftest import LONG
from tests.features.agents.claims.group import GroupHarness
from tests.features.agents.repairs.repair_harness import ISSUE, OPEN_PULL_ACT, PULL, RepairHarness
from tests.properties.claim_model import UNKNOWN_TOKEN, Call
from tests.properties.one_holder_harness import AGENTS, GAPS, ModelMismatch
from tests.properties.rights_of_agents_harness import CASES, PropertyViolated, World
from tests.replica.virtual import SimulationSettings

ROUNDS = 40
SEEDS = range(3)


@dataclass(frozen=True)
class Pull:
    """``handed``: the causes of the repair in progress. ``old``: those from before the last long silence."""

    holder: str
    token: int
    causes: frozenset[str] = frozenset()
    handed: frozenset[str] = frozenset()
    old: frozenset[str] = frozenset()
    silent: bool = False
    attempts: int = 0
    only_review: bool = False
    """The last repair began with a review alone, so a push takes it out of ``attempts``."""

    def without(self, causes: frozenset[str]) -> Pull:
        left = self.causes - causes
        return replace(self, causes=left, handed=self.handed & left, old=self.old & left)


def after_deed(pull: Pull, deed: str, name: str) -> Pull:
    """A review during a repair is ``late``: no push ends it before it was handed out."""
    reviews = frozenset(cause for cause in pull.causes if cause.endswith("review"))
    match deed:
        case "fail":
            return replace(pull, causes=pull.causes | {name})
        case "push":
            attempts = max(0, pull.attempts - pull.only_review)
            pushed = replace(pull, attempts=attempts, only_review=False)
            return pushed.without(pull.causes - {"late review"})
        case "approved":
            return pull.without(reviews)
        case "changes_requested":
            review, rest = "late review" if pull.handed else "review", pull.without(reviews)
            return replace(rest, causes=rest.causes | {review}, attempts=0)
        case _:
            lapsed = replace(pull, holder="", handed=frozenset()) if pull.handed else pull
            return replace(lapsed, old=pull.causes, silent=True)


def after_call(pull: Pull, call: Call) -> Pull | None:
    """None if it must be refused."""
    if call.what == "claim":
        free = pull.holder in ("", call.by) or (pull.silent and pull.old)
        if not (pull.causes and free and pull.attempts < 3) or pull.handed:
            return None
        causes = frozenset(cause.removeprefix("late ") for cause in pull.causes)
        claimed = Pull(call.by, call.token or UNKNOWN_TOKEN, causes, causes)
        return replace(claimed, attempts=pull.attempts + 1, only_review=causes == {"review"})
    if (pull.holder, pull.token) != (call.by, call.token):
        return None
    if call.what == "done":
        return pull.without(pull.handed)
    return replace(pull, holder="", handed=frozenset())


def outcomes(pull: Pull, calls: tuple[Call, ...]) -> Iterator[Pull]:
    if not calls:
        yield pull
    for nth, call in enumerate(calls):
        alive = replace(pull, silent=False) if pull.holder == call.by and pull.causes else pull
        after = after_call(alive, call)
        lost = {pull, alive, after or alive}
        for then in lost if call.ok is None else {after or alive} if call.ok == bool(after) else ():
            yield from outcomes(then, calls[:nth] + calls[nth + 1 :])


class Play:
    def __init__(self, seed: int, shift: type[RepairHarness] = RepairHarness) -> None:
        self.dice, self.shift = Random(seed), shift(course=SimulationSettings(seed))
        token = self.shift.call("ada", tools.Claim(ISSUE, "1d"))["token"]
        self.shift.do(OPEN_PULL_ACT)
        self.shift.call("ada", tools.Done(ISSUE, token, pull_request=PULL))
        self.shift.settle()
        self.possible, self.tokens = {Pull("ada", token)}, [("ada", token)]
        self.releasers, self.story = set[str](), list[object]()

    def run(self) -> None:
        for nth in range(ROUNDS):
            self.deed(f"ci/{nth}")
            self.calls()
            row = self.shift.call("reno", tools.Context(ISSUE))
            holder = row["holder"] if "last_seen" in row else ""
            seen = holder, "until" in row, bool(row["pull_requests"][0]["needs_repair"])
            self.story.append(seen)
            left = {p for p in self.possible if (p.holder, bool(p.handed), bool(p.causes)) == seen}
            if not left:
                raise ModelMismatch(f"{self.story[-9:]} fits none of {self.possible}")
            self.possible = left

    def deed(self, name: str) -> None:
        deed = self.dice.choice(("fail", "push", "approved", "silence", *["changes_requested"] * 2))
        match deed:
            case "fail":
                self.shift.fail(name)
            case "push":
                self.shift.push()
            case "silence":
                self.shift.wait(DAY + DAY // 10)
            case _:
                self.shift.review("tom", deed)
        self.story.append(deed)
        self.possible = {after_deed(pull, deed, name) for pull in self.possible}

    def calls(self) -> None:
        dice, shift, begun = self.dice, self.shift, []
        for _ in range(dice.choice((0, 1, 2, 3))):
            shift.wait(dice.choice(GAPS))
            what, who, asked = self.request()
            begun.append((what, who, getattr(asked, "token", None), shift.start_call(who, asked)))
        if dice.random() < 0.2:
            shift.wait(dice.randrange(dice.choice((15, 500))))
            shift.crash_and_restart()
        shift.settle()
        calls = []
        for what, who, token, task in begun:
            answer = task.result() if task.done() else {}
            calls.append(Call(what, who, answer.get("ok"), answer.get("token", token)))
            self.tokens += [(who, answer["token"])] if "token" in answer else []
        self.story.append(calls)
        self.possible = {new for old in self.possible for new in outcomes(old, tuple(calls))}

    def request(self) -> tuple[str, str, Arguments]:
        """``next`` skips what an agent gave back, which the model does not know."""
        dice, who = self.dice, self.dice.choice(AGENTS)
        what = dice.choice(("claim", "claim", "claim", "done", "release"))
        if what == "claim":
            by_name = who in self.releasers or dice.random() < 0.7
            return (what, who, tools.Claim(ISSUE, "1d") if by_name else tools.Next(None, "WAZAA", "1d"))
        who, token = dice.choice(self.tokens[-2:])
        self.releasers |= {who} if what == "release" else set()
        return what, who, (tools.Done if what == "done" else tools.Release)(ISSUE, token)


@pytest.mark.long
@pytest.mark.parametrize("seed", range(40) if LONG else SEEDS)
def test_concurrent_claims_of_pull_request_repairs_match_the_reference_model(seed: int) -> None:
    Play(seed).run()


class GroupShift(RepairHarness, GroupHarness):
    pass


@pytest.mark.long
@pytest.mark.parametrize("seed", range(8))
def test_repair_claims_on_a_replica_group_match_the_reference_model(seed: int) -> None:
    Play(seed, GroupShift).run()


@pytest.mark.long
@pytest.mark.parametrize(("name", "bug"), [("may_take_repair", lambda *_: True), ("finish_repair", lambda *_: ())])
def test_reference_model_detects_a_planted_bug_in_the_repair_rules(
    name: str, bug: object, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(rules, name, bug)
    with pytest.raises(ModelMismatch):  # noqa: PT012 any of the seeds may find it
        for seed in SEEDS:
            Play(seed).run()


class RepairWorld(World):
    """An agent's pull request in the hidden repository waits for anybody who may repair it."""

    def begin(self) -> None:
        harness, repo = self.harness, self.hidden.repo
        issue = harness.create_issue("anna", repo.name, "A secret", "Part of WAZAA#29")
        harness.settle()
        token = harness.call("insider", tools.Claim(issue))["token"]
        self.pull = harness.act(acts.OpenPull("anna", repo, "A secret", "Uses WAZAA#31")).number or 0
        harness.settle()
        harness.call("insider", tools.Done(issue, token, pull_request=f"{repo.name}#{self.pull}"))
        harness.call("insider", tools.Release(issue, token))
        super().begin()

    def in_hiding(self) -> None:
        repo, name = self.hidden.repo, f"secret/{self.secret.randrange(3)}"
        choices: tuple[acts.Act, ...] = (
            acts.SetStatus("anna", repo, name, "failure", self.pull, "A secret"),
            acts.EndCheck("anna", repo, name, "failure", self.pull, "A secret"),
            acts.Comment("anna", repo, self.pull, "/ecos repair\nA secret"),
            acts.Review("anna", repo, self.pull, "A secret", at_line=True),
            acts.Push("anna", repo, self.pull),
        )
        self.harness.act(self.secret.choice(choices))


def compare(seed: int) -> None:
    busy, calm = RepairWorld(seed, 0).play(4), RepairWorld(seed, 1).play(0)
    for here, there in zip(busy, calm, strict=True):
        if here != there:
            raise PropertyViolated(f"the worlds differ:\n{here}\n{there}")


@pytest.mark.long
@pytest.mark.parametrize("seed", range(len(CASES)))
def test_answers_to_an_agent_do_not_depend_on_repairs_in_a_hidden_repository(seed: int) -> None:
    compare(seed)


@pytest.mark.long
def test_comparison_of_agent_answers_detects_a_planted_leak_of_a_hidden_repair(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        "bot.features.agents.tools.context.add_pull_report_to_context",
        lambda result, caller, _, *rest: add_pull_report_to_context(
            result, replace(caller, sees=caller.state.repositories), max(REPAIRS.of(caller.state)), *rest
        ),
    )
    with pytest.raises(PropertyViolated):
        compare(0)
