"""The replies to the commands of the core: what they contain, and in which order. Their words are in templates.

Pure: a text is rendered from a message, the state and the words of the side table when it is written. It contains
nothing that the readers of a thread may not read: no name, no number, no gap.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import fields, is_dataclass, replace
from typing import Any

from bot.commands.catalogue import catalogue, row_named
from bot.commands.row import CommandSpec
from bot.github.writes.classify import REASON_LENGTH
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.reply_limit import REPLY_BUDGET
from bot.orchestrator.say import mermaid
from bot.orchestrator.say.audience import Audience, MessageRenderer, other_end
from bot.orchestrator.say.guesses import guesses
from bot.orchestrator.say.log_text import known_login
from bot.orchestrator.say.name_suggestion import nearest
from bot.orchestrator.say.unresolved import Cause, locate_reference, unresolved
from bot.orchestrator.say.wording import (
    TEXTS,
    cut,
    end_of,
    linking,
    listed,
    minute,
    native_name,
    phrase,
)
from bot.record.comment import split_comment_id
from bot.record.inbound import RepositorySnapshot
from bot.record.link import Link
from bot.record.message import (
    DoctorShown,
    GraphShown,
    HelpShown,
    LimitReached,
    Message,
    MistakeKind,
    MistakeNoted,
    NotRun,
    StatusShown,
    WhyShown,
)
from bot.record.observed import MAX_COMMAND_AGE, Lacks
from bot.registry import Registry, derived
from bot.state import repo_settings
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.model import Proof
from bot.text.escape import quoted
from bot.text.relations import canonical_words
from bot.text.templates import Markdown
from bot.vocabulary import DAY, IssueId, Language, Relation, Visibility
from bot.work.endings import get_end_reason
from bot.work.plan import compute_progress
from bot.work.reasons import ReasonKind
from bot.work.references import BlockerReference
from bot.work.texts import describe_why_reference_is_unresolved, render_reasons, render_status

BODY_LIMIT = 60_000
"""Code points of one comment; GitHub refuses more than 65,536 and the marker needs room."""

PARTLY = 10
"""The most names or texts that are listed."""


def reply(messages: tuple[Message, ...], audience: Audience) -> str:
    """One comment that answers all commands of one text."""
    answers = (str(_say(message, audience)) for message in messages)
    unique = list(dict.fromkeys(answers))  # equal answers once
    if audience.where is None:
        return "\n\n".join(unique)
    kept = cut(unique, BODY_LIMIT)
    left_out = len(unique) - len(kept)
    more = TEXTS[audience.language].unanswered(count=left_out)
    return "\n\n".join([*kept, more] if left_out else kept)


def _say(message: Message, audience: Audience) -> str:
    if not all(audience.readable(item) for item in _named(message)):
        return TEXTS[audience.language].no_such_item()  # it was hidden after the decision
    return wordings()[type(message)].text(message, audience)


@derived
def wordings() -> dict[type[Message], MessageRenderer[Any]]:
    return {row.message: row for row in WORDINGS.rows}


def _named(noun: object) -> Iterator[IssueId]:
    """The items anywhere in ``noun``: whatever a message is about can be hidden between decision and reply."""
    if isinstance(noun, IssueId):
        yield noun
    elif isinstance(noun, tuple):
        yield from (item for one in noun for item in _named(one))
    elif is_dataclass(noun):
        yield from (item for field in fields(noun) for item in _named(getattr(noun, field.name)))


def _help(message: HelpShown, audience: Audience) -> str:
    language = audience.language
    row = row_named(message.topic) if message.topic else None
    if row is None and audience.where is None:
        commands = [{"usage": row.usage, "help": row.help(language)} for row in catalogue()]
        return TEXTS[language].help_list(commands=commands)
    if row is None:
        common = [_help_line(spec, language) for spec in catalogue() if spec.common]
        others = [_help_line(spec, language) for spec in catalogue() if not spec.common]
        return TEXTS[language].help_folded(common=common, others=others)
    return TEXTS[language].help_one(
        usage=row.usage,
        help=row.help(language),
        right=row.permission.name.lower(),
        more=row.more(language),
        examples=Markdown("\n".join((*row.natural, *row.examples))),
    )


def _help_line(row: CommandSpec[Any], language: Language) -> dict[str, str]:
    natural = row.natural[0] if row.aliases or row.nameless else ""
    return {"form": row.shortest, "natural": natural, "help": row.help(language)}


def _doctor(message: DoctorShown, audience: Audience) -> str:
    item = message.item
    state = audience.state
    say = TEXTS[audience.language]
    known = state.repositories[item.repo]
    muted = audience.silent_until(item)
    stuck = [one for one in state.waiting.values() if one.repo == item.repo and one.parked]
    faults = (
        "" if known.installation in state.installations else say.not_installed(),
        *_lacking(message.lacks, audience),
        say.parked(count=len(stuck)) if stuck else "",
        *_mistaken_files(known.snapshot, audience),
    )
    notes = (
        "" if adoption.adopted(item.repo, state) else say.not_adopted(),
        ""
        if item in repo_settings.find_master_issues(state)
        else say.no_master(name=audience.name(item)),
        "" if muted is None else say.muted(until=end_of(muted)),
    )
    rows = [*filter(None, (*faults, *notes))]
    return say.doctor(name=str(known.snapshot.name), faults=any(faults), rows=rows)


def _mistaken_files(where: RepositorySnapshot, audience: Audience) -> Iterator[str]:
    """The configuration files with mistakes that apply in ``where``, as far as its readers may know of them."""
    for place, file in repo_settings.find_faulty_config_files(audience.state, where):
        if audience.may_name(place.repo):
            audience.named.add(place.repo)
            name = audience.state.repositories[place.repo].snapshot.name
            lines = ", ".join(map(str, file.wrong))
            yield TEXTS[audience.language].file_wrong(path=place.path, name=str(name), lines=lines)


def _lacking(lacks: Lacks | None, audience: Audience) -> Iterator[str]:
    say = TEXTS[audience.language]
    if lacks is None:
        yield say.grant_unknown()
    else:
        for problem, missing in (
            (say.permissions_missing, lacks.permissions),
            (say.events_missing, lacks.events),
        ):
            if missing:
                yield problem(
                    missing=Markdown(", ").join(Markdown("`{}`").format(one) for one in missing)
                )


def _status(message: StatusShown, audience: Audience) -> str:
    item = message.item
    say = TEXTS[audience.language]
    links = audience.shown(item)
    known = audience.state.items.get(item)
    head = say.status(
        name=audience.name(item),
        title=audience.title(item),
        state=say.state(value=known.state.value) if known else "",
        work=_standing(item, audience) if known else "",
    )
    notices = (
        say.lost_links() if audience.has_lost_links(item) else "",
        _unfound(item, audience),
        _list_unfound_entries(item, audience),
        _unconfirmed(item, audience),
    )
    mentions = "\n\n".join(filter(None, notices))
    if known is None and not links and not mentions:
        return say.unknown(name=audience.name(item))
    if not links:
        return f"{head} {mentions or say.unlinked()}"
    rows = "\n".join(
        listed([*dict.fromkeys(_row(item, link, audience) for link in links)], audience)
    )
    return "\n\n".join(
        part for part in (head, rows, _guesses(item, links, audience), mentions) if part
    )


def _standing(item: IssueId, audience: Audience) -> Markdown:
    """The status of ``item`` with its reasons, and the progress of its work."""
    standing = audience.work.explain_status(item)
    language = audience.language
    found = compute_progress(item, audience.work)
    counted = found.items or item in audience.work.masters
    reasons = standing.reasons
    if not _may_quote_references(audience):
        reasons = tuple(
            replace(reason, quotes=()) if reason.why is ReasonKind.UNRESOLVED else reason
            for reason in reasons
        )
    return TEXTS[language].standing(
        status=render_status(standing.status, language),
        reasons=render_reasons(reasons, audience.name, language, audience.words),
        done=found.done,
        total=found.total if counted else 0,
    )


def _may_quote_references(audience: Audience) -> bool:
    """Not in public: the words may name a private repository, and a reply would outlast their correction."""
    return audience.where is None or audience.where.visibility is not Visibility.PUBLIC


def _row(item: IssueId, link: Link, audience: Audience) -> str:
    other = other_end(link, item)
    if link.relation is Relation.RELATES:
        link = audience.work.find_part_link(item, other) or link
    known = audience.state.items.get(other)
    say = TEXTS[audience.language]
    state = f" · {say.state(value=known.state.value)}" if known else ""
    if get_end_reason(other, audience.state) is ReasonKind.UNMERGED:
        state = f" · {say.unmerged()}"
    return f"- {phrase(item, link, audience)}{audience.title(other)}{state}"


def _unfound(item: IssueId, audience: Audience) -> str:
    """The notice about stated dependencies of ``item`` that its own readers cannot find."""
    if references := audience.work.list_unresolved_references(item):
        places = dict.fromkeys(
            _describe_place(reference, audience) for reference in references[:PARTLY]
        )
        return TEXTS[audience.language].check_references(places=Markdown(", ").join(places))
    home = audience.state.repositories[item.repo].snapshot
    found = unresolved(item, replace(audience, where=home)) if audience.open(item) else ()
    named = (one for one in found if one.words and one.cause is not Cause.LATE)
    count = sum(not one.inverse for one in named)
    causes = describe_why_reference_is_unresolved(audience.language)
    return TEXTS[audience.language].unfound(count=count, causes=causes) if count else ""


def _list_unfound_entries(plan: IssueId, audience: Audience) -> str:
    """List the entries of ``plan`` whose item is missing or hidden. They have no link that could show them."""
    entries = [entry for entry in audience.work.get_listing(plan).entries if entry.unresolved]
    if not entries:
        return ""
    say = TEXTS[audience.language]
    source = audience.words(PLAN_ENTRIES.of(audience.state)[plan].text)
    if source is None:
        return ""
    rows = [
        say.unfound_entry(
            line=source.count("\n", 0, entry.start) + 1,
            words=Markdown(quoted(words)) if _may_quote_references(audience) else "",
        )
        for entry, words in zip(entries, audience.tasks(plan, entries), strict=True)
    ]
    return say.unfound_entries(
        rows=map(Markdown, listed(rows, audience, PARTLY)),
        causes=describe_why_reference_is_unresolved(audience.language),
    )


def _describe_place(reference: BlockerReference, audience: Audience) -> Markdown:
    origin = reference.origin
    return TEXTS[audience.language].reference_place(
        name=audience.name(origin.item),
        line=locate_reference(reference, audience).line,
        login=audience.state.statements[origin].provenance.login if origin.comment else "",
    )


def _guesses(item: IssueId, links: list[Link], audience: Audience) -> str:
    say = TEXTS[audience.language]
    rows = [
        say.guess(link=phrase(item, link, audience), command=linking(link, audience, "confirm"))
        for link in guesses(links, audience.state)
    ]
    return "\n".join((say.guesses(), *listed(rows, audience, PARTLY))) if rows else ""


def _unconfirmed(item: IssueId, audience: Audience) -> str:
    confirmed = audience.shown(item)
    others = {
        other_end(link, item)
        for link in audience.shown(item, confirmed=False)
        if link not in confirmed
    }
    names = Markdown(", ").join(audience.name(other) for other in sorted(others)[:PARTLY])
    more = max(0, len(others) - PARTLY)
    return TEXTS[audience.language].unconfirmed(names=names, more=more) if others else ""


def _graph(message: GraphShown, audience: Audience) -> str:
    item = message.item
    say = TEXTS[audience.language]
    near = mermaid.neighbourhood(item, audience)
    if not near:
        why = say.lost_links() if audience.has_lost_links(item) else say.unlinked()
        return f"{say.nothing_to_draw(name=audience.name(item))} {why}"
    drawing = mermaid.graph(item, near, audience)
    left_out = len(near) + 1 - mermaid.NODES
    return f"{drawing}\n\n{say.left_out(count=left_out)}" if left_out > 0 else drawing


def _why(message: WhyShown, audience: Audience) -> str:
    item = message.item
    say = TEXTS[audience.language]
    links = audience.shown(item, confirmed=False)
    rows = listed(["\n".join(_reasons(item, link, audience)) for link in links], audience)
    name = audience.name(item)
    linked = say.why(name=name, rows=map(Markdown, rows)) if rows else say.why_not(name=name)
    more = "\n".join(line for tell in REASONS.rows for line in tell(item, audience))
    return "\n\n".join(
        part
        for part in (linked, _explain_order(item, audience), _partly(item, audience), more)
        if part
    )


def _explain_order(item: IssueId, audience: Audience) -> str:
    """Quote the words by which a plan makes ``item`` wait. They are no link."""
    reasons = [
        reason
        for reason in audience.work.explain_status(item).reasons
        if reason.why is ReasonKind.ORDER
    ]
    words = render_reasons(reasons, audience.name, audience.language, audience.words)
    return f"{audience.name(item)} {words}." if reasons else ""


def _partly(item: IssueId, audience: Audience) -> str:
    """The notice about texts of ``item`` that were read or linked only in part."""
    say = TEXTS[audience.language]
    known = (
        (one, audience.state.statements[one]) for one in audience.state.origins_of.get(item, ())
    )
    texts = [
        say.partly_read(
            comment=bool(origin.comment),
            login=statement.provenance.login,
            at=minute(statement.at),
        )
        for origin, statement in known
        if statement.partly
    ]
    named = Markdown("; ").join(texts[:PARTLY])
    return say.partly(texts=named, more=max(0, len(texts) - PARTLY)) if texts else ""


def _reasons(item: IssueId, link: Link, audience: Audience) -> Iterator[str]:
    """The link, and below it why it exists."""
    record = audience.state.links[link]
    say = TEXTS[audience.language]
    unsure = "" if record.is_confirmed else Markdown(" {}").format(say.not_confirmed())
    yield Markdown("- {}{}").format(phrase(item, link, audience), unsure)
    grounds = []
    if record.declaration is not None:
        by = record.declaration.provenance
        grounds.append(say.by_command(login=by.login, right=by.right.name.lower()))
    if record.vouched is not None:
        by = record.vouched.provenance
        grounds.append(say.confirmed_by(login=by.login, right=by.right.name.lower()))
    if record.native.by is not None:
        login = known_login(record.native.by.login)
        grounds.append(say.made_native(login=login, native=native_name(link, audience)))
    if audience.where is None and record.native.mirror_failure:
        # the reason may be hidden from the readers of a thread
        quote = record.native.refusal and quoted(record.native.refusal, REASON_LENGTH)
        grounds.append(say.unmirrored(end=record.native.mirror_failure.value, said=Markdown(quote)))
    grounds += [
        _proof(proof, audience)
        for proof in record.active_proofs
        if audience.readable(proof.origin.item)
    ]
    yield from (f"  {row}" for row in listed([f"- {one}" for one in grounds], audience, PARTLY))


def _proof(proof: Proof, audience: Audience) -> Markdown:
    say = TEXTS[audience.language]
    comment = proof.origin.comment
    words = audience.words(proof.words.text)
    quote = quoted(words[proof.words.start : proof.words.end]) if words is not None else ""
    if proof.clue:
        place = say.inferred_place(clue=proof.clue.value)
    else:
        place = say.place(comment=split_comment_id(comment)[0].value if comment else "")
    return say.proof(
        login=proof.provenance.login,
        right=proof.provenance.right.name.lower(),
        words=Markdown(quote),
        place=place,
        name=audience.name(proof.origin.item),
    )


def _mistake(noted: MistakeNoted, audience: Audience) -> str:
    say = TEXTS[audience.language]
    words = audience.words(noted.words.text) if noted.words else None
    wrong = words[noted.words.start : noted.words.end] if words and noted.words else None
    row = row_named(noted.command) if noted.command else None
    meant = noted.suggestion
    usage = row.usage if row else ""
    if wrong and noted.kind in (MistakeKind.BAD_REFERENCE, MistakeKind.NO_SUCH_ITEM):
        meant = meant or nearest(wrong, audience)
    return say.mistake(
        kind=noted.kind.value,
        said=Markdown(quoted(wrong)) if wrong is not None else "",
        hint=say.did_you_mean(meant=meant) if meant else "",
        form=say.form(usage=usage if audience.where else usage.removeprefix("/")),
        command=noted.command or "",
        suggestion=noted.suggestion or "",
        relations=Markdown(", ").join(Markdown("`{}`").format(one) for one in canonical_words()),
    )


def _not_run(message: NotRun, audience: Audience) -> str:
    item = message.item
    name = audience.name(item) if item is not None and audience.readable(item) else ""
    return TEXTS[audience.language].not_run(
        why=message.why.value, command=message.command, name=name, days=MAX_COMMAND_AGE // DAY
    )


REASONS = Registry[Callable[[IssueId, Audience], Iterable[str]]]()
WORDINGS = Registry[MessageRenderer[Any]](
    MessageRenderer(HelpShown, _help),
    MessageRenderer(StatusShown, _status),
    MessageRenderer(GraphShown, _graph),
    MessageRenderer(WhyShown, _why),
    MessageRenderer(DoctorShown, _doctor),
    MessageRenderer(
        LimitReached,
        lambda _, audience: TEXTS[audience.language].limit_reached(most=REPLY_BUDGET),
    ),
    MessageRenderer(NotRun, _not_run),
    MessageRenderer(MistakeNoted, _mistake),
)
