"""Gathers the description of a set-up that ``ecos wazaa`` checks.

It needs no secret, and sends requests only to the bot of the data folder.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import suppress
from copy import replace
from dataclasses import dataclass
from pathlib import Path

from bot.app.operations import LIST_JOBS
from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.agents.session import call_tool, require_ok
from bot.cli.checkup.design.model import DesignDiagnosis, GroupLayout, InspectedSetup, QueueOverview, report_unchecked
from bot.cli.checkup.design.plans import list_sessions_that_can_diverge
from bot.cli.client.ledger import open_ledger_view_or_empty
from bot.cli.client.remote import call_as_operator
from bot.cli.client.running_demo import is_demo
from bot.cli.client.service import fetch_bot_report
from bot.cluster.group.local import LocalGroup
from bot.cluster.group.roster import MemberRoster
from bot.cluster.group.status import ACTIVE_ROLES, GroupStatus
from bot.config.crews import KEY_FILE_VARIABLE, read_crew_settings
from bot.config.folder import find_ledger_to_read, get_bus_path, get_local_group_path
from bot.config.group import AUTHORITY_NAME, GroupFile, parse_host_and_port
from bot.config.lenient_text import decode_for_search
from bot.config.messaging import LOOPBACK_HOSTS, parse_local_queues, read_remote_settings
from bot.config.pbft import EXECUTOR_NAME, PBFT_GROUP_PREFIX, PbftFile, read_member_file
from bot.config.policy import read_policy
from bot.config.settings import find_misspelt_variables
from bot.config.variables import get_data_dir, read_variables_with_defaults
from bot.features.agents.sessions import operations
from bot.log.history import HistoryReader
from bot.log.reader import LedgerReader
from bot.messaging.bus.queue import JobState
from bot.messaging.bus.sqlite import read_consumer_lag
from bot.messaging.jsonrpc import Nothing
from bot.messaging.tokens import TOKENS_LOG_KEY, GrantIndex, read_token_file
from bot.orchestrator.why.bot_report import BotReport
from bot.record.clients import ApiTokenGrant
from bot.record.plain import from_plain
from bot.record.session import NoteKind, SessionId
from bot.system.clock import wall_clock
from bot.system.small_files import MAX_SMALL_FILE_BYTES, read_small_file

_MemberFiles = Mapping[Path, GroupFile | PbftFile]
_CLEARED_VARIABLES = dict.fromkeys(
    (KEY_FILE_VARIABLE, "ECOS_LLM_RECORD", "ECOS_LLM_REPLAY", "ECOS_URL", "ECOS_TOKEN"), ""
)
"""The environment variables that are overridden with an empty value while the set-up is read."""


@dataclass(frozen=True, slots=True)
class SetupDescription:
    """A set-up, together with the sources that it was read from and any doubts about them."""

    setup: InspectedSetup
    read: list[str]
    """The sources that ``setup`` was read from, as they are shown to the user."""
    doubts: list[DesignDiagnosis]
    """Diagnoses that say why ``setup`` may differ from the set-up that the bot really has."""
    empty: bool
    """Whether nothing was found, so that ``setup`` has only defaults."""


def describe_setup(environment: Mapping[str, str], folder: Path | None, parties: int | None) -> SetupDescription:
    """Describe the set-up from the settings, the database, the group's files and the running bot.

    ``folder`` is the folder with the files of a group, if the user named one. Raises Misconfigured.
    """
    environment = {**environment, **_CLEARED_VARIABLES}
    setting_texts = read_variables_with_defaults(environment)
    data_folder = get_data_dir(environment)
    report = fetch_bot_report(environment)
    policy_path = setting_texts["ECOS_ECOSYSTEM"]
    with open_ledger_view_or_empty(environment) as ledger_view:
        state = ledger_view.state
        ledger = ledger_view.state.applied_index > 0
        owner = ledger_view.history.get_meta("group") if isinstance(ledger_view.history, LedgerReader) else None
        roster = MemberRoster(str(owner).split()[-1], ledger_view.history) if owner else None
        tokens = _read_token_grants(ledger_view.history, data_folder)
    files = (
        _read_group_folder(folder, roster) if folder else _read_default_group_folder(data_folder, roster, ledger=ledger)
    )
    in_redis = setting_texts["ECOS_REDIS_URL"] or report.get("messaging", {}).get("bus") == "Redis"
    unread = (
        None if in_redis else read_consumer_lag(get_bus_path(find_ledger_to_read(data_folder).parent), wall_clock())
    )
    running = report.get("running", True)
    idle = _count_jobs_in_idle_queues(environment) if running else None
    setup = InspectedSetup(
        state=replace(state, policy=read_policy(Path(policy_path))) if policy_path else state,
        ledger=ledger,
        group=_describe_group(files, roster, report),
        parties=parties,
        request_deadline=read_remote_settings(setting_texts).deadline,
        crews=read_crew_settings(setting_texts, environment),
        tokens=tokens,
        queues=QueueOverview(parse_local_queues(setting_texts["ECOS_LOCAL_QUEUES"]), idle, unread),
        deciders={},
    )
    sources = ["the settings", policy_path, *{str(path.parent) for path in files}]
    sources += [str(find_ledger_to_read(data_folder))] if ledger else []
    if running:
        sources.append("the running bot")
        setup = replace(setup, deciders=dict(_fetch_session_deciders(environment, setup)))
    empty = not (ledger or files or running or parties or _has_checked_settings(environment))
    return SetupDescription(setup, [*filter(None, sources)], [*_list_doubts(environment, ledger=ledger)], empty)


def _has_checked_settings(environment: Mapping[str, str]) -> bool:
    """Return whether any of the settings that the design checks read is set."""
    names = ("ECOSYSTEM", "REQUEST_DEADLINE", "CREW_DEADLINE", "LLM", "LOCAL_QUEUES")
    return any(environment.get(f"ECOS_{name}", "").strip() for name in names)


def _list_doubts(environment: Mapping[str, str], *, ledger: bool) -> Iterator[DesignDiagnosis]:
    """Yield a diagnosis for each reason why the description may not match the bot, such as a missing ledger."""
    setting_texts = read_variables_with_defaults(environment)
    if ledger and not setting_texts["ECOS_APP_ID"] and not is_demo(environment):
        reason = "ECOS_APP_ID is not set, so the bot may have other settings than this terminal."
        yield report_unchecked("settings", reason, "Run this with the bot's variables. It needs no secret.")
    if not ledger:
        yield report_unchecked("ledger", f"There is no database in {get_data_dir(environment)}.")
    if not ledger and not setting_texts["ECOS_ECOSYSTEM"]:
        yield report_unchecked("policy", "No ecosystem.yml was read.", "Name it in ECOS_ECOSYSTEM.")
    for name, advice in find_misspelt_variables(environment):
        yield report_unchecked(name, f"{name} {advice}", "Correct its name.")


def _count_jobs_in_idle_queues(environment: Mapping[str, str]) -> dict[str, int] | None:
    """Count the waiting jobs of each queue in which no job runs. Return None if the bot does not list its jobs."""
    try:
        jobs = call_as_operator(environment, LIST_JOBS, Nothing())
    except Outage, UserMistake:
        return None
    busy = {job.queue for job in jobs if job.state is JobState.RUNNING}
    return Counter(job.queue for job in jobs if job.state is JobState.WAITING and job.queue not in busy)


def _read_token_grants(history: HistoryReader, data_folder: Path) -> tuple[ApiTokenGrant, ...]:
    """Return the grants of all tokens: from the log if it has them, and otherwise from the data folder's token file."""
    logged = GrantIndex(history)
    logged.load_from_log()
    return tuple(
        logged.list_grants() if history.find_entries_by_key(TOKENS_LOG_KEY) else read_token_file(data_folder).values()
    )


