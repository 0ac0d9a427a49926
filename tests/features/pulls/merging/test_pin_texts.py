"""What the list, the review and the end of a merge say about pins."""

from copy import replace

import pytest

from bot.basics.vocabulary import ItemState, Language, PinKind, PinStage, Visibility
from bot.cli.plans.merge_summary import describe_summary
from bot.cli.plans.review import show_review
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.oversight.review.builder import describe_review
from bot.features.pulls.merging.pins.pin_test_install_texts import PinReader, list_pin_side_effects
from bot.features.pulls.merging.pins.pin_texts import announce_pins, describe_pin_stage
from bot.features.pulls.merging.predicting.listing import MergeListing
from bot.features.pulls.merging.replies import MergeAccepted, MergeFinished
from bot.features.pulls.merging.request.pin_choice import decide_pins
from bot.features.pulls.merging.tools.description import describe_merge
from bot.record.fact import RepositoryObserved
from bot.record.pins import KeptPin, PackageChange, PinTestInstall
from bot.record.plain import to_plain
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PinObstacle, PullTests
from tests.features.pulls.merging.canned_harness import HEAD, CannedDesk, pin
from tests.features.pulls.merging.judge_harness import APP, LIB, NOW, SITE, list_rows
from tests.features.pulls.merging.pins_harness import NEW_SOURCE, make_rehearsal, make_upgrade, store_rehearsal

FATES = {
    "commit": (make_rehearsal("moves"), {"kind": PinKind.COMMIT}, "ecos adds a commit that updates the dependency"),
    "branch": (make_rehearsal("follows"), {}, "no file changes"),
    "kept": (
        make_rehearsal(old_pins_pass=True),
        {},
        (
            "app keeps the old lib. The tests pass with that, but untested code that needs the new one will fail. "
            "To wait for the new version, merge with"
        ),
    ),
    "release": (
        make_rehearsal(old_pins_pass=False),
        {},
        "fail with the old versions. The merge will wait until you release",
    ),
    "named": (make_rehearsal(old_pins_pass=True), {"release": "2.0"}, "dependency to `2.0`"),
    "unmovable": (make_rehearsal("unmovable", old_pins_pass=True), {}, "cannot update that version, so it stays"),
    "by hand": (make_rehearsal("unmovable", old_pins_pass=False), {}, "update the version by hand"),
    "unmovable since": (
        make_rehearsal("moves"),
        {"obstacle": PinObstacle(HEAD, PinStage.FAULT, NOW, (LIB.repo,))},
        "update the version by hand",
    ),
    "untried": (None, {}, "have not been tried yet"),
    "failed": (PinTestInstall(has_failed=True), {}, "`ecos run logs 'acme/app#9'`"),
    "indirect": (PinTestInstall(), {"is_indirect": True}, "which another library requires"),
    "indirect in the lock": (
        make_rehearsal("moves"),
        {"is_indirect": True},
        "adds a commit that updates the dependency",
    ),
}


def plan(desk, test_install, **more):
    return decide_pins([pin(APP, pins=(store_rehearsal(desk.state, test_install, **more),))], desk.state)[0]


def render_comment(desk, message):
    audience = replace(desk.audience, where=desk.state.repositories[SITE.repo].snapshot)
    return message.render(audience)


@pytest.mark.parametrize(("test_install", "more", "words"), **list_rows(FATES))
def test_list_announces_the_fate_of_each_pin(test_install, more, words):
    desk = CannedDesk()
    requested = plan(desk, test_install, **more)
    assert words in announce_pins(requested, PinReader(desk.audience, Language.ENGLISH))
    assert words not in announce_pins(requested, PinReader(desk.audience, Language.FRENCH)) or test_install.has_failed


