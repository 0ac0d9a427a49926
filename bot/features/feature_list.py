"""Lists all features. The core itself names none of them."""

import re
from functools import cache
from importlib import import_module
from pathlib import Path

from bot.features.agents.approvals.feature import APPROVING
from bot.features.agents.claims.comment_receipts import RECEIPTS
from bot.features.agents.claims.feature import CLAIMING
from bot.features.agents.orders.feature import ORDERING
from bot.features.agents.plan_files.feature import PLAN_FILES
from bot.features.agents.repairs.feature import REPAIRING
from bot.features.agents.reverts.feature import REVERTING
from bot.features.agents.runs.comment.feature import RUN_COMMENT_FEATURE
from bot.features.agents.runs.consent.feature import CONSENT
from bot.features.agents.runs.drops.feature import DROPPING
from bot.features.agents.runs.feature import AGENT_RUNS_FEATURE
from bot.features.agents.runs.head_tests.feature import HEAD_TESTS
from bot.features.agents.runs.removals.feature import REMOVALS
from bot.features.agents.runs.steering.feature import STEERING
from bot.features.agents.runs.workflows.feature import WORKFLOW_APPROVAL
from bot.features.agents.sessions.feature import SHARING
from bot.features.agents.split.feature import SPLITTING
from bot.features.oversight.awareness.feature import AWARENESS
from bot.features.oversight.preflight.feature import PREFLIGHT
from bot.features.oversight.review.feature import REVIEW
from bot.features.oversight.review.plan_comment.feature import PLAN_COMMENT
from bot.features.oversight.review.verdict_check import VERDICT_CHECKS
from bot.features.plans.drafts.feature import DRAFTS
from bot.features.plans.labels.feature import LABELS
from bot.features.plans.links.feature import LINKS
from bot.features.plans.native.feature import NATIVE
from bot.features.plans.plan_lines.feature import PLAN_LINES
from bot.features.plans.rollup.feature import ROLLUP
from bot.features.plans.suggestions.feature import SUGGESTIONS
from bot.features.plans.tracking.feature import PLANS
from bot.features.pulls.branches.feature import MERGES
from bot.features.pulls.checks.feature import CHECKS
from bot.features.pulls.ci.feature import CI
from bot.features.pulls.merging.feature import MERGING
from bot.features.upkeep.adoption.feature import ADOPTION
from bot.features.upkeep.config_files.feature import CONFIG_FILES
from bot.features.upkeep.folding.feature import FOLDING
from bot.features.upkeep.imports.feature import IMPORTS
from bot.features.upkeep.mute.feature import MUTE
from bot.features.upkeep.plan_finder.feature import PLAN_FINDER
from bot.features.upkeep.polling.feature import POLLING
from bot.features.upkeep.readers.feature import READERS
from bot.features.upkeep.standing_back.feature import STANDING_BACK
from bot.features.upkeep.undo.feature import UNDO
from bot.orchestrator.feature import Feature, register_feature_rows

FEATURES: tuple[Feature, ...] = (
    LINKS,
    ADOPTION,
    MUTE,
    ROLLUP,
    LABELS,
    CHECKS,
    REVIEW,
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
    CONSENT,
    WORKFLOW_APPROVAL,
    PLAN_COMMENT,
    HEAD_TESTS,
    ORDERING,
    REVERTING,
)

PACKAGES_WITH_KINDS = ("record", "state", "github", "orchestrator", "features")
_DECLARATION = re.compile(rb"\n@(?:kind\(|\w+\.register\b)")


def find_modules_with_kinds(package: str) -> list[str]:
    """Return the modules below ``bot.<package>`` that declare a kind, or register a function for one.

    Imports are lazy, so nothing else loads them before the log is read. Searching the sources takes about a fiftieth
    of the time that importing all of them would.
    """
    root = Path(__file__).parents[2]
    return sorted(
        ".".join(file.relative_to(root).with_suffix("").parts)
        for file in (root / "bot" / package).rglob("*.py")
        if _DECLARATION.search(file.read_bytes())
    )


@cache
def register_features() -> None:
    """Load all kinds, and fill the registries with the rows of all features. Further calls do nothing.

    A program must call this before it reads a log, a state or a command.
    """
    for package in PACKAGES_WITH_KINDS:
        for module in find_modules_with_kinds(package):
            import_module(module)
    register_feature_rows(FEATURES)
