"""The scripted agent of an example: ``python agent.py EXAMPLE.json``, with the prompt on standard input.

It plans, writes, repairs and reviews without a model. Work that the example lacks becomes a note in a text file.
To start fast, it imports nothing of ecos.
"""

import json
import os
import re
import sys
import time
from pathlib import Path

TYPE_CHECKING = False  # A lazy import would fail on Python 3.14, since this script runs where it cannot find ecos.
if TYPE_CHECKING:
    from bot.lab.examples.example import Example, ExampleIssue

SECONDS_PER_FILE = 1
"""How long the agent takes for a file, so that a person can see it at work."""
_FEEDBACK_DATA_START = '{\n "feedback"'


def answer_prompt(example: Example, prompt: str) -> None:
    """Do the job that ``prompt`` asks for."""
    issue = _recognise_issue(example, _read_section(prompt, "The issue"))
    if summary_file := re.search(r"^Write it to the file `(.+)`\. ", prompt, re.MULTILINE):
        summary = _do_issue(example, _find_issue_with_feedback(example, prompt) or issue, prompt)
        Path(summary_file[1]).write_text(summary, "utf-8")
    elif answer_file := re.search(r"ecos-answer[-\w]*\.json", prompt):
        if prompt.startswith("# Review the plan"):
            answer = _review_plan(example)
        elif prompt.startswith("# Review"):
            answer = _review_work(issue, prompt)
        else:
            answer = _propose_issues(example, prompt)
        Path(answer_file[0]).write_text(json.dumps(answer), "utf-8")
    else:
        _write_file("ecos-trial.txt", "ok")


def _recognise_issue(example: Example, text: str) -> ExampleIssue | None:
    """Return the example's issue whose criterion or title ``text`` has. A person may have reworded the other."""
    repository = os.environ.get("ECOS_ITEM", "").partition("#")[0].rpartition("/")[2]
    known_issues = [issue for issue in example["issues"] if repository in ("", issue["repository"])]
    known_issues += [example["batch"]] if "batch" in example else []
    title = text.partition("\n")[0]
    by_criterion = [issue for issue in known_issues if issue["criterion"] in text]
    by_title = [issue for issue in by_criterion or known_issues if issue["title"] in title]
    return next(iter(by_title or by_criterion), None)


def _propose_issues(example: Example, prompt: str) -> dict[str, object]:
    """Return the example's issues for its sentence, and for any other plan one issue in each repository."""
    if _FEEDBACK_DATA_START in prompt:
        return _answer_plan_feedback(prompt)
    if '{"changed":' in prompt:  # A script cannot revise its draft.
        return {"changed": [], "removed": [], "left_out": []}
    data, _ = json.JSONDecoder().raw_decode(prompt, prompt.index('{\n "plan"'))
    title = data["plan"]["title"]
    repositories = sorted(checkout["repository"].rpartition("/")[2] for checkout in data["checkouts"])
    issues: list[dict[str, object]]
    if example["keyword"] in title.lower() and example["files"].keys() <= set(repositories):
        issues = [
            {
                "repository": issue["repository"],
                "title": issue["title"],
                "body": f"Acceptance criteria:\n\n- {issue['criterion']}",
                "needs": issue.get("needs", []),
            }
            for issue in example["issues"]
        ]
    else:
        body = "The scripted agent does not know this plan, so it will only write a note."
        issues = [{"repository": name, "title": f"{name}: {title}", "body": body, "needs": []} for name in repositories]
    source = {"quote": title, "lines": list(data["open_lines"]), "passages": [], "skills": []}
    keyed = [{"key": f"N{number}", **issue, **source} for number, issue in enumerate(issues, 1)]
    return {"issues": keyed, "left_out": []}


def _answer_plan_feedback(prompt: str) -> dict[str, object]:
    """Send feedback to each issue of its plan."""
    data, _ = json.JSONDecoder().raw_decode(prompt, prompt.index(_FEEDBACK_DATA_START))
    concerned = [issue["item"] for issue in data["issues_at_work"]]
    reply = "A script cannot tell which issues this concerns, so all get it."
    return {"issues": [], "changed": [], "left_out": [], "concerned": concerned, "reply": reply}


def _find_issue_with_feedback(example: Example, prompt: str) -> ExampleIssue | None:
    """Return the issue whose mistake the feedback is about. Any issue may head the repair of a pull request."""
    feedback = prompt.partition("\n## Reviews\n")[2].partition("\n## ")[0]
    for issue in example["issues"]:
        if "mistake" in issue and any(path in feedback and Path(path).exists() for path in issue["mistake"]["paths"]):
            return issue
    return None


