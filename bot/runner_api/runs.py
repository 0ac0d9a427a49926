"""Defines the arguments and results of the operations for runners."""

from typing import Annotated, Literal

from msgspec import Meta, Struct
from msgspec.structs import replace

from bot.api.arguments import MAX_WAIT_SECONDS, Arguments, Item, JsonObject
from bot.findings.judged_commit import JudgedCommit
from bot.record.clients import AgentAttemptEnding
from bot.record.previews import CopyTask
from bot.record.proof import CommitProof, UnpublishedChange
from bot.record.reverts import RevertTask
from bot.runner_api.activity import Activity
from bot.runner_api.consent import WorksFor
from bot.runner_api.pins import CommandText, CommitId, FailedCommand, PassedTests, ProfileName
from bot.text.exact_diff import MAX_EXACT_DIFF_CHARS
from bot.text.fingerprints import MAX_FINGERPRINTS, Fingerprint

MAX_SLOTS = 50
MAX_ATTEMPTS_GIVEN_BACK = 100
SHARED_BRANCH_PREFIX = "ecos/plan-"
"""How the name of the shared branch of a plan begins."""
MAX_CONTEXT_CHARS = 40_000
"""The maximum number of characters of context in an agent's prompt."""
MAX_OUTPUT_CHARS = 6_000
"""The number of characters from the end of an issue's output that the dashboard shows."""
MAX_TRANSCRIPT_CHUNK_CHARS = 20_000
"""A chunk of this length fits into one request, even if JSON escapes each character."""
MAX_SUMMARY_CHARS = 8_000
"""The number of characters of an agent's summary that the bot keeps for the review."""
MAX_CAUSE_CHARS = 1_500
"""The number of characters of a script's output that a question quotes."""
MAX_TEST_COMMANDS = 20
"""The number of test commands that the bot keeps for the review."""
MAX_FALLBACKS = 5
"""The number of profiles that can follow a runner's own."""

HOLD_REASON_TEXTS = {
    "attempts": "its attempts are used up",
    "turns": "its repairs are used up",
    "minutes": "its time is used up",
    "dollars": "its budget is used up",
    "rejected": "its pull request was closed",
    "workflow-files": "it changed a workflow or local action",
    "foreign-commits": "other commits could not be merged",
    "stopped": "a person stopped it",
}
"""The wording of each reason for which an agent run waits for a person."""

RunnerName = Annotated[str, Meta(pattern=r"\A[A-Za-z0-9][A-Za-z0-9_.-]{0,35}\Z")]
Count = Annotated[int, Meta(ge=0, le=1_000_000)]
Amount = Annotated[float, Meta(ge=0, le=1_000_000)]
PositiveAmount = Annotated[float, Meta(ge=0.001, le=1_000_000)]
"""A limit that must be above zero. With a limit of 0 for each issue, every ready issue would get a question."""
MAX_RATE_LIMIT_SECONDS = 3_600
FILING_REASON = "filing"
"""The reason for no work while the issues of a plan wait for their turn at GitHub."""
Seconds = Annotated[float, Meta(ge=0, le=100_000_000)]
Output = Annotated[str, Meta(max_length=MAX_OUTPUT_CHARS)]
Sources = tuple[Annotated[int, Meta(ge=1, le=2**53)], ...]
"""The ids of the siblings and private dependencies whose code an output may quote."""
Skills = Annotated[tuple[Annotated[str, Meta(max_length=100)], ...], Meta(max_length=50)]
LimitName = Literal[
    "slots",
    "attempts",
    "minutes",
    "dollars",
    "daily_attempts",
    "daily_minutes",
    "daily_dollars",
    "slots_per_repository",
    "open_pull_requests",
]


def describe_hold(need: str, *, is_script: bool) -> str:
    """Say why a run waits for a person. A script uses nothing up, since its first failure asks."""
    if is_script and need in ("attempts", "turns"):
        return "a script runs again only after an answer"
    if is_script and need == "foreign-commits":
        return "only an answer lets the script replace a person's commits"
    return HOLD_REASON_TEXTS[need]


