"""Lets sibling folders stand in for installed packages. A project's own Python runs a copy of this file.

It installs the siblings, and those of their dependencies that the environment lacks, into a folder that comes first
on the import path. The environment keeps its packages, so an installer finds nothing to undo.

It must run on Python 3.8, with the standard library alone.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import tempfile
import zipfile
from dataclasses import dataclass
from email import message_from_bytes
from importlib import metadata
from pathlib import Path

FOLDER = Path(__file__).resolve().parent
PACKAGES_FOLDER = FOLDER / "packages"
PIP = (sys.executable, "-m", "pip", "--disable-pip-version-check", "--quiet")
VERSION_VARIABLES = (
    "SETUPTOOLS_SCM_PRETEND_VERSION",
    "PDM_BUILD_SCM_VERSION",
    "POETRY_DYNAMIC_VERSIONING_BYPASS",
    "UV_DYNAMIC_VERSIONING_BYPASS",
    "PBR_VERSION",
)
"""The variables that give a version to the build tools that would read it from git tags."""


@dataclass(frozen=True)
class Sibling:
    folder: str
    extras: list[str]
    """The extras that the project asks for."""
    version: str
    """The version to give it if it takes its version from git tags."""


@dataclass(frozen=True)
class LinkPlan:
    """What ``plan.json`` beside the script asks for."""

    uses_uv: bool
    is_in_tree: bool
    """Whether the environment must be in the working tree, since no variable puts the siblings on the import path."""
    siblings: list[Sibling]
    locked: list[str]
    """The project's exact requirements, which are kept if the siblings allow it."""
    sources: list[str]
    """The git requirements that replace the siblings' plain ones of the same name."""


def link_siblings(plan: LinkPlan, scratch: Path) -> None:
    is_in_tree = Path.cwd().resolve() in Path(sys.prefix).resolve().parents
    if plan.is_in_tree and not is_in_tree:
        sys.exit(
            f"The siblings cannot be linked, since the environment {sys.prefix} is outside the working tree. "
            "Let the set-up install into `.venv`, or name its environment with `uv pip install --python`."
        )
    shutil.rmtree(PACKAGES_FOLDER, ignore_errors=True)
    wheels = [build_wheel(plan, sibling, scratch) for sibling in plan.siblings]
    names = {read_name(wheel.name.split("-")[0]) for wheel in wheels}
    requirements = [
        requirement
        for index, wheel in enumerate(wheels)
        for requirement in read_requirements(wheel, plan.siblings[index].extras)
        if read_name(requirement) not in names
    ]
    missing = find_missing_packages(plan, requirements, scratch) if requirements else []
    replaced_modules = [module for name in names for module in list_installed_modules(name)]
    installer = ("uv", "pip", "install", "--python", sys.executable)
    run(
        *(installer if plan.uses_uv else (*PIP, "install", "--no-user", "--no-compile")),
        *("--no-deps", "--target", str(PACKAGES_FOLDER), "--"),
        *map(str, wheels),
        *(requirement for requirement in missing if read_name(requirement) not in names),
    )
    hide_removed_modules(replaced_modules)
    if is_in_tree:
        extend_import_path()


def build_wheel(plan: LinkPlan, sibling: Sibling, scratch: Path) -> Path:
    """Build a wheel from a copy of ``sibling``, since a build leaves files in the folder that it builds."""
    name = Path(sibling.folder).name
    source = shutil.copytree(sibling.folder, scratch / "sources" / name, symlinks=True, ignore=list_local_folders)
    output = scratch / "wheels" / name
    if plan.uses_uv:
        command = ["uv", "build", "--wheel", "--python", sys.executable, "--out-dir"]
    else:
        command = [*PIP, "wheel", "--no-deps", "--wheel-dir"]
    variables = dict.fromkeys(VERSION_VARIABLES, sibling.version)
    run(*command, str(output), str(source), variables=variables)
    return next(output.glob("*.whl"))


def list_local_folders(folder: str, names: list[str]) -> list[str]:
    """Return the history and the environments among ``names``, if ``folder`` is a person's clone."""
    if ".git" not in names:
        return []
    return [".git", *(name for name in names if Path(folder, name, "pyvenv.cfg").exists())]


def read_name(requirement: str) -> str:
    return re.sub(r"[-_.]+", "-", re.split(r"[^\w.-]", requirement)[0]).lower()


