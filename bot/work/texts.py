"""Statuses, reasons and ranks in words."""

from collections.abc import Callable, Iterable

from bot.state.feature_tables.claims import MOST_LAPSES, Taken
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


def reason_words(reason: Reason, name: Name, language: Language = Language.ENGLISH) -> Markdown:
    """Words that follow the name of the item, such as "waits for gear#1"."""
    say = TEXTS[language]
    names = Markdown(", ").join(map(name, reason.items[:NAMED]))
    return say.reason(
        why=reason.why.value,
        names=say.some(names=names, more=len(reason.items[NAMED:])) if names else "",
        several=len(reason.items) > 1,
        through=name(reason.through) if reason.through else "",
        taken=taken_words(reason.taken, language) if reason.taken else "",
        label=reason.label,
        asker=reason.asker,
        plan=name(reason.plan) if reason.plan else "",
    )


def reasons_words(
    reasons: Iterable[Reason], name: Name, language: Language = Language.ENGLISH
) -> Markdown:
    return Markdown(TEXTS[language].joint() + " ").join(
        reason_words(one, name, language) for one in reasons
    )


def as_data(standing: Standing, name: Name, key: str = "status") -> dict[str, object]:
    """``standing`` as JSON fields."""
    reasons = [str(reason_words(one, name)) for one in standing.reasons]
    return {key: standing.status.value, "reasons": reasons}
