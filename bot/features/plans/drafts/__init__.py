"""Drafts: ecos describes which parts of an issue's plan are done by which work, and a person approves it.

`/ecos docs --link-theory` asks for a draft. A crew, or a template if no crew works, matches plan and work. The draft is
proposed in the thread, where people edit, approve or reject it. An approved draft becomes a section in the issue's body
and, with `--auto-update`, is drafted again when its facts change. The approval also links the work that a search has
found for the plan. With `--auto-update`, ``judging/`` also has a model judge the plan's new suggestions.

The findings of a closed session are proposed in the same way, and become a section of their own. So do updates from
linked master issues, a summary, a changelog and a bibliography (``research/``). The features ``split`` and
``plan_lines`` add further kinds of drafts.

Read ``purposes.py``, ``commands.py`` and ``facts.py`` first, then ``handlers.py`` and ``rule.py``, which decide.
``writers/`` makes the texts, ``section.py`` writes them. Writers and ``watchers/`` run only on the leader.
"""
