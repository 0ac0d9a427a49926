"""Runs git without a shell, prompts or hooks, and under a lock that is held for as long as git runs."""

import asyncio
import os
import re
import subprocess
from asyncio.subprocess import PIPE
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager, closing, suppress
from copy import replace
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import Self

from bot.basics.errors import Misconfigured, Outage
from bot.config.variables import NOTIFY_VARIABLE
from bot.system.child_process import ChildProcess
from bot.system.locks import wait_for_lock
from bot.system.places import find_program

MIN_GIT_VERSION = (2, 32)
"""The oldest supported git. An older one ignores the variables that turn off hooks and the user's settings."""
GIT_TIMEOUT_SECONDS = 1800
"""The time limit for one git command, which may be a large clone. A transfer that stalls ends after a minute."""
NULL_DEVICE = "/dev/null"
"""The path of the null device. Git understands this name on Windows too."""
_INHERITED_VARIABLE_PREFIXES = (
    "GIT_SSL_",
    "GIT_SSH",
    "GIT_PROXY_",
    "GIT_EXEC_PATH",
    "GIT_CONFIG_GLOBAL",
    "GIT_CONFIG_SYSTEM",
    "GIT_CONFIG_NOSYSTEM",
)
"""The prefixes of the ``GIT_`` environment variables that are passed on to git.

Git's other variables could name another repository, or trace the token.
"""
_DEFAULT_SETTINGS = {
    "core.hooksPath": NULL_DEVICE,
    "core.fsmonitor": "false",
    "core.longpaths": "true",
    "maintenance.auto": "false",
    "submodule.recurse": "false",
}
_REMEDIES_BY_ERROR_PATTERN = {
    "certificate": (
        "git has its own list of authorities: on Windows run `git config --global http.sslBackend schannel`, "
        "or name the authority's PEM file in SSL_CERT_FILE"
    ),
    "(?:response|code) 407": "the proxy wants a password: put USER:PASSWORD@ before its host in HTTPS_PROXY",
    "(?i:proxy|SOCKS)": "check the proxy in HTTPS_PROXY, ALL_PROXY or git's http.proxy",
}


def check_git_version(min_version: tuple[int, int] = MIN_GIT_VERSION) -> None:
    """Raise Misconfigured if git is missing or older than ``min_version``."""
    version_match = None
    if program := find_program("git"):
        with suppress(OSError):
            result = subprocess.run([program, "version"], capture_output=True, check=False)  # noqa: S603
            version_match = re.search(rb"(\d+)\.(\d+)", result.stdout)
    if version_match is None or (int(version_match[1]), int(version_match[2])) < min_version:
        raise Misconfigured("This needs git {}.{} or newer on the PATH: install it.".format(*min_version))


@lru_cache(maxsize=1)
def find_git_program(path: str | None) -> str:
    """Return the path of git, or raise Outage. ``path`` is the value of PATH, and only serves as the cache key."""
    if (program := find_program("git")) is None:
        raise Outage("git is not on the PATH: install it")
    return program


class GitFailed(Outage):
    """A git command failed."""

    def __init__(self, message: str, output: str = "", errors: str = "") -> None:
        super().__init__(message)
        self.output = output
        """Everything that git printed on standard output before it failed."""
        self.errors = errors
        """Everything that git printed on standard error before it failed."""


