"""Finds the issue of a shared pull request whose work a line is."""

from bot.basics.vocabulary import IssueId
from bot.dashboard.page import BotParts
from bot.dashboard.review.changes import DiffFetcher
from bot.dashboard.review.feedback.unsent import Line
from bot.features.oversight.review.data import NamedItem, PullReview
from bot.github.files.patch_lines import list_patch_lines
from bot.state.feature_tables.pushed_commits import list_commits_pushed_to_pull


async def find_issue_of_line(line: Line, pull: IssueId, review: PullReview, parts: BotParts) -> NamedItem | None:
    """Return the issue in whose diff ``line`` was shown, or else the one that wrote the line or changed its file.

    The result is None if that fits several issues, or if the line stays when an issue is dropped: a person
    wrote it, or a repair of the whole pull request. Raises Outage.
    """
    pushed_commits = list_commits_pushed_to_pull(pull, parts.state)
    whole_repairs = {pushed.commit for _, pushed in pushed_commits if pushed.repairs_whole_pull}
    issues = {
        pushed.commit: issue.item
        for issue in review.issues
        for pushed in issue.deliveries
        if pushed.commit not in whole_repairs
    }
    if line.in_commit_diff:
        return issues.get(line.commit)
    if len(review.issues) == 1:
        return review.issues[0].item
    fetcher = parts.get_shared(DiffFetcher)
    wanted = line.to_patch_line()
    by_number = set[NamedItem | None]()
    by_text = set[NamedItem | None]()
    by_file = set[NamedItem | None]()
    for commit in (await fetcher.fetch_branch(pull)).commits:
        issue = issues.get(commit.sha)
        files = (await fetcher.fetch_diff(pull.repo, commit)).files
        file = next((file for file in files if file.filename == line.path), None)
        if file:
            by_file.add(issue)
            for changed in list_patch_lines(file.patch or ""):
                if (changed.sign, changed.code) == (wanted.sign, wanted.code):
                    (by_number if changed == wanted else by_text).add(issue)
        if commit.sha == line.commit:
            break
    candidates = by_number or by_text or by_file
    return candidates.pop() if len(candidates) == 1 else None
