"""Finds the files in the home folder in which the user names a package source, and which bubblewrap would hide."""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from bot.config.lenient_text import decode_for_search
from bot.runner.agents.fence.layouts import CREDENTIAL_PATTERN
from bot.runner.agents.fence.mounts import FenceRequest
from bot.system.small_files import read_small_file

_SOURCE_PATTERN = re.compile(
    r"^[^#;\n]*?([\w@:.-]*(?:index[-_]url|find[-_]links|registry|RegistryServer|GOPROXY|GOPRIVATE|replace-with"
    r"|\burl|\bindex|channels|channel_alias|:sources|packageSources|BUNDLE_MIRROR__\S+))\"?[ \t]*[=: >]\s*([^\s=:].*)",
    re.MULTILINE,
)
"""Matches a setting that names a source, and its value. One that only signs in at a registry does not count."""
_HOST_PATTERN = re.compile(r"://(?:[^\s/]*@)?([\w.:-]+)")
_FURTHER_CREDENTIAL_PATTERN = re.compile(
    r'<[\w.-]*(?:passphrase|secret|keys?|login|headers)>|(?:oauth|bearer)"|\bBUNDLE_(?!MIRROR__|BUILD__|GEM__)\w+__',
    re.IGNORECASE,
)
"""Matches a credential of Maven, NuGet or Composer, and one of Bundler, which is named after its host."""


@dataclass(frozen=True, slots=True)
class Installer:
    """The programs that read certain files of settings."""

    programs: tuple[str, ...]
    paths: tuple[str, ...]
    """The files, from the home folder."""
    prefixes: tuple[str, ...] = ()
    """How the names of its variables begin, in upper case."""
    usual_variable: str = ""
    """The variable with which most people can do without the files."""
    file_variable: str = ""
    """The variable that names a file which it reads instead."""

    def is_started_by(self, words: Iterable[str]) -> bool:
        return bool(re.search(rf"(?<![\w.-])(?:{'|'.join(self.programs)})(?!\S)", " ".join(words)))


_NPM_PREFIXES = ("NPM_CONFIG_", "PNPM_CONFIG_")
_INSTALLERS = (
    Installer(
        programs=("(?<!uv )pip3?", "tox", "nox"),
        paths=(".config/pip/pip.conf", ".pip/pip.conf"),
        prefixes=("PIP_",),
        usual_variable="PIP_INDEX_URL",
        file_variable="PIP_CONFIG_FILE",
    ),
    Installer(("uvx?",), (".config/uv/uv.toml",), ("UV_",), "UV_DEFAULT_INDEX", file_variable="UV_CONFIG_FILE"),
    Installer(("pdm",), (".config/pdm/config.toml",), ("PDM_",), "PDM_PYPI_URL", file_variable="PDM_CONFIG_FILE"),
    Installer(("poetry",), (".config/pypoetry/config.toml",), ("POETRY_",)),
    Installer(("conda", "(?:micro)?mamba"), (".condarc", ".mambarc"), ("CONDA_", "MAMBA_"), "CONDA_CHANNELS"),
    Installer(
        programs=("p?npm", "npx", "yarn", "bun"),
        paths=(".npmrc",),
        prefixes=_NPM_PREFIXES,
        usual_variable="NPM_CONFIG_USERCONFIG",
        file_variable="NPM_CONFIG_USERCONFIG",
    ),
    Installer(("pnpm",), (".config/pnpm/rc", ".config/pnpm/config.yaml"), _NPM_PREFIXES, "NPM_CONFIG_REGISTRY"),
    Installer(("yarn",), (".yarnrc", ".yarnrc.yml"), ("YARN_",), "YARN_NPM_REGISTRY_SERVER"),
    Installer(("bun",), (".bunfig.toml",), ("BUN_CONFIG_", *_NPM_PREFIXES), "BUN_CONFIG_REGISTRY"),
    Installer(("go",), (".config/go/env",), ("GO",), "GOPROXY", file_variable="GOENV"),
    Installer(("cargo",), (".cargo/config.toml", ".cargo/config"), ("CARGO_",)),
    Installer(("gem",), (".gemrc",)),
    Installer(("bundler?",), (".bundle/config",), ("BUNDLE_",)),
    Installer(("composer",), (".config/composer/config.json", ".composer/config.json")),
    Installer(("gradlew?",), (".gradle/init.gradle", ".gradle/init.gradle.kts")),
    Installer(("mvnw?",), (".m2/settings.xml",)),
    Installer(("dotnet",), (".nuget/NuGet/NuGet.Config",)),
)


@dataclass(frozen=True, slots=True)
class SourceFile:
    """A file of settings that names a package source."""

    path: str
    installer: Installer
    has_credential: bool
    sources: tuple[tuple[str, str], ...] = field(repr=False)
    """The name and the value of each setting that names one."""

    def is_replaced_by(self, variables: Mapping[str, str]) -> bool:
        """Return whether for each source, one of ``variables`` overrules its setting or names the same server."""
        prefixes = self.installer.prefixes
        own = {name.upper(): value for name, value in variables.items() if name.upper().startswith(prefixes)}
        if self.installer.file_variable in own:
            return True
        settings = {_fold_setting(name.removeprefix(prefix)) for name in own for prefix in ("", *prefixes)}
        hosts = {host for value in own.values() for host in _HOST_PATTERN.findall(value)}
        return all(
            _fold_setting(setting) in settings or not hosts.isdisjoint(_HOST_PATTERN.findall(value))
            for setting, value in self.sources
        )


def _fold_setting(name: str) -> str:
    """Return what is common to a setting's name in a file, such as ``index-url``, and in a variable."""
    return re.sub("[_-]", "", name).upper()


def iter_source_files(request: FenceRequest) -> Iterator[SourceFile]:
    for installer in _INSTALLERS:
        for path in map(request.locate, installer.paths):
            try:
                text = decode_for_search(read_small_file(Path(path)))
            except OSError:  # The installer does without it on the user's terminal too.
                continue
            if sources := tuple(_SOURCE_PATTERN.findall(text)):
                has_credential = bool(CREDENTIAL_PATTERN.search(text) or _FURTHER_CREDENTIAL_PATTERN.search(text))
                yield SourceFile(path, installer, has_credential, sources)
