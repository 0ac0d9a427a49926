"""Gathers what a decision about drafts needs: keys of the state, people's rights, and what proposals show on GitHub."""

from collections.abc import Callable, Iterator
from contextlib import suppress

from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import FOREVER, DraftId, InstallationId, IssueId, RepoId
from bot.features.plans.drafts import comment_check, comment_notes, new_links, stamps
from bot.features.plans.drafts.commands import Approve, Docs, Drafts, Reject, Research, Split
from bot.features.plans.drafts.details import (
    SECTION_ASPECTS,
    DraftCommentEditOverwritten,
    DraftCommentSeen,
    DraftEditedByPerson,
    QuotationErased,
)
from bot.features.plans.drafts.inbounds import CrewReported, DraftInbound, DraftJudged, DraftOutdated, SectionDue
from bot.features.plans.drafts.posted_comments import (
    fetch_posted_comment_id,
    find_draft_comment_in_outbox,
    postpone_edit_until_receipt,
)
from bot.features.plans.drafts.section import place_section
from bot.features.plans.drafts.session_quotes import list_quoted_texts
from bot.features.plans.drafts.table import (
    LINK_THEORY_SECTIONS,
    OPEN_DRAFTS,
    SECTION_TABLES,
    ApprovedSection,
    Draft,
    find_draft_in_comment,
    list_open_drafts,
)
from bot.features.plans.drafts.writers.approved_comparison import read_approved_comparison
from bot.github.comment import CurrentComment, build_comment_call, read_current_comment
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.decision_needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
    ask_github,
)
from bot.orchestrator.inputs.incoming_text import get_changed_repositories
from bot.orchestrator.inputs.situation import TextRequest
from bot.orchestrator.say.audience import Audience
from bot.record.detail import FeatureDetail
from bot.record.draft import DraftPurpose
from bot.record.draft_keys import make_notes_place
from bot.record.inbound import Actor, CommentWritten, Inbound, ItemTransferred, RepositorySnapshot
from bot.record.leaving import LeaveThreadRequested
from bot.record.link import Origin
from bot.record.text import Place, Text, make_salted_text
from bot.state import keys
from bot.state.model import State
from bot.text.relations import build_grammar_settings
from bot.text.section import SectionPlacementError
from bot.work.linking import drop_plans_above, list_items_to_read


def _list_people_to_check(inbound: Inbound, state: State) -> Iterator[Actor]:
    """Yield the people whose rights the decision on ``inbound`` needs.

    They are those who approve or reject a draft, edit its proposal, or asked for automatic updates of the
    section.
    """
    match inbound:
        case CommentWritten():
            sender = inbound.source.sender
            if inbound.edited and not sender.bot and find_draft_in_comment(inbound.item.id, inbound.comment.id, state):
                yield sender
        case DraftJudged():
            yield inbound.by
        case SectionDue(item):
            section = LINK_THEORY_SECTIONS.of(state).get(item)
            if section is not None and section.auto is not None:
                yield Actor(section.auto.by, section.auto.login)
        case CrewReported(draft_id):
            draft = OPEN_DRAFTS.of(state).get(draft_id)
            if draft is not None and draft.anew:
                yield Actor(draft.by.by, draft.by.login)
        case _:
            return


def _list_state_keys(inbound: Inbound, state: State) -> Iterator[str]:
    """Yield the keys of the state that the rules for drafts read to decide on ``inbound``."""
    if isinstance(inbound, CommentWritten):
        return
    if isinstance(inbound, DraftInbound | LeaveThreadRequested):
        yield from _list_keys_for_item_drafts(inbound.item, state)
    transferred_item = inbound.item if isinstance(inbound, ItemTransferred) else None
    changed_repos = get_changed_repositories(inbound)
    if not (changed_repos or transferred_item):
        return
    for item, section in _list_all_sections(state):
        cites_transferred_item = any(cited.item == transferred_item for cited in section.stands)
        if cites_transferred_item or changed_repos.intersection((item.repo, *section.names)):
            yield keys.make_item_key(item)


