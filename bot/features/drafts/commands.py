"""The commands about drafts and research, and their syntax."""

import re
from datetime import date

from bot.commands.arguments import ArgumentParser, Arguments, ArgumentSlot, suggest_similar_word
from bot.commands.canonical import (
    CanonicalWords,
    format_duration_argument,
    format_reference,
    format_remark_argument,
)
from bot.commands.command import Command, Remark
from bot.commands.row import CommandGroup, CommandSpec
from bot.commands.words import Word
from bot.frozen import dataclass
from bot.record.draft import DraftPurpose
from bot.record.message import MistakeKind
from bot.text.mentions import Mention
from bot.vocabulary import DraftId, Duration, Permission

_DOMAIN = re.compile(r"[^\W_][\w -]{1,59}")


@dataclass(frozen=True, slots=True)
class Research(Command):
    """Ask for a draft of the bibliography; ``issue`` None: the thread's item. ``domain``: suggest papers about it."""

    domain: Remark | None = None
    issue: Mention | None = None


def _read(filling: ArgumentParser) -> Research:
    """`--papers-sync` is all that it does, so that may be left out."""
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
                domain = _domain(filling, word)
            case name if word.option and name != "domain":
                near = suggest_similar_word(name, ("papers-sync", "domain", "issue"))
                raise filling.build_error(MistakeKind.UNKNOWN_OPTION, word, near)
            case _:
                raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)
    return Research(domain, filling.filled.issue)


def _domain(filling: ArgumentParser, option: Word) -> Remark:
    word = next(iter(filling.words[filling.at :]), None)
    if word is None or word.option:
        raise filling.build_error(MistakeKind.MISSING_ARGUMENT, option, "--domain <a-few-words>")
    if not _DOMAIN.fullmatch(word.text):
        raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)
    filling.at += 1
    return Remark(word.text.replace(" ", "-"), word.start, word.end)


def _words(command: Research) -> CanonicalWords:
    domain = ("--domain", command.domain.words) if command.domain else ()
    issue = ("--issue", format_reference(command.issue)) if command.issue else ()
    return ("--papers-sync", *domain, *issue)


RESEARCH = CommandSpec(
    value=Research,
    group=CommandGroup.DRAFTS,
    permission=Permission.TRIAGE,
    acting=True,
    slots=(ArgumentSlot.ISSUE,),
    build=lambda _: Research(),
    read=_read,
    words=_words,
    usage="/ecos research --papers-sync [--domain <a-few-words>] [--issue <item>]",
    examples=(
        "/ecos research --papers-sync --domain multi-agent-systems",
        "/ecos research --papers-sync --issue WAZAA#29",
    ),
)


@dataclass(frozen=True, slots=True)
class Split(Command):
    """Ask for a proposal of the issues that a plan lacks; ``issue`` None: the thread's item.

    ``wish``: how the model should revise the open proposal, or make the first.
    """

    issue: Mention | None = None
    wish: Remark | None = None


def _read_split(filling: ArgumentParser) -> Split:
    """Read the item, which stands first or after a last `--issue`, and the wish."""
    words = filling.words
    if len(words) > 2 and words[-2].option and words[-2].text.lower() == "issue":
        filling.at = len(words) - 1
        filling.parse_named_argument(ArgumentSlot.ISSUE, words[-2])
        before = filling.line.words[: words[-2].start - filling.line.start].rstrip()
        filling.line = Remark(before, filling.line.start, filling.line.start + len(before))
        filling.words = words[:-2]
        filling.at = 0
    elif words and words[0].text.lower() == "issue":
        filling.at = 1
        if words[0].option:
            filling.parse_named_argument(ArgumentSlot.ISSUE, words[0])
        elif len(words) == 1 or not filling.try_parse_bare_issue():
            filling.at = 0  # the first word of a wish
    filling.parse_optional_target()
    filled = filling.filled
    rest = filling.words[filling.at :]
    if (filled.issue and filled.target) or (len(rest) == 1 and "#" in rest[0].text):
        kind = MistakeKind.TOO_MANY_ARGUMENTS if filling.at else MistakeKind.BAD_REFERENCE
        raise filling.build_error(kind, words[-1])
    if rest and rest[0].option:
        near = suggest_similar_word(rest[0].text, ("issue",))
        raise filling.build_error(MistakeKind.UNKNOWN_OPTION, rest[0], near)
    return Split(filled.issue or filled.target, filling.consume_rest_of_line())


