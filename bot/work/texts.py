"""Renders statuses and their reasons as text for people."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence

from bot.basics.vocabulary import IssueId, Language, RepoId
from bot.record.link import MAX_BLOCKERS_PER_TEXT
from bot.record.text import Span, TextLookup
from bot.state.feature_tables.claims import MAX_EXPIRED_CLAIMS, ClaimStage, TakenReason
from bot.text.escape import quote_as_code
from bot.text.hidden_text import strip_hidden_text
from bot.text.templates import Markdown, MessageTemplates
from bot.work.endings import find_reason_to_leave_out
from bot.work.graph import Graph
from bot.work.reasons import ExplainedStatus, ReasonKind, RedoTarget, StatusReason, WorkStatus

TEXTS = MessageTemplates(__file__)
MAX_NAMED_ITEMS = 3
"""The maximum number of items that the text of one reason names."""

ItemNamer = Callable[[IssueId], Markdown]
"""A function that renders the name of an item."""


def render_status(status: WorkStatus, language: Language) -> Markdown:
    return TEXTS[language].status(value=status.value)


def render_also_open(also_open: int, language: Language) -> Markdown:
    """Render the words that follow "3 of 3 done" while ``also_open`` tasks are open beside that total."""
    return Markdown(", ") + TEXTS[language].also_open(count=also_open) if also_open else Markdown("")


def describe_left_out(repos: Iterable[RepoId], work: Graph, language: Language) -> Iterator[Markdown]:
    """Yield a phrase for each reason why a batch goes on without some of ``repos``. Hidden ones are not named."""
    names_by_reason = defaultdict[ReasonKind, set[str]](set)
    for repo in filter(work.sees, repos):
        if reason := find_reason_to_leave_out(repo, work.state):
            names_by_reason[reason].add(str(work.state.repositories[repo].snapshot.name))
    for reason, names in sorted(names_by_reason.items()):
        is_archived = reason is ReasonKind.LEFT_OUT_ARCHIVED
        yield TEXTS[language].left_out(names=", ".join(sorted(names)), is_archived=is_archived)


def render_who_took_issue(taken: TakenReason, language: Language, *, advises: bool = True) -> Markdown:
    """Render who has taken an issue, such as "claimed by `builder`".

    A login is formatted as code, so that nobody is notified.
    """
    return TEXTS[language].taken(stage=taken.stage.value, by=taken.by, lapses=MAX_EXPIRED_CLAIMS, advises=advises)


def describe_why_reference_is_unresolved(language: Language) -> Markdown:
    """Explain why a reference may lead to no item, in words that fit a hidden item as well as a missing one."""
    return TEXTS[language].unfound_causes()


def render_reason(
    reason: StatusReason,
    name: ItemNamer,
    language: Language = Language.ENGLISH,
    words: TextLookup | None = None,
    *,
    in_thread: bool = True,
    advises: bool = True,
) -> Markdown:
    """Render ``reason`` as a phrase that follows the name of the item, such as "waits for gear#1".

    If ``words`` is given, it is used to look up people's texts, which the phrase may then quote. Without ``in_thread``,
    a stop names no comment that ends it, since the next step has the reader's own command. Unless it ``advises``, it
    does not say how to free the item.
    """
    templates = TEXTS[language]
    names = Markdown(", ").join(map(name, reason.items[:MAX_NAMED_ITEMS]))
    return templates.reason(
        why=reason.why.value,
        names=templates.some(names=names, more=len(reason.items[MAX_NAMED_ITEMS:])) if names else "",
        are_pulls=reason.are_pulls,
        several=len(reason.items) > 1,
        through=name(reason.through) if reason.through else "",
        taken=render_who_took_issue(reason.taken, language, advises=advises) if reason.taken else "",
        submitter=reason.taken.by if reason.taken and reason.taken.stage is ClaimStage.IN_REVIEW else "",
        label=reason.label,
        quotes=_quote_spans(reason.quotes, words, language) if words else "",
        blocker_limit=MAX_BLOCKERS_PER_TEXT if reason.is_past_limit else 0,
        asker=reason.asker,
        unlinks=Markdown(", ").join(Markdown(quote_as_code(command)) for command in reason.unlinks[:MAX_NAMED_ITEMS]),
        plan=name(reason.plan) if reason.plan else "",
        in_thread=in_thread,
        is_for_issue=reason.redo_target is RedoTarget.ISSUE,
        is_for_task=reason.redo_target is RedoTarget.TASK,
        advises=advises,
    )


def _quote_spans(spans: Iterable[Span], words: TextLookup, language: Language) -> Markdown:
    """Quote the first few ``spans`` as code. A span whose text was erased is left out."""
    texts = ((words(span.text) or "")[span.start : span.end] for span in spans)
    visible_quotes = map(strip_hidden_text, texts)
    quotes = [Markdown(quote_as_code(quote)) for quote in dict.fromkeys(visible_quotes) if quote]
    return TEXTS[language].some(names=Markdown(", ").join(quotes[:MAX_NAMED_ITEMS]), more=len(quotes[MAX_NAMED_ITEMS:]))


def render_reasons(
    reasons: Iterable[StatusReason],
    name: ItemNamer,
    language: Language = Language.ENGLISH,
    words: TextLookup | None = None,
    *,
    in_thread: bool = True,
    advises: bool = True,
) -> Markdown:
    """Render all ``reasons`` as one phrase that follows the name of the item."""
    return Markdown(TEXTS[language].joint() + " ").join(
        render_reason(reason, name, language, words, in_thread=in_thread, advises=advises)
        for reason in _leave_out_repeated_pulls(tuple(reasons))
    )


def _leave_out_repeated_pulls(reasons: Sequence[StatusReason]) -> list[StatusReason]:
    """Leave out that an issue waits for its pull requests, if the other ``reasons`` name them."""
    named = {item for reason in reasons if not reason.are_pulls for item in reason.items}
    return [reason for reason in reasons if not (reason.are_pulls and named.issuperset(reason.items))]


def list_reason_texts(explained: ExplainedStatus, name: ItemNamer, words: TextLookup | None = None) -> list[str]:
    """Return the reasons for a status in English, as JSON has them."""
    reasons = _leave_out_repeated_pulls(explained.reasons)
    return [str(render_reason(reason, name, words=words, in_thread=False)) for reason in reasons]
