"""Defines the ``/ecos`` commands about drafts and research, and parses and formats their arguments."""

import re
from collections.abc import Sequence
from copy import replace
from datetime import date

from bot.basics.vocabulary import DraftId, Duration, Permission
from bot.commands.arguments import ArgumentParser, ArgumentSlot, ParsedArguments, suggest_similar_word
from bot.commands.canonical import (
    CanonicalWords,
    format_duration_argument,
    format_feedback_argument,
    format_reference,
    format_together_option,
)
from bot.commands.command import Command, CommandText
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.commands.words import CommandWord
from bot.record.draft import PERIOD_BY_WORD, DraftPurpose, RepeatPeriod
from bot.record.message import MistakeKind
from bot.record.policy import AGENT_NAME_PATTERN
from bot.text.mentions import ItemMention
from bot.text.searches import is_search

_DOMAIN = re.compile(r"[^\W_][\w -]{1,59}")


class Research(Command):
    """The command ``/ecos research``, which asks for a draft of an issue's bibliography."""

    domain: CommandText | None = None
    """A subject about which papers should be suggested."""
    issue: ItemMention | None = None
    """The issue to write the bibliography for, or None for the item of the thread."""


def _parse_research(filling: ArgumentParser) -> Research:
    """Parse the arguments of ``/ecos research``.

    The option `--papers-sync` may be left out, since that is all that the command does.
    """
    domain = None
    while filling.at < len(filling.words):
        word = filling.words[filling.at]
        if not word.option and filling.try_parse_bare_issue():
            continue
        filling.at += 1
        match word.text.lower():
            case "papers-sync":
                pass
            case "issue":
                filling.parse_named_argument(ArgumentSlot.ISSUE, word)
            case "domain" if domain is None:
                domain = _parse_domain(filling, word)
            case name if word.option and name != "domain":
                suggestion = suggest_similar_word(name, ("papers-sync", "domain", "issue"))
                raise filling.build_error(MistakeKind.UNKNOWN_OPTION, word, suggestion)
            case _:
                raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)
    return Research(domain, filling.filled.issue)


def _parse_domain(filling: ArgumentParser, option: CommandWord) -> CommandText:
    word = next(iter(filling.words[filling.at :]), None)
    if word is None or word.option:
        raise filling.build_error(MistakeKind.MISSING_ARGUMENT, option, "--domain <a-few-words>")
    if not _DOMAIN.fullmatch(word.text):
        raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)
    filling.at += 1
    return CommandText(word.text.replace(" ", "-"), word.start, word.end)


def _format_research_arguments(command: Research) -> CanonicalWords:
    domain = ("--domain", command.domain.words) if command.domain else ()
    issue = ("--issue", format_reference(command.issue)) if command.issue else ()
    return ("--papers-sync", *domain, *issue)


RESEARCH_SPEC = CommandSpec(
    value=Research,
    group=CommandGroup.DRAFTS,
    permission=Permission.TRIAGE,
    acting=True,
    slots=(ArgumentSlot.ISSUE,),
    build=lambda _: Research(),
    read=_parse_research,
    words=_format_research_arguments,
    usage="/ecos research --papers-sync [--domain <a-few-words>] [--issue <item>]",
    examples=(
        "/ecos research --papers-sync --domain multi-agent-systems",
        "/ecos research --papers-sync --issue acme/api#29",
    ),
)


class Split(Command):
    """The command ``/ecos split``, which asks for a draft of the issues that a plan lacks."""

    issue: ItemMention | None = None
    """The plan to split, or None for the item of the thread."""
    wish: CommandText | None = None
    """Instructions on how the model should revise the open draft, or make the first one."""
    agent: str = ""
    """The profile whose agent plans. Only the operator may name one."""
    repositories: tuple[CommandText, ...] = ()
    """The value of each ``--repository``."""
    is_plan: bool = True
    """False with ``--no-plan``, ``--script`` or ``--copy``."""
    script: str = ""
    copy: CommandText | None = None
    """The source to copy, as ``REPOSITORY:PATH``."""
    looks_first: bool = False
    """Whether the script is tried in scratch checkouts before anything is proposed."""
    every: RepeatPeriod | None = None


