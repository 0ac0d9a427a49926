"""Decides a delivery without receiving it: gathers and decides as the bot does, but writes nothing.

It runs the bot's own coroutines, one call at a time. It must never send a call that writes.
"""

import asyncio
import os
from collections.abc import Callable, Coroutine, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import TypeVar

from bot.errors import BrokenInvariant
from bot.github.client import HttpGitHub
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.orchestrator.act.write_table import get_write_kind
from bot.orchestrator.decide.gather import GatherDependencies, gather_inputs
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.orchestrator.inputs.situation import ParsedTexts, TextRequest, build_situation_if_current
from bot.orchestrator.inputs.text_parsing import fetch_and_parse_texts
from bot.orchestrator.rules.ruleset import RULES_VERSION, decide
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.survey import build_installation_changes, survey_installations
from bot.record.action import (
    ActionId,
    make_action_id,
)
from bot.record.inbound import Inbound, InstallationChanged
from bot.record.observed import AppSeen
from bot.record.payload import Decided, Payload, Received
from bot.record.text import SALT_BYTES, Text
from bot.state.fold import evolve
from bot.state.model import State
from bot.state.slice import build_slice, list_key_versions
from bot.vocabulary import Index, Instant, TextId

Ask = Callable[[Call], Outcome]
Result = TypeVar("Result")


@dataclass(slots=True)
class OfflineGitHub:
    """Replaces GitHub: answers 404 to every call, and records the calls."""

    calls: list[Call] = field(default_factory=list)

    def __call__(self, call: Call) -> Outcome:
        self.calls.append(call)
        return GitHubAnswer(404)


@contextmanager
def asking(client: HttpGitHub) -> Iterator[Ask]:
    """Asks the real GitHub, one call at a time."""
    with asyncio.Runner() as runner:

        def ask(call: Call) -> Outcome:
            if call.is_write:
                raise BrokenInvariant(f"a dry run was about to {call.method} {call.path}")
            return runner.run(client.send(call))

        runner.run(client.__aenter__())
        try:
            yield ask
        finally:
            runner.run(client.__aexit__(None, None, None))


@dataclass(slots=True)
class DryRun:
    """What a decision needs. ``words``: reads a text of the ledger; ``app``: the App's own account, if known."""

    state: State
    words: Callable[[TextId], str | None]
    outcome: Ask
    now: Instant
    host: str
    app: AppSeen | None
    new: dict[TextId, str] = field(default_factory=dict)

    def survey(self, inbound: Inbound) -> None:
        """If the installation of ``inbound`` is unknown, read its repositories from GitHub, as the bot does."""
        source = get_inbound_source(inbound)
        if (
            source is None
            or source.installation is None
            or isinstance(inbound, InstallationChanged)
        ):
            return
        if source.installation not in self.state.installations:
            for found in at_once(survey_installations(lambda: self.state, self.send)):
                for piece in build_installation_changes(found, self.state):
                    self.decide(f"survey:{found.installation.id}", piece, ())

    def decide(self, cause: str, inbound: Inbound, texts: tuple[Text, ...]) -> Decided:
        """Decide ``inbound``, and apply the decision to the state in memory."""
        self.new |= {text.id: text.content for text in texts}
        around = GatherDependencies(
            lambda: self.state, lambda: os.urandom(SALT_BYTES), self.host, self.app
        )
        gathered = at_once(gather_inputs(cause, inbound, around, self))
        self.app = gathered.app
        self.new |= {text.id: text.content for text in gathered.texts}
        observed = gathered.to_observed(self.now)
        known = build_slice(self.state, gathered.wanted)
        situation = build_situation_if_current(cause, inbound, observed, known, gathered.looked)
        if situation is None:
            raise BrokenInvariant("the state moved during a rehearsal, and nobody else holds it")
        found = decide(inbound, situation)
        based_on = list_key_versions(self.state, gathered.wanted)
        policy = self.state.policy_hash
        decided = Decided(
            cause=cause,
            based_on=based_on,
            observed=observed,
            policy=policy,
            rules=RULES_VERSION,
            facts=found.facts,
            actions=found.actions,
        )
        self.record(cause, Received(inbound), decided)
        return decided

    def record(self, key: str, *payloads: Payload) -> None:
        """Apply ``payloads`` to the state in memory, as if they entered the log."""
        branch = self.state.create_branch()
        for payload in payloads:
            branch.applied = Index(branch.applied + 1)
            evolve.apply_payload(branch, payload, key, branch.applied)
        self.state = branch

    def text(self, text: TextId) -> str | None:
        return self.new.get(text) or self.words(text)

    async def send(self, call: Call) -> Outcome:
        return self.outcome(call)

    async def send_calls(self, calls: tuple[Call, ...]) -> tuple[Outcome, ...]:
        return tuple(self.outcome(call) for call in calls)

    async def read_texts(self, look: TextRequest) -> ParsedTexts:
        return fetch_and_parse_texts(look, self.text)


def at_once(work: Coroutine[None, None, Result]) -> Result:
    """Run a coroutine that never waits: everything that it awaits is answered at once."""
    try:
        work.send(None)
    except StopIteration as end:
        result: Result = end.value
        return result
    raise BrokenInvariant("a rehearsal waited")


def says(decided: Decided, audience: Audience) -> Iterator[tuple[ActionId, str]]:
    """The text that each action would write today; reactions have none."""
    for place, action in enumerate(decided.actions):
        known = audience.state.repositories.get(action.item.repo)
        here = Audience(
            audience.state, audience.words, audience.pages, known.snapshot if known else None
        )
        text = get_write_kind(action).shown(action, here)
        if text is not None:
            yield make_action_id(decided.cause, place), text
