"""Renders the replies to ``/ecos status`` and ``/ecos why``: an item's links, and the reasons for them.

The functions are pure, and reveal nothing that the readers of a thread may not read.
"""

from collections.abc import Callable, Iterable, Iterator
from copy import replace

from bot.basics.registry import Registry
from bot.basics.vocabulary import IssueId, Relation, Visibility
from bot.github.writes.classify import MAX_REASON_LENGTH
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.orchestrator.say.guesses import find_guessed_links
from bot.orchestrator.say.replies import render_message
from bot.orchestrator.say.reverts import render_revert_notices
from bot.orchestrator.say.suggestions import render_suggested_plans, render_waiting_count
from bot.orchestrator.say.unresolved import UnresolvedCause, find_unresolved_dependencies, locate_reference
from bot.orchestrator.say.wording import (
    TEXTS,
    format_minute,
    render_link_command,
    render_link_phrase,
    render_native_relation,
    truncate_list,
)
from bot.record.comment import split_comment_id
from bot.record.link import Link
from bot.record.log_text import hide_ghost_login
from bot.record.message import (
    LinkOriginsShown,
    StatusShown,
)
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.model import Proof
from bot.text.escape import quote_as_code
from bot.text.sentence_quotes import extract_sentence, hide_repositories_before_last_item
from bot.text.templates import Markdown
from bot.work.count import count_plan
from bot.work.endings import get_end_reason
from bot.work.plan import is_finished_plan
from bot.work.reasons import ReasonKind
from bot.work.references import BlockerReference
from bot.work.texts import describe_why_reference_is_unresolved, render_also_open, render_reasons, render_status

MAX_LISTED_NAMES = 10
"""The maximum number of names or texts that a notice in a reply lists."""


@render_message.register
def _render_status(message: StatusShown, audience: Audience) -> str:
    item = message.item
    texts = TEXTS[audience.language]
    links = audience.list_visible_links(item)
    snapshot = audience.state.items.get(item)
    heading = texts.status(
        name=audience.render_item_link(item),
        title=audience.render_title(item),
        state=texts.state(value=snapshot.state.value) if snapshot else "",
        work=_render_work_status(item, audience) if snapshot else "",
    )
    waiting = render_waiting_count(item, audience, audience.language)
    notices = (
        *render_revert_notices(item, audience, audience.language),
        f"{waiting}." if waiting else "",
        render_suggested_plans(item, audience),
        texts.lost_links() if audience.has_lost_links(item) else "",
        _render_unresolved_notice(item, audience),
        _render_unresolved_entries(item, audience),
        _render_unconfirmed_notice(item, audience),
    )
    notice_text = "\n\n".join(filter(None, notices))
    if snapshot is None and not links and not notice_text:
        return texts.unknown(name=audience.render_item_link(item))
    if not links:
        return f"{heading} {notice_text or texts.unlinked()}"
    link_rows = (_render_link_row(item, link, audience) for link in audience.list_strongest_links(item))
    rows = "\n".join(truncate_list([*dict.fromkeys(link_rows)], audience))
    return "\n\n".join(part for part in (heading, rows, _render_guesses(item, links, audience), notice_text) if part)


def _render_work_status(item: IssueId, audience: Audience) -> Markdown:
    """Render the status of ``item`` with its reasons, and the progress of its work."""
    standing = audience.work.explain_status(item)
    language = audience.language
    count = count_plan(item, audience.work)
    if is_finished_plan(item, audience.work):
        return TEXTS[language].finished_plan(total=count.total)
    shows_total = count.items or item in audience.work.masters
    reasons = standing.reasons
    if not _may_quote_references(audience):
        reasons = tuple(
            replace(reason, quotes=()) if reason.why is ReasonKind.UNRESOLVED else reason for reason in reasons
        )
    return TEXTS[language].standing(
        status=render_status(standing.status, language),
        reasons=render_reasons(
            reasons, audience.render_item_link, language, audience.words, in_thread=audience.where is not None
        ),
        done=count.done,
        total=count.total if shows_total else 0,
        also_open=render_also_open(count.also_open, language),
    )


def _may_quote_references(audience: Audience) -> bool:
    """Return whether a reply may quote unresolved references, which it may not in a public repository.

    The words may name a private repository, and a reply would outlast their correction.
    """
    return audience.where is None or audience.where.visibility is not Visibility.PUBLIC


