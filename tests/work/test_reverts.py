"""Work that a person has reverted on GitHub counts as open, and the revert is no progress."""

import random

import pytest

from bot.basics.vocabulary import HOUR
from bot.features.pulls.branches.earlier_reverts import REVERTS_RULES_VERSION, EarlierReverts
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule, WebhookRates
from bot.orchestrator.decide import decision_worker
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.orchestrator.inputs import pull_clues
from bot.work.count import count_plan
from bot.work.plan import can_be_closed
from bot.work.reasons import WorkStatus
from bot.work.status import build_work_for_readers
from tests.features.plans.drafts.unlinked_work_harness import TASKS, say
from tests.features.plans.suggestions.watching_harness import plant_suggestion, read_suggestions
from tests.features.pulls.branches.harness import (
    ISSUE,
    MAIN_REPO,
    get_work_status,
    import_into_new_replica,
    open_pull,
    settle,
)
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import ReplicaHarness, parse_issue_name
from tests.work.gate import GateHarness

pytestmark = pytest.mark.slow

PLAN = "WAZAA#29"
MINUTE = 60_000


def act(replica, kind, item, by="anna", **options):
    replica.wait(2 * MINUTE)
    replica.act(kind(by, MAIN_REPO, parse_issue_name(item).number, **options))
    settle(replica)


def merge_new_pull(replica, body, title="Sweep", **options):
    pull = open_pull(replica, title, body, **options)
    act(replica, acts.MergePull, pull)
    return pull


def press_revert(replica, pull, more="", **options):
    number = parse_issue_name(pull).number
    return merge_new_pull(replica, f"Reverts {MAIN_REPO}#{number}\n{more}", 'Revert "Sweep"', **options)


def start_plan(description="- [ ] #31", harness=ReplicaHarness):
    replica = harness()
    replica.edit_body("anna", PLAN, description)
    settle(replica)
    return replica


def get_progress(replica):
    """Return the done pieces, all pieces, the open work beside them, and whether the plan can be closed."""
    work = build_work_for_readers(replica.state, None)
    plan = replica.get_item_id(PLAN)
    count = count_plan(plan, work)
    return count.done, count.total, count.also_open, can_be_closed(plan, work)


def read_roll_up(replica):
    replica.wait(10 * MINUTE)
    return replica.list_roll_up_texts(PLAN)[0]


@pytest.mark.parametrize("harness", [ReplicaHarness, PollingHarness])
def test_reverted_piece_is_open_in_the_roll_up_until_its_revert_is_reverted(harness):
    replica = start_plan("Sweep the floor.", harness)
    pull = merge_new_pull(replica, "Part of #29")
    assert "can be closed" in read_roll_up(replica)

    revert = press_revert(replica, pull, "Part of #29")
    roll_up = read_roll_up(replica)
    assert "0 of 1 done · 1 on hold" in roll_up
    assert "reverted it" in roll_up
    assert "can be closed" not in roll_up

    press_revert(replica, revert, "Part of #29")
    assert "1 of 1 done · changed" in read_roll_up(replica)
    assert "can be closed" in read_roll_up(replica)
    replayed = replay_decisions(replica.history.read(), replica.history.get_text)
    assert ReplayOutcome.DIFFERS not in {decision.outcome for decision in replayed}


def do_again(replica, pull, revert):
    merge_new_pull(replica, "Fixes #31")


def restore(replica, pull, revert):
    press_revert(replica, revert)


def close_again(replica, pull, revert):
    act(replica, acts.ReopenIssue, ISSUE)
    assert get_work_status(replica) is WorkStatus.READY
    act(replica, acts.CloseIssue, ISSUE)


def give_up(replica, pull, revert):
    act(replica, acts.ReopenIssue, ISSUE)
    act(replica, acts.CloseIssue, ISSUE, completed=False)


def unlink_issue(replica, pull, revert):
    replica.comment("anna", PLAN, "/ecos unlink #31")
    replica.comment("anna", pull, "/ecos unlink #29")


def correct_words(replica, pull, revert):
    act(replica, acts.EditIssue, revert, title="Sweep less", body="")