def read_requirements(wheel: Path, extras: list[str]) -> list[str]:
    """Return what ``wheel`` requires with ``extras``, in a form that an installer takes without the wheel."""
    with zipfile.ZipFile(wheel) as archive:
        paths = (path for path in archive.namelist() if path.count("/") == 1)
        path = next(path for path in paths if path.endswith(".dist-info/METADATA"))
        headers = message_from_bytes(archive.read(path))

    def decide_extra(marker: re.Match[str]) -> str:
        return "python_version > '0'" if read_name(marker[1]) in extras else "python_version < '0'"

    requirements = [
        re.sub(r"""extra\s*==\s*["']([^"']*)["']""", decide_extra, requirement)
        for requirement in headers.get_all("Requires-Dist", [])
    ]
    # An extra may include others, by requiring its own package with them.
    own_name = read_name(headers["Name"])
    included = {
        read_name(extra)
        for requirement in requirements
        if read_name(requirement) == own_name and "python_version < '0'" not in requirement
        for listed in re.findall(r"\[(.*?)\]", requirement)
        for extra in listed.replace(",", " ").split()
    }
    if included <= set(extras):
        return requirements
    return read_requirements(wheel, [*extras, *included])


def find_missing_packages(plan: LinkPlan, requirements: list[str], scratch: Path) -> list[str]:
    """Return the exact packages that the environment needs in addition, or in another version, for ``requirements``."""
    wanted = scratch / "wanted.txt"
    wanted.write_text("\n".join(requirements), "utf-8")
    constraints = scratch / "constraints.txt"
    installer = ("uv", "pip", "install", "--python", sys.executable, "--color", "never")
    command = (
        *(installer if plan.uses_uv else (*PIP, "install", "--report", str(scratch / "report.json"))),
        *("--dry-run", "--requirement", str(wanted), "--constraint", str(constraints)),
    )
    # A dry run changes nothing, so it may look at a Python that the system manages.
    variables = {"PIP_BREAK_SYSTEM_PACKAGES": "1", "UV_BREAK_SYSTEM_PACKAGES": "1"}
    try:
        constraints.write_text("\n".join((*plan.locked, *plan.sources)), "utf-8")
        output = run(*command, variables=variables)
    except subprocess.CalledProcessError:  # A sibling needs another version than the locked one.
        constraints.write_text("\n".join(plan.sources), "utf-8")
        output = run(*command, *(["--refresh"] if plan.uses_uv else []), variables=variables)
    if plan.uses_uv:
        return re.findall(r"^ \+ (\S+(?: @ \S+)?)", output, re.MULTILINE)
    return read_pip_report(scratch / "report.json")


def read_pip_report(report: Path) -> list[str]:
    requirements = []
    for item in json.loads(report.read_text("utf-8"))["install"]:
        name = item["metadata"]["name"]
        download = item["download_info"]
        address = download["url"]
        if checkout := download.get("vcs_info"):
            address = f"{checkout['vcs']}+{address}@{checkout['commit_id']}"
        if subfolder := download.get("subdirectory"):
            address += f"#subdirectory={subfolder}"
        version = item["metadata"]["version"]
        requirements.append(f"{name} @ {address}" if item["is_direct"] else f"{name}=={version}")
    return requirements


def list_installed_modules(package: str) -> list[Path]:
    """Return the outermost modules and regular packages of the installed ``package``, without a suffix."""
    try:
        files = [Path(file) for file in metadata.files(package) or ()]
    except metadata.PackageNotFoundError:
        return []
    modules = {
        file.parent if file.stem == "__init__" else file.with_suffix("")
        for file in files
        if file.suffix == ".py" and all(map(str.isidentifier, file.with_suffix("").parts))
    }
    return [module for module in modules if modules.isdisjoint(module.parents)]


def hide_removed_modules(modules: list[Path]) -> None:
    """Let the import of those of ``modules`` fail that the siblings no longer have."""
    for module in modules:
        path = PACKAGES_FOLDER / module
        if not path.exists() and not any(path.parent.glob(f"{path.name}.*")):
            name = ".".join(module.parts)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.with_suffix(".py").write_text(
                f'raise ModuleNotFoundError("No module named {name!r}", name=__name__)\n', "utf-8"
            )


def extend_import_path() -> None:
    """Put the folder of packages first on the environment's import path."""
    folder = ascii(str(PACKAGES_FOLDER))
    Path(sysconfig.get_path("purelib"), "ecos-links.pth").write_text(
        f"import site, sys; sys.path.insert(0, {folder}); site.addsitedir({folder})\n", "ascii"
    )


def run(*command: str, variables: dict[str, str] | None = None) -> str:
    """Run ``command`` and return its output. Raises CalledProcessError."""
    return subprocess.run(  # noqa: S603 the program is uv or pip
        command,
        env={**os.environ, **(variables or {})},  # noqa: TID251 this is a program of its own
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
        check=True,
    ).stdout


def main() -> None:
    fields = json.loads((FOLDER / "plan.json").read_text("utf-8"))
    fields["siblings"] = [Sibling(**sibling) for sibling in fields["siblings"]]
    with tempfile.TemporaryDirectory() as scratch:
        try:
            link_siblings(LinkPlan(**fields), Path(scratch))
        except subprocess.CalledProcessError as error:
            sys.exit(f"{error.output}\nThe siblings cannot be linked, since this failed: {' '.join(error.cmd)}")


if __name__ == "__main__":
    main()
