"""Drafts: ecos describes which parts of an issue's plan are done by which linked work, and a person approves it.

`/ecos docs --link-theory` asks for a draft. A crew, or a template if no crew works, matches plan and work. The draft is
proposed in the thread, where people edit, approve or reject it. An approved draft becomes a section in the issue's body
and, with `--auto-update`, is drafted again when its facts change.

The findings of a closed session are proposed in the same way, and become a section of their own. So do updates
from linked master issues, a summary and a changelog: see ``reports.py``.

Read ``purposes.py``, ``commands.py`` and ``facts.py`` first, then ``meanings.py`` and ``rule.py``, which decide. The
writers, the watchers and ``section_updater.py`` run while a replica leads. ``theory.py`` and ``findings.py`` make the
texts, ``section.py`` writes them.
"""
