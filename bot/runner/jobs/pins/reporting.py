"""Tells the bot and the user what has become of a pin job."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from bot.features.runs.pin_arguments import MAX_COMMAND_CHARS, PassedTests, PinJob, PinTarget, ReportPins
from bot.runner.jobs.session import JobSession
from bot.runner.parts import RunnerEvent
from bot.toolchains.git_addresses import is_commit_id


@dataclass(frozen=True, slots=True)
class PinReporter:
    """Reports on one try of ``job``, which began at the commit ``head``. Its methods raise Outage."""

    session: JobSession
    job: PinJob
    head: str

    async def report_unchanged_pass(self, passed: PassedTests) -> None:
        if await self.report_pass(passed):
            self._tell_user("needs no newer pin.")

    async def report_pass(self, passed: PassedTests, moved: Sequence[PinTarget] = ()) -> bool:
        """Report a result without stand-ins, and return whether the bot still wants it."""
        name = self.session.parts.profile.name
        report = ReportPins(name, self.job.pull_request, self.head, passed, tuple(moved))
        return await self.session.report(report)

    def announce_push(self, commit: str, moved: Sequence[PinTarget]) -> None:
        pins = ", ".join(
            f"{pin.package} to {pin.target[:7] if is_commit_id(pin.target) else pin.target}" for pin in moved
        )
        self._tell_user(f"has a new commit {commit[:7]}, which moves the pin of {pins}.")

    async def report_obstacle(
        self, obstacle: Literal["release", "fault", "fails"], *, unreleased: tuple[int, ...] = (), command: str = ""
    ) -> None:
        """Report what the job waits for. A fault without a ``command`` means that a person must move the pin."""
        job = self.job
        report = ReportPins(
            profile=self.session.parts.profile.name,
            pull_request=job.pull_request,
            head=self.head,
            obstacle=obstacle,
            unreleased=unreleased,
            command=command[:MAX_COMMAND_CHARS],
        )
        if not await self.session.report(report) or obstacle == job.stage:
            return
        logs = f"`ecos run logs '{job.pull_request}'`"
        if obstacle == "release":
            libraries = ", ".join(row.repository for row in job.libraries if row.id in unreleased)
            self._tell_user(f"waits for you: release {libraries}.")
        elif obstacle == "fails":
            self._tell_user(f"fails its tests with the merged work of its libraries ({logs}).")
        elif command:
            self._tell_user(f"waits for its pin, since `{command}` fails ({logs}).")
        else:
            self._tell_user(f"waits for you to move its pin ({logs}).")

    def _tell_user(self, words: str) -> None:
        self.session.parts.report(RunnerEvent(event="notice", detail=f"{self.job.pull_request} {words}"))
