"""A step for a person keeps its mark in a proposal, has its place in the order, and is filed with its label."""

from copy import replace

import pytest

from bot.basics.vocabulary import FactId
from bot.crews.port import Finished
from bot.crews.split_draft import (
    MAX_PROPOSED_ISSUES,
    LeftOut,
    LeftOutKind,
    ProposedIssue,
    Revision,
    SplitDraft,
    apply_revision,
)
from bot.features.agents.split_drafts import comment
from bot.lab.sandbox import acts
from bot.record.draft import DraftAuthorKind
from bot.record.policy import AgentRules
from bot.work.status import build_work_for_readers
from tests.features.agents.split.shapes_of_plans_harness import read_issues, read_needs
from tests.features.agents.split.split_harness import (
    HERE,
    POLICY,
    WAZAA,
    SplitHarness,
    start_with_crew_answer,
    start_with_split_proposal,
)
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

PHASES = "## Phase 1\n- [ ] Add half\n## Phase 2\n- [ ] {}\n## Phase 3\n- [ ] Show it"
PLAN = PHASES.format("Release (manual)")
PROSE = "First add a function for halves. Then publish version two. After that, show it on the page."


def list_manual_titles(world):
    return [issue.title for issue in read_issues(world) if issue.is_manual]


def list_labels(world, issue):
    return world.list_labels(world.format_issue_name(issue.at))


def propose(key, title, *lines, quote=""):
    line_ids = tuple(map(FactId, lines))
    return ProposedIssue(key, "WAZAA", title, "Do it.\n\n- It works.", (), (), quote or title, line_ids)


ADD = propose("N1", "Add half", "T1")
SHOW = propose("N2", "Show it", "T3")


def answer_with(issues, *left_out):
    return Finished((), DraftAuthorKind.CREW, proposal=SplitDraft(tuple(issues), left_out))


def test_approval_files_the_step_with_its_own_label_and_what_follows_waits():
    world = start_with_split_proposal(PLAN, replace(POLICY, agent_rules=AgentRules(label="go")))
    assert "N2 is a manual task" in world.proposal().body

    world.tell("/ecos approve")

    _, release, show = world.filed()
    labels = [{*list_labels(world, issue)} - {"blocked"} for issue in world.filed()]
    assert labels == [{"go"}, {"manual-step"}, {"go"}]
    assert "Close it once it is done" in release.body
    work = build_work_for_readers(world.state, None)
    assert [blocker.item for blocker in work.find_blockers(show.at)] == [release.at]

    world.tell("/ecos undo split")
    assert [issue.open for issue in world.filed()] == [False] * 3


def test_each_form_of_the_mark_gives_a_ticked_manual_step():
    world = start_with_split_proposal(
        "## Tasks\n| ID | Task | Owner | Needs |\n|---|---|---|---|\n"
        "| A1 | Rewrite the manual | agent | |\n| A2 | Open an account | human | |\n"
        "| A3 | Publier (à la main) | | |\n| A4 | Announce it | | A3 |\n"
        "## Phase 2\n- [ ] Sign\n  - Owner: human\n- [ ] Paint\n  - Look at it (manual)\n"
        "- [ ] Hire (owner: human resources)\n## Phase 3 (manual)\n- [ ] Tag\n"
    )

    assert len(read_issues(world)) == 8
    assert [issue.key for issue in read_issues(world) if issue.is_manual] == ["N2", "N3", "N5", "N8"]


def test_manual_step_parts_the_steps_of_a_task_that_would_be_one_issue():
    world = start_with_split_proposal(
        "### Task 1: Store\n- [ ] Step 1: Write the test\n- [ ] Step 2: Implement\n"
        "- [ ] Step 3: Get a key (manual)\n- [ ] Step 4: Test with the key\n"
    )

    assert [(issue.lines, issue.needs, issue.is_manual) for issue in read_issues(world)] == [
        (("2", "3"), (), False),
        (("4",), ("N1",), True),
        (("5",), ("N2",), False),
    ]


@pytest.mark.parametrize(
    ("edit", "labels"),
    [
        (("N2 `Release (manual)`", "N2 `Ship it`"), [0, 1, 0]),
        (("manual: yes", "manual: no"), [0, 0, 0]),
        pytest.param(("lines: 2\n", "lines: 2\nManuel : oui\n"), [1, 1, 0], marks=pytest.mark.long),
        pytest.param(("N3 `Show it`", "N3 `Show it (manual)`"), [0, 1, 1], marks=pytest.mark.long),
    ],
)
def test_edit_of_the_proposal_keeps_sets_or_removes_the_mark(edit, labels):
    world = start_with_split_proposal(PLAN)

    world.change(edit)
    world.tell("/ecos approve")

    assert ["manual-step" in list_labels(world, issue) for issue in world.filed()] == labels


@pytest.mark.guard
def test_approval_is_refused_if_the_field_manual_is_neither_yes_nor_no():
    world = start_with_split_proposal(PLAN)

    world.change(("manual: yes", "manual: anna"))

    assert "takes `yes` or `no`" in world.tell("/ecos approve")
    assert world.filed() == []


def test_french_proposal_marks_and_files_the_step_in_french():
    world = SplitHarness()
    world.act(acts.WriteFile("anna", WAZAA, ".github/ecos.yml", "language: fr"))
    world.run_until_idle().edit_body("anna", HERE, "- [ ] Publier la version (manuel)")

    assert "manuel: oui" in world.tell("/ecos split")
    world.tell("/ecos approve")

    (step,) = world.filed()
    assert "manual-step" in list_labels(world, step)
    assert "Cette tâche est manuelle" in step.body


