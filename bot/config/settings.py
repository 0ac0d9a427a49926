"""Reads the environment into frozen settings; an error names the variable and says how to fix it."""

from collections.abc import Callable, Iterator, Mapping
from copy import replace
from dataclasses import dataclass, field
from difflib import get_close_matches
from pathlib import Path
from urllib.parse import urlsplit

from bot.basics.errors import Misconfigured
from bot.config.crews import read_crew_settings
from bot.config.dashboard import DashboardSettings, read_dashboard_settings
from bot.config.folder import get_ledger_path
from bot.config.group import GroupFile
from bot.config.host import validate_listen_host
from bot.config.messaging import (
    LOOPBACK_HOSTS,
    McpSettings,
    extract_host,
    parse_local_queues,
    parse_redis_url,
    read_mcp_settings,
)
from bot.config.normalization import WEBHOOK_SECRET_VARIABLE, parse_webhook_secrets
from bot.config.pbft import PbftFile
from bot.config.policy import read_policy
from bot.config.research import ResearchSettings, read_research_settings
from bot.config.values import SettingErrors, parse_whole_number, parse_yes_or_no, read_key_file, validate_http_url
from bot.config.variables import (
    BUBBLEWRAP_VARIABLE,
    GITHUB_API,
    KEEP_AWAKE_VARIABLE,
    PLANNER_DRAFTS_VARIABLE,
    PLANNER_VARIABLE,
    PRIVATE_KEY_PATH_VARIABLE,
    PRIVATE_KEY_VARIABLE,
    QUEUES,
    REVIEWER_VARIABLE,
    VARIABLES,
    get_data_dir,
    is_in_sandbox,
    read_variables_with_defaults,
)
from bot.crews.settings import CrewSettings
from bot.github.app_auth import UserAuth
from bot.record.policy import AGENT_NAME_PATTERN, Policy

_DEFAULT_PORT_BY_SCHEME = {"https": 443, "http": 80}
_MISSPELLING_SIMILARITY = 0.8
"""How similar an unknown variable's name must be to a known one for ecos to ask whether it is misspelt."""
MAX_GITHUB_ID = 2**53 - 1
"""The largest id that GitHub can have. Its numbers are sent in JSON, in which larger ones are not exact."""


@dataclass(frozen=True, slots=True)
class Settings:
    """All settings that a replica needs to start."""

    app_id: int
    private_key: str = field(repr=False)
    webhook_secrets: tuple[str, ...] = field(repr=False)
    github_api_url: str
    data_dir: Path
    host: str
    port: int
    policy: Policy | None = None
    """The contents of ``ecosystem.yml``, or None if the replica has no such file."""
    policy_file: Path | None = None
    crews: CrewSettings | None = None
    """The settings of crews, or None if the replica has no crews."""
    key_variable: str = PRIVATE_KEY_VARIABLE
    """The variable that contained the private key. A replica of a ``pbft`` group has no such key."""
    redis_url: str | None = field(default=None, repr=False)
    local_queues: tuple[str, ...] = QUEUES
    mcp: McpSettings = McpSettings()
    group: GroupFile | None = None
    research: ResearchSettings | None = None
    dashboard: DashboardSettings | None = None
    pbft: PbftFile | None = None
    poll: bool = False
    """Whether ecos polls GitHub and gets no webhooks. Then ``app_id`` may be 0, and ecos acts with the token
    of ``user``.
    """
    user: UserAuth | None = field(default=None, repr=False)
    planning_profile: str = ""
    """The profile whose agent plans the splits that name none."""
    may_planner_write_drafts: bool = False
    """Whether the user has agreed that, without a model, that agent also writes the drafts that people ask for."""
    is_sandbox: bool = False
    """Whether this is the bot of ``ecos sandbox --up``."""
    is_trial: bool = False
    """Whether this is the bot of ``ecos doctor --trial``, which runs beside the person's own."""

    @property
    def drafting_profile(self) -> str:
        """The profile whose agent writes the drafts that name none, if there is no model with CrewAI."""
        return self.planning_profile if self.may_planner_write_drafts else ""

    @property
    def ledger_path(self) -> Path:
        return get_ledger_path(self.data_dir)

    @property
    def github_host(self) -> str:
        return derive_github_host(self.github_api_url)

    @property
    def github_url(self) -> str:
        return build_github_web_url(self.github_host, self.github_api_url)

    @property
    def item_link_base_url(self) -> str:
        """The base URL of links to items.

        On github.com it is GitHub's redirect host, since links through it leave no mark in the timeline of
        the linked item.
        """
        return "https://redirect.github.com" if self.github_host == "github.com" else self.github_url


