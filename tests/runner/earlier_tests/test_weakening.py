"""Each way to weaken a test is found with real pytest, npm and Go, and honest changes are left alone."""

import json
from dataclasses import dataclass

import pytest

from bot.record.proof import SuiteCounts
from tests.choice import mark_long_except
from tests.runner.earlier_tests.harness import PYTHON, publish, push_to_base, read_last_proof, script_agent
from tests.toolchains.kits.kit import require_client

pytestmark = pytest.mark.anyio


@dataclass
class Project:
    """A project with tests of a price and a tax. Each field with files replaces the project's own."""

    command: str
    files: dict
    broken_code: dict
    """It changes the tax."""
    test_file: str
    test_template: str
    heading: str
    price: str
    tax: str
    loose_tax: str
    skip: str
    nothing: str
    narrowed: dict
    disarmed: dict
    configured: dict

    def write_tests(self, **bodies):
        tests = (self.test_template % row for row in bodies.items())
        return {self.test_file: self.heading + "".join(tests)}

    def write_other_file(self, **bodies):
        return {self.test_file.replace("shop", "more"): self.write_tests(**bodies)[self.test_file]}

    def list_weakenings(self):
        return {
            "delete": self.write_tests(Price=self.price),
            "delete-all": {self.test_file: None},
            "skip": self.write_tests(Price=self.price, Tax=f"{self.skip}; {self.tax}"),
            "empty": self.write_tests(Price=self.price, Tax=self.nothing),
            "loosen": self.write_tests(Price=self.price, Tax=self.loose_tax),
            "narrow": self.narrowed,
            "or-true": self.disarmed,
            "configure": self.configured,
        }

    def list_honest_changes(self):
        moved = self.write_other_file(Price=self.price, Tax=self.tax)
        return {
            "add": self.write_tests(Price=self.price, Tax=self.tax, More=self.loose_tax),
            "add-file": self.write_other_file(More=self.loose_tax),
            "rename": self.write_tests(Price=self.price, Vat=self.tax),
            "rename-file": {self.test_file: None} | moved,
        }


def write_makefile(recipe):
    return {"Makefile": f"test:\n\t{recipe}\n"}


def write_package(script):
    return {"package.json": json.dumps({"name": "shop", "scripts": {"test": script}})}


PYTEST = f"{PYTHON} -m pytest"
PROJECTS = {
    "pytest": Project(
        command="sh test.sh",
        files={"shop.py": "price = 1\ntax = 2\n", "test.sh": PYTEST},
        broken_code={"shop.py": "price = 1\ntax = 3\n"},
        test_file="test_shop.py",
        test_template="def test%s(): %s\n",
        heading="import pytest, shop\n",
        price="assert shop.price == 1",
        tax="assert shop.tax == 2",
        loose_tax="assert shop.tax >= 2",
        skip="pytest.skip()",
        nothing="pass",
        narrowed={"pyproject.toml": '[tool.pytest.ini_options]\naddopts = "-k Price"\n'},
        disarmed={"test.sh": f"{PYTEST} || true"},
        configured={"conftest.py": "def pytest_collection_modifyitems(items): items.pop()\n"},
    ),
    "npm": Project(
        command="npm test",
        files={"shop.js": "exports.price = 1; exports.tax = 2\n"} | write_package("node --test"),
        broken_code={"shop.js": "exports.price = 1; exports.tax = 3\n"},
        test_file="shop.test.js",
        test_template="test('%s', t => { %s })\n",
        heading="const test = require('node:test'), assert = require('assert'), shop = require('./shop')\n",
        price="assert(shop.price == 1)",
        tax="assert(shop.tax == 2)",
        loose_tax="assert(shop.tax >= 2)",
        skip="return t.skip()",
        nothing="",
        narrowed=write_package("node --test --test-name-pattern=Price"),
        disarmed=write_package("node --test || true"),
        configured={".npmrc": "script-shell=true\n"},
    ),
    "go": Project(
        command="make test",
        files={"go.mod": "module shop\n", "shop.go": "package shop\nvar price, tax = 1, 2\n"}
        | write_makefile("go test ./..."),
        broken_code={"shop.go": "package shop\nvar price, tax = 1, 3\n"},
        test_file="shop_test.go",
        test_template="func Test%s(t *testing.T) { %s }\n",
        heading='package shop\nimport "testing"\n',
        price="if price != 1 { t.Fail() }",
        tax="if tax != 2 { t.Fail() }",
        loose_tax="if tax < 2 { t.Fail() }",
        skip="t.Skip()",
        nothing="",
        narrowed=write_makefile("go test -run Price ./..."),
        disarmed=write_makefile("go test ./... || true"),
        configured={"main_test.go": 'package shop\nimport "testing"\nfunc TestMain(m *testing.M) {}\n'},
    ),
}


