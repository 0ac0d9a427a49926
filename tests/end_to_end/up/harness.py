"""A sample plan for ``ecos up``, and what its user does on GitHub: edit the proposal and merge a pull request."""

import asyncio

from bot.lab.sandbox import acts
from tests.end_to_end.up.laptop import USER

PLAN = "- [ ] Store harvests\n- [ ] Draw a chart"


async def move_chart_to_app(laptop):
    """Edit the proposal on GitHub: without a model, it has no other repository and no order."""
    (proposal,) = (c for c in laptop.store.comments.values() if "Proposed issues" in c.body)
    first, heading, second = proposal.body.partition("### N2")
    second = second.replace("repository: core", "repository: app").replace("needs:", "needs: N1")
    # GitHub's times are whole seconds, so posting, editing and approving each need their own.
    await asyncio.sleep(1)
    laptop.perform(acts.EditComment(USER, proposal.id, first + heading + second))
    await asyncio.sleep(1)


def merge_only_pull(laptop, repository):
    """Merge the only pull request of ``repository``, after marking it as ready if it is a draft."""
    (pull,) = laptop.list_pulls(repository)
    if pull.branch.draft:
        laptop.act(acts.MarkReady, repository, pull.at.number)
    laptop.act(acts.MergePull, repository, pull.at.number)
