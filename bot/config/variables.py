"""Lists the environment variables and their defaults. Every command imports this module, so it imports little."""

import re
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from bot.text.github_tokens import TOKEN_START

USER_TOKEN_VARIABLES = ("GH_TOKEN", "GITHUB_TOKEN")
GITHUB_API = "https://api.github.com"
ARXIV_API = "https://export.arxiv.org/api/query"
CROSSREF_API = "https://api.crossref.org"
CREWS_QUEUE, IMPORTS_QUEUE = QUEUES = ("crews", "imports")
DEFAULT_DATA_DIR = ".ecos"
DEMO_CONFIG_VARIABLE = "ECOS_DEMO_CONFIG"
"""The folder with a demo's scripted profile and accepted test commands. Only ecos sets this."""
SANDBOX_COMMAND = "ecos sandbox --up"
PLANNER_VARIABLE = "ECOS_PLANNER"
PLANNER_DRAFTS_VARIABLE = "ECOS_PLANNER_DRAFTS"
AGENT_VARIABLE = "ECOS_AGENT"
REVIEWER_VARIABLE = "ECOS_REVIEWER"
BUBBLEWRAP_VARIABLE = "ECOS_BUBBLEWRAP"
NO_AGENT = "none"
"""The value of ``ECOS_AGENT`` with which ``ecos up`` starts no agent."""
PRIVATE_KEY_VARIABLE = "ECOS_PRIVATE_KEY"
PRIVATE_KEY_PATH_VARIABLE = "ECOS_PRIVATE_KEY_PATH"
NOTIFY_VARIABLE = "ECOS_NOTIFY_URL"
KEEP_AWAKE_VARIABLE = "ECOS_KEEP_AWAKE"
CREDENTIAL_NAME = re.compile(
    r"(?:\w+_)?(?:GH|GITHUB)_(?:\w+_)?(?:TOKEN|PAT|KEY|PASSWORD|SECRET)|ECOS_\w+|SSH_AUTH_SOCK|(?:GIT|SSH)_ASKPASS",
    re.IGNORECASE,
)
_GITHUB_TOKEN_PATTERN = re.compile(TOKEN_START)


class EnvironmentVariable(NamedTuple):
    """An environment variable that ecos reads. Each is one row of the table in docs/reference/configuration.md."""

    name: str
    default: str
    meaning: str


