# The task of each agent. In the prompt, the data of the brief follows, then the agents' earlier answers.
# "matching PURPOSE" takes the place of "matching" for the drafts of that purpose, and "suggestions" is one for
# the judging of a plan's suggestions.
# No brief has the ids of the examples, so a model that repeats an example is refused.
matching:
  description: >-
    The data below is a plan (theory: T1, T2 …) and the work that is linked to it (work: W1, W2 …). Say which work
    carries out which item of the plan: doing the work does what the item asks for, or a part of it. They need not share
    a word. Work that only tests, documents or mends something near the item does not carry it out. Whether work is
    open, closed or merged does not matter. An item that refers to work has its work: leave it out, and every work
    and item without a match, and each pair of which you are not sure. If a reviewer's answer follows, look for better matches of what it calls wrong, and give only these.
  expected_output: >-
    JSON and nothing else, in this form but with ids of the data:
    {"pairs":[{"theory":"T901","work":["W901","W902"]},{"theory":"T902","work":["W903"]}]}

matching link-theory:
  description: |-
    The data below is a document (theory: T1, T2 … in its order) and the issues and pull requests that may realise it (work: W1, W2 …). Its readers know the document. Tell them which work realises what, and what is still missing.

    {unlinked}Go through every item that states a concept, a requirement, an aim, a task or an open question, also if another item says nearly the same. Read an item's `text` if it has one; `words` are then only its start or its heading. Give an entry to each such item that has work, or lacks some:
    - work: all work that does what the item describes or asks for, or a clear part of it, or settles its question. If an issue and a pull request both do, name both. They need not share a word or a language, and the work may be open or closed. Work that only tests, documents, mends or follows up something else that is near does not realise an item, unless the item asks for just that. Where a part (`part_of`) does it, name the part and not its master issue.
    - how: one sentence on how this work realises the item. Say what the titles do not show, or leave it empty.
    - missing: one sentence on what the item asks for and none of the work does, with its figures. Leave it empty if all is covered. You see only the start of each description, and no code: a detail that work on the same thing may well include is not missing. An item that asks for something and has no work gets "work":[] and this sentence, or "missing":"all" if the sentence would repeat the item.
    - conflict: one sentence, only if the item's work does something else than the item says, in a way that matters.

    Then go through the work once more, piece by piece, and add each pair that you have overlooked.

    Each `task` that asks for work in this plan needs an entry, unless it `refers` to work or has tasks under it. Give no entry to items that only sum up others, nor to introductions, background, definitions, sources, examples, alternatives that were rejected, or what is out of scope. Report a gap or a conflict once, at the item that states it best. Give a heading an entry only if nothing is under it, or if the same work realises all that is under it: then those items need none, except tasks. An item that `refers` to work has its work: it gets an entry only for a conflict.

    Write in the target's `language`, in plain text, at most 20 words a sentence. Name work by its id, and name no other issue and no item of the theory. Do not say whether work is open, closed or done, and do not count it: ecos adds that. A closed pull request was never merged, so it only proposed something.

    If a reviewer's answer follows, give only the items that have wrong work. Give each anew, without that work, with any better work, and with sentences that fit.
  # It replaces {unlinked} only if the data has such work, since a small context has no room to spare.
  unlinked: |+
    Work whose `relation` is `none` was found by a search, the likeliest first; the document was opened on day 0. Much of it belongs to other plans. What you name is linked to this document as its work, so name all that its author would file under it: what builds an item, and also what finishes, mends, tests or documents the very thing that an item builds, while this plan is being carried out. Give that to the item that describes the thing, or else to the one that states the plan's aim. Do not name what only shares a subject, later features, upkeep long after, or releases.

  expected_output: >-
    JSON and nothing else, in this form but with ids of the data. Empty sentences may be left out:
    {"pairs":[{"theory":"T901","work":["W901","W902"],"how":"…","missing":"…"},{"theory":"T902","work":[],"missing":"…"}]}

matching suggestions:
  description: |-
    The data below is a plan (theory: T0 is its title, and T1, T2 … its text in order) and issues and pull requests (work: W1, W2 …). Work whose `relation` is `none` was suggested by a search, and may belong elsewhere. The other work is known to belong to the plan, and only shows what does. The plan was opened on day 0.

    Judge each suggested piece of work: would the plan's author file it under this plan? What you name is counted as the plan's work, and no person checks it first. It belongs if it builds what an item describes or asks for, or a clear part of that, or if it finishes, mends, tests or documents the very thing that the plan or its known work builds, while the plan is being carried out. They need not share a word or a language, and the work may be open or closed. It does not belong if it only shares a subject, or is a later feature, upkeep long after, or a release. Leave out each one of which you are not sure.

    Give each piece that belongs to the one item that describes it best, or else to T0. Name no known work, and write no sentences.
  expected_output: >-
    JSON and nothing else, in this form but with ids of the data. If nothing belongs, `pairs` is empty:
    {"pairs":[{"theory":"T901","work":["W901","W902"]},{"theory":"T902","work":["W903"]}]}

