"""``ecos sandbox --up`` takes the tutorial's repositories, or local clones, from a sentence to a merge."""

import json
import re
import shlex
import signal
import socket
import sys
from pathlib import Path

import pytest

from bot.cli.main import main
from bot.lab.git_hosting.imported_pins import find_own_pins, replace_addresses
from bot.toolchains.table import find_pins
from bot.toolchains.toolchain import Library, ProjectFiles
from tests.end_to_end.beside import wait_for_output
from tests.end_to_end.demo.visitor_harness import client as client
from tests.end_to_end.demo.visitor_harness import terminal as terminal
from tests.end_to_end.process import ROOT, get_fork_client_command
from tests.end_to_end.text_browser import TextBrowser
from tests.toolchains.kits.npm import NpmGitKit
from tests.toolchains.kits.pip import PipGitKit
from tests.toolchains.kits.pnpm import PnpmGitKit
from tests.toolchains.kits.uv import UvGitKit
from tests.toolchains.rows_harness import HOST, Workbench

pytestmark = pytest.mark.slow

SENTENCE = "add a greeting to noor/lib and noor/tool"
ENDLESS_WORK = "import os, time\nif 'ECOS_CLAIM' in os.environ:\n    time.sleep(600)\n"
COMMIT = "git -c user.name=Noor -c user.email=noor@example.org commit -q"


def approve_sentence(client, printed: str, sentence: str, **edits: str) -> TextBrowser:
    visitor = TextBrowser(client)
    visitor.open(re.search(r"Dashboard: (\S+)", printed)[1])
    visitor.press("Plan it", text=sentence)
    visitor.press("Propose issues", text=sentence)
    visitor.press("Approve", **edits)
    return visitor


def merge_plan(visitor: TextBrowser) -> None:
    visitor.press("Merge")
    visitor.press("Turn merging on")
    visitor.press("Merge")
    visitor.wait_for_text("Merged 2 of 2 pull requests")


@pytest.mark.long
def test_practice_mends_a_remark_moves_the_pin_and_leaves_nothing(client, terminal, tmp_path):
    ecos = shlex.join(get_fork_client_command())
    output = tmp_path / "up.txt"
    line = f"/usr/bin/env ECOS_DATA_DIR={tmp_path}/home/real {ecos} sandbox --up --port 0"
    with terminal.run_in_background(line, output) as practice:
        printed = wait_for_output("ecos runs until", output, practice)
        visitor = approve_sentence(client, printed, re.search("dashboard's box: (.+)", printed)[1])
        visitor.wait_for_text("grams or kilograms")
        visitor.press("Answer", after="grams or kilograms", text="Kilograms.")
        visitor.wait_for_text("3 of 3 ready for review")
        assert "Worth a look:\n  app#1 " in terminal.run(f"{ecos} plan core#1").stdout

        visitor.press("Review the pull requests")
        visitor.send_remark("page.py", 3, "WIDTH = 20", "Keep the width.")
        visitor.wait_for_text("back as they were")
        visitor.wait_for_text("This can be merged.")
        checkout = terminal.run(f"GITHUB_TOKEN=real {ecos} checkout core#1")
        assert checkout.returncode == 0, checkout.stderr
        assert "WIDTH = 40" in next(terminal.folder.rglob("page.py")).read_text()
        merge_plan(visitor)
        assert "updated its pins" in visitor.text

        practice.send_signal(signal.SIGINT)
        assert practice.wait() == 0

    assert [*(tmp_path / "home").iterdir(), *(tmp_path / "tmp").iterdir()] == []
    assert {path.stem for path in (tmp_path / "state/ecos").iterdir()} == {"demos"}


@pytest.mark.long
def test_tutorial_is_merged_with_one_issue_reworded_and_another_unticked(client, terminal, tmp_path):
    output = tmp_path / "up.txt"
    line = f"{shlex.join(get_fork_client_command())} sandbox --up --port 0"
    with terminal.run_in_background(line, output) as sandbox:
        printed = wait_for_output("ecos runs until", output, sandbox)
        edits = {"N1.title": "Record what we pick", "N2.ticked": ""}
        visitor = approve_sentence(client, printed, re.search("dashboard's box: (.+)", printed)[1], **edits)
        visitor.wait_for_text("grams or kilograms")
        visitor.press("Answer", after="grams or kilograms", text="Kilograms.")
        visitor.wait_for_text("2 of 2 ready for review")
        visitor.press("Review the pull requests")
        visitor.wait_for_text("Record what we pick")
        visitor.wait_for_text("test_harvests.py")
        merge_plan(visitor)


