"""Works out which plan file an argument of ``ecos split`` names, and reads the file if it is on this machine."""

import os
import re
from pathlib import Path
from urllib.parse import unquote

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.client.targets import find_checkout_repository, parse_target
from bot.cli.plans.sentence_argument import SENTENCE_HINT, find_similar_file
from bot.config.plain_text import NotTextError, read_text, strip_quotes
from bot.features.agents.plan_files.arguments import FileNamed
from bot.features.agents.plan_files.plan_text import build_plan_text
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused

MIN_SUGGESTION_SIMILARITY = 0.75
_FILE_URL = re.compile(
    r"(?P<repository>(?:https?://[^/]+|[\w-]+\.[\w.-]+)/[^/]+/[^/]+)/(?:blob|raw|blame|edit|tree)/"
    r"(?:refs/(?:heads|tags)/)?(?P<path>[^?#]+).*",
    re.IGNORECASE,
)
_REPOSITORY_AND_PATH = re.compile(r"(?P<repository>(?:[\w-]+/)?[\w.-]+):(?!//)(?P<path>.+)", re.ASCII)
_WINDOWS_DRIVE = re.compile(r"[A-Za-z]:[\\/]")
_ITEM_OR_OPTION = re.compile(r".*(?:#|/issues/|/pull/)[0-9]+.*|[0-9]+|--?\w.*")
_TEXT_FILE_SUFFIX = re.compile(r"\.(?:md|markdown|txt)\Z", re.IGNORECASE)


def is_file_argument(argument: str) -> bool:
    """Tell whether ``argument`` is meant as a file, and not as an item or an option."""
    argument = strip_quotes(argument)
    if _FILE_URL.fullmatch(argument) or _TEXT_FILE_SUFFIX.search(argument):
        return True
    if _ITEM_OR_OPTION.fullmatch(argument):
        return False
    return bool(_REPOSITORY_AND_PATH.fullmatch(argument)) or os.path.isfile(argument)  # noqa: PTH113 it never raises


def parse_file_argument(argument: str, repository: str | None, host: str) -> FileNamed:
    """Return the plan file that ``argument`` names: by its URL on GitHub, as ``REPO:PATH``, or by a local path.

    ``host`` is that of the configured GitHub. Raises UserMistake or Misconfigured.
    """
    argument = strip_quotes(argument)
    if address := _FILE_URL.fullmatch(argument):
        source_repository = str(parse_target(address["repository"], host).name)
        return FileNamed(unquote(address["path"]), source_repository, has_ref=True, repository=repository)
    if "://" in argument:
        raise UserMistake(f"Nothing was written: give the address of the file's page on {host}, or REPO:PATH")
    remote = _REPOSITORY_AND_PATH.fullmatch(argument)
    if remote and not _WINDOWS_DRIVE.match(argument) and not os.path.isfile(argument):  # noqa: PTH113
        path = remote["path"].replace("\\", "/").removeprefix("./").removeprefix("/")
        return FileNamed(path, remote["repository"], repository=repository)
    return _read_local_file(argument, repository, host)


def refuse_mistyped_name(argument: str) -> None:
    """Raise FileRefused if no file is called ``argument``, but a text file has nearly that name."""
    path = os.path.expanduser(argument)  # noqa: PTH111 it never raises
    name = None if os.path.exists(path) else find_similar_file(path, MIN_SUGGESTION_SIMILARITY)  # noqa: PTH110
    if name and _TEXT_FILE_SUFFIX.search(name):
        raise FileRefused(argument, FileRefusalReason.NOT_FOUND, f'there is no such file, but there is "{name}"')


def _read_local_file(argument: str, repository: str | None, host: str) -> FileNamed:
    refuse_mistyped_name(argument)
    if " " in argument and not os.path.exists(os.path.expanduser(argument)):  # noqa: PTH110, PTH111
        raise FileRefused(argument, FileRefusalReason.NOT_FOUND, f"there is no such file. {SENTENCE_HINT}")
    if repository is None:
        advice = "add --repository NAME for a file of this machine, or write REPO:PATH"
        raise FileRefused(argument, FileRefusalReason.NOT_FOUND, advice)
    file = Path(os.path.realpath(os.path.expanduser(argument)))  # noqa: PTH111 these never raise
    try:
        content = read_text(file)
    except OSError as error:
        raise FileRefused(argument, FileRefusalReason.NOT_FOUND, error.strerror or "it cannot be read") from None
    except NotTextError as error:
        raise FileRefused(argument, FileRefusalReason.NO_TEXT, str(error)) from None
    # The folder's name may become the plan's title, so leave out the home folder: its name is the user's login.
    folder = "" if file.parent == Path.home().resolve() else file.parent.name
    plan = build_plan_text(Path(folder, file.name).as_posix(), content)
    source_repository, path = _locate_in_checkout(file, host)
    return FileNamed(path, source_repository, local=plan, repository=repository)


def _locate_in_checkout(file: Path, host: str) -> tuple[str | None, str]:
    """Return the repository whose checkout contains ``file``, and the file's path in it.

    Outside of such a checkout, return None and the file's full path.
    """
    root = next((folder for folder in file.parents if (folder / ".git").exists()), None)
    if root is None:
        return None, file.as_posix()
    try:
        return str(find_checkout_repository(host, root).name), file.relative_to(root).as_posix()
    except Misconfigured:
        return None, file.as_posix()
