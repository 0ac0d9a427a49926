"""A tiny project in which changes conflict in meaning, with its tests, its lint, its agent and its two plans.

``defs/NAME.VERSION`` is a definition. Each file in ``calls/`` is a test with the path of one, and passes if that
exists. So git cleanly merges a new call with a new version, and the result fails. ``legacy/`` has more such tests,
which no agent mends. The lint passes if each file in ``notes/`` equals ``style/rule``, and it names no test.
``work/`` has one file for each issue, and ``wishes/`` one for each request for changes that was met.
"""

from dataclasses import dataclass

LIBRARY = "api"
REPOSITORIES = (LIBRARY, "web", "cli")
PLANS = ("shop/api#1", "shop/api#2")

LINT_FILE = "lint.sh"
WORKFLOW = ".github/workflows/ci.yml"

TEST_SCRIPT = """
passed=0 failed=0
echo "=== short test summary info ==="
for file in calls/* legacy/*; do
    [ -e "$file" ] || continue
    read -r path < "$file"
    if [ -e "$path" ] && [ -z "$is_unlucky" ]; then
        echo "PASSED $file"; passed=$((passed + 1))
    else
        echo "FAILED $file - $path is not defined"; failed=$((failed + 1))
    fi
done
echo "$failed failed, $passed passed in 0.01s"
[ $failed = 0 ]
"""
"""It prints its results as pytest does."""
UNSTEADY_SCRIPT = """
tree=$(git rev-parse 'HEAD^{tree}')
case $tree in [0-7]*) mkdir "$0.$tree" 2>/dev/null && is_unlucky=yes;; esac
"""
"""Before the tests, it lets all of them fail in the first run on half of the commits, be that work or a base."""
LINT_SCRIPT = """
read -r rule < style/rule
status=0
for file in notes/*; do
    read -r style < "$file"
    [ "$style" = "$rule" ] || { echo "$file breaks the rule"; status=1; }
done
exit $status
"""
EDITING_FUNCTIONS = """
write() { [ -d "${1%/*}" ] || mkdir "${1%/*}"; echo "$2" > "$1"; }
# call FILE NAME: call the newest version, or do without if there is none.
call() {
    for path in "$2".*; do :; done
    if [ -e "$path" ]; then write "$1" "$path"; else rm -f "$1"; fi
}
# mend PREFIX: update the calls of such paths, which also resolves their conflicts.
mend() {
    for file in calls/*; do
        [ -e "$file" ] || continue
        while read -r line; do
            case $line in "<"*) ;; "$1"*) call "$file" "${line%.*}"; break;; esac
        done < "$file"
    done
}
bump() {
    for path in "defs/$1".*; do :; done
    rm "defs/$1".* || return 0
    version=$((${path##*.} + 1))
    write "defs/$1.$version" "$1 $version"
    mend defs/
}
restyle() {
    for file in notes/*; do
        case $file in notes/legacy-*) ;; *) cp style/rule "$file";; esac
    done
}
"""


@dataclass(frozen=True)
class Health:
    """How the bases stand in the evening."""

    has_broken_tests: bool
    has_broken_lint: bool
    has_unsteady_tests: bool


def draw_health(dice):
    return Health(
        has_broken_tests=dice.random() < 0.5,
        has_broken_lint=dice.random() < 0.3,
        has_unsteady_tests=dice.random() < 0.3,
    )


def build_workflow(job, *, has_ci):
    """Return the text of the workflow. Without CI, only a person could start it."""
    events = "{pull_request: {}, push: {branches: [main, develop]}}" if has_ci else "workflow_dispatch"
    return f"{{name: ci, on: {events}, jobs: {{{job}: {{}}}}}}"


def build_first_commit(repository, tasks, health, *, has_ci):
    """Return the script that writes the base of ``repository``."""
    lines = ["write defs/core.1 'core 1'", "write style/rule 1", "write notes/first 1"]
    lines += ("write data/sample 1", "write legacy/sample data/sample", "write legacy/rule style/rule")
    lines.append(f"mkdir .github; write {WORKFLOW} '{build_workflow('test', has_ci=has_ci)}'")
    if health.has_broken_tests:
        lines.append("write legacy/lost data/lost")
        # Each issue mends a test, so a merge that breaks another may leave their number as it was.
        lines += (f"write legacy/{task.name} {task.file}" for task in tasks if task.repository == repository)
    if health.has_broken_lint:
        lines.append("write notes/legacy-first none")
    return "\n".join(lines)


@dataclass(frozen=True)
class Task:
    """An issue of a plan."""

    repository: str
    number: int
    plan: str
    builds_on: Task | None = None
    bumps_core: bool = False

    @property
    def issue(self):
        return f"shop/{self.repository}#{self.number}"

    @property
    def name(self):
        return f"{self.repository}-{self.number}"

    @property
    def file(self):
        return f"work/{self.name}"


def draw_tasks(dice):
    """Draw the issues of two plans that meet in the library, and of which each goes on in an app."""
    bumping_plan = dice.choice(PLANS)
    first = Task(LIBRARY, 3, PLANS[0], bumps_core=bumping_plan == PLANS[0])
    second = Task(LIBRARY, 4, PLANS[0], dice.choice((first, None)))
    other = Task(LIBRARY, 5, PLANS[1], bumps_core=bumping_plan == PLANS[1])
    web = Task("web", 1, PLANS[0], dice.choice((first, second)))
    return first, second, other, web, Task("cli", 1, PLANS[1], other)


def build_agent_script(tasks, *, has_pin):
    """Return an agent that does its issue. In a repair, it meets its prompt's wishes, and mends calls and notes."""
    library_paths = {LIBRARY: "", "web": "api/" if has_pin else "../api/", "cli": "../api/"}
    lines = [EDITING_FUNCTIONS, 'case "$ECOS_ITEM $ECOS_TURN" in']
    for task in tasks:
        name = task.name
        lines.append(f'"{task.issue} 0") write {task.file} "work on {name}"')
        lines.append(f'write defs/{name}.1 "{name} 1"')
        lines.append(f"cp style/rule notes/{name}")
        lines.append("bump core" if task.bumps_core else f"call calls/{name}-core defs/core")
        if task.builds_on:
            folder = library_paths[task.repository]
            lines.append(f"call calls/{name} {folder}defs/{task.builds_on.name}")
        lines.append(";;")
    lines.append("esac")
    lines.append("""for wish in $(grep -o 'Add wishes/[0-9]*' | cut -c5-); do write "$wish" "$wish"; done""")
    lines.append('mend ""')
    lines.append("restyle")
    # A conflict without markers stays until its file is staged.
    lines.append("git diff --name-only --diff-filter=U | xargs git add --")
    return "\n".join(lines)
