"""Lets sibling folders stand in for installed packages. A project's own Python runs a copy of this file.

It installs the siblings, and those of their dependencies that the environment lacks, into a folder that comes first
on the import path. The environment keeps its packages, so an installer finds nothing to undo.

If a sibling names a source that the installer does not get, no index is asked for a package that this source may
have. A link that needs one then fails.

With the arguments ``build SIBLING``, it only builds one wheel, which later links get ready-made.

It must run on Python 3.8, with the standard library alone.
"""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import sysconfig
import tempfile
import zipfile
from collections.abc import Sequence
from dataclasses import dataclass
from email import message_from_bytes
from importlib import metadata
from pathlib import Path

FOLDER = Path(__file__).resolve().parent
PACKAGES_FOLDER = FOLDER / "packages"
PLACEHOLDER_FILE = "ECOS_PLACEHOLDER"
PIP = (sys.executable, "-m", "pip", "--disable-pip-version-check", "--quiet")
UV_INDEXES = ("uv", "pip", "compile", "-", "--python", sys.executable, "--offline", "--no-header", "--emit-index-url")
"""The command with which uv prints its indexes."""
VERSION_VARIABLES = (
    "SETUPTOOLS_SCM_PRETEND_VERSION",
    "PDM_BUILD_SCM_VERSION",
    "POETRY_DYNAMIC_VERSIONING_BYPASS",
    "UV_DYNAMIC_VERSIONING_BYPASS",
    "PBR_VERSION",
)
"""The variables that give a version to the build tools that would read it from git tags."""
SINGLE_INDEX_OPTIONS = (
    *("--index-url", "--default-index", "--no-index"),
    *("--index-strategy", "--keyring-provider", "--config-file"),
)
INDEX_OPTIONS = (
    *SINGLE_INDEX_OPTIONS,
    *("--extra-index-url", "--index", "--find-links", "--trusted-host", "--allow-insecure-host"),
)
"""The options that say where pip or uv looks for packages."""
SHORT_OPTIONS = {"-i": "--index-url", "-f": "--find-links"}
FILE_OPTIONS = ("-r", "--requirement", "--requirements", "-c", "--constraint", "--constraints")
ALL_PACKAGES = "*"
NAMESAKE_WARNING = "A registry's package of the same name may be a stranger's."


class LinkError(Exception):
    """An installer has failed."""


@dataclass(frozen=True)
class Origin:
    """What a wheel is built from."""

    folder: str
    subfolder: str
    """The package's folder in ``folder``."""
    version: str
    """The version to give it if it takes its version from git tags."""
    build_folder: str
    """The folder for the ready-made wheel. A person's clone has none, since the person edits the sibling."""
    sources: list[dict[str, str]]
    """The ``place``, ``packages`` and ``address`` of each source that it names. Indexes are in its own order."""
    index_options: list[str]
    """The options that give its own indexes to uv, for the build."""
    new_build_requirements: list[str]
    """What its build needs, besides the usual tools and the project's own packages."""


@dataclass(frozen=True)
class Sibling(Origin):
    extras: list[str]
    """The extras that the project asks for."""
    has_new_sources: bool
    """Whether uv must read its ``[tool.uv.sources]``, which a wheel lacks."""


@dataclass(frozen=True)
class LinkSpec:
    """What ``plan.json`` beside the script asks for."""

    uses_uv: bool
    is_in_tree: bool
    """Whether the environment must be in the working tree, since no variable puts the siblings on the import path."""
    siblings: list[Sibling]
    install_commands: list[list[str]]
    """The commands of the set-up that install the project's requirements."""
    locked: list[str]
    """The project's exact requirements, which are kept if the siblings allow it."""
    index_options: list[str]
    """The options that give the siblings' own indexes to uv."""
    sourced: list[str]
    """The packages that the installer takes from where a sibling's ``[tool.uv.sources]`` says."""
    source_options: list[str]
    """What uv needs for that, besides the siblings' manifests."""
    source_constraints: list[str]
    """What pip needs for that."""
    held: list[str]
    """The packages with a source that the installer does not get. Only their installed versions may be used."""
    only_checks_indexes: bool
    """Whether nothing needs a link if the installer has the siblings' indexes."""


