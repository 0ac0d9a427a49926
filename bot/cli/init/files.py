"""Writes ``ecosystem.yml``, and names it in the settings file: a file in the current folder counts only from there."""

import os
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import yaml

from bot.config.document import parse_document
from bot.config.folder import get_settings_path, make_data_folder
from bot.config.policy import parse_policy
from bot.config.saved import render_updated_settings_file
from bot.config.settings import Settings
from bot.config.variables import GITHUB_API
from bot.errors import Misconfigured
from bot.record.policy import Policy, RepositorySelection
from bot.system.files import remove_file, replace_file
from bot.system.private_files import write_private_file
from bot.vocabulary import IssueRef

NAME = "ecosystem.yml"
_TEMPLATE = """\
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
propose_updates: false    # true proposes an update when a linked master issue changes
# blocked_label: blocked  # puts this label on blocked items
language: en              # on GitHub and the dashboard; or fr

# What coding agents may take and finish.
agent_rules:
  label: agent-ready        # only issues with this label; a maintainer who sets it approves the text
  skip_unreadable: true     # no issue of an outsider before a maintainer approves its text
  approve_filed: true       # nor one that an agent filed
  obey_roster: true         # only within the skills and capacity of `ecos team`
  max_releases: 3           # an issue that was given back so often waits for a person
  check_pull_request: true  # `done` refuses a pull request that closes only other issues
  publish_done_note: true   # the note of `done` is posted on the issue, also in a public repository
"""
_SAME_READERS = """\
# An item of a personal account's private repository may be named in another one whose readers can all read it too.
# A collaborator whom you add later can read what ecos wrote until then, also in the history of edits.
trust_same_readers: true"""
_TRUST = """\
# An organization's private repositories do not name each other's items. With this line they do, whoever reads them.
# {line}"""


@dataclass(frozen=True, slots=True)
class Answers:
    """What the user chose."""

    owners: tuple[str, ...]
    selection: RepositorySelection
    masters: tuple[IssueRef, ...] = ()
    adopted: bool = False
    organizations: tuple[str, ...] = ()
    """The owners that are no personal accounts."""

    def format_trust_line(self) -> str:
        """Format the line that joins the private repositories of each organization."""
        return f"trust: [{', '.join(f'[{owner}/*]' for owner in self.organizations)}]"

    def _format_privacy(self) -> Iterator[str]:
        if set(self.owners) - set(self.organizations):
            yield _SAME_READERS
        if self.organizations:
            yield _TRUST.format(line=self.format_trust_line())

    def text(self) -> str:
        owners = _list(self.owners)
        return _TEMPLATE.format(
            owners=owners,
            privacy="\n".join(self._format_privacy()),
            selection="\n".join(f"  {line}" for line in _selection(self.selection)),
            masters="".join(f"\n  - {master}" for master in self.masters) or " []",
            adopted=f"{'' if self.adopted else '# '}adopted: {owners}",
        )

    def policy(self) -> Policy:
        """As a server will read it."""
        return parse_policy(parse_document(self.text(), NAME))


def _selection(selection: RepositorySelection) -> Iterator[str]:
    lists = (
        ("names", selection.names, "api-*"),
        ("topics", selection.topics, "backend"),
        ("exclude", selection.exclude, "*-old"),
    )
    for key, words, example in lists:
        yield f"{key}: {_list(words)}" if words else f"# {key}: {_list([example])}"
    yield f"forks: {str(selection.forks).lower()}"
    yield f"archived: {str(selection.archived).lower()}"


def _list(words: Sequence[str]) -> str:
    return yaml.safe_dump([*words], default_flow_style=True, width=sys.maxsize).strip()


def check_place(file: Path, *, replace: bool) -> None:
    """Raise Misconfigured unless the policy may be written to ``file``."""
    if os.path.isdir(file):  # noqa: PTH112 unlike Path's, it raises nothing
        raise Misconfigured(f"{file} is a folder: name a file with --file, such as {file / NAME}")
    if os.path.lexists(file) and not replace:
        raise Misconfigured(
            f"{file} exists already, and nothing was changed: replace it with --replace, or name another with --file. "
            "If you wrote it and want to keep it, set ECOS_ECOSYSTEM to it, and run `ecos serve --poll`"
        )
    if not os.access(file.parent, os.W_OK | os.X_OK):
        raise Misconfigured(
            f"{file} cannot be written: name a file in a folder of yours with --file"
        )


def save_settings(folder: Path, saved: Mapping[str, str]) -> None:
    """Change these lines of the settings file. Raises Misconfigured."""
    renewed = Path(f"{get_settings_path(folder)}.{os.getpid()}.new")
    try:
        write_private_file(renewed, render_updated_settings_file(folder, saved))
        replace_file(renewed, get_settings_path(folder))
    except OSError as error:
        remove_file(renewed)
        raise Misconfigured(
            f"{get_settings_path(folder)} cannot be written ({error.strerror}): mend this, and try again"
        ) from None


def _name_from(folder: Path, file: Path) -> str:
    """Name a file in or beside ``folder`` by a relative path, so that the two can move together."""
    near = {folder.resolve(): file.name, folder.resolve().parent: f"../{file.name}"}
    return near.get(file.parent.resolve(), str(file.absolute()))


def write(file: Path, answers: Answers, settings: Settings) -> None:
    """A link in the place of ``file`` is replaced, not followed. A full disk changes nothing. Raises Misconfigured."""
    folder = settings.data_dir
    fresh = file.with_name(f"{file.name}.{os.getpid()}.new")
    saved = {"ECOS_ECOSYSTEM": _name_from(folder, file), "ECOS_POLL": "yes"}
    if settings.github_api_url != GITHUB_API:
        saved["ECOS_GITHUB_API_URL"] = settings.github_api_url
    make_data_folder(folder)
    text = render_updated_settings_file(folder, saved)
    renewed = Path(f"{get_settings_path(folder)}.{os.getpid()}.new")
    try:
        with ExitStack() as undo:
            with fresh.open("x", encoding="utf-8") as opened:
                undo.callback(remove_file, fresh)
                opened.write(answers.text())
            undo.callback(remove_file, renewed)
            write_private_file(renewed, text)
            replace_file(fresh, file)
            replace_file(renewed, get_settings_path(folder))
    except OSError as error:
        raise Misconfigured(
            f"{error.filename or file} cannot be written ({error.strerror}): mend this, and run `ecos init --replace`"
        ) from None
