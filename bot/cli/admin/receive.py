"""``ecos receive``: sends one payload to the running bot as GitHub would, or shows what would be decided."""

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

from bot.cli.client import local_bot, loopback
from bot.cli.client.dry_run import Ask, DryRun, OfflineGitHub, asking, says
from bot.cli.client.ledger import Opened, app_of, opened_or_empty
from bot.cli.output.formatting import show_result
from bot.cli.terminal import json_option, pass_settings
from bot.config.given import parse_webhook_secrets
from bot.config.plain_text import NotTextError, decode_text, read_text
from bot.config.policy import compute_policy_hash
from bot.config.settings import Settings, read_settings
from bot.errors import Misconfigured, UserMistake
from bot.github.app_auth import AppAuth, load_private_key
from bot.github.client import HttpGitHub
from bot.orchestrator.inputs.admission import is_admitted
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.why.sentences import LogDescriber
from bot.record import codec
from bot.record.action import make_action_id
from bot.record.inbound import Inbound
from bot.record.payload import Decided, make_webhook_cause
from bot.record.text import SALT_BYTES
from bot.state.model import State
from bot.system.clock import wall_clock
from bot.vocabulary import DeliveryId
from bot.webhooks.translate import Ignored, Malformed, Texts, Translated, translate

Environment = Mapping[str, str]

MOST_PAYLOAD_BYTES = 25 * 2**20
"""GitHub sends no larger webhook."""


@dataclass(frozen=True, slots=True)
class Options:
    event: str
    payload: str
    delivery: str | None
    dry_run: bool
    offline: bool


@click.command("receive")
@click.option("--event", required=True, metavar="NAME", help="GitHub's event: issue_comment, …")
@click.option("--payload", required=True, metavar="FILE", help="Its JSON; - for standard input.")
@click.option("--delivery", metavar="GUID", help="Its X-GitHub-Delivery; a new one otherwise.")
@click.option("--dry-run", is_flag=True, help="Only show what would be decided; write nothing.")
@click.option("--offline", is_flag=True, help="With --dry-run: ask GitHub nothing either.")
@json_option()
@pass_settings
def receive_command(environment: Environment, /, **given: Any) -> int:
    """Sign one payload and send it to the running bot; or with --dry-run print the decision.

    A dry run reads the ledger, if there is one, and asks GitHub as the bot would, if a key is set. It shows facts,
    actions and texts, and changes nothing anywhere.
    """
    options = Options(**given | {"event": str(given["event"]).strip().lower()})
    delivery = options.delivery or str(uuid.uuid4())
    body = _payload(options.payload)
    if options.offline and not options.dry_run:
        raise click.UsageError("--offline goes with --dry-run: only that can do without GitHub")
    if options.dry_run:
        return _rehearse(environment, options, DeliveryId(delivery), body)
    return _hand_over(environment, options, delivery, body)


def _payload(path: str) -> bytes:
    """In UTF-8, as GitHub sends it, whatever the file was saved in."""
    try:
        if path == "-":
            return decode_text(sys.stdin.buffer.read()).encode()
        return read_text(Path(path), MOST_PAYLOAD_BYTES).encode()
    except NotTextError as error:
        raise UserMistake(f"--payload: {path}: {error}") from None
    except OSError as error:
        raise click.BadParameter(f"{path}: {error.strerror}", param_hint="--payload") from None


def _hand_over(environment: Environment, options: Options, delivery: str, body: bytes) -> int:
    secret = next(iter(parse_webhook_secrets(environment)), None)
    if secret is None:
        raise Misconfigured(
            "ECOS_WEBHOOK_SECRET is not set: the payload cannot be signed. Set it, or add --dry-run"
        )
    headers = {
        "content-type": "application/json",
        "x-github-event": options.event,
        "x-github-delivery": delivery,
        "x-hub-signature-256": f"sha256={hmac.digest(secret.encode(), body, 'sha256').hex()}",
    }
    answer = loopback.post(f"{local_bot.address(environment)}/webhooks", body, headers)
    key = f"{environment.get('ECOS_APP_ID', '').strip() or 'ECOS_APP_ID'}:{delivery}"
    if answer.status_code == 202:
        text = f"202 committed: {key}\n`ecos why {delivery}` shows what came of it."
    else:
        text = f"{answer.status_code} {answer.text.strip() or 'not handled: nothing follows'}"
    show_result({"status": answer.status_code, "cause": key}, [text])
    return 0 if answer.status_code in (202, 204) else 1


