"""Compares versions of crates, and reads and raises the bounds of a requirement."""

import re

_LOWER_BOUND_PATTERN = re.compile(
    r"(?P<start>(?:^|,)\s*)(?P<operator>(?:\^|~|>=?|=)?\s*)"
    r"(?P<numbers>\d+(?:\.\d+){0,2})(?P<wildcard>(?:\.[*xX])*)(?P<suffix>[-+][\w.+-]+)?"
)
_UPPER_BOUND_PATTERN = re.compile(r"(<=?)\s*([\d.]+)")


def read_numbers(version: str) -> tuple[int, ...]:
    """Return the numbers of ``version``, without those of a pre-release."""
    return tuple(map(int, re.findall(r"\d{1,19}", re.split("[-+]", version)[0])))


def read_lower_bound(requirement: str) -> str:
    """Return the lower bound of ``requirement`` with three numbers, or an empty text if it has none."""
    match = _LOWER_BOUND_PATTERN.search(requirement)
    if match is None:
        return ""
    return match["numbers"] + ".0" * (2 - match["numbers"].count(".")) + (match["suffix"] or "")


def exceeds_upper_bound(numbers: tuple[int, ...], requirement: str) -> bool:
    """Return whether a ``<`` or ``<=`` excludes a version. All other bounds rise with the lower one."""
    bounds = ((operator, read_numbers(bound)) for operator, bound in _UPPER_BOUND_PATTERN.findall(requirement))
    return any(numbers >= bound if operator == "<" else numbers[: len(bound)] > bound for operator, bound in bounds)


def raise_lower_bound(requirement: str, version: str) -> str:
    """Return ``requirement`` with its lower bound at ``version``."""
    match = _LOWER_BOUND_PATTERN.search(requirement)
    if match is None:
        return requirement
    operator = match["operator"]
    has_minor = "." in match["numbers"]
    if operator.strip() == ">":
        operator = operator.replace(">", ">=")
    elif (match["wildcard"] and not operator) or (operator.strip() == "~"):
        operator = "~" if has_minor else ""  # as `1.0.*`, `1.*` and `~1` mean
    start = requirement[: match.end("start")]
    return f"{start}{operator}{version.partition('+')[0]}{requirement[match.end() :]}"
