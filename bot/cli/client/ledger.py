"""Opens the database read-only for commands, whether the bot runs or not, with the state of now or of the past."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass
from pathlib import Path

import apsw

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.basics.vocabulary import DraftId, Index, Instant, IssueId, UserId
from bot.cli.caller import CALLER, require_own_process
from bot.cli.client.running_demo import is_demo
from bot.cli.index import FIRST_STEPS_HINT
from bot.cli.output.formatting import print_safe_text, strip_punctuation
from bot.config.folder import find_ledger_to_read, is_folder_of_server
from bot.config.pbft import extract_pbft_member_name
from bot.config.programs import refuse_git_tracked_folder
from bot.config.settings import build_github_web_url
from bot.config.variables import get_data_dir
from bot.features.agents.plan_files.scan_view import add_filed_issues
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.log.file_guard import raise_if_ledger_lost
from bot.log.history import HistoryReader
from bot.log.memory import MemoryHistory
from bot.log.reader import LedgerReader
from bot.log.schema import describe_read_error
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.runtime.recovery import catch_up_state, recover_state, refuse_newer_ledger
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.scan_view import build_scan_view
from bot.orchestrator.sync.log_upgrade import add_missing_plan_entries
from bot.record import codec
from bot.record.entry import CommittedEntry
from bot.record.log_text import format_timestamp
from bot.record.observed import AppIdentitySeen
from bot.record.payload import Decided
from bot.state.imports import is_filled_by_scan
from bot.state.model import State
from bot.system.garbage_collector import pause_garbage_collector
from bot.text.mentions import parse_single_item_reference

type _LoadedState = tuple[State, CommittedEntry]
_LOADED_STATES: ContextVar[list[_LoadedState]] = ContextVar("loaded_states")
"""Within ``reuse_state``: the state of the newest view, if there was one, with its last entry."""


@dataclass(frozen=True, slots=True)
class LedgerView:
    """A readable log, together with the state at one of its entries."""

    history: HistoryReader
    state: State
    api_url: str = ""
    is_only_scan: bool = False
    """Whether a scan filled the log, and its folder is not that of a simulation or of a server that is to start."""

    @property
    def pages_base_url(self) -> str:
        """The base URL of GitHub's web pages."""
        return build_github_web_url(get_app_or_default(self.state).host, self.api_url)

    def build_audience(self) -> Audience:
        """Return the audience for output on the terminal, whose users may read everything."""
        return Audience(self.state, self.history.get_text, self.pages_base_url)

    def resolve_item(self, reference: str) -> IssueId:
        """Return the item that ``reference`` names: ``REPO#12``, ``ALIAS#12``, ``owner/repo#12`` or a URL.

        Raises UserMistake if it names no item of a repository that ecos knows.
        """
        grammar = name_lookup.get_thread_grammar(self.state, get_app_or_default(self.state), None)
        mention = parse_single_item_reference(strip_punctuation(reference), 0, grammar)
        if mention is None and (draft := OPEN_DRAFTS.of(self.state).get(DraftId(reference))):
            name = self.build_audience().render_short_name(draft.item)
            raise UserMistake(f"{reference} is a draft for {name}, not an item.\n  Read it: ecos plan '{name}' --all")
        if mention is None:
            raise UserMistake(
                f"{reference!r} names no item of a repository that ecos knows: write REPO#12, owner/repo#12 or its URL"
            )
        if mention.repo is None:
            raise UserMistake(f"{reference} names no repository: write REPO{strip_punctuation(reference)}")
        resolved = name_lookup.look_up_mention(mention, None, self.state)
        if resolved is None:
            raise UserMistake(
                f"ecos knows no repository as {reference} names it: check the name.\n"
                "  Read a repository: `ecos scan OWNER/REPO`"
            )
        return resolved[1]


@contextmanager
def open_ledger_reader(environment: Mapping[str, str]) -> Iterator[LedgerReader]:
    """Open the database in the data folder for reading. Raises Misconfigured if there is none."""
    path = find_ledger_to_read(get_data_dir(environment))
    if not _has_ledger_file(path):
        raise_if_ledger_lost(path)
        raise Misconfigured(
            f"ECOS_DATA_DIR: no database in {path.parent}; name the bot's folder, if you have one.{FIRST_STEPS_HINT}"
            if environment.get("ECOS_DATA_DIR")
            else f"ecos has no data in this folder. For a bot's folder elsewhere, set ECOS_DATA_DIR.{FIRST_STEPS_HINT}"
        )
    refuse_git_tracked_folder(get_data_dir(environment))
    with LedgerReader(path) as history:
        try:
            refuse_newer_ledger(history.get_newest_fold_version(), history.find_newest_entry("decided"))
            yield history
        except apsw.Error as error:
            raise Misconfigured(f"{path}: {describe_read_error(error)}") from error


def find_pbft_member_name(environment: Mapping[str, str]) -> str | None:
    """Return the name of the PBFT member that owns the database in the data folder, or None if no such member does."""
    path = find_ledger_to_read(get_data_dir(environment))
    with suppress(Misconfigured, Outage, apsw.Error):
        if _has_ledger_file(path):
            with LedgerReader(path) as history:
                return extract_pbft_member_name(history.get_meta("group"))
    return None


