"""What a decision about drafts needs: keys of the state, rights, and what the proposals show on GitHub."""

from collections.abc import Callable, Iterator
from contextlib import suppress

from bot.errors import Outage
from bot.features.drafts import proposal_check, stamps
from bot.features.drafts.commands import Approve, Docs, Drafts, Reject, Research, Split
from bot.features.drafts.facts import ASPECTS, ProposalSeen, QuotationErased, Redrafted
from bot.features.drafts.inbounds import (
    CrewReported,
    DraftInbound,
    DraftJudged,
    DraftOutdated,
    SectionDue,
)
from bot.features.drafts.messages import DraftProposed
from bot.features.drafts.quoting import place_of, quoted_texts
from bot.features.drafts.section import placed
from bot.features.drafts.table import OPEN, SECTIONS, THEORIES, Draft, Section, open_at, proposal_in
from bot.github.comment import Shown, comment_call, read_shown
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.incoming_text import get_changed_repositories
from bot.orchestrator.inputs.needs import DecisionNeeds, GatherRequest, GatherSources, ask_github
from bot.orchestrator.inputs.situation import TextRequest
from bot.record.action import Reply
from bot.record.detail import Detail
from bot.record.inbound import Actor, CommentWritten, Inbound, ItemTransferred, RepositorySnapshot
from bot.record.leaving import ThreadLeft
from bot.record.link import Origin
from bot.record.text import Place, Text, make_salted_text
from bot.state import keys
from bot.state.model import State
from bot.text.relations import grammar
from bot.text.section import Unplaceable
from bot.vocabulary import FOREVER, DraftId, InstallationId, IssueId, RepoId


def _people(inbound: Inbound, state: State) -> Iterator[Actor]:
    """People who approve or reject a draft, edit its proposal, or asked for updates of the section."""
    match inbound:
        case CommentWritten():
            by = inbound.source.sender
            if (
                inbound.edited
                and not by.bot
                and proposal_in(inbound.item.id, inbound.comment.id, state)
            ):
                yield by
        case DraftJudged():
            yield inbound.by
        case SectionDue(item):
            section = THEORIES.of(state).get(item)
            if section is not None and section.auto is not None:
                yield Actor(section.auto.by, section.auto.login)
        case CrewReported(name):
            draft = OPEN.of(state).get(name)
            if draft is not None and draft.anew:
                yield Actor(draft.by.by, draft.by.login)
        case _:
            return


def _keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, CommentWritten):
        return
    if isinstance(inbound, DraftInbound | ThreadLeft):
        yield from _keys_about(inbound.item, state)
    gone = inbound.item if isinstance(inbound, ItemTransferred) else None
    changed = get_changed_repositories(inbound)
    if not (changed or gone):
        return
    for item, section in _sections(state):
        cited_gone = any(cited.item == gone for cited in section.stands)
        if cited_gone or changed.intersection((item.repo, *section.names)):
            yield keys.make_item_key(item)


def _sections(state: State) -> Iterator[tuple[IssueId, Section]]:
    for table in SECTIONS.values():
        yield from table.of(state).items()


def _keys_about(item: IssueId, state: State) -> Iterator[str]:
    """The keys for a decision on the drafts of ``item``: its own, and those of all items that they cite."""
    yield keys.make_item_key(item)
    for name in open_at(item, state):
        yield from (keys.make_item_key(cited.item) for cited in OPEN.of(state)[name].cites)


def judging(command: Approve | Reject, here: IssueId | None, state: State) -> Iterator[str]:
    """The keys for approving or rejecting a draft."""
    drafts = OPEN.of(state)
    known = drafts.get(command.draft) if command.draft is not None else None
    anywhere = {one.item for one in drafts.values()} if here is None else {here}
    items = {known.item} if known is not None else anywhere
    for item in items:
        yield from _keys_about(item, state)


def listing(command: Drafts, here: IssueId | None, state: State) -> Iterator[str]:
    if here is None:
        yield from (keys.make_item_key(draft.item) for draft in OPEN.of(state).values())
        yield from (keys.make_item_key(item) for item, _ in _sections(state))


def meant_by(name: DraftId | None, here: IssueId | None, state: State) -> list[DraftId]:
    """The drafts that ``name`` may mean; without it, the newest of each issue. In a thread, only the thread's own
    drafts count, since they are approved there.
    """
    waiting = [*open_at(here, state)] if here else [*OPEN.of(state)]
    named = [one for one in waiting if name in (None, one)]
    asked = [one for one in named if not OPEN.of(state)[one].anew] or named
    drafts = OPEN.of(state)
    ready = [one for one in asked if drafts[one].body] or asked
    ready.sort(key=lambda one: drafts[one].proposed)
    return [*{drafts[one].item: one for one in ready}.values()]


def places_of(
    command: Docs | Research | Split, where: RepositorySnapshot | None, state: State
) -> Iterator[RepoId]:
    """The other repository in which something is to be drafted."""
    if command.issue is not None:
        ref = name_lookup.resolve_mention(command.issue, where, state)
        known = state.resolve_repository_name(ref.repo) if ref is not None else None
        if known is not None and (where is None or known.snapshot.id != where.id):
            yield known.snapshot.id


