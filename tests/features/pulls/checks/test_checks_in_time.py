"""Each dependency check is correct two seconds after any change on GitHub, with the pacing of production.

The expected result is computed here from the descriptions on GitHub, without any code of ecos.
"""

import re
from copy import replace
from pathlib import Path
from random import Random

import pytest

from bot.basics.vocabulary import HOUR, IssueRef, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.model.records import Issue
from bot.lab.sandbox.stage import Names, play
from bot.lab.sandbox.stories.seed import Identity, seed
from bot.lab.sandbox.stories.story import parse_story
from bot.lab.sandbox.world import World
from tests.choice import mark_long_except
from tests.lab.sandbox.client import APP_ID, SECRET, START, public_key
from tests.replica.harness import ReplicaHarness, build_seeded_store, build_test_policy

pytestmark = pytest.mark.slow

STORY = Path(__file__).parents[4] / "bot/lab/sandbox/stories/ecosystem.yml"
NAME = "ecos / dependencies"
REPOSITORIES = ("WAZAA", "FLUENCE", "Extension")
IN_TIME = 2_000
PAUSE = 20_000
"""Until the next act (ms), so that many acts are no burst."""


class Team:
    """People who open, change and merge pull requests that depend on one another."""

    def __init__(self, seed: int) -> None:
        self.dice = Random(seed)
        self.harness = ReplicaHarness(policy=build_test_policy(checks="gate"))
        self.harness.run_until_idle()
        self.waived: dict[str, set[str]] = {}

    def items(self) -> dict[str, Issue]:
        every = index_issues_by_name(self.harness.world)
        return {name: issue for name, issue in every.items() if name.startswith(REPOSITORIES)}

    def description(self) -> str:
        wanted = self.dice.sample(sorted(self.items()), self.dice.randint(0, 2))
        return "\n".join(["What it does.", *(f"Depends-On: {name}" for name in wanted)])

    def act(self) -> str:
        dice, items = self.dice, self.items()
        pulls = {name: issue for name, issue in items.items() if issue.branch and issue.open}
        pull = dice.choice(sorted(pulls)) if pulls else None
        action = dice.choice(("open", "edit", "merge", "close", "reopen", "push", "waive", "unwaive"))
        if pull is None or action == "open":
            repo = RepoName("gerivdb", dice.choice(REPOSITORIES))
            self.harness.act(acts.OpenPull("anna", repo, "A change", self.description()))
            return "open"
        chosen = pulls[pull]
        at = (RepoName("gerivdb", pull.partition("#")[0]), chosen.at.number)
        if action == "edit":
            body = self.description()
            self.harness.act(acts.EditIssue("anna", *at, body=body))
            self.waived[pull] = self.waived.get(pull, set()) & parse_dependencies(body)
        elif action == "merge":
            self.harness.act(acts.MergePull("anna", *at))
        elif action == "push":
            self.harness.act(acts.Push("anna", *at))
        elif action == "waive":
            self.harness.comment("anna", pull, "/ecos waive")
            self.waived[pull] = list_dependencies(chosen)
        elif action == "unwaive":
            self.harness.comment("anna", pull, "/ecos unwaive")
            self.waived.pop(pull, None)
        else:
            changed = [
                name for name, other in items.items() if other.open is (action == "close") and not other.merged_at
            ]
            if changed:
                where, _, number = dice.choice(sorted(changed)).partition("#")
                kind = acts.CloseIssue if action == "close" else acts.ReopenIssue
                self.harness.act(kind("anna", RepoName("gerivdb", where), int(number)))
        return action


def index_issues_by_name(world: World) -> dict[str, Issue]:
    every = world.store.issues.values()
    return {f"{world.store.repositories[issue.at.repo].name}#{issue.at.number}": issue for issue in every}


def find_wrong_checks(world: World, waived: dict[str, set[str]]) -> dict[str, tuple[str, str | None]]:
    """Return the expected and the actual conclusion of each open pull request whose check is wrong."""
    items, found = index_issues_by_name(world), {}
    for name, issue in items.items():
        if issue.branch is None or not issue.open:
            continue
        left = {other for other in list_dependencies(issue) - {name} if not is_done(items.get(other))}
        expected = "failure" if left - waived.get(name, set()) else "success"
        runs = [run for run in world.store.checks_of(issue.branch.head) if run.name == NAME]
        actual = max(runs, key=lambda run: run.id).conclusion if runs else None
        if actual != expected:
            found[name] = expected, actual
    return found


def list_dependencies(issue: Issue) -> set[str]:
    return parse_dependencies(issue.body or "")


def parse_dependencies(body: str) -> set[str]:
    return set(re.findall(r"^Depends-On: (\S+)$", body, re.MULTILINE))


def is_done(issue: Issue | None) -> bool:
    if issue is None:
        return False
    return issue.merged_at is not None if issue.branch else not issue.open


@pytest.mark.parametrize("seed", mark_long_except(range(1, 60), 1))
def test_dependency_check_is_correct_two_seconds_after_any_random_change(seed: int) -> None:
    team = Team(seed)
    for nth in range(40):
        what = team.act()
        team.harness.wait(IN_TIME)
        assert find_wrong_checks(team.harness.world, team.waived) == {}, f"after act {nth}, {what}"
        team.harness.wait(PAUSE)