def is_scanned(environment: Mapping[str, str]) -> bool:
    """Return whether a scan filled the data folder, and no server has continued with it since."""
    return (app := _read_last_app_account(environment)) is not None and app.is_accountless_scan


def is_served_as_user(environment: Mapping[str, str]) -> bool:
    """Return whether the last server on the data folder ran with a user's token."""
    return (app := _read_last_app_account(environment)) is not None and app.as_user


def _read_last_app_account(environment: Mapping[str, str]) -> AppIdentitySeen | None:
    """Return the account under which ecos made the newest decision in the database, or None if there is no decision."""
    if not _has_ledger_file(find_ledger_to_read(get_data_dir(environment))):
        return None
    with open_ledger_reader(environment) as history:
        newest = history.find_newest_entry("decided")
    decided = codec.decode(newest.entry) if newest else None
    return decided.observed.app if isinstance(decided, Decided) else None


@contextmanager
def open_ledger_view(
    environment: Mapping[str, str], at: Instant | None = None, *, quiet: bool = False
) -> Iterator[LedgerView]:
    """Open the database, and yield it with the state of now, or of the time ``at``.

    Raises UserMistake for a time before the first entry. Unless ``quiet`` is set, it prints a note if a scan
    has read only a part of a repository.
    """
    with open_ledger_reader(environment) as history:
        state = _load_state(history, at)
        is_only_scan = is_filled_by_scan(state) and not (
            is_folder_of_server(get_data_dir(environment)) or is_demo(environment)
        )
        if is_only_scan and state.imports and not quiet:
            names = sorted(str(state.repositories[repo].snapshot.name) for repo in state.imports)
            more = f" and {len(names) - 1} more" if names[1:] else ""
            print_safe_text(
                f"Only a part of {names[0]}{more} is scanned.\n  Read all: `ecos scan {names[0]}`", err=True
            )
        api_url = environment.get("ECOS_GITHUB_API_URL", "").strip()
        state = add_filed_issues(add_missing_plan_entries(state, history), history.get_text)
        yield LedgerView(history, build_scan_view(state), api_url, is_only_scan)


def _load_state(history: HistoryReader, at: Instant | None) -> State:
    """Return the state of now or of the time ``at``. A forwarded command begins with the bot's state."""
    if at is None and (caller := CALLER.get()):
        return catch_up_state(caller.get_state(), history)
    require_own_process()
    index = None if at is None else history.find_index_at_time(at)
    if index == 0:
        raise UserMistake(f"ecos had no data at that time: {_describe_log_start(history)}. Give a later time")
    loaded_states = _LOADED_STATES.get(None)
    with pause_garbage_collector():
        if index is not None or loaded_states is None:
            return recover_state(history, index)
        return _advance_loaded_state(loaded_states, history)


@contextmanager
def reuse_state() -> Iterator[None]:
    """Let each view in this block begin with the state of the one before, since a large state takes seconds to load."""
    token = _LOADED_STATES.set([])
    try:
        yield
    finally:
        _LOADED_STATES.reset(token)


def _advance_loaded_state(loaded_states: list[_LoadedState], history: HistoryReader) -> State:
    """Return the state of now, and keep it. A command may open several databases, so the last entry must match."""
    earlier = next((state for state, entry in loaded_states if entry == history.get_entry(state.applied_index)), None)
    state = recover_state(history) if earlier is None else catch_up_state(earlier, history)
    last_entry = history.get_entry(state.applied_index)
    loaded_states[:] = [(state, last_entry)] if last_entry else []
    return state


def _describe_log_start(history: HistoryReader) -> str:
    first = next(iter(history.read_page(Index(0), 1)), None)
    return f"its log starts at {format_timestamp(first.entry.recorded_at)}" if first else "its log is empty"


@contextmanager
def open_ledger_view_or_empty(environment: Mapping[str, str]) -> Iterator[LedgerView]:
    """Open the database, and yield it with the current state. If ecos never ran, yield an empty log and state."""
    if _has_ledger_file(find_ledger_to_read(get_data_dir(environment))):
        with open_ledger_view(environment) as ledger_view:
            yield ledger_view
    else:
        yield LedgerView(MemoryHistory(), State())


def _has_ledger_file(ledger: Path) -> bool:
    """Return whether the database file exists. Raises Misconfigured if its folder cannot be read."""
    try:
        ledger.stat()
    except FileNotFoundError, NotADirectoryError:
        return False
    except OSError as error:
        raise Misconfigured(
            f"ECOS_DATA_DIR: cannot look into {ledger.parent} ({error.strerror}): name the bot's folder"
        ) from None
    return True


def get_app_or_default(state: State) -> AppIdentitySeen:
    """Return the App's own account on GitHub if the log has it, and otherwise a default account."""
    return state.app or AppIdentitySeen("ecos", UserId(0), "github.com")
