"""Parses the environment variables for crews: their interpreter, their model, and what the model may cost."""

import os
import re
from collections.abc import Mapping
from contextlib import suppress
from copy import replace
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Duration
from bot.config.agent_settings import read_agent_key
from bot.config.plain_text import strip_quotes
from bot.config.values import SettingErrors, parse_whole_number, quote_unless_secret, read_key_file, validate_http_url
from bot.config.variables import is_credential
from bot.crews.llm.providers import is_providers_own_address, resolve_model_route
from bot.crews.settings import (
    DEFAULT_DAY_BUDGET,
    DEFAULT_RUN_BUDGET,
    DEFAULT_SPLIT_BUDGET,
    EXTRACTIVE,
    UNBOUNDED,
    CrewSettings,
    ModelSettings,
    TokenPrice,
)
from bot.system.files import is_missing
from bot.system.places import PROXY_VARIABLES, SYSTEM_VARIABLES

KEY_FILE_VARIABLE = "ECOS_LLM_KEY_FILE"
KEY_VARIABLE = "ECOS_LLM_KEY_VARIABLE"
"""The name of the setting that names another variable, which holds the model's key."""
AGENT_KEY_PREFIX = "agent:"
"""Begins the value of that setting which stands for the key in an agent's own settings, such as ``agent:kilo``."""
READS_CODE_VARIABLE = "ECOS_LLM_READS_CODE"
BUDGET_VARIABLES = ("ECOS_LLM_RUN_BUDGET", "ECOS_LLM_DAY_BUDGET")
INHERITED_VARIABLES = (
    *("PATH", "LANG", "LC_ALL", "SSL_CERT_FILE", "SSL_CERT_DIR"),
    *PROXY_VARIABLES,
    *SYSTEM_VARIABLES,
)
"""The only variables of the bot's environment that crews get. They serve to find programs and reach a provider."""

MAX_CREW_RUN_SECONDS = 86_400
"""The longest time that a crew run may take. It is one day, since the daily budget covers no longer run."""
MIN_CONTEXT_TOKENS = 2_048
"""The smallest context that a model may have. It has room for the instructions, one pair and an answer."""
_MAX_TOKENS = 100_000_000
_KEY_ASSIGNMENT_PREFIX = re.compile(r"(?:export )?\w+_API_KEY=")
_USUAL_VARIABLE_NAME = re.compile(r"[A-Z]{1,15}(?:_[A-Z0-9]{1,12})*")
_MILLION = 1_000_000
_MAX_BUDGET_NUMBER = 10**12
"""The largest number that a budget may contain."""
_MAX_DOLLAR_DIGITS = 9


