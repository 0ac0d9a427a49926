"""Lists the sources that a Python library names, in the files of any tool. What it cannot read is a source too."""

import json
import posixpath
import re
from collections.abc import Collection, Iterator

from bot.toolchains.project_folders import list_parents
from bot.toolchains.python.pins import list_passed_requirements, select_manifests
from bot.toolchains.python.requirements import NAME_PATTERN, normalize_folder, normalize_name, read_package_name
from bot.toolchains.source_files import SET_UP, get_file_name, iter_lines, list_includes, list_installs
from bot.toolchains.sources import ALL_PACKAGES, Source, list_addresses, list_index_sources
from bot.toolchains.toolchain import UnmergedLibrary
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, parse_toml

_SETTING = re.compile(
    r"""(?i)(?:extra[-_])?index[-_]urls?\b | (?<=--)default-index\b | (?<=uv_)default_index\b
    | \buv_index\b | \bindexserver\b
    | (?P<unknown>(?:find|dependency)[-_]links\b(?!\W*(?:\[\s*\]|None))
      | (?:\b|(?<=pip_))no[-_]index\b(?!\W*(?:false|no|0)\b) | (?:pip|uv)_config_file\b)""",
    re.VERBOSE,
)
_ABOUT_PACKAGES = re.compile(
    r"(?i)(?<![a-z])(?:pip|uv|pypi)(?![a-z])|/\+?simple\b|extra.index|--(?:default-index|index-url|find-links)"
    r"|\b(?:index-url|find-links) ?="
)
"""Tells a setting of an installer from another program's setting of the same name."""
_OPTION = re.compile(
    r"""(?:^|(?<=[\s"']))(?:-i|--(?:index|extra-i[a-z-]*|pypi-url)\b(?!-)|(?P<unknown>-f|--config-file\b))"""
)
_UV_FLAG = r"""-[mnqsUv]+ | --(?:all-[\w-]+ | no-(?!extra|group|\S*-package)[\w-]+ | active | compile-bytecode | dev
    | exact | frozen | isolated | locked | managed-python | module | offline | only-dev | quiet | refresh | reinstall
    | (?:gui-)?script | upgrade | verbose)"""
"""Matches uv's options without a value. Any other is taken to have one, so that no option after it is missed."""
_OPTIONS_OF_A_RUN = re.compile(
    rf"""\buv (?:[ ]-\S+(?:[ ][^-\s]\S*)?)*? [ ]run
    ((?: [ ](?:{_UV_FLAG})(?!\S) | [ ]--?\w[\w-]*(?:(?:=|[ ](?!-))(?:"[^"]*"|'[^']*'|\S)+)? )*)""",
    re.VERBOSE,
)
"""Finds the options of ``uv run`` itself, which end where its command begins."""
_INDEX_IN_A_VALUE = re.compile(r"""(?:^|[\s"'=])-i[\s"',]+\w+://\S+/\+?simple\b""")
_OPTION_ON_ITS_OWN_LINE = re.compile(r"""(["']-i["'],)\n""")
_INDEX_LIST = re.compile(r"index-urls?\s*=\s*\[[^\]]*\]")
_PASSED_VARIABLES = re.compile(r"(?m)^ ?pass_?env ?=(?: ?\[[^\]]*\]|.*(?:\n [^=\n]*$)*)")
_TOX_REQUIREMENTS = re.compile(r"(?m)^deps ?=.*(?:\n .*)*")
_HARMLESS_OPTION = re.compile(
    r"-[rce]|--(?:requirement|constraint|editable|hash|pre|prefer-binary|no-binary|only-binary|require-hashes"
    r"|use-feature|trusted-host|config-settings|index-url|extra-index-url)\b|-i"
)
_NAME_WITH_ADDRESS = re.compile(
    rf"""(?<![\w./:${{-])({NAME_PATTERN})(?:\[[\w., -]*\])?[ \t]*@[ \t]*(?:[a-zA-Z][\w+]*:|[./{{$])[^\s"']*"""
)
_NAME_WITH_GIT_KEY = re.compile(rf"""(?<![\w.-])({NAME_PATTERN})"? ?= ?\{{ ?git ?= ?["']git\+[^\s"']*""")
_LOCATION = re.compile(
    r"""(?:git|hg|svn|bzr)\+\w+[:@]\S+ | file:\S+ | \S+\.(?:whl|zip|tgz|tar\.\w+)(?:[#?]\S*)? | \.\.?[/\\]\S+""",
    re.VERBOSE,
)
_VCS_ADDRESS = re.compile(r"""\b(?:git|hg|svn|bzr)\+\w+[:@][^\s"']+""")
_ARGUMENT = re.compile(r"""([\s"'](?:(?:-f|--find-links)["', =]*)?([^\s"',]+))""")
_INSTALLS_SOURCE_TREE = re.compile(r"""[\s"'](?:-[er]|--editable|--requirement|\.(?:\[.*\])?)(?:[\s"'=]|$)|\bsync\b""")
_OWN_BUILD = re.compile(r"(?:\./)?(?:(?:[\w${}()-]+/)*(?:dist|wheelhouse)(?:/.*)?|\*[^/]*)")
_WHEEL_NAME = r"([\w.]+)-[^/\\]*\.whl\b"
_ARCHIVE_SUFFIXES = (".whl", ".zip", ".tgz", ".tar.gz")
_REQUIREMENTS_PATH = re.compile(r"(?i)(?:requirement|reqs|constraint|dependencies|deps).*\.(?:txt|in)$|\.pip$")
_REQUIREMENT_LINE = re.compile(
    rf"""(?m)^[ ]?(?:-[rcefi][ ]\S+$ | -[if]\w+:// | --[a-z].*\w://
    | --(?:(?:extra-)?index-url|find-links|no-index|editable)\b
    | {NAME_PATTERN}(?:\[.*\])?[ ]?(?:[=~><]=[ ]?\d|@[ ]?[a-z+]+:/) | \S+\.whl$ | git\+\w+://)""",
    re.VERBOSE,
)
_PROSE_LINE = re.compile(r"(?m)^[ ]?(?:[*-] )?[^\W\d]\w*[,:]? [^\W\d]")
_TOOL_FILE = re.compile(r"(?:pyproject|uv|hatch|pixi|pdm|poetry|tox)\.toml|pip\..*|tox\.ini|.*\.(?:cfg|py)|Pipfile")
_INDEX_LISTS = ("index", "source", "sources")
_PACKAGE_TABLE = re.compile(r".*(?:dependencies|packages|sources|overrides)|default|develop")
_SOURCE_KEYS = {"git", "hg", "svn", "url", "path", "file", "source", "index", "workspace"}
_LOCKED_SOURCE_KEYS = {"source", "git", "url", "path", "vcs", "archive", "directory"}