@pytest.mark.long
def test_agent_script_of_the_manual_takes_a_full_and_a_shallow_clone_to_a_merge(client, terminal, tmp_path):
    guide = (ROOT / "docs/try.md").read_text().partition("### Write an agent script")[2].partition("\n### ")[0]
    blocks = dict(re.findall(r"(?s)```(\w+)\n(.*?)```", guide))
    config = tmp_path / "home/.config/ecos"
    config.mkdir(parents=True)
    (config / "agent.py").write_text(blocks["python"])
    (config / "profiles.yml").write_text(blocks["yaml"].replace("python3", sys.executable))
    terminal.run(f"""
        git init -q -b trunk lib; cd lib; mkdir -p .github/workflows
        echo 'on: [push, pull_request]' > .github/workflows/ci.yml; git add .; {COMMIT} -m One; git tag v1.0
        echo real > code.txt; git add .; {COMMIT} -m Two; cd ..
        git clone -q --depth 1 "file://$PWD/lib" tool
    """).check_returncode()
    ecos = shlex.join(get_fork_client_command())
    output = tmp_path / "up.txt"
    line = f"{ecos} sandbox --up lib tool --agent mine --port 0"
    with terminal.run_in_background(line, output) as practice:
        printed = wait_for_output("ecos runs until", output, practice)
        visitor = approve_sentence(client, printed, SENTENCE)
        visitor.wait_for_text("2 of 2 ready for review")
        terminal.run(f"mkdir result; cd result; {ecos} checkout lib#1").check_returncode()
        visitor.press("Review the pull requests")
        visitor.wait_for_text("All open work has a pull request")
        merge_plan(visitor)
        host, name, password = re.search(r"(?s)at http://(\S+), .*?name (\S+) and the password (\S+)", printed).groups()
        terminal.run(f"git clone -q http://{name}:{password}@{host}/noor/tool.git merged").check_returncode()

    assert "Copying lib" in printed
    assert (terminal.folder / "merged/GREETING.md").exists()
    copies = [path.parent for path in (terminal.folder / "result").rglob("code.txt")]
    assert [(copy / "GREETING.md").exists() for copy in copies] == [True, True]
    assert terminal.run("git -C lib log --all --format=%s; git -C lib status --short").stdout == "Two\nOne\n"


@pytest.mark.long
@pytest.mark.parametrize("kit_class", [UvGitKit, PipGitKit, NpmGitKit])
def test_pin_by_github_address_moves_and_merged_code_passes(kit_class, client, terminal, tmp_path):
    library, tool = terminal.folder / "lib", terminal.folder / "tool"
    origin = "https://github.com/acme/numbers.git"
    ecos = shlex.join(get_fork_client_command())
    output = tmp_path / "up.txt"
    with kit_class(tmp_path / "kit") as kit:
        terminal.run(f"git init -q lib; git init -q tool; git -C lib remote add origin {origin}")
        kit.write_library(library)
        commit = terminal.run(f"cd lib; git add .; {COMMIT} -m One; git rev-parse HEAD").stdout.strip()
        kit.write_app(tool, library.as_uri(), commit)
        for file in filter(Path.is_file, tool.iterdir()):
            file.write_text(file.read_text().replace(library.as_uri(), origin))
        terminal.run(f"cd tool; git add .; {COMMIT} -m One").check_returncode()
        install_agent_of_kit(kit, tmp_path / "home/.config/ecos")

        with terminal.run_in_background(f"{ecos} sandbox --up lib tool --agent mine --port 0", output) as practice:
            printed = wait_for_output("ecos runs until", output, practice)
            assert "noor/tool got a commit that points" in printed
            assert "start again" not in printed
            visitor = approve_sentence(client, printed, SENTENCE)
            visitor.wait_for_text("2 of 2 ready for review")
            visitor.press("Review the pull requests")
            merge_plan(visitor)

            assert "updated its pins" in visitor.text


