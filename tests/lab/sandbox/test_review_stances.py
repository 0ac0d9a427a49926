"""Stances of reviews, what other CIs report, and conflicts."""

import pytest

from bot.basics.vocabulary import CommentId
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.world import World
from tests.lab.sandbox.checks_harness import REPO, WAZAA
from tests.lab.sandbox.client import START, payloads, person

pytestmark = pytest.mark.slow


def opened(world: World) -> int:
    number = world.act(acts.OpenPull("tom", WAZAA, "Fix", files={"a.py": "1"}), START).number
    payloads(world, START)
    assert number is not None
    return number


def test_a_stance_is_of_one_commit_and_can_be_dismissed(world: World) -> None:
    number, anna = opened(world), person(world, "anna")
    head = anna.json("GET", f"{REPO}/pulls/{number}")["head"]["sha"]
    review = world.act(acts.Review("anna", WAZAA, number, "", verdict="changes_requested"), START)
    world.act(acts.Push("tom", WAZAA, number), START)
    world.act(acts.DismissReview("anna", CommentId(review.id)), START)

    sent = [(p["action"], p["review"]["state"]) for p in payloads(world, START) if "review" in p]
    assert sent == [("submitted", "changes_requested"), ("dismissed", "dismissed")]
    (listed,) = anna.json("GET", f"{REPO}/pulls/{number}/reviews")
    assert (listed["state"], listed["commit_id"]) == ("DISMISSED", head)
    with pytest.raises(Refusal, match="your own pull request"):
        world.act(acts.Review("tom", WAZAA, number, "", verdict="approved"), START)


def test_other_cis_report_statuses_and_check_runs(world: World) -> None:
    number = opened(world)
    world.act(acts.SetStatus("anna", WAZAA, "ci/build", "failure", number, "2 failed"), START)
    world.act(acts.SetStatus("anna", WAZAA, "ci/build"), START)
    world.act(acts.EndCheck("anna", WAZAA, "lint", "failure", number, "Too long"), START)

    failed, passed, *_, check = payloads(world, START)
    assert (failed["state"], failed["description"]) == ("failure", "2 failed")
    assert [branch["name"] for branch in passed["branches"]] == ["main"]
    run = check["check_run"]
    assert (run["app"]["slug"], run["output"]["summary"]) == ("other-ci", "Too long")


def test_a_conflict_lasts_until_a_rebase(world: World) -> None:
    number, anna, seen = opened(world), person(world, "anna"), []
    anna.now += 1_000  # by then GitHub has tried the merge
    for act in (
        acts.WriteFile("anna", WAZAA, "b.py", "2"),
        acts.WriteFile("anna", WAZAA, "a.py", "2"),
        acts.Push("tom", WAZAA, number, {"a.py": "3"}),
        acts.Push("tom", WAZAA, number, rebase=True),
    ):
        world.act(act, START)
        anna.json("GET", f"{REPO}/pulls/{number}")  # This has GitHub try the merge.
        seen.append(anna.json("GET", f"{REPO}/pulls/{number}")["mergeable"])
    assert seen == [True, False, False, True]
    assert [file["filename"] for file in anna.json("GET", f"{REPO}/pulls/{number}/files")] == ["a.py"]