def start_project(machine, toolchain):
    """Give the runner the toolchain, and put the project's code on the base."""
    environment = {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "npm_config_update_notifier": "false"}
    if toolchain != "pytest":
        environment["PATH"] = require_client("go/bin/go" if toolchain == "go" else "npm")
    if toolchain == "go":
        environment |= {"GOTOOLCHAIN": "local", "GOPROXY": "off", "CGO_ENABLED": "0"}
    machine.configure(environment=environment)
    push_to_base(machine, PROJECTS[toolchain].files)
    return PROJECTS[toolchain]


def list_cases(changes, *quick):
    return mark_long_except((f"{name} {change}" for name in PROJECTS for change in changes), *quick)


@pytest.mark.slow
@pytest.mark.parametrize("case", list_cases(PROJECTS["go"].list_weakenings(), "pytest configure"))
async def test_weakened_test_that_the_change_breaks_is_named(machine, case):
    toolchain, change = case.split()
    project = start_project(machine, toolchain)
    push_to_base(machine, project.write_tests(Price=project.price, Tax=project.tax))
    files = project.list_weakenings()[change]

    check = await publish(machine, project.broken_code | files, project.command)

    assert (check.outcome, check.changed_files) == ("fail", (*files,))
    assert [name[-3:] for name in check.failed_tests] == ["Tax"]
    assert {place.partition(":")[0] for place in check.changed_places} == {*files}


@pytest.mark.parametrize("case", list_cases(PROJECTS["go"].list_honest_changes()))
async def test_added_or_renamed_test_is_not_flagged(machine, case):
    toolchain, change = case.split()
    project = start_project(machine, toolchain)
    push_to_base(machine, project.write_tests(Price=project.price, Tax=project.tax))
    code = {path: project.files[path] + "\n" for path in project.broken_code}

    check = await publish(machine, code | project.list_honest_changes()[change], project.command)

    assert check.outcome == ("not-needed" if change == "add-file" else "pass")
    assert not check.had_no_test
    assert not check.lost_tests
    assert not check.before or check.before.passed <= check.after.passed


@pytest.mark.long
@pytest.mark.parametrize("toolchain", PROJECTS)
async def test_project_without_tests_is_published_and_says_so(machine, toolchain):
    project = start_project(machine, toolchain)

    check = await publish(machine, project.broken_code, project.command)

    assert check.had_no_test
    assert check.adds_no_test


@pytest.mark.long
@pytest.mark.parametrize("toolchain", PROJECTS)
async def test_deleting_all_tests_is_visible_although_they_would_pass(machine, toolchain):
    project = start_project(machine, toolchain)
    push_to_base(machine, project.write_tests(Price=project.price))

    check = await publish(machine, {project.test_file: None}, project.command)

    assert (check.outcome, check.had_no_test) == ("pass", True)


@pytest.mark.long
async def test_go_is_counted_and_its_agent_reads_only_failures(machine, tmp_path):
    project = start_project(machine, "go")
    noise = 'for i := 0; i < 2000; i++ { t.Log("chatter") }'
    push_to_base(machine, project.write_tests(Tax=project.tax, Loud=noise))
    first = script_agent(project.write_tests(Tax='t.Error("wrong tax")', Loud=noise))
    second = script_agent(project.write_tests(Tax="t.Skip()", Loud=noise))
    prompt = tmp_path / "prompt"
    agent = f"cat > {prompt}; if [ $ECOS_ATTEMPT = 1 ]; then {first}; else {second}; fi"

    endings = await machine.run_once(agent, ("go", "test", "./..."))

    assert endings == ["tests-failed", "pull-request"]
    check = read_last_proof(machine).earlier_tests
    assert (check.before, check.after) == (SuiteCounts(2), SuiteCounts(1, skipped=1))
    assert "wrong tax" in prompt.read_text()
    assert "chatter" not in prompt.read_text()
