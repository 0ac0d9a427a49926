"""Parses and carries out the command ``/ecos merge``.

A comment names no commit, so the command applies only to commits that are older than the comment.
"""

import re
from collections.abc import Collection, Iterable
from functools import partial

from bot.api.comments import is_by_person
from bot.basics.errors import UserMistake
from bot.basics.record import Record, replace
from bot.basics.vocabulary import Instant, IssueId, Permission, RepoId, TextId
from bot.commands.arguments import ArgumentParser, ArgumentSlot
from bot.commands.canonical import format_reference
from bot.commands.command import Command
from bot.commands.command_spec import IN_THREADS, CommandGroup, CommandSpec
from bot.commands.words import CommandWord
from bot.features.pulls.merging.findings.listing import MergeScope, list_warnings
from bot.features.pulls.merging.findings.shown import fetch_shown_warnings, list_warning_keys
from bot.features.pulls.merging.guards.outages import read_without_failing_repos
from bot.features.pulls.merging.observed.observed_findings import ObservedFinding
from bot.features.pulls.merging.outside.announcing import add_outside_users
from bot.features.pulls.merging.predicting.listing import (
    MergeListing,
    add_observed_findings,
    fetch_merge_listing,
    may_merge,
)
from bot.features.pulls.merging.predicting.prediction import fetch_prediction
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, find_remote_repository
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
from bot.features.pulls.merging.request.arguments import NamedRelease
from bot.features.pulls.merging.request.check_waivers import Waivers, list_stray_waivers, waive_checks
from bot.features.pulls.merging.request.facts import REQUEST_LIFETIME, MergeEnded, MergeReported, MergeRequested
from bot.features.pulls.merging.request.list_size import fits_into_one_entry
from bot.features.pulls.merging.request.prediction_data import HaltedPull, LeftOut
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.features.pulls.merging.rules import list_cancellations
from bot.features.pulls.merging.workers.write import is_merge_under_way
from bot.findings.finding import Finding
from bot.github.objects import to_instant
from bot.github.port import Call, Outcome
from bot.github.pulls import Send
from bot.github.shared_reads import SharedReads, run_in_turn
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    resolve_command_item,
)
from bot.orchestrator.inputs.decision_needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
    ask_github,
)
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.orchestrator.say.audience import Audience
from bot.record.detail import FeatureDetail
from bot.record.fact import PullHeadObserved
from bot.record.inbound import CommentWritten
from bot.record.kind import kind
from bot.record.message import LateCommandSkipped, MistakeKind, MistakeNoted
from bot.record.observed import EarlierCommandOutcome, LateCommandSkipReason
from bot.record.snapshots import Actor
from bot.record.text import Place, Text, TextLookup, make_salted_text
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, MergeStage, RequestedPull
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_show_code
from bot.text.mentions import ItemMention

CANCEL_OPTION = "cancel"
DESPITE_CHECKS_OPTION = "despite-checks"
DESPITE_CHECKS_OF_OPTION = "despite-checks-of"
WITHOUT_CI_OPTION = "without-ci"
WAIT_FOR_PINS_OPTION = "wait-for-pins"
RELEASE_OPTION = "release"
_NAMED_RELEASE = re.compile(r"(?P<library>[\w@][\w./-]*)==?(?P<version>[\w.+-]*\w)", re.ASCII)


class Merge(Command):
    """The command ``/ecos merge``, which merges the thread's pull request or plan, or with ``cancel`` cancels that."""

    despite_checks: bool = False
    cancel: bool = False
    despite_checks_of: tuple[ItemMention, ...] = ()
    wait_for_pins: bool = False
    releases: tuple[NamedRelease, ...] = ()
    without_ci: bool = False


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


def _parse_merge_options(parser: ArgumentParser) -> Merge:
    """Parse the arguments of ``/ecos merge``. ``--cancel`` stands alone, and only options with a value may repeat.

    Any other word is a mistake, since "merge later" must not merge.
    """
    command = Merge()
    while parser.at < len(parser.words):
        word = parser.words[parser.at]
        parser.at += 1
        option = word.text.lower()
        if option == DESPITE_CHECKS_OF_OPTION and not (command.cancel or command.despite_checks):
            pull = parser.parse_item_after(word)
            command = replace(command, despite_checks_of=(*command.despite_checks_of, pull))
        elif option == DESPITE_CHECKS_OPTION and not (
            command.cancel or command.despite_checks or command.despite_checks_of
        ):
            command = replace(command, despite_checks=True)
        elif option == WITHOUT_CI_OPTION and not (command.cancel or command.without_ci):
            command = replace(command, without_ci=True)
        elif option == WAIT_FOR_PINS_OPTION and not (command.cancel or command.wait_for_pins):
            command = replace(command, wait_for_pins=True)
        elif option == RELEASE_OPTION and not command.cancel:
            command = replace(command, releases=(*command.releases, _parse_release(parser, word)))
        elif option == CANCEL_OPTION and command == Merge():
            command = Merge(cancel=True)
        else:
            raise parser.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)
    return command


def _parse_release(parser: ArgumentParser, option: CommandWord) -> NamedRelease:
    """Consume the ``LIBRARY=VERSION`` that must follow ``option``."""
    value = parser.words[parser.at].text if parser.at < len(parser.words) else ""
    if (match := _NAMED_RELEASE.fullmatch(value)) is None:
        raise parser.build_error(MistakeKind.MISSING_ARGUMENT, option, "--release <library>=<version>")
    parser.at += 1
    return NamedRelease(match["library"], match["version"])


def _format_options(command: Merge) -> tuple[str, ...]:
    if command.cancel:
        return (f"--{CANCEL_OPTION}",)
    words = [f"--{WAIT_FOR_PINS_OPTION}"] if command.wait_for_pins else []
    for release in command.releases:
        words += f"--{RELEASE_OPTION}", f"{release.library}={release.version}"
    if command.without_ci:
        words.append(f"--{WITHOUT_CI_OPTION}")
    if command.despite_checks:
        return (*words, f"--{DESPITE_CHECKS_OPTION}")
    for pull in command.despite_checks_of:
        words += f"--{DESPITE_CHECKS_OF_OPTION}", format_reference(pull)
    return tuple(words)


COMMAND_SPEC = CommandSpec(
    value=Merge,
    opens_gate=True,
    group=CommandGroup.CHECKS,
    permission=Permission.WRITE,
    acting=True,
    build=lambda _: Merge(),
    read=_parse_merge_options,
    words=_format_options,
    usage="/ecos merge [--wait-for-pins] [--release <library>=<version>] [--without-ci] "
    "[--despite-checks|--despite-checks-of <item>|--cancel]",
    examples=(
        "/ecos merge",
        "/ecos merge --without-ci",
        "/ecos merge --despite-checks",
        "/ecos merge --despite-checks-of acme/web#21",
        "/ecos merge --wait-for-pins",
        "/ecos merge --release api=2.3.0",
        "/ecos merge --cancel",
    ),
    places=IN_THREADS,
)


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
    pulls = prediction.add_announcements(add_outside_users(pulls, state, audience.can_name_repo))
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
NEEDS = DecisionNeeds(lambda inbound, state: (), ask=_gather_merge_details)
