"""Reads the environment into frozen settings; an error names the variable and says how to fix it."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from difflib import get_close_matches
from pathlib import Path
from urllib.parse import urlsplit

from bot.config.crews import read_crew_settings
from bot.config.dashboard import DashboardSettings, read_dashboard
from bot.config.folder import ledger_in
from bot.config.given import SECRET, webhook_secrets
from bot.config.group import GroupFile
from bot.config.host import host_address
from bot.config.messaging import (
    LOOPBACK,
    QUEUES,
    McpSettings,
    host_in,
    local_queues,
    read_mcp,
    redis_url,
)
from bot.config.pbft import PbftFile
from bot.config.policy import read_policy
from bot.config.research import ResearchSettings, read_research
from bot.config.values import Faults, http_address, key_file, whole_number, yes_or_no
from bot.config.variables import GITHUB_API, KEY, KEY_PATH, VARIABLES, data_dir, texts_of
from bot.crews.settings import CrewSettings
from bot.errors import Misconfigured
from bot.github.app_auth import UserAuth
from bot.record.policy import Policy

_USUAL_PORT = {"https": 443, "http": 80}
_ALIKE = 0.8
"""How much of a name has to be right, so that ecos asks whether it is misspelt."""
LARGEST_ID = 2**53 - 1
"""GitHub's numbers are in JSON, in which larger ones are not exact."""


@dataclass(frozen=True, slots=True)
class Settings:
    """Everything that a replica needs to start. ``policy`` and ``crews`` are ``None`` if it has none.

    ``key_variable``: the variable that contained the private key. A replica of a ``pbft`` group has no such key.
    ``poll``: no webhooks come. Then ``app_id`` may be 0, and ecos acts with the token of ``user``.
    """

    app_id: int
    private_key: str = field(repr=False)
    webhook_secrets: tuple[str, ...] = field(repr=False)
    github_api_url: str
    data_dir: Path
    host: str
    port: int
    policy: Policy | None = None
    policy_file: Path | None = None
    crews: CrewSettings | None = None
    key_variable: str = KEY
    redis_url: str | None = field(default=None, repr=False)
    local_queues: tuple[str, ...] = QUEUES
    mcp: McpSettings = McpSettings()
    group: GroupFile | None = None
    research: ResearchSettings | None = None
    dashboard: DashboardSettings | None = None
    pbft: PbftFile | None = None
    poll: bool = False
    user: UserAuth | None = field(default=None, repr=False)

    @property
    def ledger(self) -> Path:
        return ledger_in(self.data_dir)

    @property
    def github_host(self) -> str:
        """The host of the pages that people see, as in their URLs: with its port only if they need one."""
        parts = urlsplit(self.github_api_url)
        host = parts.hostname or ""
        if host == "api.github.com" or (host.startswith("api.") and host.endswith(".ghe.com")):
            host = host.removeprefix("api.")
        host = f"[{host}]" if ":" in host else host
        plain = parts.port in (None, _USUAL_PORT.get(parts.scheme))
        return host if plain else f"{host}:{parts.port}"

    @property
    def github_url(self) -> str:
        return pages_url(self.github_host, self.github_api_url)

    @property
    def pages(self) -> str:
        """The base of links to items. GitHub's redirect host leaves no mark in the timeline of the linked item."""
        return (
            "https://redirect.github.com" if self.github_host == "github.com" else self.github_url
        )


def pages_url(host: str, api_url: str) -> str:
    """The address of GitHub's pages on ``host``. It has the scheme of ``api_url`` if that is on the same host."""
    scheme, _, rest = api_url.partition("://")
    if not rest or host_in(rest.partition("/")[0]) != host_in(host):
        scheme = "http" if host_in(host) in LOOPBACK else "https"
    return f"{scheme.lower()}://{host}"


