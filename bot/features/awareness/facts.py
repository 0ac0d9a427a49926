"""What the log says about silenced rules and digests."""

from bot.features.awareness.signal import QUIET, Concern, Line, Quiet
from bot.record.fact import IdleObserved
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.link import Provenance
from bot.state.feature_tables.activity import IDLE_PERIODS, IdlePeriod
from bot.state.feature_tables.plans import DIGEST_DUE_TIMES
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId


@kind("rule-silenced")
class RuleSilenced(Fact):
    """``until`` None: the silence is ended."""

    item: IssueId
    rule: Concern
    until: Instant | None
    provenance: Provenance


@kind("digest-planned")
class DigestPlanned(Fact):
    """``due`` None: there are no more digests in the thread of ``item``."""

    item: IssueId
    due: Instant | None


@kind("digest-due")
class DigestDue(FeatureInbound):
    """``lines``: what the leader found for the readers of ``item``."""

    item: IssueId
    due: Instant
    lines: tuple[Line, ...]


def _silence(branch: State, fact: RuleSilenced, index: Index, now: Instant) -> None:
    kept = [one for one in QUIET.of(branch).get(fact.item, ()) if one.rule is not fact.rule]
    if fact.until is not None:
        kept.append(Quiet(fact.rule, fact.until, fact.provenance.login))
    if kept:
        QUIET.put(branch, fact.item, tuple(kept), index)
    else:
        QUIET.drop(branch, fact.item, index)


def _plan(branch: State, fact: DigestPlanned, index: Index, now: Instant) -> None:
    if fact.due is None:
        DIGEST_DUE_TIMES.drop(branch, fact.item, index)
    else:
        DIGEST_DUE_TIMES.put(branch, fact.item, fact.due, index)


def _idle(branch: State, fact: IdleObserved, index: Index, now: Instant) -> None:
    IDLE_PERIODS.put(branch, fact.item, IdlePeriod(fact.since, fact.until), index)


FOLDS = (Fold(RuleSilenced, _silence), Fold(DigestPlanned, _plan), Fold(IdleObserved, _idle))
