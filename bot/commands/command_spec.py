"""Defines ``CommandSpec``, the description of one command. The catalogue has one for each command."""

import re
from collections.abc import Callable
from enum import Enum
from inspect import getfile

from bot.basics.record import Record
from bot.basics.vocabulary import Language, Permission
from bot.commands.arguments import ArgumentParser, ArgumentSlot, ParsedArguments
from bot.commands.canonical import CanonicalWords
from bot.commands.command import Command
from bot.commands.feedback import FeedbackOpening
from bot.commands.french_names import FRENCH_NAMES
from bot.text.templates import Markdown, MessageTemplates


class CommandPlace(Enum):
    """A place where a command can be given."""

    COMMENT = "comment"
    """A comment, or the body of an issue or pull request when it is opened."""
    TERMINAL = "terminal"


EVERYWHERE = frozenset(CommandPlace)
IN_THREADS = frozenset({CommandPlace.COMMENT})


class CommandGroup(Enum):
    """The topic of a command. The catalogue lists commands by group, in this order."""

    HELP = "help"
    LINKS = "links"
    VIEWS = "views"
    WORK = "work"
    CHECKS = "checks"
    DRAFTS = "drafts"
    WRITING = "where ecos writes"
    SETUP = "setup"


_CAMEL_CASE_BOUNDARY = re.compile(r"(?<=[a-z])(?=[A-Z])")


class CommandSpec[AnyCommand: Command](Record):
    """Describes the syntax, permission and help of one command. What the command does is in its ``CommandHandler``.

    Its help line is the text ``help_<name>`` in the templates beside the command's class.
    """

    value: type[AnyCommand]
    """The class whose instances represent the parsed command."""
    group: CommandGroup
    permission: Permission
    """The right that the writer needs in the repository of the comment."""
    acting: bool
    """Whether the command changes something, as opposed to only answering."""
    build: Callable[[ParsedArguments], AnyCommand]
    """Creates the command from its parsed arguments. It is called only if the slots in ``needs`` are filled."""
    usage: str
    examples: tuple[str, ...]
    words: Callable[[AnyCommand], CanonicalWords] = lambda _: ()
    """Returns the canonical words after the command's name. Parsing them returns the same command."""
    slots: tuple[ArgumentSlot, ...] = ()
    """The kinds of arguments that the command accepts."""
    needs: tuple[ArgumentSlot, ...] = ()
    """The slots that must be filled."""
    has_more: bool = False
    """Whether some arguments need other rights than ``permission``. The text ``more_<name>`` says which."""
    places: frozenset[CommandPlace] = EVERYWHERE
    read: Callable[[ArgumentParser], AnyCommand] | None = None
    """Parses a command that has options of its own, in place of ``build``. Such a command may end in free text."""
    open_remark: Callable[[AnyCommand], FeedbackOpening] | None = None
    """For a command whose words go on in the lines below it: returns its item and the words in its own line."""
    only_asks: Callable[[AnyCommand], bool] = lambda _: False
    """Returns whether this form of an acting command only answers. Such forms need only read rights."""
    opens_gate: bool = False
    """Whether the command opens a gate, approves or merges. A hint leads to it only from an obvious typo."""
    closes_items: bool = False
    """Whether the command closes issues or pull requests. A hint leads to it only from an obvious typo."""
    takes_lists: bool = False
    """Whether a list may stand in the place of an item. The line then means one command for each of its items."""
    common: bool = False
    """Whether ``/ecos help`` shows the command outside the collapsed part of its reply."""
    aliases: tuple[str, ...] = ()
    """Other names that the command has in comments, in lower case. An alias may have several words."""
    nameless: bool = False
    """Whether a line that begins with a relation means this command: ``/ecos blocked by #3``."""
    natural: tuple[str, ...] = ()
    """Examples of the forms that ``usage`` does not show."""

    @property
    def name(self) -> str:
        """The name that people type: ``approve-text`` for ``ApproveText``, and ``status`` for ``StatusCommand``."""
        return _CAMEL_CASE_BOUNDARY.sub("-", self.value.__name__.removesuffix("Command")).lower()

    @property
    def french_names(self) -> tuple[str, ...]:
        """The names that the command has in French, with their accents."""
        return FRENCH_NAMES.get(self.name, ())

    @property
    def minimal_usage(self) -> str:
        """The ``usage`` line without its optional arguments."""
        return self.usage.partition(" [")[0]

    def render_help(self, language: Language = Language.ENGLISH) -> Markdown:
        """Return the command's one-line help text in ``language``."""
        return self._render_text(f"help_{self.name}", language)

    def render_permission_note(self, language: Language = Language.ENGLISH) -> Markdown:
        """Return the text that says which arguments need more rights than ``permission``. It is empty for
        most commands.
        """
        return self._render_text(f"more_{self.name}", language) if self.has_more else Markdown()

    def _render_text(self, name: str, language: Language) -> Markdown:
        text: Callable[[], Markdown] = getattr(MessageTemplates(getfile(self.value))[language], name.replace("-", "_"))
        return text()
