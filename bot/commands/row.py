"""The description of one command; the catalogue has one for each."""

import re
from collections.abc import Callable
from enum import Enum
from inspect import getfile
from typing import Generic, TypeVar

from bot.commands.arguments import Arguments, Filling, Slot
from bot.commands.canonical import Words
from bot.commands.command import Command
from bot.frozen import dataclass
from bot.text.templates import Markdown, Texts
from bot.vocabulary import Language, Permission


class Place(Enum):
    COMMENT = "comment"
    """A comment, or the body of an issue or pull request when it is opened."""
    TERMINAL = "terminal"


EVERYWHERE = frozenset(Place)
IN_THREADS = frozenset({Place.COMMENT})


class Group(Enum):
    """What a command is about; the catalogue lists them in this order."""

    HELP = "help"
    LINKS = "links"
    VIEWS = "views"
    WORK = "work"
    CHECKS = "checks"
    DRAFTS = "drafts"
    WRITING = "where ecos writes"
    SETUP = "setup"


_WORD_START = re.compile(r"(?<=[a-z])(?=[A-Z])")
AnyCommand = TypeVar("AnyCommand", bound=Command)


@dataclass(frozen=True, slots=True)
class CommandSpec(Generic[AnyCommand]):
    """Everything about one command except what it does: see ``CommandHandler``.

    Its help line is the text ``help_<name>`` in the templates beside the command's class.
    """

    value: type[AnyCommand]
    group: Group
    permission: Permission
    """The right that the writer needs in the repository of the comment."""
    acting: bool
    """True if it changes something; false if it only answers."""
    build: Callable[[Arguments], AnyCommand]
    """Called only once ``needs`` are filled."""
    usage: str
    examples: tuple[str, ...]
    words: Callable[[AnyCommand], Words] = lambda _: ()
    """Returns the words after the command's name; parsing them returns the command."""
    slots: tuple[Slot, ...] = ()
    needs: tuple[Slot, ...] = ()
    """The slots that must be filled."""
    has_more: bool = False
    """Whether some of its arguments need other rights than ``permission``: the text ``more_<name>`` says which."""
    places: frozenset[Place] = EVERYWHERE
    read: Callable[[Filling], AnyCommand] | None = None
    """Parses a command that has options of its own, in place of ``build``. It may end in free text."""
    only_asks: Callable[[AnyCommand], bool] = lambda _: False
    """Whether this form of an acting command only answers. Such forms need only read rights."""
    common: bool = False
    """Whether ``/ecos help`` shows it unfolded."""
    aliases: tuple[str, ...] = ()
    """Other names in comments, in lower case; one may have several words."""
    nameless: bool = False
    """Whether a line that begins with a relation means this command: ``/ecos blocked by #3``."""
    natural: tuple[str, ...] = ()
    """Examples of the forms that ``usage`` does not show."""

    @property
    def name(self) -> str:
        return _WORD_START.sub("-", self.value.__name__).lower()

    @property
    def shortest(self) -> str:
        """``usage`` without what is optional."""
        return self.usage.partition(" [")[0]

    def help(self, language: Language = Language.ENGLISH) -> Markdown:
        """One line."""
        return self._text(f"help_{self.name}", language)

    def more(self, language: Language = Language.ENGLISH) -> Markdown:
        """The text on which arguments need more than ``permission``; usually empty."""
        return self._text(f"more_{self.name}", language) if self.has_more else Markdown()

    def _text(self, name: str, language: Language) -> Markdown:
        text: Callable[[], Markdown] = getattr(
            Texts(getfile(self.value))[language], name.replace("-", "_")
        )
        return text()
