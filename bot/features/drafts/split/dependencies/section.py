"""Adds the missing dependencies to the text of a proposal: those of the plan's own order, and a model's."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from bot.crews.proposal import MOST_DEPENDENCIES, ProposedDependency
from bot.features.drafts.proposal_check import flaw_of, misfit
from bot.features.drafts.split import comment
from bot.features.drafts.split.dependency_check import DependencyCheck, advise_on_dependencies
from bot.features.drafts.split.left_out import show_words
from bot.features.drafts.split.texts import TEXTS
from bot.features.drafts.split.verify import Verified
from bot.features.drafts.split.writer import AROUND, Made
from bot.features.drafts.table import OPEN, Draft
from bot.features.drafts.texts import TEXTS as DRAFT_TEXTS
from bot.orchestrator.say.audience import Audience
from bot.record.draft import Engine
from bot.record.link import Link
from bot.text.templates import Markdown
from bot.vocabulary import IssueId

_HEADING = "\n\n### "
"""The section comes before the first one."""


def add_dependencies(
    made: Made, verified: Verified | None, draft: Draft, audience: Audience
) -> Made:
    """Return the proposal with as many missing dependencies as fit. ``verified``: a model's answer."""
    say, check = TEXTS[audience.language], DependencyCheck(draft.item, audience)
    is_models = verified is not None and made.engine is Engine.CREW
    reasons = _accept_missing(
        check, verified.dependencies if verified and is_models else (), audience
    )
    unticked = _find_unticked(draft, check, audience)
    before, heading, after = (made.text or _write_head(made, audience)).partition(_HEADING)
    for count in range(len(check.accepted), 0, -1):
        links = check.accepted[:count]
        rows = "\n".join(_write_rows(links, reasons, unticked, audience))
        note = say.how_to_link(is_full=count < len(check.accepted) or count == MOST_DEPENDENCIES)
        text = f"{before}{_HEADING}{say.dependencies()}\n\n{rows}\n\n{note}{heading}{after}"
        if misfit(text, AROUND) is None:
            ends = (end for link in links for end in (link.source, link.target))
            return replace(made, text=text, cites=tuple(sorted({*made.cites, *ends})))
    return made


def describe_refused(
    verified: Verified | None, plan: IssueId, audience: Audience
) -> list[Markdown]:
    """Return a paragraph that counts a model's wrong dependencies. It names none, since an item may be hidden."""
    proposed = verified.dependencies if verified else ()
    count = len(list(advise_on_dependencies(proposed, plan, audience)))
    return [TEXTS[audience.language].refused_dependencies(count=count)] if count else []


def _accept_missing(
    check: DependencyCheck, proposed: Sequence[ProposedDependency], audience: Audience
) -> dict[Link, str]:
    """Give ``check`` the plan's own order, and then what a model proposed. Return the reason for each link."""
    say, reasons = TEXTS[audience.language], dict[Link, str]()
    for link, words in check.list_ordered():
        check.accept(link)
        source = audience.words(words.text) or ""
        reasons[link] = say.by_order(words=show_words(source[words.start : words.end]))
    for dependency in proposed:
        why = show_words(dependency.why) if dependency.why else ""
        for blocker in dependency.needs[:MOST_DEPENDENCIES]:
            found = check.find_link(dependency.item, blocker)
            if found is not None and check.accept(found) is None:
                reasons.setdefault(found, say.by_models_reason(why=why))
    return reasons


def _find_unticked(draft: Draft, check: DependencyCheck, audience: Audience) -> set[Link]:
    """Find what people unticked in the proposal that ``draft`` revises."""
    earlier = OPEN.of(audience.state).get(draft.revises) if draft.revises else None
    text = audience.words(earlier.body) if earlier and earlier.body else None
    rows = (row for row in comment.read_dependencies(text or "") if row.is_whole and not row.ticked)
    return {*filter(None, (check.find_link(*row.items) for row in rows))}


def _write_head(made: Made, audience: Audience) -> str:
    """Write the start of a proposal that has no new issues."""
    say = TEXTS[audience.language]
    why = DRAFT_TEXTS[audience.language].why_failed(fault=made.fault.value) if made.fault else ""
    paragraphs = (f"## {say.title()}", made.signature, say.only_dependencies(why=why))
    return "\n\n".join(filter(None, paragraphs))


def _write_rows(
    links: Sequence[Link], reasons: Mapping[Link, str], unticked: set[Link], audience: Audience
) -> Iterator[str]:
    """Write a box for each link. Titles and reason are on a line of their own, which the approval does not read."""
    say = TEXTS[audience.language]
    for number, link in enumerate(links, start=1):
        waiting, blocker = (str(audience.short(end)) for end in (link.source, link.target))
        tick = " " if link in unticked else "x"
        yield f"- [{tick}] D{number} {say.dependency(waiting=waiting, blocker=blocker)}"
        later, earlier = (
            show_words(audience.title_words(end) or "…") for end in (link.source, link.target)
        )
        details = f"  - {say.in_order(earlier=earlier, later=later)} {reasons[link]}"
        if flaw_of(details) is None:  # It would make each edit of the proposal invalid.
            yield details
