"""Reads what needs the user, and whose turn it is, from the bot of a harness."""

from bot.basics.vocabulary import Language
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.features.oversight.awareness.needs import list_needs
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.plan_stage import describe_plan_stage
from bot.features.oversight.awareness.next_step.wording import describe_step
from bot.orchestrator.say.audience import Audience


def view(harness):
    return Audience(harness.state, harness.history.get_text, "https://github.com", None, harness.now)


def read_needs(harness):
    return list_needs(view(harness), harness.collect_live_facts())


def find_turn(harness, item):
    return TurnFinder(view(harness).work, harness.collect_live_facts()).find_turn(harness.get_item_id(item))


def read_stage(harness, language=Language.ENGLISH):
    finder = StepFinder(view(harness), harness.collect_live_facts())
    return describe_plan_stage(harness.get_item_id(harness.plan), finder, language)


def read_step(harness, item, language=Language.ENGLISH):
    finder = StepFinder(view(harness), harness.collect_live_facts())
    return describe_step(finder.find_step(harness.get_item_id(item)), finder.audience, language)
