"""Checks ecos's promises about drafts and bodies in one run, against what GitHub shows.

P3 each draft is proposed once at most · P7 what people wrote last is in each body · P10 each section of ecos was
approved by somebody with the right · crews: no step is repeated.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping

from bot.basics.vocabulary import DraftId, Index, IssueId, Permission, UserId
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.details import LINK_THEORY_ASPECT
from bot.features.plans.drafts.facts import CrewAnswered, DraftAsked
from bot.features.plans.drafts.handlers import APPROVAL_PERMISSION, AUTO_UPDATE_PERMISSION
from bot.features.plans.drafts.inbounds import BRIEF_STEP
from bot.features.plans.drafts.messages import DraftProposed
from bot.lab.sandbox.model.rights import role_of
from bot.lab.sandbox.world import World
from bot.lab.simulation.ecos.watch import StartedCrew
from bot.lab.simulation.result import Violation
from bot.record.action import Reply
from bot.record.payload import Decided
from bot.record.text import TextLookup
from bot.text.section import find_section, hash_section_content, strip_sections

Decisions = Mapping[Index, Decided]
Step = tuple[DraftId, str]


def broken(decisions: Decisions, crews: Iterable[StartedCrew], world: World, words: TextLookup) -> Iterator[Violation]:
    """Check a run without pending work. Rights are read from GitHub, where they do not change."""
    yield from _proposed_once(decisions)
    yield from _taken_once(decisions, crews)
    approved = _approved(decisions, world, words)
    for item, issue in world.store.issues.items():
        standing = find_section(issue.body, LINK_THEORY_ASPECT)
        if standing is not None and standing.intact:
            text = hash_section_content(standing.content)
            if (item, text) not in approved:
                yield Violation("P10", f"nobody who may approved the section {text} of {item}")


def lost(written: Mapping[IssueId, str], world: World) -> Iterator[Violation]:
    """Check P7. ``written``: what a person wrote last, of each body that people wrote."""
    for item, text in written.items():
        stands = strip_sections(world.store.issues[item].body)
        if stands != text:
            yield Violation("P7", f"in the body of {item} stands {stands!r}, and not {text!r}")


def _proposed_once(decisions: Decisions) -> Iterator[Violation]:
    proposed = Counter(
        message.draft
        for decided in decisions.values()
        for action in decided.actions
        if isinstance(action, Reply)
        for message in action.messages
        if isinstance(message, DraftProposed)
    )
    for draft, count in proposed.items():
        if count > 1:
            yield Violation("P3", f"the draft {draft} is proposed {count} times")


def _taken_once(decisions: Decisions, crews: Iterable[StartedCrew]) -> Iterator[Violation]:
    """Check that a leader gives a draft to a crew only once, with all steps that are in the log."""
    taken: dict[Step, Index] = {}
    for index, decided in decisions.items():
        for fact in decided.facts:
            if isinstance(fact, CrewAnswered):
                if (fact.draft, fact.step) in taken:
                    yield Violation("crews", f"{fact.step} of {fact.draft} is in the log twice")
                taken[fact.draft, fact.step] = index
    runs = Counter((one.by, one.term, one.draft) for one in crews)
    for (by, term, draft), count in runs.items():
        if count > 1:
            yield Violation("crews", f"{by} has {draft} drafted {count} times in term {term}")
    for one in crews:
        known = {step for (draft, step), at in taken.items() if draft == one.draft and at <= one.at}
        again = known - one.taken - {BRIEF_STEP}
        if again:
            yield Violation("crews", f"{one.by} has {sorted(again)} of {one.draft} taken again")


def _approved(decisions: Decisions, world: World, words: TextLookup) -> set[tuple[IssueId, str]]:
    """The items and digests of all approved texts."""
    asked: dict[DraftId, DraftAsked] = {}
    found: set[tuple[IssueId, str]] = set()
    for fact in (fact for decided in decisions.values() for fact in decided.facts):
        match fact:
            case DraftAsked():
                asked[fact.draft] = fact
            case DraftApproved(draft, body, provenance) if draft in asked:
                item = asked[draft].item
                needed = AUTO_UPDATE_PERMISSION if asked[draft].anew else APPROVAL_PERMISSION
                text = words(body)
                if text is not None and _right(provenance.by, item, world).is_at_least(needed):
                    found.add((item, hash_section_content(text)))
            case _:
                pass
    return found


def _right(user: UserId, item: IssueId, world: World) -> Permission:
    store = world.store
    return role_of(store, store.users[user], store.repositories[item.repo])
