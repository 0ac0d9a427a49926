"""Presents the text of a split's draft as named fields, and writes changed fields back into it. Pure.

A field's name is a key and what it holds, such as ``N2.title``. The graph follows, and all else stays as it is.
"""

from collections import defaultdict
from collections.abc import Mapping

from bot.basics.vocabulary import Language
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.names import abridge_repositories
from bot.orchestrator.say import mermaid
from bot.text.markdown.blocks import normalize_newlines
from bot.work.graph import find_reachable

DraftFields = Mapping[str, str]
PLAN_TITLE_FIELD = f"{comment.PLAN_KEY}.title"
YES = "yes"
NO = "no"


def list_editable_issues(draft: comment.Read) -> list[comment.WrittenIssue]:
    """List the issues that have both a checklist line and a block, ticked or not."""
    return [*draft.issues, *(issue for issue in draft.unticked_issues if issue.title)]


def read_fields(text: str) -> DraftFields:
    """Return the fields of all issues and dependencies of a draft, and its title for the plan."""
    draft = comment.parse_split_draft(text)
    fields = {f"{row.key}.ticked": YES if row.ticked else NO for row in comment.parse_dependencies(text)}
    if (plan_title := comment.parse_plan_title(text)) is not None:
        fields[PLAN_TITLE_FIELD] = plan_title
    for issue in list_editable_issues(draft):
        fields |= {
            f"{issue.key}.ticked": NO if issue.key in draft.unticked else YES,
            f"{issue.key}.title": issue.title,
            f"{issue.key}.repository": issue.repository,
            f"{issue.key}.script": issue.script,
            f"{issue.key}.needs": ", ".join(issue.needs),
            f"{issue.key}.manual": YES if issue.is_manual else NO,
            f"{issue.key}.passages": ", ".join(map(str, issue.passages)),
            f"{issue.key}.body": issue.body,
        }
    return fields


def find_changed_fields(shown: DraftFields, form: Mapping[str, str]) -> DraftFields:
    """Return the fields to which ``form`` gives another value than ``shown``.

    A form omits empty fields and unticked boxes. An issue of which it has no field at all is unchanged.
    """
    sent_keys = {name.partition(".")[0] for name in form}
    changes = {}
    for name, shown_value in shown.items():
        key, _, field = name.partition(".")
        value = _normalize_value(field, form.get(name, ""))
        if key in sent_keys and value != _normalize_value(field, shown_value):
            changes[name] = value
    return changes


def _normalize_value(field: str, value: str) -> str:
    """Return a typed value as a draft can hold it. Only a body has several lines."""
    match field:
        case "body":
            return normalize_newlines(value).strip()
        case "ticked" | "manual":
            return YES if value == YES else NO
        case "needs":
            return ", ".join(value.replace(",", " ").split())
        case _:
            return " ".join(value.split())


def write_fields(text: str, changes: DraftFields, language: Language) -> str:
    """Return the draft ``text`` with the new values of ``changes``."""
    old_fields = read_fields(text)
    old_graph = _render_graph(text)
    for name, value in changes.items():
        key, _, field = name.partition(".")
        match field:
            case "ticked":
                text = comment.set_tick(text, key, ticked=value == YES)
            case "title" if name == PLAN_TITLE_FIELD:
                text = comment.set_plan_title(text, value, language)
            case "title":
                text = comment.set_title(text, key, value)
            case _:
                text = comment.set_block_field(text, key, field, value, language)
    # A mark in a title says who does the issue, unless its block does.
    wanted = {**old_fields, **changes}
    for name, value in read_fields(text).items():
        key, _, field = name.partition(".")
        if field == "manual" and value != wanted[name]:
            text = comment.set_block_field(text, key, field, wanted[name], language)
    graph = _render_graph(text)
    return text if graph == old_graph else comment.set_graph(text, graph)


def _render_graph(text: str) -> str:
    """Render the graph of the issues that the draft ``text`` would file, or nothing if it cannot show them all."""
    draft = comment.parse_split_draft(text)
    unticked_needs = draft.unticked_needs
    labels = {
        issue.key: f"{issue.key} {abridge_repositories(issue.repository)}: {issue.title}" for issue in draft.issues
    }
    arrows = list[tuple[str, str]]()
    for issue in draft.issues:
        needs_by_key = defaultdict(tuple, {**unticked_needs, issue.key: issue.needs})
        for need in sorted({*find_reachable(issue.key, needs_by_key.__getitem__)} - draft.unticked):
            labels.setdefault(need, need)
            arrows.append((need, issue.key))
    fits = 0 < len(labels) <= mermaid.MAX_NODES and len(arrows) <= mermaid.MAX_EDGES
    return mermaid.render_label_flowchart(labels, arrows) if fits else ""
