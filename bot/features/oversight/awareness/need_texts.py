"""Words each entry of the list of needs as a fact, and the commands that it advises."""

from collections.abc import Sequence

from bot.basics.vocabulary import DraftId, IssueId, Language
from bot.features.agents.batches.left_out import describe_left_out_repositories
from bot.features.agents.recurring_changes.texts import describe_trouble
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.turn import Mover, Turn
from bot.features.agents.runs.turns.texts import leave_to_machine_owner, render_turn
from bot.features.oversight.awareness.merges import describe_half_merge
from bot.features.oversight.awareness.needs import Entry, NeedKind
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.step import NextStep, StepKind
from bot.features.oversight.awareness.next_step.wording import (
    explain_obstacle,
    explain_step_elsewhere,
    render_step,
    render_step_reason,
)
from bot.features.oversight.awareness.ranking import (
    MAX_NAMED_ITEMS,
    TEXTS,
    render_signal,
)
from bot.features.oversight.awareness.reviews import (
    count_doubtful_issues,
    list_doubtful_issues,
)
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.rollup.texts import TEXTS as ROLL_UP_TEXTS
from bot.features.pulls.merging.findings.listing import list_plan_objections
from bot.features.pulls.merging.pins.pin_texts import describe_pin_stage
from bot.features.pulls.merging.texts import describe_harm, describe_stage
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.merges import find_request_to_show
from bot.state.feature_tables.pin_test_installs import is_test_install_due
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReviewStage
from bot.state.feature_tables.repairs import get_repair_state
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS
from bot.state.reachability import find_unreachable_repos
from bot.text.advice import join_messages
from bot.text.templates import Markdown
from bot.work.pulls import list_issues_worked_on


def describe_entry(
    entry: Entry, audience: Audience, more: int = 0, language: Language | None = None, *, in_lines: bool = False
) -> str:
    """Render ``entry`` as its fact and its labelled commands, which ``bot.text.advice`` takes apart.

    ``more`` is the number of omitted entries to mention. ``language`` replaces the audience's language.
    With ``in_lines``, the next step and the command that shows the review each begin a line of their own.
    """
    if entry.signal:
        return render_signal(entry.signal, audience, more, language)
    language = language or audience.language
    texts = TEXTS[language]
    state = audience.state
    if entry.rule is NeedKind.STANDS_BACK:
        text = texts.stands_back()
    elif entry.rule is NeedKind.OUT_OF_REACH:
        # The dashboard's state lacks these repositories, so it only counts them.
        repositories = (state.repositories[repo] for repo in find_unreachable_repos(state))
        names = sorted(str(unreachable.snapshot.name) for unreachable in repositories)
        count = len(find_unreachable_repos(state.include_unreachable_repos()))
        text = texts.out_of_reach(name=names[0] if names else "", count=count)
    elif entry.item is None:
        budget = build_budget(entry.name, state, audience.now or state.recorded_at)
        limit = None if budget.pause else budget.exhausted_daily_limit
        text = texts.paused(profile=entry.name, limit=(limit or "").replace("_", "-"))
    else:
        text = _describe_item_entry(entry, audience, language, before_step=Markdown("\n" if in_lines else ""))
        reviewed = (entry.pulls or (entry.item,)) if entry.rule is NeedKind.REVIEW else ()
        if untried := [pull for pull in reviewed if is_test_install_due(pull, state)]:
            text = texts.untried(text=text, name=_name_items(untried, audience, language))
    if entry.item is None:
        text = leave_to_machine_owner(text, audience, language)
    line = str(texts.with_more(text=text, more=more))
    if in_lines and entry.item and _lacks_review_command(entry, audience):
        return f"{line}\n{texts.review_command(name=str(audience.render_short_name(entry.item)))}"
    return line


def _lacks_review_command(entry: Entry, audience: Audience) -> bool:
    """Return whether ``entry`` gives only the address of a plan's review, or of a pull request that is in doubt."""
    if entry.rule is not NeedKind.REVIEW or entry.item is None:
        return False
    return bool(entry.page_url if entry.pulls else list_doubtful_issues([entry.item], audience))


