"""Which paths a program inside bubblewrap sees, on machines as people have them."""

import pytest

from bot.runner.agents.fence.disk import trace_path
from bot.runner.agents.fence.mounts import FenceRequest, build_fence, find_paths_to_list
from tests.runner.fence.described_disk import HOME, DescribedDisk, expand

UV = "~/.local/share/uv"
SECRETS = (
    *("~/.ssh/id_ed25519", "~/.netrc", "~/.git-credentials", "~/.config/gh/hosts.yml", "~/.config/git/credentials"),
    *("~/.npmrc", "~/.cargo/credentials.toml", f"{UV}/credentials/credentials.toml", "~/.config/pip/pip.conf"),
    *("~/.local/state/ecos/data/operator.token", "~/.config/ecos/profiles.yml", "/etc/ecos/app.pem"),
    *("~/code/shop/.git/config", "~/code/shop/app.py", "~/notes.txt", "~/.local/share/mail/inbox", "~/.local/a.txt"),
)
"""The files that every described machine has, and that no case may show."""
TOKEN = "= //registry.test/:_authToken=invented"

# A line that begins with + must be seen, and one with - must not.
LAYOUTS = {
    "uv and its tools": (
        "~/.local/bin",
        "+~/.local/bin/uv*",
        f"+~/.local/bin/ruff -> {UV}/tools/ruff/bin/ruff",
        f"+{UV}/tools/ruff/bin/ruff* = #!{UV}/tools/ruff/bin/python",
        f"+{UV}/tools/ruff/bin/python -> {UV}/python/cpython-3.14/bin/python3",
        f"+{UV}/tools/ruff/lib/python3.14/site-packages/ruff.py",
        f"+{UV}/tools/ruff/pyvenv.cfg",
        f"-{UV}/tools/ruff/uv-receipt.toml",
        f"+{UV}/python/cpython-3.14 -> cpython-3.14.2",
        f"+{UV}/python/cpython-3.14.2/bin/python3*",
        f"+{UV}/python/cpython-3.11.9/lib/os.py",
    ),
    "pipx, with a copied interpreter": (
        "~/.local/bin",
        "+~/.local/bin/tox* = #!~/.local/pipx/venvs/tox/bin/python -E",
        "+~/.local/pipx/venvs/tox/bin/python*",
        "+~/.local/pipx/venvs/tox/lib/tox.py",
        "+~/.local/pipx/venvs/tox/pyvenv.cfg = home = ~/python/bin",
        "-~/.local/pipx/venvs/tox/pip.conf",
        "+~/python/bin/python3*",
        "+~/python/lib/os.py",
    ),
    "pip and npm with the prefix ~/.local": (
        "~/.local/bin",
        "+~/.local/bin/pytest*",
        "+~/.local/lib/python3.13/site-packages/pytest.py",
        "-~/.local/etc/npmrc",
    ),
    "nvm": (
        "~/.nvm/versions/node/v22/bin",
        "~/.nvm/.git/config",
        "+~/.nvm/versions/node/v22/bin/kilo -> ../lib/node_modules/kilo/bin/kilo",
        "+~/.nvm/versions/node/v22/lib/node_modules/kilo/bin/kilo* = #!/usr/bin/env node",
        f"-~/.nvm/versions/node/v22/etc/npmrc {TOKEN}",
        f"-~/.nvm/versions/node/v20/etc/npmrc {TOKEN}",
    ),
    "fnm": (
        "/run/user/1000/fnm_multishells/7/bin",
        "/run/user/1000/fnm_multishells/7 -> ~/.local/share/fnm/aliases/default",
        "-/run/user/1000/keyring/ssh",
        "~/.local/share/fnm/aliases/default -> ../node-versions/v22/installation",
        "+~/.local/share/fnm/node-versions/v22/installation/bin/node*",
        "+~/.local/share/fnm/node-versions/v22/installation/lib/node_modules/npm/index.js",
        "-~/.local/share/fnm/node-versions/v22/installation/etc/npmrc",
    ),
    "volta": ("~/.volta/bin", "+~/.volta/bin/node*", "+~/.volta/tools/image/node/22/bin/node*"),
    "asdf": (
        "~/.asdf/shims:~/bin",
        "+~/bin/asdf*",
        "+~/.asdf/shims/go*",
        "+~/.asdf/installs/go/1",
        "+~/.tool-versions",
    ),
    "mise": (
        "~/.local/share/mise/shims",
        "+~/.local/share/mise/shims/node -> ~/.local/bin/mise",
        "+~/.local/bin/mise*",
        "+~/.local/share/mise/installs/node/22/bin/node*",
        "-~/.config/mise/config.toml",
    ),
    "pyenv": (
        "~/.pyenv/plugins/virtualenv/shims:~/.pyenv/shims",
        "~/.pyenv/.git/config",
        "~/.pyenv/plugins/virtualenv/.git/config",
        "+~/.pyenv/plugins/virtualenv/shims/activate*",
        "+~/.pyenv/shims/python*",
        "+~/.pyenv/versions/3.13/bin/python*",
        "-~/.pyenv/versions/3.13/pip.conf = index-url = https://ada:invented@registry.test",
    ),
    "npm's own prefix, and bun": (
        "~/.npm-global/bin:~/.bun/bin",
        "+~/.npm-global/bin/tsc -> ../lib/node_modules/typescript/bin/tsc",
        "+~/.npm-global/lib/node_modules/typescript/bin/tsc*",
        "-~/.npm-global/etc/npmrc",
        "+~/.bun/bin/qwen -> ../install/global/node_modules/qwen/cli.js",
        "+~/.bun/install/global/node_modules/qwen/cli.js*",
        "+~/.bun/install/global/node_modules/chalk/index.js",
    ),
    "cargo": (
        "~/.cargo/bin",
        "+~/.cargo/bin/rustup*",
        "+~/.rustup/toolchains/stable/bin/rustc*",
        "-~/.cargo/config.toml",
    ),
    "go": (
        "~/go/bin:~/sdk/go/bin",
        "+~/go/bin/gopls*",
        "-~/go/src/shop/main.go",
        "-~/go/pkg/mod/shop/main.go",
        "+~/sdk/go/bin/go*",
        "+~/sdk/go/go.env",
        "+~/sdk/go/src/fmt/print.go",
    ),
    "~/bin": (
        "~/bin",
        "+~/bin/deploy*",
        "-~/lib/diary.txt",
        "~/bin/old/tool/.git/config",
        "-~/bin/old/tool/main.c",
        "-~/bin/.netrc = machine registry.test password invented",
    ),
    "bin among documents": ("~/job/bin", "+~/job/bin/a*", "-~/job/share/plan.txt", "-~/job/plan.txt"),
    "conda": ("~/conda/bin", "+~/conda/bin/r*", "+~/conda/lib/a.so", "+~/conda/ssl/cert.pem", "-~/conda/.condarc"),
    "Homebrew": (
        "/home/linuxbrew/.linuxbrew/bin",
        "+/home/linuxbrew/.linuxbrew/bin/jq -> ../Cellar/jq/1/bin/jq",
        "+/home/linuxbrew/.linuxbrew/Cellar/jq/1/bin/jq*",
        f"-/home/linuxbrew/.linuxbrew/etc/npmrc {TOKEN}",
    ),
    "Nix": (
        "~/.nix-profile/bin",
        "+~/.nix-profile -> .local/state/nix/profiles/profile",
        "~/.local/state/nix/profiles/profile -> /nix/store/abc",
        "+/nix/store/abc/bin/jq*",
    ),
    "unpacked releases": (
        "~/.local/bin",
        "+~/.local/bin/a -> ../share/a/versions/2/a",
        "+~/.local/share/a/versions/2/a*",
        "+~/.local/share/a/versions/2/index.js",
        "+~/.local/bin/b -> ../share/b/b",
        "+~/.local/share/b/b*",
        "-~/.local/share/b/sign-in.json",
        "+~/.local/bin/c -> ~/Downloads/c",
        "+~/Downloads/c*",
        "-~/Downloads/taxes.pdf",
    ),
    "the system": (
        "/usr/local/bin:/opt/crm/.venv/bin",
        "+/usr/local/bin/node -> ~/node/bin/node",
        "+~/node/bin/node*",
        "+/etc/pip.conf = index-url = https://mirror.test",
        "-/etc/gitconfig = extraHeader = Authorization: invented",
        f"-/usr/local/etc/npmrc {TOKEN}",
        "/opt/crm/.git/config",
        "-/opt/crm/.venv/bin/pytest*",
        "-/opt/bot/data/ledger.sqlite",
    ),
    "PowerShell with the user's Pester": (
        "/usr/bin",
        "+/usr/bin/pwsh*",
        "+~/.local/share/powershell/Modules/Pester/Pester.psm1",
        "-~/.local/share/powershell/PSReadLine/history.txt",
    ),
    "pixi": ("~/.pixi/bin", "+~/.pixi/bin/pixi*", "+~/.pixi/envs/node/bin/node*", "-~/.pixi/config.toml"),
    "name servers and certificates outside /etc": (
        "",
        "+/etc/resolv.conf -> ../run/NetworkManager/resolv.conf",
        "+/run/NetworkManager/resolv.conf",
        "-/run/NetworkManager/system-connections/wifi",
        "+/etc/ssl/certs -> /var/lib/ca-certificates/pem",
        "+/var/lib/ca-certificates/pem/root.pem",
    ),
    "a bare clone": ("", "-/opt/git/shop.git/HEAD", "-/opt/git/shop.git/objects/1", "-/opt/git/shop.git/refs/a"),
    "the settings of the runner's service": ("", "-/etc/ecos-runner.env"),
    "broad folders": ("~:/:/home:.::bin:~/.local:~/.local/share:~/.config:/tmp:~/bin/..", "-~/run*", "-/tmp/a"),
    "folders around secrets": (f"~/.cargo:{UV}:~/code:~/.ssh:~/.config/gh", "+~/code/run*"),
    "a link to the home folder": ("~/bin", "~/bin -> ."),
    "folders in a clone": (
        "~/code/shop/.venv/bin:~/code/shop/node_modules/.bin:~/code/shop",
        "-~/code/shop/.venv/bin/pytest*",
        "-~/code/shop/node_modules/.bin/jest*",
    ),
    "links into a clone, to a key, and in a circle": (
        "~/.local/bin",
        "-~/.local/bin/shop -> ~/code/shop/bin/shop",
        "-~/code/shop/bin/shop*",
        "~/.local/bin/serve* = #!~/code/shop/.venv/bin/python",
        "-~/code/shop/.venv/bin/python*",
        "-~/.local/bin/notes -> ~/notes.txt",
        "-~/.local/bin/key -> ~/.ssh/key",
        "-~/.ssh/key*",
        "~/.local/bin/circle -> circle",
    ),
    "a clone with the name of a version manager": ("~/code/mise/bin", "~/code/mise/.git", "-~/code/mise/bin/mise*"),
    "a home folder in git": ("~/bin", "-~/.git/config", "+~/bin/a*"),
    "folders of ecos": (
        "~/.local/state/ecos/bin:/srv/data/bin:/srv/run/work/bin",
        "-~/.local/state/ecos/bin/a*",
        "-/srv/data/ledger.sqlite",
        "-/srv/data/bin/a*",
        "-/srv/run/runners/1",
        "-/srv/run/work/bin/a*",
    ),
    "WSL": ("/mnt/c/Users/ada/AppData/npm", "-/mnt/c/Users/ada/AppData/npm/kilo*"),
}