_SPLIT_OPTIONS = ("issue", "repository", "no-plan", "script", "agent", "copy", "look", "every")
_SPLIT_FLAGS = ("no-plan", "look")
_EXCEPT_WORDS = ("except", "sauf")


def _find_end_of_option(words: Sequence[CommandWord], start: int) -> int | None:
    """Return the index after the option of a split at ``start`` and its value, or None if there is no such option."""
    name = words[start].text.lower()
    if not words[start].option or name not in _SPLIT_OPTIONS:
        return None
    end = start + 1
    takes_word = name not in _SPLIT_FLAGS
    while takes_word and end < len(words) and not words[end].option:
        end += 1
        takes_word = name == "repository" and _does_list_go_on(words[end - 1 : end + 1])
    return end


def _does_list_go_on(pair: Sequence[CommandWord]) -> bool:
    """Tell whether two words belong to one list, as in ``api, web``, ``all except docs`` or ``all file:go.mod``."""
    if any(is_search(word.text) for word in pair[1:]):
        return True
    return (pair[0].text + pair[0].stop).endswith(",") or any(word.text.lower() in _EXCEPT_WORDS for word in pair)


def _find_last_options(words: Sequence[CommandWord]) -> int:
    """Return the index from which only options follow. Inside feedback, an option is a word like any other."""
    first = len(words)
    for start in reversed(range(len(words))):
        has_value = start + 1 < first or words[start].text.lower() in _SPLIT_FLAGS
        if has_value and _find_end_of_option(words, start) == first:
            first = start
    return first


def _get_typed_text(filling: ArgumentParser, start: int, end: int) -> CommandText:
    words = filling.line.words[start - filling.line.start : end - filling.line.start].rstrip()
    return CommandText(words, start, start + len(words))


def _parse_profile(filling: ArgumentParser, option: CommandWord, values: Sequence[CommandWord]) -> str:
    if not (values and AGENT_NAME_PATTERN.fullmatch(values[0].text.lower())):
        raise filling.build_error(MistakeKind.MISSING_ARGUMENT, option, f"--{option.text.lower()} <profile>")
    return values[0].text.lower()


def _parse_period(filling: ArgumentParser, option: CommandWord, values: Sequence[CommandWord]) -> RepeatPeriod:
    if not (values and values[0].text.lower() in PERIOD_BY_WORD):
        raise filling.build_error(MistakeKind.MISSING_ARGUMENT, option, "--every day|week")
    return PERIOD_BY_WORD[values[0].text.lower()]


def _require_fitting_options(filling: ArgumentParser, command: Split) -> None:
    """Refuse ``--look`` or ``--every`` where they have nothing to try or to repeat, and two ways to make a change."""

    def find_option(name: str) -> CommandWord:
        return next(word for word in reversed(filling.words) if word.option and word.text.lower() == name)

    if command.script and command.copy:
        raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, find_option("copy"))
    if (command.looks_first or command.every) and not (command.script or command.copy):
        option = find_option("look" if command.looks_first else "every")
        raise filling.build_error(MistakeKind.MISSING_ARGUMENT, option, "--script <profile>")


def _parse_split_options(filling: ArgumentParser, command: Split) -> Split:
    """Consume the options that come next, and return ``command`` with them."""
    while filling.at < len(filling.words) and (end := _find_end_of_option(filling.words, filling.at)):
        option, *values = filling.words[filling.at : end]
        match option.text.lower():
            case "issue":
                filling.at += 1
                filling.parse_named_argument(ArgumentSlot.ISSUE, option)
                continue
            case "no-plan":
                command = replace(command, is_plan=False)
            case "agent":
                command = replace(command, agent=_parse_profile(filling, option, values))
            case "script":
                command = replace(command, script=_parse_profile(filling, option, values), is_plan=False)
            case "look":
                command = replace(command, looks_first=True)
            case "every":
                command = replace(command, every=_parse_period(filling, option, values))
            case "copy":
                if not (values and ":" in values[0].text):
                    raise filling.build_error(MistakeKind.MISSING_ARGUMENT, option, "--copy <repository>:<path>")
                command = replace(command, copy=_get_typed_text(filling, values[0].start, values[0].end), is_plan=False)
            case _:  # --repository
                if not (values and values[0].text):
                    raise filling.build_error(MistakeKind.MISSING_ARGUMENT, option, "--repository <names>")
                names = _get_typed_text(filling, values[0].start, values[-1].end)
                command = replace(command, repositories=(*command.repositories, names))
        filling.at = end
    return command


