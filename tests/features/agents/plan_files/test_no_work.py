"""A plan with no work, or with too much, leaves no open master issue."""

import pytest

from bot.basics.vocabulary import RepoName
from bot.crews.port import Finished
from bot.crews.split.planner_task import describe_plan
from bot.crews.split_draft import MAX_PROPOSED_ISSUES, LeftOut, LeftOutKind, SplitDraft
from bot.dashboard.starting.typed_plan import TYPED_PLAN_ROUTE
from bot.lab.sandbox import acts
from bot.record.draft import DraftAuthorKind
from tests.choice import mark_long_except
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.claims.harness import AgentHarness
from tests.features.agents.plan_files.harness import open_shop
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

SENTENCE = "add dark mode to Vault"


@pytest.mark.anyio
async def test_plan_with_no_work_or_too_much_opens_no_master_issue(tmp_path, capfd):
    many = "".join(f"- [ ] Port module m{number}\n" for number in range(MAX_PROPOSED_ISSUES + 1))
    refusals = {
        "# Cards\n\n- [x] Store cards\n- [x] Show them\n": "no open work",
        "---\ntodos:\n  - content: Store cards\n    status: completed\n---\nCards.": "no open work",
        "# Patch\n\n## Notes\n\nThe cache was too small.\n": "no tasks, goal or criteria",
        "---\ntodos:\n\xa0 - content: Store\n\xa0 \xa0 status: completed\n---\nCards.": "no open work",
        "\n": "it is empty",
        many: f"{MAX_PROPOSED_ISSUES + 1} issues",
    }
    file = tmp_path / "plan.md"
    async with open_shop(tmp_path, capfd) as bench:
        for text, words in refusals.items():
            file.write_text(text, "utf-8")
            code, said = await bench.split(str(file), "--repository", "api", "--yes")
            assert (code, words in said) == (1, True), said
        assert not bench.store.issues


@pytest.mark.long
@pytest.mark.anyio
async def test_plan_in_any_language_is_one_issue(tmp_path, capfd):
    file = tmp_path / "plan.md"
    file.write_text("# Multas\n\n**Tarefas:**\n1. Cobrar um euro por dia de atraso.\n", "utf-8")
    async with open_shop(tmp_path, capfd) as bench:
        code, said = await bench.split(str(file), "--repository", "api", "--yes")

    assert (code, "ecos approve" in said) == (0, True), said


def split_with_kind(kind, file="theme.css"):
    """Split a sentence for which the planner proposes no issue. Return the harness and the master issue."""
    left_out = (LeftOut("dark mode", "See the theme.", kind, (f"Vault:{file}",)),) if kind else ()
    finished = Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((), left_out))

    def crew(job):
        assert "gerivdb/Vault" in describe_plan(job.brief, "")["plan"].values()
        return (), finished

    harness = AgentHarness(course=SimulationSettings(crew=crew))
    harness.act(acts.WriteFile("anna", RepoName("gerivdb", "Vault"), "theme.css", "dark"))
    anna = Visitor(harness, "anna")
    form = parse_form_fields(anna.post(TYPED_PLAN_ROUTE, text=SENTENCE).text, TYPED_PLAN_ROUTE)
    anna.post(TYPED_PLAN_ROUTE, text=SENTENCE, **form)
    harness.settle()
    (master,) = (issue for issue in harness.world.store.issues.values() if issue.title == SENTENCE)
    return harness, master


@pytest.mark.parametrize("kind", mark_long_except([*LeftOutKind, None], LeftOutKind.DONE))
def test_master_issue_is_closed_only_if_the_planner_finds_all_done(kind):
    harness, master = split_with_kind(kind)

    replies = "".join(harness.list_reply_texts(f"Vault#{master.at.number}"))
    assert master.open is (kind is not LeftOutKind.DONE)
    assert ("it closes this master issue" in replies) is not master.open


def test_master_issue_stays_open_if_the_file_that_does_the_work_is_invented():
    _, master = split_with_kind(LeftOutKind.DONE, "night.css")

    assert master.open


def test_issue_that_a_person_opened_stays_open_without_work():
    harness, master = split_with_kind(LeftOutKind.DONE)
    harness.act(acts.OpenIssue("anna", RepoName("gerivdb", "Vault"), "Mine", master.body))
    name = f"Vault#{master.at.number + 1}"
    harness.comment("anna", name, "/ecos split")
    harness.settle()

    assert "proposes no issue" in "".join(harness.list_reply_texts(name))
    assert harness.world.store.issues[harness.get_item_id(name)].open


def test_preview_and_limit_count_a_manual_step_as_an_issue_of_its_own():
    anna = Visitor(AgentHarness(), "anna")
    phase = "## Phase {0}\n\n- [ ] Vault: Store card {0}\n- [ ] Sign contract {0} (manual)\n\n"
    many = "".join(map(phase.format, range(1, MAX_PROPOSED_ISSUES // 2 + 2)))

    assert "more issues than one" in anna.post(TYPED_PLAN_ROUTE, text=f"# Cards in Vault\n\n{many}").text
    assert "becomes one issue" in anna.post(TYPED_PLAN_ROUTE, text=SENTENCE).text
