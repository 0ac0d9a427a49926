"""Says which open work outside a plan its new issues will wait for. Pure."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from copy import replace

from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.split_drafts.earlier_work.mentions import find_named_items
from bot.features.agents.split_drafts.passages.whole_plan import read_whole_plan
from bot.orchestrator.say.audience import Audience
from bot.text.templates import Markdown, MessageTemplates
from bot.work.plan import find_contained_work
from bot.work.plan_feedback import takes_plan_feedback
from bot.work.status import WorkModel

TEXTS = MessageTemplates(__file__)


def describe_waits(
    needs: Mapping[str, Iterable[IssueId]], plans: Sequence[IssueId], audience: Audience, *, is_proposed: bool
) -> list[Markdown]:
    """Return a paragraph for each other plan that the new issues of ``plans`` need, and one for all single items.

    ``needs`` has the existing items that each new issue needs, by its key. A draft also gets a paragraph for
    each plan at work that its text names, and that none of them needs.
    """
    work = audience.work
    own_items = {item for plan in plans for item in (plan, *find_contained_work(plan, work))}
    waits_by_plan = defaultdict[IssueId | None, list[tuple[str, IssueId]]](list)
    for key, items in needs.items():
        for item in items:
            if item not in own_items and audience.can_see_item(item) and work.is_open(item):
                waits_by_plan[_find_plan(item, work)].append((key, item))
    paragraphs = []
    for earlier, waits in waits_by_plan.items():
        awaited = sorted({item for _, item in waits})
        can_add = is_proposed and earlier and earlier not in own_items and takes_plan_feedback(earlier, audience.state)
        paragraphs.append(
            TEXTS[audience.language].waits(
                waiting=", ".join(dict.fromkeys(key for key, _ in waits)),
                awaited=Markdown(", ").join(map(audience.render_item_link, awaited)),
                plan=audience.render_item_link(earlier) if earlier and earlier not in awaited else "",
                command=_format_plan_feedback_command(earlier, audience) if earlier and can_add else "",
            )
        )
    named = {earlier for plan in plans if is_proposed for earlier in _find_named_plans(plan, audience)}
    for earlier in sorted(named.difference(own_items, waits_by_plan)) if needs else ():
        command = _format_plan_feedback_command(earlier, audience)
        paragraphs.append(TEXTS[audience.language].lacks(plan=audience.render_item_link(earlier), command=command))
    return paragraphs


def _format_plan_feedback_command(plan: IssueId, audience: Audience) -> str:
    name = audience.render_short_name(plan)
    return f"/ecos repair {name} TEXT" if audience.where else f"ecos repair '{name}' TEXT"


def _find_named_plans(plan: IssueId, audience: Audience) -> set[IssueId]:
    """Find the other plans at work that the text of the new ``plan`` names, or whose items it names."""
    state = audience.state
    work = audience.work
    if plan not in state.items or takes_plan_feedback(plan, state):
        return set()
    text = f"{audience.words(state.items[plan].title) or ''}\n\n{read_whole_plan(plan, audience).text}"
    items = find_named_items(text, replace(audience, where=state.repositories[plan.repo].snapshot))
    plans = {_find_plan(item, work) for item in items if audience.can_see_item(item) and work.is_open(item)}
    return {
        other
        for other in plans
        if other and takes_plan_feedback(other, state) and plan not in find_contained_work(other, work)
    }


def remove_waits(text: str) -> str:
    """Return ``text`` without the paragraphs of :func:`describe_waits`, which an edit or a merge makes outdated."""
    openings = tuple(say() for language in Language for say in (TEXTS[language].opening, TEXTS[language].unmerged))
    return "\n".join(line for line in text.split("\n") if not line.startswith(openings))


def _find_plan(item: IssueId, work: WorkModel) -> IssueId | None:
    """Return the open plan that ``item`` is, or to which it belongs as an issue or a pull request."""
    if work.find_child_work_items(item):
        return item
    issues = (item, *work.get_neighbours(item).closes)
    return min((plan for issue in issues for plan in work.list_open_containing_items(issue)), default=None)