class ProfileLimits(Struct, frozen=True, forbid_unknown_fields=True):
    """The limits of a runner's profile. A limit that is ``None`` is not set."""

    slots: Annotated[int, Meta(ge=0, le=MAX_SLOTS)] | None = None
    attempts: Annotated[int, Meta(ge=1, le=1_000_000)] | None = None
    """The maximum number of attempts for each issue."""
    minutes: PositiveAmount | None = None
    """The maximum number of minutes for each issue."""
    dollars: PositiveAmount | None = None
    """The maximum cost for each issue."""
    daily_attempts: Count | None = None
    daily_minutes: Amount | None = None
    daily_dollars: Amount | None = None
    slots_per_repository: Count | None = None
    open_pull_requests: Count | None = None


class Enroll(Arguments, frozen=True):
    profile: ProfileName


class Request(Arguments, frozen=True):
    """Let agents take ``item`` without the label. With ``profile``, only that agent begins it.

    ``approved``: the digest of its :class:`UnapprovedText`, once a person has read that.
    """

    item: Item
    profile: ProfileName = ""
    approved: Annotated[str, Meta(max_length=64)] = ""


class Together(Arguments, frozen=True):
    """Let the issues of ``plan`` share one pull request in each repository, or end that for those not yet begun."""

    plan: Item
    together: bool = True


class Fallback(Struct, frozen=True, forbid_unknown_fields=True):
    """A profile that continues the work which those before it could not finish."""

    profile: ProfileName
    limits: ProfileLimits = ProfileLimits()
    skills: Skills = ()


class Next(Arguments, frozen=True, omit_defaults=True):
    """Claim the next issue for a free slot of a runner."""

    profile: ProfileName
    """The agent that the terminal acts as. With an agent's token, it is that agent in all operations."""
    runner: RunnerName
    """The runner's name, which is the same after a restart, and different for each process."""
    works_for: WorksFor
    slot: Annotated[int, Meta(ge=1, le=MAX_SLOTS)] = 1
    plan: Item | None = None
    skills: Skills = ()
    limits: ProfileLimits = ProfileLimits()
    """The limits of the profile's file, with the runner's ``slots``."""
    lasting: Annotated[int, Meta(ge=1, le=86_400)] = 300
    """The seconds without a heartbeat after which the claim expires."""
    wait: Annotated[int, Meta(ge=0, le=MAX_WAIT_SECONDS)] = 0
    issue: Item | None = None
    """The single issue that a person has named, in place of ``plan``."""
    together: bool | None = None
    """Only for a preview: assume that the operator has made this choice about a shared run of ``plan``."""
    lacks_disk_space: bool = False
    """Whether the runner has too little room for a new attempt."""
    fallbacks: Annotated[tuple[Fallback, ...], Meta(max_length=MAX_FALLBACKS)] = ()
    """The profile's fallback, that one's, and so on. Only the operator may name them."""
    is_script: bool = False
    """Whether the profile is a script, which gets only the issues that name it."""

    def for_fallback(self, fallback: Fallback) -> Next:
        """Return this request as ``fallback`` would make it."""
        return replace(self, profile=fallback.profile, limits=fallback.limits, skills=fallback.skills, fallbacks=())


class SharedBranchTarget(Struct, frozen=True, kw_only=True):
    """Says that the issue's commit is added to the shared branch that its plan has in this repository."""

    branch: str
    """The branch's name in the first round. Later rounds add a suffix such as ``-2``."""
    plan: str = ""
    """The plan's name, or empty if this repository's readers may not know of the plan."""
    title: str = ""
    """The plan's title, or empty if this repository's readers may not know of the plan."""
    pull_request: int | None = None
    """The number of the shared pull request that is open as far as the bot has read, if there is one."""
    removed_commits: tuple[str, ...] = ()
    """The commits that name an issue whose work was taken out, even if no message says so."""


class EarlierPush(Struct, frozen=True, kw_only=True):
    """A commit that an earlier attempt was about to push. If the branch has it, the work needs no agent."""

    commit: str
    summary: str = ""
    broke_off: bool = False
    proof: CommitProof | None = None


