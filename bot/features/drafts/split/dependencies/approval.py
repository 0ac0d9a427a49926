"""Reads the ticked dependencies of a proposal, which people may have edited, and checks them again."""

from bot.features.drafts.split import comment
from bot.features.drafts.split.dependency_check import DependencyCheck
from bot.features.drafts.split.facts import NewDependency
from bot.features.drafts.split.texts import Mistake
from bot.orchestrator.say.audience import Audience
from bot.vocabulary import IssueId


def check_ticked(
    proposal: str, plan: IssueId, audience: Audience
) -> tuple[tuple[NewDependency, ...], tuple[Mistake, ...]]:
    """Return the new dependencies that ``proposal`` asks for, and what is wrong with the others."""
    check = DependencyCheck(plan, audience)
    dependencies: list[NewDependency] = []
    mistakes: list[Mistake] = []
    ticked = (row for row in comment.read_dependencies(proposal) if row.ticked)
    for row in ticked:
        if not row.is_whole:
            mistakes.append(Mistake(row.key, "unreadable-dependency"))
        elif obstacle := check.accept(check.find_link(*row.items)):
            mistakes.append(Mistake(row.key, obstacle.value))
        elif len(check.accepted) > len(dependencies):
            dependencies.append(NewDependency(row.key, check.accepted[-1]))
    return tuple(dependencies), tuple(mistakes)
