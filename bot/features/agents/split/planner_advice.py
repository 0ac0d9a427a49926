"""Words what a planner is told to do about each flaw of its proposal."""

from bot.crews.proposal import (
    MAX_PROPOSED_BODY_LENGTH,
    MAX_PROPOSED_ISSUES,
    MAX_PROPOSED_TITLE_LENGTH,
)
from bot.features.agents.proposals.flaws import ProposalFlaw
from bot.features.agents.split import verify

PLANNER_ADVICE = {
    ProposalFlaw.MALFORMED: "Give each issue its own key (N1, N2 …) and a title. A skill is one word.",
    ProposalFlaw.TOO_LONG: f"A title has at most {MAX_PROPOSED_TITLE_LENGTH} characters "
    f"and a body {MAX_PROPOSED_BODY_LENGTH}; "
    f"an issue has at most {verify.MAX_SKILLS_PER_ISSUE} skills and {verify.MAX_NEEDS_PER_ISSUE} needs.",
    ProposalFlaw.TOO_MANY: f"Propose at most {MAX_PROPOSED_ISSUES} issues. Group the work into larger ones.",
    ProposalFlaw.PASSAGES: "Each of its passages must be a range of the plan's line numbers, from first to last.",
    ProposalFlaw.REPOSITORY: "No issue can be filed in this repository. Choose one of: {repositories}.",
    ProposalFlaw.UNKNOWN_ITEM: "It needs or cites something that does not exist. Use only keys of this "
    "proposal, and items that you were shown, each with its repository.",
    ProposalFlaw.CYCLE: "Its needs form a cycle, so it could never start. Remove one of them.",
    ProposalFlaw.DUPLICATE: "It repeats the item named here, or else an earlier issue of this proposal. "
    "Remove it, and list its lines as left out if no issue covers them.",
    ProposalFlaw.NO_QUOTE: "Its quote is not in the plan. Copy a few words of the plan exactly.",
    ProposalFlaw.NO_CRITERIA: "Its body has no list of acceptance criteria.",
    ProposalFlaw.MENTION: "Remove each @name, or put it in backticks if it is code.",
    ProposalFlaw.COMMAND: "No line may be a command for ecos.",
    ProposalFlaw.MARKUP: "Remove HTML, images and invisible text. Put code with < in backticks.",
    ProposalFlaw.ADDRESS: "Remove each link and web address that the plan does not have. One that is a "
    "value in code may stay in backticks, unless a command fetches it from another machine.",
    ProposalFlaw.HIDDEN_NAME: "Name no repository but these: {repositories}.",
    ProposalFlaw.PRIVATE_CODE: "It has words, names or paths from files that the readers of its repository "
    "may not see. Say what is wanted in the plan's own words.",
    ProposalFlaw.UNCOVERED: "No issue covers this line. Add it to the lines of one, or to left_out with a "
    "reason in plain words.",
}
"""What the planner is told to do about each flaw. People read the texts of the proposal's comment instead."""
