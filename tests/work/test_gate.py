"""Tests that a pull request's dependency check, the gate, passes only when all stated dependencies are
resolved and done.
"""

import json
import random
from copy import replace

import pytest

from bot.basics.vocabulary import RepoName
from bot.cli.plans import check
from bot.config.settings import read_settings
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.github.writes.check_run import Conclusion
from bot.lab.sandbox import acts
from tests.conftest import LONG
from tests.lab.sandbox.client import Client
from tests.replica.harness import parse_issue_name
from tests.work.gate import GateHarness

pytestmark = pytest.mark.slow

DONE = ("#31", "FLUENCE#20", "https://github.com/gerivdb/FLUENCE/issues/20", "far/lib#1")
OPEN = ("#30", "DevTools#162", "eco#236", "partner/Shop#5", "far/lib#2")
DROPPED = ("Extension#1", "far/lib#3")
NOTHING = (
    *("FLUENSE#20", "#9000", "Vault#7", "gerivdb/Vault#7", "gerivdb/Gone#1", "far/secret#1", "far/lib#900"),
    *("https://gitlab.example.org/a/b/-/merge_requests/12", "QUAYSIDE #29", "`#30`"),
)
ONE = (
    *("Depends-On: {}", "Depends on {}", "**Blocked by:** {}", "- Requires {}", "Dépend de {}", "Needs {}."),
    *("This is blocked on {}.", "## Blocked by\n\n- [ ] {}", "| Blocked by | {} |\n|---|---|"),
    *("Depends-On: the new parser in {}", "> [!NOTE]\n> Depends on {}", "Do not merge before {}."),
)
BOTH = ("Depends on {} and {}", "Depends-On: {}, {}", "Blocked by:\n- {}\n- {}")
EITHER = ("Depends on {} or {}", "Blocked by either {} or {}")
HARMLESS = (
    *("Adds a parser.", "See #30.", "Depends-On: none", "Blocked by: n/a", "Removed: Depends on #30"),
    *("```\nDepends-On: #30\n```", "<!-- Depends-On: #30 -->", "Based on the idea in #30.", "~~Depends on #30~~"),
)


def description(dice: random.Random) -> tuple[str, bool]:
    """A text, and whether its gate may open."""
    parts, free = [], True
    for _ in range(dice.randint(1, 4)):
        a, b = (dice.choice(dice.choices((DONE, OPEN, DROPPED, NOTHING), (12, 2, 1, 3))[0]) for _ in "ab")
        forms = dice.choice((ONE, ONE, BOTH, EITHER, HARMLESS))
        parts.append(dice.choice(forms).format(a, b))
        if forms is EITHER:
            free &= (a in DONE or b in DONE) and a not in NOTHING and b not in NOTHING
        elif forms is not HARMLESS:
            free &= a in DONE and (forms is ONE or b in DONE)
    return "\n\n## More\n\n".join(parts), free


@pytest.mark.parametrize("seed", range(60 if LONG else 1))
def test_gate_passes_for_random_description_only_if_dependencies_are_resolved_and_done(seed: int) -> None:
    dice, gate = random.Random(seed), GateHarness()
    for item in ("WAZAA#31", "FLUENCE#20"):
        gate.act_and_settle(acts.CloseIssue, "anna", item)
    for item in ("Extension#1", "far/lib#3"):
        gate.act_and_settle(acts.CloseIssue, "anna", item, False)
    gate.merge("far/lib#1")
    author = dice.choice(("anna", "stranger", "renobot"))
    pull, seen = gate.pull(by=author, fork=author != "anna"), set()
    for nth in range(40):
        text, free = description(dice)
        gate.edit_body(author, pull, text)
        gate.settle()
        assert gate.passes(pull) is free, f"{author}: {text}\n\n{gate.summary(pull)}"
        assert nth % 4 or conclusion_of_ecos_check(gate, pull) is free, f"{author}: {text}"
        seen.add(free)
    assert seen == {True, False}


def conclusion_of_ecos_check(gate: GateHarness, pull: str) -> bool:
    """With a token, and without the App's state."""
    client = Client(gate.world, gate.now).signed_in()

    def ask(call: Call) -> Outcome:
        said = client.call(call.method, call.path, **dict(call.query))
        return GitHubAnswer(said.status, said.headers, json.loads(said.body or "null"))

    settings = replace(read_settings({}, complete=False), policy=gate.state.policy)
    (run,), _ = check._compute_check_runs(parse_issue_name(pull), None, settings, check._with_cache_and_retries(ask))
    return run.conclusion is Conclusion.SUCCESS


def test_ecos_check_command_fails_when_another_issue_says_it_blocks_pull_request() -> None:
    gate = GateHarness()
    pull = gate.pull()
    gate.comment_and_settle("anna", "FLUENCE#20", f"Blocks gerivdb/{pull}")
    assert not gate.passes(pull)
    assert not conclusion_of_ecos_check(gate, pull)


def test_check_summary_is_same_for_private_and_nonexistent_repository() -> None:
    gate = GateHarness()
    for hidden, missing in (("gerivdb/Vault", "gerivdb/Vxyzw"), ("far/secret", "far/absent")):
        first, second = (gate.summary(gate.pull(f"Needs {repository}#7")) for repository in (hidden, missing))
        assert "name nothing" in first
        assert first.replace(hidden, missing) == second


