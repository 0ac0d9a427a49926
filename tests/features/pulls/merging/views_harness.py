"""Reads what the views of a merge say, as a person would see it."""

from bot.cli.client.ledger import LedgerView
from bot.features.oversight.review.plan_command import PlanShown
from bot.features.pulls.merging.request.arguments import JudgeChecks
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.orchestrator.say.replies import render_reply
from bot.record.plain import from_plain


def build_audience(desk):
    return LedgerView(desk.history, desk.state).build_audience()


def read_plan(desk, item):
    """Return the opening of ``ecos plan``."""
    shown = PlanShown(desk.get_item_id(item), from_plain(MergePrediction, desk.ask(JudgeChecks((), item)).prediction))
    return render_reply((shown,), build_audience(desk))


def read_reply(desk, command):
    desk.comment_and_settle("anna", desk.plan, command)
    desk.settle()
    return desk.list_reply_texts(desk.plan)[-1]