@dataclass(frozen=True)
class Wheel:
    """A sibling that has been built."""

    sibling: Sibling
    file: Path
    name: str
    requirements: list[str]
    provided_extras: list[str]


def link_siblings(spec: LinkSpec, scratch: Path) -> None:
    options = gather_index_options(spec.install_commands)
    if spec.only_checks_indexes and not check_indexes(spec.siblings, options, uses_uv=spec.uses_uv)[1]:
        return
    is_in_tree = Path.cwd().resolve() in Path(sys.prefix).resolve().parents
    if spec.is_in_tree and not is_in_tree:
        sys.exit(
            f"The libraries cannot be linked, since the environment {sys.prefix} is outside the working tree. "
            "Let the set-up install into `.venv`, or name its environment with `uv pip install --python`."
        )
    shutil.rmtree(PACKAGES_FOLDER, ignore_errors=True)
    wheels = []
    for sibling in spec.siblings:
        # A ready-made wheel may have been built with an index that the installer of a git pin will lack.
        check_build_sources(sibling, options, uses_uv=spec.uses_uv)
        file = find_ready_wheel(sibling) or build_wheel(sibling, options, scratch, uses_uv=spec.uses_uv)
        wheels.append(read_wheel(sibling, file))
    replaced_modules = [module for wheel in wheels for module in list_installed_modules(wheel.name)]
    install_dependencies(spec, wheels, add_indexes(spec.index_options, options), scratch)
    hide_removed_modules(replaced_modules)
    if is_in_tree:
        extend_import_path()


def install_dependencies(spec: LinkSpec, wheels: list[Wheel], options: list[str], scratch: Path) -> None:
    """Install ``wheels`` with what they need. If the installer lacks an index of theirs, that must need no index."""
    install = install_with_uv if spec.uses_uv else install_with_pip
    options, lost = check_indexes(spec.siblings, options, uses_uv=spec.uses_uv)
    if not lost:
        install(spec, wheels, options, scratch)
        return
    refusal = explain_refusal("they need a new package", lost)
    try:
        install(spec, wheels, ["--no-index"], scratch)
    except LinkError as error:
        raise LinkError(f"{error}\n{refusal}") from None
    # The user's own settings may still name a folder of wheels.
    if not all(package.read_text("direct_url.json") for package in metadata.distributions(path=[str(PACKAGES_FOLDER)])):
        shutil.rmtree(PACKAGES_FOLDER)
        raise LinkError(refusal)


def explain_refusal(need: str, lost: list[dict[str, str]]) -> str:
    places = ", ".join(sorted({source["place"] for source in lost}))
    refusal = (
        f"The libraries cannot be linked, since {need}, and name a source that this project lacks, in "
        f"{places}. {NAMESAKE_WARNING} Let the project itself require that package, from the right source."
    )
    if all(source["address"] for source in lost):
        refusal += " Or make that index the project's first with uv, or its only one with pip."
    return refusal


def add_indexes(offered: list[str], options: list[str]) -> list[str]:
    """Return uv's ``options`` with the siblings' indexes ``offered``, as far as none displaces one of the project.

    Where both have an index of their own, either one may have a namesake of the other's package.
    """
    searched = list_searched_indexes(options, uses_uv=True) if offered and "--no-index" not in options else []
    if not searched:
        return options
    *added, default = searched
    public = find_public_addresses(uses_uv=True)
    usable = {}
    for option in offered:
        name, _, index = option.partition("=")
        address = normalize_address(re.sub(r"^[^:]*=", "", index))
        if address not in public and (name == "--index" or default in public):
            usable[address] = f"--index={index}"
    is_extension = len(usable) > len(added) and list(usable)[: len(added)] == added
    if not is_extension:
        return options
    *earlier, last = usable.values()
    has_chosen_default = any(option.startswith(("--default-index", "--index-url", "-i")) for option in options)
    # A sibling that has turned the public index off must not get from there what its own index lacks.
    if last.replace("--index", "--default-index", 1) in offered and not has_chosen_default:
        last = last.replace("--index", "--default-index", 1)
    return [*options, *earlier, last]


