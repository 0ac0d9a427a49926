"""What runs add to the tables of the core."""

from bot.features.claims.runs import commands, facts, rules, texts
from bot.features.claims.runs.watcher import RunWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.attempts import ACCOUNTS, AGENT_RUNS

RUNNING = Feature(
    rows=(commands.ROW,),
    meanings=(commands.MEANING,),
    folds=facts.FOLDS,
    tables=(AGENT_RUNS, ACCOUNTS),
    wordings=(texts.WORDING,),
    sentences=texts.SENTENCES,
    rules=(rules.called,),
    needs=(rules.NEEDS,),
    works=(RunWatcher,),
)
