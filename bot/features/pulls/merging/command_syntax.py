"""Defines the command ``/ecos merge``, and parses its options."""

import re

from bot.basics.record import replace
from bot.basics.vocabulary import Permission
from bot.commands.arguments import ArgumentParser
from bot.commands.canonical import format_reference
from bot.commands.command import Command
from bot.commands.command_spec import IN_THREADS, CommandGroup, CommandSpec
from bot.commands.words import CommandWord
from bot.features.pulls.merging.request.arguments import NamedRelease
from bot.record.message import MistakeKind
from bot.text.mentions import ItemMention

CANCEL_OPTION = "cancel"
DESPITE_CHECKS_OPTION = "despite-checks"
DESPITE_CHECKS_OF_OPTION = "despite-checks-of"
WITHOUT_CI_OPTION = "without-ci"
WAIT_FOR_PINS_OPTION = "wait-for-pins"
RELEASE_OPTION = "release"
_NAMED_RELEASE = re.compile(r"(?P<library>[\w@][\w./-]*)==?(?P<version>[\w.+-]*\w)", re.ASCII)


class Merge(Command):
    """The command ``/ecos merge``, which merges the thread's pull request or plan, or with ``cancel`` cancels that."""

    despite_checks: bool = False
    cancel: bool = False
    despite_checks_of: tuple[ItemMention, ...] = ()
    wait_for_pins: bool = False
    releases: tuple[NamedRelease, ...] = ()
    without_ci: bool = False


def _parse_merge_options(parser: ArgumentParser) -> Merge:
    """Parse the arguments of ``/ecos merge``. ``--cancel`` stands alone, and only options with a value may repeat.

    Any other word is a mistake, since "merge later" must not merge.
    """
    command = Merge()
    while parser.at < len(parser.words):
        word = parser.words[parser.at]
        parser.at += 1
        option = word.text.lower()
        if option == DESPITE_CHECKS_OF_OPTION and not (command.cancel or command.despite_checks):
            pull = parser.parse_item_after(word)
            command = replace(command, despite_checks_of=(*command.despite_checks_of, pull))
        elif option == DESPITE_CHECKS_OPTION and not (
            command.cancel or command.despite_checks or command.despite_checks_of
        ):
            command = replace(command, despite_checks=True)
        elif option == WITHOUT_CI_OPTION and not (command.cancel or command.without_ci):
            command = replace(command, without_ci=True)
        elif option == WAIT_FOR_PINS_OPTION and not (command.cancel or command.wait_for_pins):
            command = replace(command, wait_for_pins=True)
        elif option == RELEASE_OPTION and not command.cancel:
            command = replace(command, releases=(*command.releases, _parse_release(parser, word)))
        elif option == CANCEL_OPTION and command == Merge():
            command = Merge(cancel=True)
        else:
            raise parser.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)
    return command


def _parse_release(parser: ArgumentParser, option: CommandWord) -> NamedRelease:
    """Consume the ``LIBRARY=VERSION`` that must follow ``option``."""
    value = parser.words[parser.at].text if parser.at < len(parser.words) else ""
    if (match := _NAMED_RELEASE.fullmatch(value)) is None:
        raise parser.build_error(MistakeKind.MISSING_ARGUMENT, option, "--release <library>=<version>")
    parser.at += 1
    return NamedRelease(match["library"], match["version"])


def _format_options(command: Merge) -> tuple[str, ...]:
    if command.cancel:
        return (f"--{CANCEL_OPTION}",)
    words = [f"--{WAIT_FOR_PINS_OPTION}"] if command.wait_for_pins else []
    for release in command.releases:
        words += f"--{RELEASE_OPTION}", f"{release.library}={release.version}"
    if command.without_ci:
        words.append(f"--{WITHOUT_CI_OPTION}")
    if command.despite_checks:
        return (*words, f"--{DESPITE_CHECKS_OPTION}")
    for pull in command.despite_checks_of:
        words += f"--{DESPITE_CHECKS_OF_OPTION}", format_reference(pull)
    return tuple(words)


COMMAND_SPEC = CommandSpec(
    value=Merge,
    opens_gate=True,
    group=CommandGroup.CHECKS,
    permission=Permission.WRITE,
    acting=True,
    build=lambda _: Merge(),
    read=_parse_merge_options,
    words=_format_options,
    usage="/ecos merge [--wait-for-pins] [--release <library>=<version>] [--without-ci] "
    "[--despite-checks|--despite-checks-of <item>|--cancel]",
    examples=(
        "/ecos merge",
        "/ecos merge --without-ci",
        "/ecos merge --despite-checks",
        "/ecos merge --despite-checks-of acme/web#21",
        "/ecos merge --wait-for-pins",
        "/ecos merge --release api=2.3.0",
        "/ecos merge --cancel",
    ),
    places=IN_THREADS,
)