def find_entry_step(entry: Entry, audience: Audience) -> NextStep | None:
    """Return the next step of the item that ``entry`` wants reviewed or merged. Any other entry is its own step."""
    if entry.item is None or entry.rule not in (NeedKind.REVIEW, NeedKind.HALF_MERGED):
        return None
    return StepFinder(audience, entry.live).find_step(entry.item)


def _describe_item_entry(entry: Entry, audience: Audience, language: Language, before_step: Markdown) -> Markdown:
    """Render an entry that is about an item, and is no signal."""
    assert entry.item is not None
    texts = TEXTS[language]
    state = audience.state
    item = audience.render_item_link(entry.item) + audience.render_title(entry.item)
    repository = state.repositories[entry.item.repo].snapshot.name
    pages = f"{audience.pages}/{repository}"
    number = entry.item.number
    in_thread = audience.where is not None
    if entry.half_merge:
        step = render_step(StepFinder(audience, entry.live).find_step(entry.item), audience, language)
        text = describe_half_merge(entry.half_merge, before_step + step, audience, language)
    elif entry.rule in (NeedKind.BRANCH_RED, NeedKind.BRANCH_UNTESTED):
        text = join_messages((item, describe_harm(entry.item, audience, language) or Markdown()))
    elif entry.rule is NeedKind.REVIEW:
        text = _describe_review_entry(entry, audience, language, before_step)
    elif entry.rule is NeedKind.PIN:
        words = describe_pin_stage(entry.item, state.head_commits[entry.item], audience, language)
        text = texts.pin(item=item, words=words or "")
    elif entry.rule is NeedKind.REPAIR:
        name = str(audience.render_short_name(_find_run_target(entry.turns[0].item, audience)))
        text = texts.repair(item=item, name=name, profile=entry.turns[0].profile, is_sandbox=state.is_sandbox)
        text = leave_to_machine_owner(text, audience, language)
    elif entry.rule in (NeedKind.STALLED, NeedKind.REQUEST):
        text = describe_equal_turns(entry.turns, audience, language)
    elif entry.rule is NeedKind.RECURRING_CHANGE:
        text = describe_trouble(entry.item, audience, language)
    elif entry.rule is NeedKind.GATEWAY_DOWN:
        text = texts.gateway_down(item=item)
    elif entry.rule is NeedKind.ROLL_UP_REFUSED:
        text = ROLL_UP_TEXTS[language].refused(item=item)
    elif entry.rule is NeedKind.MANUAL_STEP:
        text = texts.manual_step(item=item, address=Markdown(f"{pages}/issues/{number}"))
    elif entry.rule is NeedKind.PROPOSAL and entry.page_url:
        text = texts.draft_page(item=item, address=Markdown(entry.page_url))
    elif entry.rule is NeedKind.PROPOSAL:
        comment = OPEN_DRAFTS.of(state)[DraftId(entry.name)].comment
        address = Markdown(f"{pages}/issues/{number}#issuecomment-{comment}")
        name = str(audience.render_short_name(entry.item))
        text = texts.draft(item=item, name=name, draft=entry.name, address=address, in_thread=in_thread)
    else:
        text = texts.stopped(item=item, name=str(audience.render_short_name(entry.item)), in_thread=in_thread)
    return text


def describe_equal_turns(turns: Sequence[Turn], audience: Audience, language: Language) -> Markdown:
    """Render the first of ``turns``, and name the items of the others, which have the same remedy."""
    first, *others = turns
    names = _name_items([turn.item for turn in others], audience, language)
    return TEXTS[language].stalled(text=render_turn(first, audience, language), others=names)


def _name_items(items: Sequence[IssueId], audience: Audience, language: Language) -> Markdown:
    names = Markdown(", ").join(map(audience.render_item_link, items[:MAX_NAMED_ITEMS]))
    return TEXTS[language].some(names=names, rest=len(items[MAX_NAMED_ITEMS:]))


def _find_run_target(issue: IssueId, audience: Audience) -> IssueId:
    """Return the item to name in ``ecos run``: the plan of the shared run of ``issue``, or else the issue."""
    member = SHARED_RUN_MEMBERS.of(audience.state).get(issue)
    return member.plan if member and audience.can_see_item(member.plan) else issue


