"""Defines the steps from a test command to the files that it uses, and splits shell text into calls."""

import posixpath
import re
from collections.abc import Collection, Iterator
from fnmatch import fnmatchcase
from itertools import pairwise

from bot.basics.record import Record
from bot.toolchains.suites.change import FileRole

WRAPPERS = {
    *("npx", "pnpx", "bunx", "uvx", "corepack", "cross-env", "dotenv", "c", "nyc", "env", "exec", "time", "timeout"),
    *("nice", "xvfb-run", "xargs", "env-cmd", "call", "if", "then", "else", "elif", "do", "!", "{"),
}
"""The programs that start their first operand. ``name_program`` makes ``c`` of ``c8``."""
VERBS_BY_WRAPPER = {
    **dict.fromkeys(("uv", "poetry", "pipenv", "pdm", "hatch", "pixi", "conda", "pipx", "coverage"), ("run",)),
    **dict.fromkeys(("npm", "pnpm", "yarn", "bun", "bundle"), ("exec", "dlx", "x")),
    "istanbul": ("cover",),
}
"""The programs that start another one after one of these words."""
_TOKEN = re.compile(r"""(?:"[^"\n]*"|'[^'\n]*'|[^\s;&|()"'`])+|[;&|()`\n]""")
_QUOTED = re.compile(r"""(["'])(.*?)\1""")
_COMMENT = re.compile(r"(?:^|[ \t])#.*|^[ \t@]*(?:rem\b|::).*", re.MULTILINE | re.IGNORECASE)
_CONTINUATION = re.compile(r"(?:\\|\^| `)\n")
_FOLDER_VARIABLE = re.compile(r"%~dp0|\$\(dirname [^)\n]{1,40}\)|(?:\$\w+|\$[{(]\w+[})]|%\w+%)(?=\"?[/\\])")
_PROGRAM_ENDING = re.compile(r"(?<=[a-z])(?:\d(?:\.\d+)?)?(?:\.exe|\.cmd|\.bat)?$")


class Call(Record):
    """A program and its arguments, started in a folder of the repository."""

    words: tuple[str, ...]
    folder: str = ""
    is_guess: bool = False
    """Whether it is only possible, and not likely, that the call is made."""

    def locate(self, word: str) -> str:
        """Return the path that ``word`` names, from the repository's root. That of the root is empty."""
        path = posixpath.normpath(posixpath.join(self.folder, word.replace("\\", "/")))
        return "" if path == "." else path

    def skip_words(self, count: int) -> Call:
        return Call(self.words[count:], self.folder)

    def list_values(self, options: Collection[str]) -> list[str]:
        """Return the values of ``options``, whether a blank or ``=`` comes before them."""
        words = [part for word in self.words for part in word.split("=", 1)]
        return [value for option, value in pairwise(words) if option in options]

    def list_operands(self, options_with_value: Collection[str] = ()) -> list[str]:
        """Return the arguments that are neither options nor their values."""
        return [
            word
            for previous, word in pairwise(self.words)
            if not word.startswith("-") and previous not in options_with_value
        ]

    def enter_folder(self, options: Collection[str]) -> Call:
        """Return this call in the folder that one of ``options`` names, if it has one."""
        folders = self.list_values(options)
        return Call(self.words, self.locate(folders[-1])) if folders else self


class UsedFiles(Record):
    """Files that a call uses, or would use if they existed."""

    pattern: str
    """A path, or a pattern for ``fnmatch``."""
    role: FileRole

    def includes(self, path: str) -> bool:
        # The pattern `test*.py` is not meant for `testing/client.py`.
        has_name = fnmatchcase(posixpath.basename(path), posixpath.basename(self.pattern))
        return has_name and fnmatchcase(path, self.pattern)


class StartedFile(Record):
    """A file that a call runs as a program."""

    path: str
    folder: str
    """The folder in which it runs."""


class ManifestScript(Record):
    """The scripts of a manifest, or the targets of a Makefile, that a call runs, or would run if they existed."""

    manifest: str
    pattern: str


Step = Call | UsedFiles | StartedFile | ManifestScript


def name_program(word: str) -> str:
    """Return a program's name without folder, version and Windows's suffix."""
    return _PROGRAM_ENDING.sub("", re.split(r"[/\\]", word)[-1].lower())


def add_options(arguments: tuple[str, ...], *options: str) -> tuple[str, ...]:
    """Return ``arguments`` with ``options`` after their own options, which ``--`` may end."""
    end = arguments.index("--") if "--" in arguments else len(arguments)
    return (*arguments[:end], *options, *arguments[end:])


def split_calls(script: str, folder: str) -> Iterator[Call]:
    """Yield the calls in a text for sh, cmd or PowerShell. Conditions are not evaluated."""
    script = _CONTINUATION.sub(" ", _COMMENT.sub("", script))
    entered_folder = folder
    words: list[str] = []
    for token in _TOKEN.findall(_FOLDER_VARIABLE.sub("./", script) + "\n"):
        if token not in ";&|()`\n":
            word = _QUOTED.sub(r"\2", token)
            words.append(word if words else word.lstrip("@+-"))
        elif words:
            call = Call(tuple(words), entered_folder)
            if words[0].lower() in ("popd", "pop-location") or words == ["cd", "-"]:
                entered_folder = folder
            elif words[0].lower() in ("cd", "pushd", "set-location", "push-location"):
                entered_folder = call.locate(words[-1])
            else:
                yield call
                if entered_folder != folder:
                    # The subshell that changed the folder may have ended.
                    yield Call(call.words, folder, is_guess=True)
            if token == ")":
                entered_folder = folder
            words = []