def _list_all_sections(state: State) -> Iterator[tuple[IssueId, ApprovedSection]]:
    for table in SECTION_TABLES.values():
        yield from table.of(state).items()


def _list_keys_for_item_drafts(item: IssueId, state: State) -> Iterator[str]:
    """Yield the state keys for a decision on the drafts of ``item``: its own, and those of all items that they cite."""
    yield keys.make_item_key(item)
    for draft_id in list_open_drafts(item, state):
        yield from (keys.make_item_key(cited.item) for cited in OPEN_DRAFTS.of(state)[draft_id].cites)


def list_keys_for_approval(command: Approve | Reject, thread: IssueId | None, state: State) -> Iterator[str]:
    """Yield the keys of the state that are read to approve or reject a draft."""
    drafts = OPEN_DRAFTS.of(state)
    named_draft = drafts.get(command.draft) if command.draft is not None else None
    candidate_items = {draft.item for draft in drafts.values()} if thread is None else {thread}
    items = {named_draft.item} if named_draft is not None else candidate_items
    for item in items:
        yield from _list_keys_for_item_drafts(item, state)


def list_keys_for_drafts_command(command: Drafts, thread: IssueId | None, state: State) -> Iterator[str]:
    """Yield the keys of all items with a draft or a section if `drafts` is run on the terminal, and none in a
    thread.
    """
    if thread is None:
        yield from (keys.make_item_key(draft.item) for draft in OPEN_DRAFTS.of(state).values())
        yield from (keys.make_item_key(item) for item, _ in _list_all_sections(state))


def list_candidate_drafts(draft_id: DraftId | None, thread: IssueId | None, state: State) -> list[DraftId]:
    """List the open drafts that a command may mean: the one with ``draft_id``, or without it the newest of each issue.

    In a thread, only the thread's own drafts count, since they are approved there. Requested drafts are
    preferred to automatic updates, and drafts with a text to those that are still being written.
    """
    open_ids = [*list_open_drafts(thread, state)] if thread else [*OPEN_DRAFTS.of(state)]
    matching = [candidate for candidate in open_ids if draft_id in (None, candidate)]
    requested = [candidate for candidate in matching if not OPEN_DRAFTS.of(state)[candidate].anew] or matching
    drafts = OPEN_DRAFTS.of(state)
    ready = [candidate for candidate in requested if drafts[candidate].body] or requested
    ready.sort(key=lambda candidate: drafts[candidate].proposed)
    return [*{drafts[candidate].item: candidate for candidate in ready}.values()]


def list_other_target_repos(
    command: Docs | Research | Split, current_repo: RepositorySnapshot | None, state: State
) -> Iterator[RepoId]:
    """Yield the repository of the issue that ``command`` names, unless it is the one in which the command was given."""
    if command.issue is not None:
        ref = name_lookup.resolve_mention(command.issue, current_repo, state)
        repository = state.resolve_repository_name(ref.repo) if ref is not None else None
        if repository is not None and (current_repo is None or repository.snapshot.id != current_repo.id):
            yield repository.snapshot.id


async def _gather_details(
    asked: GatherRequest, asking: GatherSources
) -> tuple[tuple[FeatureDetail, ...], tuple[Text, ...]]:
    """Fetch what the proposals of the drafts being approved show, and a person's edited version of a draft.

    Return the details for the decision, and the new texts that they name.
    """
    if isinstance(asked.inbound, CommentWritten) and not (asked.commands or asked.inbound.edited):
        return (), ()
    if isinstance(asked.inbound, CommentWritten) and asked.inbound.edited:
        await postpone_edit_until_receipt(asked.inbound, asked, asking)
    details: list[FeatureDetail] = []
    texts: list[Text] = []
    for draft_id in list_drafts_being_approved(asked):
        seen = await _inspect_draft_comment(draft_id, asked, asking)
        draft_comment_details, trimmed_texts = await _read_comparison(seen, asked, asking)
        details += draft_comment_details
        texts += trimmed_texts
        details += await _check_quotations(asking, draft_id, asked.state)
    if isinstance(asked.inbound, DraftOutdated):
        details += await _check_quotations(asking, asked.inbound.draft, asked.state)
    edit_details, edited_texts = await _read_edited_draft(asking, asked.inbound, asked.state, asked.salt)
    return (*details, *edit_details), (*texts, *edited_texts)