def read_settings(
    environment: Mapping[str, str],
    check_key: Callable[[str, str], object] | None = None,
    check_folder: Callable[[Path], object] | None = None,
    *,
    complete: bool = True,
    pbft: PbftFile | None = None,
) -> Settings:
    """Check all variables. Raises Misconfigured, with a line for each that is missing or wrong.

    ``check_key`` gets the private key and the name of its variable, ``check_folder`` the data folder; both may raise
    Misconfigured too. Without ``complete``, only what is needed without GitHub is read, and the App may be missing.
    """
    text = texts_of(environment)
    number = text["ECOS_APP_ID"]
    ecosystem = text["ECOS_ECOSYSTEM"]
    faults = Faults()
    keyless = pbft is not None and not pbft.executes

    poll = faults.of(yes_or_no, "ECOS_POLL", text["ECOS_POLL"])
    as_user = poll and not (number or text[KEY] or text[KEY_PATH])

    settings = Settings(
        app_id=faults.of(_app_id, number) if number or (complete and not as_user) else 0,
        private_key="",
        webhook_secrets=(),
        github_api_url=faults.of(_github, text["ECOS_GITHUB_API_URL"]),
        data_dir=data_dir(environment),
        host="",
        port=0,
        policy=faults.of(read_policy, Path(ecosystem)) if ecosystem else None,
        policy_file=Path(ecosystem) if ecosystem else None,
        pbft=pbft,
        poll=poll,
    )
    if complete:
        settings = replace(
            settings,
            private_key="" if as_user else faults.of(_key, text, check_key, keyless),
            webhook_secrets=() if poll else faults.of(_secrets, environment),
            host=faults.of(host_address, "ECOS_HOST", text["ECOS_HOST"]),
            port=faults.of(whole_number, "ECOS_PORT", text["ECOS_PORT"], 0, 65_535),
            crews=None if keyless else faults.of(read_crew_settings, text, environment),
            key_variable=KEY if text[KEY] else KEY_PATH,
            redis_url=faults.of(redis_url, text["ECOS_REDIS_URL"]),
            local_queues=faults.of(local_queues, text["ECOS_LOCAL_QUEUES"]),
            mcp=faults.of(read_mcp, text),
            research=faults.of(read_research, text),
            dashboard=faults.of(read_dashboard, text),
        )
    if check_folder:
        faults.of(check_folder, settings.data_dir)
    faults.end(f"{name} {advice}" for name, advice in misspelt(environment))
    return settings


def misspelt(environment: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Variables that ecos does not read, with the advice to set the one that is probably meant."""
    known = [row.name for row in VARIABLES]
    unset = [name for name in known if not environment.get(name, "").strip()]
    for name in sorted(environment.keys() - known):
        upper = name.upper()
        if not upper.startswith("ECOS_"):
            continue
        near = upper if upper in known else " or ".join(get_close_matches(upper, unset, 2, _ALIKE))
        if near:
            yield name, f"is no setting, so it is not read: do you mean {near}?"


def _key(text: Mapping[str, str], check: Callable[[str, str], object] | None, keyless: bool) -> str:
    variable = KEY if text[KEY] else KEY_PATH
    if keyless:
        return _no_key(text[variable], variable)
    key = _private_key(text[KEY], text[KEY_PATH])
    if check:
        check(key, variable)
    return key


def _private_key(text: str, path: str) -> str:
    if text and path:
        raise Misconfigured(f"{KEY} is set, and so is {KEY_PATH}: keep one")
    if text:
        return text.replace("\\n", "\n")
    if not path:
        raise Misconfigured(f"{KEY} is not set, nor is {KEY_PATH}: set one")
    return key_file(KEY_PATH, path, "the .pem file that GitHub made")


def _no_key(given: str, variable: str) -> str:
    if given:
        raise Misconfigured(
            f"{variable} is set, but in a PBFT group only `ecos executor` may have the App's key: unset it here"
        )
    return ""


def _app_id(text: str) -> int:
    if not text:
        raise Misconfigured(
            "ECOS_APP_ID is not set: give the number of the GitHub App; `ecos setup` makes one; "
            "with your own token, run `ecos init`"
        )
    return whole_number("ECOS_APP_ID", text, 1, LARGEST_ID)


def _secrets(environment: Mapping[str, str]) -> tuple[str, ...]:
    secrets = webhook_secrets(environment)
    if not secrets:
        raise Misconfigured(f"{SECRET} is not set: give the App's webhook secret")
    return secrets


def _github(text: str) -> str:
    name = "ECOS_GITHUB_API_URL"
    if "@" in text:
        raise Misconfigured(
            f"{name} has a user name or a password in it, and ecos signs in as the App alone: "
            f"give an address such as {GITHUB_API}"
        )
    return http_address(name, text, GITHUB_API).rstrip("/")
