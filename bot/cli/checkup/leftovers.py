"""Lists the labels and relations on GitHub that ecos would have made, but cannot prove to be its own."""

from collections.abc import Iterator, Sequence

from bot.basics.vocabulary import IssueId, ItemState, Relation
from bot.cli.checkup.diagnosis import Diagnosis, report_skipped
from bot.orchestrator.inputs.adoption import is_adopted
from bot.record.action import BLOCKED_LABEL
from bot.record.link import Link
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.model import State
from bot.state.repo_settings import get_blocked_label
from bot.state.views import get_issue_ref
from bot.text.skills import hash_label_as_skill

MAX_NAMES_SHOWN = 50
_ADVICE = (
    "so it leaves them. After a restore or with a new data folder they may be its own: "
    "remove those that are out of date on GitHub"
)


def check_leftovers(state: State) -> Iterator[Diagnosis]:
    """Report the blocked labels and the relations on GitHub that ecos cannot prove to be its own.

    These diagnoses are no warnings: unless ecos has lost data, people made those labels and relations.
    """
    items = sorted(item for item in state.items if _has_unproven_label(item, state))
    if items:
        names = _join_first_names([str(get_issue_ref(state, item)) for item in items])
        yield report_skipped("labels", f"ecos cannot tell who set its blocked label on {names}, {_ADVICE}")
    links = sorted(link for link in state.links if _is_unproven_relation(link, state))
    if links:
        names = _join_first_names([_describe_relation(link, state) for link in links])
        yield report_skipped("relations", f"ecos cannot tell who made {names}, {_ADVICE}")


def _has_unproven_label(item: IssueId, state: State) -> bool:
    """Return whether an open item has the blocked label although the state has no record that ecos set it."""
    if not _is_open_and_adopted(item, state) or (item, BLOCKED_LABEL) in state.written_aspects:
        return False
    label = get_blocked_label(state, item.repo)
    return label is not None and hash_label_as_skill(label) in get_stored_marks(item, state).marks.labels


def _is_unproven_relation(link: Link, state: State) -> bool:
    """Return whether GitHub has a relation for ``link`` that ecos would have made, but has no record of making.

    Ecos makes a relation only for a link that a text or a command states.
    """
    record = state.links[link]
    is_stated = record.declaration is not None or bool(record.active_proofs)
    return record.native.is_made_by_others and is_stated and _is_open_and_adopted(link.source, state)


def _is_open_and_adopted(item: IssueId, state: State) -> bool:
    record = state.items.get(item)
    return record is not None and record.state is ItemState.OPEN and is_adopted(item.repo, state)


def _describe_relation(link: Link, state: State) -> str:
    relation = "a sub-issue of" if link.relation is Relation.PART_OF else "blocked by"
    return f"{get_issue_ref(state, link.source)} {relation} {get_issue_ref(state, link.target)}"


def _join_first_names(names: Sequence[str]) -> str:
    """Join the names with commas, and only count those beyond ``MAX_NAMES_SHOWN``."""
    listed = ", ".join(names[:MAX_NAMES_SHOWN])
    return f"{listed} and {len(names) - MAX_NAMES_SHOWN} more" if len(names) > MAX_NAMES_SHOWN else listed