def derive_github_host(api_url: str) -> str:
    """Return the host of GitHub's web pages, as in their URLs. It includes the port only if that is not the default."""
    parts = urlsplit(api_url)
    host = parts.hostname or ""
    if host == "api.github.com" or (host.startswith("api.") and host.endswith(".ghe.com")):
        host = host.removeprefix("api.")
    host = f"[{host}]" if ":" in host else host
    has_default_port = parts.port in (None, _DEFAULT_PORT_BY_SCHEME.get(parts.scheme))
    return host if has_default_port else f"{host}:{parts.port}"


def build_github_web_url(host: str, api_url: str) -> str:
    """Return the address of GitHub's web pages on ``host``.

    It has the scheme of ``api_url`` if the API is on the same host.
    """
    scheme, _, rest = api_url.partition("://")
    if not rest or extract_host(rest.partition("/")[0]) != extract_host(host):
        scheme = "http" if extract_host(host) in LOOPBACK_HOSTS else "https"
    return f"{scheme.lower()}://{host}"


def read_settings(
    environment: Mapping[str, str],
    check_key: Callable[[str, str], object] | None = None,
    check_folder: Callable[[Path], object] | None = None,
    *,
    complete: bool = True,
    pbft: PbftFile | None = None,
) -> Settings:
    """Parse and validate all environment variables. Raises Misconfigured, with a line for each missing or wrong one.

    ``check_key`` gets the private key and the name of its variable, and ``check_folder`` gets the data
    folder; both may raise Misconfigured too. Without ``complete``, only the settings that are needed without
    GitHub are read, and the App may be missing.
    """
    variables = read_variables_with_defaults(environment)
    app_id_text = variables["ECOS_APP_ID"]
    policy_path = variables["ECOS_ECOSYSTEM"]
    errors = SettingErrors()
    is_keyless = pbft is not None and not pbft.is_executor

    poll = errors.try_parse(parse_yes_or_no, "ECOS_POLL", variables["ECOS_POLL"])
    errors.try_parse(parse_yes_or_no, KEEP_AWAKE_VARIABLE, variables[KEEP_AWAKE_VARIABLE])
    errors.try_parse(parse_yes_or_no, BUBBLEWRAP_VARIABLE, variables[BUBBLEWRAP_VARIABLE] or "no")
    errors.try_parse(_parse_profile_name, REVIEWER_VARIABLE, variables[REVIEWER_VARIABLE])
    as_user = poll and not (app_id_text or variables[PRIVATE_KEY_VARIABLE] or variables[PRIVATE_KEY_PATH_VARIABLE])

    settings = Settings(
        app_id=errors.try_parse(_parse_app_id, app_id_text) if app_id_text or (complete and not as_user) else 0,
        private_key="",
        webhook_secrets=(),
        github_api_url=errors.try_parse(_parse_github_api_url, variables["ECOS_GITHUB_API_URL"]),
        data_dir=get_data_dir(environment),
        host="",
        port=0,
        policy=errors.try_parse(read_policy, Path(policy_path)) if policy_path else None,
        policy_file=Path(policy_path) if policy_path else None,
        pbft=pbft,
        poll=poll,
        is_sandbox=is_in_sandbox(environment),
        planning_profile=errors.try_parse(_parse_profile_name, PLANNER_VARIABLE, variables[PLANNER_VARIABLE]),
        may_planner_write_drafts=errors.try_parse(
            parse_yes_or_no, PLANNER_DRAFTS_VARIABLE, variables[PLANNER_DRAFTS_VARIABLE]
        ),
    )
    if complete:
        settings = replace(
            settings,
            private_key=""
            if as_user
            else errors.try_parse(_load_and_check_private_key, variables, check_key, is_keyless),
            webhook_secrets=() if poll else errors.try_parse(_require_webhook_secrets, environment),
            host=errors.try_parse(validate_listen_host, "ECOS_HOST", variables["ECOS_HOST"]),
            port=errors.try_parse(parse_whole_number, "ECOS_PORT", variables["ECOS_PORT"], 0, 65_535),
            crews=None if is_keyless else errors.try_parse(read_crew_settings, variables, environment),
            key_variable=PRIVATE_KEY_VARIABLE if variables[PRIVATE_KEY_VARIABLE] else PRIVATE_KEY_PATH_VARIABLE,
            redis_url=errors.try_parse(parse_redis_url, variables["ECOS_REDIS_URL"]),
            local_queues=errors.try_parse(parse_local_queues, variables["ECOS_LOCAL_QUEUES"]),
            mcp=errors.try_parse(read_mcp_settings, variables),
            research=errors.try_parse(read_research_settings, variables),
            dashboard=errors.try_parse(read_dashboard_settings, variables),
        )
    if check_folder:
        errors.try_parse(check_folder, settings.data_dir)
    errors.raise_if_any(f"{name} {advice}" for name, advice in find_misspelt_variables(environment))
    return settings