@pytest.mark.parametrize(
    ("end", "expected"),
    [
        (do_again, "2 of 2 done"),
        (restore, "2 of 2 done"),
        (close_again, "2 of 2 done"),
        (correct_words, "2 of 2 done"),
        (give_up, "1 of 1 done"),
        (unlink_issue, "2 of 2 done"),  # Its ticked box then stands for itself.
    ],
)
def test_closed_issue_is_open_after_the_revert_of_its_only_pull_request_until_that_is_settled(end, expected):
    replica = start_plan("- [x] #31")
    merge_new_pull(replica, "Part of #29")
    pull = merge_new_pull(replica, "Fixes #31\nPart of #29")
    assert "2 of 2 done" in read_roll_up(replica)

    revert = press_revert(replica, pull)
    assert "1 of 2 done · 1 on hold" in read_roll_up(replica)
    assert "reopen it to have it done again" in read_roll_up(replica)
    assert not any(write.kind == "issue-reopened" for write in replica.iter_app_writes())

    end(replica, pull, revert)
    assert expected in read_roll_up(replica)
    assert "can be closed" in read_roll_up(replica)


def test_issue_with_another_pull_request_stays_done_while_the_reverted_one_keeps_the_plan_open():
    replica = start_plan()
    merge_new_pull(replica, "Fixes #31")
    pull = merge_new_pull(replica, "Fixes #31\nPart of #29")
    press_revert(replica, pull)

    assert get_work_status(replica) is WorkStatus.DONE
    assert get_progress(replica) == (1, 1, 1, False)
    assert "reverted it" in read_roll_up(replica)


def test_pull_request_that_only_prepared_the_reverted_fix_does_not_keep_the_issue_done():
    replica = start_plan()
    merge_new_pull(replica, "", "Dust (#31)")

    press_revert(replica, merge_new_pull(replica, "Fixes #31"))
    assert get_progress(replica) == (0, 1, 0, False)

    merge_new_pull(replica, "", "Sweep better (#31)")
    assert get_progress(replica) == (1, 1, 0, True)


def test_reverted_part_of_an_issue_is_settled_once_a_person_closes_that_issue():
    replica = start_plan()
    pull = merge_new_pull(replica, "Part of #31")
    press_revert(replica, pull)
    assert "**On hold**" in read_roll_up(replica)

    act(replica, acts.CloseIssue, ISSUE)

    assert get_progress(replica) == (1, 1, 0, True)
    assert "can be closed" in read_roll_up(replica)

    act(replica, acts.ReopenIssue, ISSUE)
    assert "**On hold**" in read_roll_up(replica)


def test_restoring_with_the_subject_that_git_gives_it_counts():
    replica = start_plan()
    pull = merge_new_pull(replica, "Fixes #31")
    revert = press_revert(replica, pull)
    numbers = [parse_issue_name(name).number for name in (pull, revert)]

    merge_new_pull(replica, "This reverts commit 3adde72.", 'Reapply "Sweep (#{})" (#{})'.format(*numbers))

    assert get_progress(replica) == (1, 1, 0, True)


@pytest.mark.parametrize(("title", "body"), [("Sweep (#31)", ""), ("Sweep", "Implements #31")])
def test_open_issue_waits_for_a_person_after_the_revert_of_its_pull_request(title, body):
    replica = start_plan()
    pull = merge_new_pull(replica, body, title)
    press_revert(replica, pull)
    assert get_work_status(replica) is WorkStatus.ON_HOLD
    assert "close it, or if work is left" not in read_roll_up(replica)
    command = f"/ecos unlink gerivdb/WAZAA#31 from gerivdb/{pull}"
    assert f"`{command}` there" in read_roll_up(replica)

    replica.comment("anna", pull, command)
    settle(replica)
    assert get_work_status(replica) is WorkStatus.READY


def test_open_closed_and_side_branch_reverts_change_nothing():
    replica = start_plan()
    pull = merge_new_pull(replica, "Fixes #31")
    words = f"Reverts #{parse_issue_name(pull).number}"
    open_pull(replica, "Revert", words, head="side")
    act(replica, acts.CloseIssue, open_pull(replica, "Revert", words))
    press_revert(replica, pull, base="side")

    assert get_progress(replica) == (1, 1, 0, True)
    assert get_progress(import_into_new_replica(replica)) == (1, 1, 0, True)


