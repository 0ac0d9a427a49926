"""Reactions, labels and assignees: all have set semantics."""

from bot.basics.vocabulary import Permission, UserId
from bot.lab.sandbox.call import Call, Outcome, changed
from bot.lab.sandbox.changes import marks
from bot.lab.sandbox.changes.assignees import set_assignees
from bot.lab.sandbox.changes.change import Change
from bot.lab.sandbox.endpoints.comments import comment_at
from bot.lab.sandbox.endpoints.issues import people_named
from bot.lab.sandbox.model.records import Issue, Label, Target
from bot.lab.sandbox.model.refusal import Refusal, not_found
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.issue import issue as issue_shape
from bot.lab.sandbox.shapes.issue import label as label_shape
from bot.lab.sandbox.shapes.issue import reaction as reaction_shape


def _target(call: Call) -> Target:
    return call.issue().at if "issue_number" in call.args else comment_at(call).id


def list_reactions(call: Call) -> Outcome:
    wanted = call.query.get("content")
    found = [one for one in call.listed.reactions_on(_target(call)) if wanted is None or one.content == wanted]
    return paged(call, found, lambda one: reaction_shape(call.listed, one))


def create_reaction(call: Call) -> Outcome:
    """201 if it is new, 200 if the App had given it already."""
    content = call.text("content", "Reaction")
    made = marks.add_reaction(call.store, call.by, _target(call), call.now, content)
    shown = reaction_shape(made.store, made.store.reactions[made.effect.id])
    if made.store is call.store:
        return Outcome(200, shown)
    return changed(made, 201, shown)


def delete_reaction(call: Call) -> Outcome:
    one = call.store.reactions.get(call.number("reaction_id"))
    if one is None or one.on != _target(call):
        raise not_found()
    if one.author != call.by.user:
        raise Refusal(403, "Resource not accessible by integration")
    return changed(marks.remove_reaction(call.store, one), 204)


def list_labels(call: Call) -> Outcome:
    found = call.listed.labels_in(call.repo.id)
    return paged(call, found, lambda one: label_shape(call.listed, one))


def show_label(call: Call) -> Outcome:
    one = call.store.label_named(call.repo.id, call.args["name"])
    if one is None:
        raise not_found()
    return Outcome(200, label_shape(call.store, one))


def create_label(call: Call) -> Outcome:
    """Triage is enough to use labels, but not to create them here."""
    if not call.covers(Permission.WRITE):
        raise Refusal(403, "Creating a label needs write access to the repository")
    name, described = call.text("name", "Label"), call.body.get("description")
    color = str(call.body.get("color") or "ededed")
    draft = Label(0, call.repo.id, name, color, described)
    made = marks.create_label(call.store, call.by, call.repo, draft)
    return changed(made, 201, label_shape(made.store, made.store.labels[made.effect.id]))


def list_labels_of_issue(call: Call) -> Outcome:
    kept = call.listed.issues.get(call.issue().at)
    found = () if kept is None else tuple(call.listed.labels[one] for one in kept.labels)
    return paged(call, found, lambda one: label_shape(call.listed, one))


def add_labels(call: Call) -> Outcome:
    item, names = call.issue(), call.names("labels", "name") or ()
    return _labelled(item, marks.add_labels(call.store, call.by, item, call.now, names))


def set_labels(call: Call) -> Outcome:
    item, names = call.issue(), call.names("labels", "name") or ()
    return _labelled(item, marks.set_labels(call.store, call.by, item, call.now, names))


def remove_labels(call: Call) -> Outcome:
    return changed(marks.set_labels(call.store, call.by, call.issue(), call.now, ()), 204)


def remove_label(call: Call) -> Outcome:
    item = call.issue()
    made = marks.remove_label(call.store, call.by, item, call.now, call.args["name"])
    return _labelled(item, made)


def _labelled(item: Issue, made: Change) -> Outcome:
    kept = made.store.issues[item.at].labels
    return changed(made, 200, [label_shape(made.store, made.store.labels[one]) for one in kept])


def assign(call: Call) -> Outcome:
    """Without the right to triage, nothing changes, as on GitHub."""
    item = call.issue()
    more = people_named(call, call.names("assignees", "login") or ())
    return _assigned(call, item, (*item.assignees, *more))


def unassign(call: Call) -> Outcome:
    item = call.issue()
    gone = {login.casefold() for login in call.names("assignees", "login") or ()}
    logins = ((one, call.store.users[one].login.casefold()) for one in item.assignees)
    return _assigned(call, item, tuple(one for one, login in logins if login not in gone), 200)


def _assigned(call: Call, item: Issue, after: tuple[UserId, ...], status: int = 201) -> Outcome:
    people = after if call.covers(Permission.TRIAGE) else item.assignees
    made = set_assignees(call.store, call.by, item, call.now, people)
    return changed(made, status, issue_shape(made.store, made.store.issues[item.at]))
