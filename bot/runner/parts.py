"""What all slots of a runner share, and what they report."""

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Literal

from bot.features.claims.runs.arguments import Job
from bot.record.clients import AttemptEnding
from bot.runner.agents import launch
from bot.runner.agents.profiles import Profile
from bot.runner.agents.summary import Summary
from bot.runner.connection import Connection
from bot.runner.folder import Folder
from bot.runner.git.check import Rules
from bot.runner.git.program import check_git
from bot.runner.git.workspace import Workspace
from bot.runner.git.workspaces import Workspaces
from bot.runner.prompt import Entry, Situation, prompt_for
from bot.runner.pulls import Pulls
from bot.system.clock import wall_clock
from bot.system.terminal import join
from bot.text.secrets import Secrets
from bot.vocabulary import Instant, IssueRef, RepoName


@dataclass(frozen=True, slots=True, kw_only=True)
class Event:
    """``started``: the agent's process is alive. ``detail`` is for people, and may name folders of this machine."""

    at: Instant = field(default_factory=wall_clock)
    slot: int | None = None
    event: Literal["claimed", "resumed", "started", "ended", "idle", "notice"]
    item: str | None = None
    attempt: int | None = None
    ending: AttemptEnding | None = None
    detail: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Parts:
    """``environment``: the runner's own, of which an agent gets little."""

    profile: Profile
    bot: Connection
    folder: Folder
    pulls: Pulls
    workspaces: Workspaces
    environment: Mapping[str, str]
    report: Callable[[Event], None]

    def check(self) -> None:
        """Raise Misconfigured for a missing program, before an issue is claimed for nothing."""
        check_git()
        root = self.folder.root
        job = launch.Job(self.profile, "", root, root, root, root, self.environment)
        first = self.profile.setup[:1] or self.profile.test  # the set-up may install the others
        for command in (job.command(), *map(job.wrapped, first)):
            with suppress(launch.NotInWorkspace):
                job.resolved(command)

    def secrets(self, job: Job | None = None) -> Secrets:
        """Return what must not leave this machine. The tokens of ecos are also known by their form."""
        tokens = (self.pulls.token(), job.issue_token if job else "")
        return launch.gather_secrets(self.profile, self.environment, tokens)

    async def workspace(self, job: Job) -> Workspace:
        ref = IssueRef(RepoName(*job.repository.split("/")), job.number)
        rules = Rules(self.secrets(job), self.profile.allow)
        joint = job.joint.branch if job.joint else ""
        return await self.workspaces.of(ref, job.title, job.branch, rules, joint)

    def launch(self, job: Job, workspace: Workspace) -> launch.Job:
        """How the profile's commands run for ``job``."""
        files = self.folder.issue(job.item)
        return launch.Job(
            self.profile,
            job.repository,
            workspace.path,
            workspace.shared,
            files.scratch,
            files.log,
            self.environment,
            variables={
                "ECOS_URL": self.bot.url,
                "ECOS_TOKEN": job.issue_token,
                "ECOS_ITEM": job.item,
                "ECOS_CLAIM": str(job.token),
                "ECOS_ATTEMPT": str(job.attempt),
                "ECOS_TURN": str(job.turn),
            },
            dollars=job.dollars_left,
            minutes=None if job.seconds_left is None else job.seconds_left / 60,
            tokens=(self.pulls.token(),),
            siblings=workspace.siblings,
        )

    def find_summary(self, job: Job) -> Summary:
        return Summary(self.folder.issue(job.item).scratch)

    def prompt(
        self, job: Job, context: Entry, conflicts: Sequence[str] = (), siblings: Sequence[str] = ()
    ) -> str:
        saved = self.folder.issue(job.item).read()
        tests = " && ".join(map(join, self.profile.test_for(job.repository)))
        summary_file = str(self.find_summary(job).file)
        now = Situation(
            item=job.item,
            turn=job.turn > 0,
            tests=tests,
            conflicts=conflicts,
            earlier=saved.failure,
            output=saved.output,
            summary_file=summary_file,
            was_edited=saved.is_outdated(job.text_digest),
            siblings=siblings,
            has_changed_dependency="dependency-changed" in job.needs_repair,
        )
        return prompt_for(now, context)