@dataclass(frozen=True, slots=True, repr=False)
class Git:
    """An immutable way to run git, with its environment, settings, folder and locks. Call it to run a command."""

    environment: Mapping[str, str]
    settings: Mapping[str, str]
    """Git's configuration values. They are passed in the environment, since other users can read a command line."""
    folder: Path | None = None
    locks: tuple[int, ...] = ()
    """The descriptors of the lock files that git inherits."""

    @classmethod
    def from_user_environment(cls, environment: Mapping[str, str]) -> Self:
        """Create a ``Git`` from the user's environment, with prompts turned off and unsafe ``GIT_`` variables
        removed.
        """
        inherited = {
            name: value
            for name, value in environment.items()
            if name[:4] != "GIT_" or name.startswith(_INHERITED_VARIABLE_PREFIXES)
        }
        inherited.pop(NOTIFY_VARIABLE, None)  # Git starts filters and helpers.
        noninteractive = {"GIT_TERMINAL_PROMPT": "0", "GIT_ASKPASS": "", "LC_ALL": "C"}
        if certificate_file := environment.get("SSL_CERT_FILE", "").strip().strip('"'):
            inherited.setdefault("GIT_SSL_CAINFO", certificate_file)
        return cls(inherited | noninteractive, _DEFAULT_SETTINGS)

    def in_folder(self, folder: Path, **variables: str) -> Git:
        """Return a copy that runs in ``folder``, with ``variables`` added to its environment."""
        return replace(self, folder=folder, environment={**self.environment, **variables})

    def with_settings(self, settings: Mapping[str, str]) -> Git:
        return replace(self, settings={**self.settings, **settings})

    @asynccontextmanager
    async def take_lock(self, path: Path) -> AsyncIterator[Git]:
        """Wait for the file lock at ``path``, and yield a ``Git`` whose processes inherit that lock.

        Since git inherits the lock, whoever acquires it knows that any lock files of git itself are stale.
        """
        with closing(await wait_for_lock(path)) as lock:
            yield replace(self, locks=lock.inheritable_descriptors)

    async def __call__(self, *arguments: str, stdin: str = "", ok: tuple[int, ...] = (0,)) -> str:
        """Run git with ``arguments``, and return its standard output.

        ``stdin`` is its input, and ``ok`` lists the exit codes that are no failure. Raises Outage.
        """
        program = find_git_program(os.environ.get("PATH"))
        environment = {**self.environment, "GIT_CONFIG_COUNT": str(len(self.settings))}
        for number, (key, value) in enumerate(self.settings.items()):
            environment |= {f"GIT_CONFIG_KEY_{number}": key, f"GIT_CONFIG_VALUE_{number}": value}
        child = ChildProcess(
            command=(program, *arguments),
            environment=environment,
            folder=self.folder,
            output=PIPE,
            errors=PIPE,
            descriptors=self.locks,
        )
        await child.start()
        try:
            async with asyncio.timeout(GIT_TIMEOUT_SECONDS):
                child.write(stdin.encode(errors="surrogateescape"))
                child.stdin.close()
                raw_output, errors = await asyncio.gather(child.stdout.read(), child.stderr.read())
                exit_code = await child.wait()
        except TimeoutError:
            raise GitFailed(f"git {arguments[0]} did not end within {GIT_TIMEOUT_SECONDS} s") from None
        finally:
            await child.stop()
        output = raw_output.decode(errors="surrogateescape")
        if exit_code not in ok:
            reason = errors.decode(errors="replace")
            message = sanitize_message(reason) or f"exit code {exit_code}"
            raise GitFailed(message + _find_remedy(reason), output, reason)
        return output


def format_settings(settings: Mapping[str, str]) -> str:
    """Format ``settings`` as the text of a git configuration file."""
    lines = []
    for name, value in settings.items():
        section, _, rest = name.partition(".")
        subsection, _, key = rest.rpartition(".")
        header = f'{section} "{subsection}"' if subsection else section
        quoted = value.replace("\\", "\\\\").replace('"', '\\"').replace("\n", " ")
        lines.append(f'[{header}]\n\t{key} = "{quoted}"\n')
    return "".join(lines)


def _find_remedy(errors: str) -> str:
    """Return advice to append to git's ``errors`` if they are about a certificate or a proxy, else an empty text."""
    for pattern, remedy in _REMEDIES_BY_ERROR_PATTERN.items():
        if re.search(f"unable to access .*(?:{pattern})", errors):
            return f" ({remedy})"
    return ""


def split_nul_separated(output: str) -> tuple[str, ...]:
    """Split the output of a git command with ``-z`` into its entries, without duplicates."""
    return tuple(dict.fromkeys(name for name in output.split("\0") if name))


def sanitize_message(text: str) -> str:
    """Return the end of a message from git or a server as one line, without hints or terminal escapes."""
    lines = (line for line in text.splitlines() if not line.startswith("hint:"))
    single_line = " ".join(" ".join(lines).split())
    return "".join(character if character.isprintable() else "?" for character in single_line[-500:])
