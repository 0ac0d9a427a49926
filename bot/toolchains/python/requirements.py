"""Finds and rewrites the requirements in the manifests of Python projects, keeping all other text as it is."""

import ast
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import accumulate, permutations
from pathlib import PurePosixPath, PureWindowsPath

from packaging.version import InvalidVersion, Version

from bot.toolchains.git_addresses import is_commit_id, parse_git_address
from bot.toolchains.unchecked import as_list, as_table, parse_toml

NAME_PATTERN = r"[A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?"
_CLAUSE = r"(===|[=~!<>]=|[<>])([ \t]*)([0-9v][0-9A-Za-z.*+!_-]*)"
_REQUIREMENT = re.compile(
    rf"[ \t]*(?:(?:-e|--editable)[ \t=]+)?(?:(?P<name>{NAME_PATTERN})[ \t]*?(?:\[(?P<extras>[\w., \t-]*)\])?)?"
    r"(?:[ \t]*@?[ \t]*git\+(?P<address>(?:(?:https?|ssh|git)://[^/\s]+/|git@[\w.-]+:)[\w./~-]+)"
    r"(?P<ref>(?:@[\w./+-]+)?)(?P<fragment>#[\w=&.,/\[\]-]*)?"
    rf"|(?:[ \t]*\(?(?={_CLAUSE}))?(?P<range>(?:{_CLAUSE}(?:[ \t]*,[ \t]*{_CLAUSE})*)?)\)?)"
    r"(?=[ \t]*(?:[;\\\r]|$)|[ \t]+(?:#|--hash))",
    re.ASCII,
)
_TOML_COMMENT_OR_STRING = re.compile(
    r'''#[^\n]*|"""(?:\\.|[^\\])*?"{3,5}|'{3}.*?'{3,5}|"(?:\\.|[^"\\\n])*"|'[^'\n]*\'''', re.DOTALL
)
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


@dataclass(frozen=True, slots=True)
class Requirement:
    """A package that a manifest asks for, from a registry or from git."""

    name: str
    """The normalized name. It is empty for a git address without one."""
    extras: tuple[str, ...]
    wanted: str
    """The range of versions, or the tag, branch or commit. It may be empty."""
    span: Span
    """Where the manifest says what is wanted."""
    address: str = ""
    """The address of the git repository, if the package comes from one."""
    is_in_subfolder: bool = False
    has_marker: bool = False
    """Whether it holds only in some environments, such as for some versions of Python."""
    ref_template: str = "@{}"
    """How a commit is written into ``span``."""

    @property
    def package(self) -> str:
        """Its name, or else the name of its repository."""
        return self.name or normalize_name(get_repository(self.address).split("/")[-1])


def normalize_name(name: str) -> str:
    """Return the form in which names of packages are compared, or "" if ``name`` is no such name."""
    return re.sub(r"[-_.]+", "-", name).lower() if re.fullmatch(NAME_PATTERN, name) else ""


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
    pyproject = parse_toml(texts.get("pyproject.toml", ""))
    in_setup_cfg = re.search(r"^\[metadata\][^[]*?^name[ \t]*[=:][ \t]*(\S+)", texts.get("setup.cfg", ""), re.MULTILINE)
    in_setup_py = _find_setup_arguments(texts.get("setup.py", ""), ("name",))
    names = (
        as_table(pyproject, "project").get("name"),
        as_table(pyproject, "tool", "poetry").get("name"),
        in_setup_cfg and in_setup_cfg[1],
        *(node.value for node in in_setup_py if isinstance(node, ast.Constant)),
    )
    return next((normalize_name(name) for name in names if isinstance(name, str)), "")


def list_requirements(path: str, text: str) -> list[Requirement]:
    """Return the requirements of the manifest ``path``. Those of a folder or an archive are left out."""
    file = PurePosixPath(path)
    sources: list[Requirement] = []
    if file.name == "pyproject.toml":
        document = _locate_toml_strings(text)
        spans = [span for keys in _TOML_REQUIREMENT_LISTS for span in _list_spans(document, keys)]
        sources = [*_list_git_sources(text, document)]
    elif file.name == "setup.py":
        spans = [*_locate_setup_py_requirements(text)]
    elif file.name == "setup.cfg":
        spans = [*_locate_setup_cfg_requirements(text)]
    elif file.suffix in (".txt", ".in"):
        spans = [line.span() for line in re.finditer(r"[^\ufeff\n]+", text)]
    else:
        spans = []
    return [*filter(None, (parse_requirement(text, span) for span in spans)), *sources]


