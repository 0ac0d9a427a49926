"""Registers the feature that has one of two rival installations stop writing."""

from bot.features.upkeep.standing_back import kept_answers
from bot.features.upkeep.standing_back.rules import decide_stand_back, decide_take_over, recognise_take_over
from bot.features.upkeep.standing_back.worker import RivalWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.standing_back import KEPT_ANSWERS, RIVAL, TAKE_OVER

FEATURE = Feature(
    tables=(RIVAL, TAKE_OVER, KEPT_ANSWERS),
    rules=(decide_stand_back, recognise_take_over, decide_take_over, kept_answers.give_kept_answer),
    decision_inputs=(kept_answers.NEEDS,),
    workers=(RivalWatcher, kept_answers.KeptAnswerWorker),
)