class CopySpec(Struct, frozen=True, kw_only=True):
    """The copy that an attempt is to make."""

    repository: str
    """The present name of the source's repository."""
    task: CopyTask
    approved_at: int | None = None
    """For a repeated copy, when it was approved. Others may have changed its source since."""


class AttemptSpec(Struct, frozen=True, kw_only=True, rename={"repair_number": "turn"}):
    """One attempt at an issue, which the bot hands to a runner."""

    item: str
    """The issue, in the form ``owner/name#12``."""
    repository: str
    number: int
    title: str
    url: str
    language: str
    attempt: int
    counted_attempt: int = 0
    """Its number among the attempts that count against the limit ``attempts``, or 0 for a repair."""
    repair_number: int = 0
    """Above 0 if the attempt repairs ``pull_request``, for the reasons in ``needs_repair``."""
    token: int = 0
    """The token of the claim."""
    issue_token: str = ""
    """The token that the agent gets as ``ECOS_TOKEN``."""
    resumed: bool = False
    """Whether the slot already had this attempt. The runner then goes on counting from ``seconds`` and ``dollars``."""
    seconds: float = 0
    """The time that a resumed attempt has used so far."""
    dollars: float | None = 0
    """The money that a resumed attempt has used so far. It is ``None`` if an agent ran and no cost was stored."""
    seconds_left: float | None = None
    dollars_left: float | None = None
    pull_request: int | None = None
    branch: str | None = None
    needs_repair: tuple[str, ...] = ()
    depends_on: tuple[str, ...] = ()
    dropped: tuple[str, ...] = ()
    """The dropped issues on which the work was built, and whose work must not come back."""
    repairs_whole_pull: bool = False
    """Whether this repair is for all issues of a shared pull request, and so stays if this issue is dropped."""
    issue_to_revert: int | None = None
    """The dropped issue whose revert has conflicts, which this repair resolves."""
    is_last: bool = False
    """Whether the issue's attempts or repairs are used up if this attempt fails."""
    has_fallback: bool = False
    """Whether another profile could go on after this attempt, even if it ``is_last``."""
    fallback: str = ""
    """The fallback that makes this attempt. It is empty for the runner's own profile."""
    taken_over: tuple[str, str] | None = None
    """The profile and the ending of the last attempt, if another profile of this runner made that."""
    is_last_today: bool = False
    """Whether the daily limit of attempts allows no further start of an agent, not even for a trivial task."""
    despite_base: bool = False
    """Whether a person started this issue although the base branch fails.

    The issue may be the fix, so each failure is blamed on the work.
    """
    text_digest: str = ""
    """A digest that changes with the issue's title and description."""
    joint: SharedBranchTarget | None = None
    is_redone: bool = False
    """Whether earlier work on the issue was taken out of a pull request, which may still describe that work."""
    earlier_push: EarlierPush | None = None
    approved_workflows: str = ""
    """The digest of the only change of workflows that this attempt may push."""
    judged_commits: tuple[JudgedCommit, ...] = ()
    """The earlier commits of each issue whose verdict this attempt can change."""
    weakening_commits: tuple[str, ...] = ()
    """The commits of ``pull_request`` whose earlier tests fail, and which no later commit has restored."""
    commits_before_plan: tuple[tuple[int, str], ...] = ()
    """As in the ``MergeTestJob`` of ``pull_request``, if its last test has failed."""
    tries_pins: bool = False
    """Whether ``pull_request`` has failed with moved pins, so that its repair must pass with them too."""
    copy: CopySpec | None = None
    revert: RevertTask | None = None
    runner_commits: tuple[str, ...] = ()
    """The commits that runners have pushed to ``pull_request``."""
    replaceable_heads: tuple[str, ...] = ()
    """The commits up to which a person has allowed a script to replace all work on the branch."""

    @property
    def is_persons_pull(self) -> bool:
        """Whether ``item`` is no issue but the pull request itself, whose title and description are a person's."""
        return self.number == self.pull_request


class WaitingRepository(Struct, frozen=True, kw_only=True):
    """A repository in which the runner starts nothing, since nothing can be compared with its base branch."""

    name: str
    faults: int
    """How often the base has failed in a row."""
    is_due: bool
    """Whether it is time to try the base again, even without a new commit."""
    fallback: str = ""
    """The fallback that waits. It is empty for the runner's own profile."""


