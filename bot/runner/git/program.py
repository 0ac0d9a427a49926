"""Runs git: without a shell, prompts or hooks, and under a lock that lasts as long as git does."""

import asyncio
import os
import re
import subprocess
from asyncio.subprocess import PIPE
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager, closing, suppress
from dataclasses import dataclass, replace
from functools import lru_cache
from pathlib import Path
from typing import Self

from bot.errors import Misconfigured, Outage
from bot.system.child_process import ChildProcess
from bot.system.locks import FileLock
from bot.system.places import find_program

OLDEST = (2, 32)
"""An older git ignores the variables that turn off hooks and the user's settings."""
TIMEOUT = 1800
"""Seconds for one command, which may be a large clone. A transfer that stalls ends after a minute."""
NOTHING = "/dev/null"
"""Git knows this name on Windows too."""
_KEPT = (
    "GIT_SSL_",
    "GIT_SSH",
    "GIT_PROXY_",
    "GIT_EXEC_PATH",
    "GIT_CONFIG_GLOBAL",
    "GIT_CONFIG_SYSTEM",
    "GIT_CONFIG_NOSYSTEM",
)
"""Git's other variables name another repository, or trace the token."""
_SETTINGS = {
    "core.hooksPath": NOTHING,
    "core.fsmonitor": "false",
    "core.longpaths": "true",
    "maintenance.auto": "false",
    "submodule.recurse": "false",
}
_REMEDIES = {
    "certificate": (
        "git has its own list of authorities: on Windows run `git config --global http.sslBackend schannel`, "
        "or name the authority's PEM file in SSL_CERT_FILE"
    ),
    "(?:response|code) 407": "the proxy wants a password: put USER:PASSWORD@ before its host in HTTPS_PROXY",
    "(?i:proxy|SOCKS)": "check the proxy in HTTPS_PROXY, ALL_PROXY or git's http.proxy",
}


def check_git(oldest: tuple[int, int] = OLDEST) -> None:
    """Raises Misconfigured if git is missing or too old."""
    found = None
    if program := find_program("git"):
        with suppress(OSError):
            said = subprocess.run([program, "version"], capture_output=True, check=False)  # noqa: S603
            found = re.search(rb"(\d+)\.(\d+)", said.stdout)
    if found is None or (int(found[1]), int(found[2])) < oldest:
        raise Misconfigured(
            "This needs git {}.{} or newer on the PATH: install it.".format(*oldest)
        )


@lru_cache(maxsize=1)
def _git_on(path: str | None) -> str:
    """``path`` is only the key of the cache."""
    if (program := find_program("git")) is None:
        raise Outage("git is not on the PATH: install it")
    return program


class GitFailed(Outage):
    """``output`` and ``errors`` are all that git printed before it failed."""

    def __init__(self, message: str, output: str = "", errors: str = "") -> None:
        super().__init__(message)
        self.output = output
        self.errors = errors


@dataclass(frozen=True, slots=True, repr=False)
class Git:
    """``settings`` go through the environment, since other users can read a command line."""

    environment: Mapping[str, str]
    settings: Mapping[str, str]
    folder: Path | None = None
    locks: tuple[int, ...] = ()

    @classmethod
    def of_user(cls, environment: Mapping[str, str]) -> Self:
        kept = {k: v for k, v in environment.items() if k[:4] != "GIT_" or k.startswith(_KEPT)}
        quiet = {"GIT_TERMINAL_PROMPT": "0", "GIT_ASKPASS": "", "LC_ALL": "C"}
        if authorities := environment.get("SSL_CERT_FILE", "").strip().strip('"'):
            kept.setdefault("GIT_SSL_CAINFO", authorities)
        return cls(kept | quiet, _SETTINGS)

    def at(self, folder: Path, **variables: str) -> Self:
        return replace(self, folder=folder, environment={**self.environment, **variables})

    def with_settings(self, settings: Mapping[str, str]) -> Self:
        return replace(self, settings={**self.settings, **settings})

    @asynccontextmanager
    async def locked(self, path: Path) -> AsyncIterator[Self]:
        """Git inherits the lock. So whoever gets it knows that the lock files of git itself are stale."""
        while True:
            try:
                lock = FileLock(path)
                break
            except BlockingIOError:
                await asyncio.sleep(0.01)
        with closing(lock):
            yield replace(self, locks=lock.inherited)

    async def __call__(self, *arguments: str, given: str = "", ok: tuple[int, ...] = (0,)) -> str:
        """Its output. ``given`` is its input, and ``ok`` the exit codes that are no failure. Raises Outage."""
        program = _git_on(os.environ.get("PATH"))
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
            async with asyncio.timeout(TIMEOUT):
                child.write(given.encode(errors="surrogateescape"))
                child.stdin.close()
                printed, errors = await asyncio.gather(child.stdout.read(), child.stderr.read())
                code = await child.wait()
        except TimeoutError:
            raise GitFailed(f"git {arguments[0]} did not end within {TIMEOUT} s") from None
        finally:
            await child.stop()
        output = printed.decode(errors="surrogateescape")
        if code not in ok:
            reason = errors.decode(errors="replace")
            message = shown(reason) or f"exit code {code}"
            raise GitFailed(message + _find_remedy(reason), output, reason)
        return output


def _find_remedy(errors: str) -> str:
    """Return what to add to git's ``errors`` if they are about a certificate or a proxy, and else nothing."""
    for words, remedy in _REMEDIES.items():
        if re.search(f"unable to access .*(?:{words})", errors):
            return f" ({remedy})"
    return ""


def names(output: str) -> tuple[str, ...]:
    """Of output that ``-z`` has separated, each once."""
    return tuple(dict.fromkeys(name for name in output.split("\0") if name))


def shown(text: str) -> str:
    """The end of what git or a server said, as one line without hints or terminal escapes."""
    lines = (line for line in text.splitlines() if not line.startswith("hint:"))
    words = " ".join(" ".join(lines).split())
    return "".join(letter if letter.isprintable() else "?" for letter in words[-500:])
