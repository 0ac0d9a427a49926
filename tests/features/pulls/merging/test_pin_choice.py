"""Which pull requests wait for their pins, and which rehearsal a request covers."""

import asyncio
import re
from copy import replace
from html import unescape

import pytest

from bot.basics.vocabulary import Language, PinStage, Visibility
from bot.config.dashboard import AnonymousAccess
from bot.dashboard.web import Dashboard
from bot.features.pulls.merging.predicting.listing import fetch_merge_listing
from bot.features.pulls.merging.request.arguments import RequestMerge, ShownPull
from bot.features.pulls.merging.request.check_waivers import format_command_without_ci
from bot.features.pulls.merging.request.pin_choice import decide_pins
from bot.features.pulls.merging.tools.description import describe_merge
from bot.features.pulls.merging.tools.service import ListOutdated, request_merge
from bot.lab.sandbox import acts
from bot.record.fact import RepositoryObserved
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PinObstacle, PullTests
from bot.state.fold.facts import apply_fact
from tests.api.caller_harness import RecordingCalls
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts
from tests.features.pulls.merging.canned_harness import HEAD, NEW, CannedDesk, pin
from tests.features.pulls.merging.desk import FIRST, SECOND, MergeHarness
from tests.features.pulls.merging.judge_harness import ANNA, APP, LIB, NOW, OTHER, SITE, list_rows
from tests.features.pulls.merging.pages_harness import locate
from tests.features.pulls.merging.pins_harness import NEW_SOURCE, make_rehearsal, make_upgrade, store_rehearsal

PASSES = make_rehearsal(old_pins_pass=True)
FAILS = make_rehearsal(old_pins_pass=False)
MOVES = make_rehearsal("moves")
WAITS = {
    "no rehearsal": (None, {}, False),
    "old pins pass": (PASSES, {}, False),
    "old pins fail": (FAILS, {}, True),
    "named release": (PASSES, {"release": "2.0"}, True),
    "failed since": (PASSES, {"obstacle": PinObstacle(HEAD, PinStage.RELEASE, NOW)}, True),
    "passed since": (FAILS, {"obstacle": PinObstacle(HEAD, PinStage.RELEASE, NOW, do_old_pins_pass=True)}, False),
    "unmovable since": (MOVES, {"obstacle": PinObstacle(HEAD, PinStage.FAULT, NOW)}, True),
    "failed command": (PASSES, {"obstacle": PinObstacle(HEAD, PinStage.FAULT, NOW, command="uv")}, False),
    "obstacle of another head": (PASSES, {"obstacle": PinObstacle(NEW, PinStage.RELEASE, NOW)}, False),
}


@pytest.mark.parametrize(("test_install", "more", "waits"), **list_rows(WAITS))
def test_pull_request_waits_for_its_pins_if_it_must_or_is_asked_to(test_install, more, waits):
    state = CannedDesk().state
    pulls = [pin(LIB), pin(APP, pins=(store_rehearsal(state, test_install, **more),))]
    assert [(row.test_install, row.awaits_pins) for row in decide_pins(pulls, state)] == [
        (None, False),
        (test_install, waits),
    ]
    assert [row.awaits_pins for row in decide_pins(pulls, state, wait_for_pins=True)] == [False, True]


SPREADS = {
    "to dependents": ((FAILS, PASSES, PASSES), {APP, SITE, OTHER}),
    "through a library to its other user": ((PASSES, FAILS, PASSES), {APP, SITE, OTHER}),
    "not through pins that simply move": ((MOVES, FAILS, PASSES), {SITE}),
}


@pytest.mark.parametrize(("test_installs", "waiting"), **list_rows(SPREADS))
def test_waiting_spreads_over_what_was_tried_together(test_installs, waiting):
    state = CannedDesk().state
    pulls = [
        pin(pull, pins=(store_rehearsal(state, test_install, pull),), dependents=(SITE, OTHER) if pull == APP else ())
        for pull, test_install in zip((APP, SITE, OTHER), test_installs, strict=True)
    ]
    assert {row.pull for row in decide_pins(pulls, state) if row.awaits_pins} == waiting


def request_after_new_rehearsal(shown_rehearsal, new_rehearsal, *, is_old_client=False):
    desk = CannedDesk()
    store_rehearsal(desk.state, shown_rehearsal)
    listing = asyncio.run(fetch_merge_listing(APP, desk.audience, desk.send))
    [row] = describe_merge(APP, listing, desk.audience, Language.ENGLISH).pulls
    store_rehearsal(desk.state, new_rehearsal)
    shown = ShownPull(row.item, row.head, row.base, trial=None if is_old_client else row.trial)
    calls = RecordingCalls(desk.state, desk.send, NOW)
    asyncio.run(request_merge(calls, ANNA, APP, desk.audience, RequestMerge(row.item, (shown,))))
    return calls.submitted[0].request.pulls[0].test_install


NEWS = {
    "package": (None, replace(MOVES, changes=(NEW_SOURCE,))),
    "kept pin": (MOVES, PASSES),
    "wait": (PASSES, FAILS),
    "stale file": (MOVES, replace(MOVES, stale_files=("Dockerfile",))),
    "review": (MOVES, replace(MOVES, needs_review=True)),
}


