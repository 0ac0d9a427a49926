"""The checks of ``ecos doctor`` for this machine.

They cover the settings of this terminal, the database with its log, the disk, who may read the files with
people's texts or a secret, and whether the bot runs.
"""

import os
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from pathlib import Path

from bot.basics.errors import Misconfigured, Outage
from bot.cli.checkup.diagnosis import Diagnosis, DiagnosisStatus, report_ok, report_warning, report_wrong
from bot.cli.client.loopback import fetch_readiness_checks
from bot.cli.output.formatting import format_count
from bot.config.crews import KEY_FILE_VARIABLE
from bot.config.folder import find_ledger_to_read, list_private_files
from bot.config.settings import find_misspelt_variables, read_settings
from bot.config.variables import NO_AGENT, PRIVATE_KEY_PATH_VARIABLE, PRIVATE_KEY_VARIABLE, VARIABLES, get_data_dir
from bot.crews.settings import EXTRACTIVE
from bot.github.app_auth import load_private_key
from bot.log.reader import LedgerReader
from bot.record.log_text import format_timestamp
from bot.state.model import State
from bot.state.views import list_parked_causes
from bot.system.disk import BYTES_PER_MB, measure_disk_space
from bot.system.private_files import format_restrict_command, format_restrict_key_command, is_exposed
from bot.text.advice import get_advice, get_fact

_VALID_SETTINGS = {"ECOS_APP_ID": "1", PRIVATE_KEY_VARIABLE: "a key", "ECOS_WEBHOOK_SECRET": "a secret"}
"""Valid stand-ins for the required settings, so that one variable can be tested at a time."""
_BOT_SUBJECT = "replica"
_MODEL_VARIABLES = tuple(row.name for row in VARIABLES if row.name.startswith("ECOS_LLM"))
"""The settings of the model. Each may be valid alone, and wrong beside the others."""
_CHOICES_OF_NONE = (
    ("ECOS_LLM", EXTRACTIVE),
    ("ECOS_AGENT", NO_AGENT),
    ("ECOS_PLANNER", NO_AGENT),
    ("ECOS_REVIEWER", NO_AGENT),
)
"""The variables and values which say that the user chose no model, or no agent."""


def check_settings(
    environment: Mapping[str, str], running: bool, *, keyless: bool = False, unused: Collection[str] = ()
) -> Iterator[Diagnosis]:
    """Yield a diagnosis for each setting of this terminal.

    A running bot has its own settings, so missing ones are only a warning if it is ``running``. ``keyless``
    is true for a PBFT replica, which must not have the App's key. ``unused`` names the variables that the bot
    does not need.
    """
    make_diagnosis = report_warning if running else report_wrong
    conflict = None if keyless else _find_setting_error(environment, _MODEL_VARIABLES)
    for name in (row.name for row in VARIABLES if row.name not in (PRIVATE_KEY_PATH_VARIABLE, *unused)):
        if name.startswith(("ECOS_DASHBOARD_", "ECOS_CLIENT_")):
            continue  # see dashboard.py
        variables = (PRIVATE_KEY_VARIABLE, PRIVATE_KEY_PATH_VARIABLE) if name == PRIVATE_KEY_VARIABLE else (name,)
        set_variables = [variable for variable in variables if environment.get(variable, "").strip()]
        fault = _find_setting_error(environment, variables)
        if fault is None and conflict and conflict.startswith((f"{name} ", f"{name}:")):
            fault = conflict
        if keyless and name == PRIVATE_KEY_VARIABLE:
            key_rule = "only the executor may have the App's key"
            yield (
                report_wrong(set_variables[0], f"{key_rule}: unset it here")
                if set_variables
                else report_ok(PRIVATE_KEY_VARIABLE, f"not set: {key_rule}")
            )
        elif (name, environment.get(name, "").strip()) in _CHOICES_OF_NONE:
            yield report_ok(name, "none")
        elif fault is None:
            yield report_ok(name, "set" if set_variables else "default")
        else:
            elsewhere = " (on this terminal; the running bot has its own)" if running else ""
            subject, _, message = fault.partition(" ")
            yield make_diagnosis(subject.removesuffix(":"), f"{message}{elsewhere}")
    yield from (report_warning(name, advice) for name, advice in find_misspelt_variables(environment))


def _find_setting_error(environment: Mapping[str, str], variables: tuple[str, ...]) -> str | None:
    """Validate ``variables`` apart from all other settings, and return the error message, or None if they are valid."""
    valid_settings = {name: value for name, value in _VALID_SETTINGS.items() if name not in variables}
    tested_settings = {name: environment[name] for name in variables if name in environment}
    try:
        parsed = read_settings(valid_settings | tested_settings)
        if PRIVATE_KEY_VARIABLE in variables:
            load_private_key(parsed.private_key, parsed.key_variable)
    except Misconfigured as error:
        return str(error)
    return None