def check_indexes(
    origins: Sequence[Origin], options: list[str], *, uses_uv: bool
) -> tuple[list[str], list[dict[str, str]]]:
    """Return the options for the installer, and the indexes that it would not search first, in their own order."""
    sources = [[source for source in origin.sources if source["packages"] == ALL_PACKAGES] for origin in origins]
    if not any(sources) or "--no-index" in options:
        return options, []
    public = find_public_addresses(uses_uv=uses_uv)
    searched = list_searched_indexes(options, uses_uv=uses_uv)
    lost = []
    for named in sources:
        own = list(dict.fromkeys(source["address"] for source in named if source["address"] not in public))
        # uv stops at the first index that has a name. pip takes the highest version that any of them has.
        first = searched if uses_uv or len(searched) == 1 else []
        known = [address for address in own if address]
        safe = [address for count, address in enumerate(known, 1) if first[:count] == known[:count]]
        lost += [source for source in named if source["address"] in own and source["address"] not in safe]
        if uses_uv and safe:
            others = (option for option in options if not option.startswith("--index-strategy"))
            options = [*others, "--index-strategy=first-index"]
    return options, lost


def find_public_addresses(*, uses_uv: bool) -> set[str]:
    """Return the addresses of the installer's index without any settings. Another one is chosen in its place."""
    variables = {name: text for name, text in os.environ.items() if not name.startswith(("UV_", "PIP_"))}  # noqa: TID251
    if uses_uv:
        text = ask_installer([*UV_INDEXES, "--no-config", "--no-cache"], variables)
    else:
        text = ask_installer([*PIP, "install", "--help"], {**variables, "PIP_CONFIG_FILE": os.devnull})
    address = re.search(r"--index-url\s[^:]*?https://([^\s)]+)", text)
    if address is None:
        return set()
    current = address[1].rstrip("/")
    # Older files have it below the domain of Python, or without TLS.
    locations = (current, current.replace(".", ".python.", 1))
    return {f"{scheme}://{location}" for scheme in ("https", "http") for location in locations}


def list_searched_indexes(options: list[str], *, uses_uv: bool) -> list[str]:
    """Return the installer's indexes in its order, after all its settings. The list is empty if it does not tell."""
    if uses_uv:
        text = ask_installer([*UV_INDEXES, *options])
        addresses = re.findall(r"(?m)^--extra-index-url (\S+)", text) + re.findall(r"(?m)^--index-url (\S+)", text)
    else:
        command = [word for word in PIP if word != "--quiet"]
        text = ask_installer([*command, "install", "--dry-run", "--requirement", os.devnull, *options])
        addresses = " ".join(re.findall(r"(?m)^Looking in indexes: (.*)", text)).replace(", ", " ").split()
    return list(dict.fromkeys(map(normalize_address, addresses)))


def normalize_address(address: str) -> str:
    return re.sub(r"(?<=://)[^/]*@", "", address).rstrip("/")


def ask_installer(command: list[str], environment: dict[str, str] | None = None) -> str:
    """Return the output of ``command``, which installs nothing."""
    return subprocess.run(  # noqa: S603 the program is uv or pip
        command, env=environment, input="", capture_output=True, encoding="utf-8", errors="replace", check=False
    ).stdout


def leave_wheel(origin: Origin, install_commands: list[list[str]], scratch: Path, *, uses_uv: bool) -> None:
    file = build_wheel(origin, gather_index_options(install_commands), scratch, uses_uv=uses_uv)
    Path(origin.build_folder).mkdir(parents=True)
    shutil.copy(file, origin.build_folder)


