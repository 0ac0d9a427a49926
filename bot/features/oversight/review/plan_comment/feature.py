"""Registers the opening of a roll-up."""

from bot.features.oversight.awareness.stage.outlook import PLAN_OUTLOOKS
from bot.features.oversight.review.plan_comment.facts import decide_outlook
from bot.features.oversight.review.plan_comment.opening import render_stored_opening
from bot.features.oversight.review.plan_comment.watcher import OutlookWatcher
from bot.features.plans.rollup.layout import ROLL_UP_OPENINGS
from bot.orchestrator.feature import Extension, Feature

FEATURE = Feature(
    tables=(PLAN_OUTLOOKS,),
    rules=(decide_outlook,),
    workers=(OutlookWatcher,),
    extensions=(Extension(ROLL_UP_OPENINGS, render_stored_opening),),
)