def test_list_cuts_only_plain_upgrades_and_the_review_shows_all(capsys):
    desk = CannedDesk()
    upgrades = [change for index in range(10) for change in make_upgrade(f"a{index}")]
    rehashed = PackageChange("zip", "1", "index", "other")
    changes = (*upgrades, NEW_SOURCE, rehashed, replace(rehashed, is_removed=True))
    requested = plan(desk, make_rehearsal("moves", changes=changes, needs_review=True))
    source, packages, review = list_pin_side_effects(requested, PinReader(desk.audience, Language.ENGLISH))
    assert source.is_warning
    assert "`leftpad` `3.0` (new), `zip` `1` (same version, other files), `a0` `1.0` → `2.0`" in packages.words
    assert "and 2 more" in packages.words
    assert "may stop at its commit" in review.words
    show_review(to_plain(describe_review(APP, desk.audience, Language.ENGLISH, LiveFacts())))
    printed = capsys.readouterr().out
    assert "a9 1.0 → 2.0" in printed
    assert "Warning: New source: leftpad" in printed


def test_name_from_a_runner_stays_one_span_of_code():
    desk = CannedDesk()
    requested = plan(desk, make_rehearsal("moves", stale_files=("a`\n@anna",)))
    assert "``a` @anna``" in render_comment(desk, MergeAccepted((requested,)))


@pytest.mark.parametrize("private", [LIB, APP])
def test_thread_that_may_only_name_a_repository_is_shown_no_names_from_its_files(private):
    desk = CannedDesk()
    requested = plan(desk, make_rehearsal("moves", changes=(NEW_SOURCE,), stale_files=("Dockerfile",)))
    stopped = replace(requested, stage=MergeStage.CHECKS_FAILED, note=MergeNote(MergeCause.PINS_CHANGED, ("rightpad",)))
    names = ("leftpad", "Dockerfile", "shop-lib", "rightpad")
    assert all(name in render_comment(desk, MergeAccepted((stopped,))) for name in names)
    group = [desk.state.repositories[pull.repo].snapshot for pull in (private, SITE)]
    for snapshot in group:
        desk.tell(RepositoryObserved(replace(snapshot, visibility=Visibility.PRIVATE), 1))
    desk.state.policy = replace(desk.state.policy, trust=(tuple(snapshot.name for snapshot in group),))
    reply = render_comment(desk, MergeAccepted((stopped,)))
    assert "not shown here, and brings a new source" in reply
    assert not any(name in reply for name in names)


@pytest.mark.parametrize(("items", "failed"), [((), "lib"), ((APP,), "app")])
def test_failed_rehearsal_points_to_the_log_of_the_pull_request_that_failed(items, failed):
    stopped = pin(LIB, stage=MergeStage.DEPENDENCY, note=MergeNote(MergeCause.PINS_FAILED, items=items))
    assert f"ecos run logs 'acme/{failed}#9'" in render_comment(CannedDesk(), MergeFinished(SITE, (stopped,)))


@pytest.mark.parametrize("passes", [True, False])
def test_obstacle_offers_the_old_pin_only_if_the_tests_pass_with_it(passes):
    desk = CannedDesk()
    desk.observe(LIB, ItemState.MERGED, NOW)
    store_rehearsal(desk.state, None, obstacle=PinObstacle(HEAD, PinStage.RELEASE, NOW, do_old_pins_pass=passes))
    words = describe_pin_stage(APP, HEAD, desk.audience, Language.ENGLISH)
    assert ("run `ecos merge 'acme/app#9'`" in words) == passes


def test_end_of_a_merge_names_kept_pins_and_stale_files():
    desk = CannedDesk(pin(APP, stage=MergeStage.MERGED))
    kept = KeptPin(LIB.repo, "shop-lib", "1.0")
    desk.put(PULL_TESTS, APP, PullTests((CommitResult(HEAD, "base", "coder", kept_pins=(kept,), stale_files=("x",)),)))
    printed = "\n".join(describe_summary(describe_merge(SITE, MergeListing({}, ()), desk.audience, Language.ENGLISH)))
    for text in (printed, render_comment(desk, MergeFinished(SITE, desk.request.pulls))):
        assert "app still has the old lib (`shop-lib 1.0`)" in text
        assert "app still names the old version in `x`" in text
