"""Prepares the parts of a move of pins that uv and pip share."""

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from copy import replace
from importlib import resources
from itertools import pairwise
from pathlib import Path, PurePath

from bot.basics.vocabulary import PinKind
from bot.toolchains.project_command import Command
from bot.toolchains.python.exports import Export
from bot.toolchains.python.manifest_edits import differs_by_environment, rewrite_requirements
from bot.toolchains.python.pins import is_from_library, list_passed_requirements, select_manifests
from bot.toolchains.python.requirements import Requirement, get_exact_version, get_program_name, list_requirements
from bot.toolchains.python.version_ranges import (
    excludes_version,
    find_highest_version,
    find_lower_bound,
    raise_lower_bound,
)
from bot.toolchains.toolchain import MOVE_FOLDER, MoveTarget, PinMove, locate_build
from bot.toolchains.unchecked import as_table, get_text, parse_toml

GIT_VARIABLES = {"UV_NO_GITHUB_FAST_PATH": "1"}
"""Without these, uv asks GitHub's API for a branch's commit and manifest, and so misses the copy that git reads."""
UV_PYTHON = ("uv", "run", "--no-project", "python")
BUILDS_PLACEHOLDER = "<the local builds>"
"""An item of a list in TOML, which the constraints for the local builds replace."""
_SCRIPT = f"{MOVE_FOLDER}/move.py"
_RESOLVER_FLAGS = (
    *("--no-index", "--no-sources", "--no-build", "--no-config", "--no-cache"),
    *("--native-tls", "--system-certs"),
)
_RESOLVER_OPTIONS = (
    *("--index", "--default-index", "--index-url", "-i", "--extra-index-url", "--find-links", "-f"),
    *("--index-strategy", "--keyring-provider", "--allow-insecure-host", "--trusted-host", "--config-file"),
    *("--resolution", "--prerelease", "--prerelease-package", "--fork-strategy", "--no-sources-package"),
    *("--exclude-newer", "--exclude-newer-package", "--cache-dir"),
    *("--config-setting", "--config-settings", "-C", "--config-settings-package"),
)


def prepare_edits(manifests: Mapping[str, str], targets: Sequence[MoveTarget]) -> PinMove:
    """Return the edits that move the requirements of ``manifests``, and what stands in their way."""
    requirements = {path: list_requirements(path, text) for path, text in manifests.items()}
    refusals = {
        target.pin.package: refusal
        for path, items in requirements.items()
        for target in targets
        if (refusal := _explain_refusal(path, manifests[path], items, target))
    }
    movable = {target.pin.package: target for target in targets if target.pin.package not in refusals}
    edits = {}
    for path, items in requirements.items():
        wanted = [_choose_wanted(item, movable.get(item.package)) for item in items]
        for item, new in zip(items, wanted, strict=True):
            target = movable.get(item.package)
            if target and not item.address and excludes_version(new, version := _predict_version(target)):
                return PinMove(
                    conflict=f"{path} asks for {item.package}{item.wanted}, which excludes {version}. "
                    "Raise the upper bound, or widen that range otherwise, on the pull request's branch."
                )
        if (text := rewrite_requirements(path, manifests[path], wanted)) != manifests[path]:
            edits[path] = text
    return PinMove(edits, variables=GIT_VARIABLES, refusals=refusals)


def _explain_refusal(path: str, text: str, requirements: Sequence[Requirement], target: MoveTarget) -> str:
    package = target.pin.package
    goal = target.target or "its next release"
    if differs_by_environment(requirements, package):
        return (
            f"{path} asks for different versions of {package} in different environments. "
            f"Move the right ones to {goal} yourself, on the pull request's branch."
        )
    has_hashes = re.search(r"^[^#\n]*--hash[= ]\w+:", text, re.MULTILINE)
    if has_hashes and any(item.package == package for item in requirements):
        return (
            f"{path} has hashes, which ecos cannot renew. "
            f"Move {package} to {goal} yourself, or give the profile a `pin`."
        )
    return ""


