"""The model of work, which decides for one viewer which items are done, blocked or ready.

The package is pure, and no other code walks links to decide that.

``graph`` says which items belong to which, using the entries (``listing``) and the order (``sequence``) of
each plan. ``dependencies`` says what an item waits for. ``status`` gives an item's status, and ``reasons``
defines the reasons for it. ``reverts`` says what people have reverted.
``plan`` says what the work of a plan is, ``count`` how much of it is done, and
``ranking`` what to start first. ``period`` says what was finished or added since a time.
``changes`` finds the items whose status or rank may have changed, and ``board``
uses it to keep all of them up to date. docs/reference/plans.md explains the rules to users.
"""
