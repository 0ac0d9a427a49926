"""`--look` and `--copy` propose issues only where something would change, and show why."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language, Permission, RepoName
from bot.features.agents.batches.copy_names import WrittenSource, parse_source
from bot.features.agents.batches.survey import TEXTS
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.record.previews import COPY_PROFILE, CopyState, NamedPaths, Sighting
from bot.state.feature_tables.recurring_changes import RECURRING_CHANGES
from tests.dashboard.visitor import sign_in_with_key
from tests.features.agents.batches.harness import COMMIT, COPY, LOOK, LookHarness, sight_change, sight_copy

COPIES = {
    "shop-0": sight_copy(CopyState.BEHIND, "+two"),
    "shop-1": sight_copy(CopyState.BEHIND, "+two"),
    "shop-2": sight_copy(CopyState.EQUAL),
    "shop-3": sight_copy(CopyState.CHANGED, "-mine"),
}


@pytest.mark.parametrize(
    ("words", "source"),
    [
        ("tools:.githooks/pre-commit", WrittenSource("tools", ".githooks/pre-commit")),
        (r"noor/tools:.\scripts\sync.py", WrittenSource("noor/tools", "scripts/sync.py")),
        ('"tools:my docs/a, b/"', WrittenSource("tools", "my docs/a, b")),
        (f"x:a@b@{COMMIT}", WrittenSource("x", "a@b", COMMIT)),
        ("tools", None),
        ("tools:.", None),
        ("tools:../other/a", None),
        ("tools:sub/.GIT/config", None),
        ("tools:a\u202eb", None),
        (r"C:\scripts\sync.py", None),
    ],
)
def test_source_is_a_path_inside_a_repository(words, source):
    assert parse_source(words) == source


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("outcome", ["changed", "failed", "unseen", "forbidden"])
def test_markup_of_an_outcome_is_not_escaped(outcome, language):
    row = TEXTS[language].group(outcome=outcome, names="web", count=1)
    assert (row.startswith("- **"), "\\" in row) == (True, False)


@pytest.mark.slow
def test_script_gets_issues_only_where_it_changes_something_and_equal_diffs_stand_once():
    diff = "+<!-- a\u200b note -->\r\n+[home]: /"
    sightings = {"shop-0": sight_change(diff), "shop-3": sight_change(diff), "shop-4": Sighting(0, fault="C:/secret")}
    harness = LookHarness(sightings)

    proposal = harness.tell(LOOK)

    assert proposal.count("note -->") == 1
    assert "It changes nothing (2): shop-1, shop-2" in proposal
    assert ("the preview failed there (1): shop-4" in proposal, "secret" in proposal) == (True, False)
    harness.edit_proposal("repository: shop-0, shop-3", "repository: shop-3")
    harness.tell("/ecos approve")
    assert [*harness.list_requests()] == ["shop-3#1"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "reply"),
    [(LOOK, "nothing would change"), (COPY, "no other repository that counts here has that path")],
)
def test_look_that_finds_nothing_proposes_nothing(command, reply):
    harness = LookHarness({})
    assert reply in harness.tell(command)
    assert not OPEN_DRAFTS.of(harness.state)


def test_script_is_tried_only_where_the_person_could_approve_it():
    harness = LookHarness({f"shop-{number}": sight_change("+a") for number in range(5)})
    harness.act(acts.SetRole("gerivdb", RepoName("gerivdb", "shop-1"), "tom", Permission.WRITE))
    assert "needs write" in harness.tell(LOOK, by="tom")
    assert harness.looked_at == []

    harness.act(acts.SetRole("gerivdb", RepoName("gerivdb", "WAZAA"), "tom", Permission.WRITE))
    assert "you may not write there (4)" in harness.tell(LOOK, by="tom")
    assert harness.looked_at == ["shop-1"]


def test_copy_with_local_changes_is_overwritten_only_if_it_is_ticked():
    harness = LookHarness(COPIES)
    proposal = harness.tell(COPY)
    assert ("Equal (1): shop-2" in proposal, "Behind (2): shop-0, shop-1" in proposal) == (True, True)
    assert harness.list_entries() == [("shop-0, shop-1", True), ("shop-3", False)]

    harness.edit_proposal("- [ ] N2", "- [x] N2")
    harness.tell("/ecos approve")

    requests = harness.list_requests()
    overwrites = {issue: request.copy.overwrites for issue, request in requests.items()}
    assert overwrites == {"shop-0#1": "", "shop-1#1": "", "shop-3#1": "abc123"}
    assert {(request.profile, request.copy.source.commit) for request in requests.values()} == {(COPY_PROFILE, COMMIT)}


@pytest.mark.parametrize("others", [{}, {"shop-1": COPIES["shop-1"]}], ids=["alone", "with another"])
@pytest.mark.parametrize("is_ticked", [False, True])
def test_removed_file_has_its_own_tick_and_its_repository_gets_one_issue(others, is_ticked):
    removed = NamedPaths(("hooks/<!--a",), count=3)
    harness = LookHarness({"shop-0": replace(COPIES["shop-0"], removed=removed), **others})
    assert "in shop-0, and brought back only if you tick it: `hooks/<!--a` and 2 more" in harness.tell(COPY)
    assert harness.list_entries() == [(", ".join(("shop-0", *others)), True), ("shop-0", False)]

    if is_ticked:
        harness.edit_proposal("- [ ] N2", "- [x] N2")
    harness.tell("/ecos approve")

    overwrites = {issue: request.copy.overwrites for issue, request in harness.list_requests().items()}
    assert overwrites == {"shop-0#1": "abc123" if is_ticked else "", **{f"{name}#1": "" for name in others}}


def test_copy_that_only_lacks_a_removed_file_is_not_also_listed_as_changed():
    lacking = Sighting(0, copy_state=CopyState.CHANGED, copy_version="abc123", removed=NamedPaths(("hooks/a",), 1))

    proposal = LookHarness({"shop-0": lacking, "shop-3": COPIES["shop-3"]}).tell(COPY)

    assert "overwritten only if you tick it (1): shop-3" in proposal
    assert "**Deleted or renamed** in shop-0" in proposal


@pytest.mark.slow
def test_missing_copy_is_added_where_a_person_names_the_repository():
    harness = LookHarness(COPIES)
    assert "Missing (1): shop-4" in harness.tell(f"{COPY} --repository shop-2, shop-4")
    assert harness.list_entries() == [("shop-4", True)]


def test_private_file_is_neither_proposed_nor_approved_for_other_readers():
    harness = LookHarness(COPIES)
    hidden, unknown = (harness.tell(f"/ecos split --copy {name}:hooks/pre-commit") for name in ("Vault", "Nowhere"))
    assert (hidden, harness.looked_at) == (unknown, [])

    harness = LookHarness(COPIES, home="Vault")
    assert "code would reach readers" in harness.tell("/ecos split --copy Vault:hooks/pre-commit --repository shop-*")
    harness.tell(f"{COPY} --repository shop-0")
    harness.edit_proposal("copy: gerivdb/WAZAA:", "copy: gerivdb/Vault:")
    assert "may not see the source's files" in harness.tell("/ecos approve")
    assert harness.list_requests() == {}


def test_order_is_given_without_any_issue_and_only_where_its_approver_may_write():
    harness = LookHarness({name: sight_copy(CopyState.EQUAL) for name in ("shop-0", "shop-1")})
    for name in ("WAZAA", "shop-1"):
        harness.act(acts.SetRole("gerivdb", RepoName("gerivdb", name), "tom", Permission.WRITE))
    assert "repeats this each week" in harness.tell(f"{COPY} --every week")

    assert "shop-0: You may not write" in harness.tell("/ecos approve", by="tom")
    assert not RECURRING_CHANGES.of(harness.state)
    harness.tell("/ecos approve")

    (order,) = RECURRING_CHANGES.of(harness.state).values()
    assert (len(order.repos), order.copy.path, harness.list_requests()) == (2, "hooks/pre-commit", {})


def test_edit_cannot_add_an_order_that_nobody_asked_for():
    harness = LookHarness({"shop-0": sight_change("+a")})
    harness.tell(LOOK)
    harness.edit_proposal("- [x] N1", "```\nevery: day\nscript: chore\nrepository: shop-0\n```\n\n- [x] N1")
    harness.tell("/ecos approve")
    assert ([*harness.list_requests()], [*RECURRING_CHANGES.of(harness.state)]) == (["shop-0#1"], [])


@pytest.mark.slow
@pytest.mark.parametrize(("choice", "count"), [("", 1), ("--repository shop-0, shop-4", 2)])
def test_repository_whose_look_fails_is_in_an_order_only_if_a_person_has_chosen_it(choice, count):
    harness = LookHarness({"shop-0": COPIES["shop-0"], "shop-4": Sighting(0, fault="the clone has failed")})
    assert "the preview failed there (1): shop-4" in harness.tell(f"{COPY} {choice} --every week")
    harness.tell("/ecos approve")

    (order,) = RECURRING_CHANGES.of(harness.state).values()
    assert len(order.repos) == count


@pytest.mark.slow
def test_dashboard_shows_the_order_after_a_diff_that_looks_like_a_checklist():
    harness = LookHarness({"shop-0": sight_copy(CopyState.CHANGED, "- [core]\n-mine")})
    harness.tell(f"{COPY} --every week")
    (draft,) = OPEN_DRAFTS.of(harness.state)

    page = sign_in_with_key(harness).html(f"/drafts/{draft}")

    assert "<strong>Your approval also repeats this each week." in page
