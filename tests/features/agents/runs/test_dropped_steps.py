"""Work that is freed from a dropped step for a person still builds on the work before that step."""

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from bot.work.manual_steps import MANUAL_STEP_LABEL
from bot.work.status import WorkModel
from bot.work.unlinking import list_unlink_commands
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("is_step", [True, False])
def test_advice_links_the_work_before_a_dropped_step_before_it_unlinks_the_step(is_step):
    crew = JointHarness()
    release = crew.add(API, crew.issue)
    if is_step:
        crew.act_and_settle(acts.AddLabel, "anna", release, MANUAL_STEP_LABEL)
    waiting = crew.add(WEB, release)
    crew.act(acts.CloseIssue("anna", RepoName("gerivdb", API), crew.get_item_id(release).number, completed=False))
    crew.settle()
    work = WorkModel(crew.state, lambda _: True, crew.now)

    commands = list_unlink_commands([crew.get_item_id(waiting)], work, lambda item: item.number)

    library, step, program = (crew.get_item_id(name).number for name in (crew.issue, release, waiting))
    link = f"ecos link '{program}' depends-on '{library}'"
    assert commands == [*[link] * is_step, f"ecos unlink '{program}' depends-on '{step}'"]