def _do_issue(example: Example, issue: ExampleIssue | None, prompt: str) -> str:
    """Change the files for an issue or its repair, and return the summary."""
    if "\nCover the whole change" not in prompt:
        return _repair_work(issue, _read_section(prompt, "Reviews"))
    if issue is None:
        return _write_note(_read_section(prompt, "The issue"))
    if "question" in issue and not _read_section(prompt, "Questions and answers"):
        return f"QUESTION: {issue['question']}"
    files = issue["files"] if example.get("is_strict") else _add_missing_modules(example, issue["files"])
    for path, text in files.items():
        _write_file(path, text)
    summary = issue["summary"]
    if added := sorted(files.keys() - issue["files"].keys()):
        summary += f" No other issue has written {' and '.join(added)}, so I added that here."
    if mistake := issue.get("mistake"):
        _replace_text(mistake["paths"], mistake["right"], mistake["wrong"])
        return f"{summary}\n\nCHANGED TESTS: {mistake['excuse']}"
    return summary


def _add_missing_modules(example: Example, files: dict[str, str]) -> dict[str, str]:
    """Return ``files`` with the modules of other issues that they import, and that are missing.

    A person may have unticked such an issue. A library's module is then imported from this repository.
    """
    all_files = {path: text for issue in example["issues"] for path, text in issue["files"].items()}
    result = dict(files)
    for path, text in files.items():
        for library, module in re.findall(r"^from (?:(\w+)\.)?(\w+) import ", text, re.MULTILINE):
            name = f"{module}.py"
            if name in all_files and name not in files and not Path(library, name).exists():
                result[name] = all_files[name]
                result[path] = result[path].replace(f"from {library}.{module} ", f"from {module} ")
    return result


def _repair_work(issue: ExampleIssue | None, feedback: str) -> str:
    """Undo the issue's mistake, whatever the feedback says, or else note that. Return the summary."""
    if not feedback:
        return "Already done: nobody has given feedback on this work."
    mistake = issue.get("mistake") if issue else None
    if mistake and mistake["wrong"] in Path(mistake["paths"][0]).read_text("utf-8"):
        _replace_text(mistake["paths"], mistake["wrong"], mistake["right"])
        repair = f"Put {' and '.join(mistake['paths'])} back as they were."
    else:
        repair = _write_note(feedback)
    return f"{issue['summary']}\n\n{repair}" if issue else repair


def _review_plan(example: Example) -> dict[str, object]:
    """Return a review with the example's objections to the work that is there."""
    objections = []
    for issue in example["issues"]:
        name, text = next(iter(issue["files"].items()))
        path = f"{issue['repository']}/{name}"
        if "objection" in issue and Path(path).exists():
            objections.append({"problem": issue["objection"], "place": f"{path}:{len(text.splitlines())}"})
    return {"findings": objections}


def _review_work(issue: ExampleIssue | None, prompt: str) -> dict[str, object]:
    """Return a review without findings. It calls only the example's own criteria met."""
    criteria = []
    for number, criterion in enumerate(_read_section(prompt, "The criteria").splitlines(), 1):
        result = {"status": "cannot-tell", "place": "", "reason": "A script cannot judge this."}
        if issue and (issue["criterion"] in criterion or issue["title"] in criterion):
            path, text = next(iter(issue["files"].items()))
            result = {"status": "met", "place": f"{path}:{len(text.splitlines())}", "reason": "This line does it."}
        criteria.append({"number": number, **result})
    return {"criteria": criteria, "findings": []}


def _read_section(prompt: str, heading: str) -> str:
    """Return the quoted lines under a heading of the prompt, or "" if it has no such heading."""
    section = prompt.partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    return "\n".join(line[2:] for line in section.splitlines() if line.startswith(">"))


def _write_note(request: str) -> str:
    """Add ``request`` to a text file of the issue, and return the summary."""
    note = Path(f"note-{os.environ['ECOS_ITEM'].partition('#')[2]}.txt")
    earlier = note.read_text("utf-8") if note.exists() else "A real agent would do this:\n"
    _write_file(note.name, f"{earlier}\n{request}\n")
    return f"This agent is a script, so it only copied the request into {note}."


def _replace_text(paths: list[str], old: str, new: str) -> None:
    for path in paths:
        _write_file(path, Path(path).read_text("utf-8").replace(old, new))


def _write_file(path: str, text: str) -> None:
    sys.stdout.write(f"Writing {path}\n")
    sys.stdout.flush()
    time.sleep(SECONDS_PER_FILE)
    Path(path).write_bytes(text.encode())


if __name__ == "__main__":
    answer_prompt(json.loads(Path(sys.argv[1]).read_bytes()), sys.stdin.read())
