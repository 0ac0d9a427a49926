"""Finds and loads all features and kinds. The core itself names none of them."""

import re
from functools import cache
from importlib import import_module
from pathlib import Path

from bot.orchestrator.feature import Feature, register_feature_rows

FIRST_FEATURES = (
    "plans.links",
    "upkeep.adoption",
    "upkeep.mute",
    "plans.rollup",
    "plans.labels",
    "pulls.checks",
    "oversight.review",
    "oversight.review.verdict_check",
    "plans.drafts",
    "agents.split",
    "plans.plan_lines",
    "agents.plan_files",
    "plans.native",
    "upkeep.undo",
    "upkeep.config_files",
    "agents.claims",
    "agents.approvals",
    "agents.sessions",
    "oversight.awareness",
    "plans.suggestions",
    "upkeep.imports",
    "plans.tracking",
    "pulls.branches",
    "pulls.ci",
    "agents.repairs",
    "agents.claims.comment_receipts",
    "agents.runs",
    "agents.runs.removals",
    "agents.runs.comment",
    "upkeep.folding",
    "upkeep.polling",
    "oversight.preflight",
    "upkeep.readers",
    "upkeep.plan_finder",
    "upkeep.standing_back",
    "pulls.merging",
    "agents.runs.drops",
    "agents.runs.steering",
    "agents.runs.consent",
    "agents.runs.workflows",
    "oversight.review.plan_comment",
    "agents.runs.head_tests",
    "agents.recurring_changes",
    "agents.reverts",
)
"""The features whose rules run first, in this order, which the decisions in existing logs show.

The others follow in the order of their names. List a feature only if its rules must run earlier than that.
"""
DECLARING_PACKAGES = ("record", "state", "github", "orchestrator", "features")
_DECLARATION = re.compile(rb"\n(?:@kind\(|@\w+\.register\b|FEATURE = )")


def find_declaring_modules(package: str) -> list[str]:
    """Return the modules below ``bot.<package>`` that declare a feature or a kind, or register a function for a kind.

    Imports are lazy, so nothing else loads them before the log is read. Importing all modules instead would double
    the time that ecos takes to start.
    """
    root = Path(__file__).parents[2]
    return sorted(
        ".".join(file.relative_to(root).with_suffix("").parts)
        for file in (root / "bot" / package).rglob("*.py")
        if _DECLARATION.search(file.read_bytes())
    )


@cache
def load_features() -> tuple[Feature, ...]:
    """Import all kinds and features, and return the features in the order in which their rules run."""
    modules = {name: import_module(name) for package in DECLARING_PACKAGES for name in find_declaring_modules(package)}
    features: dict[str, Feature] = {
        name.removeprefix("bot.features.").removesuffix(".feature"): module.FEATURE
        for name, module in modules.items()
        if hasattr(module, "FEATURE")
    }
    others = sorted(features.keys() - FIRST_FEATURES)
    return tuple(features[name] for name in (*FIRST_FEATURES, *others))


@cache
def register_features() -> None:
    """Fill the registries with the rows of all features. Further calls do nothing.

    A program must call this before it reads a log, a state or a command.
    """
    register_feature_rows(load_features())