def find_misspelt_variables(environment: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield each variable that ecos does not read but that resembles a setting, with advice on which is
    probably meant.
    """
    known_names = [variable.name for variable in VARIABLES]
    unset = [name for name in known_names if not environment.get(name, "").strip()]
    for name in sorted(environment.keys() - known_names):
        upper = name.upper()
        if not upper.startswith("ECOS_"):
            continue
        suggestion = (
            upper if upper in known_names else " or ".join(get_close_matches(upper, unset, 2, _MISSPELLING_SIMILARITY))
        )
        if suggestion:
            yield name, f"is no setting, so it is not read: do you mean {suggestion}?"


def _load_and_check_private_key(
    variables: Mapping[str, str], check_key: Callable[[str, str], object] | None, is_keyless: bool
) -> str:
    variable = PRIVATE_KEY_VARIABLE if variables[PRIVATE_KEY_VARIABLE] else PRIVATE_KEY_PATH_VARIABLE
    if is_keyless:
        return _require_no_private_key(variables[variable], variable)
    key = _read_private_key(variables[PRIVATE_KEY_VARIABLE], variables[PRIVATE_KEY_PATH_VARIABLE])
    if check_key:
        check_key(key, variable)
    return key


def _read_private_key(text: str, path: str) -> str:
    if text and path:
        raise Misconfigured(f"{PRIVATE_KEY_VARIABLE} is set, and so is {PRIVATE_KEY_PATH_VARIABLE}: keep one")
    if text:
        return text.replace("\\n", "\n")
    if not path:
        raise Misconfigured(f"{PRIVATE_KEY_VARIABLE} is not set, nor is {PRIVATE_KEY_PATH_VARIABLE}: set one")
    return read_key_file(PRIVATE_KEY_PATH_VARIABLE, path, "the .pem file that GitHub made")


def _require_no_private_key(value: str, variable: str) -> str:
    """Return an empty key for a replica of a PBFT group, and raise Misconfigured if it was given the App's key."""
    if value:
        raise Misconfigured(
            f"{variable} is set, but in a PBFT group only `ecos executor` may have the App's key: unset it here"
        )
    return ""


def _parse_app_id(text: str) -> int:
    if not text:
        raise Misconfigured(
            "ECOS_APP_ID is not set: give the number of the GitHub App; `ecos setup` makes one; "
            "with your own token, run `ecos init`"
        )
    return parse_whole_number("ECOS_APP_ID", text, 1, MAX_GITHUB_ID)


def _parse_profile_name(variable: str, text: str) -> str:
    """Return the name of the profile that plans or reviews, which ecos shows on GitHub. Raises Misconfigured."""
    name = text.casefold()
    is_model_key = name.startswith("sk-")
    if is_model_key or (name and not AGENT_NAME_PATTERN.fullmatch(name)):
        raise Misconfigured(f"{variable}: expected the name of a profile, such as kilo, or none")
    return name


def _require_webhook_secrets(environment: Mapping[str, str]) -> tuple[str, ...]:
    secrets = parse_webhook_secrets(environment)
    if not secrets:
        raise Misconfigured(f"{WEBHOOK_SECRET_VARIABLE} is not set: give the App's webhook secret")
    return secrets


def _parse_github_api_url(text: str) -> str:
    name = "ECOS_GITHUB_API_URL"
    if "@" in text:
        raise Misconfigured(
            f"{name} has a user name or a password in it, and ecos signs in as the App alone: "
            f"give an address such as {GITHUB_API}"
        )
    return validate_http_url(name, text, GITHUB_API).rstrip("/")
