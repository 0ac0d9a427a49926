"""The command ``/ecos merge``. A comment names no commit, so it counts only for what is older than it."""

from collections.abc import Iterable

from bot.commands.arguments import ArgumentParser
from bot.commands.command import Command
from bot.commands.row import IN_THREADS, CommandGroup, CommandSpec
from bot.features.merging.caveats import Caveat
from bot.features.merging.facts import LASTS, MergeReported, MergeRequested
from bot.features.merging.listing import LeftOut, Listing, fetch_listing, find_pulls, may_merge
from bot.features.merging.reading import MergeablePull, find_remote
from bot.features.merging.rules import list_cancellations
from bot.features.merging.texts import MergeAccepted, MergeCancelled, MergeRefused, Refusal
from bot.features.merging.write import is_under_way
from bot.frozen import dataclass
from bot.github.objects import instant
from bot.github.own.agent_mark import has_agent_mark
from bot.github.port import Call, Outcome
from bot.github.pulls import Send
from bot.github.writes.marker import marker_of
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
)
from bot.orchestrator.inputs.needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
    ask_github,
)
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.orchestrator.say.audience import Audience
from bot.record.detail import Detail
from bot.record.fact import HeadObserved
from bot.record.inbound import CommentWritten
from bot.record.kind import kind
from bot.record.message import MistakeKind, NotRun
from bot.record.observed import EarlierAnswer, Hindrance
from bot.record.snapshots import Actor
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, MergeStage, PinnedPull
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.vocabulary import Instant, IssueId, Permission

CANCEL = "cancel"
DESPITE_CHECKS = "despite-checks"


@dataclass(frozen=True, slots=True)
class Merge(Command):
    """Merge the thread's pull request or plan, or ``cancel`` that."""

    despite_checks: bool = False
    cancel: bool = False


@dataclass(frozen=True, slots=True)
class UnprovenHead:
    """``pull`` had the head ``commit`` by the time ``at``, which may be after the comment."""

    pull: IssueId
    commit: str
    at: Instant


@kind("merge-listed")
class MergeListed(Detail):
    """What a person's new comment would merge. ``may_write``: they may, in each of these repositories."""

    pulls: tuple[PinnedPull, ...]
    left_out: tuple[LeftOut, ...]
    unproven: tuple[UnprovenHead, ...]
    may_write: bool
    caveats: tuple[Caveat, ...] = ()
    is_merged: bool = False


@kind("merge-cancellable")
class MergeCancellable(Detail):
    """The open ``pulls`` of a comment's thread. ``is_under_way``: a merge may be on its way to GitHub."""

    pulls: tuple[IssueId, ...]
    is_under_way: bool


def _read(filling: ArgumentParser) -> Merge:
    """Take one of the two options. Any other word is a mistake: "merge later" must not merge."""
    words = filling.words[filling.at :]
    options = [word.text.lower() for word in words]
    if options not in ([], [CANCEL], [DESPITE_CHECKS]):
        wrong = words[1] if options[0] in (CANCEL, DESPITE_CHECKS) else words[0]
        raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, wrong)
    filling.at = len(filling.words)
    return Merge(despite_checks=DESPITE_CHECKS in options, cancel=CANCEL in options)


def _write_words(command: Merge) -> tuple[str, ...]:
    if command.cancel:
        return (f"--{CANCEL}",)
    return (f"--{DESPITE_CHECKS}",) if command.despite_checks else ()


ROW = CommandSpec(
    value=Merge,
    group=CommandGroup.CHECKS,
    permission=Permission.WRITE,
    acting=True,
    build=lambda _: Merge(),
    read=_read,
    words=_write_words,
    usage="/ecos merge [--despite-checks|--cancel]",
    examples=("/ecos merge", "/ecos merge --despite-checks", "/ecos merge --cancel"),
    places=IN_THREADS,
)


