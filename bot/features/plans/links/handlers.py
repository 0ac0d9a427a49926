"""Carries out ``/ecos link``, ``/ecos unlink`` and ``/ecos confirm``, and the calls of the tool ``link``."""

from collections.abc import Container, Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Relation, RepoId, TextId
from bot.commands.arguments import ArgumentSlot
from bot.commands.catalogue import get_command_spec
from bot.features.plans.links import commands as syntax
from bot.features.plans.links import suggested
from bot.features.plans.links.plan_sequence import (
    OverrulingConfirmed,
    SequenceOverruled,
    is_implied_only_by_sequence,
    list_sequence_keys,
)
from bot.features.plans.links.quotations import list_answer_facts
from bot.features.plans.links.texts import (
    LinkConfirmed,
    MentionsConfirmed,
    NotSuggested,
    ParentRefused,
    SuggestionsRejected,
    UnlinkConfirmed,
)
from bot.features.plans.links.undo import LinksRemoved, build_decline_facts
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    predict_command_item,
    resolve_command_item,
)
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.upstream import is_upstream
from bot.orchestrator.say.guesses import find_guessed_links
from bot.record.fact import DELETED_TEXT_TIME, TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound, RepositorySnapshot
from bot.record.kind import Fact, kind
from bot.record.link import Link, Origin, Provenance
from bot.record.link_facts import LinkAddedByCommand, LinkMentionConfirmed
from bot.record.log_text import LogFormatter, format_provenance
from bot.record.message import LateCommandSkipped, MistakeKind, MistakeNoted
from bot.record.observed import Change, LateCommandSkipReason
from bot.record.text import Span
from bot.state.keys import make_item_key
from bot.state.model import Proof, State
from bot.state.repo_settings import find_master_issues
from bot.state.visibility import may_link_items
from bot.text.mentions import ItemMention
from bot.work.pulls import has_pull_as_parent


@kind("link-called")
class LinkCalled(FeatureInbound):
    """A call of the tool ``link`` by somebody who may work on ``item``, which is one end of the link.

    The call counts as a command in that item's thread.
    """

    item: IssueId
    link: Link
    provenance: Provenance

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} called link: {log.format_link(self.link)}"


def decide_link_call(inbound: Inbound, situation: Situation) -> Decision:
    """Declare the link that a call of the tool ``link`` asks for, or answer that there is no such item."""
    if not isinstance(inbound, LinkCalled):
        return EMPTY_DECISION
    if find_thread_for_link(inbound.link, {inbound.item.repo}, situation.known) is None:
        return Decision((TerminalCommandAnswered((MistakeNoted(MistakeKind.NO_SUCH_ITEM),)),))
    origin = Origin(inbound.item)  # without a thread, `closes` would count as the holder's `done`
    declared = LinkAddedByCommand(inbound.link, origin, inbound.provenance, situation.now)
    return Decision((*_declare_link(declared, situation.known).facts, TerminalCommandAnswered(())))


def find_thread_for_link(link: Link, repos: Container[RepoId], state: State) -> IssueId | None:
    """Return the end of ``link`` in whose thread somebody with triage rights in ``repos`` could state it, if any."""
    awaited = link.target if link.relation is Relation.DEPENDS_ON else None
    for thread, other in ((link.source, link.target), (link.target, link.source)):
        linkable = other == awaited or not is_upstream(other, state)
        if linkable and thread.repo in repos and may_link_items(state, thread, other):
            return thread
    return None


def _handle_link_command(command: syntax.Link, speaker: Speaker, situation: Situation) -> CommandAnswer:
    ends = _resolve_link_ends(command, speaker, situation)
    if isinstance(ends, MistakeNoted):
        return CommandAnswer(ends)
    source, target = reversed(ends) if command.inverse else ends
    link = Link(source, command.relation, target)
    for mention in {command.target, command.source} - {*_list_added_dependencies(command)}:
        if mention and name_lookup.find_foreign_ref(mention, speaker.repository, situation.known):
            words = Span(speaker.text, mention.start, mention.end)
            return CommandAnswer(MistakeNoted(MistakeKind.NO_SUCH_ITEM, words))
    record = situation.known.links.get(link)
    if record and record.native.declined is not None and speaker.is_late_and_written_before(record.native.heard_at):
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.OVERRULED, "link"))
    declared = LinkAddedByCommand(link, speaker.origin, speaker.provenance, speaker.at)
    answer = _declare_link(declared, situation.known)
    ties = tuple(list_answer_facts(command, link, speaker, situation))
    # A quotation also ties work that is linked already to its task.
    message = LinkConfirmed(link) if ties and isinstance(answer.message, LinkConfirmed) else answer.message
    return replace(answer, message=message, facts=(*answer.facts, *ties))


