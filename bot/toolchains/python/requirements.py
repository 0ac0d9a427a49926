"""Reads the requirements in the manifests of Python projects."""

import ast
import posixpath
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import accumulate
from pathlib import PurePosixPath, PureWindowsPath
from typing import Any
from urllib.parse import parse_qs

from packaging import requirements
from packaging.version import InvalidVersion, Version

from bot.basics.record import Record
from bot.toolchains.git_addresses import parse_git_address
from bot.toolchains.unchecked import as_list, as_table, get_text, parse_toml

NAME_PATTERN = r"[A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?"
_PIP_SYNTAX = re.compile(r"^\s*(?:-e|--editable)[ \t=]+|(?:^|\s)#.*|\\\r?(?:\n|$)|(?<=\s)--hash[= ]\w+:\w+")
"""What a line for pip may have around a requirement."""
_GIT_URL = re.compile(
    r"git\+(?P<address>(?:(?:https?|ssh|git)://[^/\s]+/|git@[\w.-]+:)[\w./~-]+)"
    r"(?P<ref>(?:@[\w./+-]+)?)(?:#(?P<fragment>[\w=&.,/\[\]-]*))?",
    re.ASCII,
)
_RANGE = re.compile(r"[=~!<>][\w.*+!=~<>, \t-]*[\w*]|$", re.ASCII)
_TOML_REQUIREMENT_LISTS = (
    ("project", "dependencies"),
    ("project", "optional-dependencies", "*"),
    ("dependency-groups", "*"),
    ("tool", "uv", "dev-dependencies"),
    ("tool", "uv", "constraint-dependencies"),
    ("tool", "uv", "override-dependencies"),
)
_PROJECT_MANIFEST = re.compile(
    r"pyproject\.toml|setup\.(?:py|cfg)|requirements/\w[\w.-]*\.(?:txt|in)"
    r"|(?:tests?/)?(?:\w[\w.-]*)?(?:requirements|constraints)[\w.-]*\.(?:txt|in)",
    re.ASCII,
)
GIT_REF_KEYS = ("rev", "tag", "branch")
"""The keys with which a git source of uv says which commit it wants."""

Span = tuple[int, int]
"""Where a part of a text starts and ends."""


class Requirement(Record):
    """A package that a manifest asks for, from a registry or from git."""

    name: str
    """The normalized name. It is empty for a git address without one."""
    extras: tuple[str, ...] = ()
    wanted: str = ""
    """The range of versions, or the tag, branch or commit. It may be empty."""
    span: Span = (0, 0)
    """Where its line or string says what is wanted, with the ``@`` of a ref."""
    address: str = ""
    """The address of the git repository, if the package comes from one."""
    folder: str = ""
    """The package's folder in that repository, unless that is the root."""
    has_marker: bool = False
    """Whether it holds only in some environments, such as for some versions of Python."""

    @property
    def package(self) -> str:
        """Its name, or else the name of its folder or repository."""
        return self.name or normalize_name((self.folder or get_repository(self.address)).split("/")[-1])


def normalize_name(name: str) -> str:
    """Return the form in which names of packages are compared, or "" if ``name`` is no such name."""
    return re.sub(r"[-_.]+", "-", name).lower() if re.fullmatch(NAME_PATTERN, name) else ""


def normalize_folder(folder: str) -> str:
    """Return the shortest form of a folder in a repository, which is "" for the root."""
    path = posixpath.normpath(folder)
    return "" if path == "." else path


def is_project_manifest(path: str) -> bool:
    """Return whether ``path`` is a manifest of the project in the root. Each such path is safe as an argument."""
    return _PROJECT_MANIFEST.fullmatch(path) is not None


def get_program_name(command: Sequence[str]) -> str:
    """Return the name of a command's program, without its folder and without the suffix that it has on Windows."""
    return PureWindowsPath("".join(command[:1])).name.lower().removesuffix(".exe")


def get_repository(address: str) -> str:
    """Return the ``owner/name`` of a git address in lower case, or "" if it is no such address."""
    parsed = parse_git_address(address)
    return parsed.repository if parsed else ""


def parse_version(text: str) -> Version | None:
    try:
        return Version(text)
    except InvalidVersion:
        return None


def read_package_name(texts: Mapping[str, str]) -> str:
    """Return the normalized name of the package in the root of a repository, or "" if it has none."""
    return normalize_name(_read_metadata(texts, "name"))


def read_package_version(texts: Mapping[str, str]) -> str:
    return _read_metadata(texts, "version")


def _read_metadata(texts: Mapping[str, str], key: str) -> str:
    pyproject = parse_toml(texts.get("pyproject.toml", ""))
    setting = rf"^\[metadata\][^[]*?^{key}[ \t]*[=:][ \t]*(\S+)"
    in_setup_cfg = re.search(setting, texts.get("setup.cfg", ""), re.MULTILINE)
    in_setup_py = find_setup_arguments(texts.get("setup.py", ""), (key,))
    values = (
        as_table(pyproject, "project").get(key),
        as_table(pyproject, "tool", "poetry").get(key),
        in_setup_cfg and in_setup_cfg[1],
        *(node.value for node in in_setup_py if isinstance(node, ast.Constant)),
    )
    return next((value for value in values if isinstance(value, str)), "")


def list_requirements(path: str, text: str) -> list[Requirement]:
    """Return the requirements of the manifest ``path``. Those of a folder or an archive are left out."""
    if PurePosixPath(path).name == "pyproject.toml":
        return [requirement for requirement, _, _ in locate_toml_requirements(parse_toml(text))]
    return [requirement for requirement, _ in locate_text_requirements(path, text)]