def parse_requirement(text: str, span: Span | None = None) -> Requirement | None:
    """Return the requirement that ``text`` has in ``span``, or as a whole."""
    match = _REQUIREMENT.match(text, *(span or ()))
    if match is None or not (match["name"] or match["address"]):
        return None
    fragment = match["fragment"] or ""
    egg = re.search(rf"egg=({NAME_PATTERN})(?:\[([\w.,-]*)\])?", fragment)
    name, extras = egg.groups() if egg and not match["name"] else match.group("name", "extras")
    part = "ref" if match["address"] else "range"
    return Requirement(
        name=normalize_name(name or ""),
        extras=tuple(map(normalize_name, re.findall(NAME_PATTERN, extras or ""))),
        wanted=match[part].removeprefix("@"),
        span=match.span(part),
        address=match["address"] or "",
        is_in_subfolder="subdirectory=" in fragment,
        has_marker=text[match.end() : match.endpos].lstrip().startswith(";"),
    )


def get_exact_version(requirement: Requirement) -> str:
    """Return the one version that ``requirement`` allows, or "" if it allows others too."""
    match = re.fullmatch(r"===?[ \t]*v?([^,*]+)", requirement.wanted)
    return match[1] if match and not requirement.address else ""


def move_requirements(path: str, text: str, package: str, target: str) -> str:
    """Return the manifest ``text``, in which ``package`` is required at the commit or from the version ``target``."""
    replacements = {}
    for requirement in list_requirements(path, text):
        if requirement.package != package or bool(requirement.address) != is_commit_id(target):
            continue
        if requirement.address:
            replacements[requirement.span] = requirement.ref_template.format(target)
        else:
            replacements[requirement.span] = raise_lower_bound(requirement.wanted, target)
    return _replace_spans(text, replacements)


def explain_refused_move(texts: Mapping[str, str], package: str, target: str) -> str:
    """Return why a person must edit one of the manifests ``texts`` before ``package`` can move, or "" if not."""
    for path, text in texts.items():
        requirements = [item for item in list_requirements(path, text) if item.package == package]
        if _differs_by_environment(requirements):
            return (
                f"{path} asks for different versions of {package} in different environments. "
                f"Move the right ones to {target} yourself, on the pull request's branch."
            )
        for item in requirements:
            if not item.address and _excludes(raise_lower_bound(item.wanted, target), target):
                return (
                    f"{path} asks for {package}{item.wanted}, which excludes {target}. "
                    "Raise the upper bound, or widen that range otherwise, on the pull request's branch."
                )
    return ""


def _differs_by_environment(requirements: Sequence[Requirement]) -> bool:
    """Return whether a version or commit holds only under a marker, while the package has another one elsewhere."""
    return any(
        fixed.has_marker and (fixed.address or get_exact_version(fixed)) and other.wanted not in ("", fixed.wanted)
        for fixed, other in permutations(requirements, 2)
    )


def _excludes(version_range: str, version: str) -> bool:
    from packaging.specifiers import SpecifierSet  # noqa: PLC0415 it takes long to import

    try:
        allowed = SpecifierSet(version_range)
    except ValueError:
        return False
    parsed = None if is_commit_id(version) else parse_version(version)
    return parsed is not None and not allowed.contains(parsed, prereleases=True)


def raise_lower_bound(version_range: str, target: str) -> str:
    """Return ``version_range`` without the versions below ``target``. An upper bound stays as it is."""
    version = parse_version(target)
    if version is None:
        return version_range
    for clause in re.finditer(_CLAUSE, version_range):
        operator, space, bound_text = clause.groups()
        bound = parse_version(bound_text)
        if bound is None or operator in ("<", "<=", "!="):
            continue
        if operator in ("==", "==="):
            return _replace_spans(version_range, {clause.span(3): target})
        if bound >= version:
            return version_range
        if operator in (">", ">="):
            return _replace_spans(version_range, {clause.span(): f">={space}{target}"})
        # The number of digits after `~=` sets the upper bound, so it must stay.
        digits = (*version.release, 0, 0, 0)[: len(bound.release)]
        same_length = ".".join(map(str, digits))
        if digits[:-1] == bound.release[:-1] and Version(same_length) == version:
            return _replace_spans(version_range, {clause.span(3): same_length})
    return f"{version_range},>={target}".removeprefix(",")


