"""What this feature adds to the tables of the core. Its rules run after that of branches, which they read."""

from bot.features.ci import rerun, results
from bot.features.ci.descriptions import DESCRIPTIONS
from bot.features.ci.worker import ResultWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.runs import CI_RUNS

CI = Feature(
    folds=results.FOLDS,
    tables=(CI_RUNS,),
    log_descriptions=DESCRIPTIONS,
    write_kinds=(rerun.WRITE,),
    receipt_handlers=(rerun.RECEIPT,),
    rules=(results.record_results, rerun.decide_rerun),
    decision_inputs=(results.NEEDS,),
    workers=(ResultWatcher,),
)