def _parse_split(filling: ArgumentParser) -> Split:
    """Parse the arguments of ``/ecos split``: an optional item and an optional wish, with options around them."""
    words = filling.words
    last_options = _find_last_options(words)
    command = _parse_split_options(filling, Split())
    if filling.at == 0 and len(words) > 1 and words[0].text.lower() == "issue":
        filling.at = 1
        if not filling.try_parse_bare_issue():
            filling.at = 0  # the first word of feedback
    filling.parse_optional_target()
    command = _parse_split_options(filling, command)
    feedback = words[filling.at : last_options]
    if len(feedback) == 1 and "#" in feedback[0].text:
        raise filling.build_error(
            MistakeKind.TOO_MANY_ARGUMENTS if filling.at else MistakeKind.BAD_REFERENCE, feedback[0]
        )
    if feedback and feedback[0].option:
        suggestion = suggest_similar_word(feedback[0].text, _SPLIT_OPTIONS)
        raise filling.build_error(MistakeKind.UNKNOWN_OPTION, feedback[0], suggestion)
    if feedback:
        end = words[last_options].start if words[last_options:] else filling.line.end
        filling.at = last_options
        command = _parse_split_options(filling, replace(command, wish=_get_typed_text(filling, feedback[0].start, end)))
    filled = filling.filled
    if filled.issue and filled.target:
        raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, words[-1])
    if feedback and not command.is_plan:  # Only a planner reads feedback.
        raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, feedback[0])
    _require_fitting_options(filling, command)
    return replace(command, issue=filled.issue or filled.target)


def _format_split_arguments(command: Split) -> CanonicalWords:
    issue = ("--issue", format_reference(command.issue)) if command.issue else ()
    repositories = (word for names in command.repositories for word in ("--repository", names.words))
    no_plan = None if command.is_plan or command.script or command.copy else "--no-plan"
    script = ("--script", command.script) if command.script else ()
    agent = ("--agent", command.agent) if command.agent else ()
    copy = ("--copy", command.copy.words) if command.copy else ()
    look = "--look" if command.looks_first else None
    every = ("--every", command.every.value) if command.every else ()
    return (
        *issue,
        *format_feedback_argument(command.wish),
        *repositories,
        no_plan,
        *script,
        *copy,
        look,
        *every,
        *agent,
    )


SPLIT_SPEC = CommandSpec(
    value=Split,
    group=CommandGroup.DRAFTS,
    permission=Permission.TRIAGE,
    acting=True,
    slots=(ArgumentSlot.ISSUE,),
    build=lambda _: Split(),
    read=_parse_split,
    words=_format_split_arguments,
    usage="/ecos split [[--issue] <item>] [--repository <names>] [--no-plan] [--script <profile>] [--look] "
    "[--copy <repository>:<path>] [--every day|week] [<wish>]",
    examples=(
        "/ecos split",
        "/ecos split --issue acme/api#29",
        "/ecos split merge N2 and N3",
        "/ecos split --repository all --no-plan",
        "/ecos split --copy tools:.githooks/pre-commit --every week",
    ),
)


class Docs(Command):
    """The command ``/ecos docs``, which asks for a draft of a section of an issue."""

    purpose: DraftPurpose = DraftPurpose.LINK_THEORY
    issue: ItemMention | None = None
    """The issue that gets the section, or None for the item of the thread."""
    auto: bool = False
    """Whether to keep the section up to date once it is approved."""
    stop: bool = False
    """Whether to stop keeping the section up to date, or to stop ticking checkboxes."""
    since: date | Duration | None = None
    tick: bool = False
    """Whether to tick the checkboxes of finished work from now on, instead of making a draft."""
    agent: str = ""
    """The profile whose agent writes the draft. Only the operator may name one."""