def _choose_wanted(requirement: Requirement, target: MoveTarget | None) -> str:
    """Return the range or ref that ``requirement`` has after the move."""
    if target is None or bool(requirement.address) != (target.pin.kind is PinKind.COMMIT):
        return requirement.wanted
    if requirement.address:
        is_followed = target.follows_branch and requirement.wanted in ("", target.pin.ref)
        return target.target if is_from_library(requirement, target.library) and not is_followed else requirement.wanted
    if version := _predict_version(target):
        return raise_lower_bound(requirement.wanted, version)
    # Only the build knows its version, and the real move will replace an exact one.
    exact = get_exact_version(requirement).partition("+")[0]
    return f">={exact}" if exact else requirement.wanted


def _predict_version(target: MoveTarget) -> str:
    """Return the version of a release, or that of a local build if its manifest has raised it, or else ""."""
    if target.pin.kind is PinKind.COMMIT:
        return ""
    manifest = parse_toml(select_manifests(target.library.files, target.pin.folder)["pyproject.toml"])
    declared = get_text(as_table(manifest, "project"), "version")
    is_raised = excludes_version(f"<={target.pin.current or 0}", declared)
    return target.target or (find_highest_version([declared]) if is_raised else "")


def list_resolver_options(install_commands: Iterable[Command]) -> Command:
    """Return the options that choose indexes and versions, from the command with which uv installs the project."""
    starts = (".", "-r", "-e", "--requirement", "--editable", "sync")
    of_uv = (command for command in install_commands if get_program_name(command) == "uv")
    command = next((command for command in of_uv if any(word.startswith(starts) for word in command[1:])), ())
    options: list[str] = []
    for word, next_word in pairwise((*command, "")):
        if word in _RESOLVER_OPTIONS:
            options.append(f"{word}={next_word}")
        elif word in _RESOLVER_FLAGS or word.partition("=")[0] in _RESOLVER_OPTIONS:
            options.append(word)
    return tuple(options)


def list_upgrade_options(targets: Iterable[MoveTarget]) -> Command:
    """Return the options with which uv forgets what it has locked of ``targets``, and of nothing else."""
    return tuple(
        f"--upgrade-package={target.pin.package}"
        + (f"=={target.target}" if target.target and target.pin.kind is PinKind.RELEASE else "")
        for target in targets
    )


def add_builds(
    move: PinMove, targets: Sequence[MoveTarget], tree: PurePath, python: Command, manifests: Mapping[str, str]
) -> PinMove:
    """Add what makes the installers take the local builds among ``targets``.

    These become constraints, since a source or an override would switch the bounds on their versions off.
    A command writes ``manifests``, so that the project's own users do not get those texts.
    """
    required = [
        item for target in targets for item in list_passed_requirements(target.library.files, target.pin.folder)
    ]
    builds = []
    for pin in (target.pin for target in targets if not target.target):
        bounds = (find_lower_bound(item.wanted) for item in required if item.name == pin.package and not item.address)
        lowest = find_highest_version([pin.current, *bounds])
        builds.append({"package": pin.package, "folder": locate_build(pin.package), "lowest_version": lowest})
    if not builds:
        return move
    spec = {"builds": builds, "manifests": manifests, "placeholder": BUILDS_PLACEHOLDER}
    spec_file = f"{MOVE_FOLDER}/python-builds.json"
    constraints = f"{MOVE_FOLDER}/python-builds.txt"
    # Both installers would split a path at its spaces.
    variables = dict.fromkeys(("PIP_CONSTRAINT", "UV_CONSTRAINT"), Path(tree, constraints).absolute().as_uri())
    move = replace(move, variables={**move.variables, **variables})
    return add_script(move, python, ("constrain", spec_file, constraints), {spec_file: json.dumps(spec)})


def add_export(move: PinMove, export: Export, command: Command, preferred: str = "") -> PinMove:
    """Add the commands that renew ``export`` with ``command``. It keeps the versions that ``preferred`` has."""
    output = f"{MOVE_FOLDER}/python-{len(move.files)}.txt"
    command = (*command, *export.options, "--quiet", "--no-header", f"--output-file={output}")
    move = replace(move, commands=(*move.commands, command))
    return add_script(move, UV_PYTHON, ("renew", output, export.path), {output: preferred})


def add_script(move: PinMove, python: Command, arguments: Command, files: Mapping[str, str]) -> PinMove:
    """Add a step of ``move_script.py``, and the ``files`` that it reads."""
    script = resources.files(__package__).joinpath("move_script.py").read_text("utf-8")
    command = (*python, _SCRIPT, *arguments)
    return replace(move, commands=(*move.commands, command), files={**move.files, **files, _SCRIPT: script})