def _read_member_files(folder: Path) -> _MemberFiles:
    """Read the member files of a group that are in ``folder``, and skip any other YAML files there."""
    try:
        return {
            path: read_member_file(path)
            for path in sorted(folder.glob("*.yml"))
            if path.stem != AUTHORITY_NAME
            if _is_member_file(path)
        }
    except OSError as error:
        raise Misconfigured(f"{error.filename} cannot be read ({error.strerror}): run this as ecos's user") from None


def _is_member_file(path: Path) -> bool:
    if path.stat().st_size > MAX_SMALL_FILE_BYTES:
        return False
    return bool(re.search(r"(?m)^(founder|listen|certificate):", decode_for_search(read_small_file(path))))


def _read_group_folder(folder: Path, roster: MemberRoster | None) -> _MemberFiles:
    """Read the member files in ``folder``, which must all belong to one group, and to that of ``roster`` if
    there is one.

    Raises Misconfigured otherwise.
    """
    files = _read_member_files(folder)
    groups = {file.group for file in files.values()}
    if len(groups) != 1:
        problem = "files of several groups" if groups else "no file of a member"
        raise Misconfigured(f"{folder} has {problem}: give --group the folder that `ecos group init` made")
    if roster and roster.group not in groups:
        raise Misconfigured(
            f"{folder} is not of {roster.group}, whose database is in ECOS_DATA_DIR: change one of the two"
        )
    return files


