"""The terminal's help for commands that are defined for comments or as tools of agents.

Their own texts do not suit a terminal: a comment has a thread, which its help calls "this issue", and the
description of a tool is kept short for a model. A command that is missing here shows its own text.
"""

AGENT_SETTINGS_HINT = (
    "An agent that runs this command sets ECOS_TOKEN to its token. "
    "On another machine than the bot's, it also sets ECOS_URL."
)

USAGES = {
    "split": "SENTENCE|FILE|ITEM [FEEDBACK]",
    "approve": "[DRAFT]",
    "reject": "[DRAFT] [REASON]",
    "stop": "ITEM",
    "repair": "ITEM [TEXT]",
    "plan": "ITEM",
    "track": "ITEM",
    "untrack": "ITEM",
    "link": "ITEM RELATION OTHER",
    "unlink": "OTHER [as RELATION] from ITEM",
    "confirm": "OTHER|all [as RELATION] from ITEM",
    "undo": "[KIND] [OTHER] from ITEM",
    "silence": "RULE ITEM [for TIME]",
    "unsilence": "RULE ITEM",
    "digest": "ITEM [--stop]",
    "docs": "KIND --issue ITEM [--since DATE] [--agent NAME] [--auto-update|--stop]",
}
"""The arguments of comment commands on the terminal, where no thread stands in for a missing item."""

