"""The list of all features. The core names none of them."""

from bot.features.adoption import ADOPTION
from bot.features.awareness import AWARENESS
from bot.features.branches import MERGES
from bot.features.checks import CHECKS
from bot.features.claims import CLAIMING
from bot.features.config_files import CONFIG_FILES
from bot.features.drafts import DRAFTS
from bot.features.folding import FOLDING
from bot.features.imports import IMPORTS
from bot.features.labels import LABELS
from bot.features.links import LINKS
from bot.features.mute import MUTE
from bot.features.native import NATIVE
from bot.features.plans import PLANS
from bot.features.rollup import ROLLUP
from bot.features.sessions import SHARING
from bot.features.suggestions import SUGGESTIONS
from bot.features.undo import UNDO
from bot.orchestrator.feature import Feature

FEATURES: tuple[Feature, ...] = (
    LINKS,
    ADOPTION,
    MUTE,
    ROLLUP,
    LABELS,
    CHECKS,
    DRAFTS,
    NATIVE,
    UNDO,
    CONFIG_FILES,
    CLAIMING,
    SHARING,
    AWARENESS,
    SUGGESTIONS,
    IMPORTS,
    PLANS,
    MERGES,
    FOLDING,
)
