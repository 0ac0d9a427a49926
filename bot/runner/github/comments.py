"""Comments on a pull request with the user's token, without posting the same comment twice."""

from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef
from bot.github.objects import GitHubShape
from bot.github.port import Call, GitHub
from bot.github.reader import build_next_page_call, build_repository_path, parse_answer, require_answer
from bot.runner.github.unclear_writes import send_write


class _BodyResponse(GitHubShape):
    body: str | None = None


async def post_comment_once(github: GitHub, pull: IssueRef, body: str, mark: str) -> None:
    """Post ``body`` on ``pull``, unless its description or one of its comments contains ``mark``. Raises Outage."""
    is_posted = partial(_has_mark, github, pull, mark)
    if await is_posted():
        return
    path = f"{build_repository_path(pull.repo)}/issues/{pull.number}/comments"
    if outcome := await send_write(github, Call(None, "POST", path, body={"body": body}), is_posted):
        answer = require_answer(outcome, f"a comment on {pull}")
        if answer.status != 201:
            raise Outage(f"GitHub refused a comment on {pull} with {answer.status}")


async def _has_mark(github: GitHub, pull: IssueRef, mark: str) -> bool:
    path = f"{build_repository_path(pull.repo)}/issues/{pull.number}"
    texts = [parse_answer(await github.send(Call(None, "GET", path)), _BodyResponse, str(pull))]
    page: Call | None = Call(None, "GET", f"{path}/comments", (("per_page", "100"),))
    while page:
        outcome = await github.send(page)
        texts += parse_answer(outcome, list[_BodyResponse], f"the comments on {pull}")
        page = build_next_page_call(page, outcome)
    return any(mark in (text.body or "") for text in texts)
