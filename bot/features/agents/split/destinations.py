"""Lists the repositories in which a split can file issues, with what GitHub says of each."""

from collections.abc import Callable
from contextlib import suppress

from bot.basics.errors import Outage
from bot.basics.vocabulary import InstallationId, IssueId, RepoId
from bot.features.agents.split_drafts.code.tools import CodeTools
from bot.features.agents.split_drafts.names import list_destination_repos
from bot.features.plans.drafts.stamps import list_linked_work
from bot.github import reader
from bot.github.port import Call
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.text.plain import to_plain_line

MAX_REPO_DESCRIPTION_CHARS = 120
"""The maximum number of code points that the crew sees of a repository's description."""
_MAX_REPOSITORY_PAGES = 10


class Destinations:
    """The repositories in which the split of ``plan`` can file issues. GitHub is asked once for each installation."""

    def __init__(
        self, plan: IssueId, context: WorkerContext, code_tools: CodeTools, build_audience: Callable[[], Audience]
    ) -> None:
        self._plan = plan
        self._context = context
        self._code_tools = code_tools
        self._build_audience = build_audience
        self._listed_installations: set[InstallationId] = set()
        self._descriptions: dict[RepoId, str] = {}
        self.without_issues: set[RepoId] = set()
        """The repositories that have issues turned off, as far as :meth:`fetch_details` has found."""

    def rank(self) -> list[RepoId]:
        """List the repositories in which issues can be filed: the plan's own, those of its work, and then the
        others by name.
        """
        state = self._context.state
        work_repos = {item.repo for item in list_linked_work(self._plan, state)}
        return sorted(
            {*list_destination_repos(self._plan, self._build_audience(), self._code_tools.chosen_repos)}
            - self.without_issues,
            key=lambda repo: (
                repo != self._plan.repo,
                repo not in work_repos,
                str(state.repositories[repo].snapshot.name).casefold(),
            ),
        )

    async def describe(self) -> dict[RepoId, tuple[str, str]]:
        """Return the name and the description of each repository, the likeliest first."""
        await self.fetch_details()
        audience = self._build_audience()
        return {
            repo: (
                audience.render_repo_name(repo),
                to_plain_line(self._descriptions.get(repo, ""), MAX_REPO_DESCRIPTION_CHARS),
            )
            for repo in self.rank()
        }

    async def fetch_details(self) -> None:
        """Fetch the descriptions of the repositories in which issues may be filed, and which of them have
        issues turned off.
        """
        installations = (self._context.state.repositories[repo].installation for repo in self.rank())
        for installation in sorted({*filter(None, installations)} - self._listed_installations):
            with suppress(Outage):  # the next lookup asks again
                await self._fetch_installation_repositories(installation)
                self._listed_installations.add(installation)

    async def _fetch_installation_repositories(self, installation: InstallationId) -> None:
        call: Call | None = reader.build_installation_repositories_call(installation)
        for _ in range(_MAX_REPOSITORY_PAGES):
            if call is None:
                break
            outcome = await self._context.send(call)
            for repository in reader.read_full_repositories(outcome):
                self._descriptions[repository.id] = repository.description or ""
                if repository.has_issues is False:
                    self.without_issues.add(repository.id)
            call = reader.build_next_page_call(call, outcome)
