"""Draws what people and bots do on the simulated GitHub, and tells the oracle."""

from contextlib import suppress

from bot.basics.vocabulary import IssueId
from bot.lab.runs.lab import USER
from bot.lab.runs.person import closed_by
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.code import receive
from bot.lab.sandbox.model.commits import Draft, commit
from bot.lab.sandbox.model.records import Stamp
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.permits import allow
from tests.runner.named_people.oracle import find_markers
from tests.runner.named_people.setting import API, LABEL, TOOLS

SCRIPT = "policy"
SOURCE_PATH = "hooks/check"
PLAN_QUOTE = "Sell gift cards"


class Team:
    """Each method that takes ``by`` is one thing that this account does. It raises Refusal if GitHub forbids it."""

    def __init__(self, laptop, oracle):
        self._laptop = laptop
        self._oracle = oracle
        self.history = []

    @property
    def _store(self):
        return self._laptop.world.store

    def _act(self, act):
        effect = self._laptop.act(act)
        self.history.append(act)
        return effect

    def _get_item(self, number):
        return self._store.issues[IssueId(self._store.names[API.casefold()], number)]

    def open_issue(self, by):
        marker = self._oracle.create_marker(by)
        body = f"{PLAN_QUOTE}.\n\n- [ ] Store {marker}\n"
        return self._get_item(self._act(acts.OpenIssue(by, API, f"Cards {marker}", body)).number)

    def open_pull(self, by):
        marker = self._oracle.create_marker(by)
        effect = self._act(acts.OpenPull(by, API, "By hand", files={f"{marker}.py": marker}, head=f"by-hand-{marker}"))
        return self._get_item(effect.number)

    def edit_title(self, by, item):
        self._act(acts.EditIssue(by, API, item.at.number, title=f"{item.title} {self._oracle.create_marker(by)}"))

    def edit_body(self, by, item):
        body = f"{item.body or ''}\n\nAlso {self._oracle.create_marker(by)}.\n"
        self._act(acts.EditIssue(by, API, item.at.number, body=body))

    def set_label(self, by, item):
        if any(self._store.labels[label].name == LABEL for label in item.labels):
            self._act(acts.RemoveLabel(by, API, item.at.number, LABEL))
        self._act(acts.AddLabel(by, API, item.at.number, LABEL))
        self._oracle.note_word(by, "label", item)

    def give_command(self, by, item, command):
        self._act(acts.Comment(by, API, item.at.number, f"/ecos {command}"))
        self._oracle.note_word(by, command.split()[0], item)

    def ask_for_repair(self, by, item):
        self.give_command(by, item, f"repair Add {self._oracle.create_marker(by)}.")

    def write_comment(self, by, item):
        """Write a plain comment. It is an answer if an agent has asked something."""
        self._act(acts.Comment(by, API, item.at.number, f"Please use {self._oracle.create_marker(by)} here."))

    def request_changes(self, by, item):
        words = f"Use {self._oracle.create_marker(by)} instead."
        self._act(acts.Review(by, API, item.at.number, words, verdict="changes_requested"))

    def edit_comment(self, by, item):
        """Add words to the last comment that somebody has written by hand."""
        written = [act.body for act in self.history if isinstance(act, (acts.Comment, acts.Review, acts.EditComment))]
        comments = [comment for comment in self._store.comments_on(item.at) if comment.body in written]
        for comment in [comment for comment in comments if find_markers(comment.body)][-1:]:
            self._act(acts.EditComment(by, comment.id, f"{comment.body} And {self._oracle.create_marker(by)}."))
            if comment.body.startswith("/ecos repair"):  # An edited command is that of its editor.
                self._oracle.note_word(by, "repair", item)

    def push(self, by, item):
        marker = self._oracle.create_marker(by)
        self._act(acts.Push(by, API, item.at.number, {f"{marker}.py": marker}))

    def push_in_users_name(self, by, item):
        """Push a commit that names the runner's user as its author and committer."""
        world = self._laptop.world
        allow(world.store, world.store.user_named(by), world.store.repository_named(API), acts.Push)
        marker = self._oracle.create_marker(by)
        branch = item.branch
        draft = Draft(item.at.repo, branch.head, branch.ref.name, marker, {f"{marker}.py": marker.encode()}, "Forged")
        now = self._laptop.now
        store, forged = commit(world.store, Stamp(world.store.logins[USER], now), draft)
        world.record("Push", receive(store, Stamp(store.logins[by], now), branch.ref, forged.sha), now)
        self.history.append(f"{by} pushes {marker} to #{item.at.number} in the name of {USER}")

    def change_source(self, by):
        self._act(acts.WriteFile(by, TOOLS, SOURCE_PATH, f"{self._oracle.create_marker(by)}\n"))

    def list_open_items(self):
        items = self._store.issues_in(self._store.names[API.casefold()])
        return sorted((item for item in items if item.open), key=lambda item: item.at)

    def draw_account(self, random):
        """Draw who acts. Those who have too few rights for anything come less often."""
        actors = self._laptop.setting.actors
        return random.choices(actors, [{USER: 7, "paul": 3, "tom": 2, "mia": 2}.get(login, 1) for login in actors])[0]

    def act_at_random(self, random):
        """Let somebody do something at one of the open items, and try again if GitHub forbids it."""
        done = len(self.history)
        while len(self.history) == done:
            by = self.draw_account(random)
            with suppress(Refusal):
                if items := self.list_open_items():
                    item = random.choice([*items, items[-1]])
                    deed = random.choice(self._list_deeds(item))
                    if isinstance(deed, str):
                        self.give_command(by, item, deed)
                    else:
                        deed(by, item)
                else:
                    self.open_issue(by)

    def _list_deeds(self, item):
        """List the commands and methods that fit ``item``, each as often as it should be drawn."""
        words = [self.write_comment, self.edit_comment, self.ask_for_repair, self.edit_body, "run"]
        if item.branch:
            pushes = [self.push, self.push, self.push_in_users_name] if self._laptop.has_git else []
            tests = ["plan", "merge --without-ci"]
            feedback = [self.request_changes, "repair"]
            return [*words, *pushes, *tests, *feedback, *(feedback if closed_by(self._store, item) else tests)]
        thread = " ".join(comment.body for comment in self._store.comments_on(item.at))
        if item.at in self._store.relations.parents.values():
            return [*words, self.write_comment, self.ask_for_repair, "merge --without-ci"]
        if any(self._oracle.list_work(item)[1:]):  # It has a pull request.
            return [*words, self.edit_title, self.set_label, "approve-text"]
        if "/ecos approve`" in thread:
            return [*words, *["approve"] * 8]
        splits = ["split", f"split --script {SCRIPT} --look"] if self._laptop.has_git else ["split"]
        return [*words, self.write_comment, self.edit_title, "approve-text", *splits, *[self.set_label] * 4]
