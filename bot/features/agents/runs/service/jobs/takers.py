"""Describes the profiles with which a runner asks for jobs, and keeps the stored registrations in step with them."""

from collections.abc import Sequence
from contextlib import suppress
from copy import replace

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import Outage, UserMistake
from bot.features.agents.runs.merge_test_facts import MergeTestRegistrationCalled
from bot.features.agents.runs.service.agent_callers import build_agent_caller, validate_profile_name
from bot.features.agents.runs.service.consent import fetch_writers, read_named_people
from bot.features.agents.runs.service.jobs.merge_tests import MergeTestJobs
from bot.features.agents.runs.service.units import convert_limits_to_settings
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.jobs.job import Job, Taker, TakerReviewer
from bot.record.merge_tests import MergeTestRegistration
from bot.runner_api.jobs import MACHINE_PROFILE, OfferedProfile, TakeJob
from bot.state.feature_tables.merge_tests import MERGE_TEST_REGISTRATIONS


async def describe_takers(caller: Caller, request: TakeJob) -> list[Taker]:
    """Describe the usable profiles of ``request``."""
    profiles = [profile for profile in request.profiles if not profile.fault]
    if caller.grant != OPERATOR_GRANT:
        return [await _describe_taker(caller, request, profile) for profile in profiles[:1]]
    takers = []
    for profile in profiles:
        with suppress(UserMistake):  # It may have run for another bot, or its agent may not be confirmed yet.
            takers.append(await _describe_taker(caller, request, profile))
    return takers


async def add_writers(caller: Caller, taker: Taker, jobs: Sequence[Job]) -> Taker:
    """Return ``taker`` with those who have write access among the people behind ``jobs``. In an outage, none has."""
    if taker.people is None or not taker.people.includes_writers:
        return taker
    requests = (request for job in jobs for request in job.requests)
    with suppress(Outage):
        return replace(taker, writers=await fetch_writers(caller, taker.people, requests))
    return taker


async def build_taker_caller(caller: Caller, profile: str) -> Caller:
    """Return the caller with whose rights ``profile`` does jobs: its agent, or for a machine the operator."""
    if caller.grant == OPERATOR_GRANT and profile == MACHINE_PROFILE:
        return replace(caller, for_terminal=True)
    return await build_agent_caller(caller, profile)


async def _describe_taker(caller: Caller, request: TakeJob, profile: OfferedProfile) -> Taker:
    agent = await build_taker_caller(caller, profile.name)
    reviewer = None
    if offered := profile.reviewer:
        limits = convert_limits_to_settings(offered.limits)
        reviewer = TakerReviewer(validate_profile_name(offered.name), limits, offered.has_wrapper)
    return Taker(
        agent=agent.holder.agent,
        runner=request.runner,
        profile=profile.name,
        kinds=frozenset(profile.kinds),
        works=agent.works,
        is_operators=agent.for_terminal,
        takes_all_jobs=agent.for_terminal or caller.grant.takes_all_jobs,
        has_wrapper=profile.has_wrapper,
        patterns=profile.patterns,
        limits=convert_limits_to_settings(profile.limits),
        reviewer=reviewer,
        plan=agent.resolve_item(request.plan) if request.plan else None,
        only=frozenset(request.only),
        stays=request.stays,
        is_script=profile.is_script,
        people=read_named_people(profile.works_for),
    )


def name_registration(agent: str, runner: str, *, is_operators: bool) -> str:
    # An agent's token must not replace or withdraw the registration of the operator's runner.
    return f"{agent}/{runner}" + ("" if is_operators else " (remote)")


def build_registration(taker: Taker) -> MergeTestRegistration | None:
    is_remote = not taker.is_operators
    has_wrapper = taker.has_wrapper or is_remote  # Only the operator can say that code needs none.
    if not taker.patterns:
        return None
    return MergeTestRegistration(
        taker.agent, taker.patterns, is_remote, has_wrapper, is_remote and taker.takes_all_jobs, taker.is_script
    )


async def store_registration(calls: Calls, name: str, registration: MergeTestRegistration | None) -> bool:
    """Store or withdraw the registration ``name``, and return whether that is news."""
    if MERGE_TEST_REGISTRATIONS.of(calls.replica.state).get(name) == registration:
        return False
    await calls.submit_and_await_decision(MergeTestRegistrationCalled(name, registration))
    return True


async def renew_registrations(calls: Calls, caller: Caller, runner: str, takers: Sequence[Taker]) -> None:
    """Make ``takers`` the stored registrations of ``runner``, from which a request to merge learns who will test it."""
    is_operators = caller.grant == OPERATOR_GRANT
    stored = MERGE_TEST_REGISTRATIONS.of(caller.state).values()
    agents = {registration.profile for registration in stored} if is_operators else {caller.grant.name}
    registrations: dict[str, MergeTestRegistration | None] = dict.fromkeys(sorted(agents))
    registrations |= {taker.agent: build_registration(taker) for taker in takers if MergeTestJobs.name in taker.kinds}
    for agent, registration in registrations.items():
        await store_registration(calls, name_registration(agent, runner, is_operators=is_operators), registration)
