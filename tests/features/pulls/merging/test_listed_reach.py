"""Whom a listed pull request can reach, and what it costs to find that out."""

import asyncio

import pytest

from bot.basics.vocabulary import ChangeReach, PinKind
from bot.features.pulls.merging.findings.listing import foresee_scope, list_warnings
from bot.features.pulls.merging.predicting.listing import fetch_merge_listing
from bot.features.pulls.merging.predicting.prediction import fetch_prediction
from bot.features.pulls.merging.predicting.reading_ahead import read_ahead_for_listing
from bot.features.pulls.merging.tools.description import describe_merge
from bot.features.pulls.merging.tools.service import fetch_judged_listing
from bot.github.files.comparison import MAX_COMPARISON_FILES
from bot.github.shared_reads import SharedReads, run_in_turn
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS, BranchInspection
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES, ManifestSummary, Use
from tests.features.pulls.merging.canned_harness import HEAD, NAMES, NEW, TIP, CannedDesk, show_pull
from tests.features.pulls.merging.judge_harness import APP, LIB, SITE

COMPARISON = f"lib/compare/{TIP}...{HEAD}"
SETTINGS = ".github/dependabot.yml"


def show_comparison(*paths, **fields):
    files = [{"filename": path, "status": "modified", "additions": 1, "deletions": 1, **fields} for path in paths]
    return {"total_commits": 1, "commits": [], "files": files}


def make_desk(comparison, *, has_user=True, unread=None):
    """Return a desk on which ``lib`` offers a package, and only the repository ``unread`` has unread manifests."""
    desk = CannedDesk(answers={COMPARISON: comparison})
    uses = (Use(APP.repo, LIB.repo, "lib", PinKind.COMMIT, follows_branch=True),) if has_user else ()
    summaries = {LIB.repo: ManifestSummary(packages=(("lib", "1.0"),)), APP.repo: ManifestSummary(uses=uses)}
    for repo in NAMES.keys() - {unread}:
        desk.put(MANIFEST_SUMMARIES, repo, summaries.get(repo, ManifestSummary()))
    return desk


def list_reach(desk, **options):
    (requested,) = asyncio.run(fetch_merge_listing(LIB, desk.audience, desk.send, **options)).build_requested_pulls(
        desk.state
    )
    return requested.reach


def count_comparisons(desk):
    return sum("/compare/" in call.path for call in desk.calls)


@pytest.mark.parametrize(
    ("comparison", "reach"),
    [
        (show_comparison(SETTINGS), "no-user"),
        (show_comparison(SETTINGS, "tests/test_vat.py"), "checkouts"),
        (show_comparison(SETTINGS, "vat.py"), "all-users"),
        (show_comparison("tests/vat.py", previous_filename="vat.py"), "all-users"),
        (show_comparison(*(f"docs/{number}.md" for number in range(MAX_COMPARISON_FILES))), "all-users"),
        (show_comparison(), "all-users"),
        *((status, "all-users") for status in (403, 404, 422, 502)),
    ],
)
def test_pull_reaches_all_users_unless_github_shows_otherwise_for_the_listed_head(comparison, reach):
    assert list_reach(make_desk(comparison)) == reach


@pytest.mark.parametrize(("read_head", "reach", "comparisons"), [(HEAD, "no-user", 0), (NEW, "all-users", 1)])
def test_stored_reach_counts_only_for_the_listed_head(read_head, reach, comparisons):
    desk = make_desk(show_comparison("vat.py"))
    desk.put(BRANCH_INSPECTIONS, LIB, BranchInspection(read_head, reach=ChangeReach.NO_USER))
    assert (list_reach(desk), count_comparisons(desk)) == (reach, comparisons)


@pytest.mark.parametrize(
    ("has_user", "unread", "base", "comparisons"),
    [(True, None, "main", 1), (False, SITE.repo, "main", 1), (False, None, "main", 0), (True, SITE.repo, "next", 0)],
)
def test_files_are_compared_once_and_only_if_somebody_could_be_named(has_user, unread, base, comparisons):
    desk = make_desk(show_comparison(SETTINGS), has_user=has_user, unread=unread)
    desk.answers["lib/pulls/9"] = show_pull(base=base)
    reads = SharedReads(desk.send, run_in_turn)

    asyncio.run(read_ahead_for_listing([LIB], desk.audience, reads))
    assert count_comparisons(desk) == comparisons
    listing = asyncio.run(fetch_merge_listing(LIB, desk.audience, reads))
    asyncio.run(fetch_prediction(LIB, listing, desk.audience, reads))
    assert count_comparisons(desk) == comparisons


def test_listing_that_names_no_users_compares_no_files():
    desk = make_desk(show_comparison(SETTINGS))
    assert (list_reach(desk, compares_files=False), count_comparisons(desk)) == ("all-users", 0)


def test_failed_comparison_does_not_make_its_repository_count_as_failing():
    desk = make_desk(502)
    reads = SharedReads(desk.send, run_in_turn)
    asyncio.run(read_ahead_for_listing([LIB], desk.audience, reads))
    assert (count_comparisons(desk), reads.list_failed_calls()) == (1, [])


@pytest.mark.parametrize("unread", [SITE.repo, LIB.repo])
@pytest.mark.parametrize(("path", "warnings"), [(SETTINGS, 0), ("docs/vat.md", 0), ("vat.py", 1)])
def test_list_and_review_warn_of_unread_manifests_only_if_a_package_changes(unread, path, warnings):
    desk = make_desk(show_comparison(path), has_user=False, unread=unread)
    audience = desk.audience

    listing, prediction = asyncio.run(fetch_judged_listing(LIB, audience, desk.send))

    in_list = describe_merge(LIB, listing, audience, audience.language).warnings
    assert ["has not read the manifests" in row.note for row in in_list] == [True] * warnings
    assert len(list_warnings(foresee_scope(LIB, prediction, audience), audience)) == warnings
