"""Defines the objects that all slots of a runner share, and the events that the slots report."""

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Literal

from bot.basics.vocabulary import Instant, IssueRef, Language, RepoName
from bot.record.clients import FEEDBACK_REASONS, AgentAttemptEnding
from bot.record.proof import UnpublishedChange
from bot.runner.agents import known_secrets, launch
from bot.runner.agents.cannot_start import ProgramNotInWorkspace
from bot.runner.agents.local_sources import read_local_files
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.agents.source_checks import refuse_lost_sources
from bot.runner.agents.summary import SummaryStore
from bot.runner.connection import BotConnection
from bot.runner.folder import Folder
from bot.runner.git.check import PublishRules
from bot.runner.git.program import Git, check_git_version
from bot.runner.git.searching import find_words_in_commit
from bot.runner.git.workspace import Workspace
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.github.limit_gate import LimitGate
from bot.runner.github.pulls import PullRequestClient
from bot.runner.prompts.siblings import SiblingNote
from bot.runner.prompts.task import AttemptSituation, KeptWork, render_prompt
from bot.runner_api.agent_tools import ContextReport
from bot.runner_api.runs import AttemptSpec
from bot.system.clock import wall_clock
from bot.system.limited_process import LimitedProcessPool
from bot.text.secrets import SecretScanner


@dataclass(frozen=True, slots=True, kw_only=True)
class RunnerEvent:
    """Something that happened in a runner and is reported to its user."""

    at: Instant = field(default_factory=wall_clock)
    slot: int | None = None
    event: Literal["claimed", "resumed", "started", "ended", "idle", "notice"]
    """The kind of event. ``started`` means that the agent's process is alive."""
    item: str | None = None
    attempt: int | None = None
    counted_attempt: int | None = None
    """With ``claimed``, its number among the attempts that count against their limit. A repair has none."""
    ending: AgentAttemptEnding | None = None
    local_file: str = ""
    """The local file for whose lack the attempt has ended."""
    machine_fault: str = ""
    """Why a program did not start, if the attempt has ended for that. ``detail`` says it too."""
    detail: str = ""
    """A text for people, which may name folders of this machine."""


