"""The people of two public repositories, and whom the runner's user has named among them."""

from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import Permission, RepoName, Visibility
from bot.lab.runs.lab import OWNER, USER, shop
from bot.lab.sandbox.stories.ecosystem import SeedUser

API, TOOLS = RepoName(OWNER, "api"), RepoName(OWNER, "tools")
"""The work is done in ``API``, and ``TOOLS`` has the source of a copy."""
LABEL = "agent-ready"
BOT = "renovate[bot]"
ROLES = {
    USER: Permission.ADMIN,
    "adam": Permission.ADMIN,
    "mia": Permission.MAINTAIN,
    "paul": Permission.WRITE,
    "tom": Permission.TRIAGE,
    "rita": Permission.READ,
    "stranger": Permission.NONE,
    BOT: Permission.WRITE,
}
"""The runner has the token of ``USER``."""
OTHERS = tuple(login for login in ROLES if login != USER)


@dataclass(frozen=True)
class Setting:
    works_for: tuple[str, ...] = ()
    polls: bool = False
    """Whether ecos polls with the user's token, so that its own writes have her name."""
    tests_pull_requests: bool = False
    needs_label: bool = True
    actors: tuple[str, ...] = tuple(ROLES)
    """The accounts that do something."""

    def is_named(self, login):
        is_writer = login != BOT and ROLES[login].is_at_least(Permission.WRITE)
        return login == USER or login in self.works_for or (is_writer and "write-access" in self.works_for)

    def build_story(self):
        policy = {
            "merge": True,
            "share_code": [["shop/*"]],
            "test_pull_requests": self.tests_pull_requests,
            "agent_rules": {"label": self.needs_label and LABEL},
        }
        story = shop(API.name, TOOLS.name, policy=policy)
        roles = {login: role for login, role in ROLES.items() if role is not Permission.NONE}
        repositories = (
            replace(repo, visibility=Visibility.PUBLIC, roles=roles) for repo in story.ecosystem.repositories
        )
        users = (SeedUser(login, login == BOT, None) for login in ROLES)
        return replace(story, ecosystem=replace(story.ecosystem, users=tuple(users), repositories=tuple(repositories)))


def draw_setting(random):
    logins = tuple(random.sample([login for login in OTHERS if login != BOT], 2))
    return Setting(
        works_for=random.choice([(), (), logins, (BOT,), ("write-access",), ("write-access", "tom")]),
        polls=random.random() < 0.4,
        tests_pull_requests=random.random() < 0.4,
        needs_label=random.random() < 0.8,
    )
