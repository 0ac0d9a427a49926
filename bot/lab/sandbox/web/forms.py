"""Turns the forms of the pages into acts."""

from collections.abc import Mapping
from urllib.parse import parse_qsl

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import CommentId, IssueRef, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.marks import reaction_by
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.people import carrier


def fields_of(body: bytes) -> dict[str, str]:
    """The fields of a urlencoded form, with Unix line ends."""
    pairs = parse_qsl(body.decode("utf-8", "replace"), keep_blank_values=True)
    return {name: value.replace("\r\n", "\n") for name, value in pairs}


def issue_acts(repo: RepoName, number: int, form: Mapping[str, str]) -> tuple[acts.Act, ...]:
    """A comment if there is text, then what the pressed button does."""
    by, text = form.get("as", ""), form.get("body", "")
    made: list[acts.Act] = []
    if text.strip():
        made.append(acts.Comment(by, repo, number, text))
    match form.get("do"):
        case "close":
            made.append(acts.CloseIssue(by, repo, number))
        case "reopen":
            made.append(acts.ReopenIssue(by, repo, number))
        case "assign":
            made.append(acts.Assign(by, repo, number, by))
        case str(do) if do.startswith("unassign "):
            made.append(acts.Unassign(by, repo, number, do.removeprefix("unassign ")))
        case "comment":
            if not made:
                raise UserMistake("There is nothing to say yet: the comment is empty.")
        case other:
            raise UserMistake(f"This page has no button {other!r}.")
    return tuple(made)


def reaction(store: Store, on: CommentId | IssueRef, form: Mapping[str, str]) -> acts.ReactionAct:
    """The button adds a reaction, or removes it if this person has given it already. Raises Refusal."""
    by, content = form.get("as", ""), form.get("content", "")
    user, (_, target) = store.user_named(by), carrier(store, on)
    given = user is not None and reaction_by(store, user.id, target, content) is not None
    return acts.Unreact(by, on, content) if given else acts.React(by, on, content)


def check(store: Store, pull: IssueRef, form: Mapping[str, str]) -> acts.Act:
    """``do`` is ``push``, ``merge``, ``queue``, ``unqueue``, ``rerun``, ``rerun ID``, or ``press ID IDENTIFIER``."""
    by, at = form.get("as", ""), (pull.repo, pull.number)
    what, _, rest = form.get("do", "").partition(" ")
    number, _, button = rest.partition(" ")
    run = store.checks.get(int(number)) if number.isdecimal() else None
    match what:
        case "push":
            return acts.Push(by, *at)
        case "merge":
            return acts.MergePull(by, *at)
        case "queue" | "unqueue":
            return acts.QueuePull(by, *at, what == "unqueue")
        case "rerun" if not rest:
            return acts.RerunCheck(by, *at)
        case "rerun" if run is not None:
            return acts.RerunCheck(by, *at, run.name)
        case "press" if run is not None:
            return acts.PressButton(by, *at, run.name, button)
        case _:
            raise UserMistake("This check is gone. Load the page again.")


def branch(repo: RepoName, form: Mapping[str, str]) -> acts.Act:
    """What the page of a repository does to its default branch."""
    by, path, text = form.get("as", ""), form.get("path", "").strip(), form.get("text", "")
    check, pull = form.get("check", "").strip(), form.get("pull", "")
    match form.get("do"):
        case "pull" if title := form.get("title", "").strip():
            files = {path: text} if path else {}
            return acts.OpenPull(by, repo, title, form.get("body", ""), files=files, head=form.get("head") or None)
        case "write" | "remove" as do if path:
            return acts.WriteFile(by, repo, path, text if do == "write" else None)
        case "require" | "unrequire" as do if check:
            return acts.RequireCheck(by, repo, check, do == "unrequire")
        case "workflow" if check:
            number = int(pull) if pull.isdecimal() else None
            return acts.EndWorkflow(by, repo, check, form.get("conclusion", ""), number)
        case _:
            raise UserMistake("Something is missing: fill in the first field.")


def edit(on: CommentId | IssueRef, form: Mapping[str, str]) -> acts.EditIssue | acts.EditComment:
    """The text of an issue may be empty, that of a comment may not."""
    by, text = form.get("as", ""), form.get("body", "")
    if isinstance(on, IssueRef):
        return acts.EditIssue(by, on.repo, on.number, body=text)
    if not text.strip():
        raise UserMistake("A comment needs some text.")
    return acts.EditComment(by, on, text)


def new_issue(repo: RepoName, form: Mapping[str, str]) -> acts.OpenIssue:
    title = form.get("title", "").strip()
    if not title:
        raise UserMistake("An issue needs a title.")
    return acts.OpenIssue(form.get("as", ""), repo, title, form.get("body", ""))
