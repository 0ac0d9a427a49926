"""Describes facts, the ends of writes, and features' own inbounds in words. Features add their own sentences."""

from collections.abc import Callable
from typing import Any

from bot.orchestrator.say.log_text import LogDescription, LogText, when, who
from bot.record.detail import CheckKept, WriteDetail
from bot.record.fact import (
    DELETED_TEXT_TIME,
    BodySeen,
    CommandRan,
    CommandsHandled,
    EntriesRead,
    EvidenceStated,
    Fact,
    HeadObserved,
    Imported,
    InstallationObserved,
    InstallationRemoved,
    ItemObserved,
    ItemRemoved,
    OperatorAnswered,
    ReachChanged,
    ReplyWithheld,
    RepositoryObserved,
    RepositoryRemoved,
)
from bot.record.inbound import CommandSubmitted, FeatureInbound, LookDue
from bot.record.link import (
    LinkDeclared,
    LinkDeclined,
    LinkRestored,
    LinkVouched,
)
from bot.registry import Registry, derived


def sentence(noun: Fact | WriteDetail | FeatureInbound, say: LogText) -> str:
    return _sentences()[type(noun)](noun, say)


@derived
def _sentences() -> dict[type[Fact | WriteDetail | FeatureInbound], Callable[[Any, LogText], str]]:
    return {row.fact: row.text for row in SENTENCES.rows}


def _installed(fact: InstallationObserved, say: LogText) -> str:
    state = ", and suspended" if fact.suspended else ""
    return f"installation {fact.installation} belongs to {fact.login}{state}"


def _observed(fact: RepositoryObserved, say: LogText) -> str:
    known = fact.repository
    reach = "installed" if fact.installation else "not installed"
    return f"{known.name} is {known.visibility.value}, ecos is {reach} there"


def _seen(fact: BodySeen, say: LogText) -> str:
    writer = "ecos" if fact.ours else "a person"
    return f"{writer} wrote the body of {say.item(fact.item)}, {when(fact.at)}"


def _gone(fact: ItemRemoved, say: LogText) -> str:
    where = f" to {say.item(fact.moved_to)}" if fact.moved_to else ""
    return f"{say.item(fact.item)} is gone{where}"


def _stated(fact: EvidenceStated, say: LogText) -> str:
    place = say.place(fact.origin)
    if not fact.evidence:
        return f"{place} no longer states a link"
    at = "" if fact.at == DELETED_TEXT_TIME else f", {when(fact.at)}"
    proofs = "; ".join(
        f"{say.link(one.link)}, with {say.words(one.words)}" for one in fact.evidence
    )
    return f"{place} by {who(fact.provenance)}{at} states {proofs}"


def _vouched(fact: LinkVouched, say: LogText) -> str:
    texts = f"as {len(fact.texts)} text(s) say it"
    return f"{who(fact.provenance)} confirmed, {texts}: {say.link(fact.link)}"


def _withheld(fact: ReplyWithheld, say: LogText) -> str:
    why = "it is muted" if fact.muted else "the thread reached its hourly reply limit"
    return f"no reply in {say.item(fact.item)}: {why}"


SENTENCES = Registry[LogDescription[Any]](
    LogDescription(InstallationObserved, _installed),
    LogDescription(
        InstallationRemoved, lambda fact, _: f"installation {fact.installation} is gone"
    ),
    LogDescription(RepositoryObserved, _observed),
    LogDescription(
        ReachChanged,
        lambda fact, say: (
            f"the token {'reaches' if fact.reached else 'does not reach'} {say.repository(fact.repo)} now"
        ),
    ),
    LogDescription(
        RepositoryRemoved,
        lambda fact, say: (
            f"{say.repository(fact.repo)} is {'out of reach' if fact.returns else 'gone'}"
        ),
    ),
    LogDescription(
        CommandSubmitted,
        lambda form, say: (
            f"on the dashboard, {form.by.login} chose `{' '.join(form.words)}` for {say.item(form.item)}"
        ),
    ),
    LogDescription(LookDue, lambda due, say: f"ecos asks GitHub about {say.item(due.item)} again"),
    LogDescription(Imported, lambda fact, say: f"{say.repository(fact.repo)} is imported"),
    LogDescription(
        ItemObserved,
        lambda fact, say: (
            f"{say.item(fact.item.id)} {say.text(fact.item.title)} is {fact.item.state.value}"
        ),
    ),
    LogDescription(
        HeadObserved,
        lambda fact, say: f"the newest commit of {say.item(fact.item)} is {fact.commit[:7]}",
    ),
    LogDescription(CheckKept, lambda ended, _: f"check run {ended.run} on {ended.commit[:7]}"),
    LogDescription(BodySeen, _seen),
    LogDescription(ItemRemoved, _gone),
    LogDescription(EvidenceStated, _stated),
    LogDescription(
        EntriesRead,
        lambda fact, say: (
            f"entries of work in the lists of {say.item(fact.item)}: {len(fact.entries)}"
        ),
    ),
    LogDescription(
        LinkDeclared, lambda fact, say: f"{who(fact.provenance)} linked: {say.link(fact.link)}"
    ),
    LogDescription(
        LinkDeclined, lambda fact, say: f"{who(fact.provenance)} unlinked: {say.link(fact.link)}"
    ),
    LogDescription(LinkVouched, _vouched),
    LogDescription(
        LinkRestored, lambda fact, say: f"both ends are known again: {say.link(fact.link)}"
    ),
    LogDescription(CommandRan, lambda fact, say: f"the command was written {when(fact.at)}"),
    LogDescription(
        CommandsHandled,
        lambda fact, say: (
            f"{len(fact.digests)} command(s) in {say.place(fact.origin)} answered"
            if fact.digests
            else f"mistakes in {say.place(fact.origin)} corrected"
        ),
    ),
    LogDescription(OperatorAnswered, lambda *_: "the terminal was answered"),
    LogDescription(ReplyWithheld, _withheld),
)
