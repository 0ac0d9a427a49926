"""Decides whether the running bot gets an ``ecos docs`` command, or the draft is written without a bot."""

from collections.abc import Mapping, Sequence
from copy import replace
from dataclasses import dataclass
from enum import Enum, auto
from itertools import pairwise

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.client.checkout import find_github_host
from bot.cli.client.default_issue import announce_default_issue, find_first_open_master
from bot.cli.client.ledger import LedgerView, get_app_or_default, open_ledger_view_or_empty
from bot.cli.client.loopback import fetch_readiness_checks
from bot.cli.client.running_demo import is_demo
from bot.cli.client.targets import ScanTarget, parse_target
from bot.cli.index import UNQUOTED_ITEM_HINT
from bot.commands.command import CommandMistake
from bot.commands.parser import parse_terminal_command
from bot.config.variables import is_in_sandbox
from bot.features.plans.drafts.commands import Docs
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.quoted_input import TERMINAL_LINE_ID, add_terminal_line, build_mistake_message
from bot.orchestrator.say import replies
from bot.record.draft import ModelUsage
from bot.record.message import MistakeKind
from bot.state.feature_tables.model_usage import get_model_usage_today
from bot.state.model import State
from bot.system.clock import wall_clock

ISSUE_ADVICE = "write its address on GitHub, or 'OWNER/REPO#12'"


class UnservedReason(Enum):
    NO_BOT = auto()
    STOPPED = auto()
    """The user's bot serves the repository, but does not run."""
    OTHER_REPOSITORIES = auto()
    """The user's bot, running or not, does not serve the repository."""


@dataclass(frozen=True, slots=True)
class UnservedCommand:
    """A ``docs`` command for an issue that no running bot serves."""

    command: Docs
    target: ScanTarget
    reason: UnservedReason
    spent_today: ModelUsage
    """What the bot of the data folder has spent on models."""


def find_unserved_command(environment: Mapping[str, str], words: Sequence[str]) -> UnservedCommand | None:
    """Parse ``words``, unless they are for the running bot. Raises UserMistake or Misconfigured if they are wrong."""
    # The token must not go to the real GitHub for a name that was meant for the simulated one.
    if is_demo(environment) or is_in_sandbox(environment):
        return None
    is_bot_running = _is_bot_running(environment)
    with open_ledger_view_or_empty(environment) as ledger:
        try:
            command, target = _parse_words(environment, words, ledger, may_use_default=not is_bot_running)
        except UserMistake, Misconfigured:
            if is_bot_running:
                return None  # The bot says what is wrong, or knows what is meant.
            raise
        has_bot = is_bot_running or bool(ledger.state.installations and not ledger.is_only_scan)
        is_served = has_bot and _is_served(target, ledger.state)
        spent_today = get_model_usage_today(ledger.state, wall_clock())
    if is_bot_running and is_served:
        return None
    if is_served:
        reason = UnservedReason.STOPPED
    else:
        reason = UnservedReason.OTHER_REPOSITORIES if has_bot else UnservedReason.NO_BOT
    return UnservedCommand(command=command, target=target, reason=reason, spent_today=spent_today)


def _is_bot_running(environment: Mapping[str, str]) -> bool:
    try:
        fetch_readiness_checks(environment)
    except Outage:
        return False
    return True


def _is_served(target: ScanTarget, state: State) -> bool:
    repository = state.resolve_repository_name(target.name)
    is_own = target.owner.casefold() in name_lookup.list_ecosystem_owners(state)
    return is_own and repository is not None and repository.installation is not None


def _parse_words(
    environment: Mapping[str, str], words: Sequence[str], ledger: LedgerView, *, may_use_default: bool
) -> tuple[Docs, ScanTarget]:
    """Return the command in ``words`` and its issue. A short name means what it does in ``ledger``."""
    words = [_shorten_address(word, previous, environment) for previous, word in pairwise(("", *words))]
    state = ledger.state
    command = parse_terminal_command(words, name_lookup.get_thread_grammar(state, get_app_or_default(state), None))
    if isinstance(command, CommandMistake):
        if command.kind is MistakeKind.BAD_REFERENCE:  # The bot's advice has short names, which only it knows.
            raise UserMistake(f"ecos cannot tell which issue that is: {ISSUE_ADVICE}")
        audience = replace(ledger.build_audience(), words=add_terminal_line(words, ledger.history.get_text))
        message = replies.render_reply((build_mistake_message(command, TERMINAL_LINE_ID),), audience)
        raise UserMistake(f"{message}\n{UNQUOTED_ITEM_HINT}" if words[-1] == "--issue" else message)
    assert isinstance(command, Docs), "the first word is docs"
    mention = command.issue
    if mention is None:
        if not (may_use_default and (master := find_first_open_master(environment))):
            raise UserMistake(f"Name the plan with --issue: {ISSUE_ADVICE}.\n{UNQUOTED_ITEM_HINT}")
        return command, parse_target(announce_default_issue(master), "")
    if mention.owner and mention.repo:
        return command, ScanTarget(mention.owner, mention.repo, mention.number)
    if not (mention.repo and (found := name_lookup.look_up_mention(mention, None, state))):
        raise UserMistake(f"ecos cannot tell which issue that is: {ISSUE_ADVICE}")
    name = found[0].snapshot.name
    return command, ScanTarget(name.owner, name.name, found[1].number)


def _shorten_address(word: str, previous_word: str, environment: Mapping[str, str]) -> str:
    """Return an issue's address as ``OWNER/REPO#12``, which the parser knows without a ledger. Other words stay."""
    option, address = word.split("=", 1) if word.startswith("--") and "=" in word else ("", word)
    if "/" not in address or (option or previous_word) in ("--since", "--agent"):
        return word
    target = parse_target(address, find_github_host(environment))
    if target.number is None:
        raise UserMistake(f"{target} is no issue: {ISSUE_ADVICE}")
    return f"{option}={target}" if option else str(target)
