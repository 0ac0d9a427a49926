"""The facts about repairs, and how they change the state."""

from bot.frozen import replace
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.repairs import REPAIRS, RepairState
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId


@kind("conflict-seen")
class ConflictSeen(FeatureInbound):
    """GitHub cannot merge the pull request ``item`` at this ``commit``."""

    item: IssueId
    commit: str


@kind("recount-due")
class RecountDue(FeatureInbound):
    """A repair of the pull request ``item`` may have succeeded, or the cause of its hold may be gone."""

    item: IssueId


@kind("turns-recounted")
class TurnsRecounted(Fact):
    """Only ``turns`` repairs of the run of ``item`` count against its limit."""

    item: IssueId
    turns: int


@kind("repair-noted")
class RepairNoted(Fact):
    """``repair`` is ``None`` once the pull request ``item`` is closed."""

    item: IssueId
    repair: RepairState | None


@kind("repair-begun")
class RepairBegun(Fact):
    """The new claim of ``item`` is for the repair of ``pull``."""

    item: IssueId
    pull: IssueId


def _note(branch: State, fact: RepairNoted, index: Index, now: Instant) -> None:
    if fact.repair is None:
        REPAIRS.drop(branch, fact.item, index)
    else:
        REPAIRS.put(branch, fact.item, fact.repair, index)


def _begin(branch: State, fact: RepairBegun, index: Index, now: Instant) -> None:
    if claim := CLAIMS.of(branch).get(fact.item):
        CLAIMS.put(branch, fact.item, replace(claim, pull=fact.pull), index)


def _recount(branch: State, fact: TurnsRecounted, index: Index, now: Instant) -> None:
    if run := AGENT_RUNS.of(branch).get(fact.item):
        used = replace(run.used, turns=fact.turns)
        AGENT_RUNS.put(branch, fact.item, replace(run, used=used), index)


def _noted(fact: RepairNoted, log: LogFormatter) -> str:
    name = log.format_item(fact.item)
    repair = fact.repair
    if repair is None:
        return f"{name} gets no more repairs"
    return (
        f"{name} is the work of {repair.maker or 'no agent'}; "
        f"requests for changes: {len(repair.requests)}, repairs: {repair.attempts}"
    )


FOLDS = (Fold(RepairNoted, _note), Fold(RepairBegun, _begin), Fold(TurnsRecounted, _recount))
SENTENCES = (
    LogDescription(ConflictSeen, lambda seen, log: f"{log.format_item(seen.item)} has conflicts"),
    LogDescription(RepairNoted, _noted),
    LogDescription(
        RecountDue, lambda due, log: f"the repairs of {log.format_item(due.item)} are counted again"
    ),
    LogDescription(
        TurnsRecounted,
        lambda fact, log: f"failed repairs of {log.format_item(fact.item)}: {fact.turns}",
    ),
    LogDescription(
        RepairBegun,
        lambda fact, log: (
            f"the claim of {log.format_item(fact.item)} is to repair {log.format_item(fact.pull)}"
        ),
    ),
)
