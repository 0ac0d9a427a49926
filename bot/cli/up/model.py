"""The model that the user names in one line, and whether its address answers."""

from collections.abc import Mapping

import httpx

from bot.config.crews import (
    KEY_FILE_VARIABLE,
    KEY_VARIABLE,
    READS_CODE_VARIABLE,
    read_crew_settings,
)
from bot.config.variables import read_variables_with_defaults
from bot.crews.llm.providers import resolve_model_route
from bot.crews.settings import EXTRACTIVE, ModelSettings
from bot.errors import Misconfigured
from bot.system.network.clients import create_client
from bot.system.network.failures import ConnectionBlocked

NONE = "none"
EXAMPLE = "http://localhost:4000/v1 my-model GATEWAY_KEY"
TIMEOUT_SECONDS = 10
_CHANGE = "`ecos up --model 'ADDRESS NAME VARIABLE'`"


def read_model(answer: str, environment: Mapping[str, str]) -> dict[str, str]:
    """Return the settings for ``ADDRESS NAME [VARIABLE]`` or ``none``. They never have the key itself.

    Raises Misconfigured, whose message does not repeat the third word, which may be a key.
    """
    words = answer.split()
    if [word.casefold() for word in words] == [NONE]:
        return {"ECOS_LLM": EXTRACTIVE, "ECOS_LLM_BASE_URL": "", KEY_VARIABLE: ""}
    if len(words) not in (2, 3) or not words[0].lower().startswith(("http://", "https://")):
        raise Misconfigured(
            f"Write the model's address, its name and the variable with its key, such as {EXAMPLE}; or {NONE}"
        )
    address, name = words[:2]
    if "@" in address.split("/")[2] or "?" in address:
        raise Misconfigured(
            "The address may hold a key, which ecos never saves: write it without a password or a query, "
            "or set ECOS_LLM and ECOS_LLM_BASE_URL in the environment"
        )
    variable = "".join(words[2:]).removeprefix("$env:").strip("$%")
    if variable and not environment.get(variable, "").strip():
        raise Misconfigured(
            "The third word names no variable that is set: put the key into a variable, and write its name"
        )
    settings = {
        "ECOS_LLM": f"openai/{name}",
        "ECOS_LLM_BASE_URL": address,
        KEY_VARIABLE: variable,
        KEY_FILE_VARIABLE: "",
    }
    changed = {**environment, **settings}
    read_crew_settings(read_variables_with_defaults(changed), changed)
    return settings


def decide_on_code(
    model: Mapping[str, str], environment: Mapping[str, str]
) -> tuple[dict[str, str], str | None]:
    """Return the setting that lets the ``model`` of :func:`read_model` read code, and the words that must be shown
    with it. A user who has turned it off keeps that.
    """
    address = model["ECOS_LLM_BASE_URL"]
    if environment.get(READS_CODE_VARIABLE, "").strip().casefold() == "false":
        if not address:
            return {}, None
        return {}, f"The model gets no code or comments, since {READS_CODE_VARIABLE} is false."
    if not address:
        return {READS_CODE_VARIABLE: ""}, None  # a later model must not inherit it
    return {READS_CODE_VARIABLE: "true"}, (
        f"To split a plan, ecos will send its comments and code of your repositories, private ones too, to {address}. "
        f"To prevent that, set {READS_CODE_VARIABLE}=false."
    )


async def find_model_fault(model: ModelSettings, environment: Mapping[str, str]) -> str | None:
    """Ask a gateway for its list of models, which costs nothing. Returns a line with the remedy if that fails."""
    variable = environment.get(KEY_VARIABLE, "").strip()
    if variable and model.key is None:
        return "The variable with the model's key (see ECOS_LLM_KEY_VARIABLE) is empty: set it, and restart ecos."
    if model.base_url is None or model.replay or resolve_model_route(model).provider != "openai":
        return None
    address = str(resolve_model_route(model).base_url).rstrip("/")
    headers = {"authorization": f"Bearer {model.key}"} if model.key else {}
    try:
        async with create_client(address, timeout=TIMEOUT_SECONDS) as client:
            answer = await client.get(f"{address}/models", headers=headers)
    except (ConnectionBlocked, Misconfigured) as blocked:
        return f"The model at {address} cannot be reached: {blocked}."
    except (httpx.HTTPError, httpx.InvalidURL, UnicodeError):
        return f"The model does not answer at {address}: start it, or correct the address with {_CHANGE}."
    if answer.status_code in (401, 403):
        return f"The model at {address} refuses the key: correct it, or name its variable with {_CHANGE}."
    is_page = answer.headers.get("content-type", "").startswith("text/html")
    if answer.status_code == 404 or is_page:
        return f"{address} lists no models, so it may be wrong. Most end in /v1: correct it with {_CHANGE}."
    return None
