"""Whatever people do, each check is right two seconds later, with production pacing. What is right is found here in the
descriptions as they stand on GitHub, without any code of ecos.
"""

import re
from dataclasses import replace
from pathlib import Path
from random import Random

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.model.records import Issue
from bot.lab.sandbox.stage import Names, play
from bot.lab.sandbox.stories.seed import Identity, seed
from bot.lab.sandbox.stories.story import parse_story
from bot.lab.sandbox.world import World
from bot.vocabulary import HOUR, IssueRef, RepoName
from tests.lab.sandbox.client import APP_ID, SECRET, START, public_key
from tests.replica.harness import ReplicaHarness, policy, seeded_store

STORY = Path(__file__).parents[3] / "bot/lab/sandbox/stories/ecosystem.yml"
NAME = "ecos / dependencies"
REPOSITORIES = ("WAZAA", "FLUENCE", "Extension")
IN_TIME = 2_000
PAUSE = 20_000
"""Until the next act (ms), so that many acts are no burst."""


class Team:
    """People who open, change and merge pull requests that depend on one another."""

    def __init__(self, seed: int) -> None:
        self.dice = Random(seed)
        self.harness = ReplicaHarness(policy=policy(checks="gate"))
        self.harness.flow()
        self.waived: dict[str, set[str]] = {}

    def items(self) -> dict[str, Issue]:
        every = named(self.harness.world)
        return {name: one for name, one in every.items() if name.startswith(REPOSITORIES)}

    def description(self) -> str:
        wanted = self.dice.sample(sorted(self.items()), self.dice.randint(0, 2))
        return "\n".join(["What it does.", *(f"Depends-On: {name}" for name in wanted)])

    def act(self) -> str:
        dice, items = self.dice, self.items()
        pulls = {name: one for name, one in items.items() if one.branch and one.open}
        pull = dice.choice(sorted(pulls)) if pulls else None
        what = dice.choice(("open", "edit", "merge", "close", "reopen", "push", "waive", "unwaive"))
        if pull is None or what == "open":
            repo = RepoName("gerivdb", dice.choice(REPOSITORIES))
            self.harness.act(acts.OpenPull("anna", repo, "A change", self.description()))
            return "open"
        one = pulls[pull]
        at = (RepoName("gerivdb", pull.partition("#")[0]), one.at.number)
        if what == "edit":
            body = self.description()
            self.harness.act(acts.EditIssue("anna", *at, body=body))
            self.waived[pull] = self.waived.get(pull, set()) & named_in(body)
        elif what == "merge":
            self.harness.act(acts.MergePull("anna", *at))
        elif what == "push":
            self.harness.act(acts.Push("anna", *at))
        elif what == "waive":
            self.harness.say("anna", pull, "/ecos waive")
            self.waived[pull] = needed(one)
        elif what == "unwaive":
            self.harness.say("anna", pull, "/ecos unwaive")
            self.waived.pop(pull, None)
        else:
            changed = [
                name
                for name, other in items.items()
                if other.open is (what == "close") and not other.merged_at
            ]
            if changed:
                where, _, number = dice.choice(sorted(changed)).partition("#")
                kind = acts.CloseIssue if what == "close" else acts.ReopenIssue
                self.harness.act(kind("anna", RepoName("gerivdb", where), int(number)))
        return what


def named(world: World) -> dict[str, Issue]:
    every = world.store.issues.values()
    return {f"{world.store.repositories[one.at.repo].name}#{one.at.number}": one for one in every}


def wrong(world: World, waived: dict[str, set[str]]) -> dict[str, tuple[str, str | None]]:
    """The pull requests whose check is not as it should be: what is right, and what it says."""
    items, found = named(world), {}
    for name, one in items.items():
        if one.branch is None or not one.open:
            continue
        left = {other for other in needed(one) - {name} if not done(items.get(other))}
        right = "failure" if left - waived.get(name, set()) else "success"
        runs = [run for run in world.store.checks_of(one.branch.head) if run.name == NAME]
        said = max(runs, key=lambda run: run.id).conclusion if runs else None
        if said != right:
            found[name] = right, said
    return found


def needed(one: Issue) -> set[str]:
    return named_in(one.body or "")


def named_in(body: str) -> set[str]:
    return set(re.findall(r"^Depends-On: (\S+)$", body, re.MULTILINE))


def done(one: Issue | None) -> bool:
    if one is None:
        return False
    return one.merged_at is not None if one.branch else not one.open


@pytest.mark.parametrize(
    "seed", [1, 2, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(3, 60))]
)
def test_each_check_is_right_two_seconds_after_any_change(seed: int) -> None:
    team = Team(seed)
    for nth in range(40):
        what = team.act()
        team.harness.wait(IN_TIME)
        assert wrong(team.harness.world, team.waived) == {}, f"after act {nth}, {what}"
        team.harness.wait(PAUSE)


