"""The environment variables for crews: which interpreter they run in, which model they use, and what it may cost."""

import os
import re
import sys
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from importlib.util import find_spec
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.config.plain_text import unquoted
from bot.config.values import Faults, http_address, key_file, repeated, whole_number
from bot.config.variables import is_credential
from bot.crews.llm.providers import route
from bot.crews.settings import EXTRACTIVE, SPLIT_RUN, UNBOUNDED, CrewSettings, Model, Price
from bot.errors import Misconfigured
from bot.record.draft import ModelUsage
from bot.system.places import PROXY_VARIABLES, SYSTEM_VARIABLES, get_venv_python
from bot.vocabulary import Duration

KEY_FILE = "ECOS_LLM_KEY_FILE"
KEY_VARIABLE = "ECOS_LLM_KEY_VARIABLE"
READS_CODE = "ECOS_LLM_READS_CODE"
BUDGETS = ("ECOS_LLM_RUN_BUDGET", "ECOS_LLM_DAY_BUDGET")
PASSED_ON = (
    *("PATH", "LANG", "LC_ALL", "SSL_CERT_FILE", "SSL_CERT_DIR"),
    *PROXY_VARIABLES,
    *SYSTEM_VARIABLES,
)
"""All variables of the bot's environment that crews get: how programs are found, and how a provider is reached."""

LONGEST_RUN = 86_400
"""Seconds of a day; the budget of a day covers no longer run."""
SMALLEST_CONTEXT = 2_048
"""Tokens for the instructions, one pair and an answer."""
_MOST_TOKENS = 100_000_000
_NAMED = re.compile(r"(?:export )?\w+_API_KEY=")
_MILLION = 1_000_000
_MOST = 10**12
"""The largest number in a budget."""
_DEAREST_DIGITS = 9


def read_crew_settings(given: Mapping[str, str], environment: Mapping[str, str]) -> CrewSettings:
    """The settings in the variables ``given`` (defaults filled in). Raises Misconfigured."""
    faults = Faults()
    deadline = "ECOS_CREW_DEADLINE"

    def number(name: str, least: int, most: int) -> int:
        return faults.of(whole_number, name, given[name], least, most)

    name = faults.of(_model, given["ECOS_LLM"])
    model = Model(
        name=name,
        base_url=faults.of(_base_url, given["ECOS_LLM_BASE_URL"]),
        key=faults.of(_key, given["ECOS_LLM"], given[KEY_FILE], environment),
        price=faults.of(_price, given["ECOS_LLM_PRICE"]),
        context=number("ECOS_LLM_CONTEXT", SMALLEST_CONTEXT, _MOST_TOKENS),
        answer_tokens=number("ECOS_LLM_ANSWER_TOKENS", 16, _MOST_TOKENS),
        record=faults.of(_kept_in, given["ECOS_LLM_RECORD"]),
        replay=faults.of(_tape_folder, given["ECOS_LLM_REPLAY"]),
    )
    run, day = (faults.of(_budget, budget, given[budget]) for budget in BUDGETS)
    seconds, timeout = (number(name, 1, LONGEST_RUN) for name in (deadline, "ECOS_LLM_TIMEOUT"))
    reads_code = faults.of(read_consent, given[READS_CODE])
    if given["ECOS_LLM_RECORD"] and given["ECOS_LLM_REPLAY"]:
        faults.add("ECOS_LLM_RECORD and ECOS_LLM_REPLAY are both set: keep one")
    faults.end()
    model = replace(model, timeout=Duration(1000 * timeout))
    route(model)
    # A slow model needs one setting, not three: the limits of a run that are not set grow with the timeout.
    slower = max(1, model.timeout / Model().timeout)
    split_run = split_deadline = None
    if not environment.get(deadline, "").strip():
        seconds = min(round(seconds * slower), LONGEST_RUN)
        split_deadline = Duration(max(1000 * seconds, SPLIT_RUN.millis))
    if not environment.get(BUDGETS[0], "").strip():
        run = replace(run, millis=round(run.millis * slower))
        split_millis = max(run.millis, SPLIT_RUN.millis)
        split_run = replace(SPLIT_RUN if reads_code else run, millis=split_millis)
    if model.unpriced and min(run.micros, day.micros) < UNBOUNDED:
        raise Misconfigured(
            "ECOS_LLM_PRICE is not set, so a budget in dollars cannot be checked: "
            "give dollars for a million tokens, as 2.50/10"
        )
    return CrewSettings(
        python=crew_python(given["ECOS_CREW_PYTHON"]),
        model=model,
        reads_code=reads_code,
        run=run,
        day=day,
        deadline=Duration(1000 * seconds),
        split_run=split_run,
        split_deadline=split_deadline,
        environment=tuple((name, environment[name]) for name in PASSED_ON if name in environment),
    )


def crew_python(text: str = "") -> Path:
    """As given; else the bot's own if it has CrewAI (the extra ``crew``); else that of ``make setup``."""
    if text:
        return Path(text).absolute()
    if find_spec("crewai") is not None:
        return Path(sys.executable)
    return get_venv_python(Path(f"{sys.prefix}-crew"))


def read_consent(text: str) -> bool:
    """Read the value of ``ECOS_LLM_READS_CODE``. Raises Misconfigured."""
    if text.casefold() not in ("true", "false"):
        raise Misconfigured(f"{READS_CODE} is {repeated(text)}: give true or false")
    return text.casefold() == "true"


def _model(name: str) -> str:
    if name != EXTRACTIVE and (len(name.split()) > 1 or not all(name.partition("/"))):
        raise Misconfigured(f"ECOS_LLM is {repeated(name)}: give {EXTRACTIVE}, or provider/model")
    return name


