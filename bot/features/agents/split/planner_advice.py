"""Words what a planner is told to do about each flaw of its draft."""

from bot.crews.split_draft import (
    MAX_PROPOSED_BODY_LENGTH,
    MAX_PROPOSED_ISSUES,
    MAX_PROPOSED_TITLE_LENGTH,
)
from bot.features.agents.split import verify
from bot.features.agents.split_drafts.flaws import DraftFlaw

PLANNER_ADVICE = {
    DraftFlaw.MALFORMED: "Give each issue its own key (N1, N2 …) and a title. A skill is one word.",
    DraftFlaw.TOO_LONG: f"A title has at most {MAX_PROPOSED_TITLE_LENGTH} characters "
    f"and a body {MAX_PROPOSED_BODY_LENGTH}; "
    f"an issue has at most {verify.MAX_SKILLS_PER_ISSUE} skills and {verify.MAX_NEEDS_PER_ISSUE} needs.",
    DraftFlaw.TOO_MANY: f"Propose at most {MAX_PROPOSED_ISSUES} issues. Group the work into larger ones.",
    DraftFlaw.PASSAGES: "Each of its `passages` must be a range of the plan's line numbers, from first to last.",
    DraftFlaw.REPOSITORY: "No issue can be filed in this repository. Choose one of: {repositories}.",
    DraftFlaw.UNKNOWN_ITEM: "It needs or cites something that does not exist. Use only keys of this "
    "draft, and items that you were shown, each with its repository.",
    DraftFlaw.CYCLE: "Its needs form a cycle, so it could never start. Remove one of them.",
    DraftFlaw.DUPLICATE: "It repeats the item named here, or else an earlier issue of this draft. "
    "Remove it, and list its lines as left out if no issue covers them.",
    DraftFlaw.NO_QUOTE: "Its quote is not in the plan. Copy a few words of the plan exactly.",
    DraftFlaw.NO_CRITERIA: "Its body has no list of acceptance criteria.",
    DraftFlaw.MENTION: "Remove each @name, or put it in backticks if it is code.",
    DraftFlaw.COMMAND: "No line may be a command for ecos.",
    DraftFlaw.MARKUP: "Remove HTML, images and invisible text. Put code with < in backticks.",
    DraftFlaw.ADDRESS: "Remove each link and web address that the plan does not have. One that is a "
    "value in code may stay in backticks, unless a command fetches it from another machine.",
    DraftFlaw.HIDDEN_NAME: "Name no repository but these: {repositories}.",
    DraftFlaw.PRIVATE_CODE: "It has words, names or paths from files that the readers of its repository "
    "may not see. Say what is wanted in the plan's own words.",
    DraftFlaw.UNCOVERED: "No issue covers this line. Add it to the lines of one, or to left_out with a "
    "reason in plain words.",
}
"""What the planner is told to do about each flaw. People read the texts of the draft's comment instead."""