def gather_index_options(commands: list[list[str]]) -> list[str]:
    """Return the options with which ``commands`` choose indexes. Of one that uv takes only once, the last counts."""
    options = {}
    for command in commands:
        for option in list_index_options(command, Path()):
            name = option.partition("=")[0]
            options[name if name in SINGLE_INDEX_OPTIONS else option] = option
    return list(options.values())


def list_index_options(words: list[str], folder: Path) -> list[str]:
    """Return the options among ``words`` that choose indexes, with those of the files of requirements that they name.

    ``words`` are a command, or a line of such a file in ``folder``.
    """
    options = []
    for position, word in enumerate(words):
        option = re.fullmatch(r"(--[\w-]+|-\w)=?(.*)", word)
        if option is None:
            continue
        name = SHORT_OPTIONS.get(option[1], option[1])
        value = option[2] or "".join(words[position + 1 : position + 2])
        if name == "--no-index":
            options.append(name)
        elif name == "--find-links" and os.path.exists(folder / value):  # noqa: PTH110 it may be no path
            options.append(f"{name}={folder / value}")
        elif name in INDEX_OPTIONS:
            options.append(f"{name}={value}")
        elif name in FILE_OPTIONS and os.path.isfile(folder / value):  # noqa: PTH113 it may be no path
            options += read_index_options(folder / value)
    return options


def read_index_options(file: Path) -> list[str]:
    """Return the options that choose indexes in a file of requirements."""
    content = file.read_bytes()
    # Windows PowerShell writes UTF-16.
    encoding = "utf-16" if content.startswith((b"\xff\xfe", b"\xfe\xff")) else "utf-8-sig"
    text = re.sub(r"(?m)(^|\s)#.*", "", content.decode(encoding, "replace"))
    options = []
    for line in re.sub(r"\\\r?\n", "", text).splitlines():
        if line.lstrip().startswith("-") and not line.lstrip().startswith(("-e", "--editable")):
            # The variables are expanded, and the backslashes of a path stay.
            expanded = re.sub(r"\$\{\w+\}", lambda variable: os.path.expandvars(variable[0]), line)
            words = shlex.split(expanded.replace("\\", "\\\\"))
            options += list_index_options(words, file.parent)
    return options


def find_ready_wheel(origin: Origin) -> Path | None:
    """Return the ready-made wheel, unless it was compiled for another Python than the work has chosen."""
    own_tag = f"cp{sys.version_info.major}{sys.version_info.minor}"
    for file in Path(origin.build_folder).resolve().glob("*.whl"):
        python_tag, abi_tag, _ = file.stem.split("-")[-3:]
        if python_tag == own_tag or abi_tag == "abi3" or not python_tag.startswith("cp"):
            return file
    return None


def copy_package(origin: Origin, scratch: Path) -> Path:
    """Return the package's folder in a copy of its repository, since a build leaves files where it builds."""
    copy = scratch / "sources" / Path(origin.folder).name
    if not copy.exists():
        shutil.copytree(origin.folder, copy, symlinks=True, ignore=list_local_folders)
    return copy / origin.subfolder


def check_build_sources(origin: Origin, options: list[str], *, uses_uv: bool) -> list[str]:
    """Return the options for the build of ``origin``. Raises LinkError if it could install a namesake."""
    needed = origin.new_build_requirements
    if not needed:
        return options
    options, lost = check_indexes([origin], add_indexes(origin.index_options, options), uses_uv=uses_uv)
    lost += [source for source in origin.sources if source["packages"] in needed]
    if lost:
        raise LinkError(explain_refusal(f"they need {', '.join(needed)} for their build", lost))
    return options