def name_key_variable(model: str, environment: Mapping[str, str]) -> str:
    """Return the variable that the user named, or else the provider's own, such as ``OPENAI_API_KEY``.

    Raises Misconfigured, whose message does not repeat what may be the key itself.
    """
    named = environment.get(KEY_VARIABLE, "").strip()
    if not named:
        provider = model.partition("/")[0].upper().replace("-", "_")
        return f"{provider}_API_KEY"
    if not re.fullmatch(r"[A-Za-z_]\w*", named, re.ASCII):
        raise Misconfigured(f"{KEY_VARIABLE}: write only a variable's name, such as GATEWAY_KEY")
    if is_credential(named, environment.get(named, "")):
        raise Misconfigured(
            f"{KEY_VARIABLE}: a model gets no credential for GitHub or ecos: name another variable"
        )
    return named


def _key(model: str, path: str, environment: Mapping[str, str]) -> str | None:
    """The key in the file; else in its variable."""
    if not path:
        return unquoted(environment.get(name_key_variable(model, environment), "")).strip() or None
    words = _key_in(key_file(KEY_FILE, path, "the file with the provider's key")).split()
    if len(words) != 1:
        wrong = "holds more than one word" if words else "is empty"
        raise Misconfigured(
            f"{KEY_FILE}: {path} {wrong}: put the provider's key there, and nothing else"
        )
    return words[0]


def _key_in(text: str) -> str:
    """The key without quotes and without the name of its variable: ``OPENAI_API_KEY="…"``."""
    return unquoted(_NAMED.sub("", text.strip()))


def model_secrets(environment: Mapping[str, str]) -> set[str]:
    """Everything that may be the key or the password of a model, even if the settings are wrong."""
    keys = [value.strip() for name, value in environment.items() if name.endswith("_API_KEY")]
    keys.append(unquoted(environment.get(environment.get(KEY_VARIABLE, "").strip(), "")).strip())
    path, address = (environment.get(name, "").strip() for name in (KEY_FILE, "ECOS_LLM_BASE_URL"))
    with suppress(Misconfigured):
        if os.path.isfile(path):  # noqa: PTH113 false for a key given as its path; and a pipe is read once
            keys.append(_key_in(key_file(KEY_FILE, path, "")))
    with suppress(ValueError):  # The address may be malformed.
        keys.extend(Model(base_url=address).secrets())
    return {secret for key in keys for secret in Model(key=key).secrets()}


def _price(text: str) -> Price | None:
    if not text:
        return None
    prompt, _, answer = text.partition("/")
    name = "ECOS_LLM_PRICE"
    return Price(_dollars(name, prompt), _dollars(name, answer or prompt))


def _budget(name: str, text: str) -> ModelUsage:
    """``calls=24 tokens=200000 seconds=300 dollars=0.50``; without ``dollars`` money is not bounded."""
    parts = dict(part.partition("=")[::2] for part in text.split())
    unknown = parts.keys() - {"calls", "tokens", "seconds", "dollars"}
    missing = {"calls", "tokens", "seconds"} - parts.keys()
    if unknown or missing or len(parts) < len(text.split()):
        raise Misconfigured(
            f"{name} is {repeated(text)}: give calls=… tokens=… seconds=… and, if money is bounded, dollars=…"
        )
    return ModelUsage(
        calls=whole_number(f"{name}: calls", parts["calls"], 0, _MOST),
        tokens=whole_number(f"{name}: tokens", parts["tokens"], 0, _MOST),
        millis=1000 * whole_number(f"{name}: seconds", parts["seconds"], 0, _MOST),
        micros=_dollars(name, parts["dollars"]) if "dollars" in parts else UNBOUNDED,
    )


def _dollars(name: str, text: str) -> int:
    """The amount in millionths of a dollar."""
    whole, _, part = text.partition(".")
    digits = whole + part
    fits = len(part) <= 6 and len(whole.lstrip("0")) <= _DEAREST_DIGITS
    if not digits.isascii() or not digits.isdigit() or not fits:
        raise Misconfigured(
            f"{name}: {repeated(text)} is not an amount in dollars: write it as 2.50, "
            f"with at most {_DEAREST_DIGITS} digits before the point and six behind"
        )
    return int(whole.lstrip("0") or "0") * _MILLION + int(part.ljust(6, "0"))


def _base_url(text: str) -> str | None:
    if not text:
        return None
    return http_address("ECOS_LLM_BASE_URL", text, "http://127.0.0.1:8080/v1")


def _tape_folder(text: str) -> str | None:
    if not text:
        return None
    folder = Path(text).absolute()
    try:
        found = folder.is_dir()
    except OSError:  # a name that is too long, such as a key
        found = False
    if not found:
        raise Misconfigured(
            f"ECOS_LLM_REPLAY: there is no folder {repeated(text, path=True)}: name one that ECOS_LLM_RECORD filled"
        )
    return str(folder)


def _kept_in(text: str) -> str | None:
    """Check that the folder can be made, but leave nothing there: reading the settings must not make a folder."""
    if not text:
        return None
    folder = Path(text).absolute()
    try:
        nearest = next(one for one in (folder, *folder.parents) if one.exists())
        with TemporaryDirectory(dir=nearest):
            return str(folder)
    except OSError as error:
        raise Misconfigured(
            f"ECOS_LLM_RECORD: {repeated(text, path=True)} cannot be written ({error.strerror}): "
            "name a folder that the bot may make and fill"
        ) from None
