"""Asks GitHub in which repositories the person who approves, or who gives a command, may write."""

from collections.abc import Container, Sequence
from http import HTTPStatus

from bot.basics.record import Record
from bot.basics.vocabulary import OPERATOR, Permission, RepoId, UserId
from bot.features.plans.drafts.inbounds import DraftJudged
from bot.github import reader
from bot.github.port import GitHubAnswer, Outcome
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.inputs.decision_needs import GatherRequest, GatherSources, ask_github
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.record.inbound import DashboardCommandSubmitted

MAX_TRIES = 3


class WriteRights(Record):
    by: UserId
    writable: tuple[RepoId, ...]
    failing: tuple[RepoId, ...] = ()
    """The repositories for which GitHub kept failing, while it answered for others."""


async def fetch_write_rights(
    repos: Sequence[RepoId], asked: GatherRequest, asking: GatherSources, dispensable: Container[RepoId] = ()
) -> WriteRights:
    """Return the person's rights in ``repos``. Raises Outage if GitHub fails for one that is not ``dispensable``."""
    inbound = asked.inbound
    source = get_inbound_source(asked.inbound)
    sender = source.sender if source else DASHBOARD_OPERATOR
    person = inbound.by if isinstance(inbound, DraftJudged | DashboardCommandSubmitted) else sender
    if person == DASHBOARD_OPERATOR:
        return WriteRights(OPERATOR, tuple(repos))
    repositories = (asked.state.repositories[repo] for repo in repos)
    calls = {
        repository.snapshot.id: reader.build_permission_call(
            repository.installation, repository.snapshot.name, person.login
        )
        for repository in repositories
        if repository.installation is not None
    }
    outcomes: dict[RepoId, Outcome] = {}
    failing = tuple(calls)
    for _ in range(MAX_TRIES):
        answers = await ask_github(asking, tuple(calls[repo] for repo in failing), asked.own)
        outcomes.update(zip(failing, answers, strict=True))
        failing = tuple(repo for repo in failing if repo in dispensable and _is_server_error(outcomes[repo]))
        if 2 * len(failing) > len(calls):  # GitHub itself is down, and reading its answers raises that.
            failing = ()
    writable = (
        repo
        for repo, outcome in outcomes.items()
        if repo not in failing
        if reader.read_permission(outcome, person.id, or_unknown=True).is_at_least(Permission.WRITE)
    )
    return WriteRights(person.id, tuple(writable), failing)


def _is_server_error(outcome: Outcome) -> bool:
    return isinstance(outcome, GitHubAnswer) and outcome.status >= HTTPStatus.INTERNAL_SERVER_ERROR