def changes_only_requirements(path: str, before: str, after: str, packages: Collection[str]) -> bool:
    """Return whether two texts of a manifest differ only in the versions or commits of ``packages``."""

    def blank_requirements(text: str) -> tuple[str, list[Requirement]]:
        requirements = [requirement for requirement in list_requirements(path, text) if requirement.package in packages]
        blanks = {requirement.span: "\0" for requirement in requirements}
        return _replace_spans(text, blanks), requirements

    old_rest, old_requirements = blank_requirements(before)
    new_rest, new_requirements = blank_requirements(after)
    if old_rest != new_rest or len(old_requirements) != len(new_requirements):
        return False
    for package in packages:
        old_lines, new_lines = (
            [item for item in items if item.package == package] for items in (old_requirements, new_requirements)
        )
        if _differs_by_environment(old_lines) and not _differs_by_environment(new_lines):
            return False
    return all(
        before[slice(*old.span)] == after[slice(*new.span)]
        or (is_commit_id(new.wanted) if new.address else bool(new.wanted))
        for old, new in zip(old_requirements, new_requirements, strict=True)
    )


def _replace_spans(text: str, replacements: Mapping[Span, str]) -> str:
    for (start, end), replacement in sorted(replacements.items(), reverse=True):
        text = text[:start] + replacement + text[end:]
    return text


def _locate_toml_strings(text: str) -> object:
    """Return the tables of a TOML file, with the span of each string's content in place of that string."""
    spans: list[Span] = []

    def number_string(match: re.Match[str]) -> str:
        if match[0].startswith("#"):
            return match[0]
        spans.append((match.start() + 1, match.end() - 1))
        return f'"#{len(spans) - 1}"'

    def restore_key(key: str) -> str:
        return text[slice(*spans[int(key[1:])])] if key.startswith("#") else key

    def restore(value: object) -> object:
        if isinstance(value, dict):
            return {restore_key(key): restore(item) for key, item in value.items()}
        if isinstance(value, list):
            return [*map(restore, value)]
        return spans[int(value[1:])] if isinstance(value, str) else None

    if not parse_toml(text):
        return {}
    try:
        return restore(parse_toml(_TOML_COMMENT_OR_STRING.sub(number_string, text)))
    except RecursionError:
        return {}


def _list_spans(document: object, keys: tuple[str, ...]) -> list[Span]:
    """Return the strings of the list that ``keys`` lead to. A last key ``*`` stands for each key of its table."""
    table = as_table(document, *keys[:-1])
    lists = table.values() if keys[-1] == "*" else [table.get(keys[-1])]
    return [item for items in lists for item in as_list(items) if isinstance(item, tuple)]


def _list_git_sources(text: str, document: object) -> Iterator[Requirement]:
    """Yield the git sources of the table ``tool.uv.sources``."""
    for name, value in as_table(document, "tool", "uv", "sources").items():
        for source in map(as_table, as_list(value) or [value]):
            if not isinstance(address_span := source.get("git"), tuple):
                continue
            refs = map(source.get, GIT_REF_KEYS)
            ref_span = next((ref for ref in refs if isinstance(ref, tuple)), None)
            span, template = _locate_git_ref(text, address_span, ref_span)
            yield Requirement(
                name=normalize_name(name),
                extras=(),
                wanted=text[slice(*ref_span)] if ref_span else "",
                span=span,
                address=text[slice(*address_span)],
                is_in_subfolder="subdirectory" in source,
                has_marker="marker" in source,
                ref_template=template,
            )


def _locate_git_ref(text: str, address_span: Span, ref_span: Span | None) -> tuple[Span, str]:
    """Return where a git source has its tag, branch or commit, or would have it, and how a commit is written there."""
    start, end = ref_span or address_span
    line_start = text.rfind("\n", 0, start) + 1
    key = re.search(r"""["']?\w+["']?([ \t]*=[ \t]*["']+)$""", text[line_start:start])
    if key is None:
        return (start, end), "{}"
    assignment = f"rev{key[1]}{{}}{text[start - 1]}"
    before_key = text[line_start : line_start + key.start()]
    if "{" in before_key or re.match(r"\s*[,}]", text[end + 1 :]):
        separator = ", "
    else:
        separator = ("\r\n" if "\r\n" in text else "\n") + before_key.replace("}", "}}")
    if ref_span is None:
        return (end + 1, end + 1), separator + assignment
    # The span includes the separator, so that it is the same text around a ref that was added.
    if text[address_span[1] + 1 : line_start + key.start()] == separator:
        return (address_span[1] + 1, end + 1), separator + assignment
    return (line_start + key.start(), end + 1), assignment


def _find_setup_arguments(text: str, keywords: Collection[str]) -> list[ast.expr]:
    """Return what a ``setup.py`` passes to ``setup`` for ``keywords``, directly or through a variable."""
    try:
        nodes = [*ast.walk(ast.parse(text.removeprefix("\ufeff")))]
    except (SyntaxError, ValueError, RecursionError, MemoryError):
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
    arguments = _find_setup_arguments(text, ("install_requires", "extras_require", "tests_require"))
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