def read_crew_settings(variables: Mapping[str, str], environment: Mapping[str, str]) -> CrewSettings:
    """Parse the settings of crews from ``variables``, in which defaults are filled in. Raises Misconfigured.

    ``environment`` is the environment without defaults. It supplies the model's key, and tells which limits
    the user has set.
    """
    errors = SettingErrors()
    deadline_variable = "ECOS_CREW_DEADLINE"
    model = _parse_model_settings(variables, environment, errors)
    run_limits, day_limits = (
        errors.try_parse(_parse_named_limits, budget, environment.get(budget, "")) for budget in BUDGET_VARIABLES
    )
    seconds, timeout = (
        errors.try_parse(parse_whole_number, name, variables[name], 1, MAX_CREW_RUN_SECONDS)
        for name in (deadline_variable, "ECOS_LLM_TIMEOUT")
    )
    reads_code = errors.try_parse(parse_reads_code, variables[READS_CODE_VARIABLE])
    if variables["ECOS_LLM_RECORD"] and variables["ECOS_LLM_REPLAY"]:
        errors.add("ECOS_LLM_RECORD and ECOS_LLM_REPLAY are both set: keep one")
    errors.raise_if_any()
    model = replace(model, timeout=Duration(1000 * timeout))
    if model.key is None and (key_reference := environment.get(KEY_VARIABLE, "").strip()):
        model = replace(model, missing_key_reason=_explain_missing_key(key_reference, model))
    resolve_model_route(model)
    # A slow model needs one setting, not three: the limits of a run that are not set grow with the timeout.
    slowdown = max(1, model.timeout / ModelSettings().timeout)
    split_deadline = None
    if not environment.get(deadline_variable, "").strip():
        seconds = min(round(seconds * slowdown), MAX_CREW_RUN_SECONDS)
        split_deadline = Duration(max(1000 * seconds, DEFAULT_SPLIT_BUDGET.millis))
    default_run = replace(DEFAULT_RUN_BUDGET, millis=round(DEFAULT_RUN_BUDGET.millis * slowdown))
    split_millis = max(default_run.millis, DEFAULT_SPLIT_BUDGET.millis)
    default_split = replace(DEFAULT_SPLIT_BUDGET if reads_code else default_run, millis=split_millis)
    run_budget = replace(default_run, **run_limits)
    day_budget = replace(DEFAULT_DAY_BUDGET, **day_limits)
    if model.is_unpriced and min(run_budget.micros, day_budget.micros) < UNBOUNDED:
        raise Misconfigured(
            "ECOS_LLM_PRICE is not set, so a budget in dollars cannot be checked: "
            "give dollars for a million tokens, as 2.50/10"
        )
    named_python = variables["ECOS_CREW_PYTHON"]
    return CrewSettings(
        python=Path(named_python).absolute() if named_python else None,
        model=model,
        reads_code=reads_code,
        run=run_budget,
        day=day_budget,
        deadline=Duration(1000 * seconds),
        split_run=replace(default_split, **run_limits),
        split_deadline=split_deadline,
        environment=tuple((name, environment[name]) for name in INHERITED_VARIABLES if name in environment),
    )


def _parse_model_settings(
    variables: Mapping[str, str], environment: Mapping[str, str], errors: SettingErrors
) -> ModelSettings:
    """Parse the model's settings, apart from its timeout. Each mistake is added to ``errors``."""

    def parse_tokens(name: str, minimum: int) -> int:
        return errors.try_parse(parse_whole_number, name, variables[name], minimum, _MAX_TOKENS)

    name = errors.try_parse(validate_model_name, variables["ECOS_LLM"])
    base_url = errors.try_parse(_parse_base_url, variables["ECOS_LLM_BASE_URL"])
    key_path = variables[KEY_FILE_VARIABLE]
    return ModelSettings(
        name=name,
        base_url=base_url,
        key=errors.try_parse(_read_model_key, variables["ECOS_LLM"], base_url, key_path, environment),
        price=errors.try_parse(_parse_price, variables["ECOS_LLM_PRICE"]),
        context=parse_tokens("ECOS_LLM_CONTEXT", MIN_CONTEXT_TOKENS),
        answer_tokens=parse_tokens("ECOS_LLM_ANSWER_TOKENS", 16),
        record=errors.try_parse(_parse_record_folder, variables["ECOS_LLM_RECORD"]),
        replay=errors.try_parse(_parse_replay_folder, variables["ECOS_LLM_REPLAY"]),
    )


def parse_reads_code(text: str) -> bool:
    """Parse ``ECOS_LLM_READS_CODE``, the consent to send code to the model. Raises Misconfigured."""
    if text.casefold() not in ("true", "false"):
        raise Misconfigured(f"{READS_CODE_VARIABLE} is {quote_unless_secret(text)}: give true or false")
    return text.casefold() == "true"


def validate_model_name(name: str) -> str:
    """Return ``name`` if it is a valid value of ``ECOS_LLM``. Raises Misconfigured."""
    if name != EXTRACTIVE and (len(name.split()) > 1 or not all(name.partition("/"))):
        raise Misconfigured(
            f"ECOS_LLM is {quote_unless_secret(name)}: give {EXTRACTIVE}, or provider/model. "
            "For a gateway, that is openai/MODEL"
        )
    return name


def get_provider_key_variable(model: str) -> str:
    """Return the name of the variable that usually holds the key of the model's provider: ``OPENAI_API_KEY``."""
    provider = model.partition("/")[0].upper().replace("-", "_")
    return f"{provider}_API_KEY"


