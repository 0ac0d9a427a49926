"""Reads the ticked dependencies of a proposal, which people may have edited, and checks them again."""

from collections.abc import Sequence

from bot.features.drafts.split import comment
from bot.features.drafts.split.dependencies.new_issues import list_blockers
from bot.features.drafts.split.dependency_check import DependencyCheck
from bot.features.drafts.split.facts import NewDependency, Part
from bot.features.drafts.split.texts import Mistake
from bot.features.drafts.split.verify import item_named
from bot.frozen import dataclass, replace
from bot.orchestrator.say.audience import Audience
from bot.vocabulary import IssueId


@dataclass(frozen=True, slots=True)
class Ticked:
    """``parts``: the new issues, each with those that it holds up."""

    parts: tuple[Part, ...]
    dependencies: tuple[NewDependency, ...]
    mistakes: tuple[Mistake, ...]


def check_ticked(proposal: str, parts: Sequence[Part], plan: IssueId, audience: Audience) -> Ticked:
    """Return the dependencies that ``proposal`` asks for, and what is wrong with the others.

    ``parts``: its ticked issues. A row that waits for an unticked one is passed over.
    """
    check = DependencyCheck(plan, audience)
    new_issues = {part.key: part for part in parts}
    written = comment.read(proposal)
    keys = {*written.unticked, *written.unreadable, *(issue.key for issue in written.issues)}
    dependencies: list[NewDependency] = []
    mistakes: list[Mistake] = []
    ticked = (row for row in comment.read_dependencies(proposal) if row.ticked)
    for row in ticked:
        if not row.is_whole or (row.waits_for_new and row.items[1] not in keys):
            mistakes.append(Mistake(row.key, "unreadable-dependency"))
        elif part := new_issues.get(row.items[1]):
            item = item_named(row.items[0], audience)
            blockers = list_blockers(part.key, written, audience)
            if obstacle := check.accept_new(item, part.repo, blockers):
                mistakes.append(Mistake(row.key, obstacle.value))
            elif item is not None and item not in part.holds_up:
                new_issues[part.key] = replace(part, holds_up=(*part.holds_up, item))
        elif row.waits_for_new:
            continue
        elif obstacle := check.accept(check.find_link(*row.items)):
            mistakes.append(Mistake(row.key, obstacle.value))
        elif len(check.accepted) > len(dependencies):
            dependencies.append(NewDependency(row.key, check.accepted[-1]))
    return Ticked(tuple(new_issues.values()), tuple(dependencies), tuple(mistakes))
