"""Checks that a project's own installer would take no namesake along with the new code of its libraries.

An installer knows nothing of a library's sources, and a link may have been given more of them than a pin brings.
"""

from collections.abc import Sequence
from copy import replace
from pathlib import Path

from bot.runner.agents.log import add_to_log
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.libraries.builds import BuildFailed
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.libraries.unmerged import PinnedSibling, prepare_link
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.set_up import run_set_up


async def check_library_sources(
    tester: CommitTester, target: CheckoutTarget, surroundings: Surroundings, pinned: Sequence[PinnedSibling]
) -> SetUpFailure | None:
    """Link ``pinned`` with only the sources that their pins bring, and return the failure of that.

    Nothing runs unless one of them names a source. In ``surroundings``, the set-up must still get the old libraries.
    Raises Outage, OSError and CannotStart.
    """
    link = prepare_link(tester.parts.profile, target.base.repository, Path("tree"), surroundings.files, pinned)
    if not link.may_lose_sources:
        return None
    add_to_log(tester.log, "=== a check that this project has the sources of its libraries' new packages")
    siblings = {sibling.name: sibling for sibling in (*surroundings.siblings, *(row.sibling for row in pinned))}
    surroundings = replace(surroundings, siblings=[*siblings.values()], unmerged_libraries=pinned, links_like_pins=True)
    try:
        async with tester.check_out(target, surroundings) as (_, launch_spec):
            set_up = await run_set_up(launch_spec, surroundings)
    except BuildFailed as error:
        return error.failure
    # Without the links nothing has been checked, also if it is a mere proposal that has failed.
    return set_up.last_failure