def build_wheel(origin: Origin, options: list[str], scratch: Path, *, uses_uv: bool) -> Path:
    options = check_build_sources(origin, options, uses_uv=uses_uv)
    source = copy_package(origin, scratch)
    output = Path(tempfile.mkdtemp(dir=scratch))
    if uses_uv:
        command = ["uv", "build", "--wheel", "--python", sys.executable, "--out-dir"]
    else:
        command = [*PIP, "wheel", "--no-deps", "--wheel-dir"]
    variables = dict.fromkeys(VERSION_VARIABLES, origin.version)
    run(f"{source.name} cannot be built", [*command, str(output), *options, str(source)], variables)
    return next(output.glob("*.whl"))


def read_wheel(sibling: Sibling, file: Path) -> Wheel:
    with zipfile.ZipFile(file) as archive:
        paths = (path for path in archive.namelist() if path.count("/") == 1)
        path = next(path for path in paths if path.endswith(".dist-info/METADATA"))
        headers = message_from_bytes(archive.read(path))
    return Wheel(
        sibling=sibling,
        file=file,
        name=read_name(headers["Name"]),
        requirements=headers.get_all("Requires-Dist", []),
        provided_extras=[read_name(extra) for extra in headers.get_all("Provides-Extra", [])],
    )


def list_local_folders(folder: str, names: list[str]) -> list[str]:
    """Return the history and the environments among ``names``, if ``folder`` is a person's clone."""
    if ".git" not in names:
        return []
    return [".git", *(name for name in names if Path(folder, name, "pyvenv.cfg").exists())]


def read_name(requirement: str) -> str:
    return re.sub(r"[-_.]+", "-", re.split(r"[^\w.-]", requirement)[0]).lower()


def has_address(requirement: str) -> bool:
    return "@" in requirement.partition(";")[0]


def choose_requirements(wheel: Wheel, extras: set[str]) -> list[str]:
    """Return what ``wheel`` requires with ``extras``, in a form that an installer takes without the wheel."""

    def decide_extra(marker: re.Match[str]) -> str:
        return "python_version > '0'" if read_name(marker[1]) in extras else "python_version < '0'"

    return [re.sub(r"""extra\s*==\s*["']([^"']*)["']""", decide_extra, line) for line in wheel.requirements]


def list_active_requirements(wheel: Wheel, extras: set[str]) -> list[str]:
    """Return the requirements of ``wheel``, without those of other extras than ``extras``."""
    return [line for line in choose_requirements(wheel, extras) if "python_version < '0'" not in line]


def find_extras(wheels: list[Wheel]) -> dict[str, set[str]]:
    """Return the extras of each sibling that the project, another sibling, or one of its own extras asks for."""
    extras = {wheel.name: set(wheel.sibling.extras) for wheel in wheels}
    while True:
        asked = {
            (read_name(requirement), read_name(extra))
            for wheel in wheels
            for requirement in list_active_requirements(wheel, extras[wheel.name])
            if read_name(requirement) in extras
            for listed in re.findall(r"^[\w. -]+\[(.*?)\]", requirement)
            for extra in listed.replace(",", " ").split()
        }
        if all(extra in extras[name] for name, extra in asked):
            return extras
        for name, extra in asked:
            extras[name].add(extra)


def find_installed_packages() -> dict[str, metadata.Distribution]:
    """Return the environment's packages by their names. Of two with one name, Python imports the first."""
    packages = reversed(list(metadata.distributions()))
    return {read_name(package.metadata["Name"]): package for package in packages if package.metadata["Name"]}


