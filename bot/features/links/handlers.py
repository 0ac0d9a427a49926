"""What ``/ecos link``, ``/ecos unlink`` and ``/ecos confirm`` do, and the tool ``link``."""

from collections.abc import Container, Iterator

from bot.commands.arguments import ArgumentSlot
from bot.commands.catalogue import get_command_spec
from bot.features.links import commands as syntax
from bot.features.links.order import (
    OrderOverruled,
    OverrulingConfirmed,
    is_only_ordered,
    list_order_keys,
)
from bot.features.links.texts import (
    LinkConfirmed,
    MentionsConfirmed,
    ParentRefused,
    UnlinkConfirmed,
)
from bot.features.links.undo import LinksRemoved, declined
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
from bot.orchestrator.inputs.needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.upstream import is_upstream
from bot.orchestrator.say.guesses import find_guessed_links
from bot.orchestrator.say.log_text import LogDescription, format_provenance
from bot.record.fact import DELETED_TEXT_TIME, OperatorAnswered
from bot.record.inbound import FeatureInbound, Inbound, RepositorySnapshot
from bot.record.kind import Fact, kind
from bot.record.link import Link, LinkDeclared, LinkVouched, Origin, Provenance
from bot.record.message import MistakeKind, MistakeNoted, NotRun
from bot.record.observed import Change, Hindrance
from bot.record.text import Span
from bot.state.keys import make_item_key
from bot.state.model import Proof, State
from bot.state.visibility import may_link_items
from bot.text.mentions import Mention
from bot.vocabulary import IssueId, Relation, RepoId, TextId
from bot.work.pulls import has_pull_as_parent


@kind("link-called")
class LinkCalled(FeatureInbound):
    """A call by somebody who may work on ``item``, an end of ``link``. It counts as a command in that thread."""

    item: IssueId
    link: Link
    provenance: Provenance


def called(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, LinkCalled):
        return EMPTY_DECISION
    if thread_for(inbound.link, {inbound.item.repo}, situation.known) is None:
        return Decision((OperatorAnswered((MistakeNoted(MistakeKind.NO_SUCH_ITEM),)),))
    origin = Origin(inbound.item)  # without a thread, `closes` would count as the holder's `done`
    declared = LinkDeclared(inbound.link, origin, inbound.provenance, situation.now)
    return Decision((*_declare(declared, situation.known).facts, OperatorAnswered(())))


def thread_for(link: Link, repos: Container[RepoId], state: State) -> IssueId | None:
    """The end in whose thread somebody with triage rights in ``repos`` could state ``link``."""
    awaited = link.target if link.relation is Relation.DEPENDS_ON else None
    for here, there in ((link.source, link.target), (link.target, link.source)):
        linkable = there == awaited or not is_upstream(there, state)
        if linkable and here.repo in repos and may_link_items(state, here, there):
            return here
    return None


def _link(command: syntax.Link, speaker: Speaker, situation: Situation) -> CommandAnswer:
    ends = _ends(command, speaker, situation)
    if isinstance(ends, MistakeNoted):
        return CommandAnswer(ends)
    source, target = reversed(ends) if command.inverse else ends
    link = Link(source, command.relation, target)
    for mention in {command.target, command.source} - {*_awaited(command)}:
        if mention and name_lookup.find_foreign_ref(mention, speaker.repository, situation.known):
            words = Span(speaker.text, mention.start, mention.end)
            return CommandAnswer(MistakeNoted(MistakeKind.NO_SUCH_ITEM, words))
    record = situation.known.links.get(link)
    if (
        record
        and record.native.declined is not None
        and speaker.is_late_and_written_before(record.native.heard_at)
    ):
        return CommandAnswer(NotRun(Hindrance.OVERRULED, "link"))
    declared = LinkDeclared(link, speaker.origin, speaker.provenance, speaker.at)
    return _declare(declared, situation.known)


def _declare(declared: LinkDeclared, state: State) -> CommandAnswer:
    link = declared.link
    record = state.links.get(declared.link)
    if has_pull_as_parent(link, state):
        return CommandAnswer(ParentRefused(link))
    if record is not None and record.declaration is not None and not record.was_undone_on_github:
        # if GitHub does not show the link yet, repeating the command makes ecos try again
        again = (declared,) if record.native.mirror_failure else ()
        return CommandAnswer(LinkConfirmed(link, news=False), again)
    return CommandAnswer(LinkConfirmed(link), (declared,))