@pytest.mark.long
def test_practice_that_is_ended_while_its_agent_works_does_not_say_that_the_work_is_kept(client, terminal, tmp_path):
    config = tmp_path / "home/.config/ecos"
    config.mkdir(parents=True)
    guide = (ROOT / "docs/try.md").read_text().partition("### Write an agent script")[2].partition("\n### ")[0]
    blocks = dict(re.findall(r"(?s)```(\w+)\n(.*?)```", guide))
    (config / "agent.py").write_text(f"{blocks['python']}\n{ENDLESS_WORK}")
    (config / "profiles.yml").write_text(blocks["yaml"].replace("python3", sys.executable))
    terminal.run(f"for name in lib tool; do git init -q $name; (cd $name; {COMMIT} --allow-empty -m One); done")
    output = tmp_path / "up.txt"
    line = f"{shlex.join(get_fork_client_command())} sandbox --up lib tool --agent mine --port 0"
    with terminal.run_in_background(line, output) as practice:
        approve_sentence(client, wait_for_output("ecos runs until", output, practice), SENTENCE)
        wait_for_output("the agent started", output, practice)
        practice.send_signal(signal.SIGINT)
        assert practice.wait() == 0

    printed = output.read_text()
    assert "is kept" not in printed
    assert "Their work is deleted with the sandbox" in printed
    assert "The work is deleted when the sandbox ends" in printed
    assert [*(tmp_path / "tmp").iterdir()] == []


def start_without_agent(terminal, clones: str, output: Path) -> str:
    """Return what a practice prints until it runs."""
    line = f"{shlex.join(get_fork_client_command())} sandbox --up {clones} --agent none --port 0"
    with terminal.run_in_background(line, output) as practice:
        return wait_for_output("ecos runs until", output, practice)


@pytest.mark.long
def test_start_names_all_pins_from_a_registry_in_one_line_that_is_no_warning(terminal, tmp_path):
    for name, dependencies in {"lib": [], "parser": ["lib>=1"], "tool": ["lib>=1", "parser>=1"]}.items():
        terminal.run(f"git init -q {name}")
        manifest = f'[project]\nname = "{name}"\nversion = "1.0"\ndependencies = {dependencies}\n'
        (terminal.folder / name / "pyproject.toml").write_text(manifest)
        terminal.run(f"cd {name}; git add .; {COMMIT} -m One").check_returncode()

    printed = start_without_agent(terminal, "lib parser tool", tmp_path / "output")

    (line,) = (line for line in printed.splitlines() if "registry" in line)
    assert sorted(re.findall(r"\w+ on \w+", line)) == ["parser on lib", "tool on lib", "tool on parser"]
    assert "Warning" not in printed


@pytest.mark.long
def test_practice_without_an_agent_names_no_command_that_starts_the_real_installation(terminal, tmp_path):
    ecos = shlex.join(get_fork_client_command())
    output = tmp_path / "output"
    with terminal.run_in_background(f"{ecos} sandbox --up --agent none --port 0", output) as practice:
        printed = wait_for_output("No agent works on issues", output, practice)
        split = terminal.run(f"{ecos} split 'add a greeting to core' --repository noor/core --yes")
        approval = terminal.run(f"{ecos} approve")
        status = terminal.run(f"{ecos} run status")

    said = "".join(result.stdout + result.stderr for result in (split, approval, status))
    assert "Restart the sandbox" in said, said
    assert not re.search(r"`ecos (up|run --agent)", printed + said), printed + said


@pytest.mark.long
def test_practice_takes_the_model_of_the_environment(terminal, tmp_path):
    terminal.run(f"git init -q lib; cd lib; echo one > one.txt; git add .; {COMMIT} -m One").check_returncode()
    ecos = shlex.join(get_fork_client_command())
    gateway = socket.create_server(("127.0.0.1", 0))
    address = f"http://127.0.0.1:{gateway.getsockname()[1]}/v1"
    model = f"ECOS_LLM=openai/mine ECOS_LLM_KEY_VARIABLE=GATEWAY_KEY GATEWAY_KEY=key ECOS_LLM_BASE_URL={address}"
    line = f"/usr/bin/env {model} {ecos} sandbox --up lib --agent none --port 0"
    with gateway, terminal.run_in_background(line, tmp_path / "output") as practice:
        printed = wait_for_output("ecos runs until", tmp_path / "output", practice)
        preview = terminal.run(f"{ecos} split 'add a greeting to lib'").stderr  # Without --yes, no model is asked.

    assert "The model is openai/mine" in printed
    assert ("will open the master issue" in preview, "There is no planner" in preview) == (True, False), preview