def constrain_packages(spec: LinkSpec, wheels: list[Wheel], extras: dict[str, set[str]]) -> dict[str, str]:
    """Return by name the constraints that keep a registry's package from replacing one with another source."""
    installed = find_installed_packages()
    held = set(spec.held)
    sourced = set(spec.sourced)
    for wheel in wheels:
        required = list_active_requirements(wheel, extras[wheel.name])
        sourced |= {read_name(line) for line in required if has_address(line)}
    # If a sibling gives a package its address, now or in its pinned version, the sibling may also change it.
    free = set(sourced)
    dependents = [*free, *(wheel.name for wheel in wheels)]
    while dependents:
        package = installed.get(dependents.pop())
        requirements = (package.requires or []) if package else []
        addressed = {read_name(line) for line in requirements if has_address(line)}
        dependents += addressed - free
        free |= addressed
    from_address = {name for name, package in installed.items() if package.read_text("direct_url.json")}
    named = {source["packages"] for sibling in spec.siblings for source in sibling.sources} - {ALL_PACKAGES}
    # A name that a sibling requires without an address is never free, whatever its pinned version said.
    plain = {read_name(line) for wheel in wheels for line in list_active_requirements(wheel, extras[wheel.name])}
    held |= named - (free - plain)
    return {
        name: f"{name}=={installed[name].version}" if name in installed else f"{name}<0"
        for name in sorted((held - sourced) | (from_address - free))
        if name not in extras
    }


def resolve(spec: LinkSpec, command: list[str], held: dict[str, str], scratch: Path) -> None:
    """Run an installer's ``command`` with the locked versions, or without them if a sibling needs others."""
    file = scratch / "constraints.txt"
    command = [*command, "--constraint", str(file)]
    constraints = [*held.values(), *spec.source_constraints]
    problem = "their dependencies cannot be installed"
    if held:
        problem += (
            ". These packages have a source of their own, so ecos takes none of them from a registry: "
            f"{', '.join(held)}. If a library needs one of them, or another version of it, "
            "let the project itself require that"
        )
    # Nothing is installed into the environment, so it may be a Python that the system manages.
    variables = {"PIP_BREAK_SYSTEM_PACKAGES": "1", "UV_BREAK_SYSTEM_PACKAGES": "1"}
    try:
        file.write_text("\n".join((*spec.locked, *constraints)), "utf-8")
        run(problem, command, variables)
    except LinkError:
        file.write_text("\n".join(constraints), "utf-8")
        try:
            run(problem, [*command, *(["--refresh"] if spec.uses_uv else [])], variables)
        except LinkError as error:
            raise LinkError(f"{error}{name_held_sources(spec, held, str(error).replace(problem, ''))}") from None


def name_held_sources(spec: LinkSpec, held: dict[str, str], output: str) -> str:
    """Return where the siblings name the sources of those packages ``held`` that may have stopped the installer."""
    # pip does not say which constraint it could not meet.
    blamed = {name for name in held if name in output or "ResolutionImpossible" in output}
    places = {
        source["place"] for sibling in spec.siblings for source in sibling.sources if source["packages"] in blamed
    }
    return f" The source is in {', '.join(sorted(places))}. {NAMESAKE_WARNING}" if places else ""


def install_with_uv(spec: LinkSpec, wheels: list[Wheel], options: list[str], scratch: Path) -> None:
    """Let uv resolve and install in one step, so that nothing stands between a requirement and its package."""
    extras = find_extras(wheels)
    # As overrides, the siblings count wherever they are required, in whichever version and from whichever address.
    siblings = scratch / "siblings.txt"
    lines = (f"{wheel.name}[{','.join(sorted(extras[wheel.name]))}] @ {wheel.file.as_uri()}" for wheel in wheels)
    siblings.write_text("\n".join(lines), "utf-8")
    command = [
        *("uv", "pip", "install", "--python", sys.executable, "--target", str(PACKAGES_FOLDER)),
        *("--requirement", str(siblings), "--override", str(siblings), *options, *spec.source_options),
    ]
    for wheel in wheels:
        if wheel.sibling.has_new_sources:
            command += ["--requirement", str(copy_package(wheel.sibling, scratch) / "pyproject.toml")]
            command += [f"--extra={extra}" for extra in wheel.provided_extras if extra in extras[wheel.name]]
    for name, package in find_installed_packages().items():
        if name not in extras:
            write_placeholder(name, package)
    try:
        resolve(spec, command, constrain_packages(spec, wheels, extras), scratch)
    finally:
        for marker in list(PACKAGES_FOLDER.glob(f"*.dist-info/{PLACEHOLDER_FILE}")):
            shutil.rmtree(marker.parent)


