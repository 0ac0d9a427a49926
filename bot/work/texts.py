"""Statuses, reasons and ranks in words."""

from collections.abc import Callable, Iterable

from bot.record.text import Span, Words
from bot.state.feature_tables.claims import MOST_LAPSES, Taken
from bot.text.escape import quoted
from bot.text.hidden import without_hidden
from bot.text.templates import Markdown, Texts
from bot.vocabulary import IssueId, Language
from bot.work.reasons import Reason, Standing, Status

TEXTS = Texts(__file__)
NAMED = 3
"""The most items that one reason names."""

Name = Callable[[IssueId], Markdown]


def status_words(status: Status, language: Language) -> Markdown:
    return TEXTS[language].status(value=status.value)


def taken_words(taken: Taken, language: Language) -> Markdown:
    """Such as "claimed by `builder`". A login is code, so that nobody is notified."""
    return TEXTS[language].taken(stage=taken.stage.value, by=taken.by, lapses=MOST_LAPSES)


def describe_unfound_causes(language: Language) -> Markdown:
    """Say why a reference may lead nowhere, in words that fit a hidden item as well as a missing one."""
    return TEXTS[language].unfound_causes()


def reason_words(
    reason: Reason, name: Name, language: Language = Language.ENGLISH, words: Words | None = None
) -> Markdown:
    """Words that follow the name of the item, such as "waits for gear#1". With ``words``, it may quote people."""
    say = TEXTS[language]
    names = Markdown(", ").join(map(name, reason.items[:NAMED]))
    return say.reason(
        why=reason.why.value,
        names=say.some(names=names, more=len(reason.items[NAMED:])) if names else "",
        several=len(reason.items) > 1,
        through=name(reason.through) if reason.through else "",
        taken=taken_words(reason.taken, language) if reason.taken else "",
        label=reason.label,
        quotes=_quote_spans(reason.quotes, words, language) if words else "",
        asker=reason.asker,
        plan=name(reason.plan) if reason.plan else "",
    )


def _quote_spans(spans: Iterable[Span], words: Words, language: Language) -> Markdown:
    """Quote the first ``spans`` as code; nothing if their texts are erased."""
    written = ((words(span.text) or "")[span.start : span.end] for span in spans)
    found = map(without_hidden, written)
    quotes = [Markdown(quoted(quote)) for quote in dict.fromkeys(found) if quote]
    return TEXTS[language].some(names=Markdown(", ").join(quotes[:NAMED]), more=len(quotes[NAMED:]))


def reasons_words(
    reasons: Iterable[Reason],
    name: Name,
    language: Language = Language.ENGLISH,
    words: Words | None = None,
) -> Markdown:
    return Markdown(TEXTS[language].joint() + " ").join(
        reason_words(one, name, language, words) for one in reasons
    )


def as_data(
    standing: Standing, name: Name, key: str = "status", words: Words | None = None
) -> dict[str, object]:
    """``standing`` as JSON fields."""
    reasons = [str(reason_words(one, name, words=words)) for one in standing.reasons]
    return {key: standing.status.value, "reasons": reasons}
