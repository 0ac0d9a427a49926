"""Lists the sources that a library for Node names, in the files of any tool. What it cannot read is a source too."""

import posixpath
import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import lru_cache

from bot.toolchains.node import npm_lock, pnpm_lock
from bot.toolchains.node.downloads import DEFAULT_REGISTRY
from bot.toolchains.node.package_json import MANIFEST, SECTIONS, parse_json, read_members, read_workspace_members
from bot.toolchains.node.pnpm_settings import SETTINGS_FILE
from bot.toolchains.node.specifiers import is_range
from bot.toolchains.project_folders import enter_folder, list_parents
from bot.toolchains.source_files import SET_UP, iter_lines
from bot.toolchains.sources import ALL_PACKAGES, Source, list_index_sources
from bot.toolchains.toolchain import ProjectFiles, ResolvedPackage, UnmergedLibrary
from bot.toolchains.unchecked import Table, as_table, get_text, parse_toml, parse_yaml

_SCOPE = r"(?:(@[\w.-]+):)?"
_IN_SETTINGS = re.compile(rf"""(?i)^[\s"']*(?:--(?:\w+\.)?)?{_SCOPE}registry\b["']?(.*)""")
_IN_COMMAND = re.compile(
    rf"""(?i)(?:--(?:config\.)?|(?:config|yarn)_|\bset ["']?|echo ["']?){_SCOPE}registry\b(?!-)\W+(\S*)"""
)
_OTHER_SETTINGS = re.compile(r"(?i)(?:user|global)config\b|pnpmfile\b")
_NODE_PROGRAM = re.compile(r"(?i)npm|yarn|\bbun\b")
_INSTALL = re.compile(
    r"""(?m)\b(?:p?npm|yarn|bun)\b(?: -\S+(?: [^-\s]\S*)??)* (?:ci|i|install|add|up\w*)\b"""
    r"""|\byarn["']?(?: -\S+)* ?(?=$|[&;|])"""
)
_HIDDEN_INSTALL = re.compile(r"install|bootstrap|\b(?:make|just|ci|setup(?!-node)|deps)\b|\.sh\b|uses: \.")
_STEP_WITH_REGISTRY = re.compile(r"""\bregistry-url["']?: ?(\$\{\{.*?\}\}|[^\s,}]+)|\b(?:set|echo)\b.{0,200}registry""")
_LOCKED_ARCHIVE = re.compile(
    r"""(https?://[^\s"]+?)(?:/download)?/(?:(@[\w.-]+)(?:/|%2[fF]))?[\w.-]+/(?:-/|\d+\.\d+\.\d+/)"""
)
_SPECIFIER_TABLES = (*SECTIONS, "overrides", "resolutions", "catalog", "catalogs", "packageExtensions")
_SETTINGS_NAMES = (".npmrc", ".yarnrc", ".yarnrc.yml", "bunfig.toml", ".bunfig.toml", SETTINGS_FILE, SET_UP)


def read_all_members(library: ProjectFiles) -> dict[str, Table]:
    """Return the manifests of the members of its workspace of npm or pnpm, by their folders."""
    settings = parse_yaml(library.texts.get(SETTINGS_FILE, ""))
    return read_workspace_members(library) | read_members(library, settings.get("packages"))


def list_named_sources(unmerged_library: UnmergedLibrary) -> list[Source]:
    """List the sources of ``unmerged_library``. Those of the nearest file come first."""
    settings = unmerged_library.library.settings
    owner = unmerged_library.library.repository.partition("/")[0]
    sources: list[Source] = []
    for path in sorted(settings, key=lambda path: (path != SET_UP, -path.count("/"), path)):
        sources += _iter_file_sources(path, settings[path], owner)
    for folder in (unmerged_library.pin.folder, *list_parents(unmerged_library.pin.folder)):
        for member, manifest in read_all_members(enter_folder(unmerged_library.library.files, folder)).items():
            path = posixpath.join(folder, member, MANIFEST)
            sources += (Source(path, get_text(manifest, "name")), *_iter_redirections(path, manifest))
    return [source for source in dict.fromkeys(sources) if source.packages not in ("", unmerged_library.pin.package)]