def _declare_link(declared: LinkAddedByCommand, state: State) -> CommandAnswer:
    """Return the reply and the facts for declaring a link, which may exist already or be refused."""
    link = declared.link
    record = state.links.get(declared.link)
    if has_pull_as_parent(link, state):
        return CommandAnswer(ParentRefused(link))
    if record is not None and record.declaration is not None and not record.was_undone_on_github:
        # If GitHub does not show the link yet, repeating the command makes ecos try again.
        # A link that a draft has made becomes the speaker's, so that it stays if the draft is undone.
        is_renewed = record.native.mirror_failure or record.declaration.draft
        return CommandAnswer(LinkConfirmed(link, news=False), (declared,) if is_renewed else ())
    return CommandAnswer(LinkConfirmed(link), (declared,))


def _list_added_dependencies(command: syntax.Link) -> tuple[ItemMention, ...]:
    """Return the mention of the dependency that ``command`` adds, if it adds one.

    An item outside the ecosystem can only be linked as a dependency.
    """
    waits = command.relation is Relation.DEPENDS_ON and not command.inverse
    return (command.target,) if waits else ()


def _list_ends_that_may_lose_blockers(command: syntax.Link | syntax.Confirm) -> tuple[ItemMention | None, ...]:
    """Return the mentions of both ends of the link, or nothing if its relation cannot take a blocker away."""
    is_harmless = command.relation in (Relation.DEPENDS_ON, Relation.USES)
    return () if is_harmless else (command.source, command.target)


def _handle_unlink_command(command: syntax.Unlink, speaker: Speaker, situation: Situation) -> CommandAnswer:
    ends = _resolve_link_ends(command, speaker, situation)
    if isinstance(ends, MistakeNoted):
        return CommandAnswer(ends)
    answer = _remove_links_between(ends, command, speaker, situation)
    rejected = suggested.find_named_suggestions(command, ends, speaker, situation.known)
    if not rejected or isinstance(answer.message, LateCommandSkipped | OverrulingConfirmed):
        return answer
    # The item may also mention the plan. Its link then goes together with the suggestion.
    removed = answer.message.links if isinstance(answer.message, UnlinkConfirmed) else ()
    if any(link.relation is Relation.DEPENDS_ON for link in removed):
        return answer  # The person means the dependency, and a former blocker may still be work.
    links = tuple(row.link for row in rejected)
    declined = build_decline_facts(tuple(link for row in rejected for link in row.list_links_to_reject()), speaker)
    recorded = LinksRemoved(_get_thread(ends[0], speaker), links, speaker.provenance, speaker.at)
    return CommandAnswer(SuggestionsRejected(links, removed), (*answer.facts, *declined, recorded))


def _get_thread(named_item: IssueId, speaker: Speaker) -> IssueId:
    """Return the item at which ``/ecos undo`` finds a command. On the terminal, that is the item after ``from``."""
    return speaker.origin.item if speaker.origin else named_item


def _remove_links_between(
    ends: tuple[IssueId, IssueId], command: syntax.Unlink, speaker: Speaker, situation: Situation
) -> CommandAnswer:
    records = situation.known.links
    existing_links = _list_links_between(ends, situation)
    source, target = reversed(ends) if command.inverse else ends
    sequence_link = Link(source, Relation.DEPENDS_ON, target)
    # An unlink that failed at its time says nothing about an order that the plan may have got since.
    has_failed = speaker.late is not None and bool(speaker.late.counted)
    may_overrule = command.relation in (None, Relation.DEPENDS_ON) and not has_failed
    if may_overrule and is_implied_only_by_sequence(sequence_link, speaker, situation.known):
        return CommandAnswer(
            OverrulingConfirmed(sequence_link), (SequenceOverruled(sequence_link, speaker.provenance),)
        )
    if not existing_links:
        unknown = _note_mistake(MistakeKind.NO_SUCH_LINK, command, speaker)
        return CommandAnswer(unknown, is_for_other_ledgers=True)
    matching_links = tuple(
        link
        for link in existing_links
        if (link.source == source or link.relation is Relation.RELATES) and command.relation in (None, link.relation)
    )
    # Whoever names a dependency's item means the dependency, and a former blocker may still be work.
    if command.relation is None and all(link.relation is not Relation.DEPENDS_ON for link in matching_links):
        matching_links += tuple(link for link in existing_links if _is_work_link(link, source, situation.known))
    if speaker.has_run:  # It ran before a restore, so only what a newer text states again stays.
        matching_links = tuple(
            link for link in matching_links if not _is_stated_by_newer_text((link,), speaker, situation.known)
        )
    elif _is_stated_by_newer_text(matching_links, speaker, situation.known):
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.EDITED, "unlink"))
    removed_links = tuple(link for link in matching_links if records[link].declaration or records[link].active_proofs)
    foreign_native_links = tuple(link for link in matching_links if records[link].native.is_made_by_others)
    confirmed = UnlinkConfirmed(removed_links, foreign_native_links, () if matching_links else existing_links)
    if not removed_links:
        return CommandAnswer(confirmed, failed=True, is_for_other_ledgers=True)
    removed = LinksRemoved(_get_thread(ends[0], speaker), removed_links, speaker.provenance, speaker.at)
    facts: tuple[Fact, ...] = (*build_decline_facts(removed_links, speaker), removed)
    if sequence_link in removed_links and is_implied_only_by_sequence(
        sequence_link, speaker, situation.with_facts_applied(facts).known
    ):
        # Otherwise the order of a plan would take the place of the dependency.
        facts += (SequenceOverruled(sequence_link, speaker.provenance),)
    return CommandAnswer(confirmed, facts)