class NextResult(Struct, frozen=True, kw_only=True):
    """The bot's answer to a runner's request for work."""

    slots: int
    """The number of slots that the runner should have now."""
    job: AttemptSpec | None = None
    reason: str = ""
    """If there is no ``job``, a keyword that says why."""
    message: str = ""
    """If there is no ``job``, a sentence that says why."""
    more: bool = False
    """If there is no ``job``, whether work can still come without a person's help."""
    waiting: tuple[WaitingRepository, ...] = ()
    requesters: tuple[str, ...] = ()
    """The logins of the people whose requests wait, since the runner does not work for them."""


class BaseBranches(Struct, frozen=True):
    """The bases that the policy names. Work in any other repository starts from its default branch."""

    by_repository: dict[int, str]
    """The name of each branch, by GitHub's id of its repository."""


class DryRunResult(Struct, frozen=True):
    """The result of a dry run: the attempts that would start, one for each slot."""

    jobs: tuple[AttemptSpec, ...]
    message: str = ""
    """The reason why there are no more attempts."""
    contexts: tuple[JsonObject, ...] = ()
    """The ``ContextReport`` of each attempt, as its agent would get it."""


class Beat(Arguments, frozen=True, omit_defaults=True):
    """``seconds`` with a live agent and ``dollars`` are the totals of the attempt. ``None``: the cost is not known.

    ``output``: the end of what the issue's programs wrote. ``fingerprints``: of the secrets to mask in the agent's
    calls. The bot keeps both only in memory.
    """

    profile: ProfileName
    token: int
    seconds: Seconds = 0
    dollars: Amount | None = None
    output: Output = ""
    fingerprints: Annotated[tuple[Fingerprint, ...], Meta(max_length=MAX_FINGERPRINTS)] = ()
    text_digest: Annotated[str, Meta(max_length=64)] = ""
    """The digest from the attempt whose agent did the work, sent once the agent has finished.

    The bot then checks the issue on GitHub. It answers ``stopped`` if the issue has changed, and
    ``push-failed`` if GitHub does not show the issue.
    """
    passed: PassedTests | None = None
    """The test result of ``pushing``."""
    pushing: PushedWork | None = None
    """What the runner is about to push. The bot records it by itself if it finds it in a pull request."""
    broke_off: bool = False
    """Whether the agent did not finish that work."""
    activity: Activity | None = None
    """What the attempt's program is doing now, if one runs."""
    fingerprint_offset: Annotated[int, Meta(ge=0)] = 0
    """Where ``fingerprints`` belong among those of the attempt. A page that is not full is the last."""
    estimated_dollars: Amount | None = None
    """The total to charge if the agent's present run, which is not its first, never reports a cost."""


class BeatResult(Struct, frozen=True, kw_only=True):
    """The bot's answer to a runner's heartbeat. The time and money that are left may grow or shrink between answers."""

    slots: int | None = None
    stop: AgentAttemptEnding | None = None
    """If set, the runner must end the agent, push nothing, and report this ending."""
    message: str = ""
    seconds_left: float | None = None
    dollars_left: float | None = None
    stale: str = ""
    """The reason why the bot cannot tell yet whether the work is still wanted.

    While it is set, the runner must start no agent and publish nothing.
    """
    has_late_remark: bool = False
    """Whether a person has made a remark that the work does not answer, so that it needs an agent again."""
    fingerprint_count: int = 0
    """How many fingerprints of the attempt the bot has. It loses them when it restarts."""


class PushedWork(Struct, frozen=True, kw_only=True, omit_defaults=True, forbid_unknown_fields=True):
    """What an attempt has pushed, with the agent's ``summary`` and the ``tests`` that passed. Secrets are
    masked in it.
    """

    branch: Annotated[str, Meta(max_length=255)]
    commit: CommitId
    summary: Annotated[str, Meta(max_length=MAX_SUMMARY_CHARS)] = ""
    tests: Annotated[tuple[CommandText, ...], Meta(max_length=MAX_TEST_COMMANDS)] = ()
    proof: CommitProof | None = None
    sources: Sources = ()


