"""Lists all features. The core itself names none of them."""

from functools import cache

from bot.features.adoption.feature import ADOPTION
from bot.features.approvals.feature import APPROVING
from bot.features.awareness.feature import AWARENESS
from bot.features.branches.feature import MERGES
from bot.features.checks.feature import CHECKS
from bot.features.checks.plan_comment.feature import PLAN_COMMENT
from bot.features.checks.verdict_check import VERDICT_CHECKS
from bot.features.ci.feature import CI
from bot.features.claims.comment_receipts import RECEIPTS
from bot.features.claims.feature import CLAIMING
from bot.features.claims.repairs.feature import REPAIRING
from bot.features.config_files.feature import CONFIG_FILES
from bot.features.drafts.feature import DRAFTS
from bot.features.folding.feature import FOLDING
from bot.features.imports.feature import IMPORTS
from bot.features.labels.feature import LABELS
from bot.features.links.feature import LINKS
from bot.features.merging.feature import MERGING
from bot.features.mute.feature import MUTE
from bot.features.native.feature import NATIVE
from bot.features.plan_files.feature import PLAN_FILES
from bot.features.plan_finder.feature import PLAN_FINDER
from bot.features.plan_lines.feature import PLAN_LINES
from bot.features.plans.feature import PLANS
from bot.features.polling.feature import POLLING
from bot.features.preflight.feature import PREFLIGHT
from bot.features.readers.feature import READERS
from bot.features.rollup.feature import ROLLUP
from bot.features.runs.comment.feature import RUN_COMMENT_FEATURE
from bot.features.runs.drops.feature import DROPPING
from bot.features.runs.feature import AGENT_RUNS_FEATURE
from bot.features.runs.removals.feature import REMOVALS
from bot.features.runs.steering.feature import STEERING
from bot.features.runs.workflows.feature import WORKFLOW_APPROVAL
from bot.features.sessions.feature import SHARING
from bot.features.split.feature import SPLITTING
from bot.features.standing_back.feature import STANDING_BACK
from bot.features.suggestions.feature import SUGGESTIONS
from bot.features.undo.feature import UNDO
from bot.orchestrator.feature import Feature, register_feature_rows

FEATURES: tuple[Feature, ...] = (
    LINKS,
    ADOPTION,
    MUTE,
    ROLLUP,
    LABELS,
    CHECKS,
    VERDICT_CHECKS,
    DRAFTS,
    SPLITTING,
    PLAN_LINES,
    PLAN_FILES,
    NATIVE,
    UNDO,
    CONFIG_FILES,
    CLAIMING,
    APPROVING,
    SHARING,
    AWARENESS,
    SUGGESTIONS,
    IMPORTS,
    PLANS,
    MERGES,
    CI,
    REPAIRING,
    RECEIPTS,
    AGENT_RUNS_FEATURE,
    REMOVALS,
    RUN_COMMENT_FEATURE,
    FOLDING,
    POLLING,
    PREFLIGHT,
    READERS,
    PLAN_FINDER,
    STANDING_BACK,
    MERGING,
    DROPPING,
    STEERING,
    WORKFLOW_APPROVAL,
    PLAN_COMMENT,
)


@cache
def register_features() -> None:
    """Fill the registries with the rows of all features. Further calls do nothing.

    A program must call this before it reads a log, a state or a command.
    """
    register_feature_rows(FEATURES)