def _render_link_row(item: IssueId, link: Link, audience: Audience) -> str:
    """Render the list row for one link of ``item``: the relation, and the other item with its title and state."""
    other = get_other_end(link, item)
    if link.relation is Relation.RELATES:
        link = audience.work.find_part_link(item, other) or link
    snapshot = audience.state.items.get(other)
    texts = TEXTS[audience.language]
    state_suffix = f" · {texts.state(value=snapshot.state.value)}" if snapshot else ""
    if get_end_reason(other, audience.state) is ReasonKind.UNMERGED:
        state_suffix = f" · {texts.unmerged()}"
    if link.relation is Relation.DEPENDS_ON and link.source == item and audience.state.links[link].is_alternative:
        state_suffix += f" {texts.alternative_note()}"
    return f"- {render_link_phrase(item, link, audience)}{audience.render_title(other)}{state_suffix}"


def _render_unresolved_notice(item: IssueId, audience: Audience) -> str:
    """Render the notice about stated dependencies of ``item`` that its own readers cannot find."""
    if references := audience.work.list_unresolved_blocker_references(item):
        places = dict.fromkeys(
            _describe_reference_location(reference, audience) for reference in references[:MAX_LISTED_NAMES]
        )
        return TEXTS[audience.language].check_references(places=Markdown(", ").join(places))
    repository = audience.state.repositories[item.repo].snapshot
    unresolved_dependencies = (
        find_unresolved_dependencies(item, replace(audience, where=repository)) if audience.is_open(item) else ()
    )
    named = (
        dependency
        for dependency in unresolved_dependencies
        if dependency.words and dependency.cause is not UnresolvedCause.LATE
    )
    count = sum(not dependency.inverse for dependency in named)
    if count and audience.where is None:
        return TEXTS[audience.language].unfound_on_github(count=count)
    causes = describe_why_reference_is_unresolved(audience.language)
    return TEXTS[audience.language].unfound(count=count, causes=causes) if count else ""


def _render_unresolved_entries(plan: IssueId, audience: Audience) -> str:
    """Render the entries of ``plan`` whose item is missing or hidden. They have no link that could show them."""
    entries = [entry for entry in audience.work.get_plan_entry_listing(plan).entries if entry.unresolved]
    if not entries:
        return ""
    texts = TEXTS[audience.language]
    source = audience.words(PLAN_ENTRIES.of(audience.state)[plan].text)
    if source is None:
        return ""
    rows = [
        texts.unfound_entry(
            line=source.count("\n", 0, entry.start) + 1,
            words=Markdown(quote_as_code(words)) if _may_quote_references(audience) else "",
        )
        for entry, words in zip(entries, audience.get_entry_texts(plan, entries), strict=True)
    ]
    return texts.unfound_entries(
        rows=map(Markdown, truncate_list(rows, audience, MAX_LISTED_NAMES)),
        causes=describe_why_reference_is_unresolved(audience.language),
    )


def _describe_reference_location(reference: BlockerReference, audience: Audience) -> Markdown:
    origin = reference.origin
    return TEXTS[audience.language].reference_place(
        name=audience.render_item_link(origin.item),
        line=locate_reference(reference, audience).line,
        login=audience.state.statements[origin].provenance.login if origin.comment else "",
    )


def _render_guesses(item: IssueId, links: list[Link], audience: Audience) -> str:
    """Render the links that the texts behind ``links`` may mean, each with the command that confirms it."""
    texts = TEXTS[audience.language]
    rows = [
        texts.guess(
            link=render_link_phrase(item, link, audience), command=render_link_command(link, audience, "confirm")
        )
        for link in find_guessed_links(links, audience.state)
    ]
    return "\n".join((texts.guesses(), *truncate_list(rows, audience, MAX_LISTED_NAMES))) if rows else ""


def _render_unconfirmed_notice(item: IssueId, audience: Audience) -> str:
    """Render the notice that names the items to which ``item`` has unconfirmed links."""
    confirmed = audience.list_visible_links(item)
    others = {
        get_other_end(link, item)
        for link in audience.list_visible_links(item, confirmed=False)
        if link not in confirmed
    }
    names = Markdown(", ").join(audience.render_item_link(other) for other in sorted(others)[:MAX_LISTED_NAMES])
    left_out = max(0, len(others) - MAX_LISTED_NAMES)
    return TEXTS[audience.language].unconfirmed(names=names, more=left_out) if others else ""


@render_message.register
def _render_why(message: LinkOriginsShown, audience: Audience) -> str:
    item = message.item
    texts = TEXTS[audience.language]
    links = audience.list_visible_links(item, confirmed=False)
    rows = truncate_list(["\n".join(_render_link_reasons(item, link, audience)) for link in links], audience)
    name = audience.render_item_link(item)
    link_section = texts.why(name=name, rows=map(Markdown, rows)) if rows else texts.why_not(name=name)
    feature_lines = "\n".join(line for explain in WHY_EXPLAINERS.rows for line in explain(item, audience))
    return "\n\n".join(
        part
        for part in (
            link_section,
            _render_guesses(item, audience.list_visible_links(item), audience),
            _explain_sequence(item, audience),
            _render_partly_read_notice(item, audience),
            feature_lines,
        )
        if part
    )