def _is_work_link(link: Link, plan: IssueId, state: State) -> bool:
    """Return whether ``link`` makes its source work of ``plan``. A pull request for a plain issue is no such work."""
    is_for_master = link.relation in (Relation.IMPLEMENTS, Relation.CLOSES) and plan in find_master_issues(state)
    return link.target == plan and (link.relation is Relation.PART_OF or is_for_master)


def _handle_confirm_command(command: syntax.Confirm, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if command.target is None:
        return _confirm_all(command, speaker, situation)
    ends = _resolve_link_ends(command, speaker, situation)
    if isinstance(ends, MistakeNoted):
        return CommandAnswer(ends)
    if named := suggested.find_named_suggestions(command, ends, speaker, situation.known):
        return suggested.confirm_suggestions(named, _get_thread(ends[0], speaker), speaker, situation)
    return _confirm_mentions(ends, command, speaker, situation)


def _confirm_all(command: syntax.Confirm, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if command.relation is not None:
        return CommandAnswer(MistakeNoted(MistakeKind.MISSING_ARGUMENT, None, "confirm", ArgumentSlot.TARGET.value))
    plan = resolve_command_item(command.source, ArgumentSlot.SOURCE, command, speaker, situation)
    if isinstance(plan, MistakeNoted):
        return CommandAnswer(plan)
    if speaker.repository and speaker.repository.id != plan.repo:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="confirm"))
    return suggested.confirm_listed_suggestions(plan, speaker, situation)


def _confirm_mentions(
    ends: tuple[IssueId, IssueId], command: syntax.Confirm, speaker: Speaker, situation: Situation
) -> CommandAnswer:
    records = situation.known.links
    existing_links = _list_links_between(ends, situation)
    unconfirmed = (link for link in existing_links if not records[link].is_confirmed)
    links = tuple(link for link in unconfirmed if _matches_confirm_command(link, command, ends))
    if _is_stated_by_newer_text(links, speaker, situation.known):
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.EDITED, "confirm"))
    if not links:
        guessed = tuple(
            link
            for link in find_guessed_links(existing_links, situation.known)
            if _matches_confirm_command(link, command, ends)
        )
        only_relate = all(link.relation is Relation.RELATES for link in existing_links)
        plans = [end for end in ends if end in find_master_issues(situation.known)]
        if not guessed and plans and command.relation is None and only_relate:
            (item,) = set(ends) - {plans[0]}
            return CommandAnswer(NotSuggested(item, plans[0]))
        if not guessed:
            return CommandAnswer(_note_mistake(MistakeKind.NOTHING_UNCONFIRMED, command, speaker))
        declared = (LinkAddedByCommand(link, speaker.origin, speaker.provenance, speaker.at) for link in guessed)
        return CommandAnswer(MentionsConfirmed(guessed), tuple(declared))
    facts = tuple(
        LinkMentionConfirmed(link, speaker.provenance, _list_proof_text_ids(records[link].active_proofs))
        for link in links
    )
    return CommandAnswer(MentionsConfirmed(links), facts)


def _is_stated_by_newer_text(links: tuple[Link, ...], speaker: Speaker, state: State) -> bool:
    """Return whether one of ``links`` is stated by a text that the writer of a late command could not have read."""
    if speaker.late is None:
        return False
    for origin in {proof.origin for link in links for proof in state.links[link].active_proofs}:
        if origin.comment:
            statement = state.statements.get(origin)
            if (
                statement is not None
                and statement.written_at != DELETED_TEXT_TIME
                and speaker.is_late_and_written_before(statement.written_at)
            ):
                return True
        elif Change(origin.item, LateCommandSkipReason.EDITED) in speaker.late.changes:
            return True
    return False