def write_placeholder(name: str, package: metadata.Distribution) -> None:
    """Let uv see a package of the environment in the folder of packages, where alone it looks for what is installed."""
    folder = PACKAGES_FOLDER / f"{name.replace('-', '_')}-{package.version}.dist-info"
    headers = [f"Name: {name}", f"Version: {package.version}"]
    headers += [f"Requires-Dist: {requirement}" for requirement in package.requires or []]
    headers += [f"Provides-Extra: {extra}" for extra in package.metadata.get_all("Provides-Extra", [])]
    files = {"METADATA": "\n".join(["Metadata-Version: 2.1", *headers, ""]), PLACEHOLDER_FILE: ""}
    for file in ("WHEEL", "direct_url.json"):
        if text := package.read_text(file):
            files[file] = text
    files["RECORD"] = "".join(f"{folder.name}/{file},,\n" for file in (*files, "RECORD"))
    folder.mkdir(parents=True)
    for file, text in files.items():
        (folder / file).write_text(text, "utf-8")


def install_with_pip(spec: LinkSpec, wheels: list[Wheel], options: list[str], scratch: Path) -> None:
    """Let pip report what the environment lacks, and install that. With ``--target`` alone, it would install all."""
    extras = find_extras(wheels)
    requirements = [line for wheel in wheels for line in choose_requirements(wheel, extras[wheel.name])]
    requirements = [line for line in requirements if read_name(line) not in extras]
    if "--no-index" in options:
        # pip would build each package from an address again, and find no build tools.
        installed = find_installed_packages()
        pinned = (installed[wheel.name] for wheel in wheels if wheel.name in installed)
        kept = {line for package in pinned for line in package.requires or [] if read_name(line) in installed}
        requirements = [line for line in requirements if not (has_address(line) and line in kept)]
    missing = []
    if requirements:
        report = scratch / "report.json"
        command = [*PIP, "install", "--dry-run", "--report", str(report), *options, *requirements]
        resolve(spec, command, constrain_packages(spec, wheels, extras), scratch)
        missing = [line for line in read_pip_report(report) if read_name(line) not in extras]
    install = [*PIP, "install", "--no-user", "--no-compile", "--no-deps", "--target", str(PACKAGES_FOLDER), *options]
    run("they cannot be installed", [*install, "--", *(str(wheel.file) for wheel in wheels), *missing])


def read_pip_report(report: Path) -> list[str]:
    """Return an exact requirement for each package of pip's report, with its address unless an index has it."""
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
        is_direct = item["is_direct"] or "archive_info" not in download
        requirements.append(f"{name} @ {address}" if is_direct else f"{name}=={version}")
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


def run(problem: str, command: list[str], variables: dict[str, str] | None = None) -> None:
    """Run ``command``. Raises LinkError with its output and ``problem``. Its words may have a password."""
    result = subprocess.run(  # noqa: S603 the program is uv or pip
        command,
        env={**os.environ, "UV_NO_SOURCES": "false", **(variables or {})},  # noqa: TID251 this is a program of its own
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
        check=False,
    )
    if result.returncode:
        raise LinkError(f"{result.stdout}\nThe libraries cannot be linked, since {problem}.")


def main() -> None:
    fields = json.loads((FOLDER / "plan.json").read_text("utf-8"))
    with tempfile.TemporaryDirectory() as scratch:
        try:
            if sys.argv[1:2] == ["build"]:
                leave_wheel(Origin(**fields.pop("origin")), scratch=Path(scratch), **fields)
            else:
                fields["siblings"] = [Sibling(**sibling) for sibling in fields["siblings"]]
                link_siblings(LinkSpec(**fields), Path(scratch))
        except LinkError as error:
            sys.exit(str(error))


if __name__ == "__main__":
    main()
