"""Has agents look for commands, and keeps each answer until a person decides. Only the leader runs this."""

from collections.abc import Callable
from functools import partial

from bot.api.caller import Caller
from bot.basics.errors import UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import RepoId
from bot.features.agents.runs.service.agent_callers import validate_profile_name
from bot.features.oversight.preflight.tools.posting import OneResultJob
from bot.features.oversight.preflight.tools.repositories import resolve_repository
from bot.orchestrator.jobs.board import JobBoard
from bot.orchestrator.jobs.job import Job, Readiness, Taker
from bot.orchestrator.jobs.posted import JobFailure
from bot.record.draft import CrewFault
from bot.runner_api.preflight.jobs import COMMAND_SEARCH_KIND, CommandSearchInput, SearchResult, name_search
from bot.runner_api.preflight.report import CommandSearch, SearchRequest
from bot.runner_api.preflight.texts import describe_search

_FAULTS = {
    CrewFault.AGENT_PAUSED: "{name} is paused: `ecos run resume {name}` ends the pause",
    CrewFault.AGENT_LIMIT: "{name} has reached a daily limit: `ecos run set {name}` raises it",
    CrewFault.NO_RUNNER: "no runner of {name} that may work there has taken the job: start one, and ask again",
}
_STOPPED_FAULT = "{name} was stopped: ask again"


class CommandSearches:
    """The newest search of each profile in each repository."""

    def __init__(self, board: JobBoard) -> None:
        self.tell: Callable[[str], None] = lambda _: None
        """Gets a sentence for each search that ends, unless a terminal waits for it."""
        self._board = board
        self._searches: dict[str, CommandSearch] = {}
        self._jobs: dict[str, OneResultJob[SearchResult]] = {}

    def list_searches(self) -> tuple[CommandSearch, ...]:
        return tuple(self._searches.values())

    async def handle_request(self, caller: Caller, request: SearchRequest) -> tuple[CommandSearch, ...]:
        """Do what ``request`` says, and return its search if there is one. Raises UserMistake."""
        subject = name_search(request.profile, request.repository)
        if request.action == "start" and subject not in self._jobs:
            self._start_search(subject, request, caller)
        elif request.action == "discard":
            self._searches.pop(subject, None)
            if job := self._jobs.pop(subject, None):
                job.withdraw()
        return (self._searches[subject],) if subject in self._searches else ()

    def _start_search(self, subject: str, request: SearchRequest, caller: Caller) -> None:
        name, repos = request.repository, frozenset[RepoId]()
        try:
            repository = resolve_repository(name, caller.state)
            name, repos = str(repository.name), frozenset([repository.id])
        except UserMistake:
            if not request.is_done_by_caller:  # A terminal may prepare a repository that ecos does not follow yet.
                raise
        job = Job(
            kind=COMMAND_SEARCH_KIND,
            subject=subject,
            owners=(validate_profile_name(request.profile),),
            is_personal=True,
            needs_owner=not repos,
            needs_grant=True,
            repos=repos,
            own_repos=repos,
            readiness=Readiness.RESERVED if request.is_done_by_caller else Readiness.READY,
            # A person who asks again need not wait for the pause between two tries.
            version=str(caller.ports.now()),
        )
        self._searches[subject] = CommandSearch(request.profile, name)
        self._jobs[subject] = OneResultJob(
            self._board,
            job,
            CommandSearchInput(name),
            SearchResult,
            on_result=partial(self._record_result, request),
            on_failure=partial(self._record_failure, request),
            uses_agent=True,
        )

    def _record_failure(self, request: SearchRequest, failure: JobFailure) -> None:
        fault = failure.detail or _FAULTS.get(failure.fault, _STOPPED_FAULT).format(name=request.profile)
        self._record_result(request, SearchResult(fault=fault), None)

    def _record_result(self, request: SearchRequest, result: SearchResult, taker: Taker | None) -> None:
        subject = name_search(request.profile, request.repository)
        del self._jobs[subject]
        if not all(map(str.isprintable, (*result.lines.setup, *result.lines.test, taker.profile if taker else ""))):
            # A person will paste these lines into a terminal.
            result = SearchResult(fault="its runner has sent a line break or a control character")
        search = self._searches[subject] = replace(
            self._searches[subject],
            is_running=False,
            lines=result.lines,
            note=result.note,
            fault=result.fault,
            remote_profile=taker.profile if taker and not taker.is_operators else None,
        )
        if not request.is_done_by_caller:
            self.tell(describe_search(search))
