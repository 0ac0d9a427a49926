"""The definition of a feature: tables that the core reads like its own.

Each table has one row for each class that it is about. ``bot/feature_list.py`` lists the features.
"""

from collections.abc import Callable, Iterable, Sequence
from typing import Any

from bot.commands.catalogue import ROWS
from bot.commands.row import CommandSpec
from bot.frozen import dataclass
from bot.orchestrator.act.write_kind import WriteKind
from bot.orchestrator.act.write_table import WRITES
from bot.orchestrator.inputs.adoption import ALLOWED
from bot.orchestrator.inputs.changes import LastRule
from bot.orchestrator.inputs.command_answer import CommandHandler
from bot.orchestrator.inputs.needs import NEEDS, Needs
from bot.orchestrator.rules.command_table import LINK_GUARDS, MEANINGS, LinkGuard
from bot.orchestrator.rules.ruleset import LAST_RULES, RULES, Rule
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import TRACES, LogDescription, Trace
from bot.orchestrator.say.proposal import PREVIEWS, Preview
from bot.orchestrator.say.replies import REASONS, WORDINGS
from bot.orchestrator.say.reversal import REVERSALS, Reversal
from bot.orchestrator.sync.feature_worker import WORKERS, FeatureWorker
from bot.orchestrator.sync.follow_up import FOLLOW_UPS, FollowUp
from bot.orchestrator.why.descriptions import SENTENCES
from bot.record.kind import ALL_KINDS, CLASS_BY_KIND
from bot.state.events import EVENT_SOURCES, EventSource
from bot.state.feature_tables.silence import SILENCE_TABLES
from bot.state.fold.facts import FOLDS, Fold
from bot.state.fold.receipts import RECEIPT_HANDLERS, ReceiptHandler
from bot.state.kept import MAINTAINED_ASPECTS, MaintainedAspect
from bot.state.model import FEATURE_TABLE_NAMES
from bot.state.tables import FEATURE_TABLES, FeatureTable
from bot.vocabulary import Index, InstallationId, Instant, IssueId


@dataclass(frozen=True, slots=True)
class Feature:
    """Each command needs a spec and a handler, each fact a fold and a description, each message a renderer."""

    rows: tuple[CommandSpec[Any], ...] = ()
    """How its commands are written, who may use them, and their help."""
    meanings: tuple[CommandHandler[Any], ...] = ()
    """What its commands do."""
    link_guards: tuple[LinkGuard, ...] = ()
    """Which links the commands of all features may not remove."""
    folds: tuple[Fold[Any], ...] = ()
    """How its facts change the state."""
    tables: tuple[FeatureTable[Any, Any], ...] = ()
    """The tables that it adds to the state."""
    silences: tuple[FeatureTable[IssueId, Instant], ...] = ()
    """Its tables that say until when a thread is muted."""
    allowed: tuple[FeatureTable[InstallationId, Index], ...] = ()
    """Its tables that say in which installations ecos is adopted, and since which entry."""
    wordings: tuple[MessageRenderer[Any], ...] = ()
    """The text of its messages in threads."""
    sentences: tuple[LogDescription[Any], ...] = ()
    """How `ecos why` describes its facts, its inbounds and the ends of its writes."""
    reasons: tuple[Callable[[IssueId, Audience], Iterable[str]], ...] = ()
    """What `/ecos why` says about an item besides its links."""
    traces: tuple[Trace, ...] = ()
    """How `ecos why` finds things that have a name of their own."""
    previews: tuple[Preview, ...] = ()
    """What it would keep on GitHub if ecos were adopted, a line each."""
    reversals: tuple[Reversal, ...] = ()
    """Its acts at an item that `/ecos undo` can revert."""
    writes: tuple[WriteKind[Any], ...] = ()
    """Its writes on GitHub: a row for each of its actions, and for each aspect of items that it keeps up to date."""
    kept: tuple[MaintainedAspect, ...] = ()
    """The aspects of items that it keeps up to date."""
    receipts: tuple[ReceiptHandler[Any], ...] = ()
    """Further effects of finished actions on the state."""
    rules: tuple[Rule, ...] = ()
    """Its rules for inbounds other than commands."""
    needs: tuple[Needs, ...] = ()
    """What these decisions read besides what is gathered for every inbound."""
    works: tuple[type[FeatureWorker], ...] = ()
    """Its coroutines, which run while a replica leads."""
    last_rules: tuple[LastRule, ...] = ()
    """Its rules that return actions after a decision. They run last, with the state before and after. They are skipped
    for a new comment that changes at most the ``updated_at`` of its item."""
    follow_ups: tuple[FollowUp, ...] = ()
    """What to do when the status of an item changes indirectly, through items that no single decision reads."""
    events: tuple[EventSource, ...] = ()
    """The events that it publishes to other programs."""


def register(features: Sequence[Feature]) -> None:
    """Give the core the rows of ``features``, in place of those that it has."""
    ALL_KINDS.fill(CLASS_BY_KIND)
    FEATURE_TABLE_NAMES.fill(table.name for feature in features for table in feature.tables)
    ROWS.fill(row for feature in features for row in feature.rows)
    MEANINGS.fill(row for feature in features for row in feature.meanings)
    LINK_GUARDS.fill(row for feature in features for row in feature.link_guards)
    FOLDS.fill(row for feature in features for row in feature.folds)
    FEATURE_TABLES.fill(row for feature in features for row in feature.tables)
    SILENCE_TABLES.fill(row for feature in features for row in feature.silences)
    ALLOWED.fill(row for feature in features for row in feature.allowed)
    WORDINGS.fill(row for feature in features for row in feature.wordings)
    SENTENCES.fill(row for feature in features for row in feature.sentences)
    REASONS.fill(row for feature in features for row in feature.reasons)
    TRACES.fill(row for feature in features for row in feature.traces)
    PREVIEWS.fill(row for feature in features for row in feature.previews)
    REVERSALS.fill(row for feature in features for row in feature.reversals)
    WRITES.fill(row for feature in features for row in feature.writes)
    MAINTAINED_ASPECTS.fill(row for feature in features for row in feature.kept)
    RECEIPT_HANDLERS.fill(row for feature in features for row in feature.receipts)
    RULES.fill(row for feature in features for row in feature.rules)
    NEEDS.fill(row for feature in features for row in feature.needs)
    WORKERS.fill(row for feature in features for row in feature.works)
    LAST_RULES.fill(row for feature in features for row in feature.last_rules)
    FOLLOW_UPS.fill(row for feature in features for row in feature.follow_ups)
    EVENT_SOURCES.fill(row for feature in features for row in feature.events)
