"""The steps of a trial that come before the tutorial: they prepare the repositories and an installation."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

import yaml

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import RepoName
from bot.cli.init.files import POLICY_FILE_NAME, InitAnswers
from bot.cli.terminal import Terminal
from bot.cli.trial.example import LIBRARY, PROGRAM, build_example
from bot.cli.trial.repository import TrialRepository, check_settings_and_items
from bot.config.variables import AGENT_VARIABLE, PLANNER_VARIABLE, REVIEWER_VARIABLE
from bot.crews.settings import EXTRACTIVE
from bot.github.app_auth import UserAuth
from bot.lab.examples.example import Example, build_profile, install_profile
from bot.lab.runs.lab import PROFILE
from bot.record.policy import RepositorySelection
from bot.runner.git.clone import add_credentials
from bot.runner.git.program import Git
from bot.runner.github.pulls import PullRequestClient
from bot.runner.github.sender import RunnerGitHub
from bot.runner_api.preflight.report import Problem
from bot.runner_api.preflight.rights import check_token_scopes
from bot.runner_api.preflight.texts import describe_obstacle

AGENT_LABEL = "on hold"
"""The label of the trial's issues. It keeps the agents of the person's own ecos away, even if they need no label."""


def drop_own_settings(environment: Mapping[str, str]) -> dict[str, str]:
    """Return ``environment`` without the variables of the person's ecos, except for GitHub's address."""
    return {
        name: text
        for name, text in environment.items()
        if not name.startswith("ECOS_") or name == "ECOS_GITHUB_API_URL"
    }


def render_policy(names: Sequence[RepoName]) -> str:
    """Return the policy of a first ``ecos up``, limited to the two repositories, and with merging on."""
    pair = tuple(map(str, names))
    answers = InitAnswers((names[0].owner,), RepositorySelection(names=pair), adopted=True)
    policy = yaml.safe_load(answers.render_policy_file())
    policy["agent_rules"]["label"] = AGENT_LABEL
    return json.dumps(policy | {"merge": True, "trust": [pair], "share_code": [pair], "hold_labels": ["blocked"]})


@dataclass(frozen=True)
class TrialInstallation:
    """What the trial's ecos is started with."""

    names: Sequence[RepoName]
    """The library and the program, as GitHub spells them."""
    example: Example
    environment: Mapping[str, str]


@dataclass(kw_only=True)
class Preparation:
    """Each step returns what it has seen, or raises an EcosError. Nothing is written before both checks have passed."""

    terminal: Terminal
    names: Sequence[RepoName]
    folder: Path
    auth: UserAuth
    api_url: str
    _repositories: list[TrialRepository] = field(default_factory=list)
    _run: int = 0

    async def check_token(self) -> str:
        async with RunnerGitHub(self.api_url, self.auth) as github:
            obstacles = await check_token_scopes(github.send)
        for obstacle in obstacles:
            if obstacle.problem is not Problem.NO_WORKFLOW_SCOPE:
                raise UserMistake(describe_obstacle(obstacle))
        return "GitHub accepts it"

    async def check_repositories(self) -> str:
        git = Git.from_user_environment(self.terminal.environment)
        for role, typed_name in zip((LIBRARY, PROGRAM), self.names, strict=True):
            async with RunnerGitHub(self.api_url, self.auth) as github:
                name = await check_settings_and_items(github.send, typed_name)
                remote = await PullRequestClient(github, self.api_url, lambda: self.auth.token.value).fetch_repository(
                    name
                )
            signed_in = add_credentials(git, remote, self.auth.token.value)
            repository = TrialRepository(name, role, remote, self.folder / role, signed_in)
            await repository.clone_and_check()
            self._repositories.append(repository)
        return "both are private, and hold no work of yours"

    async def push_first_code(self) -> str:
        library, program = self._repositories
        self._run = max(library.last_run, program.last_run) + 1
        await library.push_first_code(self._run)
        await program.push_first_code(self._run, library)
        return f"{library.name} has the library, and {program.name} pins it"

    def write_installation(self) -> TrialInstallation:
        """Write the policy and the scripted agent's profile, and let the terminal use them."""
        library, program = names = [repository.name for repository in self._repositories]
        example = build_example(self._run, library.name, program.name)
        policy_file = self.folder / POLICY_FILE_NAME
        policy_file.write_text(render_policy(names), "utf-8")
        self.terminal.environment = {
            **self.terminal.environment,
            **install_profile(build_profile(example, library.owner, self.folder), self.folder),
            **dict.fromkeys((AGENT_VARIABLE, PLANNER_VARIABLE, REVIEWER_VARIABLE), PROFILE),
            "ECOS_DATA_DIR": str(self.folder / "data"),
            "ECOS_ECOSYSTEM": str(policy_file),
            "ECOS_LLM": EXTRACTIVE,
            "ECOS_POLL": "yes",
            "ECOS_PORT": "0",
            "XDG_STATE_HOME": str(self.folder),
        }
        # This hides the person's profiles. Git gets the terminal's environment, and so keeps their settings.
        environment = {**self.terminal.environment, "XDG_CONFIG_HOME": str(self.folder / "config")}
        return TrialInstallation(names, example, environment)