async def _check_quotations(asking: GatherSources, draft_id: DraftId, state: State) -> tuple[QuotationErased, ...]:
    """Return a ``QuotationErased`` if a note or statement that the draft quotes is gone, or else nothing.

    Raises Outage while the text of a deleted comment is still waiting to be erased.
    """
    draft = OPEN_DRAFTS.of(state).get(draft_id)
    if draft is not None and (text_ids := stamps.list_texts_for_quote_check(draft, state)):
        contents = (
            await asking.read_texts(TextRequest(tuple(filter(None, text_ids)), (), build_grammar_settings()))
        ).contents
        return (QuotationErased(draft_id),) if stamps.has_outdated_quotation(draft, state, contents.get) else ()
    if draft is None or not (texts := list_quoted_texts(draft)):
        return ()
    lookup = await asking.read_texts(TextRequest(texts, (), build_grammar_settings()))
    if any(text not in lookup.contents for text in texts):
        return (QuotationErased(draft_id),)
    if any(place.comment > 0 for place in state.due_erasures):
        raise Outage("a deleted comment is being erased, and the draft may quote it")
    return ()


def list_drafts_being_approved(asked: GatherRequest) -> dict[DraftId, None]:
    """Return the ids of the drafts that the inbound approves by reaction or command, as the keys of a dict."""
    draft_ids: dict[DraftId, None] = {}
    if isinstance(asked.inbound, DraftJudged) and asked.inbound.approves:
        draft_ids[asked.inbound.draft] = None
    for command, thread in asked.commands:
        if isinstance(command, Approve):
            candidates = list_candidate_drafts(command.draft, thread, asked.state)
            draft_ids |= dict.fromkeys(candidates if len(candidates) == 1 else ())
    return draft_ids


async def _inspect_draft_comment(draft_id: DraftId, asked: GatherRequest, asking: GatherSources) -> DraftCommentSeen:
    """Fetch the comment that proposes a draft, and return what it shows.

    A draft that is not posted yet can only be approved later.
    """
    state = asked.state
    draft = OPEN_DRAFTS.of(state).get(draft_id)
    if draft is None or draft.body is None:
        return DraftCommentSeen(draft_id)
    draft_body = draft.body
    if draft.comment is None and (action_id := find_draft_comment_in_outbox(draft_id, state)):
        comment_id = await fetch_posted_comment_id(action_id, asked, asking)
        if comment_id is None:
            return DraftCommentSeen(draft_id, draft.body, FOREVER)
        draft = replace(draft, comment=comment_id)
    item = state.items.get(draft.item)
    issue_body_id = item.body if item is not None else None
    other_sections = {
        SECTION_ASPECTS[purpose]: section.body
        for purpose, table in SECTION_TABLES.items()
        if purpose is not draft.purpose and (section := table.of(state).get(draft.item))
    }
    texts = tuple(filter(None, (draft.body, issue_body_id, *other_sections.values())))
    contents = (await asking.read_texts(TextRequest(texts, (), build_grammar_settings()))).contents
    comment = await _fetch_draft_comment(asking, draft, state, asked.own)
    if comment is not None:
        times = comment_notes.compute_comment_times(comment, draft_id, state)
        comment = replace(comment, since=times.since, edited=times.edited)
    body = contents.get(issue_body_id, "") if issue_body_id is not None else ""
    for aspect, text in other_sections.items():
        with suppress(SectionPlacementError):  # then that section is not in the body either
            body = place_section(body, aspect, contents.get(text))
    return comment_check.compare_comment_with_draft(draft_id, draft, contents.get(draft_body), body, comment)


