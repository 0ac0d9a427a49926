"""Plays the nights that a person most often reviews, with realistic texts and code, and reads their reviews."""

from copy import replace
from html.parser import HTMLParser

from bot.basics.vocabulary import RepoName
from bot.features.agents.runs.head_tests.arguments import AskForHeadTest
from bot.lab.sandbox import acts
from bot.record.proof import ModelReview, NewFailures, ReviewObjection
from tests.dashboard.night_harness import NightHarness, Work
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.head_tests.harness import SOUND, report, take_job
from tests.features.agents.runs.joint_harness import API, WEB
from tests.features.agents.runs.run_harness import PROFILE
from tests.findings.surfaces import normalize
from tests.replica.harness import parse_issue_name

OLD_CODE = """export function slugify(text: string): string {
  const words = text.toLowerCase().split(/[^a-z0-9]+/);
  return words.filter(Boolean).join("-");
}
"""
CODE = """export function slugify(text: string, maxLength = Infinity): string {
  const words = text.toLowerCase().split(/[^a-z0-9]+/);
  const slug = words.filter(Boolean).join("-");
  return slug.slice(0, maxLength);
}
"""
TEST = """import { slugify } from "./slug";

test("cuts a long slug", () => {
  expect(slugify("Hello wide world", 10)).toBe("hello-wide");
});
"""
FEATURE = Work(
    "Let `slugify` take a `maxLength`",
    files={"src/slug.ts": CODE, "src/slug.test.ts": TEST},
    body="Long titles give addresses that nobody can read.\n\n## Acceptance criteria\n\n"
    "- [ ] A slug is never longer than `maxLength`\n- [ ] Without the option, nothing changes",
    summary="I added an optional `maxLength` to `slugify`, which cuts the finished slug. A new test covers it.\n"
    "DECISION: The default is `Infinity`, so that callers need no change.",
    tests=("npm test", "npx tsc --noEmit"),
)
MANUAL = Work(
    "Describe `maxLength` in the manual",
    WEB,
    files={
        "content/slugs.md": '## Short slugs\n\nPass a length to cut a slug:\n\n    slugify("Hello wide world", 10)\n'
    },
    body="## Acceptance criteria\n\n- [ ] The page has an example",
    summary="The page on slugs has a new section with an example.",
)
OBJECTION = ReviewObjection("A cut can leave a hyphen at the end: `slugify('a b', 2)` gives `a-`.", "src/slug.ts:4")
FIXED = replace(
    FEATURE,
    files={"src/slug.ts": CODE.replace("slug.slice(0, maxLength)", 'slug.substring(0, maxLength).replace(/-$/, "")')},
    summary="`slugify` takes an optional `maxLength`, and drops a hyphen that the cut leaves at the end.",
)
FAILED_TEST = "cuts a long slug"
REMARK = "Do what the reviewer says."


def play_morning(works, **more):
    """Let agents do ``works``. As with a runner, the pull requests have the title of the plan."""
    night = NightHarness(works, **more)
    title = "Keep slugs short" if works[1:] else works[0].title
    night.act(acts.WriteFile("anna", RepoName("gerivdb", API), "src/slug.ts", OLD_CODE))
    _set_title(night, night.plan, title)
    for _ in works:
        night.do_next_issue()
    for pull in night.pulls.values():
        _set_title(night, pull, title)
    if works[1:] and night.take():
        night.report(ModelReview(PROFILE))
    night.settle()
    return night


def play_objection(**more):
    return play_morning([replace(FEATURE, findings=(OBJECTION,))], **more)


def play_repair(**more):
    night = play_objection(**more)
    pull = f"gerivdb/{night.pulls[API].replace('#', '/')}"
    Visitor(night, "anna").post("/actions/changes", item=pull, text=REMARK)
    night.works[night.issue] = FIXED
    night.do_next_issue()
    return night


def play_failing_test(**more):
    """A person pushes to an agent's pull request, and so breaks a test."""
    night = play_morning([FEATURE], **more)
    night.act_and_settle(acts.Push, "anna", night.pulls[API], {"src/slug.ts": CODE.replace('"-"', '"_"')})
    take_job(night)
    assert night.ask(AskForHeadTest(night.pulls[API]))
    fail_test(night)
    return night


def fail_test(night):
    report(night, take_job(night), replace(SOUND, new_failures=NewFailures(tests=(FAILED_TEST,), count=1)))
    night.settle()


class PageText(HTMLParser):
    """The words of a page's main part: ``whole`` has all, and ``unfolded`` those that need no click."""

    INLINE_TAGS = ("a", "bdi", "code", "mark", "q", "span", "wbr")

    def __init__(self, html):
        super().__init__()
        self._pieces = []
        self._hiding = []
        """For each ``details`` around the current text, whether it hides that."""
        self._is_closed = []
        self.feed(html.partition("<main")[2].partition(">")[2].partition("</main>")[0])
        self.whole = normalize("".join(text for text, _ in self._pieces))
        self.unfolded = normalize("".join(text for text, is_hidden in self._pieces if not is_hidden))

    def handle_starttag(self, tag, attrs):
        if tag == "details":
            self._is_closed.append("open" not in dict(attrs))
            self._hiding.append(False)
        if tag not in self.INLINE_TAGS:
            self.handle_data(" ")

    def handle_endtag(self, tag):
        if tag == "summary":
            self._hiding[-1] = self._is_closed.pop()
        elif tag == "details":
            self._hiding.pop()

    def handle_data(self, data):
        self._pieces.append((data, any(self._hiding)))


def read_review(night):
    return PageText(Visitor(night, "anna").html(night.path))


def _set_title(night, item, title):
    name = parse_issue_name(item)
    night.act(acts.EditIssue("anna", name.repo, name.number, title=title))
    night.settle()