DESCRIPTIONS = {
    "split": """
        Draft the issues that the plan ITEM lacks, with their dependencies.

        No issue is filed until you approve the draft with `ecos approve`. To change an open draft, add
        FEEDBACK in your own words: a language model then revises it.

        In place of ITEM you can name a FILE with a plan: a local path, REPO:PATH, or its URL on GitHub. ecos
        then creates a master issue from the file, or updates the one that it created before.

        Or say what you want in a SENTENCE, in quotes. ecos shows which repositories it takes to be meant, lets
        you change them, and creates the master issue. Without a planner, each repository gets the sentence.
    """,
    "approve": """
        Approve a draft of ecos.

        If it is a draft of issues, ecos files them. Any other draft is written into the description of its
        issue. DRAFT is the id that `ecos drafts` shows. You can leave it out if only one draft is open.
        `ecos plan ITEM --all` shows the text of an issue's drafts.

        For issues, it first shows the agent, its limits and test commands, and what would stop the work or the
        merge. On a terminal, it also tests the base branches, and asks whether you want one pull request per
        repository.
    """,
    "reject": """
        Discard a draft of ecos.

        DRAFT is the id that `ecos drafts` shows. You can leave it out if only one draft is open. You can add a
        REASON in your own words.
    """,
    "drafts": """
        List the drafts that await approval, each with its id. Also list the sections of issues that ecos keeps
        up to date.
    """,
    "stop": """
        Stop the agent that `ecos run` started on the issue ITEM, or on each issue of the plan ITEM.

        The work is kept. No agent starts there again until you run `ecos release ITEM`.
    """,
    "release": """
        Let agents take the issue or plan ITEM again after `ecos stop`, or give up your own claim of ITEM.
    """,
    "repair": """
        Have an agent repair ITEM, a pull request or one of its issues.

        TEXT is your feedback: what should change. If ITEM is a plan, the agent that plans your work sends that to the
        issues concerned, drafts new issues, or replies.

        On a pull request that a person opened, the agent also resolves conflicts and fixes what newly fails, in one
        new commit. Each later repair needs this command again.
    """,
    "plan": """
        Show where the plan ITEM is, what to do next, and which of its issues are worth a look.

        The pull requests are listed in the order in which they can merge. If ITEM is a pull request, they are those
        around that one. A pipe gets the whole review.
    """,
    "track": """
        Make the issue ITEM a master issue.

        A master issue gets a roll-up: one comment that shows the progress of its work, and that ecos keeps up
        to date.
    """,
    "untrack": """
        Stop tracking ITEM, which `ecos track` made a master issue, and delete its roll-up comment.
    """,
    "link": """
        Link two items. The link reads like a sentence: ITEM depends-on OTHER. OTHER may be several items.

        depends-on blocks ITEM, and part-of and implements make it work of OTHER. The relations relates, uses,
        integrates and feeds are for information only; docs/reference/commands.md#relations lists all.

        `ecos link OTHER as RELATION from ITEM`, the order of the comment `/ecos link`, means the same.
    """,
    "unlink": """
        Remove the links that lead from ITEM to OTHER. If OTHER is suggested for the plan ITEM, reject it for good.

        With a RELATION, such as depends-on, only that link is removed. ITEM RELATION OTHER means the same.
    """,
    "confirm": """
        Accept a link that ecos has only guessed: add the suggested item OTHER to the plan ITEM.

        OTHER may be several items. "all" takes every suggestion that `ecos status ITEM --all` lists.

        If the text of ITEM names OTHER, and ecos is not sure that this states a link, the command confirms that
        link until the text changes. `ecos confirm ITEM RELATION OTHER` confirms only one of several.
    """,
    "undo": """
        Undo the last change that ecos made at ITEM, if it is at most a day old.

        To choose among several changes, name its KIND: link, label, section, updates, summary, changelog,
        findings, bibliography, lines, split, sub-issue, dependency or `adopt`. OTHER is the item at the other end
        of a link.
    """,
    "silence": """
        Hide the reminders of one RULE about ITEM from `ecos brief`, the weekly digest and the dashboard.

        RULE is the word with which the reminder's line begins in `ecos brief`, such as stale. TIME is a number
        of hours or days, such as 8h or 14d.
    """,
    "unsilence": """
        Show the reminders of one RULE about ITEM again, after `ecos silence` has hidden them.
    """,
    "silenced": """
        List the rules whose reminders `ecos silence` has hidden, and for which items.
    """,
    "digest": """
        Post a comment in the issue ITEM each week, with the status of the plans and what needs a person.
        --stop ends these comments.
    """,
    "docs": """
        Draft a section for the description of the issue ITEM. Nothing changes there until you run `ecos
        approve`.

        KIND says what the section holds. --link-theory compares the plan with its work, and searches for work that
        nobody has linked, which the approval then links. --updates reports news from linked master issues.
        --summary sums up the work. --changelog lists what was finished, with --since only from that DATE on.
        --findings collects the findings of the issue's sessions.

        --agent lets the coding agent of the profile NAME write the draft, such as kilo. It needs no CrewAI and no
        second model, and spends from the profile's limits. The NAME none rules out all agents.

        If no running bot serves the issue's repository, --link-theory, --summary and --changelog read GitHub with
        your token, print the draft, and write nothing. ITEM is then the issue's address, or 'OWNER/REPO#12'.

        Two kinds change the plan's own lines instead. --lines proposes edits of them, and --tick lets ecos tick
        finished lines from now on.

        With --link-theory, --auto-update lets ecos keep the approved section up to date, and a model judge
        the plan's new suggestions once a day. --stop ends --auto-update or --tick.
    """,
    "adopt": """
        Let ecos keep roll-ups, labels and checks up to date in all repositories of the owner that it serves.
        --stop withdraws that permission.
    """,
    "ready": """
        List the issues that can start now, the best first, and say who works on the others.

        With PLAN, which is an issue, only the work of that plan is listed.
    """,
    "next": """
        Claim the best ready issue, so that nobody else starts on it.

        With PLAN, which is an issue, only the work of that plan is considered. The answer includes the claim's
        token, a number that later commands take as --token.
    """,
    "claim": """
        Claim the issue ITEM before you work on it, so that nobody else starts on it.

        With --token, it checks that you still hold that claim, or takes the claim up again after it has
        expired.
    """,
    "block": """
        Record that ITEM, an issue that you have claimed, depends on BLOCKER, and give up your claim. ITEM is
        blocked until BLOCKER is done.
    """,
    "ask": """
        Post QUESTION on ITEM, an issue that you have claimed, and give up your claim. The issue is on hold
        until a person answers.
    """,
    "done": """
        Finish ITEM, an issue that you have claimed.

        With --pull-request, the issue is closed when that pull request is merged. Without one, ecos closes the
        issue and leaves a comment, which quotes your note if the repository is private.
    """,
    "inbox": """
        List your claims and the issues that are offered to you, and what has happened to them since you last
        looked.
    """,
}
