"""Describes facts, the results of writes and features' own inbounds in words. Features add their own descriptions."""

from collections.abc import Callable
from typing import Any

from bot.basics.registry import Registry, cache_until_registries_change
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance, format_timestamp
from bot.record.detail import CheckKept, WriteOutcomeDetail
from bot.record.fact import (
    DELETED_TEXT_TIME,
    CommandSetOrUndidSomething,
    CommandsHandled,
    Fact,
    InstallationObserved,
    InstallationRemoved,
    ItemBodyTextSeen,
    ItemObserved,
    ItemRemoved,
    LinkEvidenceStated,
    PlanEntriesParsed,
    PullHeadObserved,
    ReplyWithheld,
    RepositoryAccessChanged,
    RepositoryImportCompleted,
    RepositoryObserved,
    RepositoryRemoved,
    TerminalCommandAnswered,
)
from bot.record.inbound import DashboardCommandSubmitted, FeatureInbound, ItemPollDue
from bot.record.link import LinkAddedByCommand, LinkDeclinedByCommand, LinkMentionConfirmed, RetainedLinkDataRestored


def describe_record(record: Fact | WriteOutcomeDetail | FeatureInbound, log_text: LogFormatter) -> str:
    """Return the sentence that describes a fact, the result of a write, or an inbound of a feature."""
    return _index_describers_by_type()[type(record)](record, log_text)


@cache_until_registries_change
def _index_describers_by_type() -> dict[
    type[Fact | WriteOutcomeDetail | FeatureInbound], Callable[[Any, LogFormatter], str]
]:
    return {description.fact: description.text for description in LOG_DESCRIPTIONS.rows}


def _describe_installation_observed(fact: InstallationObserved, log_text: LogFormatter) -> str:
    suspension = ", and suspended" if fact.suspended else ""
    return f"installation {fact.installation} belongs to {fact.login}{suspension}"


def _describe_repository_observed(fact: RepositoryObserved, log_text: LogFormatter) -> str:
    repository = fact.repository
    reach = "installed" if fact.installation else "not installed"
    return f"{repository.name} is {repository.visibility.value}, ecos is {reach} there"


def _describe_body_seen(fact: ItemBodyTextSeen, log_text: LogFormatter) -> str:
    if fact.is_line_edit:
        return f"ecos edited lines in the body of {log_text.format_item(fact.item)}"
    writer = "ecos" if fact.ours else "a person"
    return f"{writer} wrote the body of {log_text.format_item(fact.item)}, {format_timestamp(fact.at)}"


def _describe_item_removed(fact: ItemRemoved, log_text: LogFormatter) -> str:
    destination = f" to {log_text.format_item(fact.moved_to)}" if fact.moved_to else ""
    return f"{log_text.format_item(fact.item)} is gone{destination}"


def _describe_evidence_stated(fact: LinkEvidenceStated, log_text: LogFormatter) -> str:
    place = log_text.format_origin(fact.origin)
    if not fact.evidence:
        return f"{place} no longer states a link"
    time_suffix = "" if fact.at == DELETED_TEXT_TIME else f", {format_timestamp(fact.at)}"
    proofs = "; ".join(
        f"{log_text.format_link(evidence.link)}, with {log_text.quote_span(evidence.words)}"
        for evidence in fact.evidence
    )
    return f"{place} by {format_provenance(fact.provenance)}{time_suffix} states {proofs}"


def _describe_link_vouched(fact: LinkMentionConfirmed, log_text: LogFormatter) -> str:
    texts = f"as {len(fact.texts)} text(s) say it"
    return f"{format_provenance(fact.provenance)} confirmed, {texts}: {log_text.format_link(fact.link)}"


def _describe_reply_withheld(fact: ReplyWithheld, log_text: LogFormatter) -> str:
    reason = "it is muted" if fact.muted else "the thread reached its hourly reply limit"
    return f"no reply in {log_text.format_item(fact.item)}: {reason}"


LOG_DESCRIPTIONS = Registry[LogDescription[Any]](
    LogDescription(InstallationObserved, _describe_installation_observed),
    LogDescription(InstallationRemoved, lambda fact, _: f"installation {fact.installation} is gone"),
    LogDescription(RepositoryObserved, _describe_repository_observed),
    LogDescription(
        RepositoryAccessChanged,
        lambda fact, log_text: (
            f"the token {'reaches' if fact.reached else 'does not reach'} {log_text.format_repository(fact.repo)} now"
        ),
    ),
    LogDescription(
        RepositoryRemoved,
        lambda fact, log_text: (
            f"{log_text.format_repository(fact.repo)} is {'out of reach' if fact.returns else 'gone'}"
        ),
    ),
    LogDescription(
        DashboardCommandSubmitted,
        lambda form, log_text: (
            f"on the dashboard, {form.by.login} chose `{' '.join(form.words)}` for {log_text.format_item(form.item)}"
        ),
    ),
    LogDescription(ItemPollDue, lambda due, log_text: f"ecos asks GitHub about {log_text.format_item(due.item)} again"),
    LogDescription(
        RepositoryImportCompleted, lambda fact, log_text: f"{log_text.format_repository(fact.repo)} is imported"
    ),
    LogDescription(
        ItemObserved,
        lambda fact, log_text: (
            f"{log_text.format_item(fact.item.id)} {log_text.quote_text(fact.item.title)} is {fact.item.state.value}"
        ),
    ),
    LogDescription(
        PullHeadObserved,
        lambda fact, log_text: f"the newest commit of {log_text.format_item(fact.item)} is {fact.commit[:7]}",
    ),
    LogDescription(CheckKept, lambda ended, _: f"check run {ended.run} on {ended.commit[:7]}"),
    LogDescription(ItemBodyTextSeen, _describe_body_seen),
    LogDescription(ItemRemoved, _describe_item_removed),
    LogDescription(LinkEvidenceStated, _describe_evidence_stated),
    LogDescription(
        PlanEntriesParsed,
        lambda fact, log_text: (
            f"entries of work in the lists of {log_text.format_item(fact.item)}: {len(fact.entries)}"
        ),
    ),
    LogDescription(
        LinkAddedByCommand,
        lambda fact, log_text: (
            f"{format_provenance(fact.provenance)} linked: {log_text.format_link(fact.link)}"
            + (f", by approving draft {fact.draft}" if fact.draft else "")
        ),
    ),
    LogDescription(
        LinkDeclinedByCommand,
        lambda fact, log_text: f"{format_provenance(fact.provenance)} unlinked: {log_text.format_link(fact.link)}",
    ),
    LogDescription(LinkMentionConfirmed, _describe_link_vouched),
    LogDescription(
        RetainedLinkDataRestored, lambda fact, log_text: f"both ends are known again: {log_text.format_link(fact.link)}"
    ),
    LogDescription(
        CommandSetOrUndidSomething, lambda fact, log_text: f"the command was written {format_timestamp(fact.at)}"
    ),
    LogDescription(
        CommandsHandled,
        lambda fact, log_text: (
            f"{len(fact.digests)} command(s) in {log_text.format_origin(fact.origin)} answered"
            if fact.digests
            else f"mistakes in {log_text.format_origin(fact.origin)} corrected"
        ),
    ),
    LogDescription(TerminalCommandAnswered, lambda *_: "the terminal was answered"),
    LogDescription(ReplyWithheld, _describe_reply_withheld),
)
"""The registry that says how each type of fact, write result and feature inbound is put into words."""
