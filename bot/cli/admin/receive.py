"""The command ``ecos receive``, which sends one webhook payload to the running bot, or shows what would be decided."""

import hmac
import json
import os
import sys
import uuid
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.basics.vocabulary import DeliveryId
from bot.cli.client import local_bot, loopback
from bot.cli.client.dry_run import DryRun, OfflineGitHub, SendCall, open_read_only_github, render_action_texts
from bot.cli.client.ledger import LedgerView, get_app_or_default, open_ledger_view_or_empty
from bot.cli.output.formatting import show_result
from bot.cli.terminal import json_option, pass_settings
from bot.config.normalization import parse_webhook_secrets
from bot.config.plain_text import NotTextError, decode_text, read_text
from bot.config.policy import compute_policy_hash
from bot.config.settings import Settings, read_settings
from bot.github.app_auth import AppAuth, load_private_key
from bot.github.client import HttpGitHub
from bot.orchestrator.inputs.admission import is_admitted
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.why.log_describer import LogDescriber
from bot.record import codec
from bot.record.action import make_action_id
from bot.record.inbound import Inbound
from bot.record.payload import Decided, make_webhook_cause
from bot.record.text import SALT_BYTES
from bot.state.model import State
from bot.system.clock import wall_clock
from bot.webhooks.translate import IgnoredDelivery, Malformed, Texts, TranslatedDelivery, translate

Environment = Mapping[str, str]

MAX_PAYLOAD_BYTES = 25 * 2**20
"""The size of the largest webhook that GitHub sends."""


@dataclass(frozen=True, slots=True)
class Options:
    """The command-line options of ``ecos receive``."""

    event: str
    payload: str
    delivery: str | None
    dry_run: bool
    offline: bool


@click.command("receive")
@click.option("--event", required=True, metavar="NAME", help="The name of GitHub's event, such as issue_comment.")
@click.option(
    "--payload", required=True, metavar="FILE", help="The file with the event's JSON; - reads standard input."
)
@click.option("--delivery", metavar="GUID", help="The value of the header X-GitHub-Delivery. The default is a new one.")
@click.option("--dry-run", is_flag=True, help="Only show what would be decided; write nothing.")
@click.option("--offline", is_flag=True, help="With --dry-run: ask GitHub nothing either.")
@json_option()
@pass_settings
def receive_command(environment: Environment, /, **given: Any) -> int:
    """Sign one payload and send it to the running bot; or with --dry-run print the decision.

    A dry run reads the database, if there is one, and asks GitHub as the bot would, if a key is set. It shows facts,
    actions and texts, and changes nothing anywhere.
    """
    given["event"] = str(given["event"]).strip().lower()
    options = Options(**given)
    delivery = options.delivery or str(uuid.uuid4())
    body = _read_payload(options.payload)
    if options.offline and not options.dry_run:
        raise click.UsageError("--offline goes with --dry-run: only that can do without GitHub")
    if options.dry_run:
        return _show_dry_run(environment, options, DeliveryId(delivery), body)
    return _send_to_bot(environment, options, delivery, body)


def _read_payload(path: str) -> bytes:
    """Read the payload from a file, or from standard input for ``-``.

    The result is in UTF-8, as GitHub sends it, also if the file is in UTF-16.
    """
    try:
        if path == "-":
            return decode_text(sys.stdin.buffer.read()).encode()
        return read_text(Path(path), MAX_PAYLOAD_BYTES).encode()
    except NotTextError as error:
        raise UserMistake(f"--payload: {path}: {error}") from None
    except OSError as error:
        raise click.BadParameter(f"{path}: {error.strerror}", param_hint="--payload") from None


def _send_to_bot(environment: Environment, options: Options, delivery: str, body: bytes) -> int:
    """Sign the payload as GitHub would, post it to the running bot, print the response, and return the exit code."""
    secret = next(iter(parse_webhook_secrets(environment)), None)
    if secret is None:
        raise Misconfigured("ECOS_WEBHOOK_SECRET is not set: the payload cannot be signed. Set it, or add --dry-run")
    headers = {
        "content-type": "application/json",
        "x-github-event": options.event,
        "x-github-delivery": delivery,
        "x-hub-signature-256": f"sha256={hmac.digest(secret.encode(), body, 'sha256').hex()}",
    }
    response = loopback.post_to_bot(f"{local_bot.read_bot_address(environment)}/webhooks", body, headers)
    cause = f"{environment.get('ECOS_APP_ID', '').strip() or 'ECOS_APP_ID'}:{delivery}"
    if response.status_code == 202:
        text = f"202 committed: {cause}\n`ecos why {delivery}` shows what came of it."
    else:
        text = f"{response.status_code} {response.text.strip() or 'not handled: nothing follows'}"
    show_result({"status": response.status_code, "cause": cause}, [text])
    return 0 if response.status_code in (202, 204) else 1


def _show_dry_run(environment: Environment, options: Options, delivery: DeliveryId, body: bytes) -> int:
    """Decide the webhook in memory, print the decision, and return the exit code. Nothing is written."""
    translated = _translate_webhook(options.event, delivery, body)
    if translated is None:
        notes = ["ecos does not handle this event and action: 204, and nothing happens."]
        show_result({"decided": None, "says": {}, "not_asked": [], "notes": notes}, notes)
        return 0
    settings = _read_dry_run_settings(environment, options.offline)
    with open_ledger_view_or_empty(environment) as ledger_view, _connect_to_github(settings) as ask:
        dry_run = _build_dry_run(ledger_view, settings, ask)
        cause = make_webhook_cause(settings.app_id, delivery)
        notes = list(_list_reasons_to_ignore(ledger_view, dry_run.state, cause, translated))
        if not isinstance(ask, OfflineGitHub):
            dry_run.survey_installation(translated.inbound)
        decided = dry_run.decide(cause, translated.inbound, translated.texts)
        audience = Audience(dry_run.state, dry_run.read_text, settings.item_link_base_url)
        lines = (*_render_decision(translated.inbound, decided, audience, ask), *notes)
        show_result(_describe_decision_as_json(decided, audience, notes, ask), lines)
    return 0