def test_dependents_of_reverted_work_wait_again():
    gate = GateHarness()
    pull = merge_new_pull(gate, "Fixes #31")
    gate.comment_and_settle("anna", "FLUENCE#20", "Depends on WAZAA#31")
    user = gate.pull(f"Depends on {pull}", repo="FLUENCE")
    assert gate.passes(user)

    revert = press_revert(gate, pull)
    gate.wait(HOUR)
    assert not gate.passes(user)
    assert ": reverted" in gate.summary(user)
    assert get_work_status(gate, "FLUENCE#20") is WorkStatus.BLOCKED
    assert "blocked" in gate.list_labels("FLUENCE#20")

    press_revert(gate, revert)
    gate.wait(HOUR)
    assert gate.passes(user)
    assert "blocked" not in gate.list_labels("FLUENCE#20")


def test_outsider_reverts_by_the_words_at_the_merge_but_not_by_a_later_edit():
    replica = start_plan()
    pull = merge_new_pull(replica, "Fixes #31", by="stranger", fork=True)
    words = f"Reverts #{parse_issue_name(pull).number}"
    other = merge_new_pull(replica, "Dust", by="stranger", fork=True)

    act(replica, acts.EditIssue, other, by="stranger", body=words)
    act(replica, acts.EditIssue, other, by="stranger", title="Dust well")
    assert get_work_status(replica) is WorkStatus.DONE

    revert = merge_new_pull(replica, words, by="stranger", fork=True)
    act(replica, acts.EditIssue, revert, by="stranger", body="Nothing")
    assert get_work_status(replica) is WorkStatus.ON_HOLD

    act(replica, acts.EditIssue, revert, body="Nothing at all")
    assert get_work_status(replica) is WorkStatus.DONE


def test_pull_request_that_readers_of_the_issue_may_not_see_changes_nothing_there():
    replica = start_plan()
    vault = parse_issue_name("Vault#7").repo
    pull = replica.act(acts.OpenPull("anna", vault, "Sweep", "Fixes gerivdb/WAZAA#31")).number
    replica.act(acts.MergePull("anna", vault, pull))
    revert = replica.act(acts.OpenPull("anna", vault, "Revert", f"Reverts #{pull}")).number
    replica.act(acts.MergePull("anna", vault, revert))

    assert "1 of 1 done" in read_roll_up(replica)
    assert get_work_status(replica, f"Vault#{pull}") is WorkStatus.ON_HOLD


def test_upgrade_finds_an_earlier_revert_and_edits_only_its_roll_up(monkeypatch):
    async def do_nothing(worker):
        pass

    with monkeypatch.context() as earlier:
        earlier.setattr(decision_worker, "RULES_VERSION", REVERTS_RULES_VERSION - 1)
        earlier.setattr(pull_clues, "read_stated_revert", lambda *_: None)
        earlier.setattr(EarlierReverts, "run", do_nothing)
        replica = start_plan()
        press_revert(replica, merge_new_pull(replica, "Fixes #31"))
        assert "1 of 1 done" in read_roll_up(replica)
    earlier_writes = len([*replica.iter_app_writes()])

    for _ in range(2):
        replica.crash_and_restart()
        assert "0 of 1 done" in read_roll_up(replica)

    assert [(write.kind, write.number) for write in replica.iter_app_writes()][earlier_writes:] == [
        ("comment-edited", 29)
    ]


def test_reverted_pull_request_that_only_its_title_ties_to_the_plan_is_listed_as_on_hold():
    replica = start_plan("Sweep the floor.")
    press_revert(replica, merge_new_pull(replica, "", "Sweep (#29)"))
    assert "0 of 1 done · 1 on hold" in read_roll_up(replica)


def test_revert_is_not_suggested_as_new_work():
    replica = start_plan(TASKS)
    pull = merge_new_pull(replica, "", "Send invoices by mail as PDF")
    revert = open_pull(replica, 'Revert "Send invoices by mail as PDF"', f"Reverts gerivdb/{pull}")
    assert list(read_suggestions(replica, PLAN)) == [pull]

    plant_suggestion(replica, PLAN, revert)
    assert list(read_suggestions(replica, PLAN)) == [pull]