def list_named_sources(unmerged_library: UnmergedLibrary, known: Collection[str]) -> list[Source]:
    """List the sources of ``unmerged_library``, with its indexes in the order in which it searches them.

    An address without a name may be that of a package ``known``.
    """
    settings = unmerged_library.library.settings
    included = {get_file_name(name) for text in settings.values() for name in list_includes(text)}
    sources: list[Source] = []
    # uv's own settings tell the order best, and a lock file does not tell it.
    for path in sorted(settings, key=lambda path: (not path.endswith(".toml"), "lock" in path)):
        name = posixpath.basename(path)
        if name.endswith(".lock") or name.startswith("pylock."):
            sources += _iter_locked_sources(unmerged_library, path, settings[path])
        elif not name.endswith(".json") and name != "pnpm-lock.yaml":
            sources += _iter_table_sources(path, _parse_tables(name, settings[path]))
            text = _simplify_text(settings[path], unmerged_library.library.repository)
            lists_requirements = (name in included and ".toml" not in name) or _is_requirements_file(path, text)
            if lists_requirements or _REQUIREMENTS_PATH.search(path) or not name.endswith(".txt"):
                sources += _iter_text_sources(
                    unmerged_library, path, text, known, lists_requirements=lists_requirements
                )
    defaults = {source.address for source in sources if source.is_default}
    sources.sort(key=lambda source: source.address in defaults)
    return [source for source in dict.fromkeys(sources) if source.packages not in ("", unmerged_library.pin.package)]


def _simplify_text(text: str, repository: str) -> str:
    """Return ``text`` with each setting on one line, and with each expression of a workflow as one word."""
    lines = (line for line in iter_lines(text) if not line.startswith((" - name: ", "- name: ")))
    text = _OPTION_ON_ITS_OWN_LINE.sub(r"\1", _PASSED_VARIABLES.sub("", "\n".join(lines)))
    text = re.sub(r"\$\{\{.*?\}\}", "$VALUE", re.sub(r"\$\{\{ ?github\.repository ?\}\}", repository, text))
    return _INDEX_LIST.sub(lambda found: " ".join(found[0].split()), text)


def _is_requirements_file(path: str, text: str) -> bool:
    """Return whether the name or the content of a file shows that it is for pip. Most ``.txt`` files are documents."""
    has_requirement = path.endswith((".txt", ".in")) and _REQUIREMENT_LINE.search(text)
    return bool(has_requirement or _REQUIREMENTS_PATH.search(path)) and not _PROSE_LINE.search(text)


