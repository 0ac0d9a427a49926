"""Writes one draft without a bot, in the replica of a scan.

The draft is asked for and written by the code of a bot. But this replica has no worker that performs actions, and its
client refuses every request other than GET, so the proposal is never posted.
"""

import asyncio
from collections.abc import Callable
from contextlib import AbstractAsyncContextManager, nullcontext
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import OPERATOR_LOGIN, IssueId, IssueRef, Language
from bot.cli.client.targets import ScanTarget
from bot.cli.scan.estimated_rights import EstimatedRights
from bot.cli.scan.github import ReadOnlyGitHub
from bot.cli.scan.replica import SCAN_LIMITS, run_scan_replica
from bot.cli.scan.repositories import Found, RepositoryFinder
from bot.cli.scan.scanner import Scanner
from bot.cli.standalone.agent import StandaloneRunner
from bot.cli.standalone.reading import DraftSourceReader
from bot.commands.catalogue import get_command_spec
from bot.config.settings import Settings, build_github_web_url
from bot.crews.port import Crews
from bot.features.plans.drafts.commands import Docs
from bot.features.plans.drafts.inbounds import CrewReported
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.drafts.texts import describe_activity
from bot.features.plans.drafts.writers.draft_runner import DraftRunner
from bot.features.plans.drafts.writers.draft_writer import build_item_audience
from bot.features.plans.drafts.writers.reports import explain_empty_report
from bot.features.plans.drafts.writers.theory_runner import TheoryRunner
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.why.cause_history import read_cause_events
from bot.record.draft import CrewFault, DraftPurpose, ModelUsage
from bot.record.draft_keys import make_report_cause
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received
from bot.text.mentions import ItemMention

WRITERS: dict[DraftPurpose, type[DraftRunner]] = {
    DraftPurpose.LINK_THEORY: TheoryRunner,
    DraftPurpose.SUMMARY: DraftRunner,
    DraftPurpose.CHANGELOG: DraftRunner,
}
"""The worker for each kind of draft that needs no bot."""
PROGRESS_INTERVAL_SECONDS = 0.2


@dataclass(frozen=True, slots=True)
class StandaloneDraft:
    """A draft that was written without a bot, or the reason why there is none."""

    plan: IssueRef
    report: CrewReported
    text: str
    """The draft as Markdown. It is empty if none could be written."""
    why_empty: str
    """The sentence that says why there is nothing to propose, if that is so."""
    sources: DraftSourceReader
    has_estimated_rights: bool
    is_read_only: bool
    """Whether the token may not push to the plan's repository."""


