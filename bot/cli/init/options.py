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
    def skips_empty_questions(self) -> bool:
        """Whether a question that is about nothing yet is left out, and counts as answered with no.

        With ``--replace`` the user has come to choose again, and a silent no would end an adoption.
        """
        return self.command == "up" and not self.replace

    @property
    def needs_questions(self) -> bool:
        """Whether the user must be prompted, because the options leave a choice open and ``--yes`` is not given."""
        return not (self.yes or (self.owner and self.master and self.adopt is not None))


def list_options() -> list[click.Parameter]:
    """Return a click option for each field of :class:`Options` that the user sets."""
    return [
        _make_repeatable_option("--owner", "NAME", "The GitHub user or organization whose repositories ecos serves."),
        _make_repeatable_option(
            "--master",
            "ITEM",
            "Give this issue a roll-up of its work. `all` takes all that ecos proposes, `none` none.",
        ),
        click.Option(
            ["--adopt/--no-adopt"],
            default=None,
            help="Let ecos keep all roll-ups, sub-issues, dependencies and checks up to date. --yes alone "
            "does not allow that.",
        ),
        _make_repeatable_option("--name", "PATTERN", "Select the repositories whose names match, such as 'api-*'."),
        _make_repeatable_option("--topic", "TOPIC", "Select the repositories with this topic."),
        _make_repeatable_option("--exclude", "PATTERN", "Leave out the repositories whose names match."),
        click.Option(["--forks"], is_flag=True, help="Select forks too."),
        click.Option(["--archived"], is_flag=True, help="Select archived repositories too."),
        click.Option(
            ["--file"],
            type=click.Path(path_type=Path),
            help="Write the configuration to this file instead of ecosystem.yml.",
        ),
        click.Option(["--replace"], is_flag=True, help="Replace the configuration file if it exists."),
        click.Option(["--yes"], is_flag=True, help="Ask nothing, and take what ecos proposes."),
    ]


def _make_repeatable_option(flag: str, metavar: str, help_text: str) -> click.Option:
    return click.Option([flag], multiple=True, metavar=metavar, help=help_text)
