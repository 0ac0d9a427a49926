"""Reads and moves the specifier of a dependency, which is its range of versions or its git address."""

import re

from bot.toolchains.git_addresses import GIT_ONLY_HOST, GitAddress, is_commit_id, parse_git_address

VERSION_PATTERN = re.compile(r"\d+\.\d+\.\d+(?:-[0-9A-Za-z.-]+)?(?:\+[0-9A-Za-z.-]+)?", re.ASCII)
_RANGE_PATTERN = re.compile(r"[\w.*+^~<>=| -]*", re.ASCII)
_LOWER_BOUND_PATTERN = re.compile(
    r"(?<![^ ])(?<![<=] )(?<!- )(?P<operator>(?:\^|~>?|>=?|=)? *)v?"
    r"(?P<numbers>\d{1,16}(?:\.\d{1,16}){0,2})(?:\.[xX*])*(?:[-+][\w.+-]+)?",
    re.ASCII,
)
_UPPER_BOUND_PATTERN = re.compile(r"(?P<operator><=?| - ) *v?(?P<numbers>\d{1,16}(?:\.\d{1,16}){0,2})", re.ASCII)
_SHORTHAND_PATTERN = re.compile(r"(?:github:)?(\w[\w.-]*/[\w.-]+)", re.ASCII)
_GIT_PREFIX_PATTERN = re.compile(r"git[+:@]|(?:gist|gitlab|bitbucket|sourcehut):")
_GITHUB_ARCHIVE_PATTERN = re.compile(r"https://codeload\.github\.com/([^/]+/[^/]+)/tar\.gz/(\w+)(?:#(path:.*))?")
_PARAMETER_SEPARATOR = re.compile("&|::")
"""What follows a git address has parts, which pnpm separates by the first, and npm by the second."""


def parse_git_specifier(specifier: str) -> GitAddress | None:
    """Return the repository that ``specifier`` names, or ``None`` if it is no git address."""
    address = specifier.partition("#")[0].replace(f"://{GIT_ONLY_HOST}/", "://github.com/")
    if shorthand := _SHORTHAND_PATTERN.fullmatch(address):
        address = f"https://github.com/{shorthand[1]}"
    is_archive = address.endswith((".tgz", ".tar.gz", ".tar"))
    return None if is_archive else parse_git_address(address)


def is_git_specifier(specifier: str) -> bool:
    """Return whether npm takes ``specifier`` from git, on any host."""
    return _GIT_PREFIX_PATTERN.match(specifier) is not None or parse_git_specifier(specifier) is not None


def _list_parameters(specifier: str) -> list[str]:
    return _PARAMETER_SEPARATOR.split(specifier.partition("#")[2])


def read_ref(specifier: str) -> str:
    """Return the branch, tag or commit of a git specifier, or ``HEAD``."""
    return "&".join(part for part in _list_parameters(specifier) if not part.startswith("path:")) or "HEAD"


def read_folder(specifier: str) -> str:
    """Return the folder of the repository that a git specifier names. It is empty for the root."""
    paths = [part.removeprefix("path:") for part in _list_parameters(specifier) if part.startswith("path:")]
    return "&".join(paths).removeprefix("./").strip("/")


def convert_archive(address: str) -> str:
    """Return the git specifier for the address of a commit's archive on github.com, and any other text as it is."""
    archive = _GITHUB_ARCHIVE_PATTERN.fullmatch(address)
    return f"github:{archive[1]}#{'&'.join(filter(None, archive.group(2, 3)))}" if archive else address


def force_git(specifier: str) -> str:
    """Return a spelling of ``specifier`` that pnpm fetches with git, and not as an archive from github.com."""
    address = parse_git_specifier(specifier)
    if address is None or address.host != "github.com":
        return specifier
    _, separator, parameters = specifier.partition("#")
    return f"git+https://{GIT_ONLY_HOST}/{address.repository}.git{separator}{parameters}"


def is_range(specifier: str) -> bool:
    """Return whether ``specifier`` is a range or a tag of the registry, as opposed to an address or a path."""
    is_path = specifier.startswith(".") or specifier.endswith((".tgz", ".tar.gz", ".tar"))
    return not is_path and _RANGE_PATTERN.fullmatch(specifier) is not None


def is_tag(specifier: str) -> bool:
    """Return whether ``specifier`` is a tag of the registry, such as ``latest``."""
    return is_range(specifier) and specifier[:2].isalpha()


def read_lowest_version(specifier: str) -> str:
    """Return the lower bound of a range as a whole version, or "" if it has none."""
    lowest = min(specifier.split("||"), key=read_lower_bound)
    match = _LOWER_BOUND_PATTERN.search(lowest)
    if match is None or not is_range(specifier):
        return ""
    whole = VERSION_PATTERN.search(match[0])
    return whole[0] if whole else ".".join([*match["numbers"].split("."), "0", "0"][:3])


def move_specifier(specifier: str, target: str) -> str:
    """Return ``specifier`` with the commit ``target``, or with its lower bound at the version ``target``."""
    if is_commit_id(target):
        paths = [part for part in _list_parameters(specifier) if part.startswith("path:")]
        parameters = ("::" if "::" in specifier else "&").join((target, *paths))
        return f"{specifier.partition('#')[0]}#{parameters}" if parse_git_specifier(specifier) else specifier
    if not is_range(specifier):
        return specifier
    alternatives = [alternative.strip() for alternative in specifier.split("||")]
    bounds = [read_lower_bound(alternative) for alternative in alternatives]
    reached = [bound for bound in bounds if bound <= read_lower_bound(target)]
    if not reached:
        return specifier
    # Of `^1.0.0 || ^2.0.0`, the alternatives below the target would still allow versions that are too old.
    return " || ".join(
        _raise_lower_bound(alternative, target) if bound == max(reached) else alternative
        for alternative, bound in zip(alternatives, bounds, strict=True)
        if bound >= max(reached)
    )


def is_moved_specifier(old: str, new: str) -> bool:
    """Return whether ``new`` is ``old``, or what a move makes of it."""
    commit = read_ref(new)
    targets = [commit] if is_commit_id(commit) else VERSION_PATTERN.findall(new)
    return old == new or any(move_specifier(old, target) == new for target in targets)


def is_above_range(version: str, specifier: str) -> bool:
    """Return whether the upper bound of a range without alternatives excludes ``version``."""
    match = _UPPER_BOUND_PATTERN.search(specifier)
    if match is None or "||" in specifier:
        return False
    upper = tuple(map(int, match["numbers"].split(".")))
    numbers = read_lower_bound(version)
    return numbers >= upper if match["operator"] == "<" else numbers[: len(upper)] > upper


def read_lower_bound(alternative: str) -> tuple[int, ...]:
    match = _LOWER_BOUND_PATTERN.search(alternative)
    return tuple(map(int, match["numbers"].split("."))) if match else ()


def _raise_lower_bound(alternative: str, version: str) -> str:
    match = _LOWER_BOUND_PATTERN.search(alternative)
    if match is None:
        return alternative
    operator = match["operator"]
    dots = match["numbers"].count(".")
    if operator.strip() == ">":
        operator = operator.replace(">", ">=")
    elif operator.strip() in ("", "=") and dots < 2 and " - " not in alternative:
        operator = "~" if dots else "^"  # as `1.0.x` and `1.x` mean
    elif operator.startswith("~") and not dots:
        operator = "^"
    return f"{alternative[: match.start()]}{operator}{version}{alternative[match.end() :]}"
