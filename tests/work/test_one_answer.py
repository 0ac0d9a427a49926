"""Tests on random plans that the roll-up, labels, replies, tools, dashboard and events all report the same status.

They must agree for one viewer, also after each change. The random plans cover all statuses.
"""

import random
import re
from collections import Counter
from contextlib import suppress
from copy import replace
from typing import Any

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.agents.claims import texts
from bot.features.plans.rollup import data
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.orchestrator.sync import follow_up
from bot.record.policy import Agent
from bot.runner_api import agent_tools as tools
from bot.work import board
from bot.work.ranking import find_open_items, group_by_status, prefilter_by_status
from bot.work.reasons import WorkStatus
from bot.work.status import WorkModel, build_work_for_readers
from tests.conftest import LONG
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness
from tests.messaging.heard import make_user_grant, read_event_lines
from tests.replica.harness import build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

PLAN, PAGE = "WAZAA#29", "/masters/gerivdb/WAZAA/29"
PUBLIC = ("WAZAA", "FLUENCE", "DevTools", "Extension", "ECOYSTEM")
AGENT = Agent("ada", tuple(RepoName("gerivdb", name) for name in PUBLIC))
BLOCKED_TABLE = "| Blocked | by | since |"
SEEDS = range(40 if LONG else 2)
ITEMS, STEPS = 9, 24


class Play:
    """The viewer sees all but the private repository, in which a part of the work is."""

    def __init__(self, seed: int) -> None:
        self.dice = dice = random.Random(seed)
        self.harness = AgentHarness(replace(build_test_policy(checks="gate"), agents=(AGENT,)))
        homes = dice.choices(("WAZAA", "FLUENCE", "Vault"), (5, 3, 1), k=ITEMS)
        self.items = [self.harness.create_issue("anna", home, f"Work {nth}") for nth, home in enumerate(homes)]
        self.pulls: list[str] = []
        self.statuses = set[WorkStatus]()
        self.harness.settle()
        self.list_in(PLAN, 5)

    def pick_random_item(self) -> str:
        return "gerivdb/" + self.dice.choice(self.items + self.pulls[:1])

    def list_in(self, plan: str, count: int) -> None:
        forms = ("- [ ] {}", "- [x] Do it ({})", "- [ ] {} (requires: {})", "- [x] Think", "- [ ] Ask")
        chosen = self.dice.choices(forms, (5, 2, 2, 1, 1), k=count)
        self.harness.edit_body(
            "anna", plan, "\n".join(form.format(self.pick_random_item(), self.pick_random_item()) for form in chosen)
        )

    def step(self) -> None:
        harness, dice, item = self.harness, self.dice, self.dice.choice(self.items)
        at = parse_issue_name(item).repo, parse_issue_name(item).number
        match dice.choice("PPPDDDUILCCXXOHHRKFFM"):
            case "P":
                harness.comment("anna", item, f"Part of {dice.choice((self.pick_random_item(), 'gerivdb/' + PLAN))}")
            case "D":
                harness.comment("anna", item, f"Depends on {self.pick_random_item()}")
            case "U":
                harness.comment("anna", item, f"Duplicate of {self.pick_random_item()}")
            case "I":
                harness.comment("anna", item, f"{dice.choice(('Implements', 'Coordinates'))} {self.pick_random_item()}")
            case "L":
                self.list_in(dice.choice((item, item, PLAN)), dice.randrange(4))
            case "C" | "X" as how:
                harness.act(acts.CloseIssue("anna", *at, how == "C"))
            case "O":
                harness.act(acts.ReopenIssue("anna", *at))
            case "H" | "R" as how:
                harness.act(acts.AddLabel("anna", *at, "on hold" if how == "H" else "P0"))
            case "K":
                harness.comment("anna", item, "/ecos claim")
            case "F":
                by, home = dice.choice(("anna", "stranger")), parse_issue_name(PLAN).repo
                opened = acts.OpenPull(by, home, "Fix", f"Fixes gerivdb/{item}", fork=True)
                self.pulls.append(f"WAZAA#{harness.act(opened).number}")
            case _:
                for pull in map(parse_issue_name, self.pulls[-1:]):
                    harness.act(acts.MergePull("anna", pull.repo, pull.number))

    def work(self) -> WorkModel:
        return build_work_for_readers(self.harness.state, self.harness.get_item_id(PLAN).repo, self.harness.now)

    def named(self, items: Any) -> list[str]:
        return [self.harness.format_issue_name(item) for item in items]


def in_text(text: str, head: str, row: str) -> list[str]:
    rows = text.replace("\\", "").partition(head)[2].strip().partition("\n\n")[0]
    return re.findall(rf"^{row} \[(\w+#\d+)\]", rows, re.MULTILINE)


def count_listed(text: str, *heads: str) -> list[int]:
    """Count the rows of each of the roll-up's lists, including its collapsed ones."""
    lists = (text.partition(head)[2].strip() for head in heads)
    first_rows = (re.match(r"(?s)(.*?)(?:\n\n(?:<details><summary>… and (\d+) more)?|$)", rows) for rows in lists)
    return [len(re.findall(r"(?m)^[-|] \[", found[1])) + int(found[2] or 0) for found in first_rows]


def numbers(line: str, *words: str) -> list[int]:
    return [int(found[1]) if (found := re.search(rf"(\d+) {word}", line)) else 0 for word in words]