def _rehearse(environment: Environment, options: Options, delivery: DeliveryId, body: bytes) -> int:
    meaning = _translated(options.event, delivery, body)
    if meaning is None:
        notes = ["ecos does not handle this event and action: 204, and nothing happens."]
        show_result({"decided": None, "says": {}, "not_asked": [], "notes": notes}, notes)
        return 0
    settings = _settings(environment, options.offline)
    with opened_or_empty(environment) as found, _asking(settings) as ask:
        rehearsal = _rehearsal(found, settings, ask)
        cause = make_webhook_cause(settings.app_id, delivery)
        notes = list(_notes(found, rehearsal.state, cause, meaning))
        if not isinstance(ask, OfflineGitHub):
            rehearsal.survey(meaning.inbound)
        decided = rehearsal.decide(cause, meaning.inbound, meaning.texts)
        audience = Audience(rehearsal.state, rehearsal.text, settings.item_link_base_url)
        lines = (*_lines(meaning.inbound, decided, audience, ask), *notes)
        show_result(_document(decided, audience, notes, ask), lines)
    return 0


def _translated(event: str, delivery: DeliveryId, body: bytes) -> Translated | None:
    try:
        meaning = translate(event, delivery, body, Texts(lambda: os.urandom(SALT_BYTES)))
    except Malformed as malformed:
        raise UserMistake(f"ecos would answer 400: {malformed}{_broken_line(body)}") from None
    return None if isinstance(meaning, Ignored) else meaning


def _broken_line(body: bytes) -> str:
    """Where ``body`` is no JSON; nothing if it is."""
    try:
        json.loads(body)
    except json.JSONDecodeError as error:
        return f" (line {error.lineno}: {error.msg})"
    except RecursionError:
        return " (nested too deeply)"
    return ""


def _settings(environment: Environment, offline: bool) -> Settings:
    """All settings; or, if GitHub is not asked, those that are set."""
    keys = ("ECOS_APP_ID", "ECOS_PRIVATE_KEY", "ECOS_PRIVATE_KEY_PATH")
    if not offline and any(environment.get(key, "").strip() for key in keys):
        return read_settings(environment, load_private_key)
    return read_settings(environment, complete=False)


@contextmanager
def _asking(settings: Settings) -> Iterator[Ask]:
    """Asks the real GitHub if there is a key; otherwise :class:`OfflineGitHub`."""
    if not settings.private_key:
        yield OfflineGitHub()
        return
    auth = AppAuth(
        str(settings.app_id),
        load_private_key(settings.private_key, settings.key_variable),
        wall_clock,
    )
    with asking(HttpGitHub(settings.github_api_url, auth)) as ask:
        yield ask


def _rehearsal(found: Opened, settings: Settings, ask: Ask) -> DryRun:
    state = found.state.create_branch()
    if settings.policy is not None:
        state.policy = settings.policy
        state.policy_hash = compute_policy_hash(settings.policy)
    app = app_of(state) if isinstance(ask, OfflineGitHub) else state.app
    return DryRun(
        state=state,
        words=found.history.text,
        outcome=ask,
        now=wall_clock(),
        host=settings.github_host,
        app=app,
    )


def _notes(found: Opened, state: State, cause: str, meaning: Translated) -> Iterator[str]:
    if found.history.by_key(cause):
        yield "This delivery is in the log already: nothing would happen."
    if not is_admitted(meaning.inbound, state):
        yield "Its owner is not in the policy: ecos would answer 204, and nothing would happen."
    elif not is_admitted(meaning.inbound, state, meaning.repository):
        yield "The policy does not select its repository: ecos would answer 204, and nothing would happen."


def _document(decided: Decided, audience: Audience, notes: list[str], ask: Ask) -> dict[str, Any]:
    return {
        "decided": json.loads(codec.to_bytes(decided)),
        "says": dict(says(decided, audience)),
        "not_asked": _unasked(ask),
        "notes": notes,
    }


def _lines(inbound: Inbound, decided: Decided, audience: Audience, ask: Ask) -> Iterator[str]:
    say = LogDescriber(audience)
    texts = dict(says(decided, audience))
    yield f"received: {say.describe_inbound(inbound)}"
    if not isinstance(ask, OfflineGitHub):
        yield from (
            f"GitHub said: {line}" for line in say.describe_observations(decided.observed, inbound)
        )
    yield from (f"found: {say.describe_fact(fact)}" for fact in decided.facts)
    for place, action in enumerate(decided.actions):
        name = make_action_id(decided.cause, place)
        yield f"to do: {say.describe_action(action)} ({name})"
        yield from (f"    | {line}" for line in texts.get(name, "").splitlines())
    if not decided.facts and not decided.actions:
        yield "nothing would happen"
    yield "\nNothing was written, neither here nor on GitHub."
    if isinstance(ask, OfflineGitHub):
        yield "GitHub was not asked: ecos assumed that nobody has any rights and that unknown items do not exist."
        yield from (f"    not asked: {call}" for call in _unasked(ask))


def _unasked(ask: Ask) -> list[str]:
    return (
        [f"{call.method} {call.path}" for call in ask.calls]
        if isinstance(ask, OfflineGitHub)
        else []
    )