def test_so_is_that_of_pull_requests_with_the_same_commit() -> None:
    """For example into two branches. GitHub shows the newest check of a commit on both."""
    world, repo = World(seeded_store()), RepoName("gerivdb", "WAZAA")
    for number, body in ((50, "Depends-On: #31"), (51, "")):
        world.act(acts.OpenPull("tom", repo, "A change", body, number), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    waits, free = (named(world)[f"WAZAA#{number}"] for number in (50, 51))
    issues = world.store.issues.set(free.at, replace(free, branch=waits.branch))
    harness = ReplicaHarness(
        policy=policy(checks="gate"), store=replace(world.store, issues=issues)
    )
    harness.flow()
    assert waits.branch is not None
    for act, right in ((acts.CloseIssue, "success"), (acts.ReopenIssue, "failure")):
        harness.act(act("anna", repo, 31))
        harness.wait(IN_TIME)
        runs = [one for one in harness.world.store.checks_of(waits.branch.head) if one.name == NAME]
        assert max(runs, key=lambda run: run.id).conclusion == right
        harness.wait(PAUSE)


def test_a_blocker_that_closes_while_ecos_learns_of_it_is_done() -> None:
    harness, repo = ReplicaHarness(policy=policy(checks="gate")), RepoName("gerivdb", "WAZAA")
    other = IssueRef(RepoName("gerivdb", "FLUENCE"), 20)
    harness.flow()
    harness.act(acts.OpenPull("anna", repo, "The fix", "Closes #31", 50))
    harness.flow()
    harness.act(acts.Block("anna", repo, 31, other))
    harness.act(acts.CloseIssue("anna", other.repo, other.number))
    harness.flow()
    assert wrong(harness.world, {}) == {}


def test_a_commit_is_checked_although_its_webhook_comes_after_a_comment() -> None:
    harness, repo = ReplicaHarness(policy=policy(checks="gate")), RepoName("gerivdb", "WAZAA")
    harness.flow()
    harness.act(acts.Push("tom", repo, 30))
    late = [*harness.world.due_webhooks(harness.now)]
    harness.wait(PAUSE)
    harness.say("anna", "WAZAA#30", "Nice.")
    harness.flow()
    for hook in late:
        harness.receive(hook)
    harness.flow()
    assert wrong(harness.world, {}) == {}


def test_a_commit_that_is_heard_of_after_the_end_counts_nowhere() -> None:
    harness, repo = ReplicaHarness(policy=policy(checks="gate")), RepoName("gerivdb", "WAZAA")
    harness.flow()
    harness.act(acts.Push("tom", repo, 30))
    late = [*harness.world.due_webhooks(harness.now)]
    harness.wait(PAUSE)
    harness.act(acts.CloseIssue("tom", repo, 30))
    harness.flow()
    for hook in late:
        harness.receive(hook)
    harness.flow()
    assert harness.id("WAZAA#30") not in harness.state.heads


def test_a_check_is_written_again_while_lists_do_not_show_its_commit() -> None:
    harness = ReplicaHarness(policy=policy(checks="gate"))
    harness.flow()
    harness.act(
        acts.OpenPull(
            "anna", RepoName("gerivdb", "WAZAA"), "Pushed later", "Depends-On: FLUENCE#20"
        )
    )
    harness.wait(PAUSE)
    (pull,) = (one for one in named(harness.world).values() if one.title == "Pushed later")
    failing = (Rule(Status(502), path="check-runs$"), Rule(Status(422), "GET", "check-runs$"))
    harness.world.faults = FaultPlan(failing)

    harness.act(acts.Push("anna", RepoName("gerivdb", "WAZAA"), pull.at.number))
    harness.wait(HOUR)

    assert not harness.world.faults.rules
    assert wrong(harness.world, {}) == {}


def test_so_is_each_check_of_the_release_in_the_demo() -> None:
    story = parse_story(STORY.read_text("utf-8"), STORY.name)
    begin = next(nth for nth, act in enumerate(story.acts) if act.verb == "require")
    store = seed(story, Identity(APP_ID, public_key(), SECRET))
    harness = ReplicaHarness(policy=policy(checks="gate"), store=store)
    harness.wait(3_600_000)
    names: Names = {}
    waived: dict[str, set[str]] = {}
    for act in story.acts[begin:]:
        names, _ = play(harness.world, act, names, harness.now)
        harness.wait(IN_TIME)
        if act.label == "waiver":
            waived["Sessions#402"] = {"Sessions#9"}
        assert wrong(harness.world, waived) == {}, f"after line {act.line}"
        harness.wait(PAUSE)
