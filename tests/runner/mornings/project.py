"""A tiny project in which changes conflict in meaning, with its test command, its agent and its two plans.

``defs/NAME.VERSION`` is a definition. Each file in ``calls/`` has the path of one, and the tests pass if all of
these exist. So git cleanly merges a new call with a new version, and the result fails.
``work/`` has one file for each issue, and ``wishes/`` one for each request for changes that was met.
"""

from dataclasses import dataclass

LIBRARY = "api"
REPOSITORIES = (LIBRARY, "web", "cli")
PLANS = ("shop/api#1", "shop/api#2")

TEST_SCRIPT = """
for file in calls/*; do
    [ -e "$file" ] || continue
    read -r path < "$file"
    [ -e "$path" ] || { echo "$file: $path is not defined"; exit 1; }
done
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
"""


@dataclass(frozen=True)
class Task:
    """An issue of a plan."""

    repository: str
    number: int
    plan: str
    builds_on: "Task | None" = None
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
    """Return an agent that does its issue, or in a repair meets the wishes of its prompt and mends the calls."""
    library_paths = {LIBRARY: "", "web": "api/" if has_pin else "../api/", "cli": "../api/"}
    lines = [EDITING_FUNCTIONS, 'case "$ECOS_ITEM $ECOS_TURN" in']
    for task in tasks:
        name = task.name
        lines.append(f'"{task.issue} 0") write {task.file} "work on {name}"')
        lines.append(f'write defs/{name}.1 "{name} 1"')
        lines.append("bump core" if task.bumps_core else f"call calls/{name}-core defs/core")
        if task.builds_on:
            folder = library_paths[task.repository]
            lines.append(f"call calls/{name} {folder}defs/{task.builds_on.name}")
        lines.append(";;")
    lines.append("esac")
    lines.append("""for wish in $(grep -o 'wishes/[0-9]*'); do write "$wish" "$wish"; done""")
    lines.append('mend ""')
    # A conflict without markers stays until its file is staged.
    lines.append("git diff --name-only --diff-filter=U | xargs git add --")
    return "\n".join(lines)