def locate_toml_requirements(document: object) -> Iterator[tuple[Requirement, Any, int | str]]:
    """Yield each requirement and git source of a ``pyproject.toml``, with its list and index, or its table and key."""
    for *keys, last_key in _TOML_REQUIREMENT_LISTS:
        table = as_table(document, *keys)
        for items in map(table.get, sorted(table) if last_key == "*" else [last_key]):
            for index, item in enumerate(as_list(items)):
                if isinstance(item, str) and (requirement := parse_requirement(str(item))):
                    yield requirement, items, index
    sources = as_table(document, "tool", "uv", "sources")
    for name in sorted(sources):
        for source in map(as_table, as_list(sources[name]) or [sources[name]]):
            if address := get_text(source, "git"):
                key = next((key for key in GIT_REF_KEYS if key in source), "rev")
                requirement = Requirement(
                    name=normalize_name(name),
                    wanted=get_text(source, key),
                    address=address,
                    folder=normalize_folder(get_text(source, "subdirectory")),
                    has_marker="marker" in source,
                )
                yield requirement, source, key


def locate_text_requirements(path: str, text: str) -> Iterator[tuple[Requirement, Span]]:
    """Yield each requirement of a manifest that is not TOML, with the span of its line or string."""
    file = PurePosixPath(path)
    if file.name == "setup.py":
        spans = _locate_setup_py_requirements(text)
    elif file.name == "setup.cfg":
        spans = _locate_setup_cfg_requirements(text)
    elif file.suffix in (".txt", ".in"):
        spans = locate_lines(text)
    else:
        return
    for start, end in spans:
        if requirement := parse_requirement(text[start:end]):
            yield requirement, (start, end)


def locate_lines(text: str) -> Iterator[Span]:
    """Yield the lines of a file for pip. A backslash continues any line but a comment."""
    return (line.span() for line in re.finditer(r"[ \t]*#[^\r\n]*|(?:\\\r?\n|[^\ufeff\r\n])+", text))


def parse_requirement(text: str) -> Requirement | None:
    """Return the requirement in a string of a manifest, or in a line for pip."""
    # Spaces take the place of what only pip knows, so that all else keeps its position.
    head, separator, marker = _PIP_SYNTAX.sub(lambda match: " " * len(match[0]), text).partition(";")
    head = head.rstrip()
    git = _GIT_URL.search(head)
    fragment = parse_qs(git["fragment"] or "") if git else {}
    is_bare_address = head.lstrip().startswith("git+")
    prefix = f"{fragment.get('egg', ['unnamed'])[0].partition('=')[0]} @ " if is_bare_address else ""
    try:
        parsed = requirements.Requirement(f"{prefix}{head.strip()} {separator}{marker.strip()}")
    except ValueError, SyntaxError, RecursionError:
        return None
    wanted = git or _RANGE.search(head)
    if wanted is None or parsed.url != (git[0] if git else None):
        return None
    part = "ref" if git else 0
    return Requirement(
        name="" if is_bare_address and "egg" not in fragment else normalize_name(parsed.name),
        extras=tuple(sorted(map(normalize_name, parsed.extras))),
        wanted=wanted[part].removeprefix("@"),
        span=wanted.span(part),
        address=git["address"] if git else "",
        folder=normalize_folder("&".join(fragment.get("subdirectory", ()))),
        has_marker=parsed.marker is not None,
    )


def get_exact_version(requirement: Requirement) -> str:
    """Return the one version that ``requirement`` allows, or "" if it allows others too."""
    match = re.fullmatch(r"===?[ \t]*v?([^,*]+)", requirement.wanted)
    return match[1] if match and not requirement.address else ""


def find_setup_arguments(text: str, keywords: Collection[str]) -> list[ast.expr]:
    """Return what a ``setup.py`` passes to ``setup`` for ``keywords``, directly or through a variable."""
    try:
        nodes = [*ast.walk(ast.parse(text.removeprefix("\ufeff")))]
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return []
    variables = {
        target.id: node.value
        for node in nodes
        if isinstance(node, ast.Assign)
        for target in node.targets
        if isinstance(target, ast.Name)
    }
    values = [
        keyword.value
        for node in nodes
        if isinstance(node, ast.Call) and getattr(node.func, "attr", getattr(node.func, "id", "")) == "setup"
        for keyword in node.keywords
        if keyword.arg in keywords
    ]
    return [variables.get(value.id, value) if isinstance(value, ast.Name) else value for value in values]


def _locate_setup_py_requirements(text: str) -> Iterator[Span]:
    arguments = find_setup_arguments(text, ("install_requires", "extras_require", "tests_require"))
    lines = re.findall(r"[^\r\n]*(?:\r\n?|\n|$)", text.removeprefix("\ufeff"))
    line_starts = [*accumulate(map(len, lines), initial=int(text.startswith("\ufeff")))]
    lists = (node for argument in arguments for node in ast.walk(argument))
    for node in lists:
        for item in node.elts if isinstance(node, ast.List | ast.Tuple) else ():
            if isinstance(item, ast.Constant) and isinstance(item.value, str):
                # The parser counts columns in bytes.
                column = len(lines[item.lineno - 1].encode()[: item.col_offset].decode())
                start = line_starts[item.lineno - 1] + column + 1
                if text.startswith(item.value, start):
                    yield start, start + len(item.value)


def _locate_setup_cfg_requirements(text: str) -> Iterator[Span]:
    section = key = ""
    for line in re.finditer(r"[^\r\n]+", text):
        start = line.start()
        if header := re.match(r"\[(.*)\]", line[0]):
            section = header[1]
            continue
        if assignment := re.match(r"([\w.-]+)[ \t]*[=:]", line[0]):
            key = assignment[1]
            start += assignment.end()
        if section == "options.extras_require" or (section, key) == ("options", "install_requires"):
            yield start, line.end()
