"""Reads from GitHub what a comment with ``/ecos merge`` would merge or cancel, before the command is decided."""

from collections.abc import Collection
from functools import partial

from bot.api.comments import is_by_person
from bot.basics.errors import UserMistake
from bot.basics.record import Record, replace
from bot.basics.vocabulary import Instant, IssueId, RepoId, TextId
from bot.features.pulls.merging.command_syntax import Merge
from bot.features.pulls.merging.findings.listing import MergeScope, list_warnings
from bot.features.pulls.merging.findings.shown import fetch_shown_warnings, list_warning_keys
from bot.features.pulls.merging.guards.outages import read_without_failing_repos
from bot.features.pulls.merging.observed.observed_findings import ObservedFinding
from bot.features.pulls.merging.outside.announcing import add_outside_dependents
from bot.features.pulls.merging.predicting.listing import (
    MergeListing,
    add_observed_findings,
    fetch_merge_listing,
    may_merge,
)
from bot.features.pulls.merging.predicting.prediction import fetch_prediction
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, find_remote_repository
from bot.features.pulls.merging.replies import (
    MergeAccepted,
    foresee_halts,
)
from bot.features.pulls.merging.request.check_waivers import Waivers, waive_checks
from bot.features.pulls.merging.request.facts import MergeRequested
from bot.features.pulls.merging.request.list_size import fits_into_one_entry
from bot.features.pulls.merging.request.prediction_data import HaltedPull, LeftOut
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.features.pulls.merging.workers.write import is_merge_under_way
from bot.findings.finding import Finding
from bot.github.objects import to_instant
from bot.github.port import Call, Outcome
from bot.github.pulls import Send
from bot.github.shared_reads import SharedReads, run_in_turn
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.decision_needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
    ask_github,
)
from bot.orchestrator.inputs.situation import TextRequest
from bot.orchestrator.say.audience import Audience
from bot.record.detail import FeatureDetail
from bot.record.inbound import CommentWritten
from bot.record.kind import kind
from bot.record.text import Place, Text, TextLookup, make_salted_text
from bot.state.feature_tables.merges import MergeRequest, RequestedPull
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_show_code


class UnprovenHead(Record):
    """A head commit of a pull request that cannot be shown to be older than the ``/ecos merge`` comment."""

    pull: IssueId
    commit: str
    at: Instant
    """A time by which ``pull`` had this head. It may be after the comment."""


@kind("merge-listed")
class MergeListed(FeatureDetail):
    """The pull requests that a person's new ``/ecos merge`` comment would merge, as read from GitHub."""

    pulls: tuple[RequestedPull, ...]
    left_out: tuple[LeftOut, ...]
    unproven: tuple[UnprovenHead, ...]
    may_write: bool
    """Whether the person may write in the repository of each of these pull requests."""
    caveats: tuple[ObservedFinding, ...] = ()
    is_merged: bool = False
    held: tuple[HaltedPull, ...] = ()
    has_unseen_warning: bool = False
    """Whether the thread lacked one of the list's warnings before the comment."""
    has_wrong_release: bool = False
    """Whether a ``--release`` of the comment fits no pin."""
    is_too_long: bool = False


@kind("merge-cancellable")
class MergeCancellable(FeatureDetail):
    """What ``/ecos merge --cancel`` in a thread could cancel."""

    pulls: tuple[IssueId, ...]
    """The open pull requests of the comment's thread."""
    is_under_way: bool
    """Whether a merge may be on its way to GitHub."""


