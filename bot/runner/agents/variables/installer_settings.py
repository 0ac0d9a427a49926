"""Finds the files in the home folder in which the user names a package source, and which bubblewrap would hide."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from bot.runner.agents.fence.layouts import CREDENTIAL_PATTERN
from bot.runner.agents.fence.mounts import FenceRequest
from bot.system.small_files import read_small_file

_SOURCE_PATTERN = re.compile(
    r"^[^#;\n]*(?:index[-_]url|find[-_]links|registry|RegistryServer|GOPROXY|GOPRIVATE|replace-with|\burl|\bindex)"
    r"\"?[ \t]*[=: ][ \t]*[^\s=:]",
    re.MULTILINE,
)
"""Matches a line that names a source. One that only signs in at a registry does not count."""


@dataclass(frozen=True, slots=True)
class Installer:
    """The programs that read certain files of settings."""

    programs: tuple[str, ...]
    paths: tuple[str, ...]
    """The files, from the home folder."""
    variables: tuple[str, ...]
    """The variables with which it needs none of them, in upper case. The first is the usual one."""

    def is_started_by(self, words: Iterable[str]) -> bool:
        return bool(re.search(rf"(?<![\w.-])(?:{'|'.join(self.programs)})(?!\S)", " ".join(words)))


_NPM_VARIABLES = ("NPM_CONFIG_REGISTRY", "NPM_CONFIG_USERCONFIG", "PNPM_CONFIG_REGISTRY")
_INSTALLERS = (
    Installer(
        programs=("(?<!uv )pip3?", "tox", "nox"),
        paths=(".config/pip/pip.conf", ".pip/pip.conf"),
        variables=("PIP_INDEX_URL", "PIP_EXTRA_INDEX_URL", "PIP_CONFIG_FILE"),
    ),
    Installer(("uvx?",), (".config/uv/uv.toml",), ("UV_DEFAULT_INDEX", "UV_INDEX", "UV_INDEX_URL", "UV_CONFIG_FILE")),
    Installer(("p?npm", "npx", "yarn", "bun"), (".npmrc",), ("NPM_CONFIG_USERCONFIG", "NPM_CONFIG_REGISTRY")),
    Installer(("pnpm",), (".config/pnpm/rc", ".config/pnpm/config.yaml"), _NPM_VARIABLES),
    Installer(("yarn",), (".yarnrc", ".yarnrc.yml"), ("YARN_NPM_REGISTRY_SERVER", "YARN_REGISTRY")),
    Installer(("bun",), (".bunfig.toml",), ("BUN_CONFIG_REGISTRY", *_NPM_VARIABLES)),
    Installer(("go",), (".config/go/env",), ("GOPROXY", "GOENV")),
    Installer(("cargo",), (".cargo/config.toml", ".cargo/config"), ("CARGO_REGISTRY_DEFAULT",)),
)


@dataclass(frozen=True, slots=True)
class SourceFile:
    """A file of settings that names a package source."""

    path: str
    installer: Installer
    has_credential: bool


def iter_source_files(request: FenceRequest) -> Iterator[SourceFile]:
    for installer in _INSTALLERS:
        for path in map(request.locate, installer.paths):
            try:
                text = read_small_file(Path(path)).decode(errors="replace")
            except OSError:  # The installer does without it on the user's terminal too.
                continue
            if _SOURCE_PATTERN.search(text):
                yield SourceFile(path, installer, has_credential=bool(CREDENTIAL_PATTERN.search(text)))
