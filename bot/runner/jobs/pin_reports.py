"""Tells the bot and the user what has become of a pin job."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from bot.record.pins import KeptPin
from bot.record.proof import MAX_COMMAND_CHARS
from bot.runner.jobs.session import JobSession
from bot.runner.parts import RunnerEvent
from bot.runner_api.pins import PassedTests, PinJob, PinTarget, ReportPins
from bot.toolchains.git_addresses import is_commit_id


@dataclass(frozen=True, slots=True)
class PinReporter:
    """Reports on one try of ``job``, which began at the commit ``head``. Its methods raise Outage."""

    session: JobSession
    job: PinJob
    head: str

    async def report_pass(
        self, passed: PassedTests, moved: Sequence[PinTarget], kept: Sequence[KeptPin], stale_files: Sequence[str]
    ) -> bool:
        """Report a result without unmerged libraries, and return whether the bot still wants it."""
        report = ReportPins(
            profile=self.session.parts.profile.name,
            pull_request=self.job.pull_request,
            head=self.head,
            passed=passed,
            moved=tuple(moved),
            kept=tuple(kept),
            stale_files=tuple(stale_files),
        )
        is_wanted = await self.session.report(report)
        if is_wanted and kept:
            self._tell_user(f"keeps its old version of {', '.join(pin.package for pin in kept)}.")
        elif is_wanted and not moved:
            self._tell_user("gets the merged work of its libraries without requiring a new version.")
        return is_wanted

    async def report_released(self) -> None:
        """Report that the awaited releases exist, since the test of their pins may take long."""
        profile = self.session.parts.profile.name
        await self.session.report(ReportPins(profile=profile, pull_request=self.job.pull_request, head=self.head))

    def announce_push(self, commit: str, moved: Sequence[PinTarget]) -> None:
        pins = ", ".join(
            f"{pin.package} to {pin.target[:7] if is_commit_id(pin.target) else pin.target}" for pin in moved
        )
        self._tell_user(f"has a new commit {commit[:7]}, which updates {pins}.")

    async def report_obstacle(
        self,
        obstacle: Literal["release", "fault", "fails"],
        *,
        libraries: Sequence[int] = (),
        command: str = "",
        do_old_pins_pass: bool = False,
    ) -> None:
        """Report what the job waits for. A fault without a ``command`` means that a person must move the pin."""
        job = self.job
        report = ReportPins(
            profile=self.session.parts.profile.name,
            pull_request=job.pull_request,
            head=self.head,
            obstacle=obstacle,
            unreleased=tuple(dict.fromkeys(libraries)),
            do_old_pins_pass=do_old_pins_pass,
            command=command[:MAX_COMMAND_CHARS],
        )
        if not await self.session.report(report) or obstacle == job.stage:
            return
        logs = f"`ecos run logs '{job.pull_request}'`"
        if obstacle == "release":
            names = ", ".join(row.repository for row in job.libraries if row.id in libraries)
            self._tell_user(f"waits for you: release {names}.")
        elif obstacle == "fails":
            self._tell_user(f"fails its tests with the merged work of its libraries ({logs}).")
        elif command:
            self._tell_user(f"waits for its pin, the version that it requires, since `{command}` fails ({logs}).")
        else:
            self._tell_user(f"waits for you to update the version that it requires ({logs}).")

    def _tell_user(self, words: str) -> None:
        self.session.parts.report(RunnerEvent(event="notice", detail=f"{self.job.pull_request} {words}"))