async def _gather_merge_details(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Gather the details that are needed to decide the ``/ecos merge`` commands of a text. Raises Outage."""
    details: list[FeatureDetail] = []
    texts: list[Text] = []
    commands = [command for command, _ in asked.commands if isinstance(command, Merge)]
    if any(command.cancel for command in commands):
        details += _list_cancellable_pulls(asked)
    merges = [command for command in commands if not command.cancel]
    if merges and asked.state.policy.merge:
        details += await _fetch_listing_for_comment(merges[-1], asked, asking, texts)
    return tuple(details), tuple(texts)


def _list_cancellable_pulls(asked: GatherRequest) -> tuple[MergeCancellable, ...]:
    written = asked.inbound
    state = asked.state
    if not isinstance(written, CommentWritten) or written.item.id not in state.items:
        return ()
    item = written.item.id
    pulls = find_open_pulls(item, make_thread_audience(item, asked))
    return (MergeCancellable(tuple(sorted(pulls)), is_merge_under_way(item, state)),)


def make_thread_audience(item: IssueId, asked: GatherRequest, get_text: TextLookup = lambda _: None) -> Audience:
    repository = asked.state.repositories[item.repo].snapshot
    return Audience(asked.state, get_text, "", repository, asked.now)


def make_shared_reads(asked: GatherRequest, asking: GatherSources) -> SharedReads:
    async def send(call: Call) -> Outcome:
        (outcome,) = await ask_github(asking, (call,), asked.own)
        return outcome

    return SharedReads(send, run_in_turn)


async def _fetch_listing_for_comment(
    command: Merge, asked: GatherRequest, asking: GatherSources, texts: list[Text]
) -> tuple[MergeListed, ...]:
    """Fetch what an ``/ecos merge`` comment would merge, but only if a person has just written it. Raises Outage.

    The words that its reply quotes are added to ``texts``.
    """
    written = asked.inbound
    state = asked.state
    if not isinstance(written, CommentWritten) or not await is_new_comment_by_person(written, asked, asking):
        return ()

    send = make_shared_reads(asked, asking)
    item = written.item.id
    comment = written.comment
    if item not in state.items:
        return (MergeListed((), (), (), may_write=True),)
    if not await may_merge(comment.author, [item], state, send):
        return (MergeListed((), (), (), may_write=False),)
    audience = make_thread_audience(item, asked)
    read = partial(_read_listing, command=command, written=written, asked=asked, asking=asking, send=send, texts=texts)
    return await read_without_failing_repos(item, audience, send, read)


async def _read_listing(
    unreadable: Collection[RepoId],
    *,
    command: Merge,
    written: CommentWritten,
    asked: GatherRequest,
    asking: GatherSources,
    send: SharedReads,
    texts: list[Text],
) -> tuple[MergeListed, ...]:
    """Read what the comment would merge outside the ``unreadable`` repositories. Raises Outage."""
    state = asked.state
    item = written.item.id
    comment = written.comment
    audience = make_thread_audience(item, asked)
    listing = await fetch_merge_listing(item, audience, send, comment.created_at, unreadable=unreadable)
    listing = await add_observed_findings(item, listing, audience, send, comment.created_at)
    asked.wanted.update(map(make_item_key, listing.pulls))
    unproven = await _list_unproven_heads(listing, comment.created_at, state, send)
    may_write = await may_merge(comment.author, listing.pulls, state, send)
    named = (name_lookup.look_up_mention(mention, audience.where, state) for mention in command.despite_checks_of)
    waivers = Waivers(command.despite_checks, [pull for _, pull in filter(None, named)], command.without_ci)
    prediction = await fetch_prediction(item, listing, audience, send, requester=comment.author, waivers=waivers)
    try:
        pulls = listing.build_requested_pulls(state, releases=command.releases, wait_for_pins=command.wait_for_pins)
    except UserMistake:
        return (MergeListed((), (), (), may_write, has_wrong_release=True),)
    pulls = prediction.add_announcements(add_outside_dependents(pulls, state, audience.can_name_repo))
    shown = foresee_halts(waive_checks(pulls, listing.pulls if waivers.of_all else waivers.named), prediction.halted)
    warnings = await _read_warnings(MergeScope(shown, listing.observed), item, asked, asking)
    keys = list_warning_keys(shown, warnings, audience)
    has_unseen_warning = bool(keys and keys - await fetch_shown_warnings(written, state, send))
    listed = MergeListed(
        pulls=pulls,
        left_out=listing.left_out,
        unproven=unproven,
        may_write=may_write,
        caveats=_store_cited_words(listing, item, asked, texts),
        is_merged=listing.is_merged,
        held=prediction.halted,
        has_unseen_warning=has_unseen_warning,
    )
    reply = MergeAccepted(shown, listed.left_out, listed.caveats)
    request = MergeRequested(item, MergeRequest(comment.author, comment.created_at, shown, command.despite_checks))
    if not fits_into_one_entry(listed, reply, request):
        texts.clear()
        return (MergeListed((), (), (), may_write, is_too_long=True),)
    return (listed,)


async def _read_warnings(
    scope: MergeScope, thread: IssueId, asked: GatherRequest, asking: GatherSources
) -> list[Finding]:
    """List the warnings about ``scope``, with the stored texts that they follow from, such as proofs."""
    # A decision gets its texts only in one batch, so a first pass notes which it needs.
    needed: list[TextId] = []
    list_warnings(scope, make_thread_audience(thread, asked, needed.append))
    grammar = name_lookup.get_thread_grammar(asked.state, asked.app, None)
    texts = await asking.read_texts(TextRequest(tuple(dict.fromkeys(needed)), (), grammar))
    return list_warnings(scope, make_thread_audience(thread, asked, texts.contents.get))


def _store_cited_words(
    listing: MergeListing, thread: IssueId, asked: GatherRequest, texts: list[Text]
) -> tuple[ObservedFinding, ...]:
    """Return what was observed with the words of its comments, as far as the readers of ``thread`` may read those."""
    words = {comment.id: comment.text for comment in listing.comments.comments} if listing.comments else {}
    observed = []
    for finding in listing.observed:
        cited = finding.comment
        if cited and may_show_code(asked.state, finding.item.repo, thread.repo):
            place = Place(finding.item.repo, finding.item.number, cited.id)
            texts.append(make_salted_text(words[cited.id], asked.salt(), place))
            cited = replace(cited, text=texts[-1].id)
        observed.append(replace(finding, comment=cited))
    return tuple(observed)


async def is_new_comment_by_person(written: CommentWritten, asked: GatherRequest, asking: GatherSources) -> bool:
    """Return whether the comment is the unedited words of a person, and not a text that was posted for an agent."""
    comment = written.comment
    if written.edited or comment.author.bot or comment.body is None:
        return False
    grammar = name_lookup.get_thread_grammar(asked.state, asked.app, None)
    texts = await asking.read_texts(TextRequest((comment.body,), (), grammar))
    words = texts.contents.get(comment.body)
    return words is not None and is_by_person(words)


async def _list_unproven_heads(
    listing: MergeListing, written_at: Instant, state: State, send: Send
) -> tuple[UnprovenHead, ...]:
    """List the pull requests whose head and base cannot be shown to be older than ``written_at``."""
    return tuple(
        [
            UnprovenHead(pull, remote_pull.head_commit, to_instant(remote_pull.updated_at))
            for pull, remote_pull in listing.pulls.items()
            if not await _is_head_older_than(pull, remote_pull, written_at, state, send)
        ]
    )


async def _is_head_older_than(
    pull: IssueId, remote_pull: MergeablePull, written_at: Instant, state: State, send: Send
) -> bool:
    """Return whether ``pull`` had its current head and base before ``written_at``.

    GitHub does not say when a commit was pushed, so the time when ecos first saw the commit counts.
    """
    if to_instant(remote_pull.updated_at) < written_at:
        return True
    if state.head_commits.get(pull) != remote_pull.head_commit or not 0 < state.head_reported_at[pull] < written_at:
        return False
    remote = find_remote_repository(pull.repo, state, send)
    return remote is not None and not await remote.was_retargeted_or_force_pushed(pull.number, written_at)


NEEDS = DecisionNeeds(lambda inbound, state: (), ask=_gather_merge_details)