def test_changelog_names_neither_the_reverted_work_nor_its_revert():
    replica = start_plan()
    merge_new_pull(replica, "Part of #29", "Dust")
    press_revert(replica, merge_new_pull(replica, "Part of #29"), "Part of #29")

    replica.comment("anna", PLAN, "/ecos docs --changelog")
    changelog = replica.wait(HOUR).list_reply_texts(PLAN)[-1]
    assert "Dust" in changelog
    assert "Sweep" not in changelog


@pytest.mark.parametrize("seed", range(6))
def test_late_and_repeated_webhooks_polling_and_an_import_agree_on_what_is_reverted(seed):
    faults = FaultSchedule(webhooks=WebhookRates(duplicated=0.3, delayed=0.6, reordered=0.5), seed=seed)
    for replica in (ReplicaHarness(plan=faults), PollingHarness()):
        choices = random.Random(seed)
        replica.edit_body("anna", PLAN, "- [ ] #31")
        chains = [[merge_unheard(replica, "Sweep", body)] for body in ("Fixes #31", "Part of #29")]
        for _ in range(choices.randint(1, 5)):
            chain = choices.choice(chains)
            title, body, head = choices.choice(
                [
                    ('Revert "Sweep"', f"Reverts {MAIN_REPO}#{chain[-1]}", None),
                    ('Revert "Sweep"', "Part of #29", f"revert-{chain[-1]}-sweep"),
                    (f'Revert "Sweep (#{chain[-1]})"', "", None),
                    ("Sweep less", f"This reverts #{chain[-1]}. Part of #29", None),
                ]
            )
            chain.append(merge_unheard(replica, title, body, head))
        replica.wait(HOUR)
        settle(replica)

        done = sum(len(chain) % 2 for chain in chains)
        assert f"{done} of 2 done" in read_roll_up(replica)
        assert get_progress(replica) == get_progress(import_into_new_replica(replica)) == (done, 2, 0, done == 2)


def merge_unheard(replica, title, body, head=None):
    """Open and merge a pull request without waiting for ecos to hear of it, and return its number."""
    number = replica.act(acts.OpenPull("anna", MAIN_REPO, title, body, head=head)).number
    replica.act(acts.MergePull("anna", MAIN_REPO, number))
    replica.wait(2_000)
    return number


def merge_and_confirm(replica, title="Send invoices by mail as PDF"):
    pull = merge_new_pull(replica, "", title)
    assert list(read_suggestions(replica, PLAN)) == [pull]
    say(replica, f"/ecos confirm {pull}")
    return pull


@pytest.mark.parametrize(
    ("plan", "expected"), [(TASKS, "1 of 3 done"), ("We send invoices by mail as PDF.", "1 of 1 done")]
)
def test_later_work_for_the_same_passage_does_a_reverted_pull_request_again(plan, expected):
    replica = start_plan(plan)
    pull = merge_and_confirm(replica)
    press_revert(replica, pull)
    assert "merge and link another pull request for its task" in read_roll_up(replica)

    again = merge_and_confirm(replica)

    assert expected in read_roll_up(replica)
    assert "on hold" not in read_roll_up(replica)
    assert get_work_status(replica, pull) is WorkStatus.DROPPED

    press_revert(replica, again)
    assert get_work_status(replica, pull) is WorkStatus.ON_HOLD


def test_work_for_another_task_does_not_do_a_reverted_pull_request_again():
    replica = start_plan(TASKS)
    pull = merge_and_confirm(replica)
    press_revert(replica, pull)

    merge_and_confirm(replica, "Store gift cards")

    assert get_work_status(replica, pull) is WorkStatus.ON_HOLD


@pytest.mark.parametrize("words", ["Part of #29", "Implements #29"])
def test_reverted_work_without_issue_or_task_is_unlinked_in_the_plan_as_advised(words):
    replica = start_plan("Sweep the floor.")
    merge_new_pull(replica, "Part of #29", "Dust")
    pull = merge_new_pull(replica, words)
    press_revert(replica, pull)
    command = f"/ecos unlink gerivdb/{pull}"
    assert f"revert that, or take it out of its plan by writing `{command}` in the plan" in read_roll_up(replica)

    assert "Link removed" in say(replica, command)

    assert get_progress(replica) == (1, 1, 0, True)