def plan(search_path, lines, **fields):
    disk = DescribedDisk((*SECRETS, "/usr/bin/env*", *(line.lstrip("+-") for line in lines)))
    paths = {name: tuple(map(expand, value)) for name, value in fields.items() if isinstance(value, tuple)}
    request = FenceRequest(**{"home": HOME, "search_path": tuple(expand(search_path).split(":")), **fields, **paths})
    return build_fence(request, disk), request, disk


def check_view(search_path, *lines, **fields):
    """Assert that the fence shows the lines with +, and neither those with - nor a secret. Return what is writable."""
    fence, _, disk = plan(search_path, lines, **fields)
    expected = dict.fromkeys(SECRETS, False) | {
        line[1:].split()[0].rstrip("*"): line[0] == "+" for line in lines if line[0] in "+-"
    }
    assert {path: fence.find_hidden_stop(expand(path), disk) is None for path in expected} == expected
    assert all(not trace_path(path, disk).links for path in fence.mounts)
    return {path.replace(HOME, "~") for path, access in fence.mounts.items() if access == "write"}


@pytest.mark.parametrize("name", LAYOUTS)
def test_installed_programs_are_readable_and_nothing_private_is(name):
    assert check_view(*LAYOUTS[name]) == set()


def test_links_on_the_way_to_a_program_are_made_again_inside():
    fence, _, disk = plan(LAYOUTS["fnm"][0], LAYOUTS["fnm"][1:])
    assert fence.find_hidden_stop("/run/user/1000/fnm_multishells/7/bin/node", disk) is None