class AppendTranscript(Arguments, frozen=True):
    """Add ``text``, whose secrets are masked, to the transcript of an attempt. The result says whether to send more."""

    profile: ProfileName
    item: Item
    token: int
    stream: Annotated[str, Meta(min_length=1, max_length=32)]
    """A name that changes when a runner resumes the attempt."""
    number: Annotated[int, Meta(ge=0, le=2**31)]
    """The position of this chunk in ``stream``, from 0."""
    text: Annotated[str, Meta(max_length=MAX_TRANSCRIPT_CHUNK_CHARS)]
    sources: Sources = ()
    has_gap: bool = False
    """Whether earlier lines may have been lost."""
    is_last: bool = False


MAX_NAMED_TESTS = 5


class ScriptFailure(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True, omit_defaults=True):
    """Why the attempt of a script has published nothing. The texts have no secrets, and no folders of the machine."""

    detail: Annotated[str, Meta(max_length=MAX_CAUSE_CHARS)] = ""
    """The runner's own words, in the attempt's language."""
    exit_code: Annotated[int, Meta(ge=-(2**32), le=2**32)] | None = None
    """It is set only if the script itself has failed."""
    output: Annotated[str, Meta(max_length=MAX_CAUSE_CHARS)] = ""
    """The end of what the script or the failed tests wrote."""
    sources: Sources = ()
    failed_tests: Annotated[
        tuple[Annotated[str, Meta(max_length=MAX_CAUSE_CHARS)], ...], Meta(max_length=MAX_NAMED_TESTS + 1)
    ] = ()
    """The first tests that fail only with a revert. One more than is named shows that there are others."""


class End(Arguments, frozen=True, omit_defaults=True):
    """As :class:`Beat`. An agent that ran at an unknown cost is charged all that it was allowed.

    ``pull_request``: its number in the issue's repository.
    """

    profile: ProfileName
    token: int
    ending: AgentAttemptEnding
    seconds: Seconds = 0
    dollars: Amount | None = None
    pull_request: Annotated[int, Meta(ge=1, le=2**31)] | None = None
    output: Output = ""
    broke_off: bool = False
    """Whether the agent did not finish the work that was pushed. Such a push answers no request for changes."""
    give_back: Annotated[tuple[int, ...], Meta(max_length=MAX_ATTEMPTS_GIVEN_BACK)] = ()
    """With the ending ``agent-failed``, the tokens of the earlier attempts that failed in the same way."""
    delivered: PushedWork | None = None
    passed: PassedTests | None = None
    failed_command: FailedCommand | None = None
    reply: Annotated[str, Meta(max_length=MAX_SUMMARY_CHARS)] = ""
    """What the agent answered to remarks, if it changed nothing for them. Secrets are masked in it."""
    unpublished: tuple[UnpublishedChange, ...] | None = None
    """What the issue's work lacks after a reply that came with no push."""
    workflow_diff: Annotated[str, Meta(max_length=MAX_EXACT_DIFF_CHARS)] = ""
    """With the ending ``awaits-approval``, all that the work changes in workflows."""
    script_failure: ScriptFailure | None = None
    foreign_head: CommitId | None = None
    """With a script's ending ``foreign-commits``, the newest commit of the branch that has them."""


class BaseReport(Arguments, frozen=True):
    """The runner has tried the base of a waiting repository. ``failure`` is ``None`` if set-up and tests passed."""

    profile: ProfileName
    runner: RunnerName
    repository: Annotated[str, Meta(max_length=200)]
    failure: Literal["setup-failed", "base-failed"] | None = None


class ReportRateLimit(Arguments, frozen=True):
    """A rate limit of GitHub holds back the runner's writes for ``seconds``."""

    seconds: Annotated[float, Meta(ge=0, le=MAX_RATE_LIMIT_SECONDS)]


class EndResult(Struct, frozen=True):
    """The bot's answer to a runner's report that an attempt has ended."""

    message: str
    asked: bool = False
    """Whether the issue now waits for a person."""
    assumed_dollars: float = 0
    """The amount that the attempt was charged because its agent reported no cost."""