def choose_build_registries(sources: Iterable[Source]) -> list[Source]:
    """Return the registry with which the library's own build must install, for each scope and for all the rest."""
    chosen: dict[str, Source] = {}
    for source in sources:
        if source.address and posixpath.basename(source.place) in _SETTINGS_NAMES:
            chosen.setdefault(source.packages, source)
    return [*chosen.values()]


def _iter_file_sources(path: str, text: str, owner: str) -> Iterator[Source]:
    name = posixpath.basename(path)
    if name in (*npm_lock.LOCK_FILES, pnpm_lock.LOCK_FILE, "yarn.lock", "bun.lock"):
        yield from _read_lock_sources(path, text)
    elif name == MANIFEST:
        yield from _iter_redirections(path, parse_json(text))
        yield from _iter_registries(path, map(str, as_table(parse_json(text), "scripts").values()))
    elif name in (".npmrc", ".yarnrc"):
        for setting in filter(None, map(_IN_SETTINGS.match, iter_lines(text))):
            yield from _list_registry(path, *setting.groups(""))
        if any(map(_OTHER_SETTINGS.search, iter_lines(text))):
            yield Source(path)
    elif name in _SETTINGS_NAMES and path != SET_UP:
        table = parse_toml(text) if name.endswith(".toml") else parse_yaml(text)
        is_unread = not table and any(iter_lines(text)) and text.strip() != "{}"
        if is_unread or {"pnpmfile", "configDependencies"} & table.keys():
            yield Source(path)
        yield from _iter_redirections(path, table)
        yield from _iter_table_registries(path, table, ())
    elif name.startswith(".pnpmfile."):
        yield Source(path)
    elif ".github/" in path:
        for job in re.split(r"(?m)^ ?steps:", "\n".join(iter_lines(text))):
            yield from _iter_job_registries(path, job, owner)
    elif not name.endswith(".lock"):
        yield from _iter_registries(path, filter(_NODE_PROGRAM.search, iter_lines(text)))


def _iter_job_registries(path: str, job: str, owner: str) -> Iterator[Source]:
    """Yield the registries of the steps of one job. One that is set only to publish is no source."""
    steps = re.split(r"(?m)^(?= ?- [\w{-]+:)", job)
    for position, step in enumerate(steps):
        lines = step.splitlines()
        for number, line in enumerate(lines):
            if setting := _STEP_WITH_REGISTRY.search(line):
                if _only_publishes("\n".join((*lines[number:], *steps[position + 1 :]))):
                    continue
                if setting[1]:
                    yield from _list_registry(path, _read_step_scope(step, setting[1], owner), setting[1])
            if _NODE_PROGRAM.search(line):
                yield from _iter_registries(path, [line])


def _only_publishes(commands: str) -> bool:
    words = re.sub(r"\w+://\S+|(?m:^[ -]*(?:name|if|needs):.*|^ ?[\w-]+:$)", "", commands)
    return bool(re.search("publish|release", words)) and not (_INSTALL.search(words) or _HIDDEN_INSTALL.search(words))


def _read_step_scope(step: str, address: str, owner: str) -> str:
    """Return the scope to which ``actions/setup-node`` gives its registry, or "" if it may be for all packages."""
    step = re.sub(r"\$\{\{ ?github\.repository_owner ?\}\}", owner, step)
    if scope := re.search(r"""\bscope: ["']?@?([\w.-]+)["']?(?:[\s,}]|$)""", step):
        return f"@{scope[1].lower()}"
    # GitHub's own registry is for the repository's owner, unless the step names a scope.
    return f"@{owner.lower()}" if ".github.com" in address and "scope:" not in step else ""


def _iter_registries(path: str, lines: Iterable[str]) -> Iterator[Source]:
    """Yield the registries that commands install from. The one to which a library is published is no source."""
    for command in (part for line in lines for part in re.split(r"&&|;", line)):
        if "publish" not in re.sub(r"\w+://\S+", "", command) or _INSTALL.search(command):
            for option in _IN_COMMAND.finditer(command):
                yield from _list_registry(path, option[1] or "", command[option.start() : option.end()])
            if _OTHER_SETTINGS.search(command):
                yield Source(path)


