"""A script that performs common operations on issues, labels and comments with PyGithub, and checks the results.

Run it with the Python of ``make clients``: with_pygithub.py API TOKEN_FILE, or API KEY_FILE APP_ID.
"""

import sys
from pathlib import Path

from github import Auth, Github, GithubIntegration

api, secret, *app = sys.argv[1:]
if app:
    auth = Auth.AppAuth(int(app[0]), Path(secret).read_text())
    installation = GithubIntegration(auth=auth, base_url=api, seconds_between_writes=0).get_repo_installation(
        "gerivdb", "WAZAA"
    )
    github = installation.get_github_for_installation()
else:
    github = Github(auth=Auth.Token(Path(secret).read_text()), base_url=api, seconds_between_writes=0)
    assert github.get_user().login == "marie"

repo = github.get_repo("gerivdb/WAZAA")
repo.create_label("urgent", "ff0000", "At once")
issue = repo.create_issue("A first one", "Hello", labels=["urgent"], assignees=["paul"])
assert [listed_issue.number for listed_issue in repo.get_issues(labels=["urgent"], assignee="paul")] == [issue.number]

issue.add_to_labels("a", "b")
issue.remove_from_labels("urgent")
assert {label.name for label in issue.get_labels()} == {"a", "b"}
issue.set_labels("c")
issue.delete_labels()
assert list(issue.get_labels()) == []
issue.add_to_assignees("wanda")
issue.remove_from_assignees("paul")

comment = issue.create_comment("What do you think?")
comment.edit("What do you all think?")
comment.create_reaction("+1")
assert [reaction.content for reaction in comment.get_reactions()] == ["+1"]
assert [listed_comment.body for listed_comment in issue.get_comments()] == ["What do you all think?"]
comment.delete()

issue.edit(title="A better one", body="Hello again", state="closed", state_reason="not_planned")
again = repo.get_issue(issue.number)
assert (again.title, again.state, again.comments) == ("A better one", "closed", 0)
assert [assignee.login for assignee in again.assignees] == ["wanda"]
assert again.number in [closed_issue.number for closed_issue in repo.get_issues(state="closed")]
print(again.html_url)
