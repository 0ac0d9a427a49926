"""Simulates what Nora and Tom do on GitHub. They look at GitHub before they act, and each act is recorded."""

from dataclasses import dataclass
from string import ascii_lowercase

from bot.basics.vocabulary import DAY, CommentId, Instant, RepoName
from bot.lab.sandbox import acts
from tests.features.weeks.laptop import CHORES, PLANS, READY, TASKS

PROPOSAL_MARKER = "<!-- ecos:section draft "


@dataclass
class UserAct:
    """One thing that a person did on GitHub."""

    at: Instant
    by: str
    what: str
    """An ecos command, or one of ``NON_COMMAND_ACTS``."""
    item: str
    """The title of the issue on which the person acted."""
    other: str = ""
    """The title of the issue that the command names, or the text of the added line."""
    comment: CommentId | None = None
    """The id of the comment that has the command. It is None for other acts."""

    def __str__(self):
        return f"{self.by}: {self.what} at {self.item!r} {self.other}".strip()


NON_COMMAND_ACTS = ("close", "label", "unlabel", "add line", "remark")
LINK_COMMANDS = ("blocked by", "uses", "part of")


def find_issue(store, title):
    return next(issue for issue in store.issues.values() if issue.title == title)


def get_repository_name(store, repo):
    """Return the full name of Nora's repository with the id ``repo``."""
    return RepoName("nora", store.repositories[repo].name)


def has_ready_label(store, issue):
    return any(store.labels[label].name == READY for label in issue.labels)


def list_outcome_reactions(store, comment):
    """Return the sorted reactions on a comment that say how its command ended, which are all but "eyes".

    People add no reactions in these tests.
    """
    reactions = (reaction.content for reaction in store.reactions_on(comment))
    return sorted(content for content in reactions if content != "eyes")


def perform_user_act(world, deed):
    """Carry out ``deed`` on the simulated GitHub, and return the id of the comment if it creates one."""
    store = world.store
    issue = find_issue(store, deed.item)
    where = deed.by, get_repository_name(store, issue.at.repo), issue.at.number
    match deed.what:
        case "close":
            act = acts.CloseIssue(*where)
        case "label":
            act = acts.AddLabel(*where, READY)
        case "unlabel":
            act = acts.RemoveLabel(*where, READY)
        case "add line":
            act = acts.EditIssue(*where, body=f"- [ ] {deed.other}\n{issue.body}")
        case "remark":
            act = acts.Comment(*where, "Let me think about it.")
        case _:
            act = acts.Comment(*where, f"/ecos {deed.what} {_format_issue_reference(store, deed.other)}".strip())
    return CommentId(world.act(act, deed.at).id)


def _format_issue_reference(store, title):
    """Return ``owner/repo#number`` for the issue with this title, or "" if the title is empty."""
    if not title:
        return ""
    at = find_issue(store, title).at
    return f"{get_repository_name(store, at.repo)}#{at.number}"


class People:
    """Chooses and performs random acts of Nora and Tom, and records them in ``deeds``."""

    def __init__(self, world, dice):
        self.world, self.dice, self.deeds = world, dice, []

    def do(self, now, what, item, other="", by="nora"):
        """Perform one act on GitHub, and record it."""
        deed = UserAct(now, by, what, item, other)
        comment = perform_user_act(self.world, deed)
        deed.comment = None if what in NON_COMMAND_ACTS else comment
        self.deeds.append(deed)

    def do_something(self, now):
        """Perform a random act. Some choices do nothing if their conditions are not met."""
        choices = (
            self._write_link_command,
            self._write_link_command,
            self._write_unlink_command,
            self._write_query_or_remark,
            self._claim_or_release_chore,
            self._close_or_relabel_task,
        )
        self.dice.choice((*choices, self._advance_plan, self._advance_plan, self._advance_plan))(now)

    def _list_open_tasks(self):
        """Return the titles of the open tasks, both the initial ones and those from splits.

        A task is only ever made to wait for one that comes later in this list.
        """
        lines = [deed.other for deed in self.deeds if deed.what == "add line"]
        titles = {issue.title for issue in self.world.store.issues.values() if issue.open}
        return [title for title in (*reversed(lines), *TASKS) if title in titles]

    def _choose_person(self):
        return self.dice.choice(("nora", "nora", "tom"))

    def _write_link_command(self, now):
        tasks, what = self._list_open_tasks(), self.dice.choice(LINK_COMMANDS)
        item, other = sorted(self.dice.sample(tasks, 2), key=tasks.index)
        if what == "part of":  # A filed issue that is unlinked from its plan may be filed again.
            item, other = self.dice.choice(TASKS), self.dice.choice(PLANS)
        self.do(now, what, item, other, self._choose_person())

    def _write_unlink_command(self, now):
        """Unlink one of the last four links that people asked for, if there is any."""
        if links := [deed for deed in self.deeds if deed.what in LINK_COMMANDS]:
            link = self.dice.choice(links[-4:])
            self.do(now, "unlink", link.item, link.other, self._choose_person())

    def _write_query_or_remark(self, now):
        """Comment ``/ecos status``, ``/ecos why`` or a plain remark on a random task."""
        what = self.dice.choice(("status", "why", "remark"))
        self.do(now, what, self.dice.choice(TASKS), by=self._choose_person())

    def _claim_or_release_chore(self, now):
        chore = self.dice.choice(CHORES)
        claimed = [deed.what for deed in self.deeds if deed.item == chore][-1:] == ["claim"]
        self.do(now, "release" if claimed else "claim", chore)

    def _close_or_relabel_task(self, now):
        """Close a random open task or toggle its ready label, as long as more than four tasks are open.

        The task is often one that a command has just named.
        """
        tasks = self._list_open_tasks()
        named = [deed.item for deed in self.deeds[-3:] if deed.item in tasks]
        task = self.dice.choice((*named, self.dice.choice(tasks)))
        is_ready = has_ready_label(self.world.store, find_issue(self.world.store, task))
        what = self.dice.choice(("close", "unlabel" if is_ready else "label"))
        if len(tasks) > 4:
            self.do(now, what, task)

    def _advance_plan(self, now):
        """Take the next step of a random plan: add a line, ask for its split, or approve the proposal."""
        plan, store = self.dice.choice(PLANS), self.world.store
        steps = [deed for deed in self.deeds if deed.item == plan]
        last = steps[-1] if steps else None
        is_pending = last and last.comment and not list_outcome_reactions(store, last.comment)
        if is_pending and self.dice.random() < 0.8:
            return
        comments = store.comments_on(find_issue(store, plan).at)
        proposed = [comment.created_at for comment in comments if PROPOSAL_MARKER in comment.body]
        if last and last.what == "add line":
            self.do(now, "split", plan)
        elif last and last.what == "split" and last.at <= max(proposed, default=0) < now - 2_000:
            # An older proposal of the twin may have expired.
            self.do(now, "approve" if now - last.at < 10 * DAY else "split", plan)
        else:
            self.do(now, "add line", plan, "Write " + "".join(self.dice.sample(ascii_lowercase, 12)))