def _find_key_variable(model: str, address: str | None, environment: Mapping[str, str]) -> str | None:
    """Return the name of the environment variable whose key the server at ``address`` gets, or None.

    That is the variable that the user named, or else the provider's own if the server is the provider's. Raises
    Misconfigured, whose message does not repeat what may be the key itself.
    """
    variable = environment.get(KEY_VARIABLE, "").strip()
    if not variable:
        return get_provider_key_variable(model) if is_providers_own_address(model, address) else None
    if not re.fullmatch(r"[A-Za-z_]\w*", variable, re.ASCII):
        raise Misconfigured(f"{KEY_VARIABLE}: write only a variable's name, such as GATEWAY_KEY")
    if is_credential(variable, environment.get(variable, "")):
        raise Misconfigured(f"{KEY_VARIABLE}: a model gets no credential for GitHub or ecos: name another variable")
    return variable


def _read_model_key(model: str, address: str | None, path: str, environment: Mapping[str, str]) -> str | None:
    """Return the model's key from the file at ``path``, or if that is empty, from its variable or an agent."""
    if not path and environment.get(KEY_VARIABLE, "").strip().startswith(AGENT_KEY_PREFIX):
        return _read_key_of_agent(address or "", environment)
    if not path:
        variable = _find_key_variable(model, address, environment)
        key = environment.get(variable, "") if variable else ""
        return strip_quotes(key).strip() or None
    words = _extract_key(read_key_file(KEY_FILE_VARIABLE, path, "the file with the provider's key")).split()
    if len(words) != 1:
        problem = "holds more than one word" if words else "is empty"
        raise Misconfigured(f"{KEY_FILE_VARIABLE}: {path} {problem}: put the provider's key there, and nothing else")
    return words[0]


def _read_key_of_agent(address: str, environment: Mapping[str, str]) -> str | None:
    """Return the key for ``address`` in the settings of the agent that ``ECOS_LLM_KEY_VARIABLE`` names, or None."""
    _, is_of_agent, agent = environment.get(KEY_VARIABLE, "").strip().partition(AGENT_KEY_PREFIX)
    key = read_agent_key(agent, address, environment) if is_of_agent and address else None
    if key is None or len(key.split()) != 1:
        return None
    key = key.strip()
    # An agent may use GitHub's models, with a token that also opens the repositories.
    names = (name for name, value in environment.items() if value.strip() == key)
    return None if any(is_credential(name, key) for name in ("", *names)) else key


def _explain_missing_key(reference: str, model: ModelSettings) -> str:
    """Say why a ``reference`` such as ``GATEWAY_KEY`` or ``agent:kilo`` gives ``model`` no key, and what to do."""
    if not reference.startswith(AGENT_KEY_PREFIX):
        # The user may have written the key itself in place of its variable's name.
        variable = f"the variable {reference}" if _USUAL_VARIABLE_NAME.fullmatch(reference) else "the variable"
        return f"{variable} that {KEY_VARIABLE} names is unset or empty: set it, and start ecos again"
    return (
        f"the settings of {reference.removeprefix(AGENT_KEY_PREFIX)} have none for {model.url_without_credentials}: "
        'set the variable that they name and restart ecos, or run `ecos up --model "ADDRESS NAME VARIABLE"`'
    )


def _extract_key(text: str) -> str:
    """Return the bare key from a text such as ``OPENAI_API_KEY="…"``, without quotes and the variable's name."""
    return strip_quotes(_KEY_ASSIGNMENT_PREFIX.sub("", text.strip()))