def _iter_text_sources(
    unmerged_library: UnmergedLibrary, path: str, text: str, known: Collection[str], *, lists_requirements: bool
) -> Iterator[Source]:
    """Yield the sources in the lines of a file of requirements, of settings or of commands."""
    of_tox = "\n".join(_TOX_REQUIREMENTS.findall(text)).splitlines()
    for line in text.splitlines():
        if not lists_requirements:
            line = _drop_own_builds(line, unmerged_library.library.files.paths)  # noqa: PLW2901 only the rest counts
        yield from _iter_indexes(path, line, lists_requirements=lists_requirements, is_for_tox=line in of_tox)
        packages = _iter_located_packages(unmerged_library, path, line, known, lists_requirements=lists_requirements)
        yield from (Source(path, package) for package in packages)
    if _includes_unread_file(unmerged_library, text, is_certain=lists_requirements or path == SET_UP):
        yield Source(path)


def _drop_own_builds(line: str, paths: Collection[str]) -> str:
    """Return ``line`` without the arguments that install what the library has just built, as from ``dist/``."""
    for command in list_installs(line):
        rest = command
        for argument, location in _ARGUMENT.findall(command):
            # Beside the library's source tree, such a folder can only have its dependencies.
            is_for_dependencies = argument[1:].startswith("-") and _INSTALLS_SOURCE_TREE.search(command)
            if not is_for_dependencies and _is_own_build(location.replace("\\", "/"), paths):
                rest = rest.replace("--no-index", "")
                # A wheel with a name may be that of another package.
                if not re.search(_WHEEL_NAME, location):
                    rest = rest.replace(argument, "", 1)
        line = line.replace(command, rest)
    return line


def _is_own_build(location: str, paths: Collection[str]) -> bool:
    if not _OWN_BUILD.fullmatch(location):
        return False
    folder = normalize_folder(re.sub(r"[^/]*[*.][^/]*$", "", location))
    return not any(path.endswith(_ARCHIVE_SUFFIXES) and posixpath.dirname(path) == folder for path in paths)


def _iter_indexes(path: str, line: str, *, lists_requirements: bool, is_for_tox: bool) -> Iterator[Source]:
    """Yield the indexes and folders of archives that one line names."""
    is_option = re.match(r"\s*(?:deps\s*=\s*|-\s+)?--?[a-z]", line) is not None
    if lists_requirements and is_option and not _HARMLESS_OPTION.match(line.strip()):
        yield Source(path)
        return
    # Scripts have the options and settings of other programs too.
    has_address = re.search(r"""(?:^|\s)(?:-[if]|--[\w-]+)[ ="']*\w+://""", line) is not None
    is_for_pip = lists_requirements or is_for_tox or (is_option and has_address) or _INDEX_IN_A_VALUE.search(line)
    commands = [line] if is_for_pip else [*list_installs(line), *_OPTIONS_OF_A_RUN.findall(line)]
    has_settings = is_for_pip or _TOOL_FILE.fullmatch(posixpath.basename(path)) or _ABOUT_PACKAGES.search(line)
    settings = [*_SETTING.finditer(line)] if has_settings else []
    for setting in (*settings, *(option for command in commands for option in _OPTION.finditer(command))):
        # The value ends where the next option or variable begins.
        value = re.split(r"""\s["']?(?:--?[a-z]|(?:PIP|UV)_\w+=)""", setting.string[setting.end() :])[0]
        is_default = re.fullmatch(r"(?i)-i|index.url|default.index", setting[0]) is not None
        yield from list_index_sources(path, "" if setting["unknown"] else value, is_default=is_default)
    if path.endswith(("pip.conf", "pip.ini", ".cfg")) and re.fullmatch(r"\s+\S+://\S+/simple/?", line):
        yield from list_index_sources(path, line)


def _iter_located_packages(
    unmerged_library: UnmergedLibrary, path: str, line: str, known: Collection[str], *, lists_requirements: bool
) -> Iterator[str]:
    """Yield the packages that one line takes from an address or a path."""
    rest = line
    for pattern in (_NAME_WITH_GIT_KEY, _NAME_WITH_ADDRESS):
        yield from map(normalize_name, pattern.findall(rest))
        rest = pattern.sub("", rest)
    if lists_requirements:
        word = re.sub(r"^\s*(?:-e|--editable)[ =]*", "", rest).partition(";")[0].strip()
        is_path = re.fullmatch(r"(?!https?:\S*[^/]$)[^\s-]\S*[/\\]\S*", word) or word != rest.partition(";")[0].strip()
        locations = [word] if is_path or _LOCATION.fullmatch(word) else []
    else:
        arguments = re.sub(r"(?:-[rc]|--(?!editable)[\w-]+)[ =]+\.\S+", "", " ".join(list_installs(rest)))
        words = re.split(r"""[\s"',()]+""", arguments)
        locations = [word for word in words if _LOCATION.fullmatch(word) and not word.endswith(".txt")]
        locations += _VCS_ADDRESS.findall(rest)
    yield from (_identify_package(unmerged_library, posixpath.dirname(path), location, known) for location in locations)


