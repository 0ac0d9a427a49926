"""Reads the ticked dependencies of a draft, which people may have edited, and checks them again."""

from collections.abc import Iterator, Sequence

from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId
from bot.features.agents.split.dependency_check import DependencyCheck
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.facts import NewDependency, SplitPart
from bot.features.agents.split_drafts.names import resolve_item_name
from bot.features.agents.split_drafts.texts import SplitMistake
from bot.orchestrator.say.audience import Audience


class TickedDependencies(Record):
    """The result of checking the ticked dependencies of a draft: those to link, and the mistakes in the others."""

    parts: tuple[SplitPart, ...]
    """The new issues, each with the existing issues that are to wait for it."""
    dependencies: tuple[NewDependency, ...]
    mistakes: tuple[SplitMistake, ...]


def check_ticked_dependencies(
    draft: str, parts: Sequence[SplitPart], plan: IssueId, audience: Audience
) -> TickedDependencies:
    """Return the valid dependencies that are ticked in ``draft``, and what is wrong with the others.

    ``parts`` are the ticked issues of the draft. A dependency on an unticked issue is skipped.
    """
    check = DependencyCheck(plan, audience)
    new_issues = {part.key: part for part in parts}
    written = comment.parse_split_draft(draft)
    keys = {*written.unticked, *written.unreadable, *(issue.key for issue in written.issues)}
    dependencies: list[NewDependency] = []
    mistakes: list[SplitMistake] = []
    ticked = (row for row in comment.parse_dependencies(draft) if row.ticked)
    for row in ticked:
        if not row.is_well_formed or (row.waits_for_proposed_issue and row.items[1] not in keys):
            mistakes.append(SplitMistake(row.key, "unreadable-dependency"))
        elif entry_parts := [part for part in new_issues.values() if part.entry == row.items[1]]:
            item = resolve_item_name(row.items[0], audience)
            blockers = [*list_existing_blockers(row.items[1], written, audience)]
            for part in entry_parts:
                if obstacle := check.accept_dependency_on_new_issue(item, part.repo, blockers):
                    mistakes.append(SplitMistake(row.key, obstacle.value))
                    break
                if item is not None and item not in part.holds_up:
                    new_issues[part.key] = replace(part, holds_up=(*part.holds_up, item))
        elif row.waits_for_proposed_issue:
            continue
        elif obstacle := check.accept_link(check.resolve_link(*row.items)):
            mistakes.append(SplitMistake(row.key, obstacle.value))
        elif len(check.accepted) > len(dependencies):
            dependencies.append(NewDependency(row.key, check.accepted[-1]))
    return TickedDependencies(tuple(new_issues.values()), tuple(dependencies), tuple(mistakes))


def list_existing_blockers(key: str, written: comment.Read, audience: Audience) -> Iterator[IssueId]:
    """List the existing items that the proposed issue ``key`` waits for, also through other proposed ones."""
    needs = written.unticked_needs | {issue.key: issue.needs for issue in written.issues}
    names = [key]
    for name in names:
        if name in needs:
            names += [need for need in needs[name] if need not in names]
        elif item := resolve_item_name(name, audience):
            yield item