@dataclass(slots=True)
class DraftSession:
    """One run of ``ecos docs`` without a bot."""

    command: Docs
    target: ScanTarget
    settings: Settings
    github: ReadOnlyGitHub
    crews: Crews
    """What writes the draft. The session closes it."""
    runner: StandaloneRunner | None
    """What runs the agent that may write the draft in place of ``crews``."""
    run_budget: ModelUsage
    day_budget: ModelUsage
    """What the user's bot has left of the day's budget for models."""
    count_usage: Callable[[WorkerContext], AbstractAsyncContextManager[Callable[[], None]]] | None
    """Counts what the model uses, as :func:`bot.cli.standalone.usage.count_model_usage` does. None without a model."""

    async def run(self, folder: Path, on_progress: Callable[[str], None]) -> StandaloneDraft:
        """Read GitHub into a new ledger in ``folder``, and write the draft. Raises UserMistake or Outage."""
        rights = self.github.estimated_rights = EstimatedRights()
        repositories = RepositoryFinder(self.github)
        (home,) = await repositories.find_for_target(self.target)
        host = home.host or self.settings.github_host
        replica = run_scan_replica(
            folder,
            self.github,
            host,
            pages=build_github_web_url(host, self.settings.github_api_url),
            limits=replace(SCAN_LIMITS, run=self.run_budget, day=self.day_budget),
        )
        async with replica as (context, dependencies, replica_task):
            context.crews = self.crews
            scanner = Scanner(context, dependencies, self.github, repositories)
            draft_task = asyncio.create_task(self._read_and_write(scanner, home, rights))
            own_tasks: list[asyncio.Task[Any]] = [draft_task]
            if self.runner:
                context.drafting_profile = self.runner.name
                own_tasks.append(asyncio.create_task(self.runner.serve(context.job_board)))
            tasks = (replica_task, *own_tasks)
            try:
                while not any(task.done() for task in tasks):
                    on_progress(self._describe_progress(scanner))
                    await asyncio.wait(tasks, timeout=PROGRESS_INTERVAL_SECONDS, return_when=asyncio.FIRST_COMPLETED)
                for task in tasks:
                    if task.done():
                        task.result()
                return draft_task.result()
            finally:
                for task in own_tasks:
                    task.cancel()
                await asyncio.gather(*own_tasks, return_exceptions=True)
                await self.crews.close()

    async def _read_and_write(self, scanner: Scanner, home: Found, rights: EstimatedRights) -> StandaloneDraft:
        assert self.target.number is not None, "the target is an issue"
        ref = IssueRef(home.snapshot.name, self.target.number)
        await scanner.adopt_policy(self.settings.policy)
        sources = DraftSourceReader(scanner)
        plan = await sources.fetch_plan(ref)
        # The user has chosen this plan, so its links count. GitHub also hides a private membership from strangers.
        # But an agent can run commands, so it must not read what just anybody wrote.
        if self.runner is None:
            rights.add_insider(ref.repo, plan.author)
        await sources.read_work(home, plan)
        async with self.count_usage(scanner.context) if self.count_usage else nullcontext(lambda: None) as save_usage:
            report = await self._write_draft(scanner, ref, save_usage)
        why_empty = ""
        if report.fault is CrewFault.EMPTY:
            item = IssueId(home.snapshot.id, ref.number)
            audience = build_item_audience(item, scanner.context)
            why_empty = explain_empty_report(item, self.command.purpose, audience, Language.ENGLISH)
        return StandaloneDraft(
            plan=ref,
            report=report,
            text=(report.body and scanner.context.words(report.body)) or "",
            why_empty=why_empty,
            sources=sources,
            has_estimated_rights=bool(rights.repositories),
            is_read_only=home.read_only,
        )

    async def _write_draft(self, scanner: Scanner, ref: IssueRef, on_change: Callable[[], None]) -> CrewReported:
        """Give the command as the operator, have a bot's worker write the draft, and return the worker's report."""
        context = scanner.context
        command = replace(self.command, issue=ItemMention(ref.repo.owner, ref.repo.name, ref.number, 0, 0))
        words = ("docs", *filter(None, get_command_spec(command).words(command)))
        await scanner.submit_inbound(TerminalCommandSubmitted(OPERATOR_LOGIN, words))
        name = next(iter(OPEN_DRAFTS.of(context.state)), None)
        if name is None:
            raise UserMistake(
                f"ecos takes no command for {ref}: check that ecosystem.yml has its owner, and selects it"
            )
        writer = WRITERS[command.purpose](context, scanner.dependencies)
        drafts_changed = context.watch_state(OPEN_DRAFTS.of)
        context.scheduler.start(writer.run(), persistent=writer.persistent)
        while writer.busy:
            await drafts_changed.wait()
            on_change()  # Each call is booked on the draft, and stays spent if this process is killed.
        received = read_cause_events(make_report_cause(name), context.history)[0].payload
        assert isinstance(received, Received), "a cause begins with its inbound"
        assert isinstance(received.inbound, CrewReported), "these writers report nothing else"
        return received.inbound

    def _describe_progress(self, scanner: Scanner) -> str:
        for draft in OPEN_DRAFTS.of(scanner.state).values():
            return describe_activity(draft, Language.ENGLISH) or "Writing the draft"
        return f"{len(scanner.state.items):,} items, {self.github.request_count:,} requests"