def test_dependency_check_is_updated_in_time_when_two_pull_requests_share_a_commit() -> None:
    """For example into two branches. GitHub shows the newest check of a commit on both."""
    world, repo = World(build_seeded_store()), RepoName("gerivdb", "WAZAA")
    for number, body in ((50, "Depends-On: #31"), (51, "")):
        world.act(acts.OpenPull("tom", repo, "A change", body, number), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    waits, free = (index_issues_by_name(world)[f"WAZAA#{number}"] for number in (50, 51))
    issues = world.store.issues.set(free.at, replace(free, branch=waits.branch))
    harness = ReplicaHarness(policy=build_test_policy(checks="gate"), store=replace(world.store, issues=issues))
    harness.run_until_idle()
    assert waits.branch is not None
    for act, right in ((acts.CloseIssue, "success"), (acts.ReopenIssue, "failure")):
        harness.act(act("anna", repo, 31))
        harness.wait(IN_TIME)
        runs = [check_run for check_run in harness.world.store.checks_of(waits.branch.head) if check_run.name == NAME]
        assert max(runs, key=lambda run: run.id).conclusion == right
        harness.wait(PAUSE)


@pytest.mark.guard
def test_blocker_closed_right_after_being_added_does_not_fail_the_check() -> None:
    harness, repo = (ReplicaHarness(policy=build_test_policy(checks="gate")), RepoName("gerivdb", "WAZAA"))
    other = IssueRef(RepoName("gerivdb", "FLUENCE"), 20)
    harness.run_until_idle()
    harness.act(acts.OpenPull("anna", repo, "The fix", "Closes #31", 50))
    harness.run_until_idle()
    harness.act(acts.Block("anna", repo, 31, other))
    harness.act(acts.CloseIssue("anna", other.repo, other.number))
    harness.run_until_idle()
    assert find_wrong_checks(harness.world, {}) == {}


def test_commit_gets_a_check_when_its_push_webhook_arrives_after_a_later_comment() -> None:
    harness, repo = (ReplicaHarness(policy=build_test_policy(checks="gate")), RepoName("gerivdb", "WAZAA"))
    harness.run_until_idle()
    harness.act(acts.Push("tom", repo, 30))
    late = [*harness.world.due_webhooks(harness.now)]
    harness.wait(PAUSE)
    harness.comment("anna", "WAZAA#30", "Nice.")
    harness.run_until_idle()
    for hook in late:
        harness.receive(hook)
    harness.run_until_idle()
    assert find_wrong_checks(harness.world, {}) == {}


def test_push_webhook_that_arrives_after_the_pull_request_closed_is_ignored() -> None:
    harness, repo = (ReplicaHarness(policy=build_test_policy(checks="gate")), RepoName("gerivdb", "WAZAA"))
    harness.run_until_idle()
    harness.act(acts.Push("tom", repo, 30))
    late = [*harness.world.due_webhooks(harness.now)]
    harness.wait(PAUSE)
    harness.act(acts.CloseIssue("tom", repo, 30))
    harness.run_until_idle()
    for hook in late:
        harness.receive(hook)
    harness.run_until_idle()
    assert harness.get_item_id("WAZAA#30") not in harness.state.head_commits


def test_failed_check_write_is_retried_when_github_cannot_list_the_commit_yet() -> None:
    harness = ReplicaHarness(policy=build_test_policy(checks="gate"))
    harness.run_until_idle()
    harness.act(acts.OpenPull("anna", RepoName("gerivdb", "WAZAA"), "Pushed later", "Depends-On: FLUENCE#20"))
    harness.wait(PAUSE)
    (pull,) = (issue for issue in index_issues_by_name(harness.world).values() if issue.title == "Pushed later")
    failing = (Rule(ErrorStatus(502), path="check-runs$"), Rule(ErrorStatus(422), "GET", "check-runs$"))
    harness.world.faults = FaultSchedule(failing)

    harness.act(acts.Push("anna", RepoName("gerivdb", "WAZAA"), pull.at.number))
    harness.wait(HOUR)

    assert not harness.world.faults.rules
    assert find_wrong_checks(harness.world, {}) == {}


@pytest.mark.long
def test_dependency_checks_are_correct_two_seconds_after_each_act_of_the_demo_release() -> None:
    story = parse_story(STORY.read_text("utf-8"), STORY.name)
    begin = next(nth for nth, act in enumerate(story.acts) if act.verb == "require")
    store = seed(story, Identity(APP_ID, public_key(), SECRET))
    harness = ReplicaHarness(policy=build_test_policy(checks="gate"), store=store)
    harness.wait(3_600_000)
    names: Names = {}
    waived: dict[str, set[str]] = {}
    for act in story.acts[begin:]:
        names, _ = play(harness.world, act, names, harness.now)
        harness.wait(IN_TIME)
        if act.label == "waiver":
            waived["Sessions#402"] = {"Sessions#9"}
        assert find_wrong_checks(harness.world, waived) == {}, f"after line {act.line}"
        harness.wait(PAUSE)


def test_merge_soon_after_a_repeated_write_of_its_check_parks_nothing() -> None:
    harness = ReplicaHarness(policy=build_test_policy(checks="gate"))
    repo = RepoName("gerivdb", "WAZAA")
    harness.run_until_idle()
    harness.world.faults = FaultSchedule((Rule(ErrorStatus(502), "POST", "/check-runs"),))
    harness.act(acts.Push("tom", repo, 30))
    harness.wait(PAUSE)
    assert any(pending.settle_at for pending in harness.state.outbox.values())

    harness.act(acts.MergePull("anna", repo, 30))
    harness.wait(HOUR)

    assert not harness.state.outbox
    assert [cause.parked for cause in harness.state.waiting_causes.values()] == []
