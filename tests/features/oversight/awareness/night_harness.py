"""A random plan with a scripted runner, mishaps that can stop it, and a person who does only what the brief says."""

import re
from copy import replace
from random import Random

from bot.basics.vocabulary import Language
from bot.features.agents.runs.turns.asked_work import find_asked_work
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.runner_api.agent_tools import Ask
from bot.runner_api.run_listing import Set
from bot.state.feature_tables.claims import find_closing_pull
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness, get_short_item_name
from tests.features.agents.runs.requests_harness import LABEL, STRICT
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.oversight.awareness.needs_harness import find_turn, read_needs, view
from tests.replica.harness import build_seeded_store, parse_issue_name

MISHAPS = (
    *("label", "outsider", "outside blocker", "closed", "dropped", "assigned", "hold", "cycle"),
    *("runner", "pause", "limit", "pull limit", "disk", "stop", "stop plan", "skill"),
    *("question", "failure", "quota", "base", "killed", "repair"),
)
ENDINGS = {
    "failure": AgentAttemptEnding.TESTS_FAILED,
    "quota": AgentAttemptEnding.QUOTA,
    "base": AgentAttemptEnding.BASE_FAILED,
}
HOLD_LABEL = "on hold"
SKILL_LABEL = "skill:rust"


class Night(JointHarness):
    """A plan of four issues. Even seeds run it together, and with each third seed a merge closes no issue."""

    def __init__(self, seed):
        self.random = Random(seed)
        self.has_runner = True
        self.is_disk_full = False
        self.next_attempts = []
        """The mishaps of the next attempts."""
        self.cycle_links = []
        store = build_seeded_store()
        for repo in store.repositories.values():
            store = store.with_repository(replace(repo, closes_issues_on_merge=bool(seed % 3)))
        super().__init__(policy=STRICT, store=store)
        self.act_and_settle(acts.CloseIssue, "anna", "WAZAA#30")
        self.ask(runs.Together(self.plan, together=seed % 2 == 0))
        for _ in range(3):
            blockers = self.random.sample(self.issues, self.random.randint(0, 1))
            self.issues.append(self.add(self.random.choice((API, WEB)), *blockers))
        for issue in self.issues:
            self.act_and_settle(acts.AddLabel, "anna", issue, LABEL)

    def build_next_request(self, slot=1, **more):
        fields = {"lacks_disk_space": self.is_disk_full, "skills": ("python",), "lasting": 300}
        return super().build_next_request(slot, **fields | more)

    def name(self, item):
        return str(view(self).render_short_name(item))

    def list_open_issues(self):
        return [*filter(self.is_open, self.issues)]

    def cause_mishap(self, mishap):
        issue = self.random.choice(self.list_open_issues())
        match mishap:
            case "label":
                self.act_and_settle(acts.AddLabel, "anna", issue, LABEL)
                self.act_and_settle(acts.RemoveLabel, "anna", issue, LABEL)
            case "outsider":
                wish = self.create_issue("rita", API, "A wish")
                self.issues.append(wish)
                self.comment_and_settle("anna", wish, f"Part of gerivdb/{self.plan}")
                self.act_and_settle(acts.AddLabel, "anna", wish, LABEL)
                self.act_and_settle(acts.EditIssue, "rita", wish, "Another wish")
            case "outside blocker":
                self.comment_and_settle(
                    "anna", issue, f"Depends on gerivdb/{self.create_issue('anna', WEB, 'Elsewhere')}"
                )
            case "closed" | "dropped":
                self.act_and_settle(acts.CloseIssue, "anna", issue, mishap == "closed")
            case "assigned":
                self.act_and_settle(acts.Assign, "anna", issue, "anna")
            case "hold" | "skill":
                self.act_and_settle(acts.AddLabel, "anna", issue, HOLD_LABEL if mishap == "hold" else SKILL_LABEL)
            case "cycle":
                later = self.add(API, issue)
                self.issues.append(later)
                self.comment_and_settle("anna", issue, f"Depends on gerivdb/{later}")
                self.cycle_links.append((issue, later))
            case "runner":
                self.has_runner = False
            case "pause":
                self.ask(Set(PROFILE, paused=True))
            case "limit":
                self.limit(daily_attempts=1)
            case "pull limit":
                self.limit(open_pull_requests=1)
            case "disk":
                self.is_disk_full = True
            case "stop" | "stop plan":
                self.run_terminal_command("stop", issue if mishap == "stop" else self.plan)
            case "repair":
                if pull := find_closing_pull(self.get_item_id(issue), self.state):
                    self.comment_and_settle("anna", self.name(pull.id), "/ecos repair round half to even")
            case "failure":
                self.next_attempts += [mishap] * 3
            case _:
                self.next_attempts.append(mishap)

    def run_one_attempt(self):
        """Let the runner ask for work and do it, and return whether it got any."""
        job = self.next().job if self.has_runner else None
        if job is None:
            return False
        mishap = self.next_attempts.pop() if self.next_attempts else None
        issue = get_short_item_name(job)
        if mishap == "killed":
            self.has_runner = False
        elif mishap == "question":
            self.call(PROFILE, Ask(issue, "Grams or kilograms?", job.token))
            self.end(job, AgentAttemptEnding.ASKED)
        elif mishap:
            self.end(job, ENDINGS[mishap])
        elif job.joint:
            self.join(job)
        else:
            self._push_alone(job, parse_issue_name(issue).repo)
        return True

    def _push_alone(self, job, repo):
        self.commits += 1
        files = {f"{self.commits}.py": "pass"}
        number = job.pull_request
        if number:
            self.act(acts.Push("anna", repo, number, files))
        else:
            pull = acts.OpenPull(
                "anna", repo, "Work", f"Closes #{job.number}", files=files, head=f"ecos/{job.number}-work"
            )
            number = self.act(pull).number
        self.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=number)

    def join(self, job):
        self.commits += 20  # Its pull request's number must be above those of the issues that were opened since.
        return super().join(job)

    def is_held_by_limit_or_base(self):
        """Return whether ecos only tries again in some hours. The person does not wait for that."""
        causes = {
            find_turn(self, issue).cause
            for issue in map(self.name, find_asked_work(view(self).work, self.collect_live_facts().runners))
        }
        return not causes.isdisjoint({"base", "daily_attempts"})

    def read_brief(self):
        """Return what needs the person, after checking that each entry has its words in both languages."""
        entries = read_needs(self)
        for entry in entries:
            texts = {describe_entry(entry, view(self), language=language) for language in Language}
            assert len(texts) == len(Language), entry
        return entries

    def apply_remedy(self, entry):
        """Do what the line of ``entry`` tells the person to do."""
        item = self.name(entry.item) if entry.item else None
        text = describe_entry(entry, view(self))
        if "--agent" in text and "--dry-run" not in text:
            self.has_runner = True
        elif "Add the label" in text:
            self.act_and_settle(acts.AddLabel, "anna", item, LABEL)
        elif "/ecos approve-text" in text:
            self.wait(5 * MINUTE)
            self.comment_and_settle("anna", item, "/ecos approve-text")
        elif f"ecos run resume {PROFILE}" in text:
            self.ask(Set(PROFILE, paused=False))
        elif "--daily-attempts N" in text:
            self.limit(daily_attempts=100)
        elif "--open-pull-requests N" in text:
            self.limit(open_pull_requests=100)
        elif "Free some space" in text:
            self.is_disk_full = False
        elif "remove the assignment" in text:
            self.act_and_settle(acts.Unassign, "anna", item, "anna")
        elif f"ecos release '{item}'" in text or "`/ecos release`" in text:
            self.run_terminal_command("release", item)
        elif "has a question" in text:
            self.comment_and_settle("anna", item, "Go on, with kilograms.")
        elif f"has the label `{HOLD_LABEL}`" in text:
            self.act_and_settle(acts.RemoveLabel, "anna", item, HOLD_LABEL)
        elif "needs a skill" in text:
            self.act_and_settle(acts.RemoveLabel, "anna", item, SKILL_LABEL)
        elif "Remove one of the links" in text:
            issue, later = self.cycle_links.pop()
            self.comment_and_settle("anna", issue, f"/ecos unlink gerivdb/{later}")
        elif "Remove the dependency" in text:
            self.comment_and_settle("anna", item, f"/ecos unlink gerivdb/{self.name(entry.signal.evidence[0])}")
        elif dropped := re.search(r"or reopen the issue.*ecos drop '(.*?)'", text, re.DOTALL):
            self.act_and_settle(acts.ReopenIssue, "anna", dropped[1])
        elif "Close it" in text:
            self.act_and_settle(acts.CloseIssue, "anna", item)
        elif "waits for your review" in text or "Fix it" in text:
            pulls = entry.pulls or [(find_closing_pull(entry.item, self.state) or self.state.items[entry.item]).id]
            self._merge([*map(self.name, pulls)])
        else:
            raise AssertionError(f"this line has no remedy: {text}")

    def _merge(self, pulls):
        self.pulls = {repo: pull for repo, pull in self.pulls.items() if pull not in pulls}
        for pull in pulls:
            self.act_and_settle(acts.MergePull, "anna", pull)