async def _look_up(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Find what the commands of a text need. Raises Outage."""
    details: list[Detail] = []
    commands = [command for command, _ in asked.commands if isinstance(command, Merge)]
    if any(command.cancel for command in commands):
        details += _list_cancellable(asked)
    if any(not command.cancel for command in commands) and asked.state.policy.merge:
        details += await _list_for_comment(asked, asking)
    return tuple(details), ()


def _list_cancellable(asked: GatherRequest) -> tuple[MergeCancellable, ...]:
    written = asked.inbound
    state = asked.state
    if not isinstance(written, CommentWritten) or written.item.id not in state.items:
        return ()
    item = written.item.id
    pulls = find_pulls(item, _make_audience(item, asked))
    return (MergeCancellable(tuple(sorted(pulls)), is_under_way(item, state)),)


def _make_audience(item: IssueId, asked: GatherRequest) -> Audience:
    where = asked.state.repositories[item.repo].snapshot
    return Audience(asked.state, lambda _: None, "", where, asked.now)


async def _list_for_comment(asked: GatherRequest, asking: GatherSources) -> tuple[MergeListed, ...]:
    """Give a listing only for a comment that a person has just written. Raises Outage."""
    written = asked.inbound
    state = asked.state
    if not isinstance(written, CommentWritten) or not await _is_by_person(written, asked, asking):
        return ()

    async def send(call: Call) -> Outcome:
        (outcome,) = await ask_github(asking, (call,), asked.own)
        return outcome

    item = written.item.id
    comment = written.comment
    if item not in state.items:
        return (MergeListed((), (), (), may_write=True),)
    if not await may_merge(comment.author, [item], state, send):
        return (MergeListed((), (), (), may_write=False),)
    listing = await fetch_listing(item, _make_audience(item, asked), send, comment.created_at)
    asked.wanted.update(map(make_item_key, listing.pulls))
    unproven = await _list_unproven(listing, comment.created_at, state, send)
    may_write = await may_merge(comment.author, listing.pulls, state, send)
    listed = MergeListed(
        pulls=listing.pin(),
        left_out=listing.left_out,
        unproven=unproven,
        may_write=may_write,
        caveats=listing.caveats,
        is_merged=listing.is_merged,
    )
    return (listed,)


async def _is_by_person(
    written: CommentWritten, asked: GatherRequest, asking: GatherSources
) -> bool:
    """Tell whether it is the first version of a person's words, and not a text that was posted for an agent."""
    comment = written.comment
    if written.edited or comment.author.bot or comment.body is None:
        return False
    grammar = name_lookup.get_thread_grammar(asked.state, asked.app, None)
    texts = await asking.read_texts(TextRequest((comment.body,), (), grammar))
    words = texts.contents.get(comment.body)
    return words is not None and not has_agent_mark(words) and marker_of(words) is None


async def _list_unproven(
    listing: Listing, written_at: Instant, state: State, send: Send
) -> tuple[UnprovenHead, ...]:
    return tuple(
        [
            UnprovenHead(pull, shown.commit, instant(shown.updated_at))
            for pull, shown in listing.pulls.items()
            if not await _is_older(pull, shown, written_at, state, send)
        ]
    )


async def _is_older(
    pull: IssueId, shown: MergeablePull, written_at: Instant, state: State, send: Send
) -> bool:
    """Tell whether ``pull`` had this head and base before ``written_at``.

    GitHub does not say when a commit was pushed, so it counts when ecos first saw it.
    """
    if instant(shown.updated_at) < written_at:
        return True
    if state.heads.get(pull) != shown.commit or not 0 < state.headed[pull] < written_at:
        return False
    remote = find_remote(pull.repo, state, send)
    return remote is not None and not await remote.has_replaced_branch(pull.number, written_at)


def _answer(command: Merge, speaker: Speaker, situation: Situation) -> CommandAnswer:
    assert speaker.origin is not None, "the command is only for threads"
    item = speaker.origin.item
    state = situation.known
    if command.cancel:
        return _cancel(item, situation)
    if speaker.late is not None and speaker.late.earlier is not EarlierAnswer.NONE:
        return CommandAnswer(
            NotRun(Hindrance.OVERRULED, ROW.name)
        )  # It was answered before a restore.
    if is_standing_back(state):
        return CommandAnswer(NotRun(Hindrance.STOOD_BACK, ROW.name))
    if not state.policy.merge:
        return CommandAnswer(MergeRefused(Refusal.OFF))
    listed = situation.observed.details.get(MergeListed)
    if listed is None or not speaker.origin.comment:
        return CommandAnswer(MergeRefused(Refusal.NO_NEW_COMMENT))
    if not listed.may_write:
        return CommandAnswer(MergeRefused(Refusal.NO_RIGHT))
    if not listed.pulls:
        why = Refusal.MERGED if listed.is_merged else Refusal.NOTHING
        return CommandAnswer(MergeRefused(why, left_out=listed.left_out, caveats=listed.caveats))
    if listed.unproven:
        changed = tuple(head.pull for head in listed.unproven)
        return CommandAnswer(
            MergeRefused(Refusal.CHANGED, changed), _date_heads(listed.unproven, state)
        )
    by = Actor(speaker.provenance.by, speaker.provenance.login)
    request = MergeRequest(by, speaker.at, listed.pulls, command.despite_checks)
    accepted = MergeAccepted(listed.pulls, listed.left_out, listed.caveats)
    return CommandAnswer(accepted, (MergeRequested(item, request),))


def _cancel(item: IssueId, situation: Situation) -> CommandAnswer:
    """Cancel what waits. The reply is also the report of the thread's request, unless a merge may still arrive."""
    state = situation.known
    seen = situation.observed.details.get(MergeCancellable)
    cancellations = list_cancellations(item, seen.pulls if seen else (), state)
    request = MERGE_REQUESTS.of(state).get(item)
    if request is None or not request.waiting_pulls or seen is None or seen.is_under_way:
        return CommandAnswer(MergeCancelled(had_request=bool(cancellations)), cancellations)
    ended = tuple(pinned for pinned in request.pulls if pinned.stage is not MergeStage.WAITING)
    reply = MergeCancelled(had_request=True, ended=ended)
    return CommandAnswer(reply, (*cancellations, MergeReported(item)))


def _date_heads(heads: Iterable[UnprovenHead], state: State) -> tuple[HeadObserved, ...]:
    """Note the heads that have no time yet, so that the next comment can be shown to be newer."""
    return tuple(
        HeadObserved(head.pull, head.commit, head.at)
        for head in heads
        if not state.headed.get(head.pull)
        and head.pull in state.items
        and state.items[head.pull].is_open_pull
    )


def _is_cancellation(command: object) -> bool:
    return isinstance(command, Merge) and command.cancel


def _find_subject(command: Merge) -> CommandSubject:
    if command.cancel:
        return CommandSubject((None,), matter="merge", undoes=True)
    return CommandSubject((None,), matter="merge", lasts=LASTS, revoked_by=_is_cancellation)


MEANING = CommandHandler(Merge, _answer, subject=_find_subject, in_order=True)
NEEDS = DecisionNeeds(lambda inbound, state: (), ask=_look_up)
