"""Finds the options of the set-up's install commands that a link or a move must have too."""

from collections.abc import Iterable
from fnmatch import fnmatchcase

from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import Toolchain

IGNORE_SCRIPTS = "--ignore-scripts"
_NPM_PERMISSIONS = ("--allow-git", "--allow-remote", "--allow-file", "--allow-directory")
_RESOLVING_OPTIONS = {
    "npm": (
        *("--registry", "--@*:registry", "--replace-registry-host", "--userconfig", "--globalconfig", "--cache"),
        *("--proxy", "--https-proxy", "--noproxy", "--cafile", "--*strict-ssl"),
        *_NPM_PERMISSIONS,
        *("--before", "--min-release-age"),
        *("--force", "--legacy-peer-deps", "--no-strict-peer-deps", "--no-engine-strict"),
        *("--install-links", "--install-strategy"),
    ),
    "pnpm": (
        *("--registry", "--@*:registry", "--store-dir", "--config.*"),
        *("--no-strict-peer-dependencies", "--ignore-workspace"),
        *("--trust-policy", "--trust-policy-exclude", "--trust-policy-ignore-after"),
    ),
}
"""The patterns of the options that decide where packages come from, and which versions fit together."""
_INSTALLING_OPTIONS = {
    "npm": (
        *(IGNORE_SCRIPTS, "--dangerously-allow-all-scripts", "--*strict-allow-scripts"),
        *("--omit", "--include", "--production", "--no-optional"),
    ),
    "pnpm": (IGNORE_SCRIPTS, "--prod", "--no-optional", "--node-linker"),
}
"""The options that decide only what happens in ``node_modules``."""
_OPTIONS_WITH_VALUE = (
    *("--*registry", "--replace-registry-host", "--userconfig", "--globalconfig", "--cache", "--store-dir"),
    *("--*proxy", "--cafile", *_NPM_PERMISSIONS, "--before", "--min-release-age", "--trust-policy*"),
    *("--install-strategy", "--node-linker", "--omit", "--include"),
)


def list_move_options(toolchain: Toolchain, setup: Iterable[Command]) -> list[str]:
    return _list_options(toolchain, setup, _RESOLVING_OPTIONS[toolchain.name])


def list_link_options(toolchain: Toolchain, setup: Iterable[Command]) -> list[str]:
    patterns = _RESOLVING_OPTIONS[toolchain.name] + _INSTALLING_OPTIONS[toolchain.name]
    return _list_options(toolchain, setup, patterns)


def _list_options(toolchain: Toolchain, setup: Iterable[Command], patterns: Command) -> list[str]:
    """Return the options of the install commands that match ``patterns``, each as one word."""
    options = []
    for command in filter(toolchain.is_install_command, setup):
        for word, following in zip(command, (*command[1:], ""), strict=True):
            name, separator, _ = word.partition("=")
            if not _matches_any(name, patterns):
                continue
            has_value = following in ("true", "false") or _matches_any(name, _OPTIONS_WITH_VALUE)
            option = f"{word}={following}" if has_value and not separator else word
            options.append(IGNORE_SCRIPTS if option == f"{IGNORE_SCRIPTS}=true" else option)
    return options


def _matches_any(name: str, patterns: Iterable[str]) -> bool:
    return any(fnmatchcase(name, pattern) for pattern in patterns)
