"""Points the pins between imported clones at the simulated GitHub, and finds those that it cannot serve."""

import re
from collections.abc import Iterator, Mapping
from copy import replace
from itertools import permutations
from pathlib import Path

from bot.basics.vocabulary import PinKind
from bot.config.programs import read_program_output
from bot.lab.git_hosting.git_server import GitServer
from bot.lab.git_hosting.repositories import HEADS
from bot.lab.sandbox.model.commits import tip
from bot.lab.sandbox.model.git import Signature
from bot.lab.sandbox.model.records import Repository
from bot.lab.sandbox.model.tree import Entry
from bot.runner.git.program import Git
from bot.runner.git.project_files import read_project_files
from bot.toolchains.encoding import encode_manifest
from bot.toolchains.git_addresses import parse_git_address
from bot.toolchains.table import find_pins
from bot.toolchains.toolchain import Library, Pin, ProjectFiles
from bot.toolchains.uses.direct_pins import find_direct_pins

COMMIT_MESSAGE = "Take the other repositories from the simulated GitHub"


async def redirect_pins(server: GitServer, owner: str, clones_by_name: Mapping[str, Path]) -> list[str]:
    """Add a commit to each repository whose manifests have the git address of another of the clones.

    Return lines for the user, which name these commits and the pins at which a merge may wait.
    """
    repos = list(server.box.world.store.repositories.values())
    addresses = {name: _list_addresses(clone) for name, clone in clones_by_name.items()}
    files_by_name = {}
    lines = []
    for repo in repos:
        git = Git(server.git.environment, {}, server.git.path(repo.id))
        files = await read_project_files(git, tip(server.box.world.store, repo.id))
        texts = files.texts
        for name in addresses.keys() - {repo.name}:
            target = f"{server.box.url}/{owner}/{name}.git"
            texts = {path: replace_addresses(path, text, addresses[name], target) for path, text in texts.items()}
        if changed := dict(sorted(texts.items() - files.texts.items())):
            _commit_texts(server, repo, changed)
            lines.append(f"{owner}/{repo.name} got a commit that points {', '.join(changed)} at the simulated GitHub.")
        files_by_name[repo.name] = replace(files, texts=texts)
    return [*lines, *_warn_of_stuck_pins(server, owner, files_by_name)]


def replace_addresses(path: str, text: str, addresses: list[str], target: str) -> str:
    """Return the manifest ``text`` with ``target`` in place of each way to write one of the git ``addresses``."""
    is_for_node = path.endswith((".json", "pnpm-lock.yaml", "pnpm-workspace.yaml"))
    spellings = [re.escape(address) for address in addresses if address.startswith("file:")]
    for address in filter(None, map(parse_git_address, addresses)):
        host, name = re.escape(address.host), re.escape(address.repository)
        spellings.append(rf"(?:(?:https?|ssh|git)://(?:[^\s/@]+@)?|git@){host}[:/]{name}")
        if is_for_node and address.host == "github.com":
            spellings.append(rf'(?:github:|(?<=: ")|(?<=specifier: )){name}')
            text = _replace_archives(text, address.repository, target)
    pattern = rf"(?P<key>\brepo: ['\"]?)?(?P<prefix>git\+)?(?:{'|'.join(spellings)})(?:\.git)?/?(?![\w./-])"

    def spell_target(match: re.Match[str]) -> str:
        if match["key"]:  # pnpm gives this value to git as it is.
            return match["key"] + target
        return f"git+{target}" if match["prefix"] or is_for_node else target

    return re.sub(pattern, spell_target, text, flags=re.IGNORECASE)


def _replace_archives(text: str, repository: str, target: str) -> str:
    """Return ``text`` with commits of ``target`` in place of the archives that pnpm locks for github.com."""
    archive = rf"https://codeload\.github\.com/(?i:{re.escape(repository)})/tar\.gz/(?P<commit>[0-9a-f]{{40}})"
    resolution = rf"\{{(?:(?:gitHosted|integrity): \S+, )*(?P<folder>path: \S+, )?tarball: {archive}\}}"
    text = re.sub(resolution, rf"{{commit: \g<commit>, \g<folder>repo: {target}, type: git}}", text)
    return re.sub(archive, rf"git+{target}#\g<commit>", text)


def find_own_pins(files: ProjectFiles, library: Library) -> list[Pin]:
    """List the pins of ``library`` that the project asks for itself, and not only through a tool or another library."""
    declared = {direct.pin.package for direct in find_direct_pins(files, library)}
    return [pin for pin in find_pins(files, library) if pin.package in declared]


def _list_addresses(clone: Path) -> list[str]:
    """List the git addresses of ``clone``: that of its folder, and those of its remotes."""
    listed = read_program_output("git", "config", "--local", "--get-regexp", r"^remote\..*\.url$", folder=clone) or ""
    remotes = [line.partition(" ")[2] for line in listed.splitlines()]
    return [clone.resolve().as_uri(), *remotes]


def _commit_texts(server: GitServer, repo: Repository, texts: Mapping[str, str]) -> None:
    parent = tip(server.box.world.store, repo.id)
    earlier = server.git.files(repo.id, parent)
    entries = {path: Entry(encode_manifest(path, text, earlier[path])) for path, text in texts.items()}
    commit = server.git.commit(repo.id, parent, entries, Signature("ecos", server.box.clock(), COMMIT_MESSAGE))
    server.git.run(repo.id, "update-ref", HEADS + repo.default_branch, commit)
    server.read_branches(repo.id, repo.owner)


def _warn_of_stuck_pins(server: GitServer, owner: str, files_by_name: Mapping[str, ProjectFiles]) -> Iterator[str]:
    """Yield a warning for each pinned commit that is missing, and one line for all pins from a registry.

    Whether those matter depends on the plan, and the list of its merge says so.
    """
    store = server.box.world.store
    registry_pins = []
    for user, library in permutations(store.repositories.values(), 2):
        pins = find_own_pins(files_by_name[user.name], Library(f"{owner}/{library.name}", files_by_name[library.name]))
        if not pins:
            continue
        pin = pins[0]
        if pin.kind is PinKind.RELEASE or pin.toolchain == "go":
            registry_pins.append(f"{user.name} on {library.name}")
        elif pin.current and pin.current not in store.commits:
            yield (
                f"Warning: {user.name} pins {library.name} at {pin.current[:7]}, which is not in the copied history. "
                f"In {library.name}, check out a branch that has it (if shallow, `git fetch --unshallow`), "
                "and start again."
            )
    if registry_pins:
        yield (
            f"These dependencies come from a package registry, which is not simulated: {', '.join(registry_pins)}. "
            "If a merge waits for a release, see docs/try.md#if-one-clone-depends-on-another"
        )