class Approve(Command):
    """The command ``/ecos approve``, which approves a draft, so that it becomes a section of the issue."""

    draft: DraftId | None = None
    """The draft to approve, or None for the newest one in this thread."""
    together: bool | None = None
    """Whether the issues of a split run together, or None for the default."""


class Reject(Command):
    """The command ``/ecos reject``, which rejects a draft."""

    draft: DraftId | None = None
    """The draft to reject, or None for the newest one in this thread."""
    reason: CommandText | None = None
    """Why the draft is rejected, for people to read."""


class Drafts(Command):
    """The command ``/ecos drafts``, which lists the open drafts."""


def _build_docs_command(arguments: ParsedArguments) -> Docs:
    assert arguments.purpose is not None, "PURPOSE is among the needs"
    return Docs(
        purpose=arguments.purpose,
        issue=arguments.issue,
        auto=bool(arguments.auto),
        stop=bool(arguments.stop),
        since=arguments.since,
        tick=bool(arguments.tick),
        agent=arguments.agent or "",
    )


def _format_docs_arguments(command: Docs) -> CanonicalWords:
    issue = ("--issue", format_reference(command.issue)) if command.issue else ()
    auto = "--auto-update" if command.auto else None
    stop = "--stop" if command.stop else None
    since = (str(command.since),) if isinstance(command.since, date) else format_duration_argument(command.since)[1:]
    mode_option = "--tick" if command.tick else f"--{command.purpose}"
    agent = ("--agent", command.agent) if command.agent else ()
    return (mode_option, "--since" if since else None, *since, *issue, auto, stop, *agent)


COMMAND_SPECS = (
    CommandSpec(
        value=Docs,
        common=True,
        group=CommandGroup.DRAFTS,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(
            ArgumentSlot.PURPOSE,
            ArgumentSlot.ISSUE,
            ArgumentSlot.AUTO,
            ArgumentSlot.STOP,
            ArgumentSlot.SINCE,
            ArgumentSlot.TICK,
            ArgumentSlot.AGENT,
        ),
        needs=(ArgumentSlot.PURPOSE,),
        build=_build_docs_command,
        words=_format_docs_arguments,
        usage="/ecos docs --link-theory|--findings|--updates|--summary|--changelog|--lines|--tick "
        "[--issue <item>] [--since <date>] [--auto-update|--stop]",
        has_more=True,
        examples=(
            "/ecos docs --link-theory",
            "/ecos docs --link-theory --issue acme/api#29 --auto-update",
            "/ecos docs --link-theory --stop",
            "/ecos docs --lines",
            "/ecos docs --tick",
            "/ecos docs --tick --stop",
            "/ecos docs --findings",
            "/ecos docs --summary",
            "/ecos docs --changelog --since 7d",
            "/ecos docs --changelog --since 2025-11-05",
        ),
    ),
    RESEARCH_SPEC,
    SPLIT_SPEC,
    CommandSpec(
        value=Approve,
        opens_gate=True,
        group=CommandGroup.DRAFTS,
        permission=Permission.WRITE,
        acting=True,
        slots=(ArgumentSlot.DRAFT, ArgumentSlot.TOGETHER),
        build=lambda filled: Approve(filled.draft, filled.together),
        words=lambda command: (command.draft, format_together_option(command.together)),
        usage="/ecos approve [<draft>] [--together|--no-together]",
        examples=("/ecos approve", "/ecos approve 1f0c7a2e", "/ecos approve --together"),
    ),
    CommandSpec(
        value=Reject,
        group=CommandGroup.DRAFTS,
        permission=Permission.WRITE,
        acting=True,
        slots=(ArgumentSlot.DRAFT, ArgumentSlot.REASON),
        build=lambda filled: Reject(filled.draft, filled.reason),
        words=lambda command: (command.draft, *format_feedback_argument(command.reason)),
        usage="/ecos reject [<draft>] [<reason>]",
        examples=("/ecos reject", "/ecos reject 1f0c7a2e the second item is not done"),
    ),
    CommandSpec(
        value=Drafts,
        group=CommandGroup.DRAFTS,
        permission=Permission.READ,
        acting=False,
        build=lambda _: Drafts(),
        usage="/ecos drafts",
        examples=("/ecos drafts",),
    ),
)
