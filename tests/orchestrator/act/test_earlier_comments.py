"""A comment that an earlier release wrote keeps its words until it has news."""

import pytest

from bot.basics.vocabulary import DAY, HOUR
from bot.config.policy import compute_policy_hash
from bot.features.plans.rollup import layout
from bot.lab.sandbox import acts
from bot.orchestrator.act import action_worker
from bot.orchestrator.decide import decision_worker
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.orchestrator.sync import sweeping
from bot.record.payload import PolicyAdopted
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

PLAN = "WAZAA#29"
EARLIER_WORDS = "Headway of"


def run_with_other_words(monkeypatch, *, rules=RULES_VERSION - 1, has_unwritten_news=False):
    """Return a replica whose roll-up has ``EARLIER_WORDS``, and that is about to be restarted with today's."""
    render_heading = layout._render_heading
    with monkeypatch.context() as earlier:
        for module in (decision_worker, sweeping):
            earlier.setattr(module, "RULES_VERSION", rules)
        earlier.setattr(
            layout, "_render_heading", lambda *given: render_heading(*given).replace("Progress of", EARLIER_WORDS)
        )
        harness = ReplicaHarness()
        harness.edit_body("anna", PLAN, "- [ ] #31\n- [ ] FLUENCE#20")
        harness.wait(HOUR)
        if has_unwritten_news:
            earlier.setattr(action_worker, "compute_earliest_write_time", lambda _, context: context.now + 10_000)
            close_first_task(harness)
            harness.wait(1_000)
    assert EARLIER_WORDS in read_roll_up(harness)
    return harness


def close_first_task(harness):
    harness.act(acts.CloseIssue("anna", parse_issue_name(PLAN).repo, 31))


def restart(harness):
    harness.crash_and_restart()
    harness.wait(HOUR)


def read_roll_up(harness):
    (text,) = harness.list_roll_up_texts(PLAN)
    return text


def test_roll_up_keeps_its_words_over_restarts_and_days_until_its_plan_changes(monkeypatch):
    harness = run_with_other_words(monkeypatch)
    writes_before = [*harness.iter_app_writes()]

    for _ in range(2):
        restart(harness)
        harness.wait(DAY)
    assert [*harness.iter_app_writes()] == writes_before

    close_first_task(harness)
    harness.wait(HOUR)
    assert "1 of 2" in read_roll_up(harness)
    assert EARLIER_WORDS not in read_roll_up(harness)


def test_news_that_the_earlier_release_had_not_written_yet_is_written(monkeypatch):
    harness = run_with_other_words(monkeypatch, has_unwritten_news=True)
    assert "0 of 2" in read_roll_up(harness)

    restart(harness)

    assert "1 of 2" in read_roll_up(harness)


def test_language_that_is_changed_after_the_upgrade_is_news(monkeypatch):
    harness = run_with_other_words(monkeypatch)
    restart(harness)
    policy = build_test_policy(language="fr")

    harness.propose(PolicyAdopted(compute_policy_hash(policy), policy), "french")
    harness.wait(HOUR)

    assert "0 sur 2" in read_roll_up(harness)


def test_language_that_was_changed_while_ecos_was_stopped_is_news(monkeypatch):
    harness = run_with_other_words(monkeypatch)
    harness.policy = build_test_policy(language="fr")

    restart(harness)

    assert "0 sur 2" in read_roll_up(harness)


def test_earlier_roll_up_that_a_person_edits_is_restored(monkeypatch):
    harness = run_with_other_words(monkeypatch)
    restart(harness)
    comment = next(comment for comment in harness.list_own_comments(PLAN) if EARLIER_WORDS in comment.body)

    harness.edit_comment("anna", comment.id, comment.body.replace("0 of 2", "2 of 2"))
    harness.wait(HOUR)

    assert "0 of 2" in read_roll_up(harness)


def test_outdated_roll_up_of_this_release_is_corrected_at_the_start(monkeypatch):
    harness = run_with_other_words(monkeypatch, rules=RULES_VERSION)

    restart(harness)

    assert EARLIER_WORDS not in read_roll_up(harness)