async def _read_comparison(seen: DraftCommentSeen, asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Add to ``seen`` what the approval of a comparison links, which gaps it leaves, and the section that it writes."""
    state = asked.state
    draft = OPEN_DRAFTS.of(state).get(seen.draft)
    if seen.text is None or draft is None or draft.purpose is not DraftPurpose.LINK_THEORY:
        return (seen,), ()
    plan = state.items[draft.item]
    sources = (plan.body, *(text for _, text in draft.steps))
    request = TextRequest(tuple(filter(None, (seen.text, *sources))), (), build_grammar_settings())
    contents = (await asking.read_texts(request)).contents
    shown_text = contents.get(seen.text, "")
    listed_items = drop_plans_above(new_links.read_listed_items(shown_text, draft, state), plan.id, state)
    asked.wanted.update(map(keys.make_item_key, list_items_to_read(listed_items, state)))
    audience = Audience(state, contents.get, asked.pages, state.repositories[plan.id.repo].snapshot)
    approved = read_approved_comparison(seen.draft, draft, shown_text, audience)
    if approved is None:
        return (seen, QuotationErased(seen.draft)), ()
    seen = replace(seen, listed_items=listed_items, gaps=approved.gaps, answers=approved.answers)
    if comment_check.is_same_text(approved.section, shown_text):
        return (seen,), ()
    trimmed = make_salted_text(approved.section, asked.salt(), Place(plan.id.repo, plan.id.number))
    return (replace(seen, trimmed=trimmed.id, engine=approved.engine),), (trimmed,)


async def _read_edited_draft(
    asking: GatherSources, inbound: Inbound, state: State, salt: Callable[[], bytes]
) -> GatheredDetails:
    """Return the details and the new text of a draft whose proposal a person has edited.

    Return a ``DraftCommentSeen`` with the flaw if that text cannot be used, and nothing if the draft did not change.
    """
    if not isinstance(inbound, CommentWritten) or not inbound.edited or inbound.source.sender.bot:
        return (), ()
    item = inbound.item.id
    comment = inbound.comment
    draft_id = find_draft_in_comment(item, comment.id, state)
    if comment.body is None or draft_id is None:
        return (), ()
    draft = OPEN_DRAFTS.of(state)[draft_id]
    lookup = await asking.read_texts(
        TextRequest(tuple(filter(None, (comment.body, draft.body))), (), build_grammar_settings())
    )
    edited_text = comment_check.extract_draft_text(lookup.contents.get(comment.body))
    old_text = lookup.contents.get(draft.body) if draft.body is not None else None
    if edited_text is None or comment_check.is_same_text(edited_text, old_text):
        return (), ()
    current_comment = await _fetch_draft_comment(asking, draft, state, inbound.source.installation)
    is_superseded = comment_check.is_edit_superseded(comment, edited_text, current_comment)
    if is_superseded and comment_notes.find_pending_note(draft_id, state):
        raise Outage("a note that may have overwritten the edit is not yet recorded as written")
    if is_superseded and not comment_notes.was_overwritten_by_note(comment.updated_at, current_comment, draft):
        return (), ()
    flaw = comment_check.find_text_flaw(edited_text)
    if flaw is not None:
        return (DraftCommentSeen(draft_id, flaw=flaw),), ()
    place = make_notes_place(draft_id, item) if draft.quotes else Place(item.repo, item.number)
    text = make_salted_text(edited_text, salt(), place)
    overwritten = (DraftCommentEditOverwritten(),) if is_superseded else ()
    return (DraftEditedByPerson(text.id), *overwritten), (text,)


async def _fetch_draft_comment(
    asking: GatherSources, draft: Draft, state: State, own_installation: InstallationId | None
) -> CurrentComment | None:
    """Fetch the comment that proposes ``draft``, as it is on GitHub now."""
    repository = state.repositories.get(draft.item.repo)
    if draft.comment is None or repository is None or repository.installation is None:
        return None
    origin = Origin(draft.item, draft.comment)
    call = build_comment_call(repository.installation, repository.snapshot.name, origin)
    (outcome,) = await ask_github(asking, (call,), own_installation)
    return read_current_comment(outcome)


NEEDS = DecisionNeeds(_list_state_keys, _list_people_to_check, _gather_details)
