"""What runs add to the tables of the core."""

from bot.features.claims.runs import commands, facts, joining, joint_facts, requests, rules, texts
from bot.features.claims.runs.watcher import RunWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.attempts import AGENT_RUNS, PROFILE_ACCOUNTS
from bot.state.feature_tables.deliveries import RUNNER_DELIVERIES
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS, JOINT_RUNS
from bot.state.feature_tables.run_requests import RUN_REQUESTS

RUNNING = Feature(
    commands=(commands.ROW,),
    command_handlers=(commands.MEANING,),
    folds=(*facts.FOLDS, *joint_facts.FOLDS, requests.FOLD),
    tables=(
        AGENT_RUNS,
        PROFILE_ACCOUNTS,
        RUN_REQUESTS,
        JOINT_RUNS,
        JOINT_RUN_MEMBERS,
        RUNNER_DELIVERIES,
    ),
    message_renderers=(texts.WORDING,),
    log_descriptions=(*texts.SENTENCES, *requests.SENTENCES, *joint_facts.SENTENCES),
    rules=(rules.called, requests.decide_request, joining.decide_together),
    decision_inputs=(rules.NEEDS, requests.NEEDS),
    workers=(RunWatcher,),
)