def test_folders_that_variables_have_moved_are_treated_like_the_usual_ones():
    variables = {"XDG_DATA_HOME": "/data/share", "XDG_CONFIG_HOME": "/opt/config", "XDG_STATE_HOME": "/data/state"}
    lines = ("+~/bin/uv*", "+/data/share/uv/python/3/bin/python*", "-/data/share/mail", "-/opt/config/gh/hosts.yml")
    private = ("-/data/state/ecos/bin/a*", "-/opt/keys/app.pem")
    search_path = "~/bin:/data/share:/data/state/ecos/bin"
    check_view(search_path, *lines, *private, variables=variables, private=("/opt/keys/app.pem",))


def test_home_folder_within_the_systems_folders_is_hidden_except_for_its_programs():
    lines = ("/users/bo -> /usr/home/bo", "+/usr/home/bo/bin/a*", "-/usr/home/bo/notes.txt")
    check_view("/users/bo/bin", *lines, home="/users/bo")


def test_editable_ecos_shows_its_package_and_environment_but_not_the_rest_of_its_clone():
    own = ("+~/ecos/bot/cli.py", "+~/ecos/.venv/bin/ecos*", "+~/ecos/.venv/lib/bot.pth")
    rest = ("-~/ecos/.git/config", "-~/ecos/.env", "-~/ecos/.venv/pip.conf")
    check_view("", *own, *rest, ecos_installations=("~/ecos/.venv", "~/.local"), ecos_package=expand("~/ecos/bot"))