def collect_model_secrets(environment: Mapping[str, str]) -> set[str]:
    """Return everything that may be the key or the password of a model, even if the settings are wrong."""
    keys = [value.strip() for name, value in environment.items() if name.endswith("_API_KEY")]
    keys.append(strip_quotes(environment.get(environment.get(KEY_VARIABLE, "").strip(), "")).strip())
    path, address = (environment.get(name, "").strip() for name in (KEY_FILE_VARIABLE, "ECOS_LLM_BASE_URL"))
    keys.append(_read_key_of_agent(address, environment) or "")
    with suppress(Misconfigured):
        if os.path.isfile(path):  # noqa: PTH113 false for a key given as its path; and a pipe is read once
            keys.append(_extract_key(read_key_file(KEY_FILE_VARIABLE, path, "")))
    with suppress(ValueError):  # The address may be malformed.
        keys.extend(ModelSettings(base_url=address).list_secrets())
    return {secret for key in keys for secret in ModelSettings(key=key).list_secrets()}


def _parse_price(text: str) -> TokenPrice | None:
    if not text:
        return None
    prompt, _, answer = text.partition("/")
    name = "ECOS_LLM_PRICE"
    return TokenPrice(_parse_microdollars(name, prompt), _parse_microdollars(name, answer or prompt))


def _parse_named_limits(name: str, text: str) -> dict[str, int]:
    """Return the limits that a budget such as ``calls=24 dollars=0.50`` names, by their fields in ``ModelUsage``."""
    parts = dict(part.partition("=")[::2] for part in text.split())
    if parts.keys() - {"calls", "tokens", "seconds", "dollars"} or len(parts) < len(text.split()):
        raise Misconfigured(
            f"{name} is {quote_unless_secret(text)}: give any of calls=… tokens=… seconds=… dollars=…, each once"
        )
    limits: dict[str, int] = {}
    for unit, amount in parts.items():
        if unit == "dollars":
            limits["micros"] = _parse_microdollars(name, amount)
        elif unit == "seconds":
            limits["millis"] = 1000 * parse_whole_number(f"{name}: seconds", amount, 0, _MAX_BUDGET_NUMBER)
        else:
            limits[unit] = parse_whole_number(f"{name}: {unit}", amount, 0, _MAX_BUDGET_NUMBER)
    return limits


def _parse_microdollars(name: str, text: str) -> int:
    """Parse an amount in dollars, such as ``2.50``, and return it in millionths of a dollar."""
    whole, _, fraction = text.partition(".")
    digits = whole + fraction
    fits = len(fraction) <= 6 and len(whole.lstrip("0")) <= _MAX_DOLLAR_DIGITS
    if not digits.isascii() or not digits.isdigit() or not fits:
        raise Misconfigured(
            f"{name}: {quote_unless_secret(text)} is not an amount in dollars: write it as 2.50, "
            f"with at most {_MAX_DOLLAR_DIGITS} digits before the point and six behind"
        )
    return int(whole.lstrip("0") or "0") * _MILLION + int(fraction.ljust(6, "0"))


def _parse_base_url(text: str) -> str | None:
    if not text:
        return None
    return validate_http_url("ECOS_LLM_BASE_URL", text, "http://127.0.0.1:8080/v1")


def _parse_replay_folder(text: str) -> str | None:
    """Return the absolute path in ``ECOS_LLM_REPLAY``, or None if it is not set. The folder must exist."""
    if not text:
        return None
    folder = Path(text).absolute()
    try:
        is_folder = folder.is_dir()
    except OSError:  # a name that is too long, such as a key
        is_folder = False
    if not is_folder:
        raise Misconfigured(
            f"ECOS_LLM_REPLAY: there is no folder {quote_unless_secret(text, path=True)}: "
            "name one that ECOS_LLM_RECORD filled"
        )
    return str(folder)


def _parse_record_folder(text: str) -> str | None:
    """Return the absolute path in ``ECOS_LLM_RECORD``, or None if it is not set.

    This checks that the folder can be created but leaves nothing there, since reading the settings must not
    create a folder.
    """
    if not text:
        return None
    folder = Path(text).absolute()
    try:
        nearest = next(candidate for candidate in (folder, *folder.parents) if not is_missing(candidate))
        with TemporaryDirectory(dir=nearest):
            return str(folder)
    except OSError as error:
        raise Misconfigured(
            f"ECOS_LLM_RECORD: {quote_unless_secret(text, path=True)} cannot be written ({error.strerror}): "
            "name a folder that the bot may make and fill"
        ) from None