@pytest.mark.long
def test_page_opens_a_pull_request_from_a_pushed_branch_and_the_terminal_knows_it_at_once(client, terminal, tmp_path):
    terminal.run(f"git init -q lib; cd lib; echo one > one.txt; git add .; {COMMIT} -m One").check_returncode()
    ecos = shlex.join(get_fork_client_command())
    with terminal.run_in_background(f"{ecos} sandbox --up lib --agent none --port 0", tmp_path / "output") as practice:
        printed = wait_for_output("ecos runs until", tmp_path / "output", practice)
        host, name, password = re.search(r"(?s)at http://(\S+), .*?name (\S+) and the password (\S+)", printed).groups()
        page = f"http://{host}/noor/lib"
        terminal.run(f"git clone -q http://{name}:{password}@{host}/noor/lib.git mine").check_returncode()
        for number, command in enumerate(("plan", "status", "why"), start=1):
            push = f"git push -q origin HEAD:refs/heads/work-{number}"
            terminal.run(f"cd mine; echo {number} > one.txt; {COMMIT} -am More; {push}").check_returncode()
            assert re.findall(r'name="head" value="(.*?)"', client.get(page).text) == [f"work-{number}"]
            form = {"as": name, "do": "pull", "title": "Count on", "head": f"work-{number}"}
            assert client.post(f"{page}/branch", data=form).url == f"{page}/pull/{number}"

            answer = terminal.run(f"{ecos} {command} lib#{number}")

            assert answer.returncode == 0, answer.stdout + answer.stderr
        missing = terminal.run(f"{ecos} plan lib#9")
        assert "There is no such issue" in missing.stdout + missing.stderr


def install_agent_of_kit(kit, config: Path) -> None:
    """Save the manual's agent script, extended by the changes of ``kit``, with a profile that has its commands."""
    script = re.search(r"(?s)```python\n(.*?)```", (ROOT / "docs/try.md").read_text())[1]
    changes = {"noor/lib": kit.library_change, "noor/tool": kit.app_change}
    script += f"""
for path, text in {changes!r}.get(os.environ.get("ECOS_ITEM", "").partition("#")[0], {{}}).items():
    Path(path).write_text(text)
"""
    profile = {"command": [sys.executable, "{profiles}/agent.py"], "reviewer": False}
    profile |= {"setup": kit.setup, "test": kit.test, "environment": kit.environment}
    config.mkdir(parents=True)
    (config / "agent.py").write_text(script)
    (config / "profiles.yml").write_text(json.dumps({"mine": profile}))


@pytest.mark.long
@pytest.mark.parametrize(
    ("pin", "warning"),
    [("==1.0", "come from a package registry"), (f" @ git+https://github.com/acme/lib@{'a' * 40}", "--unshallow")],
)
def test_start_warns_of_a_pin_that_cannot_move(pin, warning, terminal, tmp_path):
    terminal.run(f"""
        git init -q lib; git init -q tool; git -C lib remote add origin git@github.com:acme/lib.git
        printf '[project]\nname = "lib"' > lib/pyproject.toml; echo 'lib{pin}' > tool/requirements.txt
        for name in lib tool; do (cd $name; git add .; {COMMIT} -m One); done
    """)

    assert warning in start_without_agent(terminal, "lib tool", tmp_path / "output")


@pytest.mark.parametrize(
    ("path", "before", "after"),
    [
        ("uv.lock", '"https://github.com/Acme/lib?rev=a#a"', '"NEW?rev=a#a"'),
        ("requirements.txt", "git+https://${TOKEN}@github.com/acme/lib.git@v1", "git+NEW@v1"),
        ("requirements.txt", "git+file:///code/lib@v1", "git+NEW@v1"),
        (".gitmodules", "url = git@github.com:acme/lib.git", "url = NEW"),
        ("package.json", '"a": "github:acme/lib#v1", "b": "acme/lib"', '"a": "git+NEW#v1", "b": "git+NEW"'),
        ("package-lock.json", "git+ssh://git@github.com/acme/lib.git#a", "git+NEW#a"),
        ("package.json", '"@acme/lib": "github:acme/lib-docs", "bugs": "https://github.com/acme/lib/issues"', None),
        ("pnpm-lock.yaml", "{repo: git@github.com:acme/lib.git, type: git}", "{repo: NEW, type: git}"),
        ("pnpm-workspace.yaml", "lib: github:acme/lib#v1", "lib: git+NEW#v1"),
        ("go.mod", "require github.com/acme/lib v1.0.0", None),
    ],
)
def test_only_git_addresses_of_the_clone_are_replaced(path, before, after):
    addresses = ["file:///code/lib", "git@github.com:acme/lib.git"]

    assert replace_addresses(path, before, addresses, "NEW") == (after or before)