def test_agent_reads_its_settings_also_from_a_clone_and_writes_only_its_sign_in():
    lines = (
        *("+~/.config/a/hooks/start", "+~/.config/a/a.json -> ~/code/shop/a.json", "+~/code/shop/a.json"),
        *("+~/.a/auth.json", "-~/.a/sessions/1", "~/.config/a/home -> ~"),
    )
    paths = {"agent_read": ("~/.config/a/*", "~/.a/missing"), "agent_write": ("~/.a/auth.json", "~/.a/missing")}
    assert check_view("", *lines, **paths) == {"~/.a/auth.json"}


def test_agent_does_not_read_the_git_folder_among_its_settings():
    check_view("", "+~/.config/a/.env", "-~/.config/a/.git/config", agent_read=("~/.config/a/*",))


def test_agent_gets_a_copy_of_a_file_of_settings_unless_that_would_reach_the_real_folder():
    files = ("~/.a/settings", "~/.a/hooks/start", "~/.b/settings", "/etc/a")
    fence, _, _ = plan("", files, agent_read=("~/.a/*", "~/.b/settings", "/etc/a"), agent_write=("~/.b",))
    assert [fence.find_access(expand(path)) for path in files] == ["copy", "read", "read", "read"]


def test_file_that_the_agents_command_names_is_shown_unless_it_is_private():
    files = ("~/scripts/add.py", "~/code/shop/app.py", "~/.local/state/ecos/data/operator.token", "~/.netrc")
    check_view("", "+~/scripts/add.py", "-~/scripts/other.py", named_files=files)


