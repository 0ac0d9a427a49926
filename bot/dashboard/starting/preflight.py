"""Shows the operator a plan's preflight, above Approve or on a page of its own."""

import asyncio
from contextlib import suppress
from copy import replace
from dataclasses import dataclass
from typing import TypedDict

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import IssueId
from bot.dashboard.page import BotParts, Forbidden, Page, Request, Viewer
from bot.dashboard.starting.buttons import act_as_operator
from bot.dashboard.starting.command_forms import handle_command_buttons, list_visible_repositories
from bot.dashboard.starting.command_rows import RepositoryRow, list_repository_rows
from bot.dashboard.translation import message
from bot.features.oversight.review.data import NamedItem
from bot.runner_api.preflight.report import PreflightRequest, Problem, ProposedCommands
from bot.runner_api.preflight.texts import (
    describe_base_test,
    describe_obstacle,
    describe_other_clone,
    describe_proposed_commands,
    describe_search,
    describe_settings,
)
from bot.runner_api.preflight.time_limit import QUICK_CHECK_SECONDS
from bot.system.tasks import wait_for


class PreflightCard(TypedDict):
    """What a preflight has found, in sentences."""

    settings: list[str]
    warnings: list[str]
    bases: list[str]
    """The tests of base branches that have no problem."""
    is_testing: bool
    test_offer: ProposedCommands | None
    without_commands: list[str]
    """The repositories with code for which ecos neither has nor proposes a test command."""
    repositories: list[RepositoryRow]
    """The commands of each repository, if a runner has reported them."""


class PreflightPage(TypedDict):
    item: NamedItem | None
    preflight: PreflightCard | None


async def describe_preflight(
    viewer: Viewer,
    plan: IssueId | None,
    parts: BotParts,
    *,
    repository: str | None = None,
    offers_adoption: bool = False,
) -> PreflightCard | None:
    """Check ``plan``, ``repository`` or all work, for ``preflight/card.html``. Only an operator gets any data.

    A page that ``offers_adoption`` explains that itself, and gets no warning about it.
    """
    if not viewer.operates or parts.preflight is None:
        return None
    operator = await act_as_operator(parts)
    request = PreflightRequest(str(operator.format_item_name(plan)) if plan else None, repository=repository)
    preflight = await parts.preflight.check_work(replace(operator, sees=viewer.sees), request)
    if not preflight.repositories:
        return None
    language = parts.state.policy.language
    tests = preflight.base_tests
    searches = (await parts.preflight.fetch_later_results(operator)).searches
    can_edit = parts.preflight.editor is not None
    local = [expected for expected in preflight.commands if not expected.is_remote]
    lacking = {expected.repository for expected in local if not expected.test}
    with_code = [obstacle for obstacle in preflight.findings if not obstacle.has_only_documents]
    untested = [row.subject for row in with_code if row.problem is Problem.NO_TESTS and row.subject in lacking]
    # Proposing commands reads a repository's manifests, which is too much for all repositories with work.
    tested = {expected.repository for expected in local if (plan or repository) and expected.test}.difference(untested)
    proposed, *additions = await asyncio.gather(
        _fetch_proposed_commands(untested, parts), *(_fetch_proposed_commands([name], parts) for name in sorted(tested))
    )
    offered = proposed.commands if proposed else {}
    notes = [row for row in preflight.findings if row.has_nothing_to_run and row.subject not in offered]
    obstacles = [row for row in preflight.findings if row not in notes]
    return {
        "settings": [*describe_settings(preflight, language), *(describe_obstacle(note, language) for note in notes)],
        "warnings": [
            *(
                describe_proposed_commands(obstacle, proposed, language) or describe_obstacle(obstacle, language)
                for obstacle in obstacles
                if not (offers_adoption and obstacle.problem is Problem.NOT_ADOPTED)
            ),
            *(describe_base_test(test, language) for test in tests if test.has_problem),
            *(describe_other_clone(test, language) for test in tests if test.tests_of_other_clone),
        ],
        "bases": [describe_base_test(test, language) for test in tests if not test.has_problem],
        "is_testing": any(test.is_running for test in tests),
        "test_offer": proposed,
        "without_commands": [row.subject for row in obstacles if row.subject in {*untested} - {*offered}],
        "repositories": list_repository_rows(
            preflight, searches, [*filter(None, additions)], language, can_edit=can_edit
        ),
    }


async def _fetch_proposed_commands(repositories: list[str], parts: BotParts) -> ProposedCommands | None:
    if repositories and parts.preflight and parts.preflight.editor:
        # Without proposed commands, the warning names the command that proposes some.
        with suppress(Outage, Misconfigured, TimeoutError):
            return await wait_for(parts.preflight.editor.offer_tests(repositories), QUICK_CHECK_SECONDS)
    return None


@dataclass(frozen=True)
class BaseTestNotice:
    """A sentence on the test of a base branch, or on an agent's search for its commands."""

    text: str
    has_problem: bool
    stops_work: bool = False
    """Whether pages show it among the needs. All others are folded into one line."""


async def list_base_test_notices(viewer: Viewer, parts: BotParts) -> list[BaseTestNotice]:
    """List for an operator the tests of base branches that run or have a problem, and the searches of agents."""
    if not (viewer.operates and parts.preflight):
        return []
    results = await parts.preflight.fetch_later_results(await act_as_operator(parts))
    language = parts.state.policy.language
    visible = list_visible_repositories(viewer)
    tests = (test for test in results.base_tests if test.has_problem or test.outcome is None)
    return [
        *(
            BaseTestNotice(describe_base_test(test, language), test.has_problem, test.stops_work)
            for test in tests
            if test.repository in visible
        ),
        *(
            BaseTestNotice(describe_search(search, language), has_problem=not search.is_running)
            for search in results.searches
            if search.repository in visible
        ),
    ]


async def _show_preflight(viewer: Viewer, request: Request) -> PreflightPage:
    plan = viewer.find_item(**request.path) if request.path else None
    if not viewer.operates:
        raise Forbidden(message("Only the person who runs ecos may start agents."))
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
        action=handle_command_buttons,
        live=False,
    )
    for path in ("/preflight", "/preflight/{owner}/{repo}/{number:int}")
)