def _list_registry(path: str, scope: str, value: str) -> list[Source]:
    sources = list_index_sources(path, value, f"{scope}/*" if scope else ALL_PACKAGES)
    # The default registry of yarn is another name for that of npm.
    return [source for source in sources if not re.match(r"https?://\w+\.yarn\w+\.\w+$", source.address)]


def _iter_table_registries(path: str, value: object, keys: tuple[str, ...]) -> Iterator[Source]:
    """Yield the registries at any depth of the settings of pnpm, yarn or bun. ``keys`` lead to ``value``."""
    trail = " ".join(keys).lower()
    if isinstance(value, str):
        is_registry = re.search(r"(?:registry|registryserver|url)$|(?:scopes|registries) \S+$", trail)
        if is_registry and re.search("regist|scopes", trail) and "publish" not in trail:
            scope = re.search(r"(?:^| )@([\w.-]+)|scopes ([\w.-]+)", trail)
            yield from _list_registry(path, f"@{scope[1] or scope[2]}" if scope else "", value)
    elif keys[:1] == ("registries",) and "://" in keys[-1]:
        yield from _list_registry(path, "", keys[-1])
    else:
        for key, inner in as_table(value).items():
            if key not in _SPECIFIER_TABLES:
                yield from _iter_table_registries(path, inner, (*keys, key))


def _iter_redirections(path: str, table: Table) -> Iterator[Source]:
    """Yield each package that a manifest or a workspace patches, or takes from elsewhere than a registry."""
    for settings in (table, as_table(table, "pnpm"), as_table(table, "workspaces")):
        for key in _SPECIFIER_TABLES:
            yield from (Source(path, name) for name in _iter_redirected(as_table(settings, key), ""))
        yield from (Source(path, _read_selected(key)) for key in as_table(settings, "patchedDependencies"))


def _iter_redirected(table: Table, parent: str) -> Iterator[str]:
    for key, value in table.items():
        name = parent if key == "." else _read_selected(key)
        if not isinstance(value, str):
            yield from _iter_redirected(as_table(value), name)
        elif not (is_range(value) or value.startswith("catalog:") or value == f"${name}"):
            yield name


def _read_selected(selector: str) -> str:
    """Return the package that a key of an override selects, as in ``a@1>b@2`` or ``**/a/@scope/b``."""
    last = re.split(r"(?<![@ |])>(?!=)", selector)[-1]
    name = re.search(r"((?:@[\w.-]+/)?[\w.-]+)(?:@[^/]*)?$", last)
    return name[1] if name else ALL_PACKAGES


@lru_cache(maxsize=8)  # A link is prepared for each checkout, and a large lock file takes a second.
def _read_lock_sources(path: str, text: str) -> Sequence[Source]:
    if path.endswith(npm_lock.LOCK_FILES):
        return _list_locked_sources(path, npm_lock.list_locked_packages(parse_json(text)))
    if path.endswith(pnpm_lock.LOCK_FILE):
        return _list_locked_sources(path, pnpm_lock.list_locked_packages(parse_yaml(text)))
    archives = _LOCKED_ARCHIVE.findall(text.replace("%3A", ":").replace("%2F", "/"))
    return _list_locked_registries(path, [(scope, address) for address, scope in archives])


def _list_locked_sources(path: str, packages: Collection[ResolvedPackage]) -> list[Source]:
    registries = []
    others = set()
    for package in packages:
        kind, _, address = package.source.partition(" ")
        if kind != DEFAULT_REGISTRY:
            others.add(package.name)
        elif address:
            registries.append((package.name.rpartition("/")[0], address))
    return [*_list_locked_registries(path, registries), *(Source(path, name) for name in sorted(others))]


def _list_locked_registries(path: str, registries: Collection[tuple[str, str]]) -> list[Source]:
    """Return a source for these scopes and addresses. A scope adds nothing to the registry of all packages."""
    general = {address for scope, address in registries if not scope}
    pairs = sorted({(scope, address) for scope, address in registries if not scope or address not in general})
    return [source for scope, address in pairs for source in _list_registry(path, scope, address)]