def _describe_review_entry(entry: Entry, audience: Audience, language: Language, before_step: Markdown) -> Markdown:
    """Render the line for a plan or pull request in review, and its next step if that comes before the merge."""
    assert entry.item is not None
    item = entry.item
    step = StepFinder(audience, entry.live).find_step(item)
    is_obstructed = step.mover is Mover.PERSON and (step.kind is not StepKind.MERGE or step.is_elsewhere)
    if entry.pulls:
        text = _describe_plan_review(item, entry, audience, language)
    else:
        repository = audience.state.repositories[item.repo].snapshot.name
        address = Markdown(entry.page_url or f"{audience.pages}/{repository}/pull/{item.number}")
        if is_obstructed and step.item == item and (obstacle := explain_obstacle(step, audience, language)):
            words = join_messages((obstacle, before_step + render_step(step, audience, language)))
            return _describe_obstructed_pull(item, words, address, audience, language)
        text = _describe_review(item, address, audience, language)
    if not is_obstructed:
        return text
    sentences = (
        text,
        explain_step_elsewhere(step, audience, language),
        render_step_reason(step, audience, language),
        before_step + render_step(step, audience, language),
    )
    return join_messages(sentences)


def _describe_plan_review(plan: IssueId, entry: Entry, audience: Audience, language: Language) -> Markdown:
    doubtful = list_doubtful_issues(entry.pulls, audience)
    objections = [found for found in list_plan_objections(entry.pulls, audience) if found.item == plan]
    review = PLAN_REVIEWS.of(audience.state).get(plan)
    texts = TEXTS[language]
    notes = [*describe_left_out_repositories(plan, audience, language)]
    if doubtful:
        notes.append(texts.doubtful_issues(count=len(doubtful), names=_name_items(doubtful, audience, language)))
    if objections:
        is_outdated = all(found.is_outdated for found in objections)
        is_under_review = review is not None and review.stage is PlanReviewStage.RUNNING
        notes.append(texts.plan_findings(is_outdated=is_outdated, is_under_review=is_under_review))
    return texts.plan_review(
        item=audience.render_item_link(plan) + audience.render_title(plan),
        name=str(audience.render_short_name(plan)),
        pulls=_name_items(entry.pulls, audience, language),
        unfinished=entry.unfinished_count,
        notes=Markdown("; ").join(notes),
        address=Markdown(entry.page_url),
        in_thread=audience.where is not None,
    )


def _describe_obstructed_pull(
    pull: IssueId, words: Markdown, address: Markdown, audience: Audience, language: Language
) -> Markdown:
    """Render the line for a pull request that cannot merge. ``words`` follow its name, and say why and what to do."""
    texts = TEXTS[language]
    item = audience.render_item_link(pull) + audience.render_title(pull)
    if merge := find_request_to_show(pull, audience.state):
        request, requested = merge
        return texts.merge(item=item, by=request.by.login, stopped=requested.has_stopped, words=words, address=address)
    return texts.pull_line(item=item, words=words, address=address)


def _describe_review(pull: IssueId, address: Markdown, audience: Audience, language: Language) -> Markdown:
    """Render the line which says that ``pull`` waits for a review, or what has become of the request to merge it."""
    texts = TEXTS[language]
    item = audience.render_item_link(pull) + audience.render_title(pull)
    merge = find_request_to_show(pull, audience.state)
    if merge is None:
        approved = bool(get_repair_state(pull, audience.state).approvers)
        doubtful = count_doubtful_issues([pull], audience)
        has_issue = bool(list_issues_worked_on(pull, audience.state, with_inferred=True))
        return texts.review(item=item, approved=approved, doubtful=doubtful, has_issue=has_issue, address=address)
    request, requested = merge
    stage_text = describe_stage(requested, audience, language)
    if requested.is_fixed:
        return texts.pull_line(item=item, words=stage_text, address=address)
    return texts.merge(item=item, by=request.by.login, stopped=requested.has_stopped, words=stage_text, address=address)