@pytest.mark.parametrize(("shown", "new"), **list_rows(NEWS))
def test_request_is_refused_if_a_rehearsal_has_found_more_since_the_list(shown, new):
    with pytest.raises(ListOutdated):
        request_after_new_rehearsal(shown, new)
    assert request_after_new_rehearsal(new, new) == new
    assert request_after_new_rehearsal(shown, new, is_old_client=True) == new


def test_rehearsal_without_findings_outdates_no_list():
    assert request_after_new_rehearsal(None, MOVES) == MOVES


def test_command_that_overrides_checks_repeats_the_choice_to_wait():
    desk = CannedDesk(pin(APP, awaits_pins=True))
    assert "--wait-for-pins" in format_command_without_ci(APP, desk.audience)


def make_tried_plan():
    desk = MergeHarness()
    desk.start_checks()
    library = desk.get_item_id(FIRST)
    changes = (NEW_SOURCE, *make_upgrade("<i>six"))
    test_install = make_rehearsal(
        "release", old_pins_pass=True, library=library, changes=changes, stale_files=("Dockerfile",)
    )
    store_rehearsal(desk.state, test_install, desk.get_item_id(SECOND), library)
    return desk


def is_waiting(desk):
    return MERGE_REQUESTS.of(desk.state)[desk.get_item_id(desk.plan)].pulls[1].awaits_pins


@pytest.mark.slow
@pytest.mark.parametrize(
    "options",
    [
        "",
        "--wait-for-pins --despite-checks",
        "--despite-checks --wait-for-pins",
        f"--wait-for-pins --despite-checks-of gerivdb/{SECOND}",
    ],
)
def test_comment_chooses_whether_to_wait_and_its_reply_shows_the_rehearsal(options):
    desk = make_tried_plan()
    for _ in range(2):  # The first reply has a new warning.
        desk.comment_and_settle("anna", desk.plan, f"/ecos merge {options}")
    thread = desk.read_thread()
    assert is_waiting(desk) == bool(options)
    assert ("will wait until you release" if options else "write `/ecos merge --wait-for-pins`") in thread
    assert "\n  - **New source: `leftpad` will come from `https://packages.example`.**" in thread


@pytest.mark.slow
@pytest.mark.parametrize("options", ["--wait-for-pins --cancel", "--cancel --wait-for-pins"])
def test_cancellation_takes_no_other_option(options):
    desk = make_tried_plan()
    desk.merge()
    desk.comment_and_settle("anna", desk.plan, f"/ecos merge {options}")
    assert "cancelled" not in desk.list_stages()


@pytest.mark.slow
@pytest.mark.parametrize("choice", ["keep", "wait"])
def test_pages_show_the_rehearsal_and_offer_to_wait(choice):
    desk = make_tried_plan()
    anna = Visitor(desk, "anna")
    review = anna.html(locate("review", desk))
    page = anna.html(locate("merge", desk))
    for words in ("FLUENCE keeps the old DevTools", "New source", "&lt;i&gt;six", "Dockerfile"):
        assert words in review
        assert words in page
    assert "gets packages from a new source" in review
    assert f'name="pins" value="{choice}"' in page
    shown = unescape(re.search('name="shown" value="(.*?)"', page)[1])
    assert anna.json(locate("merge", desk))["pulls"][1]["trial"] in shown
    anna.post(locate("merge", desk), shown=shown, pins=choice)
    assert is_waiting(desk) == (choice == "wait")


@pytest.mark.parametrize("access", [AnonymousAccess.PUBLIC, AnonymousAccess.EVERYTHING])
def test_pages_name_no_package_or_file_to_a_viewer_who_may_not_read_the_library(access):
    desk = make_tried_plan()
    library = desk.state.repositories[desk.get_item_id(FIRST).repo]
    private = RepositoryObserved(replace(library.snapshot, visibility=Visibility.PRIVATE), library.installation)
    apply_fact(private, desk.state, 1, NOW)
    dashboard = Dashboard(replace(SETTINGS, open=access), build_dashboard_parts(desk), b"key")
    stranger = Visitor(desk, dashboard=dashboard)
    assert not re.search("leftpad|Dockerfile", str(stranger.json(locate("review", desk))))

    pull = desk.get_item_id(SECOND)
    desk.do(acts.MergePull, SECOND)
    desk.settle()
    apply_fact(private, desk.state, 1, NOW)
    moved = CommitResult(NEW, "base", "coder", stale_files=("Dockerfile",))
    PULL_TESTS.put(desk.state, pull, PullTests((*PULL_TESTS.of(desk.state)[pull].results, moved)), 1)
    assert "Dockerfile" not in stranger.html(locate("merge", desk))
    assert "Dockerfile" in Visitor(desk, "anna", dashboard).html(locate("merge", desk))


@pytest.mark.slow
def test_comment_names_a_release_only_of_a_pinned_library():
    desk = make_tried_plan()
    for release in ("other=1.1.0", "shop-lib=--pre", ""):
        desk.comment_and_settle("anna", desk.plan, f"/ecos merge --release {release}")
    assert "`--release` needs a version" in desk.read_thread()
    assert not MERGE_REQUESTS.of(desk.state)

    for _ in range(2):  # The first reply has a new warning.
        desk.comment_and_settle("anna", desk.plan, "/ecos merge --release shop-lib=v1.1.0")

    (request,) = MERGE_REQUESTS.of(desk.state).values()
    assert [pin.release for requested in request.pulls for pin in requested.pins] == ["1.1.0"]
