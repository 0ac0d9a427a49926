"""What Nora and Tom do on GitHub. They look at it before they act, and keep a list of their ``deeds``."""

from dataclasses import dataclass
from string import ascii_lowercase

from bot.lab.sandbox import acts
from bot.vocabulary import DAY, CommentId, Instant, RepoName
from tests.features.weeks.laptop import CHORES, PLANS, READY, TASKS

PROPOSAL = "<!-- ecos:section draft "


@dataclass
class Deed:
    """``what``: a command, or one of ``ACTS``. ``item`` and ``other`` are titles. ``comment``: that of a command."""

    at: Instant
    by: str
    what: str
    item: str
    other: str = ""
    comment: CommentId | None = None

    def __str__(self):
        return f"{self.by}: {self.what} at {self.item!r} {self.other}".strip()


ACTS = ("close", "label", "unlabel", "add line", "remark")
LINKS = ("blocked by", "uses", "part of")


def find_issue(store, title):
    return next(issue for issue in store.issues.values() if issue.title == title)


def name_repository(store, repo):
    return RepoName("nora", store.repositories[repo].name)


def is_labelled(store, issue):
    return any(store.labels[label].name == READY for label in issue.labels)


def list_faces(store, comment):
    """List the reactions that say how a command ended. People give none here."""
    reactions = (reaction.content for reaction in store.reactions_on(comment))
    return sorted(content for content in reactions if content != "eyes")


def perform(world, deed):
    """Do ``deed`` in ``world``, and return the id of its comment."""
    store = world.store
    issue = find_issue(store, deed.item)
    where = deed.by, name_repository(store, issue.at.repo), issue.at.number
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
            act = acts.Comment(*where, f"/ecos {deed.what} {_name(store, deed.other)}".strip())
    return CommentId(world.act(act, deed.at).id)


def _name(store, title):
    if not title:
        return ""
    at = find_issue(store, title).at
    return f"{name_repository(store, at.repo)}#{at.number}"


class People:
    def __init__(self, world, dice):
        self.world, self.dice, self.deeds = world, dice, []

    def do(self, now, what, item, other="", by="nora"):
        deed = Deed(now, by, what, item, other)
        comment = perform(self.world, deed)
        deed.comment = None if what in ACTS else comment
        self.deeds.append(deed)

    def do_something(self, now):
        choices = (self._link, self._link, self._unlink, self._ask, self._claim, self._withdraw)
        self.dice.choice((*choices, self._plan, self._plan, self._plan))(now)

    def _list_open_tasks(self):
        """Tasks from the start and from splits, in an order in which one waits only for a later one."""
        lines = [deed.other for deed in self.deeds if deed.what == "add line"]
        titles = {issue.title for issue in self.world.store.issues.values() if issue.open}
        return [title for title in (*reversed(lines), *TASKS) if title in titles]

    def _choose_person(self):
        return self.dice.choice(("nora", "nora", "tom"))

    def _link(self, now):
        tasks, what = self._list_open_tasks(), self.dice.choice(LINKS)
        item, other = sorted(self.dice.sample(tasks, 2), key=tasks.index)
        if what == "part of":  # A filed issue that is unlinked from its plan may be filed again.
            item, other = self.dice.choice(TASKS), self.dice.choice(PLANS)
        self.do(now, what, item, other, self._choose_person())

    def _unlink(self, now):
        if links := [deed for deed in self.deeds if deed.what in LINKS]:
            link = self.dice.choice(links[-4:])
            self.do(now, "unlink", link.item, link.other, self._choose_person())

    def _ask(self, now):
        what = self.dice.choice(("status", "why", "remark"))
        self.do(now, what, self.dice.choice(TASKS), by=self._choose_person())

    def _claim(self, now):
        chore = self.dice.choice(CHORES)
        claimed = [deed.what for deed in self.deeds if deed.item == chore][-1:] == ["claim"]
        self.do(now, "release" if claimed else "claim", chore)

    def _withdraw(self, now):
        """Often it is a task that a command has just named."""
        tasks = self._list_open_tasks()
        named = [deed.item for deed in self.deeds[-3:] if deed.item in tasks]
        task = self.dice.choice((*named, self.dice.choice(tasks)))
        is_ready = is_labelled(self.world.store, find_issue(self.world.store, task))
        what = self.dice.choice(("close", "unlabel" if is_ready else "label"))
        if len(tasks) > 4:
            self.do(now, what, task)

    def _plan(self, now):
        """Take the next step of a plan: write a line, ask for its split, or approve the proposal."""
        plan, store = self.dice.choice(PLANS), self.world.store
        steps = [deed for deed in self.deeds if deed.item == plan]
        last = steps[-1] if steps else None
        is_pending = last and last.comment and not list_faces(store, last.comment)
        if is_pending and self.dice.random() < 0.8:
            return
        comments = store.comments_on(find_issue(store, plan).at)
        proposed = [comment.created_at for comment in comments if PROPOSAL in comment.body]
        if last and last.what == "add line":
            self.do(now, "split", plan)
        elif last and last.what == "split" and last.at <= max(proposed, default=0) < now - 2_000:
            # An older proposal of the twin may have expired.
            self.do(now, "approve" if now - last.at < 10 * DAY else "split", plan)
        else:
            self.do(
                now, "add line", plan, "Write " + "".join(self.dice.sample(ascii_lowercase, 12))
            )
