"""Writes the policy file ``ecosystem.yml``, and records its path in the settings file.

A policy file in the current folder takes effect only if the settings file names it.
"""

import os
from collections.abc import Iterator, Mapping
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import IssueRef
from bot.config.document import parse_document
from bot.config.folder import get_settings_path, make_data_folder
from bot.config.policy import parse_policy
from bot.config.settings import Settings
from bot.config.settings_file import render_updated_settings_file
from bot.config.variables import GITHUB_API
from bot.record.policy import Policy, RepositorySelection
from bot.system.files import remove_file, replace_file
from bot.system.private_files import write_private_file
from bot.text.flow_yaml import format_flow_yaml

POLICY_FILE_NAME = "ecosystem.yml"
_POLICY_TEMPLATE = """\
# A change applies when you save this file. All keys are in docs/reference/configuration.md of your copy of ecos.
owners: {owners}

# Which of their repositories ecos serves. Without names and topics: all.
select:
{selection}

# The issues that get a roll-up.
master_issues:{masters}

# Whether ecos keeps roll-ups, sub-issues, dependencies and checks up to date.
# Without this, it posts only the roll-up of the first master issue, and answers commands.
{adopted}

{privacy}

checks: observe           # gate holds back a pull request until what it depends on is done
close_issues: false       # true closes what a merged pull request fixes in words that GitHub misses
notify_when_free: false   # true comments on an issue when nothing blocks it any more
propose_updates: {propose_updates:<5}    # true proposes an update when a linked master issue changes
# blocked_label: blocked  # puts this label on blocked items
# language: fr            # or en; without it, ecos writes English, and a model the plan's language

# The issues of an approved plan share one pull request in each repository, so none waits for a merge.
run_together: true

# A runner's own branch is deleted once its pull request is merged.
delete_branches: true
# merge_method: squash    # or merge, or rebase; without it, ecos makes merge commits where it may

# What coding agents may take and finish.
agent_rules:
  label: agent-ready        # only issues with this label; a maintainer who sets it approves the text
  skip_unreadable: true     # no issue of an outsider before a maintainer approves its text
  approve_filed: true       # nor one that an agent filed
  obey_roster: true         # only within the skills and capacity of `ecos team`
  max_releases: 3           # an issue that agents gave up so often waits for a person
  check_pull_request: true  # `done` refuses a pull request that closes only other issues
  publish_done_note: true   # the note of `done` is posted on the issue, also in a public repository
"""
_SAME_READERS_SECTION = """\
# An item of a personal account's private repository may be named in another one whose readers can all read it too.
# A collaborator whom you add later can read what ecos wrote until then, also in the history of edits.
trust_same_readers: true"""
_ORGANIZATION_TRUST_SECTION = """\
# An organization's private repositories do not name each other's items. With this line they do, whoever reads them.
# {line}"""


@dataclass(frozen=True, slots=True)
class InitAnswers:
    """The choices that the user made in ``ecos init``, from which the policy file is written."""

    owners: tuple[str, ...]
    selection: RepositorySelection
    masters: tuple[IssueRef, ...] = ()
    adopted: bool = False
    organizations: tuple[str, ...] = ()
    """The owners that are organizations, not personal accounts."""
    propose_updates: bool = False

    def format_trust_line(self) -> str:
        """Format the policy's ``trust`` line, which lets an organization's private repositories name each
        other's items.
        """
        return f"trust: [{', '.join(f'[{owner}/*]' for owner in self.organizations)}]"

    def _format_privacy_sections(self) -> Iterator[str]:
        """Yield the privacy sections of the policy file: one for personal accounts and one for organizations,
        as needed.
        """
        if set(self.owners) - set(self.organizations):
            yield _SAME_READERS_SECTION
        if self.organizations:
            yield _ORGANIZATION_TRUST_SECTION.format(line=self.format_trust_line())

    def render_policy_file(self) -> str:
        """Return the text of ``ecosystem.yml`` for these answers."""
        owners = format_flow_yaml(self.owners)
        return _POLICY_TEMPLATE.format(
            owners=owners,
            privacy="\n".join(self._format_privacy_sections()),
            selection="\n".join(f"  {line}" for line in _format_selection(self.selection)),
            masters="".join(f"\n  - {master}" for master in self.masters) or " []",
            adopted=f"{'' if self.adopted else '# '}adopted: {owners}",
            propose_updates=str(self.propose_updates).lower(),
        )

    def build_policy(self) -> Policy:
        """Return the policy that a server will get when it parses the file written from these answers."""
        return parse_policy(parse_document(self.render_policy_file(), POLICY_FILE_NAME))