def _awaited(command: syntax.Link) -> tuple[Mention, ...]:
    """The dependency that ``command`` adds. An item outside the ecosystem can only be linked as a dependency."""
    waits = command.relation is Relation.DEPENDS_ON and not command.inverse
    return (command.target,) if waits else ()


def _name_regrouped(command: syntax.Link | syntax.Confirm) -> tuple[Mention | None, ...]:
    """Name both ends, unless the relation cannot take a blocker away."""
    is_harmless = command.relation in (Relation.DEPENDS_ON, Relation.USES)
    return () if is_harmless else (command.source, command.target)


def _unlink(command: syntax.Unlink, speaker: Speaker, situation: Situation) -> CommandAnswer:
    ends = _ends(command, speaker, situation)
    if isinstance(ends, MistakeNoted):
        return CommandAnswer(ends)
    records = situation.known.links
    between = _between(ends, situation)
    source, target = reversed(ends) if command.inverse else ends
    ordered = Link(source, Relation.DEPENDS_ON, target)
    # An unlink that failed at its time says nothing about an order that the plan may have got since.
    has_failed = speaker.late is not None and bool(speaker.late.counted)
    may_overrule = command.relation in (None, Relation.DEPENDS_ON) and not has_failed
    if may_overrule and is_only_ordered(ordered, speaker, situation.known):
        return CommandAnswer(
            OverrulingConfirmed(ordered), (OrderOverruled(ordered, speaker.provenance),)
        )
    if not between:
        unknown = MistakeNoted(MistakeKind.NO_SUCH_LINK, command="unlink")
        return CommandAnswer(unknown, is_for_other_ledgers=True)
    meant = tuple(
        link
        for link in between
        if (link.source == source or link.relation is Relation.RELATES)
        and command.relation in (None, link.relation)
    )
    if speaker.has_run:  # It ran before a restore, so only what a newer text states again stays.
        meant = tuple(
            link for link in meant if not _has_newer_text((link,), speaker, situation.known)
        )
    elif _has_newer_text(meant, speaker, situation.known):
        return CommandAnswer(NotRun(Hindrance.EDITED, "unlink"))
    gone = tuple(link for link in meant if records[link].declaration or records[link].active_proofs)
    stays = tuple(link for link in meant if records[link].native.is_made_by_others)
    confirmed = UnlinkConfirmed(gone, stays, () if meant else between)
    if not gone:
        return CommandAnswer(confirmed, failed=True, is_for_other_ledgers=True)
    thread = speaker.origin.item if speaker.origin else ends[0]
    removed = LinksRemoved(thread, gone, speaker.provenance, speaker.at)
    facts: tuple[Fact, ...] = (*declined(gone, speaker), removed)
    if ordered in gone and is_only_ordered(
        ordered, speaker, situation.with_facts_applied(facts).known
    ):
        # Otherwise the order of a plan would take the place of the dependency.
        facts += (OrderOverruled(ordered, speaker.provenance),)
    return CommandAnswer(confirmed, facts)


def _confirm(command: syntax.Confirm, speaker: Speaker, situation: Situation) -> CommandAnswer:
    ends = _ends(command, speaker, situation)
    if isinstance(ends, MistakeNoted):
        return CommandAnswer(ends)
    records = situation.known.links
    between = _between(ends, situation)
    unsure = (link for link in between if not records[link].is_confirmed)
    links = tuple(link for link in unsure if _is_meant(link, command, ends))
    if _has_newer_text(links, speaker, situation.known):
        return CommandAnswer(NotRun(Hindrance.EDITED, "confirm"))
    if not links:
        guessed = tuple(
            one
            for one in find_guessed_links(between, situation.known)
            if _is_meant(one, command, ends)
        )
        if not guessed:
            return CommandAnswer(MistakeNoted(MistakeKind.NOTHING_UNCONFIRMED, command="confirm"))
        declared = (
            LinkDeclared(one, speaker.origin, speaker.provenance, speaker.at) for one in guessed
        )
        return CommandAnswer(MentionsConfirmed(guessed), tuple(declared))
    facts = tuple(
        LinkVouched(link, speaker.provenance, _texts(records[link].active_proofs)) for link in links
    )
    return CommandAnswer(MentionsConfirmed(links), facts)