def check_what_is_kept(play: Play) -> None:
    """The roll-up and the labels on GitHub, and the agents' board, against a model that is computed anew."""
    harness, work = play.harness, play.work()
    found = group_by_status(find_open_items(work, harness.get_item_id(PLAN)), work)
    (text,) = harness.list_roll_up_texts(PLAN) or ("",)
    assert in_text(text, "**Ready**", "-") == play.named(candidate.item for candidate in found.ready), "roll-up"
    shown = count_listed(text, "**In progress**", BLOCKED_TABLE, "**On hold**")
    assert shown == [found.count_by_status().get(count_key, 0) for count_key in ("taken", "blocked", "on_hold")], (
        "roll-up"
    )
    every = group_by_status(
        (item_id for item_id in find_open_items(work) if "Shop" not in harness.format_issue_name(item_id)), work
    )
    answer = harness.call("ada", tools.Ready(limit=100))
    assert harness.list_ready_issues(limit=100) == play.named(candidate.item for candidate in every.ready), "board"
    assert answer["counts"] == every.count_by_status(), "board"
    for name in (reference for reference in play.items + play.pulls if not reference.startswith("Vault")):
        play.statuses.add(work.get_status(harness.get_item_id(name)))
        assert ("blocked" in harness.list_labels(name)) == work.is_blocked(harness.get_item_id(name)), "label"
    for item in (snapshot for snapshot in harness.state.items.values() if work.sees(snapshot.id.repo)):
        assert [*prefilter_by_status(work.get_status(item.id), [item], work)], "search"


def check_what_is_asked(play: Play) -> None:
    harness, plan = play.harness, f"gerivdb/{PLAN}"
    (text,) = harness.list_roll_up_texts(PLAN) or ("",)
    head, ready = text.partition("\n")[0], in_text(text, "**Ready**", "-")
    counts = count_listed(text, "**Ready**", "**In progress**", BLOCKED_TABLE, "**On hold**")
    progress = numbers(head, "of", "done")

    harness.comment_and_settle("anna", "ECOYSTEM#236", f"/ecos ready {plan}")
    reply = harness.list_reply_texts("ECOYSTEM#236")[-1]
    assert numbers(reply.partition("\n")[0], "ready", "in progress", "blocked", "on hold") == counts, "reply"
    assert in_text(reply, "\n", r"\d+\.") == ready, "reply"

    told = harness.call("ada", tools.Ready(plan))["counts"]
    assert [told.get(key, 0) for key in ("ready", "taken", "blocked", "on_hold")] == counts, "tool"
    assert harness.list_ready_issues(plan=plan) == ready, "tool"

    page = Visitor(harness).json(PAGE)
    keys = ("ready", "in_progress", "waiting", "on_hold", "done", "total")
    assert [page["summary"][key] for key in keys] == counts + progress, "dashboard"
    ready_rows = Visitor(harness).json(f"{PAGE}/work?status=ready")["rows"]
    assert [row["item"]["name"] for row in ready_rows] == ready, "dashboard"
    assert [*page["summary"]["trend"][-1].values()] == progress, "forecast"

    harness.comment_and_settle("anna", "ECOYSTEM#236", f"/ecos status {plan}")
    said = harness.list_reply_texts("ECOYSTEM#236")[-1].partition("\n")[0].partition("Its ")[2]
    assert numbers(said, "of", "done") == progress, "status"

    events = read_event_lines(harness, make_user_grant(harness, "rita"), "type=plan.progressed") or ["done=0 total=0"]
    assert events[-1].endswith("done={} total={}".format(*progress)), "event"

    anywhere = harness.list_ready_issues(limit=100)
    assert [reference for reference in anywhere if reference in ready] == ready, "order"
    for name in (reference for reference in play.items if not reference.startswith("Vault")):
        claimed = harness.call("ada", tools.Claim(f"gerivdb/{name}"))
        assert claimed["ok"] == (name in anywhere), "claim"


def compare(seed: int) -> Play:
    play = Play(seed)
    for _ in range(STEPS):
        with suppress(Refusal):
            play.step()
        play.harness.settle()
        check_what_is_kept(play)
    check_what_is_asked(play)
    return play


@pytest.mark.parametrize("seed", SEEDS)
def test_rollup_labels_replies_tools_and_dashboard_agree_on_random_plans(seed: int) -> None:
    statuses = compare(seed).statuses

    assert seed != 1 or statuses == {*WorkStatus}, "the quick seeds meet every status"


def reversed_order(items: Any, work: WorkModel) -> Any:
    found = group_by_status(items, work)
    return replace(found, ready=found.ready[::-1])


BUGS: dict[str, tuple[object, str, object, str]] = {
    "another order": (texts, "group_by_status", reversed_order, "reply"),
    "only direct work": (
        data,
        "find_remaining_items",
        lambda plan, work: {*work.find_open_child_work_items(plan)},
        "roll-up",
    ),
    "a stale board": (board, "find_affected_items", lambda items, *_: dict.fromkeys(items, False), "board"),
    "no follow-ups": (follow_up.FOLLOW_UPS, "rows", (), "roll-up|label"),
}


@pytest.mark.parametrize(
    "bug", [pytest.param(bug_name, marks=[pytest.mark.long] * bool(nth)) for nth, bug_name in enumerate(BUGS)]
)
def test_consistency_check_detects_bug_injected_into_one_status_view(bug: str, monkeypatch: pytest.MonkeyPatch) -> None:
    *planted, surface = BUGS[bug]
    monkeypatch.setattr(*planted)  # type: ignore[call-overload]

    with pytest.raises(AssertionError, match=surface):
        Counter(map(compare, SEEDS))