def _read_default_group_folder(data_folder: Path, roster: MemberRoster | None, *, ledger: bool) -> _MemberFiles:
    """Read the member files from the first of the default folders that has files of the right group.

    The result is empty if none has, or if the database belongs to no group.
    """
    if ledger and roster is None:
        return {}
    own_folders = [data_folder] if roster else []  # it has the file of one member only
    for folder in (LocalGroup(get_local_group_path(data_folder)).group_folder.path, Path("ecos-group"), *own_folders):
        files = _read_member_files(folder).values()
        if files and (roster is None or all(file.group == roster.group for file in files)):
            return _read_group_folder(folder, roster)
    return {}


def _describe_group(files: _MemberFiles, roster: MemberRoster | None, report: BotReport) -> GroupLayout | None:
    """Describe the group's members, machines and consensus engine, or return None if there is no group.

    The members in the database take precedence over the files, since the files of a removed member stay.
    """
    pbft = next((file for file in files.values() if isinstance(file, PbftFile)), None)
    if pbft or (roster and roster.group.startswith(PBFT_GROUP_PREFIX)):
        return _describe_pbft_group(pbft, report if roster else {})
    hosts = {path.stem: file.listen[0] for path, file in files.items()}
    if roster and roster.seats:
        hosts = {name: parse_host_and_port(seat.address)[0] for name, seat in roster.seats.items()}
    etcd = next((file.etcd for file in files.values() if isinstance(file, GroupFile)), None)
    engine: str | None = None
    if etcd:
        engine = "etcd"
    elif files:
        engine = "raft"
    group = GroupLayout(
        {name: _normalize_host(host.lower()) for name, host in hosts.items()}, engine, etcd.endpoints if etcd else ()
    )
    if "group" in report and hosts:
        status = from_plain(GroupStatus, report["group"])
        voting = frozenset(member.name for member in status.members if member.role in ACTIVE_ROLES)
        return replace(group, engine=status.engine, voting=voting)
    return group if hosts or roster else None


def _describe_pbft_group(file: PbftFile | None, report: BotReport) -> GroupLayout:
    """Describe a PBFT group from the running member's report, or else from one member's file.

    Either source is enough, since each lists all members.
    """
    status = from_plain(GroupStatus, report["group"]) if "group" in report else None
    members = status.members if status else file.members if file else ()
    hosts = {member.name: _normalize_host(parse_host_and_port(member.address)[0].lower()) for member in members}
    executor = hosts.pop(EXECUTOR_NAME, None)
    group = GroupLayout(hosts, "pbft", executor=executor)
    if status is None:
        return group
    voting = frozenset(member.name for member in status.members if member.role in ACTIVE_ROLES)
    return replace(group, voting=voting, liars=tuple(lie.name for lie in status.lies))


def _normalize_host(host: str) -> str | None:
    """Return the machine that ``host`` names: "localhost" for any loopback address, and None for a wildcard address."""
    if host in ("0.0.0.0", "::"):  # noqa: S104 it is only read
        return None
    return "localhost" if host in LOOPBACK_HOSTS or host.startswith("127.") else host


def _fetch_session_deciders(
    environment: Mapping[str, str], setup: InspectedSetup
) -> Iterator[tuple[SessionId, frozenset[str]]]:
    """Yield each session whose copies can differ, with the participants who took tasks or wrote decisions in it.

    A session is left out if the bot does not show enough of it to tell whether there are several such
    participants.
    """
    with suppress(Outage, UserMistake):  # the check names the sessions that are missing
        for name in list_sessions_that_can_diverge(setup):
            session = require_ok(call_tool(environment, operations.SHOW, session=name, size=200_000))
            taken_tasks = [task for task in session["tasks"] if task["status"] != NoteKind.TODO]
            writers = frozenset(note["by"] for note in (*taken_tasks, *session["decisions"]))
            if len(writers) > 1 or not {"tasks", "decisions"} & {*session.get("left_out", ())}:
                yield name, writers