def _describe_subject(command: syntax.Link | syntax.Unlink | syntax.Confirm) -> CommandSubject:
    """Return what a link command is about, which ecos needs to decide whether a late command still applies."""
    if command.target is None:
        return CommandSubject((command.source,), (LateCommandSkipReason.CLOSED,), is_lasting=True)
    ends = command.source, command.target
    edits = () if isinstance(command, syntax.Link) else (LateCommandSkipReason.EDITED,)
    if isinstance(command, syntax.Unlink):
        return CommandSubject(ends, inspects=edits, matter="link", undoes=True, is_lasting=True)
    return CommandSubject(ends, (LateCommandSkipReason.CLOSED,), edits, matter="link", is_lasting=True)


def _list_proof_text_ids(proofs: tuple[Proof, ...]) -> tuple[TextId, ...]:
    return tuple(sorted({proof.words.text for proof in proofs}))


def _list_links_between(ends: tuple[IssueId, IssueId], situation: Situation) -> tuple[Link, ...]:
    """List the links between the two ``ends``, in both directions."""
    links = situation.known.list_links_in_effect(ends[0])
    return tuple(link for link in links if {link.source, link.target} == set(ends))


def _matches_confirm_command(link: Link, command: syntax.Confirm, ends: tuple[IssueId, IssueId]) -> bool:
    """Return whether ``command`` applies to ``link``.

    A relation has a direction, except for the plain mention. A command without a relation applies to all
    links in both directions.
    """
    if command.relation is None:
        return True
    source, _ = reversed(ends) if command.inverse else ends
    directed = link.source == source or link.relation is Relation.RELATES
    return command.relation is link.relation and directed


def _list_removable_links(
    command: syntax.Unlink, thread: IssueId, repository: RepositorySnapshot, state: State
) -> Iterator[Link]:
    """Yield the links between the two items that an ``/ecos unlink`` names."""
    first = predict_command_item(command.source, thread, repository, state)
    ends = {first, predict_command_item(command.target, thread, repository, state)}
    if not first:
        return
    for link in state.links_of.get(first, ()):
        if {link.source, link.target} == ends:
            yield link


def _resolve_link_ends(
    command: syntax.Link | syntax.Unlink | syntax.Confirm, speaker: Speaker, situation: Situation
) -> tuple[IssueId, IssueId] | MistakeNoted:
    """Return the source and target items that ``command`` names, or the mistake that keeps it from running."""
    source = resolve_command_item(command.source, ArgumentSlot.SOURCE, command, speaker, situation)
    if isinstance(source, MistakeNoted):
        return source
    target = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(target, MistakeNoted):
        return target
    repository = speaker.repository
    if source == target:
        return _note_mistake(MistakeKind.SELF_LINK, command, speaker)
    if repository and repository.id not in (source.repo, target.repo):
        # the speaker's right is for this repository, and only its readers can see where the link came from
        return _note_mistake(MistakeKind.LINK_ELSEWHERE, command, speaker)
    return source, target


def _note_mistake(
    mistake: MistakeKind, command: syntax.Link | syntax.Unlink | syntax.Confirm, speaker: Speaker
) -> MistakeNoted:
    """Return the message for a ``mistake`` about the two ends of a link, with the words that name its target."""
    words = Span(speaker.text, command.target.start, command.target.end) if command.target else None
    return MistakeNoted(mistake, words, get_command_spec(command).name)


NEEDS = DecisionNeeds(
    lambda call, _: map(make_item_key, (call.link.source, call.link.target)) if isinstance(call, LinkCalled) else ()
)
COMMAND_HANDLERS = (
    CommandHandler(
        syntax.Link,
        _handle_link_command,
        awaits=_list_added_dependencies,
        regroups=_list_ends_that_may_lose_blockers,
        subject=_describe_subject,
    ),
    CommandHandler(
        syntax.Unlink,
        _handle_unlink_command,
        reads=lambda *arguments: (*list_sequence_keys(*arguments), *suggested.list_suggestion_keys(*arguments)),
        removes=_list_removable_links,
        subject=_describe_subject,
    ),
    CommandHandler(
        syntax.Confirm,
        _handle_confirm_command,
        reads=suggested.list_suggestion_keys,
        elsewhere=suggested.list_repos_of_suggested_pulls,
        regroups=_list_ends_that_may_lose_blockers,
        subject=_describe_subject,
    ),
)