def _format_selection(selection: RepositorySelection) -> Iterator[str]:
    """Yield the YAML lines below the policy's ``select`` key. An empty list becomes a commented-out example."""
    lists = (
        ("names", selection.names, "api-*"),
        ("topics", selection.topics, "backend"),
        ("exclude", selection.exclude, "*-old"),
    )
    for key, values, example in lists:
        yield (f"{key}: {format_flow_yaml(values)}" if values else f"# {key}: {format_flow_yaml([example])}")
    yield f"forks: {str(selection.forks).lower()}"
    yield f"archived: {str(selection.archived).lower()}"


def check_policy_path(file: Path, *, replace: bool) -> None:
    """Raise Misconfigured unless the policy may be written to ``file``."""
    if os.path.isdir(file):  # noqa: PTH112 unlike Path's, it raises nothing
        raise Misconfigured(f"{file} is a folder: name a file with --file, such as {file / POLICY_FILE_NAME}")
    if os.path.lexists(file) and not replace:
        raise Misconfigured(
            f"{file} exists already, and nothing was changed: replace it with --replace, or name another with --file. "
            "If you wrote it and want to keep it, set ECOS_ECOSYSTEM to it, and run `ecos serve --poll`"
        )
    if not os.access(file.parent, os.W_OK | os.X_OK):
        raise Misconfigured(f"{file} cannot be written: name a file in a folder of yours with --file")


def save_settings(folder: Path, changes: Mapping[str, str]) -> None:
    """Update the variables in ``changes`` in the settings file of ``folder``, and keep all others.

    Raises Misconfigured if the file cannot be written.
    """
    temporary_file = Path(f"{get_settings_path(folder)}.{os.getpid()}.new")
    try:
        write_private_file(temporary_file, render_updated_settings_file(folder, changes))
        replace_file(temporary_file, get_settings_path(folder))
    except OSError as error:
        remove_file(temporary_file)
        raise Misconfigured(
            f"{get_settings_path(folder)} cannot be written ({error.strerror}): fix this, and try again"
        ) from None


def _format_policy_path(folder: Path, file: Path) -> str:
    """Return the path by which the settings file in ``folder`` refers to ``file``.

    A file in or beside ``folder`` gets a relative path, so that the two can move together.
    """
    relative_paths = {folder.resolve(): file.name, folder.resolve().parent: f"../{file.name}"}
    return relative_paths.get(file.parent.resolve(), str(file.absolute()))


def write_policy_file(file: Path, answers: InitAnswers, settings: Settings) -> None:
    """Write the policy for ``answers`` to ``file``, and record its path in the settings file.

    A symbolic link at ``file`` is replaced, not followed. If the disk is full, neither file changes. Raises
    Misconfigured if a file cannot be written.
    """
    folder = settings.data_dir
    temporary_policy = file.with_name(f"{file.name}.{os.getpid()}.new")
    changes = {"ECOS_ECOSYSTEM": _format_policy_path(folder, file), "ECOS_POLL": "yes"}
    if settings.github_api_url != GITHUB_API:
        changes["ECOS_GITHUB_API_URL"] = settings.github_api_url
    make_data_folder(folder)
    settings_text = render_updated_settings_file(folder, changes)
    temporary_settings = Path(f"{get_settings_path(folder)}.{os.getpid()}.new")
    try:
        with ExitStack() as undo:
            with temporary_policy.open("x", encoding="utf-8") as stream:
                undo.callback(remove_file, temporary_policy)
                stream.write(answers.render_policy_file())
            undo.callback(remove_file, temporary_settings)
            write_private_file(temporary_settings, settings_text)
            replace_file(temporary_policy, file)
            replace_file(temporary_settings, get_settings_path(folder))
    except OSError as error:
        raise Misconfigured(
            f"{error.filename or file} cannot be written ({error.strerror}): fix this, and run `ecos init --replace`"
        ) from None