def _identify_package(unmerged_library: UnmergedLibrary, folder: str, location: str, known: Collection[str]) -> str:
    """Return the name of the package at an address or a path, or ``ALL_PACKAGES`` if only its build would tell."""
    if named := re.search(rf"[#&]egg=({NAME_PATTERN})|{_WHEEL_NAME}", location):
        return normalize_name(named[1] or named[2])
    path = re.sub(r"^file:(?!/)", "", location.partition("[")[0].replace("\\", "/"))
    for start in (folder, unmerged_library.pin.folder, *list_parents(unmerged_library.pin.folder)):
        manifests = select_manifests(unmerged_library.library.files, normalize_folder(posixpath.join(start, path)))
        if name := read_package_name(manifests):
            return name
    if normalize_folder(path) == "":
        return unmerged_library.pin.package
    return _identify_package_in_repository(unmerged_library, path, known)


def _identify_package_in_repository(unmerged_library: UnmergedLibrary, address: str, known: Collection[str]) -> str:
    """Return the name of the package at ``address`` if that is the library's own or named like a package ``known``."""
    repository = re.sub(r"(?:\.git\b|@[^:]*$|#|/$).*", "", re.sub(r"://[^/]*", "", address))
    if _VCS_ADDRESS.match(address) and repository.lower().endswith(f"/{unmerged_library.library.repository.lower()}"):
        subfolder = re.search(r"[#&]subdirectory=([^&]*)", address)
        folder = normalize_folder(subfolder[1]) if subfolder else ""
        if folder == unmerged_library.pin.folder:
            return unmerged_library.pin.package
        return read_package_name(select_manifests(unmerged_library.library.files, folder)) or ALL_PACKAGES
    name = normalize_name(get_file_name(repository))
    return name if name in known else ALL_PACKAGES


def _includes_unread_file(unmerged_library: UnmergedLibrary, text: str, *, is_certain: bool) -> bool:
    """Return whether ``text`` includes a file from elsewhere. A script may well write such a file itself."""
    read = {posixpath.basename(path) for path in unmerged_library.library.settings}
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
                    address = "" if is_flat else get_text(index, "url")
                    yield from list_index_sources(path, address, is_default=bool(index.get("default")))
        if key == "pypi":  # PDM's own settings
            for index in (as_table(value), *map(as_table, as_table(value).values())):
                yield from list_index_sources(path, get_text(index, "url")) if "url" in index else ()
        if _PACKAGE_TABLE.fullmatch(key):
            for name, wanted in as_table(value).items():
                has_key = any(_SOURCE_KEYS.intersection(as_table(item)) for item in as_list(wanted) or [wanted])
                if has_key or (isinstance(wanted, str) and "://" in wanted):
                    yield Source(path, normalize_name(name))
        yield from _iter_table_sources(path, as_table(value))


def _iter_locked_sources(unmerged_library: UnmergedLibrary, path: str, text: str) -> Iterator[Source]:
    """Yield the indexes of a lock file, and those of the library's own requirements that it has from elsewhere."""
    if path.endswith("Pipfile.lock"):
        try:
            yield from _iter_table_sources(path, as_table(json.loads(text)))
        except ValueError, RecursionError:
            yield Source(path)
        return
    if not re.fullmatch(r"(?:uv|poetry|pdm)\.lock|pylock\..*", posixpath.basename(path)):
        return
    lock = parse_toml(text)
    required = {
        item.name for item in list_passed_requirements(unmerged_library.library.files, unmerged_library.pin.folder)
    }
    explicit = _list_explicit_indexes(unmerged_library)
    for entry in map(as_table, as_list(lock.get("package") or lock.get("packages"))):
        name = normalize_name(get_text(entry, "name"))
        source = as_table(entry, "source")
        of_poetry = get_text(source, "url") if source.get("type") == "legacy" else ""
        if index := get_text(source, "registry") or get_text(entry, "index") or of_poetry:
            is_explicit = not explicit.isdisjoint(list_addresses(index))
            yield from [Source(path, name)] if is_explicit else list_index_sources(path, index)
        elif name in required and not _LOCKED_SOURCE_KEYS.isdisjoint(entry):
            yield Source(path, name)


def _list_explicit_indexes(unmerged_library: UnmergedLibrary) -> set[str]:
    texts = (text for path, text in unmerged_library.library.settings.items() if path.endswith("pyproject.toml"))
    indexes = (
        as_table(index) for text in texts for index in as_list(as_table(parse_toml(text), "tool", "uv").get("index"))
    )
    return {address for index in indexes if index.get("explicit") for address in list_addresses(get_text(index, "url"))}
