"""Tests that a blocker reference which resolves to no visible item blocks the work, in every place where ecos
shows status.
"""

import pytest

from bot.basics.vocabulary import HOUR
from bot.lab.sandbox import acts
from bot.orchestrator.decide import decision_worker
from bot.orchestrator.inputs import blockers
from bot.orchestrator.rules import link
from bot.runner_api import agent_tools as tools
from bot.work import references
from bot.work.reasons import WorkStatus
from bot.work.status import build_work_for_readers
from bot.work.texts import list_reason_texts
from tests.features.agents.claims.harness import AgentHarness
from tests.messaging.heard import make_user_grant, read_event_lines
from tests.replica.harness import ECOSYSTEM, ReplicaHarness, build_seeded_store, parse_issue_name
from tests.work.gate import GateHarness

pytestmark = pytest.mark.slow

PLAN = "WAZAA#29"
CHORE = "WAZAA#31"


def read_status(harness: AgentHarness, where: str) -> WorkStatus:
    harness.settle()
    item = harness.get_item_id(where)
    return build_work_for_readers(harness.state, item.repo).get_status(item)


@pytest.mark.parametrize(
    ("text", "status"),
    [
        ("Depends-On: FLUENSE#20", WorkStatus.BLOCKED),
        ("Bloqué par #9000", WorkStatus.BLOCKED),
        ("## Blocked by\n\n- [ ] FLUENSE#20", WorkStatus.BLOCKED),
        ("Blocked by far/secret#1", WorkStatus.BLOCKED),
        ("Blocked by https://gitlab.example.org/a/b/-/issues/12", WorkStatus.BLOCKED),
        ("Depends on FLUENCE#20 and #9000", WorkStatus.BLOCKED),
        ("- [ ] Write it\n\nDepends on FLUENSE#20", WorkStatus.BLOCKED),
        ("- [ ] Write it\n  Depends on FLUENSE#20", WorkStatus.BLOCKED),
        ("Depends on FLUENCE#20 or #9000", WorkStatus.READY),
        ("Depends on typo#1 or FLUENCE#20", WorkStatus.READY),
        ("Depends on FLUENCE#20 and gerivdb/FLUENCE#20", WorkStatus.READY),
        ("Depends on #31", WorkStatus.READY),
        ("Blocked by: legal", WorkStatus.READY),
        ("Blocked by: #", WorkStatus.READY),
        ("Blocks: typo#1", WorkStatus.READY),
        ("## Tasks\n\n- [ ] DevTools#162 (depends on typo#1)", WorkStatus.IN_PROGRESS),
    ],
)
def test_unresolved_reference_blocks_issue_only_if_it_is_a_required_dependency(text: str, status: WorkStatus) -> None:
    gate = GateHarness()
    gate.act_and_settle(acts.CloseIssue, "anna", "FLUENCE#20")
    gate.edit_body("anna", CHORE, text)

    assert read_status(gate, CHORE) is status


def test_blocker_past_the_limit_of_a_text_is_not_called_missing(monkeypatch: pytest.MonkeyPatch) -> None:
    for module in (blockers, references):
        monkeypatch.setattr(module, "MAX_BLOCKERS_PER_TEXT", 1)
    gate = GateHarness()
    gate.act_and_settle(acts.CloseIssue, "anna", "FLUENCE#20")
    other = gate.create_issue("anna", "WAZAA", "Another blocker", "")
    gate.act_and_settle(acts.CloseIssue, "anna", other)
    gate.edit_body("anna", CHORE, f"Depends on FLUENCE#20\n\nDepends on {other}")
    pull = gate.pull(f"Closes {CHORE}")
    gate.settle()

    explained = build_work_for_readers(gate.state, None).explain_status(gate.get_item_id(CHORE))
    assert "names more than 200 blockers" in list_reason_texts(explained, str)[0]
    assert "is past the limit of 200 blockers" in gate.summary(pull)

    gate.edit_body("anna", CHORE, "Depends on FLUENCE#20")
    gate.comment("anna", CHORE, f"Depends on {other}")
    assert read_status(gate, CHORE) is WorkStatus.IN_REVIEW