@pytest.mark.long
@pytest.mark.parametrize("is_from_github", [False, True])
def test_pnpm_installs_from_a_lock_file_with_replaced_addresses(is_from_github, tmp_path):
    with PnpmGitKit(tmp_path / "kit") as kit:
        bench = Workbench(kit, tmp_path)
        commit = bench.seed_library()
        app, address = bench.locate("app"), bench.locate("lib").as_uri()
        kit.write_app(app, address, commit)
        for file in (app / "package.json", app / "pnpm-lock.yaml"):
            text = file.read_text()
            if is_from_github:  # There pnpm locks an archive.
                archive = f"https://codeload.github.com/acme/lib/tar.gz/{commit}"
                text = re.sub(r"(lib@|version: )git\+\S+#\w+", rf"\1{archive}", text)
                text = re.sub(r"resolution: .*", f"resolution: {{tarball: {archive}}}", text)
            text = replace_addresses(
                file.name, text, [address, "git@github.com:acme/lib"], f"https://{HOST}/acme/lib.git"
            )
            assert "github.com" not in text
            file.write_text(text)

        kit.run(app, *kit.setup[0], f"--store-dir={tmp_path / 'empty'}")

        assert (app / "node_modules/lib/index.js").exists()


@pytest.mark.parametrize("required", ["lib", "linter"])
@pytest.mark.parametrize("toolchain", ["uv", "pip", "npm", "cargo", "go"])
def test_start_gives_no_advice_on_a_library_that_only_a_tool_requires(toolchain, required):
    entry = '[[package]]\nname = "lib"\nversion = "1.0.0"\nsource = '
    texts = {
        "uv": {
            "pyproject.toml": f'[project]\nname = "app"\n[dependency-groups]\ndev = ["{required}"]',
            "uv.lock": f'version = 1\n{entry}{{ registry = "https://registry.test" }}',
        },
        "pip": {
            "requirements.txt": f"lib==1.0\n    # via {'app (pyproject.toml)' if required == 'lib' else required}\n"
        },
        "npm": {
            "package.json": json.dumps({"devDependencies": {required: "1"}}),
            "package-lock.json": '{"lockfileVersion": 3, "packages": {"node_modules/lib": {"version": "1.0.0"}}}',
        },
        "cargo": {
            "Cargo.toml": f'[dependencies]\n{required} = "1"',
            "Cargo.lock": f'{entry}"sparse+https://registry.test"',
        },
        "go": {"go.mod": f"module app\nrequire lib v1.0.0 {'' if required == 'lib' else '// indirect'}"},
    }[toolchain]
    manifests = {"package.json": '{"name": "lib"}', "go.mod": "module lib"}
    manifests |= {"pyproject.toml": '[project]\nname = "lib"', "Cargo.toml": '[package]\nname = "lib"'}
    files, library = ProjectFiles([*texts], texts), Library("noor/lib", ProjectFiles([*manifests], manifests))

    assert find_pins(files, library)
    assert bool(find_own_pins(files, library)) is (required == "lib")


@pytest.mark.parametrize(
    ("arguments", "error"),
    [
        (["."], "need --up"),
        (["--up", "--story", "first"], "leave out --story"),
        (["--up", ".", "."], "name folders with different names"),
        pytest.param(["--up", ".", "--port", "0"], "name the top folder of a git clone", marks=pytest.mark.long),
    ],
)
def test_wrong_arguments_are_refused_with_advice(arguments, error, tmp_path: Path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    assert main(["sandbox", *arguments], {}) == 2
    assert error in capsys.readouterr().err
