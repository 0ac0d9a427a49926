"""Reads and edits pnpm's settings, and compares two versions of ``pnpm-workspace.yaml``."""

import re
from collections.abc import Callable, Collection, Iterable, Mapping

import yaml

from bot.toolchains.node.allowed_builds import BUILD_SETTINGS, mask_allowed_versions, split_key
from bot.toolchains.node.downloads import DEFAULT_REGISTRY
from bot.toolchains.node.package_json import (
    MANIFEST,
    NAME_PATTERN,
    format_json,
    list_spans,
    moves_only_in_groups,
    moves_only_in_section,
    read_manifest,
)
from bot.toolchains.node.specifiers import VERSION_PATTERN
from bot.toolchains.toolchain import ProjectFiles, ResolvedPackage
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, omit_keys, parse_documents, parse_yaml

SETTINGS_FILE = "pnpm-workspace.yaml"
_YOUNG_RELEASES_KEY = "minimumReleaseAgeExclude"
"""The setting in which pnpm 11 and later note a release of the last day. Without it, they refuse the lock file."""
_YOUNG_RELEASES_PATTERN = re.compile(rf"^{_YOUNG_RELEASES_KEY}:[^\r\n]*(?:[\r\n]+[ #\]-][^\r\n]*)*", re.MULTILINE)


def read_settings(files: ProjectFiles) -> Table:
    return parse_yaml(files.texts.get(SETTINGS_FILE, ""))


def read_catalogs(settings: Table) -> dict[str, Table]:
    """Return the catalogs of ``pnpm-workspace.yaml``, each of which has specifiers by the package's name."""
    named = {name: as_table(catalog) for name, catalog in as_table(settings.get("catalogs")).items()}
    return {"default": as_table(settings, "catalog", "entries") or as_table(settings, "catalog")} | named


def read_overrides(settings: Table) -> Table:
    return as_table(settings, "overrides", "rules") or as_table(settings, "overrides")


def resolve_catalogs(files: ProjectFiles, declared: Iterable[tuple[str, str]]) -> list[tuple[str, str]]:
    """Return these names and specifiers, with the specifiers that the catalogs give."""
    catalogs = {f"catalog:{name}": catalog for name, catalog in read_catalogs(read_settings(files)).items()}
    catalogs["catalog:"] = catalogs["catalog:default"]
    return [(name, get_text(catalogs.get(specifier, {}), name) or specifier) for name, specifier in declared]


def rewrite_catalogs(files: ProjectFiles, rewrite: Callable[[str, str], str]) -> dict[str, str]:
    """Return the new text of the settings by its path, if ``rewrite`` changes a specifier in a catalog."""
    text = files.texts.get(SETTINGS_FILE, "")
    sections = _read_nodes(_compose(text))
    values = {
        node: rewrite(name, node.value)
        for catalog in (
            _enter_group(sections.get("catalog"), "entries"),
            *_read_nodes(sections.get("catalogs")).values(),
        )
        for name, node in _read_nodes(catalog).items()
        if isinstance(node, yaml.ScalarNode)
    }
    return _replace_values(text, values)


def rewrite_allowed_builds(files: ProjectFiles, rewrite: Callable[[str], str]) -> dict[str, str]:
    """Return the new text of each file in which ``rewrite`` changes the key of a package that may be built."""
    text = files.texts.get(SETTINGS_FILE, "")
    keys = [
        entry[0] if isinstance(section, yaml.MappingNode) else entry
        for name, node in _read_nodes(_compose(text)).items()
        if name in BUILD_SETTINGS and (section := _enter_group(node, "rules"))
        for entry in section.value
    ]
    edits = _replace_values(text, {key: rewrite(key.value) for key in keys if isinstance(key, yaml.ScalarNode)})
    manifest = files.texts.get(MANIFEST, "")
    for name, span in reversed(list_spans(manifest, ("pnpm",))):
        value = re.sub(r'"([^"]*)"', lambda key: f'"{rewrite(key[1])}"', manifest[span])
        if name in BUILD_SETTINGS and value != manifest[span]:
            manifest = edits[MANIFEST] = manifest[: span.start] + value + manifest[span.stop :]
    return edits


def allow_local_builds(files: ProjectFiles, specifiers: Mapping[str, str]) -> dict[str, str]:
    """Return the texts in which the permissions of some packages hold for their ``specifiers``."""

    def rewrite(key: str) -> str:
        name, _ = split_key(key)
        return f"{name}@{specifiers[name]}" if name in specifiers else key

    return rewrite_allowed_builds(files, rewrite)


def add_overrides(files: ProjectFiles, overrides: Mapping[str, str]) -> dict[str, str]:
    """Return the texts with more overrides. pnpm 9 reads only the manifest's, and pnpm 11 only the settings'."""
    settings = files.texts.get(SETTINGS_FILE, "")
    if as_table(read_settings(files), "overrides"):
        return {SETTINGS_FILE: _insert_overrides(settings, overrides)}
    manifest = read_manifest(files)
    resolutions = {**as_table(manifest, "resolutions"), **overrides}
    return {
        MANIFEST: format_json({**manifest, "resolutions": resolutions}, like=files.texts.get(MANIFEST, "")),
        SETTINGS_FILE: _insert_overrides(settings, {**as_table(manifest, "pnpm", "overrides"), **resolutions}),
    }


