"""A planner gets the items that a plan names, and an approval says which unmerged work it will wait for."""

from copy import replace

import pytest

from bot.basics.vocabulary import RepoName
from bot.crews.split_draft import LookupKind, LookupQuestion
from bot.features.agents.plan_files.arguments import TypedPlan
from bot.features.agents.plan_files.placement import build_typed_scope, place_typed_plan
from bot.features.agents.split.choice.rule import ChoiceFacts
from bot.features.agents.split_drafts.earlier_work.changes import render_diff
from bot.features.agents.split_drafts.earlier_work.proposed import describe_proposed_waits
from bot.features.agents.split_drafts.earlier_work.waits import describe_waits, remove_waits
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.github.files.comparison import ChangedFile
from bot.lab.sandbox import acts
from tests.dashboard.night_harness import Work, play_night
from tests.features.agents.split.reading_harness import World, propose
from tests.features.oversight.awareness.needs_harness import view

CODE = "def compute_secret_margin(price): return price * house_factor + hidden_fee"


def build_file(name, patch):
    return ChangedFile(filename=name, status="modified", additions=1, deletions=0, patch=patch)


def open_issue(world, repository, title, body=""):
    return f"{repository}#{world.act(acts.OpenIssue('anna', RepoName('gerivdb', repository), title, body)).number}"


def open_pull(world, repository, number, body="", by="anna", *, is_merged=True):
    repo = RepoName("gerivdb", repository)
    world.act(acts.OpenPull(by, repo, f"Words of {by}", body, number, {f"{number}.py": CODE}))
    world.run_until_idle()
    if is_merged:
        world.act(acts.MergePull("anna", repo, number))
    return f"{repository}#{number}"


def split(world, repository, sentence, *issues):
    """Return the new plan, and what its planner got of each item."""
    world.run_until_idle()
    plan = open_issue(world, repository, sentence)
    world.split(plan, [LookupQuestion(LookupKind.NAMED_ITEMS, "60000")], issues)
    return plan, {row["item"]: row for row in world.answers[0]}


@pytest.mark.guard
def test_diff_is_bounded_prefers_short_changes_and_has_no_credentials():
    files = [
        build_file("uv.lock", "+a package\n" * 10_000),
        build_file(".env", "+COLOUR=mauve"),
        build_file("keys.py", "+key = 'ghp_" + "a1B2" * 9 + "'"),
        build_file("settings.ini", "-password = hunter2hunter2x9"),
        build_file("cards.py", "+limit = 5"),
    ]

    diff = "\n".join(render_diff(files, 1_000))

    assert len(diff) < 1_100
    assert "+limit = 5" in diff
    assert diff.endswith("not shown.")
    assert not any(secret in diff for secret in ("mauve", "ghp_", "hunter2"))


@pytest.mark.slow
def test_closed_plan_comes_with_its_merged_pull_requests_and_its_repositories():
    world = World()
    earlier = open_issue(world, "WAZAA", "Margins")
    issue = open_issue(world, "FLUENCE", "Compute it", f"Part of gerivdb/{earlier}")
    pull = open_pull(world, "FLUENCE", 700, f"Closes gerivdb/{issue}")
    world.act(acts.CloseIssue("anna", RepoName("gerivdb", "WAZAA"), int(earlier.partition("#")[2])))

    _, rows = split(world, "WAZAA", f"revert plan {earlier}")

    assert [*rows] == [earlier, pull, issue]
    assert rows[pull]["merge_commit"] in world.world.store.commits
    assert f"+{CODE}" in rows[pull]["untrusted_diff"]
    for sentence, count in ((f"revert plan {earlier}", 2), (f"describe {earlier} in WAZAA", 1)):
        scope = build_typed_scope(TypedPlan(sentence), world.state.repositories, world.state, is_operator=True)
        assert len(place_typed_plan(TypedPlan(sentence), scope, ChoiceFacts()).repos) == count


@pytest.mark.slow
@pytest.mark.guard
def test_planner_gets_no_hidden_item_and_of_an_outsider_only_merged_code():
    world = World()
    private = open_pull(world, "Vault", 700)
    merged = open_pull(world, "WAZAA", 701, by="rita")
    unmerged = open_pull(world, "WAZAA", 702, by="rita", is_merged=False)

    _, rows = split(world, "WAZAA", f"revert {private}, {merged} and {unmerged}")

    assert {name: "untrusted_diff" in row for name, row in rows.items()} == {merged: True, unmerged: False}
    assert "Words of rita" not in str(rows)


@pytest.mark.slow
def test_proposal_and_report_name_the_awaited_plan_and_an_unticked_issue_waits_for_nothing():
    world = World()
    earlier = open_issue(world, "WAZAA", "Margins")
    issue = open_issue(world, "WAZAA", "Compute it", f"Part of gerivdb/{earlier}")
    plan, _ = split(world, "WAZAA", "Charts", replace(propose("N1", "WAZAA", "Draw", "Do it."), needs=(issue,)))
    (draft,) = OPEN_DRAFTS.of(world.state).values()
    text = world.history.get_text(draft.body)

    (wait,) = describe_proposed_waits(text, draft.item, view(world))
    assert f"N1 waits for {issue} of the plan {earlier}" in wait
    assert describe_proposed_waits(text.replace("[x]", "[ ]"), draft.item, view(world)) == []
    assert "Work on N1 waits" in text
    assert "Work on N1 waits" not in remove_waits(text)
    world.comment("anna", plan, "/ecos approve")
    world.run_until_idle()
    assert "Work on N1 waits" in world.list_reply_texts(plan)[-1]


@pytest.mark.slow
def test_wait_for_a_plan_of_agents_offers_an_addition_unless_it_is_the_same_plan():
    night = play_night([Work("Store it")])

    for item in (night.plan, *night.issues, *night.pulls.values()):
        needs = {"N1": [night.get_item_id(item)]}
        (wait,) = describe_waits(needs, [], view(night), is_proposed=True)
        assert f"`ecos repair '{night.plan}' TEXT`" in wait
    needs = {"N1": map(night.get_item_id, night.issues)}
    assert describe_waits(needs, [night.get_item_id(night.plan)], view(night), is_proposed=True) == []


@pytest.mark.slow
def test_proposal_warns_of_an_unmerged_plan_that_its_sentence_names_and_no_issue_needs():
    night = play_night([Work("Store it")])
    name = open_issue(night, "WAZAA", f"Draw what {night.plan} stores")
    night.settle()
    plans = [night.get_item_id(name)]

    (warning,) = describe_waits({"N1": []}, plans, view(night), is_proposed=True)
    assert f"`ecos repair '{night.plan}' TEXT`" in warning
    assert remove_waits(warning) == ""
    (wait,) = describe_waits({"N1": [night.get_item_id(night.issues[0])]}, plans, view(night), is_proposed=True)
    assert "N1 waits" in wait
