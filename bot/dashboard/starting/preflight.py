"""Shows the operator a plan's preflight, above Approve or on a page of its own."""

from contextlib import suppress
from dataclasses import dataclass, replace
from typing import TypedDict

from bot.dashboard.page import BotParts, Forbidden, Page, Request, Viewer
from bot.dashboard.starting.offers import act_as_operator
from bot.dashboard.translation import message
from bot.errors import Misconfigured, Outage, UserMistake
from bot.features.checks.review_data import NamedItem
from bot.features.preflight.report import CommandOffer, Preflight, PreflightRequest, Problem
from bot.features.preflight.texts import describe_base_test, describe_command_offer, describe_finding, describe_settings
from bot.features.preflight.tools.time_limit import QUICK_CHECK_SECONDS
from bot.system.tasks import wait_for
from bot.vocabulary import IssueId


class PreflightCard(TypedDict):
    """What a preflight has found, in sentences."""

    settings: list[str]
    warnings: list[str]
    bases: list[str]
    """The tests of default branches that have no problem."""
    is_testing: bool
    test_offer: CommandOffer | None


class PreflightPage(TypedDict):
    item: NamedItem | None
    preflight: PreflightCard | None


async def describe_preflight(viewer: Viewer, plan: IssueId | None, parts: BotParts) -> PreflightCard | None:
    """Check ``plan`` or all work, and return the data for ``preflight/card.html``. Only an operator gets any."""
    if not viewer.operates or parts.preflight is None:
        return None
    operator = await act_as_operator(parts)
    request = PreflightRequest(str(operator.format_item_name(plan)) if plan else None)
    preflight = await parts.preflight.check_work(replace(operator, sees=viewer.sees), request)
    if not preflight.repositories:
        return None
    language = parts.state.policy.language
    tests = preflight.base_tests
    offer = await _offer_test_commands(preflight, parts)
    return {
        "settings": describe_settings(preflight, language),
        "warnings": [
            *(
                describe_command_offer(finding, offer, language) or describe_finding(finding, language)
                for finding in preflight.findings
            ),
            *(describe_base_test(test, language) for test in tests if test.has_problem),
        ],
        "bases": [describe_base_test(test, language) for test in tests if not test.has_problem],
        "is_testing": any(test.is_running for test in tests),
        "test_offer": offer,
    }


async def _offer_test_commands(preflight: Preflight, parts: BotParts) -> CommandOffer | None:
    untested = [finding.subject for finding in preflight.findings if finding.problem is Problem.NO_TESTS]
    if untested and parts.preflight and parts.preflight.machine:
        # Without an offer, the warning names the command that makes one.
        with suppress(Outage, Misconfigured, TimeoutError):
            return await wait_for(parts.preflight.machine.offer_tests(untested), QUICK_CHECK_SECONDS)
    return None


async def accept_test_commands(viewer: Viewer, request: Request) -> None:
    """Save the test commands that the form has shown. They will run on the operator's machine."""
    service = request.parts.preflight
    if not (viewer.operates and service and service.machine):
        raise Forbidden(message("Only the operator of ecos up may accept test commands."))
    repositories = viewer.audience.state.repositories.values()
    visible = {str(repository.snapshot.name) for repository in repositories}
    names = sorted(visible.intersection(request.form.get("untested", "").split()))
    try:
        is_saved = await service.machine.accept_tests(names, request.form.get("test_offer", ""))
    except Misconfigured as error:
        raise UserMistake(str(error)) from None
    if not is_saved:
        raise UserMistake(message("The proposed test commands have changed. Read them again."))


@dataclass(frozen=True)
class BaseTestNotice:
    """A sentence on the test of a default branch."""

    text: str
    has_problem: bool


def list_base_test_notices(viewer: Viewer, parts: BotParts) -> list[BaseTestNotice]:
    """List for an operator the tests of default branches that still run or have not passed. It starts none."""
    if not (viewer.operates and parts.preflight and parts.preflight.machine):
        return []
    state = viewer.audience.state
    visible = {str(repository.snapshot.name) for repository in state.repositories.values()}
    return [
        BaseTestNotice(str(describe_base_test(test, parts.state.policy.language)), test.has_problem)
        for test in parts.preflight.machine.list_base_tests()
        if test.repository in visible and test.outcome != "passed"
    ]


async def _show_preflight(viewer: Viewer, request: Request) -> PreflightPage:
    plan = viewer.find_item(**request.path) if request.path else None
    if not viewer.operates:
        raise Forbidden(message("Only the operator may start agents."))
    return {
        "item": viewer.describe_item(plan) if plan else None,
        "preflight": await describe_preflight(viewer, plan, request.parts),
    }


PAGES = tuple(
    Page(
        path,
        message("Before agents start"),
        "preflight/page.html",
        _show_preflight,
        action=accept_test_commands,
        live=False,
    )
    for path in ("/preflight", "/preflight/{owner}/{repo}/{number:int}")
)