def _insert_overrides(text: str, overrides: Table) -> str:
    """Return the text of the settings with more overrides. Its layout stays, since a check may look at that."""
    root = _compose(text)
    if not isinstance(root, yaml.MappingNode):
        # pnpm 9 refuses a file without this key.
        return _insert_overrides("packages:\n  - .\n", overrides)
    quote = "'" if text.count("'") > text.count('"') else '"'
    lines = [f"{quote}{key}{quote}: {quote}{value}{quote}" for key, value in overrides.items()]
    section = _enter_group(_read_nodes(root).get("overrides"), "rules")
    if section is None and not root.flow_style:
        return "\n  ".join((f"{text.rstrip()}\noverrides:", *lines)) + "\n"
    if isinstance(section, yaml.MappingNode) and not section.flow_style:
        start = section.start_mark
        return text[: start.index] + f"\n{' ' * start.column}".join((*lines, text[start.index :]))
    try:
        settings = as_table(yaml.safe_load(text))
    except yaml.YAMLError, ValueError:
        return text
    return yaml.safe_dump({**settings, "overrides": {**read_overrides(settings), **overrides}})


def _compose(text: str) -> yaml.Node | None:
    # Only the loader in Python counts positions in characters.
    try:
        return next(yaml.compose_all(text, yaml.BaseLoader)) if parse_yaml(text) else None
    except yaml.YAMLError:
        return None


def _replace_values(text: str, values: Mapping[yaml.ScalarNode, str]) -> dict[str, str]:
    new_text = text
    for node in sorted(values, key=lambda scalar: -scalar.start_mark.index):
        start = node.start_mark.index
        end = node.end_mark.index
        new_text = new_text[:start] + text[start:end].replace(node.value, values[node]) + new_text[end:]
    return {SETTINGS_FILE: new_text} if new_text != text else {}


def _enter_group(setting: yaml.Node | None, key: str) -> yaml.Node | None:
    """Return the entries of a setting. Since pnpm 12, they may be under ``key``, beside the setting's options."""
    entries = _read_nodes(setting).get(key)
    return entries if isinstance(entries, yaml.MappingNode) else setting


def _read_nodes(node: yaml.Node | None) -> dict[str, yaml.Node]:
    pairs = node.value if isinstance(node, yaml.MappingNode) else ()
    return {key.value: value for key, value in pairs}


def moves_only_in_settings(before: str, after: str, packages: Collection[str]) -> bool:
    """Return whether two texts of the settings differ only in versions of ``packages``, and in young releases."""
    old = mask_allowed_versions(parse_yaml(before), packages)
    new = mask_allowed_versions(parse_yaml(after), packages)
    old_options, new_options = (omit_keys(as_table(each, "catalog"), ("entries",)) for each in (old, new))
    compared_below = ("catalog", "catalogs", _YOUNG_RELEASES_KEY)
    return (
        len(parse_documents(before)) == len(parse_documents(after)) == 1
        and omit_keys(old, compared_below) == omit_keys(new, compared_below)
        and _list_other_exemptions(old) == _list_other_exemptions(new)
        and moves_only_in_section(old_options, new_options, packages)
        and moves_only_in_groups(read_catalogs(old), read_catalogs(new), packages)
    )


def list_young_releases(settings: Table) -> set[ResolvedPackage]:
    """List the single versions that are exempt from the minimum age of releases."""
    return {release for entry in as_list(settings.get(_YOUNG_RELEASES_KEY)) for release in _read_exemption(entry)}


def _list_other_exemptions(settings: Table) -> list[object]:
    value = settings.get(_YOUNG_RELEASES_KEY, [])
    return [entry for entry in value if not _read_exemption(entry)] if isinstance(value, list) else [value]


def _read_exemption(exemption: object) -> list[ResolvedPackage]:
    name, listed = split_key(str(exemption))
    versions = listed.split(" || ")
    is_exact = NAME_PATTERN.fullmatch(name) and all(map(VERSION_PATTERN.fullmatch, versions))
    return [ResolvedPackage(name, version, DEFAULT_REGISTRY) for version in versions] if is_exact else []


def adopt_young_releases(files: ProjectFiles, tried: str) -> dict[str, str]:
    """Return the new text of the settings by its path, if the ``tried`` ones exempt more releases."""
    section = _YOUNG_RELEASES_PATTERN.search(tried)
    if section is None or list_young_releases(parse_yaml(tried)) <= list_young_releases(read_settings(files)):
        return {}
    text, count = _YOUNG_RELEASES_PATTERN.subn(lambda _: section[0], files.texts.get(SETTINGS_FILE, ""))
    line_end = "\r\n" if "\r\n" in text else "\n"
    return {SETTINGS_FILE: text if count else line_end.join((text.rstrip(), section[0], "")).lstrip()}