async def _ask(
    asked: GatherRequest, asking: GatherSources
) -> tuple[tuple[Detail, ...], tuple[Text, ...]]:
    """What the proposals of approved drafts show, and a person's new version of a draft."""
    if isinstance(asked.inbound, CommentWritten) and not (asked.commands or asked.inbound.edited):
        return (), ()
    seen: list[Detail] = []
    for name in approved_in(asked):
        seen.append(await _proposal(asking, name, asked.state, asked.own))
        seen += await _erased(asking, name, asked.state)
    if isinstance(asked.inbound, DraftOutdated):
        seen += await _erased(asking, asked.inbound.draft, asked.state)
    match await _redraft(asking, asked.inbound, asked.state, asked.salt):
        case Text() as made:
            return (*seen, Redrafted(made.id)), (made,)
        case ProposalSeen() as flawed:
            return (*seen, flawed), ()
        case None:
            return tuple(seen), ()


async def _erased(
    asking: GatherSources, name: DraftId, state: State
) -> tuple[QuotationErased, ...]:
    """Whether a quoted note or statement is gone. Raises Outage while a deleted comment's text is still there."""
    draft = OPEN.of(state).get(name)
    if draft is not None and (compared := stamps.texts_to_compare(draft, state)):
        words = (
            await asking.read_texts(TextRequest(tuple(filter(None, compared)), (), grammar()))
        ).contents
        return (QuotationErased(name),) if stamps.misquotes(draft, state, words.get) else ()
    if draft is None or not (texts := quoted_texts(draft)):
        return ()
    looked = await asking.read_texts(TextRequest(texts, (), grammar()))
    if any(text not in looked.contents for text in texts):
        return (QuotationErased(name),)
    if any(place.comment > 0 for place in state.erasing):
        raise Outage("a deleted comment is being erased, and the draft may quote it")
    return ()


def approved_in(asked: GatherRequest) -> dict[DraftId, None]:
    """The drafts that somebody approves."""
    names: dict[DraftId, None] = {}
    if isinstance(asked.inbound, DraftJudged) and asked.inbound.approves:
        names[asked.inbound.draft] = None
    for command, here in asked.commands:
        if isinstance(command, Approve):
            found = meant_by(command.draft, here, asked.state)
            names |= dict.fromkeys(found if len(found) == 1 else ())
    return names


async def _proposal(
    asking: GatherSources, name: DraftId, state: State, own: InstallationId | None
) -> ProposalSeen:
    """What the proposal of a draft shows. A proposal that is not posted yet can only be approved later."""
    draft = OPEN.of(state).get(name)
    if draft is None or draft.body is None:
        return ProposalSeen(name)
    if draft.comment is None and _is_coming(name, state):
        return ProposalSeen(name, draft.body, FOREVER)
    item = state.items.get(draft.item)
    around = item.body if item is not None else None
    beside = {
        ASPECTS[purpose]: section.body
        for purpose, table in SECTIONS.items()
        if purpose is not draft.purpose and (section := table.of(state).get(draft.item))
    }
    texts = tuple(filter(None, (draft.body, around, *beside.values())))
    words = (await asking.read_texts(TextRequest(texts, (), grammar()))).contents
    shown = await _shown(asking, draft, state, own)
    body = words.get(around, "") if around is not None else ""
    for aspect, text in beside.items():
        with suppress(Unplaceable):  # then that section is not in the body either
            body = placed(body, aspect, words.get(text))
    return proposal_check.seen(name, draft, words.get(draft.body), body, shown)


async def _redraft(
    asking: GatherSources, inbound: Inbound, state: State, salt: Callable[[], bytes]
) -> Text | ProposalSeen | None:
    """A person's version of a draft in the comment that proposes it, or why it is unfit; ``None``: no change."""
    if not isinstance(inbound, CommentWritten) or not inbound.edited or inbound.source.sender.bot:
        return None
    item = inbound.item.id
    comment = inbound.comment
    name = proposal_in(item, comment.id, state)
    if comment.body is None or name is None:
        return None
    draft = OPEN.of(state)[name]
    looked = await asking.read_texts(
        TextRequest(tuple(filter(None, (comment.body, draft.body))), (), grammar())
    )
    words = proposal_check.words_in(looked.contents.get(comment.body))
    before = looked.contents.get(draft.body) if draft.body is not None else None
    if words is None or proposal_check.same(words, before):
        return None
    shown = await _shown(asking, draft, state, inbound.source.installation)
    if proposal_check.is_past(comment, words, shown):
        return None
    flaw = proposal_check.flaw_of(words)
    if flaw is not None:
        return ProposalSeen(name, flaw=flaw)
    place = place_of(name, item) if draft.quotes else Place(item.repo, item.number)
    return make_salted_text(words, salt(), place)


async def _shown(
    asking: GatherSources, draft: Draft, state: State, own: InstallationId | None
) -> Shown | None:
    """The comment that proposes ``draft``, as it is on GitHub now."""
    home = state.repositories.get(draft.item.repo)
    if draft.comment is None or home is None or home.installation is None:
        return None
    proposed = Origin(draft.item, draft.comment)
    call = comment_call(home.installation, home.snapshot.name, proposed)
    (outcome,) = await ask_github(asking, (call,), own)
    return read_shown(outcome)


def _is_coming(name: DraftId, state: State) -> bool:
    """Whether the draft's proposal is in the outbox: not yet written, or written without a receipt."""
    owed = (one.action for one in state.outbox.values())
    return any(DraftProposed(name) in one.messages for one in owed if isinstance(one, Reply))


NEEDS = DecisionNeeds(_keys, _people, _ask)