matching summary:
  description: |-
    The data below is a plan (theory: T1, T2 … in its order) and the most recent and most urgent of its work (work: W1, W2 …), each with its `status`. ecos lists that work for the plan's readers. Write what stands above that list.

    - summary: two or three short sentences, in the target's `language` and in plain text. Say what has happened lately, by what the work achieved, and what that means for this plan: what is possible now, what holds it up, or what comes next. Say only what the data shows. Name work by its id, and only where that helps. Name no other issue and no item of the theory, and give no counts or dates: ecos adds those.
    - pairs: for each task that `refers` to no work, the work that clearly carries it out. Leave out all other items. Often there is no pair.
  expected_output: &summary_and_pairs >-
    JSON and nothing else, in this form but with ids of the data:
    {"pairs":[{"theory":"T901","work":["W901"]}],"summary":"…"}

matching updates:
  description: |-
    The data below is a plan (theory: T1, T2 … in its order), and the master issues that it links with their work that has ended (work: W1, W2 …). The `status` of each says whether it is new. ecos lists those states for the plan's readers. Write what stands above that list.

    - summary: two or three short sentences, in the target's `language` and in plain text. Say what has happened there, by what the work achieved, and what that means for this plan: which of its aims can go on, must wait or must be thought over. If something is new, speak of that alone. Say only what the data shows. Name work by its id. Name no other issue and no item of the theory, and give no counts or dates: ecos adds those.
    - pairs: for each item that `refers` to no work, the work that clearly carries it out. Leave out all other items. Often there is no pair.
  expected_output: *summary_and_pairs

review:
  description: >-
    The data below is a plan (theory: T1, T2 …) and its work (work: W1, W2 …); the last answer of the matcher says which
    work carries out which item. Judge every pair of it, and no other: it is right if doing the work does what the item
    describes or asks for, or a part of it, and wrong if the work is about something else, or only tests, documents,
    mends or follows up something else that is near. Work whose `relation` is `none` was found by a search, and is
    linked to the plan if you call it right. It is also right if it finishes, mends, tests or documents the very thing
    that the item builds, while the plan is being carried out; the plan was opened on day 0. It is wrong if it only
    shares a subject, or is a later feature, upkeep long after, or a release. Work that settles the item's matter in another way is right if the answer names that conflict.
    Judge by the data, and not by the matcher's sentences. A heading stands for all that is under
    it. Give each item that has work in the answer once, with its work sorted into right and wrong, and say in a short
    sentence why work is wrong.
  expected_output: >-
    JSON and nothing else, in this form but with ids of the data:
    {"pairs":[{"theory":"T901","right":["W901"],"wrong":["W902"],"why":"W902 only tests it."},
    {"theory":"T902","right":["W903"],"wrong":[],"why":""}]}

review suggestions:
  description: >-
    The data below is a plan (theory: T0 is its title, and T1, T2 … its text) and issues and pull requests (work: W1,
    W2 …). Work whose `relation` is `none` was suggested by a search; the other work is known to belong to the plan. The
    last answer of the matcher says which suggested work belongs too. Judge every pair of it, and no other. Work that you
    call right is counted as the plan's, and no person checks it first. It is right if it builds what the plan describes
    or asks for, or a clear part of that, or if it finishes, mends, tests or documents the very thing that the plan or
    its known work builds, while the plan is being carried out; the plan was opened on day 0. It is right even if another
    item of the plan would fit better. It is wrong if it only shares a subject, or is a later feature, upkeep long after,
    or a release. Give each item that has work in the answer once, with its work sorted into right and wrong.
  expected_output: >-
    JSON and nothing else, in this form but with ids of the data:
    {"pairs":[{"theory":"T901","right":["W901"],"wrong":["W902"]},{"theory":"T902","right":["W903"],"wrong":[]}]}

search-words:
  description: |-
    The data below is a plan (theory: T1, T2 … in its order). Its work is among issues and pull requests that are written in the target's `language`, which is not that of the plan. A search will compare your words with theirs.

    Write one phrase in that language for the plan's title, and one for each thing that the plan asks for or decides, at most 40 in all. Word each like the title of an issue or pull request that does this thing, in 3 to 12 words. Use the terms that developers use in that language, with a common synonym, and the name of a tool or file where the plan clearly means one. Leave out background, rejected alternatives, and what is out of scope.
  expected_output: >-
    JSON and nothing else, in this form:
    {"phrases":["…","…"]}
