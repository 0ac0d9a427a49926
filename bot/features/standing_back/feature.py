"""What this feature adds to the tables of the core."""

from bot.features.standing_back import kept_answers
from bot.features.standing_back.facts import FOLDS
from bot.features.standing_back.rules import recognise_take_over, stand_back, take_over
from bot.features.standing_back.texts import SENTENCES, WORDING
from bot.features.standing_back.worker import RivalWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.standing_back import KEPT_ANSWERS, RIVAL, TAKE_OVER

STANDING_BACK = Feature(
    folds=(*FOLDS, kept_answers.FOLD),
    tables=(RIVAL, TAKE_OVER, KEPT_ANSWERS),
    message_renderers=(WORDING,),
    log_descriptions=(*SENTENCES, *kept_answers.SENTENCES),
    rules=(stand_back, recognise_take_over, take_over, kept_answers.give_kept_answer),
    decision_inputs=(kept_answers.NEEDS,),
    workers=(RivalWatcher, kept_answers.KeptAnswerWorker),
)