@dataclass(frozen=True, slots=True, kw_only=True)
class RunnerParts:
    """The profile, connections and folders that all slots of a runner share."""

    profile: AgentLaunchProfile
    bot: BotConnection
    folder: Folder
    pulls: PullRequestClient
    workspaces: WorkspaceStore
    environment: Mapping[str, str]
    """The runner's own environment variables, of which an agent gets only a few."""
    report: Callable[[RunnerEvent], None]
    settings: Mapping[str, str] = field(default_factory=dict)
    """The environment together with the saved settings, with which profiles are read."""
    limited_processes: LimitedProcessPool = field(default_factory=LimitedProcessPool)
    """The processes in which changed files are parsed."""
    limit_gate: LimitGate = field(default_factory=LimitGate)
    """What holds back the requests of ``pulls`` during a rate limit."""
    is_for_one_command: bool = False
    """Whether a command such as ``ecos merge`` does its own jobs with them, and shows what they leave unchecked."""
    item: str = ""
    """The issue, pull request or plan that they are used for. Only work that the bot hands out has one."""
    public_words: dict[str, frozenset[str]] = field(default_factory=dict, repr=False)
    """For each repository, what :meth:`find_public_words` has last found."""

    def check_programs(self) -> None:
        """Raise Misconfigured if git or a program of the profile cannot start, before an issue is claimed in vain."""
        check_git_version()
        root = self.folder.root
        launch_spec = launch.LaunchSpec(self.profile, "", root, root, root, root, self.environment)
        first_commands = self.profile.setup[:1] or self.profile.test  # the set-up may install the others
        launch_spec.resolve_agent_command()
        refuse_lost_sources(launch_spec, agent=True)
        launch_spec.build_environment(
            agent=True
        )  # This refuses variables with which a denial of the user would be lost.
        for command in first_commands:
            with suppress(ProgramNotInWorkspace):
                launch_spec.resolve_program(launch_spec.wrap_command(command.words))

    def gather_secrets(self, spec: AttemptSpec | None = None, repository: str = "") -> SecretScanner:
        """Return the secrets that must not leave this machine for ``repository``, or for that of ``spec``.

        The tokens of ecos are also recognised by their format.
        """
        tokens = (self.pulls.token(), spec.issue_token if spec else "")
        public_words = self.public_words.get(spec.repository if spec else repository, ())
        return known_secrets.gather_secrets(self.profile, self.environment, tokens, public_words)

    async def find_public_words(self, repository: str, git: Git, base_commit: str) -> frozenset[str]:
        """Return the plain words among the secrets that the base has, and stop treating them as secrets there.

        Raises Outage.
        """
        words = known_secrets.list_plain_words(self.profile, self.environment)
        self.public_words[repository] = await find_words_in_commit(git, base_commit, words)
        return self.public_words[repository]

    def build_publish_rules(self, repository: str, spec: AttemptSpec | None = None) -> PublishRules:
        """Return what the check before a push to ``repository`` refuses and allows."""
        local_files = read_local_files(self.profile, repository, self.environment).given
        return PublishRules(
            self.gather_secrets(spec, repository),
            self.profile.allow,
            approved_workflows=spec.approved_workflows if spec else "",
            local_paths=[file.path for file in local_files],
            local_contents=[file.content.data for file in local_files],
        )

    async def get_workspace(self, spec: AttemptSpec) -> Workspace:
        ref = IssueRef(RepoName(*spec.repository.split("/")), spec.number)
        rules = self.build_publish_rules(spec.repository, spec)
        shared_branch = spec.joint.branch if spec.joint else ""
        workspace = await self.workspaces.open_for_issue(ref, spec.title, spec.branch, rules, shared_branch)
        workspace.is_persons_pull = spec.is_persons_pull
        return workspace

    async def renew_publish_rules(self, spec: AttemptSpec, workspace: Workspace) -> None:
        """Let ``workspace`` check for the secrets as they are now, given its base. Raises Outage."""
        await self.find_public_words(
            spec.repository, self.workspaces.get_clone(workspace.remote).git, workspace.base_commit
        )
        workspace.replace_rules(self.build_publish_rules(spec.repository, spec))

    def build_launch_spec(self, spec: AttemptSpec, workspace: Workspace) -> launch.LaunchSpec:
        """Return the folders, variables and limits with which the profile's commands run for ``spec``."""
        files = self.folder.get_issue_files(spec.item)
        return launch.LaunchSpec(
            self.profile,
            spec.repository,
            workspace.path,
            workspace.shared_objects_folder,
            files.scratch,
            files.log,
            self.environment,
            variables={
                "ECOS_URL": self.bot.url,
                "ECOS_TOKEN": spec.issue_token,
                "ECOS_ITEM": spec.item,
                "ECOS_CLAIM": str(spec.token),
                "ECOS_ATTEMPT": str(spec.attempt),
                "ECOS_TURN": str(spec.repair_number),
            },
            dollars=spec.dollars_left,
            minutes=None if spec.seconds_left is None else spec.seconds_left / 60,
            tokens=(self.pulls.token(),),
            public_words=self.public_words.get(spec.repository, frozenset()),
            siblings=workspace.siblings,
            failed_output=files.failed_output if files.failed_output.exists() else None,
        )

    def get_agent_summary(self, spec: AttemptSpec) -> SummaryStore:
        return SummaryStore(self.folder.get_issue_files(spec.item).scratch)

    def build_prompt(
        self,
        spec: AttemptSpec,
        context: ContextReport,
        base: str,
        conflicts: Sequence[str] = (),
        siblings: Sequence[SiblingNote] = (),
        *,
        unpublished: Sequence[UnpublishedChange] = (),
        kept_work: KeptWork | None = None,
        old_failures: str = "",
        new_failures: str = "",
        set_up_failure: SetUpFailure | None = None,
    ) -> str:
        files = self.folder.get_issue_files(spec.item)
        saved = files.read_saved_attempt()
        has_output_file = bool(saved.output) and files.failed_output.exists()
        tests = [*map(launch.format_command, self.profile.test_commands_for(spec.repository))]
        summary_file = str(self.get_agent_summary(spec).file)
        situation = AttemptSituation(
            item=spec.item,
            base=base,
            is_repair=spec.repair_number > 0,
            has_remarks=not FEEDBACK_REASONS.isdisjoint(spec.needs_repair),
            tests=tests,
            must_pass=self.profile.tests_first,
            old_failures=old_failures,
            new_failures=new_failures,
            set_up_failure=set_up_failure.detail + set_up_failure.cause if set_up_failure else "",
            set_up_output=set_up_failure.output if set_up_failure else "",
            is_persons_pull=spec.is_persons_pull,
            conflicts=conflicts,
            kept_work=kept_work,
            earlier=saved.failure,
            earlier_words=saved.last_words,
            output=saved.output,
            output_file=str(files.scratch / launch.AGENT_FILES_FOLDER / launch.FAILED_OUTPUT_NAME)
            if has_output_file
            else "",
            summary_file=summary_file,
            was_edited=saved.is_outdated(spec.text_digest),
            siblings=siblings,
            local_files=[*self.profile.local_files_for(spec.repository)],
            unpublished=[change for change in unpublished if change.may_be_work],
            is_joint=spec.joint is not None,
            has_changed_dependency="dependency-changed" in spec.needs_repair and not spec.tries_pins,
            dropped=spec.dropped,
            earlier_decisions=self.get_agent_summary(spec).read_report(spec.repair_number).decisions,
            language=Language(spec.language),
        )
        return render_prompt(situation, context)
