"""Finds the dependencies of a stand-in whose source does not reach a project that installs its archive."""

from collections.abc import Collection

from bot.toolchains.node.package_json import read_manifest, read_members, read_workspace_members
from bot.toolchains.node.specifiers import is_range
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, parse_yaml


def list_new_dependencies(library: ProjectFiles, known: Collection[str], provided: Collection[str]) -> list[str]:
    """Return the packages that the archive of ``library`` would newly bring from the project's registry.

    The project has the packages ``known`` from its registry or as stand-ins, and itself requires those ``provided``.
    """
    manifest = read_manifest(library)
    peers = {
        name: specifier
        for name, specifier in as_table(manifest, "peerDependencies").items()
        if name not in provided and not as_table(manifest, "peerDependenciesMeta", name).get("optional")
    }
    needed = {**peers, **as_table(manifest, "dependencies"), **as_table(manifest, "optionalDependencies")}
    bundled = manifest.get("bundleDependencies") or manifest.get("bundledDependencies")
    packed = as_table(manifest, "dependencies") if bundled is True else as_list(bundled)
    return [
        name
        for name, specifier in needed.items()
        # pnpm writes a version in place of `workspace:` and `catalog:` when it packs.
        if is_range(str(specifier)) or str(specifier).startswith(("workspace:", "catalog:"))
        if name not in known and name not in packed
    ]


def read_all_members(library: ProjectFiles) -> dict[str, Table]:
    """Return the manifests of the members of its workspace of npm or pnpm, by their folders."""
    settings = parse_yaml(library.texts.get("pnpm-workspace.yaml", ""))
    return read_workspace_members(library) | read_members(library, settings.get("packages"))


def list_redirected_packages(library: ProjectFiles) -> set[str]:
    """Return the packages that ``library`` takes from another place than a registry, but only when it is developed."""
    manifest = read_manifest(library)
    settings = parse_yaml(library.texts.get("pnpm-workspace.yaml", ""))
    names = {get_text(member, "name") for member in read_all_members(library).values()}
    tables = (
        *(as_table(manifest, key) for key in ("dependencies", "devDependencies", "overrides", "resolutions")),
        as_table(manifest, "pnpm", "overrides"),
        as_table(settings, "overrides"),
    )
    for table in tables:
        for key, value in table.items():
            specifier = value if isinstance(value, str) else get_text(as_table(value), ".")
            if not is_range(specifier) and not specifier.startswith(("$", "catalog:")):
                # An override's key may begin with yarn's wildcard, and end with a range.
                selector = key.removeprefix("**/")
                names.add(selector[:1] + selector[1:].partition("@")[0])
    return names
