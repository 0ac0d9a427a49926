"""The write judges once more, and sends only what the watcher has just decided, for the expected head."""

import asyncio

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.pulls.merging.request.facts import MergeOutcome
from bot.features.pulls.merging.workers.write import MergePull
from bot.github.writes.task import TimedOutcome, WriteTask
from bot.record.policy import MergeMethod, MergeMethods, Policy
from bot.state.feature_tables.merges import MergeStage
from tests.features.pulls.merging.canned_harness import (
    HEAD,
    NEW,
    TIP,
    CannedDesk,
    format_time,
    pin,
    show_branch,
    show_pull,
)
from tests.features.pulls.merging.judge_harness import APP, ASKED_AT, LIB, NOW, SITE, list_rows

PULL = "lib/pulls/9"
MERGE_CALL = [("merge", {"sha": HEAD, "merge_method": "merge"})]
BEHIND = {PULL: show_pull(mergeable_state="behind")}
QUEUE = {
    "lib/branches/main": show_branch(protected=True),
    "lib/rules/branches/main": [{"type": "merge_queue"}],
    "lib/branches/main/protection": {},
}
MERGED = show_pull(state="closed", merged_at=format_time(NOW), merge_commit_sha="m")


def write(desk, action=(), pause=lambda call, earlier: 0):
    """Perform the write, and return the calls that change something with the stage in which it ends.

    ``pause`` gives the time that passes before the answer to a call.
    """

    async def send(call):
        desk.now += pause(call, desk.calls)
        return TimedOutcome(await desk.send(call), desk.now)

    desk.answers = {f"{PULL}/merge": {"sha": "m"}, f"{PULL}/update-branch": {}, "/graphql": {"data": {}}} | desk.answers
    merge = MergePull(LIB, SITE, **{"at": ASKED_AT, "judged_at": NOW, **dict(action)})
    task = WriteTask("id", merge, RepoName("acme", "lib"), 1, 99, 1, send=send)
    outcome = asyncio.run(
        MergePull.define_write().perform(MergePull.define_write().render(task, merge, desk.audience))
    ).details.get(MergeOutcome)
    sent = [(call.path.rpartition("/")[2], call.body) for call in desk.calls if call.method != "GET"]
    return sent, outcome and outcome.stage


WRITES = {
    "merge": ({}, {}, {}, MERGE_CALL, "merged"),
    "request was replaced": ({}, {}, {"at": ASKED_AT - 1}, [], None),
    "cancelled": ({"stage": MergeStage.CANCELLED}, {}, {}, [], "cancelled"),
    "merged by an earlier try": ({"stage": MergeStage.CANCELLED}, {PULL: MERGED}, {}, [], "merged"),
    "new commit": ({}, {PULL: show_pull(head=NEW)}, {}, [], "new-commit"),
    "refused": ({}, {f"{PULL}/merge": (405, 404)}, {}, MERGE_CALL, "refused"),
    "forbidden": ({}, {f"{PULL}/merge": 404}, {}, MERGE_CALL, "forbidden"),
    "merged by somebody else": ({}, {f"{PULL}/merge": (405, 204)}, {}, MERGE_CALL, None),
    "in a stack": ({}, {PULL: show_pull(stack={"size": 2})}, {}, [], "protected"),
    "merge queue": ({}, QUEUE, {}, [], "protected"),
    "gone": ({}, {PULL: 404}, {}, [], "closed"),
    "waits again": ({}, {PULL: show_pull(mergeable=None)}, {}, [], None),
    "base has moved": ({}, {"lib/branches/main": show_branch(NEW)}, {}, [], None),
    "judgement of a minute ago": ({}, {}, {"judged_at": NOW - 60_000}, MERGE_CALL, "merged"),
    "older judgement": ({}, {}, {"judged_at": NOW - 60_001}, [], None),
    "update": (
        {"may_update": True},
        BEHIND,
        {"is_behind": True},
        [("update-branch", {"expected_head_sha": HEAD})],
        None,
    ),
    "update is needless": ({"may_update": True}, {}, {"is_behind": True}, [], None),
    "update in place of the merge": ({"may_update": True}, BEHIND, {}, [], None),
    "no draft any more": ({}, {}, {"is_draft": True}, [], None),
    "draft in place of the merge": ({"ready_at": 0}, {PULL: show_pull(draft=True)}, {}, [], None),
}