def test_misspelled_blocker_blocks_parts_and_their_pull_requests_until_corrected() -> None:
    gate = GateHarness(notify_when_free=True)
    gate.act_and_settle(acts.CloseIssue, "anna", "FLUENCE#20")
    part = gate.create_issue("anna", "WAZAA", "A part", "Part of #31")
    reviewed = gate.create_issue("anna", "WAZAA", "Another part", "Part of #31")
    gate.edit_body("anna", CHORE, "Part of #29")
    pull = gate.pull(f"Closes {reviewed}")
    assert part in gate.list_ready_issues()

    comment = gate.comment("tom", CHORE, "Depends on FLUENSE#20")
    gate.settle()
    gate.comment_and_settle("anna", part, "/ecos status")
    assert "line 1 of a comment by `tom`" in gate.list_reply_texts(part)[-1]
    assert part not in gate.list_ready_issues()
    assert "cannot find" in str(gate.call("ada", tools.Claim(part)))
    assert gate.list_labels(CHORE) == gate.list_labels(part) == ["blocked"]
    assert gate.list_roll_up_texts(PLAN)[0].count("\n| [") == 3, "the rows of the table of blocked items"
    assert not gate.passes(pull)
    assert "Did you mean `FLUENCE#20`?" in gate.summary(pull)

    gate.edit_comment("tom", comment, "Depends on FLUENCE#20")
    gate.settle()
    assert part in gate.list_ready_issues()
    assert gate.list_labels(part) == []
    assert gate.passes(pull)
    assert "Nothing blocks" in gate.list_reply_texts(part)[-1]


def test_no_unblocked_notice_is_sent_while_a_blocker_reference_is_unresolved() -> None:
    gate = GateHarness(notify_when_free=True)
    gate.comment_and_settle("anna", CHORE, "Depends on FLUENCE#20 and #9000")
    gate.act_and_settle(acts.CloseIssue, "anna", "FLUENCE#20")

    assert not gate.list_reply_texts(CHORE)
    assert not read_event_lines(gate, query="type=free")


def test_unresolved_blocker_resolves_when_referenced_issue_is_opened_later() -> None:
    gate = GateHarness()
    gate.comment_and_settle("anna", CHORE, "Depends on #32")
    assert gate.list_labels(CHORE) == ["blocked"]
    blocker = gate.create_issue("anna", "WAZAA", "The blocker")
    gate.act_and_settle(acts.CloseIssue, "anna", blocker)

    assert read_status(gate, CHORE) is WorkStatus.READY
    assert gate.list_labels(CHORE) == []


def test_unresolved_blocker_from_user_without_triage_rights_is_ignored() -> None:
    gate = GateHarness()
    gate.comment_and_settle("rita", CHORE, "Depends on #9000")

    assert read_status(gate, CHORE) is WorkStatus.READY


def test_import_detects_unresolved_blocker_in_text_without_issue_references() -> None:
    issue = "        - {number: 28, by: anna, title: Old, body: Blocked by ABC-123}\n"
    story = ECOSYSTEM.replace("      issues:\n", f"      issues:\n{issue}", 1)

    assert read_status(AgentHarness(store=build_seeded_store(story)), "WAZAA#28") is WorkStatus.BLOCKED


def test_waiver_covers_unresolved_blocker_of_linked_issue_until_reference_changes() -> None:
    gate = GateHarness()
    gate.edit_body("anna", CHORE, "Depends on #9000")
    pull = gate.pull("Closes #31")
    gate.comment_and_settle("anna", pull, "/ecos waive")
    assert gate.passes(pull)

    gate.edit_body("anna", CHORE, "Depends on #9001")
    gate.settle()
    assert not gate.passes(pull)