def check_replica(environment: Mapping[str, str]) -> Iterator[Diagnosis]:
    """Check that the bot runs, and yield the results of its own readiness checks."""
    try:
        checks = fetch_readiness_checks(environment)
    except (Misconfigured, Outage) as error:
        fact = get_fact(str(error)).removesuffix(".")
        yield report_wrong(_BOT_SUBJECT, f"{fact}; so GitHub was not asked{get_advice(str(error))}")
        return
    for name, check in checks.items():
        make_diagnosis: Callable[[str, str], Diagnosis] = report_ok if check.get("ok") is True else report_wrong
        yield make_diagnosis(f"replica, {name}", str(check.get("detail", "")))
    if not all(check.get("ok") is True for check in checks.values()):
        yield report_warning("GitHub", "not asked, since the bot is not ready")


def add_wrong_settings(replica: Diagnosis, settings: Iterable[Diagnosis], environment: Mapping[str, str]) -> Diagnosis:
    """Add to the diagnosis of a bot that does not run which ``settings`` would end its start.

    Those that are only missing are left out, since the set-up supplies them.
    """
    wrong_settings = (row.about for row in settings if row.status is DiagnosisStatus.WRONG)
    names = ", ".join(name for name in wrong_settings if environment.get(name, "").strip())
    if replica.about != _BOT_SUBJECT or not names:
        return replica
    fact = f"{get_fact(replica.words)}. First correct {names}, or no bot can start"
    return report_wrong(_BOT_SUBJECT, fact + get_advice(replica.words))


def check_ledger(history: LedgerReader, state: State) -> Iterator[Diagnosis]:
    """Check that the log is intact and that no event is parked."""
    head = history.get_head()
    log_check = history.verify()
    if not log_check.is_valid:
        yield report_wrong(
            "log", f"entry {log_check.bad} is damaged: {log_check.reason}; restore the database from a backup"
        )
    elif head.recorded_at is None:
        yield report_warning("log", "empty: nothing was received yet")
    else:
        yield report_ok(
            "log", f"{log_check.checked} entries, all intact, the last at {format_timestamp(head.recorded_at)}"
        )
    parked_causes = list_parked_causes(state)
    if parked_causes:
        yield report_warning(
            "parked", f"{format_count(len(parked_causes), 'event')} could not be handled\nList them: `ecos parked`"
        )
    else:
        yield report_ok("parked", "nothing")


def check_disk(environment: Mapping[str, str]) -> Diagnosis:
    """Check the free disk space where the database is, or will be.

    There must also be room for a backup, which is as large as the database.
    """
    path = find_ledger_to_read(get_data_dir(environment)).absolute()
    try:
        space = measure_disk_space(path.parent)
        ledger_bytes = path.stat().st_size if os.path.exists(path) else 0  # noqa: PTH110 never raises
    except OSError as error:
        return report_warning("disk", f"cannot be checked: {path.parent}: {error.strerror}")
    message = f"{space.describe()}, where the database takes {ledger_bytes // BYTES_PER_MB:,} MB"
    if not space.is_low and space.free_bytes >= ledger_bytes:
        return report_ok("disk", message)
    make_diagnosis = report_wrong if space.is_full else report_warning
    return make_diagnosis("disk", f"only {message}: make room, since ecos stops when the disk is full")


def check_file_permissions(environment: Mapping[str, str]) -> Iterator[Diagnosis]:
    """Warn of ledger and key files that other users may read, and name the command that prevents it."""
    key_paths = [environment.get(name, "").strip() for name in (PRIVATE_KEY_PATH_VARIABLE, KEY_FILE_VARIABLE)]
    keys = [Path(path) for path in key_paths if os.path.isfile(path)]  # noqa: PTH113 false for a key given as its path
    try:
        ledger_files = list_private_files(get_data_dir(environment))
        exposed = [*filter(is_exposed, ledger_files)]
        warnings = (
            [_report_readable_files(", ".join(map(str, exposed)), format_restrict_command(*exposed))] if exposed else []
        )
        commands = {key: format_restrict_key_command(key, next(iter(ledger_files), None)) for key in keys}
        warnings += [_report_readable_files(str(key), command) for key, command in commands.items() if command]
    except OSError as error:
        yield report_warning("files", f"not all could be checked ({error.strerror}): run this as ecos's user")
        return
    yield from warnings
    if not warnings and (ledger_files or keys):
        checked = ["the database"] * bool(ledger_files) + [*map(str, keys)]
        yield report_ok("files", f"no other user may read {' or '.join(checked)}")


def _report_readable_files(file_names: str, fix_command: str) -> Diagnosis:
    return report_warning("files", f"other users may read {file_names}: run `{fix_command}`")