VARIABLES: tuple[EnvironmentVariable, ...] = (
    EnvironmentVariable("ECOS_APP_ID", "", "number of the GitHub App; without it, polling uses your token"),
    EnvironmentVariable("ECOS_POLL", "no", "yes asks GitHub for changes, as `ecos serve --poll` does"),
    EnvironmentVariable(PRIVATE_KEY_VARIABLE, "", "the App's private key, PEM text; or set the next one"),
    EnvironmentVariable(PRIVATE_KEY_PATH_VARIABLE, "", "path of the App's private key"),
    EnvironmentVariable(
        "ECOS_WEBHOOK_SECRET",
        "",
        "needed for webhooks; during a change the old and the new secret, with a comma between",
    ),
    EnvironmentVariable("ECOS_GITHUB_API_URL", GITHUB_API, "address of GitHub's API; also GHES, GHE.com, the sandbox"),
    EnvironmentVariable("ECOS_DATA_DIR", DEFAULT_DATA_DIR, "folder of the database and of the terminal's token"),
    EnvironmentVariable("ECOS_HOST", "127.0.0.1", "address to listen on"),
    EnvironmentVariable("ECOS_PORT", "8000", "port to listen on; 0 for any"),
    EnvironmentVariable("ECOS_ECOSYSTEM", "", "path of ecosystem.yml; without it, the first installation's owner"),
    EnvironmentVariable(AGENT_VARIABLE, "", "profile of the agent that `ecos up` starts, or none"),
    EnvironmentVariable(PLANNER_VARIABLE, "", "profile of the agent that splits plans in place of a model, or none"),
    EnvironmentVariable(
        PLANNER_DRAFTS_VARIABLE, "no", "yes: without a model, that agent also writes the drafts that people ask for"
    ),
    EnvironmentVariable(REVIEWER_VARIABLE, "", "reviewer of `ECOS_AGENT` if its profile has no `reviewer`, or none"),
    EnvironmentVariable(
        BUBBLEWRAP_VARIABLE, "", "yes or no: whether agents run in bubblewrap; without it, where it works"
    ),
    EnvironmentVariable(NOTIFY_VARIABLE, "", "addresses of Apprise that `ecos up` tells when it is your turn"),
    EnvironmentVariable(KEEP_AWAKE_VARIABLE, "yes", "no lets the machine sleep during a run or a merge"),
    EnvironmentVariable("ECOS_LLM", "extractive", "model for crews: extractive, or provider/model"),
    EnvironmentVariable("ECOS_LLM_BASE_URL", "", "address of the model, if it is not its provider's own"),
    EnvironmentVariable(
        "ECOS_LLM_KEY_FILE", "", "path of the key; without it, only the provider gets its usual variable"
    ),
    EnvironmentVariable(
        "ECOS_LLM_KEY_VARIABLE", "", "name of the variable that holds the key, or agent:kilo for Kilo's own key"
    ),
    EnvironmentVariable("ECOS_LLM_TIMEOUT", "60", "seconds that the model may be silent; twice that if it reasons"),
    EnvironmentVariable("ECOS_LLM_CONTEXT", "128000", "tokens that the model takes, prompt and answer together"),
    EnvironmentVariable("ECOS_LLM_ANSWER_TOKENS", "4000", "longest answer; four times that if the model reasons"),
    EnvironmentVariable(
        "ECOS_LLM_READS_CODE", "false", "true: a split sends code and the plan's comments to the model"
    ),
    EnvironmentVariable("ECOS_LLM_PRICE", "", "dollars for a million tokens, prompt/answer: 2.50/10"),
    EnvironmentVariable(
        "ECOS_LLM_RUN_BUDGET",
        "calls=24 tokens=200000 seconds=300",
        "limits of one run, such as dollars=0.50; those left out keep their defaults, which are higher for a split",
    ),
    EnvironmentVariable(
        "ECOS_LLM_DAY_BUDGET", "calls=480 tokens=4000000 seconds=7200", "the same for all runs of a day"
    ),
    EnvironmentVariable("ECOS_LLM_RECORD", "", "folder in which to record the answers of the model"),
    EnvironmentVariable("ECOS_LLM_REPLAY", "", "folder of recorded answers, used instead of the model"),
    EnvironmentVariable("ECOS_CREW_PYTHON", "", "Python interpreter with CrewAI, if it is not found automatically"),
    EnvironmentVariable(
        "ECOS_CREW_DEADLINE", "180", "seconds after which a crew is stopped; unless it is set, a split has 1800"
    ),
    EnvironmentVariable("ECOS_REDIS_URL", "", "address of Redis for events and queues; without it, SQLite"),
    EnvironmentVariable("ECOS_LOCAL_QUEUES", ",".join(QUEUES), "jobs that the bot also does itself, or none"),
    EnvironmentVariable("ECOS_URL", "", "address of the bot for other machines"),
    EnvironmentVariable("ECOS_TOKEN", "", "token of a reader, a worker or an agent; TOKEN.NAME for an instance"),
    EnvironmentVariable("ECOS_REQUEST_DEADLINE", "5", "seconds for a request to /rpc, with its retries"),
    EnvironmentVariable("ECOS_MCP_HOSTS", "", "hosts that /mcp accepts besides loopback and that of ECOS_URL"),
    EnvironmentVariable("ECOS_MCP_ORIGINS", "", "origins that /mcp accepts, for clients that send one"),
    EnvironmentVariable("ECOS_ARXIV_URL", ARXIV_API, "address of arXiv's API"),
    EnvironmentVariable("ECOS_CROSSREF_URL", CROSSREF_API, "address of Crossref's API"),
    EnvironmentVariable("ECOS_CROSSREF_MAILTO", "", "e-mail address at which Crossref can reach you"),
    EnvironmentVariable("ECOS_RESEARCH_PRIVATE", "no", "yes sends them references of private issues, too"),
    EnvironmentVariable("ECOS_DASHBOARD_PORT", "", "port of the dashboard; without it there is none"),
    EnvironmentVariable("ECOS_DASHBOARD_HOST", "127.0.0.1", "address on which the dashboard listens"),
    EnvironmentVariable("ECOS_DASHBOARD_URL", "", "address of the dashboard for other machines"),
    EnvironmentVariable("ECOS_DASHBOARD_OPEN", "no", "what it shows without sign-in: public, or everything"),
    EnvironmentVariable("ECOS_DASHBOARD_OPERATORS", "", "logins that see queues, limits and replicas there"),
    EnvironmentVariable("ECOS_CLIENT_ID", "", "the App's client ID, for sign-in"),
    EnvironmentVariable("ECOS_CLIENT_SECRET", "", "a client secret of the App, for sign-in"),
)


def read_variables_with_defaults(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the value of each of :data:`VARIABLES` by name, with the default for those that are unset or blank."""
    return {variable.name: environment.get(variable.name, "").strip() or variable.default for variable in VARIABLES}


def get_data_dir(environment: Mapping[str, str]) -> Path:
    """Return the data folder that ``environment`` names, or the default one.

    This is the only setting that read-only commands need, and it requires no secret.
    """
    return Path(environment.get("ECOS_DATA_DIR", "").strip() or DEFAULT_DATA_DIR)


def is_credential(name: str, value: str) -> bool:
    """Return whether an environment variable gives access to GitHub or ecos, judging by its name and value."""
    return bool(CREDENTIAL_NAME.fullmatch(name) or _GITHUB_TOKEN_PATTERN.search(value))


def is_in_sandbox(environment: Mapping[str, str]) -> bool:
    """Return whether these are the variables of a simulation, which ``ecos up`` and ``ecos run`` pass over."""
    return bool(environment.get(DEMO_CONFIG_VARIABLE))


def get_start_command(environment: Mapping[str, str]) -> str:
    """Return the command that starts this ecos again, and takes ``--agent``."""
    return SANDBOX_COMMAND if is_in_sandbox(environment) else "ecos up"