@pytest.mark.parametrize(("requested", "answers", "action", "sent", "stage"), **list_rows(WRITES))
def test_write_is_sent_only_if_a_new_judgement_agrees(requested, answers, action, sent, stage):
    assert write(CannedDesk(pin(judged_base=TIP, **requested), answers=answers), action) == (sent, stage)


@pytest.mark.parametrize(
    ("settings", "rule", "method"),
    [
        ({"allow_merge_commit": False}, {}, "squash"),
        ({}, {"type": "required_linear_history"}, "squash"),
        ({}, {"parameters": {"allowed_merge_methods": ["rebase"]}}, "rebase"),
    ],
)
def test_merge_takes_the_first_method_that_is_allowed_and_a_squash_has_no_words_of_the_description(
    settings, rule, method
):
    ruleset = {"lib/branches/main": show_branch(protected=True), "lib/rules/branches/main": [rule]}
    desk = CannedDesk(pin(judged_base=TIP), answers={"lib": settings, "lib/branches/main/protection": {}, **ruleset})
    words = {"commit_title": "Work (#9)", "commit_message": ""} if method == "squash" else {}
    assert write(desk)[0] == [("merge", {"sha": HEAD, "merge_method": method, **words})]


@pytest.mark.parametrize(
    ("settings", "rule", "chosen", "method"),
    [
        ({}, {}, "rebase", "rebase"),
        ({"allow_rebase_merge": False}, {}, "rebase", "merge"),
        ({"allow_squash_merge": False}, {"type": "required_linear_history"}, "merge", "rebase"),
    ],
)
def test_merge_takes_the_method_of_the_policy_where_it_is_allowed(settings, rule, chosen, method):
    desk = CannedDesk(pin(judged_base=TIP), answers={"lib": settings, "lib/rules/branches/main": [rule]})
    desk.state.policy = Policy(merge=True, merge_methods=MergeMethods(MergeMethod(chosen)))
    assert write(desk)[0] == [("merge", {"sha": HEAD, "merge_method": method})]


@pytest.mark.parametrize(
    ("answers", "sent"),
    [((False,), MERGE_CALL), ((None,), []), ((None, False), [])],
    ids=["not rebaseable", "unknown", "known only at the last read"],
)
def test_merge_rebases_only_what_github_says_it_can_rebase(answers, sent):
    desk = CannedDesk(pin(judged_base=TIP), answers={PULL: tuple(show_pull(rebaseable=each) for each in answers)})
    desk.state.policy = Policy(merge=True, merge_methods=MergeMethods(MergeMethod.REBASE))
    assert write(desk) == (sent, MergeStage.MERGED if sent else None)


def test_draft_is_marked_ready_and_not_merged():
    sent, _ = write(CannedDesk(pin(ready_at=0), answers={PULL: show_pull(draft=True)}), {"is_draft": True})
    assert [name for name, _ in sent] == ["graphql"]


@pytest.mark.parametrize(
    ("looks", "length", "is_sent"), [(1, 60_000, True), (1, 60_001, False), (2, 10_000, True), (2, 10_001, False)]
)
def test_merge_is_not_sent_after_a_pause_in_its_reads_or_a_short_one_after_the_last_look(looks, length, is_sent):
    def pause(call, earlier):
        paths = [other.path for other in earlier if other.path.endswith(PULL)]
        return length if len(paths) == looks and earlier[-1].path.endswith(PULL) else 0

    assert write(CannedDesk(pin(judged_base=TIP)), pause=pause)[0] == (MERGE_CALL if is_sent else [])


@pytest.mark.parametrize(("head", "sent"), [(HEAD, MERGE_CALL), (NEW, [])])
def test_write_reads_a_dependent_once(head, sent):
    desk = CannedDesk(
        pin(judged_base=TIP, dependents=(APP,)), pin(APP), answers={"app/pulls/9": show_pull(APP, head=head)}
    )
    assert write(desk)[0] == sent
    assert sum("/acme/app/" in call.path for call in desk.calls) == 1
