"""Adds the missing dependencies to the text of a proposal: those of the plan's own order, and a model's."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from bot.crews.proposal import MOST_DEPENDENCIES, ProposedDependency
from bot.features.drafts.proposal_check import flaw_of, misfit
from bot.features.drafts.split import comment
from bot.features.drafts.split.dependencies.new_issues import accept_waiting, list_unlinked
from bot.features.drafts.split.dependency_check import DependencyCheck, advise_on_dependencies
from bot.features.drafts.split.left_out import show_words
from bot.features.drafts.split.texts import TEXTS
from bot.features.drafts.split.verify import Verified, item_named
from bot.features.drafts.split.writer import AROUND, Made
from bot.features.drafts.table import OPEN, Draft
from bot.features.drafts.texts import TEXTS as DRAFT_TEXTS
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftEngine
from bot.record.link import Link
from bot.text.templates import Markdown
from bot.vocabulary import IssueId

_HEADING = "\n\n### "
"""The section comes before the first one."""


@dataclass(frozen=True, slots=True)
class _Row:
    """``waiting`` names an existing issue; ``blocker`` another, or the key of a proposed one."""

    waiting: str
    blocker: str
    details: str
    cites: tuple[IssueId, ...]


def add_dependencies(
    made: Made, verified: Verified | None, draft: Draft, audience: Audience
) -> Made:
    """Return the proposal with as many missing dependencies as fit. ``verified``: a model's answer."""
    say = TEXTS[audience.language]
    check = DependencyCheck(draft.item, audience)
    is_models = verified is not None and made.engine is DraftEngine.CREW
    reasons = _accept_missing(
        check, draft.item, verified.dependencies if verified and is_models else (), audience
    )
    rows = [*_list_rows_for_new(made.text or "", draft.item, check, audience)]
    rows += (_describe_link(link, reasons[link], audience) for link in check.accepted)
    unticked = _find_unticked(draft, audience)
    before, heading, after = (made.text or write_head(made, audience)).partition(_HEADING)
    for count in range(min(len(rows), MOST_DEPENDENCIES), 0, -1):
        boxes = "\n".join(_write_rows(rows[:count], unticked, audience))
        note = say.how_to_link(is_full=count < len(rows) or count == MOST_DEPENDENCIES)
        text = f"{before}{_HEADING}{say.dependencies()}\n\n{boxes}\n\n{note}{heading}{after}"
        if misfit(text, AROUND) is None:
            ends = (item for row in rows[:count] for item in row.cites)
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
    check: DependencyCheck,
    plan: IssueId,
    proposed: Sequence[ProposedDependency],
    audience: Audience,
) -> dict[Link, str]:
    """Give ``check`` the plan's own order, and then what a model proposed. Return the reason for each link."""
    say = TEXTS[audience.language]
    reasons = dict[Link, str]()
    for link, words in check.list_ordered():
        check.accept(link)
        source = audience.words(words.text) or ""
        reasons[link] = say.by_order(words=show_words(source[words.start : words.end]))
    for link, line in list_unlinked(plan, audience):
        check.accept(link)
        reasons.setdefault(link, say.by_order(words=show_words(line)))
    for dependency in proposed:
        why = show_words(dependency.why) if dependency.why else ""
        for blocker in dependency.needs[:MOST_DEPENDENCIES]:
            found = check.find_link(dependency.item, blocker)
            if found is not None and check.accept(found) is None:
                reasons.setdefault(found, say.by_models_reason(why=why))
    return reasons


def _list_rows_for_new(
    proposal: str, plan: IssueId, check: DependencyCheck, audience: Audience
) -> Iterator[_Row]:
    say = TEXTS[audience.language]
    for item, issue in accept_waiting(proposal, plan, check, audience):
        details = say.in_order(earlier=show_words(issue.title), later=_show_title(item, audience))
        yield _Row(str(audience.render_short_name(item)), issue.key, details, (item,))


def _describe_link(link: Link, reason: str, audience: Audience) -> _Row:
    ends = link.source, link.target
    waiting, blocker = (str(audience.render_short_name(end)) for end in ends)
    later, earlier = (_show_title(end, audience) for end in ends)
    in_order = TEXTS[audience.language].in_order(earlier=earlier, later=later)
    return _Row(waiting, blocker, f"{in_order} {reason}", ends)


def _show_title(item: IssueId, audience: Audience) -> Markdown:
    return show_words(audience.get_title_text(item) or "…")


def _find_unticked(draft: Draft, audience: Audience) -> set[tuple[str, ...]]:
    """Find the names in the rows that people unticked in the proposal that ``draft`` revises."""
    earlier = OPEN.of(audience.state).get(draft.revises) if draft.revises else None
    text = audience.words(earlier.body) if earlier and earlier.body else None

    def write_name(words: str) -> str:
        item = item_named(words, audience)
        return str(audience.render_short_name(item)) if item else words

    rows = (row for row in comment.read_dependencies(text or "") if not row.ticked)
    return {tuple(map(write_name, row.items)) for row in rows}


def write_head(made: Made, audience: Audience) -> str:
    """Write the start of a proposal that has no new issues."""
    say = TEXTS[audience.language]
    why = DRAFT_TEXTS[audience.language].why_failed(fault=made.fault.value) if made.fault else ""
    paragraphs = (f"## {say.title()}", made.signature, say.only_dependencies(why=why))
    return "\n\n".join(filter(None, paragraphs))


def _write_rows(
    rows: Sequence[_Row], unticked: set[tuple[str, ...]], audience: Audience
) -> Iterator[str]:
    """Write a box for each row. Titles and reason are on a line of their own, which the approval does not read."""
    say = TEXTS[audience.language]
    for number, row in enumerate(rows, start=1):
        tick = " " if (row.waiting, row.blocker) in unticked else "x"
        yield f"- [{tick}] D{number} {say.dependency(waiting=row.waiting, blocker=row.blocker)}"
        details = f"  - {row.details}"
        if flaw_of(details) is None:  # It would make each edit of the proposal invalid.
            yield details