def _has_newer_text(links: tuple[Link, ...], speaker: Speaker, state: State) -> bool:
    """Whether a text that the writer of a late command could not have read states one of ``links``."""
    if speaker.late is None:
        return False
    for origin in {proof.origin for link in links for proof in state.links[link].active_proofs}:
        if origin.comment:
            statement = state.statements.get(origin)
            if (
                statement is not None
                and statement.at != DELETED_TEXT_TIME
                and speaker.is_late_and_written_before(statement.at)
            ):
                return True
        elif Change(origin.item, Hindrance.EDITED) in speaker.late.changes:
            return True
    return False


def _describe_subject(command: syntax.Link | syntax.Unlink | syntax.Confirm) -> CommandSubject:
    ends = command.source, command.target
    edits = () if isinstance(command, syntax.Link) else (Hindrance.EDITED,)
    if isinstance(command, syntax.Unlink):
        return CommandSubject(ends, inspects=edits, matter="link", undoes=True, is_lasting=True)
    return CommandSubject(ends, (Hindrance.CLOSED,), edits, matter="link", is_lasting=True)


def _texts(proofs: tuple[Proof, ...]) -> tuple[TextId, ...]:
    return tuple(sorted({proof.words.text for proof in proofs}))


def _between(ends: tuple[IssueId, IssueId], situation: Situation) -> tuple[Link, ...]:
    """The links between ``ends``, in both directions."""
    links = situation.known.list_links_in_effect(ends[0])
    return tuple(link for link in links if {link.source, link.target} == set(ends))


def _is_meant(link: Link, command: syntax.Confirm, ends: tuple[IssueId, IssueId]) -> bool:
    """Whether ``command`` is about ``link``.

    A relation has a direction, except for the plain mention. Without a relation, all links in both directions are
    meant.
    """
    if command.relation is None:
        return True
    source, _ = reversed(ends) if command.inverse else ends
    directed = link.source == source or link.relation is Relation.RELATES
    return command.relation is link.relation and directed


def _named(
    command: syntax.Unlink, here: IssueId, where: RepositorySnapshot, state: State
) -> Iterator[Link]:
    """The links between the items that ``command`` names."""
    first = predict_command_item(command.source, here, where, state)
    ends = {first, predict_command_item(command.target, here, where, state)}
    if not first:
        return
    for link in state.links_of.get(first, ()):
        if {link.source, link.target} == ends:
            yield link


def _ends(
    command: syntax.Link | syntax.Unlink | syntax.Confirm, speaker: Speaker, situation: Situation
) -> tuple[IssueId, IssueId] | MistakeNoted:
    source = resolve_command_item(command.source, ArgumentSlot.SOURCE, command, speaker, situation)
    if isinstance(source, MistakeNoted):
        return source
    target = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(target, MistakeNoted):
        return target
    here = speaker.repository
    name = get_command_spec(command).name
    if source == target:
        return MistakeNoted(MistakeKind.SELF_LINK, command=name)
    if here and here.id not in (source.repo, target.repo):
        # the speaker's right is for this repository, and only its readers can see where the link came from
        return MistakeNoted(MistakeKind.LINK_ELSEWHERE, command=name)
    return source, target


NEEDS = DecisionNeeds(
    lambda call, _: (
        map(make_item_key, (call.link.source, call.link.target))
        if isinstance(call, LinkCalled)
        else ()
    )
)
CALLED = LogDescription(
    LinkCalled,
    lambda call, log: (
        f"{format_provenance(call.provenance)} called link: {log.format_link(call.link)}"
    ),
)
MEANINGS = (
    CommandHandler(
        syntax.Link, _link, awaits=_awaited, regroups=_name_regrouped, subject=_describe_subject
    ),
    CommandHandler(
        syntax.Unlink, _unlink, reads=list_order_keys, removes=_named, subject=_describe_subject
    ),
    CommandHandler(syntax.Confirm, _confirm, regroups=_name_regrouped, subject=_describe_subject),
)