def test_closed_private_blocker_is_indistinguishable_from_missing_one_for_outsiders() -> None:
    def observe(blocker: str) -> tuple[str, bool]:
        gate = GateHarness()
        issue = gate.create_issue("anna", "WAZAA", "Work", f"Part of #29\n\nDepends on {blocker}")
        gate.settle()
        gate.act_and_settle(acts.CloseIssue, "anna", "Vault#7")
        gate.comment_and_settle("anna", issue, "/ecos status")
        shown = (gate.list_reply_texts(issue), gate.list_labels(issue), gate.list_roll_up_texts(PLAN))
        is_free_for_owner = bool(read_event_lines(gate, make_user_grant(gate, "anna"), "type=free"))
        gate.edit_body("anna", issue, "Part of #29")
        events = read_event_lines(gate, make_user_grant(gate, "stranger"))
        assert f"ready {issue}" in events
        return str((shown, events)).replace(blocker, ""), is_free_for_owner

    hidden, is_free_for_owner = observe("gerivdb/Vault#7")

    assert is_free_for_owner
    assert observe("gerivdb/Waste#7") == (hidden, False)


@pytest.mark.parametrize("blocker", ["FLUENCE#20", "#9000"])
def test_the_parts_of_a_duplicate_wait_for_the_blockers_of_its_original(blocker: str) -> None:
    gate = GateHarness()
    duplicate = gate.create_issue("anna", "WAZAA", "Again", "Duplicate of #31")
    part = gate.create_issue("anna", "WAZAA", "A part", f"Part of {duplicate}")
    gate.act_and_settle(acts.CloseIssue, "anna", duplicate, False)
    assert part in gate.list_ready_issues()

    gate.edit_body("anna", CHORE, f"Depends on {blocker}")
    gate.settle()
    assert part not in gate.list_ready_issues()
    assert "waits for" in str(gate.call("ada", tools.Claim(part)))
    assert gate.list_labels(part) == ["blocked"]

    gate.edit_body("anna", CHORE, f"Depends on {part}")
    gate.settle()
    assert part in gate.list_ready_issues()
    assert gate.list_labels(part) == []


def test_status_command_quotes_unresolved_blocker_in_private_repository() -> None:
    gate = GateHarness()
    gate.comment_and_settle("anna", "Vault#7", "Depends on FLUENSE#20\n\n/ecos status")

    assert "waits for `FLUENSE#20`" in gate.list_reply_texts("Vault#7")[-1]


@pytest.mark.parametrize("blocker", ["#9000", "typo#1"])
@pytest.mark.parametrize(
    "entry",
    [
        "- [ ] #31 (requires {})",
        "- [ ] #31\n  - Depends on {}",
        "\n## Phase 2\n\nDepends on {}\n\n- [ ] #31",
        "\n| Issue | Blocked by |\n|---|---|\n| #31 | {} |",
    ],
)
def test_unresolved_prerequisite_of_plan_entry_blocks_only_that_entrys_issue(entry: str, blocker: str) -> None:
    gate = GateHarness()
    gate.edit_body("anna", PLAN, f"## Phase 1\n\n- [ ] FLUENCE#20\n{entry.format(blocker)}")

    assert read_status(gate, CHORE) is WorkStatus.BLOCKED
    assert read_status(gate, "FLUENCE#20") is WorkStatus.READY
    assert not gate.passes(gate.pull("Closes #31"))


def test_an_upgrade_labels_only_the_issue_with_an_unresolved_blocker(monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as earlier:
        earlier.setattr(decision_worker, "RULES_VERSION", 8)
        earlier.setattr(link, "list_stated_blockers", lambda *_: ())
        harness = ReplicaHarness()
        harness.act(acts.CloseIssue("anna", parse_issue_name("FLUENCE#20").repo, 20))
        harness.comment("anna", CHORE, "Depends on FLUENSE#20")
        harness.comment("anna", "DevTools#162", "Depends on FLUENCE#20")
        harness.run_until_idle()
        harness.wait(HOUR)
    before = len([*harness.iter_app_writes()])

    harness.crash_and_restart()
    harness.run_until_idle()
    harness.wait(HOUR)

    assert [(deed.kind, deed.number) for deed in harness.iter_app_writes()][before:] == [("label-added", 31)]
