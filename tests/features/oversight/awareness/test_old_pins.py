"""A pin that a merge has kept needs the person until it has moved."""

import json
from copy import replace

import pytest

from bot.basics.vocabulary import HOUR, Language
from bot.dashboard.visible_state import filter_visible_state
from bot.features.agents.runs.pin_facts import PinsCalled
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import list_needs
from bot.features.oversight.awareness.old_pins.worker import READ_INTERVAL
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.record.payload import Received
from bot.record.pins import KeptPin
from bot.state.feature_tables.pull_tests import CommitResult, MovedPin
from tests.dashboard.visitor import Visitor
from tests.features.oversight.awareness.needs_harness import view
from tests.features.pulls.merging.desk import FIRST, SECOND, MergeHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow
LIBRARY = parse_issue_name(FIRST).repo
APP = parse_issue_name(SECOND).repo


def format_manifest(**dependencies):
    return json.dumps({"name": "app", "dependencies": dependencies})


def report_pins(desk, pull, **pins):
    item = desk.get_item_id(pull)
    result = CommitResult(desk.state.head_commits[item], "base", "kilo", **pins)
    desk.propose(Received(PinsCalled(item, result)), f"pins of {pull}")
    desk.settle()


def merge_with_kept_pin(current="1.0.0", ending=acts.MergePull, **options):
    desk = MergeHarness(**options)
    desk.act(acts.WriteFile("anna", LIBRARY, "package.json", '{"name": "sums", "version": "1.1.0"}'))
    desk.act(acts.WriteFile("anna", APP, "package.json", format_manifest(sums="1.0.0")))
    desk.kept_pins = (KeptPin(desk.get_item_id(FIRST).repo, "sums", current),)
    report_pins(desk, SECOND, kept_pins=desk.kept_pins)
    assert not read_lines(view(desk))
    desk.act_and_settle(ending, "anna", SECOND)
    return desk


def read_lines(audience, language=Language.ENGLISH):
    needs = list_needs(audience, NO_LIVE_FACTS)
    return [describe_entry(need, audience, language=language) for need in needs if need.rule == "old-pin"]


def count_file_requests(desk):
    return sum(isinstance(entry, Requested) and "/git/" in entry.path for entry in desk.world.journal)


def test_kept_pin_needs_the_person_after_its_plan_is_closed():
    desk = merge_with_kept_pin()
    desk.act_and_settle(acts.CloseIssue, "anna", desk.plan)

    assert "FLUENCE still has the old `sums`" in read_lines(view(desk))[0]
    assert "l’ancienne version de `sums`" in read_lines(view(desk), Language.FRENCH)[0]
    assert "Old pin" in Visitor(desk, "anna").html("/")


def test_kept_pin_of_a_rejected_pull_request_needs_nobody():
    assert not read_lines(view(merge_with_kept_pin(ending=acts.CloseIssue)))


@pytest.mark.parametrize("polls", [True, False])
def test_pin_that_is_moved_by_hand_ends_the_need_and_the_requests(polls):
    desk = merge_with_kept_pin(polls=polls)
    before = count_file_requests(desk)
    desk.wait(HOUR)
    assert count_file_requests(desk) - before == 4

    desk.act(acts.WriteFile("anna", APP, "package.json", format_manifest(sums="1.1.0")))
    desk.wait(READ_INTERVAL // 3 if polls else READ_INTERVAL)

    assert not read_lines(view(desk))
    before = count_file_requests(desk)
    desk.wait(HOUR)
    assert count_file_requests(desk) == before


def test_need_outlasts_other_edits_and_a_broken_manifest_but_not_the_dependency():
    desk = merge_with_kept_pin()
    for text, line_count in ((format_manifest(sums="1.0.0", other="2.0.0"), 1), ('{"sums', 1), (format_manifest(), 0)):
        desk.act(acts.WriteFile("anna", APP, "package.json", text))
        desk.wait(READ_INTERVAL)
        assert len(read_lines(view(desk))) == line_count


@pytest.mark.parametrize("moves", [True, False])
def test_later_merge_that_moves_or_keeps_an_unreadable_pin_replaces_the_need(moves):
    desk = merge_with_kept_pin(current="")
    desk.act(acts.OpenPull("anna", APP, "More", "", 901, {"b.py": "1"}))
    desk.settle()
    pins = {"moved_pins": (MovedPin("sums", "1.2.0"),)} if moves else {"kept_pins": desk.kept_pins}
    report_pins(desk, "FLUENCE#901", **pins)
    desk.act_and_settle(acts.MergePull, "anna", "FLUENCE#901")

    assert ["#901" in line for line in read_lines(view(desk))] == ([] if moves else [True])


def test_unreadable_pin_costs_no_request_and_ends_with_the_named_command():
    desk = merge_with_kept_pin(current="")
    assert f"cannot read this pin.\nWhen that is done: `ecos silence old-pin '{SECOND}'`" in read_lines(view(desk))[0]
    assert count_file_requests(desk) == 0

    desk.run_terminal_command("silence", "old-pin", SECOND)

    assert not read_lines(view(desk))


def test_reader_learns_nothing_of_a_hidden_library_or_app():
    desk = merge_with_kept_pin()
    library, app = (desk.get_item_id(pull).repo for pull in (FIRST, SECOND))

    [line] = read_lines(replace(view(desk), state=filter_visible_state(desk.state, frozenset({app}))))
    assert "still has an old library" in line
    assert not read_lines(replace(view(desk), state=filter_visible_state(desk.state, frozenset({library}))))
