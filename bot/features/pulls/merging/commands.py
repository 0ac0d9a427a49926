"""Carries out the command ``/ecos merge``.

A comment names no commit, so the command applies only to commits that are older than the comment.
"""

from collections.abc import Iterable

from bot.basics.vocabulary import IssueId
from bot.commands.arguments import ArgumentSlot
from bot.features.pulls.merging.command_lookups import MergeCancellable, MergeListed, UnprovenHead
from bot.features.pulls.merging.command_syntax import COMMAND_SPEC, Merge
from bot.features.pulls.merging.replies import (
    LongListRefused,
    MergeAccepted,
    MergeCancelled,
    MergeRefusalReason,
    MergeRefused,
    MergeUnconfirmed,
    ReleaseRefused,
    foresee_halts,
)
from bot.features.pulls.merging.request.check_waivers import list_stray_waivers, waive_checks
from bot.features.pulls.merging.request.facts import REQUEST_LIFETIME, MergeEnded, MergeReported, MergeRequested
from bot.features.pulls.merging.rules import list_cancellations
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    resolve_command_item,
)
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import PullHeadObserved
from bot.record.message import LateCommandSkipped, MistakeNoted
from bot.record.observed import EarlierCommandOutcome, LateCommandSkipReason
from bot.record.snapshots import Actor
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, MergeStage
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State


def _handle_merge_command(command: Merge, speaker: Speaker, situation: Situation) -> CommandAnswer:
    assert speaker.origin is not None, "the command is only for threads"
    item = speaker.origin.item
    state = situation.known
    if command.cancel:
        return _handle_cancellation(item, situation)
    if speaker.late is not None and speaker.late.earlier is not EarlierCommandOutcome.NONE:
        # It was answered before a restore.
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.OVERRULED, COMMAND_SPEC.name))
    if is_standing_back(state):
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.STOOD_BACK, COMMAND_SPEC.name))
    if not state.policy.merge:
        return CommandAnswer(MergeRefused(MergeRefusalReason.OFF))
    listed = situation.observed.details.get(MergeListed)
    if listed is None or not speaker.origin.comment:
        return CommandAnswer(MergeRefused(MergeRefusalReason.NO_NEW_COMMENT))
    if not listed.may_write:
        return CommandAnswer(MergeRefused(MergeRefusalReason.NO_RIGHT))
    if listed.has_wrong_release:
        return CommandAnswer(ReleaseRefused())
    if listed.is_too_long:
        return CommandAnswer(LongListRefused())
    if not listed.pulls:
        refusal = MergeRefusalReason.MERGED if listed.is_merged else MergeRefusalReason.NOTHING
        return CommandAnswer(MergeRefused(refusal, left_out=listed.left_out, caveats=listed.caveats))
    if listed.unproven:
        changed = tuple(head.pull for head in listed.unproven)
        return CommandAnswer(
            MergeRefused(MergeRefusalReason.CHANGED, changed), _timestamp_heads(listed.unproven, state)
        )
    return _accept_request(command, item, listed, speaker, situation)


def _accept_request(
    command: Merge, item: IssueId, listed: MergeListed, speaker: Speaker, situation: Situation
) -> CommandAnswer:
    """Record the request for the ``listed`` pull requests, unless an option is wrong or a warning is new."""
    waived = []
    for mention in command.despite_checks_of:
        pull = resolve_command_item(mention, ArgumentSlot.TARGET, command, speaker, situation)
        if isinstance(pull, MistakeNoted):
            return CommandAnswer(pull)
        waived.append(pull)
    pulls = waive_checks(listed.pulls, waived)
    if stray := list_stray_waivers(waived, [requested.pull for requested in pulls], situation.known):
        return CommandAnswer(MergeRefused(MergeRefusalReason.NOT_LISTED, stray, listed.left_out))
    requester = Actor(speaker.provenance.by, speaker.provenance.login)
    request = MergeRequest(requester, speaker.at, pulls, command.despite_checks, without_ci=command.without_ci)
    shown = waive_checks(pulls, [requested.pull for requested in pulls]) if command.despite_checks else pulls
    shown = foresee_halts(shown, listed.held)
    accepted = MergeAccepted(shown, listed.left_out, listed.caveats)
    earlier = MERGE_REQUESTS.of(situation.known).get(item)
    # The merge of a request that this one replaces may be on its way to GitHub, which the watcher finds out.
    if not all(requested.is_ruled_out for requested in shown) or (earlier and earlier.waiting_pulls):
        if listed.has_unseen_warning:
            unconfirmed = MergeUnconfirmed(shown, listed.left_out, listed.caveats, command != Merge())
            return CommandAnswer(unconfirmed, in_silence=True)  # Without this reply, no second comment would count.
        return CommandAnswer(accepted, (MergeRequested(item, request),))
    # Nothing can merge, so the reply is also the final report.
    endings = (MergeEnded(item, requested.pull, requested.stage, requested.note) for requested in shown)
    return CommandAnswer(accepted, (MergeRequested(item, request), *endings, MergeReported(item)))


def _handle_cancellation(item: IssueId, situation: Situation) -> CommandAnswer:
    """Cancel the waiting merges of ``item``.

    The reply also serves as the final report of the thread's request, unless a merge may still arrive.
    """
    state = situation.known
    cancellable = situation.observed.details.get(MergeCancellable)
    cancellations = list_cancellations(item, cancellable.pulls if cancellable else (), state)
    request = MERGE_REQUESTS.of(state).get(item)
    if request is None or not request.waiting_pulls or cancellable is None or cancellable.is_under_way:
        return CommandAnswer(MergeCancelled(had_request=bool(cancellations)), cancellations)
    ended = tuple(requested for requested in request.pulls if requested.stage is not MergeStage.WAITING)
    reply = MergeCancelled(had_request=True, ended=ended)
    return CommandAnswer(reply, (*cancellations, MergeReported(item)))


def _timestamp_heads(heads: Iterable[UnprovenHead], state: State) -> tuple[PullHeadObserved, ...]:
    """Return facts that give a time to the heads that have none yet, so that the next comment can be shown to
    be newer.
    """
    return tuple(
        PullHeadObserved(head.pull, head.commit, head.at)
        for head in heads
        if not state.head_reported_at.get(head.pull)
        and head.pull in state.items
        and state.items[head.pull].is_open_pull
    )


def _is_cancellation(command: object) -> bool:
    return isinstance(command, Merge) and command.cancel


def _describe_subject(command: Merge) -> CommandSubject:
    """Return what a merge command is about, which ecos needs to decide whether a late command still applies."""
    if command.cancel:
        return CommandSubject((None,), matter="merge", undoes=True)
    return CommandSubject((None,), matter="merge", lasts=REQUEST_LIFETIME, revoked_by=_is_cancellation)


COMMAND_HANDLER = CommandHandler(Merge, _handle_merge_command, subject=_describe_subject, in_sequence=True)
