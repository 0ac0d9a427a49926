"""On random plans, each view lists every open task, goal and gap, and none looks finished beside one."""

import random
from dataclasses import dataclass

import pytest

from bot.basics.vocabulary import HOUR
from bot.cli.plans.status import _list_open_tasks
from bot.cli.scan import screen
from bot.cli.scan.report import PlanReport
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness
from tests.features.plans.drafts.model_harness import ScriptedModel
from tests.features.plans.drafts.sections import strip_markup
from tests.features.plans.drafts.unlinked_work_harness import PLAN, open_pull, say
from tests.replica.harness import parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

PAGE = "/masters/gerivdb/WAZAA/29"
FORMS = {"gap": "{}", "task": "## Tasks\n- [ ] {}", "goal": "## Remaining work\n- {}"}
WORDS = ("Paint the door", "Water every plant", "Order fresh flour", "Sweep our yard", "Tune a piano", "Feed both cats")


@dataclass(frozen=True)
class Wish:
    """Something that the description of ``plan`` asks for, written in one of ``FORMS``."""

    plan: str
    form: str
    words: str


def approve_plan(harness, plan, wishes):
    """Write ``wishes`` into ``plan``, give it some finished work, and approve a draft that finds none for them."""
    own_wishes = sorted((wish for wish in wishes if wish.plan == plan), key=lambda wish: wish.form)
    harness.edit_body("anna", plan, "\n\n".join(FORMS[wish.form].format(wish.words) for wish in own_wishes))
    open_pull(harness, "anna", "WAZAA", "Begin" if plan == PLAN else "Begin inside", f"Part of {plan}", merged=True)
    harness.course.crew.matches[:] = [{"theory": wish.words, "work": [], "missing": "all"} for wish in own_wishes]
    say(harness, "/ecos docs --link-theory", plan)
    assert "Approved" in say(harness, "/ecos approve", plan)


def close(harness, issue):
    ref = parse_issue_name(issue)
    harness.act(acts.CloseIssue("anna", ref.repo, ref.number))


def settle(harness, wish, dice):
    """Settle ``wish`` in one of the ways that tasks, goals and gaps have in common."""
    way = dice.choice(("strike", "delete", "link"))
    if way == "link":
        issue = harness.create_issue("anna", "WAZAA", f"Chore {WORDS.index(wish.words)}")
        relation = dice.choice(("implemented-by", "contains"))
        say(harness, f"> {wish.words}\n\n/ecos link {issue} as {relation}", wish.plan)
        close(harness, issue)
        return
    old, new = (wish.words, f"~~{wish.words}~~") if way == "strike" else (FORMS[wish.form].format(wish.words), "")
    harness.edit_body("anna", wish.plan, harness.get_body(wish.plan).replace(old, new, 1))


def read_views(harness):
    """Return what each view says of ``PLAN``, and whether each one that has a bar looks finished."""
    harness.run_until_idle().wait(HOUR).run_until_idle()
    plan = harness.get_item_id(PLAN)
    audience = Audience(harness.state, harness.history.get_text, "", now=harness.now)
    report = PlanReport(audience, harness.state.repositories).build_roll_up(plan)
    visitor = Visitor(harness)
    roll_up = strip_markup(harness.list_roll_up_texts(PLAN)[-1])
    pipe = "\n".join(line.plain for line in screen._render_roll_up(report, "", None))
    page = visitor.json(PAGE)
    texts = {
        "roll-up": roll_up.partition("Done: ")[0],
        "pipe": pipe.partition("\nDone")[0],
        "status --json": str([*_list_open_tasks(plan, audience)]),
        "plan": str(visitor.json("/review/gerivdb/WAZAA/29")["lines_without_issue"]),
        "page": str(page["tree"]),
    }
    looks_finished = {
        "roll-up's bar": "░" not in roll_up.splitlines()[0],
        "roll-up": "can be closed" in roll_up,
        "pipe's bar": "░" not in pipe,
        "pipe": "can be closed" in pipe,
        "page's bar": visitor.html(PAGE).partition("<progress value=")[2].startswith('"100"'),
        "page": page["summary"]["can_be_closed"],
    }
    return texts, looks_finished


@pytest.mark.parametrize("seed", range(6))
def test_views_list_what_is_open_and_look_finished_only_once_all_of_it_is_settled(seed):
    dice = random.Random(seed)
    harness = AgentHarness(course=SimulationSettings(crew=ScriptedModel([])))
    inner_plan = harness.create_issue("anna", "WAZAA", "The inner plan")
    say(harness, f"/ecos part of {PLAN}", inner_plan)
    plans = (PLAN, inner_plan, *dice.choices((PLAN, inner_plan), k=2))
    wishes = [
        Wish(plan, dice.choice([*FORMS]), words) for plan, words in zip(plans, dice.sample(WORDS, 4), strict=True)
    ]
    say(harness, "/ecos track", inner_plan)
    for plan in (inner_plan, PLAN):
        approve_plan(harness, plan, wishes)
    dice.shuffle(wishes)

    while wishes:
        texts, looks_finished = read_views(harness)
        assert [(view, wish) for view, text in texts.items() for wish in wishes if wish.words not in text] == []
        assert not any(looks_finished.values()), looks_finished
        settled = wishes.pop()
        settle(harness, settled, dice)
        if settled.plan == inner_plan and all(wish.plan == PLAN for wish in wishes):
            close(harness, inner_plan)

    assert all(read_views(harness)[1].values())
