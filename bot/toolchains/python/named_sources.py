"""Lists the sources that a Python library names, in the files of any tool. What it cannot read is a source too."""

import json
import posixpath
import re
from collections.abc import Collection, Iterator

from bot.toolchains.python.pins import list_passed_requirements, select_manifests
from bot.toolchains.python.requirements import NAME_PATTERN, normalize_folder, normalize_name, read_package_name
from bot.toolchains.source_files import SET_UP, get_file_name, iter_lines, list_includes, list_parents
from bot.toolchains.sources import ALL_PACKAGES, Source, list_addresses, list_index_sources
from bot.toolchains.toolchain import StandIn
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, parse_toml

_INDEX_SETTING = re.compile(r"(?i)index[-_]urls?\b|(?:default[-_]|\buv_)index\b|\bindexserver\b")
_INDEX_LIST = re.compile(r"index-urls?\s*=\s*\[[^\]]*\]")
_INDEX_OPTION = re.compile(r"""(?:^|[\s"'])(?:-i|--(?:index|extra-i[a-z-]*|pypi-url)\b(?!-))""")
_OTHER_SETTING = re.compile(
    r"(?i)(?:find|dependency)[-_]links\b(?!\W*\[\s*\])|\bno[-_]index\b(?!\W*(?:false|no|0)\b)"
    r"|(?:pip|uv)_config_file\b"
)
_OTHER_OPTION = re.compile(r"""(?:^|[\s"'])(?:-f|--config-file\b)""")
_INSTALL_COMMAND = re.compile(
    r"\b(?:pip[\d.]*|uv)\b[^|&;]*?\b(?:install|sync|wheel|download|add|lock|compile)\b[^|&;]*|\.install\(.*"
)
_HARMLESS_OPTION = re.compile(
    r"-[rce]|--(?:requirement|constraint|editable|hash|pre|prefer-binary|no-binary|only-binary|require-hashes"
    r"|use-feature|trusted-host|config-settings|index-url|extra-index-url)\b|-i"
)
_NAME_WITH_ADDRESS = re.compile(
    rf"""(?<![\w.-])({NAME_PATTERN})(?:\[[\w., -]*\])?[ \t]*@[ \t]*(?:[\w+]+:|[./{{$])[^\s"']*"""
)
_LOCATION = re.compile(
    r"""(?:git|hg|svn|bzr)\+\w+[:@]\S+ | file:\S+ | \S+\.(?:whl|zip|tgz|tar\.\w+)(?:[#?]\S*)? | \.\.?[/\\]\S+""",
    re.VERBOSE,
)
_REQUIREMENT_SUFFIXES = (".txt", ".in", ".pip")
_INDEX_LISTS = ("index", "source", "sources")
_PACKAGE_TABLE = re.compile(r".*(?:dependencies|packages|sources|overrides)|default|develop")
_SOURCE_KEYS = {"git", "hg", "svn", "url", "path", "file", "source", "index", "workspace"}
_LOCKED_SOURCE_KEYS = {"source", "git", "url", "path", "vcs", "archive", "directory"}


def list_named_sources(stand_in: StandIn, known: Collection[str]) -> list[Source]:
    """List the sources of ``stand_in``. An address without a name may be that of a package ``known``."""
    settings = stand_in.library.settings
    included = {get_file_name(name) for text in settings.values() for name in list_includes(text)}
    sources: list[Source] = []
    for path, text in settings.items():
        name = posixpath.basename(path)
        if name.endswith(".lock") or name.startswith("pylock."):
            sources += _iter_locked_sources(stand_in, path, text)
        elif not name.endswith(".json") and name != "pnpm-lock.yaml":
            lists_requirements = name.endswith(_REQUIREMENT_SUFFIXES) or (name in included and ".toml" not in name)
            # A list of TOML may have a line for each item.
            joined = _INDEX_LIST.sub(lambda found: " ".join(found[0].split()), "\n".join(iter_lines(text)))
            for line in joined.splitlines():
                sources += _iter_indexes(path, line, lists_requirements=lists_requirements)
                packages = _iter_located_packages(stand_in, path, line, known, lists_requirements=lists_requirements)
                sources += (Source(path, package) for package in packages)
            if _includes_unread_file(stand_in, text, is_certain=lists_requirements or path == SET_UP):
                sources.append(Source(path))
            sources += _iter_table_sources(path, _parse_tables(name, text))
    return [source for source in dict.fromkeys(sources) if source.packages not in ("", stand_in.pin.package)]


def _iter_indexes(path: str, line: str, *, lists_requirements: bool) -> Iterator[Source]:
    """Yield the indexes and folders of archives that one line names."""
    is_option = re.match(r"\s*(?:deps\s*=\s*|-\s+)?--?[a-z]", line) is not None
    # Scripts have options of other programs too.
    is_for_pip = is_option and (lists_requirements or path.endswith((".ini", ".cfg")) or "://" in line)
    options = line if is_for_pip else " ".join(_INSTALL_COMMAND.findall(line))
    is_unknown = lists_requirements and is_option and not _HARMLESS_OPTION.match(line.strip())
    if is_unknown or _OTHER_SETTING.search(line) or _OTHER_OPTION.search(options):
        yield Source(path)
    elif setting := _INDEX_SETTING.search(line) or _INDEX_OPTION.search(options):
        value = setting.string[setting.end() :]
        yield from list_index_sources(path, value)
    elif path.endswith(("pip.conf", "pip.ini", ".cfg")) and re.fullmatch(r"\s+\S+://\S+/simple/?", line):
        yield from list_index_sources(path, line)


