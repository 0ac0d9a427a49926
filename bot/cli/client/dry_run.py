"""Decides a webhook delivery as the bot would, but only in memory, without writing anything.

It runs the bot's own coroutines, one call at a time. It must never send a call that writes.
"""

import asyncio
import os
from collections.abc import Callable, Coroutine, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Index, Instant, TextId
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
from bot.record.action import ActionId, make_action_id
from bot.record.inbound import Inbound, InstallationChanged
from bot.record.observed import AppIdentitySeen
from bot.record.payload import Decided, Payload, Received
from bot.record.text import SALT_BYTES, Text
from bot.state.fold import evolve
from bot.state.model import State
from bot.state.slice import build_slice, list_key_versions

SendCall = Callable[[Call], Outcome]
"""A blocking function that sends one call to GitHub and returns the outcome."""


@dataclass(slots=True)
class OfflineGitHub:
    """A stand-in for GitHub that answers 404 to every call, and records the calls."""

    calls: list[Call] = field(default_factory=list)

    def __call__(self, call: Call) -> Outcome:
        self.calls.append(call)
        return GitHubAnswer(404)


@contextmanager
def open_read_only_github(client: HttpGitHub) -> Iterator[SendCall]:
    """Yield a blocking function that sends one call at a time to the real GitHub, and refuses calls that write."""
    with asyncio.Runner() as runner:

        def send_call(call: Call) -> Outcome:
            if call.is_write:
                raise BrokenInvariant(f"a dry run was about to {call.method} {call.path}")
            return runner.run(client.send(call))

        runner.run(client.__aenter__())
        try:
            yield send_call
        finally:
            runner.run(client.__aexit__(None, None, None))


@dataclass(slots=True)
class DryRun:
    """Makes decisions as the bot does, and applies them only to a state in memory."""

    state: State
    words: Callable[[TextId], str | None]
    """Reads a text from the ledger by its id."""
    outcome: SendCall
    """Sends one call to GitHub, or to its offline stand-in."""
    now: Instant
    host: str
    app: AppIdentitySeen | None
    """The App's own account, if it is known."""
    new: dict[TextId, str] = field(default_factory=dict)
    """The texts that this dry run has come across, which it keeps only in memory."""

    def survey_installation(self, inbound: Inbound) -> None:
        """If the installation of ``inbound`` is unknown, read its repositories from GitHub, as the bot does."""
        source = get_inbound_source(inbound)
        if source is None or source.installation is None or isinstance(inbound, InstallationChanged):
            return
        if source.installation not in self.state.installations:
            for surveyed in run_without_event_loop(survey_installations(lambda: self.state, self.send)):
                for change in build_installation_changes(surveyed, self.state):
                    self.decide(f"survey:{surveyed.installation.id}", change, ())

    def decide(self, cause: str, inbound: Inbound, texts: tuple[Text, ...]) -> Decided:
        """Decide ``inbound``, and apply the decision to the state in memory."""
        self.new |= {text.id: text.content for text in texts}
        dependencies = GatherDependencies(lambda: self.state, lambda: os.urandom(SALT_BYTES), self.host, self.app)
        gathered = run_without_event_loop(gather_inputs(cause, inbound, dependencies, self))
        self.app = gathered.app
        self.new |= {text.id: text.content for text in gathered.texts}
        observed = gathered.to_observed(self.now)
        state_slice = build_slice(self.state, gathered.wanted)
        situation = build_situation_if_current(cause, inbound, observed, state_slice, gathered.looked)
        if situation is None:
            raise BrokenInvariant("the state moved during a dry run, and nobody else holds it")
        decision = decide(inbound, situation)
        based_on = list_key_versions(self.state, gathered.wanted)
        policy = self.state.policy_hash
        decided = Decided(
            cause=cause,
            based_on=based_on,
            observed=observed,
            policy=policy,
            rules=RULES_VERSION,
            facts=decision.facts,
            actions=decision.actions,
        )
        self.apply_payloads(cause, Received(inbound), decided)
        return decided

    def apply_payloads(self, key: str, *payloads: Payload) -> None:
        """Apply ``payloads`` to the state in memory, as if they entered the log."""
        branch = self.state.create_branch()
        for payload in payloads:
            branch.applied_index = Index(branch.applied_index + 1)
            evolve.apply_payload(branch, payload, key, branch.applied_index)
        self.state = branch

    def read_text(self, text: TextId) -> str | None:
        """Return a text by its id, from this dry run or else from the ledger."""
        return self.new.get(text) or self.words(text)

    async def send(self, call: Call) -> Outcome:
        """Send one call to GitHub. This coroutine blocks and never suspends."""
        return self.outcome(call)

    async def send_calls(self, calls: tuple[Call, ...]) -> tuple[Outcome, ...]:
        """Send the calls to GitHub one after the other, and return their outcomes."""
        return tuple(self.outcome(call) for call in calls)

    async def read_texts(self, text_request: TextRequest) -> ParsedTexts:
        """Parse the texts that the request names."""
        return fetch_and_parse_texts(text_request, self.read_text)


def run_without_event_loop[Result](coroutine: Coroutine[None, None, Result]) -> Result:
    """Run a coroutine that never suspends, and return its result. Everything that it awaits must be answered
    at once.
    """
    try:
        coroutine.send(None)
    except StopIteration as stop:
        result: Result = stop.value
        return result
    raise BrokenInvariant("a dry run waited")


def render_action_texts(decided: Decided, audience: Audience) -> Iterator[tuple[ActionId, str]]:
    """Yield the id of each action of the decision with the text that it would write today.

    Actions without a text, such as reactions, are left out.
    """
    for position, action in enumerate(decided.actions):
        repository = audience.state.repositories.get(action.item.repo)
        local_audience = Audience(
            audience.state, audience.words, audience.pages, repository.snapshot if repository else None
        )
        text = get_write_kind(action).render_preview(action, local_audience)
        if text is not None:
            yield make_action_id(decided.cause, position), text
