"""The whole text of a file reaches the planner and the agents, although its master issue has only an outline."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import Visibility
from bot.crews.port import Finished
from bot.crews.split_draft import Passage, SplitDraft
from bot.features.agents.plan_files.arguments import FileConfirmed, FileNamed
from bot.features.agents.plan_files.defusing import defuse_markdown
from bot.features.agents.plan_files.master_issue import PlanFile
from bot.features.agents.plan_files.open_work import require_work
from bot.features.agents.plan_files.plan_text import build_plan_text
from bot.features.agents.split_drafts.passages.tables import STORED_FILES
from bot.github.writes.marker import hash_text
from bot.lab.sandbox import acts
from bot.record.draft import DraftAuthorKind
from bot.record.payload import TextsErased
from bot.runner.prompts.task import AttemptSituation, render_prompt
from bot.runner_api.agent_tools import MAX_CONTEXT_SIZE, Claim, Context
from bot.runner_api.runs import MAX_CONTEXT_CHARS
from tests.features.agents.claims.harness import AGENTS, AgentHarness, build_grant
from tests.features.agents.split.split_harness import FIRST, WAZAA, SplitHarness, long
from tests.replica.harness import build_test_policy
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

CODE = "".join(f"RATE_{number} = {'1' * 200}\n" for number in range(400))
TASK = f"## Measure\n\nUse Vec<Rate> in meter/__init__.py, as in #2.\n\n```python\n{CODE}```"
FILE = f"---\nowner: @anna\n---\n# Speed\n\nSee how fast agents are.\n\n{TASK}\n\n## Colours\n\nAll is blue."
PLAN, ISSUE = "WAZAA#32", "FLUENCE#21"
MEASURE = replace(FIRST, lines=(), passages=(Passage(8, 413),))


class World(AgentHarness, SplitHarness):
    """A bot that has proposed ``MEASURE`` for a local file."""

    def __init__(self, text=FILE):
        policy = build_test_policy(trust=[["gerivdb/WAZAA", "gerivdb/FLUENCE"]])
        super().__init__(replace(policy, agents=AGENTS), course=SimulationSettings(crew=self.plan))
        self.split(text)

    def plan(self, job):
        self.planned_text = job.brief.text
        return (), Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((MEASURE,), ()))

    def split(self, text):
        local = build_plan_text("speed.md", text)
        file = FileNamed("speed.md", local=local, repository="WAZAA", agent="any")
        preview = self.call("terminal", file)
        assert preview.is_changed
        self.call("terminal", FileConfirmed(file, preview))
        return self.tell("/ecos split", where=PLAN)

    def approve(self):
        return self.tell("/ecos approve", where=PLAN)

    def read_prompt(self, size=MAX_CONTEXT_CHARS):
        """Return the prompt of the runner's agent for ``ISSUE``, without the marks of quotation."""
        grant = replace(build_grant("ada"), only=self.get_item_id(ISSUE))
        context = self.run(self.request(grant, Context(ISSUE, size)))
        return re.sub(r"(?m)^> ?", "", render_prompt(AttemptSituation(ISSUE, "main"), context))


def test_agent_gets_a_huge_passage_whole_and_the_rest_only_while_its_readers_may_see_the_plan():
    world = World()
    assert world.planned_text == FILE
    world.approve()
    master, issue = world.filed()
    assert "RATE_0" not in master.body
    assert "The rest is too long" in issue.body
    assert world.call("ada", Claim(ISSUE))["ok"]

    assert TASK in world.read_prompt()
    assert f"--size {MAX_CONTEXT_SIZE}` has all of it" in world.read_prompt()
    assert FILE in world.read_prompt(MAX_CONTEXT_SIZE)

    world.act(acts.ChangeVisibility("anna", WAZAA, Visibility.PRIVATE))
    world.settle()
    assert "RATE_399" not in world.read_prompt(MAX_CONTEXT_SIZE)


@long
@pytest.mark.parametrize("text", [FILE, FILE.replace(CODE, "")], ids=["outline", "copy"])
def test_planner_gets_the_file_unescaped_with_the_edits_of_its_issue(text):
    world = World(text)
    edit = "## Measure", "## Count\nOnly calls."
    world.edit_body("anna", PLAN, world.filed()[0].body.replace(*edit).replace("\n", "\r\n"))

    world.tell("/ecos split", where=PLAN)

    assert world.planned_text == text.replace(*edit)


@long
def test_erased_file_stops_the_approval_until_it_is_split_again():
    world = World()
    text = STORED_FILES.of(world.state)[world.get_item_id(PLAN)].text
    world.propose(TextsErased((text,), "the operator"), "erasure")

    assert "has only the outline" in world.approve()

    world.split(FILE)
    assert "N1 is filed" in world.approve()


@long
def test_file_is_erased_with_its_master_issue():
    world = World()
    text = STORED_FILES.of(world.state)[world.get_item_id(PLAN)].text

    world.act_and_settle(acts.DeleteIssue, "anna", PLAN)

    assert world.log_calls.ports.history.get_text(text) is None


@long
def test_changed_file_names_the_open_issue_only_if_its_passage_differs():
    world = World()
    world.approve()

    assert "has changed" not in world.split(FILE.replace("blue", "red"))
    assert "has changed, first at `LIMIT" in world.split(FILE.replace("RATE_7 ", "LIMIT "))


def test_file_with_all_its_work_in_tags_is_a_plan():
    plan = build_plan_text("a.md", "# Speed\n\n<task>\n<name>Add a meter</name>\n</task>")
    state = AgentHarness().state

    assert require_work(PlanFile(plan, "a.md", min(state.repositories), None, None), state, has_planner=False) == 1


@long
def test_unchanged_file_is_accepted_whose_closed_issue_an_earlier_release_wrote():
    world = World()
    plan = build_plan_text("speed.md", FILE)
    body = world.filed()[0].body.replace(plan.version, hash_text(defuse_markdown(FILE)))
    world.edit_body("anna", PLAN, body)
    world.act_and_settle(acts.CloseIssue, "anna", PLAN)

    assert not world.call("terminal", FileNamed("speed.md", local=plan, repository="WAZAA")).is_changed
