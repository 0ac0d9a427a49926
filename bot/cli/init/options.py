"""Defines the options that ``ecos init`` and ``ecos up`` share. The module has few imports, so that it loads fast."""

from dataclasses import dataclass
from pathlib import Path
from typing import Literal

import click


@dataclass(frozen=True, slots=True)
class Options:
    """The command-line options of ``ecos init``, which ``ecos up`` accepts too."""

    owner: tuple[str, ...] = ()
    master: tuple[str, ...] = ()
    adopt: bool | None = None
    name: tuple[str, ...] = ()
    topic: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    forks: bool = False
    archived: bool = False
    file: Path | None = None
    replace: bool = False
    yes: bool = False
    command: Literal["init", "up"] = "init"
    """The command that the user typed."""

    @property
    def needs_questions(self) -> bool:
        """Whether the user must be prompted, because the options leave a choice open and ``--yes`` is not given."""
        return not (self.yes or (self.owner and self.master and self.adopt is not None))


def list_options() -> list[click.Parameter]:
    """Return a click option for each field of :class:`Options` that the user sets."""
    return [
        _make_repeatable_option("--owner", "NAME", "Serve this user or organization."),
        _make_repeatable_option("--master", "ITEM", "A master issue; or all, or none."),
        click.Option(
            ["--adopt/--no-adopt"],
            default=None,
            help="Let ecos keep all roll-ups, sub-issues, dependencies and checks. --yes alone does not.",
        ),
        _make_repeatable_option("--name", "PATTERN", "Select repositories: 'api-*'."),
        _make_repeatable_option("--topic", "TOPIC", "Select those with this topic."),
        _make_repeatable_option("--exclude", "PATTERN", "Leave these out."),
        click.Option(["--forks"], is_flag=True, help="Select forks too."),
        click.Option(["--archived"], is_flag=True, help="Select archived repositories too."),
        click.Option(
            ["--file"],
            type=click.Path(path_type=Path),
            help="Write the policy there, not to ecosystem.yml.",
        ),
        click.Option(["--replace"], is_flag=True, help="Replace that file if it exists."),
        click.Option(["--yes"], is_flag=True, help="Ask nothing, and take what ecos proposes."),
    ]


def _make_repeatable_option(flag: str, metavar: str, help_text: str) -> click.Option:
    return click.Option([flag], multiple=True, metavar=metavar, help=help_text)