@pytest.mark.parametrize(
    ("line", "answer"),
    [
        ("Release", answer_with((ADD, SHOW), LeftOut("T2", "A release", LeftOutKind.PERSON))),
        ("Release", answer_with((ADD, SHOW, replace(propose("N3", "Release", "T2"), body="", is_manual=True)))),
        ("Release (manual)", answer_with((ADD, SHOW), LeftOut("T2", "No work", LeftOutKind.OTHER))),
        ("Release (manual)", answer_with((ADD, SHOW))),
        ("Release (manual)", answer_with((ADD, SHOW, propose("N3", "Ship", "T2", quote="Release (manual)")))),
        ("Release (manual)", answer_with((propose("N1", "Add half", "T1", "T2"), SHOW))),
    ],
    ids=["verdict", "issue", "no-work", "forgotten", "for-an-agent", "merged"],
)
def test_step_in_a_models_proposal_is_manual_and_ordered_as_in_the_plan(line, answer):
    world = start_with_crew_answer(answer, PHASES.format(line))

    assert [(issue.key, issue.needs, issue.is_manual) for issue in read_issues(world)] == [
        ("N1", (), False),
        ("N3", ("N1",), True),
        ("N2", ("N3",), False),
    ]
    assert "Left out" not in world.proposal().body


def test_marked_line_that_the_model_calls_postponed_gets_no_issue():
    answer = answer_with((ADD, SHOW), LeftOut("T2", "Not this year", LeftOutKind.POSTPONED))

    assert list_manual_titles(start_with_crew_answer(answer, PLAN)) == []


def test_step_from_prose_is_placed_where_the_plan_mentions_it():
    issues = (
        propose("N1", "Add half", quote="add a function for halves"),
        propose("N2", "Show it", quote="show it on the page"),
    )
    release = LeftOut("publish version two", "A release", LeftOutKind.PERSON)
    unquoted = LeftOut("Words that the plan lacks", "Buy a server.", LeftOutKind.PERSON)

    world = start_with_crew_answer(answer_with(issues, release, unquoted), PROSE)

    assert list_manual_titles(world) == ["publish version two", "Buy a server"]
    assert read_needs(world) == {
        "Add half": [],
        "publish version two": ["Add half"],
        "Show it": ["publish version two"],
        "Buy a server": [],
    }


def test_step_is_proposed_although_an_issue_outside_the_plan_has_its_title():
    release = LeftOut("publish version two", "A release", LeftOutKind.PERSON)
    world = SplitHarness(SimulationSettings(crew=lambda job: ((), answer_with((), release))))
    world.create_issue("anna", "WAZAA", "Publish version two", "")
    world.edit_body("anna", HERE, PROSE)

    world.tell("/ecos split")
    assert list_manual_titles(world) == ["publish version two"]

    world.tell("/ecos approve")
    assert comment.parse_split_draft(world.tell("/ecos split")).issues == (), "the plan has it now"


def test_proposal_that_a_step_takes_beyond_the_limit_is_refused():
    parts = [f"Build part {number}" for number in range(1, MAX_PROPOSED_ISSUES)]
    issues = [propose(f"N{number}", title, f"T{number}") for number, title in enumerate(parts, 1)]
    issues.append(propose("N50", "Show it", "T51"))
    plan = PLAN.replace("Add half", "\n- [ ] ".join(parts))

    world = start_with_crew_answer(answer_with(issues), plan)

    assert "the plan needs 51 issues" in world.list_reply_texts(HERE)[-1]


def test_wish_that_rewrites_a_step_keeps_it_manual_and_adds_no_second_one():
    def answer(job):
        if job.brief.wish is None:
            return (), answer_with((ADD, SHOW), LeftOut("T2", "A release", LeftOutKind.PERSON))
        reworded = replace(propose("N3", "Ship", "T2", quote="Release"), needs=("N1",))
        revised = apply_revision(job.brief.wish.earlier, Revision((reworded,)))
        return (), Finished((), DraftAuthorKind.CREW, proposal=revised)

    world = SplitHarness(SimulationSettings(crew=answer))
    world.edit_body("anna", HERE, PHASES.format("Release"))
    world.tell("/ecos split")

    world.tell("/ecos split call the release Ship")

    issues = comment.parse_split_draft(world.proposal().body).issues
    assert [(issue.title, issue.is_manual) for issue in issues] == [
        ("Add half", False),
        ("Ship", True),
        ("Show it", False),
    ]


def test_wish_leaves_a_step_to_the_agents_if_the_person_has_removed_its_mark():
    def answer(job):
        if job.brief.wish is None:
            return (), answer_with((ADD, SHOW), LeftOut("T2", "A release", LeftOutKind.PERSON))
        reworded = propose("N3", "Ship", "T2", quote="Release (manual)")
        revised = apply_revision(job.brief.wish.earlier, Revision((reworded,)))
        return (), Finished((), DraftAuthorKind.CREW, proposal=revised)

    world = SplitHarness(SimulationSettings(crew=answer))
    world.edit_body("anna", HERE, PHASES.format("Release (manual)"))
    world.tell("/ecos split")
    world.change(("manual: yes", "manual: no"))

    world.tell("/ecos split call the release Ship")

    issues = comment.parse_split_draft(world.proposal().body).issues
    assert [issue.is_manual for issue in issues] == [False, False, False]