@pytest.mark.guard
def test_dependency_comment_by_pull_request_author_fails_gate_but_other_outsiders_do_not() -> None:
    gate = GateHarness()
    pull = gate.pull(by="stranger", fork=True)
    gate.comment_and_settle("rita", pull, "Depends on #31 and gaer#1")
    assert gate.passes(pull)
    gate.comment_and_settle("stranger", pull, "Depends-On: the parser")
    assert "in a comment by stranger: `the parser`" in gate.summary(pull)
    gate.comment_and_settle("anna", pull, "/ecos waive")
    assert gate.passes(pull)
    gate.comment_and_settle("stranger", pull, "Depends on #31")
    assert not gate.passes(pull)


def test_dependency_beyond_parse_limit_is_reported_in_check_summary() -> None:
    gate, log = GateHarness(), "a line\n" * 2_100
    assert gate.passes(gate.pull(log))
    assert "too long to be read" in gate.summary(gate.pull(f"{log}\nDepends-On: #31"))


@pytest.mark.guard
def test_guessed_dependency_is_suggested_and_fails_gate_only_after_confirmation() -> None:
    gate = GateHarness()
    pull = gate.pull("This needs the new format from #31.")
    assert gate.passes(pull)
    assert "`/ecos confirm WAZAA#31 as depends-on`" in gate.summary(pull)
    gate.comment_and_settle("anna", pull, "/ecos status")
    command = f"/ecos confirm {pull} depends-on WAZAA#31"
    assert f"`{command}`" in gate.list_reply_texts(pull)[-1]

    gate.comment_and_settle("tom", pull, command)

    assert not gate.passes(pull)
    assert "confirm" not in gate.summary(pull)


def test_either_or_dependency_needs_one_closed_blocker_and_is_not_mirrored_to_github() -> None:
    gate = GateHarness()
    issue = gate.create_issue("anna", "WAZAA", "Strap", "Blocked by #31 or FLUENCE#20")
    gate.settle()
    assert gate.list_labels(issue) == ["blocked"]
    assert not any(record.native.is_made_by_ecos for record in gate.state.links.values())
    gate.act_and_settle(acts.CloseIssue, "anna", "WAZAA#31")
    assert issue in gate.list_ready_issues()
    gate.comment_and_settle("anna", issue, "Depends on FLUENCE#20")
    assert gate.list_labels(issue) == ["blocked"]


def test_status_marks_the_blockers_of_which_one_is_enough() -> None:
    gate = GateHarness()
    issue = gate.create_issue("anna", "WAZAA", "Strap", "Blocked by #31 or FLUENCE#20\n\nDepends on DevTools#162")
    gate.settle()

    gate.comment_and_settle("anna", issue, "/ecos status")

    rows = [row for row in gate.list_reply_texts(issue)[-1].splitlines() if row.startswith("- ")]
    required = [row for row in rows if "one of its alternatives is enough" not in row]
    assert len(rows) == 3
    assert len(required) == 1
    assert "DevTools/issues/162" in required[0]


def test_reference_in_comment_becomes_link_when_target_issue_is_opened_later() -> None:
    gate = GateHarness()
    gate.comment_and_settle("anna", "WAZAA#31", "Blocked by FLUENCE#21")
    gate.act(acts.OpenIssue("anna", RepoName("gerivdb", "FLUENCE"), "Later", number=21))
    gate.settle()
    assert ("WAZAA#31", "depends-on", "FLUENCE#21") in gate.list_links()


@pytest.mark.guard
def test_gate_ignores_dependency_on_issue_the_merge_closes_unless_linked_by_command() -> None:
    gate = GateHarness()
    gate.pull(head="lower")
    pull = gate.pull("Closes #31\n\nDepends on #31", by="tom", fork=True)
    gate.edit_body("anna", pull, "Closes #31.\n\nDepends on #31.")
    gate.settle()
    assert gate.passes(pull)
    assert not gate.passes(gate.pull("Closes WAZAA#31\n\nDepends on #31"))
    assert not gate.passes(gate.pull("Closes #31\n\nDepends on #31", base="lower"))
    gate.comment_and_settle("anna", pull, "/ecos link #31 as depends-on")
    assert not gate.passes(pull)


@pytest.mark.guard
def test_release_notes_in_bot_pull_request_neither_fail_gate_nor_close_issues() -> None:
    gate = GateHarness(close_issues=True)
    notes = "<details><summary>left-pad</summary>\n\n- Fixes FLUENCE#20\n- Depends on #20 and #4711\n\n</details>\n\n"
    assert not gate.passes(gate.pull(f"{notes}Depends-On: #20", "renobot", "FLUENCE", fork=True))
    pull = gate.pull(notes, "renobot", "FLUENCE", fork=True)
    assert gate.passes(pull), gate.summary(pull)
    gate.merge(pull)
    assert gate.is_open("FLUENCE#20")


def test_status_command_reports_line_of_unresolved_blocker() -> None:
    gate = GateHarness()
    issue = gate.create_issue("anna", "WAZAA", "Strap", "Blocked by FLUENSE#20")
    gate.comment_and_settle("anna", issue, "/ecos status")
    assert "The blocker is named in line 1" in gate.list_reply_texts(issue)[-1]


@pytest.mark.guard
def test_prerequisite_from_plan_entry_can_be_unlinked_when_no_gate_depends_on_it() -> None:
    gate = GateHarness()
    gate.edit_body("anna", "WAZAA#29", "- [ ] #31 (requires FLUENCE#20)")
    gate.settle()
    gate.comment_and_settle("tom", "WAZAA#29", "/ecos unlink FLUENCE#20")
    assert "WAZAA#31" in gate.list_ready_issues()