def _write_split(command: Split) -> CanonicalWords:
    issue = ("--issue", format_reference(command.issue)) if command.issue else ()
    return (*issue, *format_remark_argument(command.wish))


SPLIT = CommandSpec(
    value=Split,
    group=CommandGroup.DRAFTS,
    permission=Permission.TRIAGE,
    acting=True,
    slots=(ArgumentSlot.ISSUE,),
    build=lambda _: Split(),
    read=_read_split,
    words=_write_split,
    usage="/ecos split [[--issue] <item>] [<wish>]",
    examples=("/ecos split", "/ecos split --issue WAZAA#29", "/ecos split merge N2 and N3"),
)


@dataclass(frozen=True, slots=True)
class Docs(Command):
    """Ask for a draft of a section of an issue; ``issue`` None: the thread's item.

    ``auto``: once approved, keep it up to date. ``tick``: no draft; tick finished boxes from now on. ``stop``: stop
    doing so.
    """

    purpose: DraftPurpose = DraftPurpose.LINK_THEORY
    issue: Mention | None = None
    auto: bool = False
    stop: bool = False
    since: date | Duration | None = None
    tick: bool = False


@dataclass(frozen=True, slots=True)
class Approve(Command):
    """Approve a draft, which becomes a section of the issue; ``draft`` None: the newest one in this thread."""

    draft: DraftId | None = None


@dataclass(frozen=True, slots=True)
class Reject(Command):
    """Reject a draft; ``draft`` None: the newest one in this thread. ``reason`` is for people to read."""

    draft: DraftId | None = None
    reason: Remark | None = None


@dataclass(frozen=True, slots=True)
class Drafts(Command):
    """List the open drafts."""


def _docs(filled: Arguments) -> Docs:
    assert filled.purpose is not None, "PURPOSE is among the needs"
    return Docs(
        purpose=filled.purpose,
        issue=filled.issue,
        auto=bool(filled.auto),
        stop=bool(filled.stop),
        since=filled.since,
        tick=bool(filled.tick),
    )


def _docs_words(command: Docs) -> CanonicalWords:
    issue = ("--issue", format_reference(command.issue)) if command.issue else ()
    auto = "--auto-update" if command.auto else None
    stop = "--stop" if command.stop else None
    since = (
        (str(command.since),)
        if isinstance(command.since, date)
        else format_duration_argument(command.since)[1:]
    )
    what = "--tick" if command.tick else f"--{command.purpose}"
    return (what, "--since" if since else None, *since, *issue, auto, stop)


ROWS = (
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
        ),
        needs=(ArgumentSlot.PURPOSE,),
        build=_docs,
        words=_docs_words,
        usage="/ecos docs --link-theory|--findings|--updates|--summary|--changelog|--lines|--tick "
        "[--issue <item>] [--since <date>] [--auto-update|--stop]",
        has_more=True,
        examples=(
            "/ecos docs --link-theory",
            "/ecos docs --link-theory --issue WAZAA#29 --auto-update",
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
    RESEARCH,
    SPLIT,
    CommandSpec(
        value=Approve,
        group=CommandGroup.DRAFTS,
        permission=Permission.WRITE,
        acting=True,
        slots=(ArgumentSlot.DRAFT,),
        build=lambda filled: Approve(filled.draft),
        words=lambda command: (command.draft,),
        usage="/ecos approve [<draft>]",
        examples=("/ecos approve", "/ecos approve 1f0c7a2e"),
    ),
    CommandSpec(
        value=Reject,
        group=CommandGroup.DRAFTS,
        permission=Permission.WRITE,
        acting=True,
        slots=(ArgumentSlot.DRAFT, ArgumentSlot.REASON),
        build=lambda filled: Reject(filled.draft, filled.reason),
        words=lambda command: (command.draft, *format_remark_argument(command.reason)),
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
