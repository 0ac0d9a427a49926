"""Which proposed issues a split leaves unticked, and which lines of a plan it treats as work."""

import pytest

from bot.crews.port import Finished
from bot.crews.proposal import LeftOut, Proposal, ProposedIssue, Verdict
from bot.features.split import comment
from bot.record.draft import DraftAuthorKind
from tests.features.split.changed_plans_harness import PLAN
from tests.features.split.shapes_of_plans_harness import read_needs
from tests.features.split.split_harness import HERE, SplitHarness, start_with_split_proposal
from tests.replica.virtual import SimulationSettings


def list_unticked(world):
    return [
        issue.key
        for issue in comment.parse_proposal(world.list_reply_texts(HERE)[-1]).unticked_issues
    ]


def test_line_depending_on_an_unknown_task_id_is_proposed_unticked():
    world = start_with_split_proposal(
        "- [ ] T01 Read (needs S3)\n"
        "- [ ] T02 Sort (depends on T01, T99)\n"
        "- [ ] T03 Write\n  - Depends on: T02\n"
        "- [ ] API-V2-01 Sign (not after T98)\n"
        "- [ ] API-V2-02 Send (after API-V2-01 and API-V2-07)\n"
    )

    assert list_unticked(world) == ["N2", "N3", "N5"]
    assert "N2 is not ticked: it waits for `T99`," in world.list_reply_texts(HERE)[-1]
    assert "N5 is not ticked: it waits for `API-V2-07`," in world.list_reply_texts(HERE)[-1]


@pytest.mark.parametrize(
    ("plan", "reason"),
    [
        ("# EPIC-03\n**Dépendances** : EPIC-02\n\n- [ ] Lire", "waits for `EPIC-02`"),
        ("---\nstatus: completed\n---\n- [ ] Read", "archived or closed"),
        (
            f"- [ ] Read\n\n<!-- ecos:file {'0' * 20} {'0' * 20} 00000o archived -->",
            "archived or closed",
        ),
    ],
)
def test_issues_of_a_blocked_or_archived_plan_are_proposed_unticked(plan, reason):
    world = start_with_split_proposal(plan)

    assert list_unticked(world) == ["N1"]
    assert world.list_reply_texts(HERE)[-1].count(reason) == 1


def test_manual_and_postponed_tasks_are_proposed_unticked():
    world = start_with_split_proposal(
        "## Tasks\n| ID | Task | Owner | Needs |\n|---|---|---|---|\n"
        "| A1 | Rewrite the manual | agent | |\n| A2 | Open an account | human | |\n"
        "| A3 | Publier (manuel) | | |\n| A4 | Announce it | | A3 |\n"
        "## Phase 2 (reportée)\n- [ ] Print\n## Later\n- [ ] Paint\n"
        "## Open questions\n- [ ] Keep it?\n"
    )

    assert list_unticked(world) == ["N2", "N3", "N4", "N5", "N6", "N7"]
    assert (
        "N2 is not ticked: the plan says that it is for a person"
        in world.list_reply_texts(HERE)[-1]
    )


def test_issue_from_a_model_is_unticked_if_its_line_depends_on_a_manual_task():
    def answer(job):
        prepare, release, adopt, tidy = job.brief.theory

        def propose(key, line, *needs):
            body = "Do it.\n\n- It works."
            return ProposedIssue(key, "WAZAA", line.words, body, (), needs, line.words, (line.id,))

        issues = (propose("N1", prepare), propose("N2", adopt), propose("N3", tidy, "N2"))
        left_out = (LeftOut(release.id, "A release", Verdict.PERSON),)
        return (), Finished((), DraftAuthorKind.CREW, proposal=Proposal(issues, left_out))

    world = SplitHarness(SimulationSettings(crew=answer))
    plan = "- [ ] T01 Add an option\n- [ ] T02 Release it\n- [ ] T03 Upgrade (after T02)\n- [ ] T04 Tidy"
    world.rewrite("anna", HERE, plan)
    proposal = world.tell("/ecos split")

    assert list_unticked(world) == ["N2", "N3"]
    assert "N2 is not ticked: it comes after `T02 Release it`" in proposal


@pytest.mark.parametrize("lines", [(), (0,), (0, 1), (1, 2)], ids=str)
def test_dependency_on_a_manual_task_is_found_when_model_issues_share_or_lack_plan_lines(lines):
    def answer(job):
        theory = job.brief.theory

        def propose(key, title, places):
            ids = tuple(theory[place].id for place in places)
            body = "Do it.\n\n- It works."
            return ProposedIssue(key, "WAZAA", title, body, (), (), theory[0].words, ids)

        issues = (
            propose("N1", "Add an option", (0,)),
            propose("N2", "Write the notes", lines),
            propose("N3", "Upgrade", (2,)),
        )
        left_out = (LeftOut(theory[1].id, "A release", Verdict.PERSON),)
        return (), Finished((), DraftAuthorKind.CREW, proposal=Proposal(issues, left_out))

    world = SplitHarness(SimulationSettings(crew=answer))
    plan = "- [ ] T01 Add an option\n- [ ] T02 Release it\n- [ ] T03 Upgrade (after T02)"
    world.rewrite("anna", HERE, plan)

    assert "N3 is not ticked: it comes after `T02 Release it`" in world.tell("/ecos split")


@pytest.mark.parametrize("cell", ["T2", "Toutes"])
def test_second_split_proposes_a_dependency_added_between_already_filed_rows(cell):
    world = start_with_split_proposal(PLAN.replace("| T2 | À", "| T1 | À"))
    world.tell("/ecos approve")
    world.rewrite("anna", HERE, PLAN.replace("| T2 | À", f"| {cell} | À"))

    rows = comment.parse_dependencies(world.tell("/ecos split"))

    assert [row.items for row in rows] == [("FLUENCE#21", "WAZAA#33")]


def test_test_and_implementation_steps_of_a_task_become_one_issue():
    steps = "- [ ] **Step 1: Write the failing test**\n- [ ] **Step 2: Implement**\n"
    world = start_with_split_proposal(f"### Task 1: Store\n{steps}### Task 2: Expire\n{steps}")

    assert read_needs(world) == {"Task 1: Store": [], "Task 2: Expire": ["Task 1: Store"]}
