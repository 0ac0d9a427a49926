"""Generated repositories in GitHub's JSON, with most of the fields that ecos ignores: parsing them takes time too."""

import re
import time
from collections import defaultdict
from functools import cache, cached_property
from typing import Any
from zlib import crc32

from benchmarks.inputs.generated import OWNER, START, Comment, Item, Place, Repository

Json = dict[str, Any]
Located = tuple[Repository, Item]
_USER_LINKS = "followers following gists starred subscriptions organizations repos events received_events"
_REACTIONS = dict.fromkeys(("total_count", "+1", "-1", "laugh", "hooray", "confused", "heart", "rocket", "eyes"), 0)
_REFERENCE = re.compile(rf"(?:{OWNER}/([\w-]+)(?:#|/issues/|/pull/)|(?<!\w)#)(\d+)")


def iso(seconds: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


@cache
def user(url: str, login: str) -> Json:
    number = crc32(login.encode())
    kind = "Organization" if login == OWNER else "Bot" if login.endswith("[bot]") else "User"
    return {
        "login": login, "id": number, "node_id": f"U_{number}", "type": kind, "site_admin": False,
        "avatar_url": f"{url}/avatars/{number}", "gravatar_id": "", "url": f"{url}/users/{login}",
        "html_url": f"{url}/{login}",
        **{f"{name}_url": f"{url}/users/{login}/{name}" for name in _USER_LINKS.split()},
    }  # fmt: skip


class View:
    """The data with its indexes; make a new one after a change. ``url``: origin of the API and of the pages."""

    def __init__(self, data: dict[str, Repository], url: str) -> None:
        self.data, self.url = data, url
        self.comments: dict[Place, list[Comment]] = defaultdict(list)
        self.review_comments: dict[Place, list[Comment]] = defaultdict(list)
        self.children: dict[Place, list[Located]] = defaultdict(list)
        self.blocked: dict[Place, list[Located]] = defaultdict(list)
        for name, repo in data.items():
            for one in repo.comments:
                self.comments[name, one.number].append(one)
            for one in repo.review_comments:
                self.review_comments[name, one.number].append(one)
            for item in repo.items.values():
                if item.parent:
                    self.children[item.parent].append((repo, item))
                for blocker in item.blockers:
                    self.blocked[blocker].append((repo, item))

    @cached_property
    def mentions(self) -> dict[Place, list[Located]]:
        """For each item, the others that name it in their body or in a comment."""
        found: dict[Place, list[Located]] = defaultdict(list)
        for name, repo in self.data.items():
            for item in repo.items.values():
                here = name, item.number
                texts = (one.body for one in (*self.comments[here], *self.review_comments[here]))
                named = _REFERENCE.findall("\n".join((item.body, *texts)))
                for place in {(home or name, int(number)) for home, number in named} - {here}:
                    found[place].append((repo, item))
        return found

    def at(self, place: Place) -> Located:
        repo = self.data[place[0]]
        return repo, repo.items[place[1]]

    def repository(self, repo: Repository) -> Json:
        return {
            "id": repo.id, "node_id": f"R_{repo.id}", "name": repo.name,
            "full_name": f"{OWNER}/{repo.name}", "owner": user(self.url, OWNER),
            "private": False, "visibility": "public", "fork": False, "archived": False,
            "disabled": False, "has_issues": True, "default_branch": "main",
            "url": self._api(repo), "html_url": f"{self.url}/{OWNER}/{repo.name}",
            "open_issues_count": sum(one.open for one in repo.items.values()),
            **dict.fromkeys(("created_at", "updated_at", "pushed_at"), iso(START)),
        }  # fmt: skip

    def issue(self, repo: Repository, item: Item) -> Json:
        api, page = self._api(repo), self._page(repo, item)
        url = f"{api}/issues/{item.number}"
        shown = self._item(repo, item, url) | {
            "repository_url": api, "labels_url": f"{url}/labels{{/name}}",
            "comments_url": f"{url}/comments", "events_url": f"{url}/events",
            "timeline_url": f"{url}/timeline",
            "comments": len(self.comments[repo.name, item.number]),
            "state_reason": None if item.open or item.pull else "completed",
        }  # fmt: skip
        if not item.pull:
            return shown | self._relations(repo, item)
        pull = {
            "url": f"{api}/pulls/{item.number}", "html_url": page, "diff_url": f"{page}.diff",
            "patch_url": f"{page}.patch", "merged_at": shown["closed_at"],
        }  # fmt: skip
        return shown | {"draft": False, "pull_request": pull}

    def pull(self, repo: Repository, item: Item) -> Json:
        shown = self._item(repo, item, f"{self._api(repo)}/pulls/{item.number}")
        home = self.repository(repo)
        return shown | {
            "draft": False,
            "merged_at": shown["closed_at"],
            "head": {"sha": f"{item.id:040x}", "ref": f"change-{item.number}", "repo": home},
            "base": {"sha": f"{repo.id:040x}", "ref": "main", "repo": home},
        }

    def comment(self, repo: Repository, one: Comment) -> Json:
        api, page = self._api(repo), self._page(repo, repo.items[one.number])
        return self._text(repo, one, f"{api}/issues/comments/{one.id}") | {
            "html_url": f"{page}#issuecomment-{one.id}",
            "issue_url": f"{api}/issues/{one.number}",
        }

    def review_comment(self, repo: Repository, one: Comment) -> Json:
        api, item = self._api(repo), repo.items[one.number]
        url, pull = f"{api}/pulls/comments/{one.id}", f"{api}/pulls/{one.number}"
        page, commit = f"{self._page(repo, item)}#discussion_r{one.id}", f"{item.id:040x}"
        return self._text(repo, one, url) | {
            "html_url": page, "pull_request_url": pull, "pull_request_review_id": one.id,
            "diff_hunk": "@@ -1,8 +1,9 @@\n" + "     total += size(first, second);\n" * 8,
            "path": "src/main.c", "line": 9, "side": "RIGHT", "position": 9,
            "original_position": 9, "commit_id": commit, "original_commit_id": commit,
            "_links": {"self": {"href": url}, "html": {"href": page}, "pull_request": {"href": pull}},
        }  # fmt: skip

    def cross_reference(self, repo: Repository, source: Item) -> Json:
        """It has the author and date of ``source``, also if the mention is in a comment."""
        issue = self.issue(repo, source) | {"repository": self.repository(repo)}
        return {
            "event": "cross-referenced", "actor": issue["user"], "created_at": issue["created_at"],
            "updated_at": issue["created_at"], "source": {"type": "issue", "issue": issue},
        }  # fmt: skip

    def _relations(self, repo: Repository, item: Item) -> Json:
        children, blocked = (one[repo.name, item.number] for one in (self.children, self.blocked))
        done = sum(not one.open for _, one in children)
        parent = item.parent and f"{self._api(self.data[item.parent[0]])}/issues/{item.parent[1]}"
        return {
            "parent_issue_url": parent,
            "sub_issues_summary": {
                "total": len(children),
                "completed": done,
                "percent_completed": done * 100 // max(len(children), 1),
            },
            "issue_dependencies_summary": {
                "blocked_by": sum(self.at(one)[1].open for one in item.blockers),
                "blocking": sum(one.open for _, one in blocked),
                "total_blocked_by": len(item.blockers),
                "total_blocking": len(blocked),
            },
        }

    def _item(self, repo: Repository, item: Item, url: str) -> Json:
        return self._text(repo, item, url) | {
            "number": item.number, "title": item.title, "html_url": self._page(repo, item),
            "state": "open" if item.open else "closed",
            "closed_at": None if item.open else iso(item.updated),
            "labels": [], "assignee": None, "assignees": [], "milestone": None, "locked": False,
        }  # fmt: skip

    def _text(self, repo: Repository, one: Item | Comment, url: str) -> Json:
        return {
            "id": one.id, "node_id": f"N_{one.id}", "url": url, "body": one.body,
            "user": user(self.url, one.author),
            "author_association": "MEMBER" if one.author in repo.members else "CONTRIBUTOR",
            "created_at": iso(one.created), "updated_at": iso(one.updated),
            "reactions": {"url": f"{url}/reactions", **_REACTIONS},
        }  # fmt: skip

    def _api(self, repo: Repository) -> str:
        return f"{self.url}/repos/{OWNER}/{repo.name}"

    def _page(self, repo: Repository, item: Item) -> str:
        return f"{self.url}/{OWNER}/{repo.name}/{'pull' if item.pull else 'issues'}/{item.number}"