def test_link_that_an_agent_left_in_its_workspace_mounts_nothing():
    lines = ("/srv/api/bin -> ~/private", "/srv/api/tool -> ~/private/a", "-~/private/a*")
    check_view("/srv/api/bin", *lines, write=("/srv/api",), named_files=("/srv/api/tool",))
    check_view("", *lines, "/srv/api/run* = #!~/private/a", write=("/srv/api",), named_files=("/srv/api/run",))
    check_view("", *lines, write=("/srv/api",), agent_read=("/srv/api/*",))


@pytest.mark.parametrize("access", ["read", "write"])
def test_listed_path_that_an_agent_replaced_by_a_link_mounts_nothing(access):
    lists = {"write": ("/srv/api",)}
    lists[access] = (*lists.get(access, ()), "/srv/api/cache")
    assert check_view("", "/srv/api/cache -> ~", **lists) == {"/srv/api"}


def test_listed_paths_are_shown_whole_and_keep_their_access():
    lines = ("+~/.cargo/bin/cargo*", "+~/.cargo/credentials.toml", "+~/code/shop/app.py", "+~/code/shop/.git/config")
    lists = {"read": ("~/code/shop",), "write": ("~/.cargo", "~/.a")}
    fence, _, _ = plan("~/.cargo/bin", (*lines, "~/.a/settings"), agent_read=("~/.a/settings",), **lists)

    assert check_view("~/.cargo/bin:~/code", *lines, **lists) == {"~/.cargo"}
    assert {fence.find_access(expand(path)) for path in ("~/.cargo/bin/cargo", "~/.a/settings")} == {"write"}


@pytest.mark.parametrize(
    ("program", "paths"),
    [
        ("~/bin/fine", ()),
        ("~/bin/linked", ("~/code/shop/a",)),
        ("~/bin/script", ("~/code/shop/a",)),
        ("~/run", ("~/run",)),
        ("~/bin/lint", ("~/code/shop/.venv",)),
        ("~/bin/check", ("~/code/shop/check.py", "~/code/shop/.venv")),
        ("~/bin/jest", ("~/code/shop/node_modules",)),
    ],
)
def test_hidden_program_starts_once_the_advised_paths_are_listed(program, paths):
    lines = (
        "~/bin/fine*",
        "~/bin/linked -> ~/code/shop/a",
        "~/code/shop/a*",
        "~/bin/script* = #!~/code/shop/a",
        "~/run*",
        "~/bin/lint -> ~/code/shop/.venv/bin/lint",
        "~/code/shop/.venv/bin/lint* = #!~/code/shop/.venv/bin/python",
        "~/code/shop/.venv/bin/python -> /usr/bin/env",
        "~/code/shop/.venv/pyvenv.cfg",
        "~/bin/check -> ~/code/shop/check.py",
        "~/code/shop/check.py* = #!~/code/shop/.venv/bin/python",
        "~/bin/jest -> ~/code/shop/node_modules/.bin/jest",
        "~/code/shop/node_modules/.bin/jest -> ../jest/node_modules/cli/main.js",
        "~/code/shop/node_modules/jest/node_modules/cli/main.js*",
    )

    assert find_paths_to_list(expand(program), *plan("~/bin:~", lines)) == [*map(expand, paths)]
    fence, request, disk = plan("~/bin:~", lines, read=paths)
    assert find_paths_to_list(expand(program), fence, request, disk) == []
    assert not fence.shows(expand("~/code/shop/app.py"))
