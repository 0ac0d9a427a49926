"""Reads and moves the specifier of a dependency, which is its range of versions or its git address."""

import re

from bot.toolchains.git_addresses import GitAddress, is_commit_id, parse_git_address
from bot.vocabulary import PinKind

VERSION_PATTERN = re.compile(r"\d+\.\d+\.\d+(?:-[0-9A-Za-z.-]+)?(?:\+[0-9A-Za-z.-]+)?", re.ASCII)
_RANGE_PATTERN = re.compile(r"[\w.*+^~<>=| -]*", re.ASCII)
_LOWER_BOUND_PATTERN = re.compile(
    r"(?<![^ ])(?<![<=] )(?<!- )(?P<operator>(?:\^|~>?|>=?|=)? *)v?"
    r"(?P<numbers>\d{1,16}(?:\.\d{1,16}){0,2})(?:\.[xX*])*(?:[-+][\w.+-]+)?",
    re.ASCII,
)
_UPPER_BOUND_PATTERN = re.compile(r"(?P<operator><=?| - ) *v?(?P<numbers>\d{1,16}(?:\.\d{1,16}){0,2})", re.ASCII)
_SHORTHAND_PATTERN = re.compile(r"(?:github:)?(\w[\w.-]*/[\w.-]+)", re.ASCII)


def parse_git_specifier(specifier: str) -> GitAddress | None:
    """Return the repository that ``specifier`` names, or ``None`` if it is no git address."""
    address = specifier.partition("#")[0]
    if shorthand := _SHORTHAND_PATTERN.fullmatch(address):
        address = f"https://github.com/{shorthand[1]}"
    is_archive = address.endswith((".tgz", ".tar.gz", ".tar"))
    # pnpm's `#path:` names a package in a folder, which is not the library.
    return None if is_archive or "path:" in specifier else parse_git_address(address)


def is_range(specifier: str) -> bool:
    """Return whether ``specifier`` is a range or a tag of the registry, as opposed to an address or a path."""
    is_path = specifier.startswith(".") or specifier.endswith((".tgz", ".tar.gz", ".tar"))
    return not is_path and _RANGE_PATTERN.fullmatch(specifier) is not None


def read_pinned(specifier: str, kind: PinKind) -> str:
    """Return the one commit or version that ``specifier`` allows. It is empty for a branch or a range."""
    if kind is PinKind.COMMIT:
        reference = specifier.partition("#")[2]
        return reference if is_commit_id(reference) else ""
    return specifier if VERSION_PATTERN.fullmatch(specifier) else ""


def move_specifier(specifier: str, target: str) -> str:
    """Return ``specifier`` with the commit ``target``, or with its lower bound at the version ``target``."""
    if is_commit_id(target):
        is_git = parse_git_specifier(specifier) is not None
        return f"{specifier.partition('#')[0]}#{target}" if is_git else specifier
    if not is_range(specifier):
        return specifier
    alternatives = [alternative.strip() for alternative in specifier.split("||")]
    bounds = [_read_lower_bound(alternative) for alternative in alternatives]
    reached = [bound for bound in bounds if bound <= _read_lower_bound(target)]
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
    commit = new.partition("#")[2]
    targets = [commit] if is_commit_id(commit) else VERSION_PATTERN.findall(new)
    return old == new or any(move_specifier(old, target) == new for target in targets)


def is_empty_range(specifier: str) -> bool:
    """Return whether the upper bound of a range without alternatives is below its lower bound."""
    match = _UPPER_BOUND_PATTERN.search(specifier)
    if match is None or "||" in specifier:
        return False
    upper = tuple(map(int, match["numbers"].split(".")))
    lower = _read_lower_bound(specifier)
    return lower >= upper if match["operator"] == "<" else lower[: len(upper)] > upper


def _read_lower_bound(alternative: str) -> tuple[int, ...]:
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
