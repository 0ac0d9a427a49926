"""Reads and edits ``Cargo.toml``."""

import re
from collections.abc import Collection, Iterator
from copy import deepcopy
from dataclasses import dataclass

from bot.toolchains.git_addresses import GitAddress, is_commit_id, parse_git_address
from bot.toolchains.unchecked import Table, as_table, get_text, omit_keys, parse_toml

_SECTIONS = ("dependencies", "dev-dependencies", "build-dependencies")
_REFERENCE_KEYS = ("rev", "tag", "branch")
_SETTING_PATTERN = re.compile(
    r"""(?<![\w.-]) (?P<prefix>(?:[\w-]+\.)*) (?:[\w-]+|"[\w-]+") (?P<sign>[ \t]*=[ \t]*)
        (?P<quote>["']) (?P<value>[^"'\n]*) (?P=quote)""",
    re.VERBOSE,
)
_LOWER_BOUND_PATTERN = re.compile(
    r"(?P<start>(?:^|,)\s*)(?P<operator>(?:\^|~|>=?|=)?\s*)"
    r"(?P<numbers>\d+(?:\.\d+){0,2})(?P<wildcard>(?:\.[*xX])*)(?:[-+][\w.+-]+)?"
)


@dataclass(frozen=True, slots=True)
class Declaration:
    """One dependency in a manifest."""

    keys: tuple[str, ...]
    """The keys that lead to it, such as ``("workspace", "dependencies", "serde")``."""
    settings: Table
    """Its table. A plain requirement counts as a table with only ``version``."""

    @property
    def crate(self) -> str:
        return get_text(self.settings, "package") or self.keys[-1]

    @property
    def address(self) -> GitAddress | None:
        return parse_git_address(get_text(self.settings, "git"))

    @property
    def is_from_registry(self) -> bool:
        return "version" in self.settings and not self.settings.keys() & {"git", "path"}


def list_declarations(manifest: Table) -> list[Declaration]:
    """Return the dependencies of all sections and platforms. Patches come first, since they override the others."""
    places: list[tuple[str, ...]] = [("patch", source) for source in as_table(manifest.get("patch"))]
    places.append(("workspace", "dependencies"))
    for section in _SECTIONS:
        places.append((section,))
        places += (("target", platform, section) for platform in as_table(manifest.get("target")))
    return [
        Declaration((*place, name), {"version": value} if isinstance(value, str) else as_table(value))
        for place in places
        for name, value in _find_table(manifest, place).items()
    ]


def _find_table(manifest: Table, keys: tuple[str, ...]) -> Table:
    for key in keys:
        manifest = as_table(manifest.get(key))
    return manifest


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


def _move_settings(declaration: Declaration, target: str) -> Table:
    settings = declaration.settings
    if is_commit_id(target):
        is_git = "git" in settings
        return {**omit_keys(settings, _REFERENCE_KEYS), "rev": target} if is_git else settings
    if not declaration.is_from_registry:
        return settings
    return {**settings, "version": raise_lower_bound(get_text(settings, "version"), target)}


def _replace_settings(manifest: Table, declaration: Declaration, settings: Table) -> Table:
    copy = deepcopy(manifest)
    section = _find_table(copy, declaration.keys[:-1])
    assert isinstance(section, dict)
    name = declaration.keys[-1]
    section[name] = settings["version"] if isinstance(section[name], str) else settings
    return copy


def move_declaration(text: str, declaration: Declaration, target: str) -> str:
    """Return the text of a manifest in which ``declaration`` has moved to ``target``, with its layout as it was."""
    settings = _move_settings(declaration, target)
    if settings == declaration.settings:
        return text
    expected = _replace_settings(parse_toml(text), declaration, settings)
    # TOML has many ways to write one table. So each likely edit is tried, and the parser says which is right.
    edits = _iter_edits(text, declaration.settings, settings)
    return next((edit for edit in edits if parse_toml(edit) == expected), text)


def _iter_edits(text: str, old: Table, new: Table) -> Iterator[str]:
    line_end = "\r\n" if "\r\n" in text else "\n"
    for match in _SETTING_PATTERN.finditer(text):
        if match["value"] not in old.values():
            continue
        if "rev" not in new:
            yield f"{text[: match.start('value')]}{new['version']}{text[match.end('value') :]}"
            continue
        reference = f"{match['prefix']}rev{match['sign']}{match['quote']}{new['rev']}{match['quote']}"
        yield f"{text[: match.start()]}{reference}{text[match.end() :]}"
        yield f"{text[: match.end()]}, {reference}{text[match.end() :]}"
        rest_of_line, _, rest = text[match.end() :].partition(line_end)
        yield f"{text[: match.end()]}{rest_of_line}{line_end}{reference}{line_end}{rest}"


def moves_only_in_manifest(before: str, after: str, crates: Collection[str]) -> bool:
    """Return whether two texts of a manifest are well-formed, and differ only in moved declarations of ``crates``."""
    expected = parse_toml(before)
    new = parse_toml(after)
    new_settings = {declaration.keys: declaration.settings for declaration in list_declarations(new)}
    for declaration in list_declarations(expected):
        settings = new_settings.get(declaration.keys, {})
        targets = [get_text(settings, "rev"), *re.findall(r"\d[\w.-]*", get_text(settings, "version"))]
        is_moved = any(_move_settings(declaration, target) == settings for target in filter(None, targets))
        if declaration.crate in crates and is_moved:
            expected = _replace_settings(expected, declaration, settings)
    return bool(new) and new == expected
