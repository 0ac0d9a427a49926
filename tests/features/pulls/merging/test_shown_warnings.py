"""A comment merges only despite warnings that its thread had before it."""

import re
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest

from bot.basics.record import replace
from bot.features.pulls.merging.findings.shown import (
    list_warning_keys,
    read_warning_keys,
    render_warning_mark,
    was_readable_before,
)
from bot.features.pulls.merging.observed.observed_findings import CitedComment, ObservedFinding
from bot.features.pulls.merging.replies import MergeAccepted, render_merge_list
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.record.pins import PinTestInstall
from bot.state.feature_tables.merges import RequestedPull
from bot.text.disarm import quote_disarmed
from bot.text.escape import format_code_block, quote_as_code
from tests.features.pulls.merging.desk import MergeHarness
from tests.state.harness import ISSUE, PULL, build_state

PINNED = RequestedPull(PULL, "head", "main")
WEAKENED = Finding(FindingKind.EARLIER_TESTS_FAIL, PULL)


def test_another_commit_comment_or_finding_is_another_warning():
    lists = [
        ([PINNED], [WEAKENED]),
        ([replace(PINNED, head="new")], [WEAKENED]),
        ([PINNED], [Finding(FindingKind.UNANSWERED, ISSUE, version="1")]),
        ([PINNED], [Finding(FindingKind.UNANSWERED, ISSUE, version="2")]),
        ([replace(PINNED, test_install=PinTestInstall(stale_files=("a.txt",)))], []),
        ([replace(PINNED, test_install=PinTestInstall(stale_files=("b.txt",)))], []),
    ]
    audience = Audience(build_state(), lambda _: None, "")
    keys = [key for pulls, findings in lists for key in list_warning_keys(pulls, findings, audience)]
    assert len(keys) == len(set(keys)) == len(lists)
    assert list_warning_keys([replace(PINNED, test_install=PinTestInstall())], [], audience) == set()


def test_review_shows_each_of_many_warnings_that_it_marks_as_shown():
    state = build_state()
    readers = Audience(state, lambda _: None, "", state.repositories[ISSUE.repo].snapshot, 0)
    findings = tuple(ObservedFinding(ISSUE, FindingKind.UNANSWERED, CitedComment(n, "anna", ())) for n in range(1, 61))

    listed = render_merge_list("", MergeAccepted((), (), findings), readers, review_of=ISSUE)

    assert listed.count("#issuecomment-") == len(read_warning_keys(listed)) == 60


@pytest.mark.parametrize("quote", [format_code_block, quote_as_code, quote_disarmed])
def test_words_that_ecos_quotes_show_no_warning(quote):
    forged = quote(f"```\n{render_warning_mark(['a' * 12])}\n")
    assert read_warning_keys(f"{forged}\n\n{render_warning_mark(['b' * 12])}") == {"b" * 12}


@pytest.mark.parametrize(
    ("comment", "created", "updated", "was_readable"),
    [(1, 1, 9, True), (1, 1, 10, False), (1, 1, 11, False), (1, 10, 10, True), (3, 10, 10, False)],
)
def test_text_counts_only_if_it_is_surely_older_than_the_request(comment, created, updated, was_readable):
    created_at, updated_at = (datetime.fromtimestamp(second, UTC) for second in (created, updated))
    shown = SimpleNamespace(id=comment, created_at=created_at, updated_at=updated_at)
    assert was_readable_before(shown, 2, 10_000) is was_readable


@pytest.mark.parametrize("polls", [False, pytest.param(True, marks=pytest.mark.slow)])
def test_neither_a_hasty_second_comment_nor_a_copied_mark_confirms_a_warning(polls):
    desk = MergeHarness(polls=polls)
    desk.create_issue("anna", "WAZAA", "One more part", f"Part of {desk.plan}")
    desk.end_checks()
    desk.settle()
    desk.comment("anna", desk.plan, "/ecos merge")
    desk.comment_and_settle("anna", desk.plan, "/ecos merge")
    assert desk.list_merged() == []

    desk.comment("rita", desk.plan, re.search("<!-- ecos:warned.*", desk.read_thread())[0])
    for comment in desk.world.store.comments_on(desk.get_item_id(desk.plan)):
        if "Nothing is merged yet" in comment.body:
            desk.act(acts.DeleteComment("anna", comment.id))
    desk.comment_and_settle("anna", desk.plan, "/ecos merge")
    assert desk.list_merged() == []

    desk.comment_and_settle("anna", desk.plan, "/ecos merge")
    desk.settle()
    assert len(desk.list_merged()) == 3


@pytest.mark.slow
def test_warning_can_be_confirmed_in_a_muted_thread():
    desk = MergeHarness()
    desk.create_issue("anna", "WAZAA", "One more part", f"Part of {desk.plan}")
    desk.end_checks()
    for command in ("/ecos mute", "/ecos merge", "/ecos merge"):
        desk.comment_and_settle("anna", desk.plan, command)
    desk.settle()
    assert len(desk.list_merged()) == 3