def _translate_webhook(event: str, delivery: DeliveryId, body: bytes) -> TranslatedDelivery | None:
    """Translate a webhook into ecos's own types, or return None if ecos ignores it.

    Raises UserMistake if the payload is malformed.
    """
    try:
        translated = translate(event, delivery, body, Texts(lambda: os.urandom(SALT_BYTES)))
    except Malformed as malformed:
        raise UserMistake(f"ecos would answer 400: {malformed}{_describe_json_error(body)}") from None
    return None if isinstance(translated, IgnoredDelivery) else translated


def _describe_json_error(body: bytes) -> str:
    """Return a suffix for an error message that says where ``body`` is invalid JSON. It is empty for valid JSON."""
    try:
        json.loads(body)
    except json.JSONDecodeError as error:
        return f" (line {error.lineno}: {error.msg})"
    except RecursionError:
        return " (nested too deeply)"
    return ""


def _read_dry_run_settings(environment: Environment, offline: bool) -> Settings:
    """Read the complete settings if GitHub will be asked, and otherwise only those that are set."""
    keys = ("ECOS_APP_ID", "ECOS_PRIVATE_KEY", "ECOS_PRIVATE_KEY_PATH")
    if not offline and any(environment.get(key, "").strip() for key in keys):
        return read_settings(environment, load_private_key)
    return read_settings(environment, complete=False)


@contextmanager
def _connect_to_github(settings: Settings) -> Iterator[SendCall]:
    """Yield a function that sends calls to the real GitHub, or an :class:`OfflineGitHub` if no private key is set."""
    if not settings.private_key:
        yield OfflineGitHub()
        return
    auth = AppAuth(str(settings.app_id), load_private_key(settings.private_key, settings.key_variable), wall_clock)
    with open_read_only_github(HttpGitHub(settings.github_api_url, auth)) as ask:
        yield ask


def _build_dry_run(ledger_view: LedgerView, settings: Settings, ask: SendCall) -> DryRun:
    """Build a ``DryRun`` on a copy of the ledger's state, with the configured policy if there is one."""
    state = ledger_view.state.create_branch()
    if settings.policy is not None:
        state.policy = settings.policy
        state.policy_hash = compute_policy_hash(settings.policy)
    app = get_app_or_default(state) if isinstance(ask, OfflineGitHub) else state.app
    return DryRun(
        state=state,
        words=ledger_view.history.get_text,
        outcome=ask,
        now=wall_clock(),
        host=settings.github_host,
        app=app,
    )


def _list_reasons_to_ignore(
    ledger_view: LedgerView, state: State, cause: str, translated: TranslatedDelivery
) -> Iterator[str]:
    """Yield a note for each reason why the real bot would do nothing with this delivery."""
    if ledger_view.history.find_entries_by_key(cause):
        yield "This delivery is in the log already: nothing would happen."
    if not is_admitted(translated.inbound, state):
        yield "Its owner is not in ecosystem.yml: ecos would answer 204, and nothing would happen."
    elif not is_admitted(translated.inbound, state, translated.repository):
        yield "ecosystem.yml does not select its repository: ecos would answer 204, and nothing would happen."


def _describe_decision_as_json(decided: Decided, audience: Audience, notes: list[str], ask: SendCall) -> dict[str, Any]:
    return {
        "decided": json.loads(codec.to_bytes(decided)),
        "says": dict(render_action_texts(decided, audience)),
        "not_asked": _list_skipped_calls(ask),
        "notes": notes,
    }


def _render_decision(inbound: Inbound, decided: Decided, audience: Audience, ask: SendCall) -> Iterator[str]:
    """Yield the lines of a dry run's report: what was received, the facts, and the actions with their texts."""
    sentences = LogDescriber(audience)
    texts = dict(render_action_texts(decided, audience))
    yield f"received: {sentences.describe_inbound(inbound)}"
    if not isinstance(ask, OfflineGitHub):
        yield from (f"GitHub said: {line}" for line in sentences.describe_observations(decided.observed, inbound))
    yield from (f"found: {fact.describe(sentences)}" for fact in decided.facts)
    for position, action in enumerate(decided.actions):
        name = make_action_id(decided.cause, position)
        yield f"to do: {sentences.describe_action(action)} ({name})"
        yield from (f"    | {line}" for line in texts.get(name, "").splitlines())
    if not decided.facts and not decided.actions:
        yield "nothing would happen"
    yield "\nNothing was written, neither here nor on GitHub."
    if isinstance(ask, OfflineGitHub):
        yield "GitHub was not asked: ecos assumed that nobody has any access and that unknown items do not exist."
        yield from (f"    not asked: {call}" for call in _list_skipped_calls(ask))


def _list_skipped_calls(ask: SendCall) -> list[str]:
    """Return the requests that an offline dry run did not send to GitHub, each as its method and path."""
    return [f"{call.method} {call.path}" for call in ask.calls] if isinstance(ask, OfflineGitHub) else []
