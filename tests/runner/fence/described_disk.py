"""A disk that exists only as a table, so that a test can describe any machine."""

import posixpath

from bot.runner.agents.fence.disk import list_ancestors, trace_path

HOME = "/home/ada"


def expand(path):
    return path.replace("~", HOME)


class DescribedDisk:
    """Has one file for each line: ``PATH``, ``PATH -> TARGET`` or ``PATH = TEXT``. A ``*`` ends a program's path."""

    def __init__(self, lines):
        self.kinds = {}
        self.texts = {}
        self.programs = set()
        for line in map(expand, lines):
            marked_path, sign, text = [*line.split(" ", 2), "", ""][:3]
            path = marked_path.removesuffix("*")
            self.kinds |= dict.fromkeys(list_ancestors(path), "folder")
            self.kinds[path] = "link" if sign == "->" else "file"
            self.texts[path] = text
            if path != marked_path:
                self.programs.add(path)

    def find_kind(self, path):
        return self.kinds.get(self._resolve_parent(path))

    def list_folder(self, path):
        folder = trace_path(path, self).end
        parts = ((posixpath.split(child), kind) for child, kind in self.kinds.items())
        return {name: kind for (parent, name), kind in parts if parent == folder and name}

    def read_link(self, path):
        return self.texts[path]

    def read_start(self, path, size):
        return self.texts.get(trace_path(path, self).end, "")[:size]

    def is_program(self, path):
        return trace_path(path, self).end in self.programs

    def _resolve_parent(self, path):
        parent, name = posixpath.split(path)
        has_link = any(self.kinds.get(folder) == "link" for folder in list_ancestors(parent))
        return posixpath.join(trace_path(parent, self).end, name) if has_link else path