def _explain_sequence(item: IssueId, audience: Audience) -> str:
    """Quote the words by which a plan's order makes ``item`` wait. Such an order is not stored as a link."""
    reasons = [reason for reason in audience.work.explain_status(item).reasons if reason.why is ReasonKind.ORDER]
    words = render_reasons(reasons, audience.render_item_link, audience.language, audience.words)
    return f"{audience.render_item_link(item)} {words}." if reasons else ""


def _render_partly_read_notice(item: IssueId, audience: Audience) -> str:
    """Render the notice about texts of ``item`` that were read or linked only in part."""
    templates = TEXTS[audience.language]
    statements = ((origin, audience.state.statements[origin]) for origin in audience.state.origins_of.get(item, ()))
    texts = [
        templates.partly_read(
            comment=bool(origin.comment), login=statement.provenance.login, at=format_minute(statement.written_at)
        )
        for origin, statement in statements
        if statement.is_partial
    ]
    joined_texts = Markdown("; ").join(texts[:MAX_LISTED_NAMES])
    return templates.partly(texts=joined_texts, more=max(0, len(texts) - MAX_LISTED_NAMES)) if texts else ""


def _render_link_reasons(item: IssueId, link: Link, audience: Audience) -> Iterator[str]:
    """Yield a line for ``link``, followed by indented lines that say why the link exists."""
    record = audience.state.links[link]
    texts = TEXTS[audience.language]
    unconfirmed_note = "" if record.is_confirmed else Markdown(" {}").format(texts.not_confirmed())
    yield Markdown("- {}{}").format(render_link_phrase(item, link, audience), unconfirmed_note)
    reasons = []
    if record.declaration is not None:
        provenance = record.declaration.provenance
        draft = record.declaration.draft or ""
        reasons.append(texts.by_command(login=provenance.login, right=provenance.right.name.lower(), draft=draft))
    if record.vouched is not None:
        provenance = record.vouched.provenance
        reasons.append(texts.confirmed_by(login=provenance.login, right=provenance.right.name.lower()))
    if record.native.by is not None:
        login = hide_ghost_login(record.native.by.login)
        reasons.append(texts.made_native(login=login, native=render_native_relation(link, audience)))
    if audience.where is None and record.native.mirror_failure:
        # the reason may be hidden from the readers of a thread
        quote = record.native.refusal and quote_as_code(record.native.refusal, MAX_REASON_LENGTH)
        reasons.append(texts.unmirrored(end=record.native.mirror_failure.value, said=Markdown(quote)))
    reasons += [
        _render_proof(proof, audience) for proof in record.active_proofs if audience.can_see_item(proof.origin.item)
    ]
    yield from (f"  {row}" for row in truncate_list([f"- {reason}" for reason in reasons], audience, MAX_LISTED_NAMES))


def _render_proof(proof: Proof, audience: Audience) -> Markdown:
    texts = TEXTS[audience.language]
    comment = proof.origin.comment
    if proof.clue:
        place = texts.inferred_place(clue=proof.clue.value)
    else:
        place = texts.place(comment=split_comment_id(comment)[0].value if comment else "")
    return texts.proof(
        login=proof.provenance.login,
        right=proof.provenance.right.name.lower(),
        words=Markdown(_quote_proof(proof, audience)),
        place=place,
        name=audience.render_item_link(proof.origin.item),
    )


def _quote_proof(proof: Proof, audience: Audience) -> str:
    """Quote the sentence that ``proof`` is in, or nothing once its text is erased.

    Readers who may only know of its repository, by ``trust``, get no more than the words that make the link.
    """
    source = audience.words(proof.words.text)
    if source is None:
        return ""
    start, end = proof.words.start, proof.words.end
    if not audience.may_read_code(proof.origin.item.repo):
        return quote_as_code(hide_repositories_before_last_item(source[start:end]))
    # A text in another repository may name repositories that the readers here must not know of.
    is_from_elsewhere = audience.where is not None and audience.where.id != proof.origin.item.repo
    hides_repositories = is_from_elsewhere or not _may_quote_references(audience)
    sentence = extract_sentence(source, start, end, hides_repositories=hides_repositories)
    return quote_as_code(sentence, len(sentence))


WHY_EXPLAINERS = Registry[Callable[[IssueId, Audience], Iterable[str]]]()
"""The functions with which features add lines about an item to the answer of `/ecos why`."""