def _iter_located_packages(
    stand_in: StandIn, path: str, line: str, known: Collection[str], *, lists_requirements: bool
) -> Iterator[str]:
    """Yield the packages that one line takes from an address or a path."""
    yield from map(normalize_name, _NAME_WITH_ADDRESS.findall(line))
    rest = _NAME_WITH_ADDRESS.sub("", line)
    if lists_requirements:
        word = re.sub(r"^\s*(?:-e|--editable)[ =]*", "", rest).partition(";")[0].strip()
        is_path = re.fullmatch(r"(?!https?:\S*[^/]$)[^\s-]\S*[/\\]\S*", word) or word != rest.partition(";")[0].strip()
        locations = [word] if is_path or _LOCATION.fullmatch(word) else []
    else:
        arguments = re.sub(r"(?:-[rc]|--(?!editable)[\w-]+)[ =]+\.\S+", "", " ".join(_INSTALL_COMMAND.findall(rest)))
        words = re.split(r"""[\s"',()]+""", arguments)
        locations = [word for word in words if _LOCATION.fullmatch(word) and not re.search(r"dist[/\\]|\.txt$", word)]
        locations += re.findall(r"""\b(?:git|hg|svn|bzr)\+\w+://[^\s"']+""", rest)
    for location in locations:
        yield _identify_package(stand_in, posixpath.dirname(path), location, known)


def _identify_package(stand_in: StandIn, folder: str, location: str, known: Collection[str]) -> str:
    """Return the name of the package at an address or a path, or ``ALL_PACKAGES`` if only its build would tell."""
    if named := re.search(rf"[#&]egg=({NAME_PATTERN})|([\w.]+)-[^/\\]*\.whl\b", location):
        return normalize_name(named[1] or named[2])
    path = location.partition("[")[0].replace("\\", "/")
    for start in (folder, *list_parents(stand_in.pin.folder)):
        manifests = select_manifests(stand_in.library.files, normalize_folder(posixpath.join(start, path)))
        if name := read_package_name(manifests):
            return name
    if normalize_folder(path) == "":
        return stand_in.pin.package
    repository = re.sub(r"(?:\.git\b|@[^:]*$|#|/$).*", "", re.sub(r"://[^/]*", "", path))
    guess = normalize_name(get_file_name(repository))
    return guess if guess in known else ALL_PACKAGES


def _includes_unread_file(stand_in: StandIn, text: str, *, is_certain: bool) -> bool:
    """Return whether ``text`` includes a file from elsewhere. A script may well write such a file itself."""
    read = {posixpath.basename(path) for path in stand_in.library.settings}
    return any("://" in name or (is_certain and get_file_name(name) not in read) for name in list_includes(text))


def _parse_tables(name: str, text: str) -> Table:
    if name == "pyproject.toml":
        return as_table(parse_toml(text), "tool")
    is_for_python = name in ("Pipfile", "uv.toml", "pdm.toml", "poetry.toml", "hatch.toml", "pixi.toml")
    return parse_toml(text) if is_for_python else {}


def _iter_table_sources(path: str, table: Table) -> Iterator[Source]:
    """Yield the sources at any depth of a table, in the forms that uv, Poetry, PDM, Pipenv and others share."""
    for key, value in table.items():
        if key in _INDEX_LISTS:
            for index in map(as_table, as_list(value)):
                # uv searches an explicit index only for the packages that name it.
                if "url" in index and not index.get("explicit"):
                    is_flat = index.get("format") == "flat" or index.get("type") == "find_links"
                    yield from list_index_sources(path, "" if is_flat else get_text(index, "url"))
        if key == "pypi":  # PDM's own settings
            for index in (as_table(value), *map(as_table, as_table(value).values())):
                yield from list_index_sources(path, get_text(index, "url")) if "url" in index else ()
        if _PACKAGE_TABLE.fullmatch(key):
            for name, wanted in as_table(value).items():
                has_key = any(_SOURCE_KEYS.intersection(as_table(item)) for item in as_list(wanted) or [wanted])
                if has_key or (isinstance(wanted, str) and "://" in wanted):
                    yield Source(path, normalize_name(name))
        yield from _iter_table_sources(path, as_table(value))


def _iter_locked_sources(stand_in: StandIn, path: str, text: str) -> Iterator[Source]:
    """Yield the indexes of a lock file, and those of the library's own requirements that it has from elsewhere."""
    if path.endswith("Pipfile.lock"):
        try:
            yield from _iter_table_sources(path, as_table(json.loads(text)))
        except (ValueError, RecursionError):
            yield Source(path)
        return
    if not re.fullmatch(r"(?:uv|poetry|pdm)\.lock|pylock\..*", posixpath.basename(path)):
        return
    lock = parse_toml(text)
    required = {item.name for item in list_passed_requirements(stand_in.library.files, stand_in.pin.folder)}
    explicit = _list_explicit_indexes(stand_in)
    for entry in map(as_table, as_list(lock.get("package") or lock.get("packages"))):
        name = normalize_name(get_text(entry, "name"))
        source = as_table(entry, "source")
        of_poetry = get_text(source, "url") if source.get("type") == "legacy" else ""
        if index := get_text(source, "registry") or get_text(entry, "index") or of_poetry:
            is_explicit = not explicit.isdisjoint(list_addresses(index))
            yield from [Source(path, name)] if is_explicit else list_index_sources(path, index)
        elif name in required and not _LOCKED_SOURCE_KEYS.isdisjoint(entry):
            yield Source(path, name)


def _list_explicit_indexes(stand_in: StandIn) -> set[str]:
    texts = (text for path, text in stand_in.library.settings.items() if path.endswith("pyproject.toml"))
    indexes = (
        as_table(index) for text in texts for index in as_list(as_table(parse_toml(text), "tool", "uv").get("index"))
    )
    return {address for index in indexes if index.get("explicit") for address in list_addresses(get_text(index, "url"))}
