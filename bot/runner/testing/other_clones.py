"""Finds the files of tests that read another clone of their repository. They would not see an agent's change."""

import re

from bot.runner.git.program import Git, split_nul_separated
from bot.runner.git.tree_entries import read_contents, read_entries
from bot.toolchains.earlier_suite.layout import SOURCE_SUFFIXES, Layout
from bot.toolchains.suites.change import FileRole

MAX_READ_FILES = 500
_SCRIPT_SUFFIXES = (*SOURCE_SUFFIXES, ".ps1", ".psm1", ".psd1", ".sh", ".bats", ".cmd", ".bat", ".env")
_COMMENT = re.compile(r"\s*(?:#|//|\* )")
_URL = re.compile(r"\b(?!file:)[a-z][a-z0-9+]{1,15}://[^\s\"'`]*", re.IGNORECASE)
# Any other first folder is more likely a route of a web service, as in "/repos/me/NAME/issues".
_POSIX_ROOTS = (
    "home|Users|root|mnt|media|Volumes|opt|srv|var|usr|tmp|private|data|scratch|nfs|cygdrive|[a-z]"
    "|work|workspaces?|projects|code|src|dev|git|builds"
)
_ROOT = (
    r"(?:(?<![\w%])[A-Za-z]:"  # a drive
    r"|(?<![\w\\])\\{2,4}\w[\w.$-]+"  # a server of Windows
    r"|(?<![\w.])(?:~|\$\{?HOME\}?|\$env:USERPROFILE|%USERPROFILE%)"
    rf"|(?:(?<![\w.}})/\\-])|(?<=file://))/(?:{_POSIX_ROOTS}))"
)
_FOLDER = r"[/\\]{1,4}[^/\\\"'`<>|*?:,;]{1,100}"


def has_path_through_folder(text: str, folder: str) -> bool:
    """Return whether a line of ``text`` that is no comment has an absolute path through a folder called ``folder``."""
    path = re.compile(rf"{_ROOT}(?:{_FOLDER}){{0,20}}?[/\\]{{1,4}}(?i:{re.escape(folder)})(?![\w.-])")
    lines = (line for line in text.splitlines() if folder.casefold() in line.casefold())
    return any(path.search(_URL.sub('"', line)) for line in lines if not _COMMENT.match(line))


async def list_tests_of_other_clone(git: Git, commit: str, repository: str) -> tuple[str, ...]:
    """List the files of tests that have an absolute path through a folder with the repository's name. Raises Outage."""
    name = repository.partition("/")[2]
    patterns = ("-e", f"/{name}", "-e", f"\\{name}")
    output = await git("grep", "-lzIiF", "--no-color", *patterns, commit, "--", ok=(0, 1))
    mentioning = [row.removeprefix(f"{commit}:") for row in split_nul_separated(output)]
    if not mentioning:
        return ()
    entries = await read_entries(git, commit)
    layout = Layout(entries)
    tests = [path for path in mentioning if _is_run_with_tests(path, layout.find_role(path))]
    contents = await read_contents(git, entries, tests[:MAX_READ_FILES])
    return tuple(
        path for path, content in contents.items() if has_path_through_folder(content.decode(errors="replace"), name)
    )


def _is_run_with_tests(path: str, role: FileRole) -> bool:
    # The data of tests may be recorded output, whose paths nothing opens.
    return role is FileRole.CONFIGURATION or (role is FileRole.TEST and path.lower().endswith(_SCRIPT_SUFFIXES))
