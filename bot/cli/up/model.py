"""Parses the one line in which the user names a language model, and checks that the model's address answers."""

import re
from collections.abc import Mapping

import httpx2

from bot.basics.errors import Misconfigured
from bot.config.crews import (
    KEY_FILE_VARIABLE,
    KEY_VARIABLE,
    READS_CODE_VARIABLE,
    read_crew_settings,
)
from bot.config.variables import is_in_sandbox, read_variables_with_defaults
from bot.crews.llm.providers import resolve_model_route
from bot.crews.settings import EXTRACTIVE, ModelSettings
from bot.system.network.clients import create_client
from bot.system.network.failures import ConnectionBlocked

NO_MODEL = "none"
EXAMPLE_MODEL_LINE = "http://localhost:4000/v1 my-model GATEWAY_KEY"
TIMEOUT_SECONDS = 10
_API_VERSION_PATTERN = re.compile(r"/v\d+\w*(?:/openai)?$")
_CHANGE_MODEL_HINT = '.\n  Change the model: `ecos up --model "ADDRESS NAME VARIABLE"`'


def parse_model_choice(answer: str, environment: Mapping[str, str]) -> dict[str, str]:
    """Parse ``ADDRESS NAME [VARIABLE]`` or ``none`` into the settings to save. They never contain the key itself.

    Raises Misconfigured, whose message does not repeat the third word, since that may be a key.
    """
    words = answer.split()
    if [word.casefold() for word in words] == [NO_MODEL]:
        return {"ECOS_LLM": EXTRACTIVE, "ECOS_LLM_BASE_URL": "", KEY_VARIABLE: ""}
    if len(words) not in (2, 3) or not words[0].lower().startswith(("http://", "https://")):
        raise Misconfigured(
            "Write the model's address, its name and the variable with its key, "
            f"such as {EXAMPLE_MODEL_LINE}; or {NO_MODEL}"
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
            "The third word must be the name of an environment variable that is set: "
            "put the key into a variable, and write its name"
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


def decide_code_access(model: Mapping[str, str], environment: Mapping[str, str]) -> tuple[dict[str, str], str | None]:
    """Return the setting that says whether the model may read code, and the notice that must be shown with it.

    ``model`` is the result of :func:`parse_model_choice`. If the user has turned that access off, it stays
    off.
    """
    address = model["ECOS_LLM_BASE_URL"]
    if environment.get(READS_CODE_VARIABLE, "").strip().casefold() == "false":
        if not address:
            return {}, None
        return {}, f"The model gets no code or comments, since {READS_CODE_VARIABLE} is false."
    if not address:
        return {READS_CODE_VARIABLE: ""}, None  # a later model must not inherit it
    return {READS_CODE_VARIABLE: "true"}, (
        f"To split a plan, ecos will send the plan's comments to {address}, and also code of your repositories, "
        f"including private ones. To send neither, set {READS_CODE_VARIABLE}=false."
    )


async def find_model_fault(model: ModelSettings, environment: Mapping[str, str]) -> str | None:
    """Return a message that says what is wrong with the model's key or address and how to fix it, or None.

    It asks a gateway for its list of models, which costs nothing.
    """
    if model.missing_key_reason:
        return f"The model has no key, since {model.missing_key_reason}."
    if model.base_url is None or model.replay or resolve_model_route(model).provider != "openai":
        return None
    address = str(resolve_model_route(model).base_url).rstrip("/")
    headers = {"authorization": f"Bearer {model.key}"} if model.key else {}
    address_hint = key_hint = _CHANGE_MODEL_HINT
    if is_in_sandbox(environment):
        address_hint = " with ECOS_LLM_BASE_URL before you start the sandbox."
        key_hint = f" with {KEY_VARIABLE} before you start the sandbox."
    try:
        async with create_client(address, timeout=TIMEOUT_SECONDS) as client:
            response = await client.get(f"{address}/models", headers=headers)
    except (ConnectionBlocked, Misconfigured) as blocked:
        return f"The model at {address} cannot be reached: {blocked}."
    except httpx2.HTTPError, httpx2.InvalidURL, UnicodeError:
        return f"The model does not answer at {address}: start it, or correct the address{address_hint}"
    if response.status_code in (401, 403) and not model.list_secrets():
        return f"The model at {address} needs a key: name its variable{key_hint}"
    if response.status_code in (401, 403):
        return f"The model at {address} refuses the key: correct it, or name its variable{key_hint}"
    is_page = response.headers.get("content-type", "").startswith("text/html")
    # Some servers answer questions, and have no list. Their address is in doubt only if it has an unusual end.
    if (response.status_code == 404 or is_page) and not _API_VERSION_PATTERN.search(address):
        return f"{address} lists no models, so it may be wrong. Most end in /v1: correct it{address_hint}"
    return None
