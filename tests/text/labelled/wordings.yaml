- where: comment
  kind: short
  text: |-
    Blocked by #14.
  links: ['this depends-on #14']
- where: comment
  kind: short
  text: |-
    Duplicate of #8
  links: ['this duplicates #8']
- where: comment
  kind: short
  text: |-
    Fixed by #23.
  links: ['#23 closes this']
- where: comment
  kind: prose
  text: |-
    This is waiting on #41, I'll pick it up again after that.
  links: ['this depends-on #41']
- where: comment
  kind: triage
  text: |-
    Closing as a duplicate of #19. Please follow along there, and thanks for the clear report!
  links: ['this duplicates #19']
- where: comment
  kind: prose
  text: |-
    Same issue as #5, just with a different locale. The date parser chokes on anything that isn't en-US.
  links: ['this duplicates #5']
- where: comment
  kind: prose
  text: |-
    @tobiasw #52 fixes this. Could you try tomorrow's nightly and tell me if the sidebar still jumps?
  links: ['#52 closes this']
- where: comment
  kind: prose
  text: |-
    We can't start on this until #17 is done. The table doesn't even have the column yet.
  links: ['this depends-on #17']
- where: comment
  kind: short
  text: |-
    dup of #61, closing
  links: ['this duplicates #61']
- where: comment
  kind: prose
  text: |-
    Heads up: #44 depends on this, so please don't let it slip into the next release again.
  links: ['#44 depends-on this']
- where: comment
  kind: triage
  text: |-
    Triage notes

    - Severity: medium
    - Reproduced: yes, on main
    - Owner: @lenka
    - Parent: #12
  links: ['this part-of #12']
- where: comment
  kind: prose
  text: |-
    I opened #66 to fix this. It's a two-line change plus a test.
  links: ['#66 closes this']
- where: comment
  kind: triage
  text: |-
    Thanks! This was already reported in #3, let's keep the discussion in one place.
  links: ['this duplicates #3']
- where: comment
  kind: cross-repo
  text: |-
    On hold until octo/ferry#12 is released.
  links: [this depends-on octo/ferry#12]
- where: comment
  kind: prose
  text: |-
    Can someone with access to staging have a look? This is blocking #28 and I promised the design team a demo on Thursday.
  links: ['#28 depends-on this']
- where: comment
  kind: short
  text: |-
    Resolved in #71, will be out with 2.4.1.
  links: ['#71 closes this']
- where: comment
  kind: prose
  text: |-
    This got too big for one person, so I broke it down into #31, #32 and #33. Feel free to grab one.
  links: ['#31 part-of this', '#32 part-of this', '#33 part-of this']
- where: comment
  kind: short
  text: |-
    #9 has to land first.
  links: ['this depends-on #9']
- where: comment
  kind: agent
  text: |-
    ## Investigation summary

    The timeout comes from the retry loop in `client/session.py`. A proper fix needs a cancellable wait, and our event layer does not offer one today.

    **Next step:** none on our side for now. We need octo/signals#6 for this.
  links: [this depends-on octo/signals#6]
- where: comment
  kind: triage
  text: |-
    #73 is a duplicate of this. I closed it and copied the stack trace over:

    ```
    TypeError: cannot read properties of undefined (reading 'width')
        at layout (grid.js:118)
    ```
  links: ['#73 duplicates this']
- where: comment
  kind: prose
  text: |-
    No need to close it by hand, this will be closed by #40 when that gets merged.
  links: ['#40 closes this']
- where: comment
  kind: prose
  text: |-
    I've added #56 as a sub-issue here so we don't forget about the Windows installer.
  links: ['#56 part-of this']
- where: comment
  kind: prose
  text: |-
    The fix for this is in #35, review welcome.
  links: ['#35 closes this']
- where: comment
  kind: prose
  text: |-
    Taking this one off the sprint board. It relies on LOCK#7, and nobody over there has time before March.
  links: [this depends-on LOCK#7]
- where: comment
  kind: triage
  text: |-
    Hi @pkowalcz, there's already an issue for this: #26. You can subscribe there to get updates.
  links: ['this duplicates #26']
- where: comment
  kind: short
  text: |-
    #47 takes care of this 🎉
  links: ['#47 closes this']
- where: comment
  kind: prose
  text: |-
    Sorry for the silence. This is held up by #20, and I was on vacation.
  links: ['this depends-on #20']
- where: comment
  kind: triage
  text: |-
    Moved under #2 as a sub-task.
  links: ['this part-of #2']
- where: comment
  kind: prose
  text: |-
    Bumping the priority. #60 can't go out before this is fixed.
  links: ['#60 depends-on this']
- where: comment
  kind: agent
  text: |-
    **Status:** paused
    **Done so far:** schema draft, 14 of 20 tests green
    **Waiting for:** #38
    **Branch:** `feature/quota-table`
  links: ['this depends-on #38']
- where: comment
  kind: prose
  text: |-
    Not actionable before #11 is decided, so I'm removing the "good first issue" label.
  links: ['this depends-on #11']
- where: comment
  kind: prose
  text: |-
    IMO this falls under #10, I've put it on the list there.
  links: ['this part-of #10']
- where: comment
  kind: short
  text: |-
    #29 implements this, minus the drag and drop.
  links: ['#29 implements this']
- where: comment
  kind: cross-repo
  text: |-
    It's the exact same bug as https://github.com/octo/ferry/issues/18, and it has to be solved over there. Closing here.
  links: [this duplicates octo/ferry#18]
- where: comment
  kind: prose
  text: |-
    Merged #54, which solves this. Thanks everyone for testing!
  links: ['#54 closes this']
- where: comment
  kind: prose
  text: |-
    ok so I looked into it over the weekend. the parser part is easy, the hard part is the cache. no way to do that cleanly without #68, so I'd say that one comes first and then this
  links: ['this depends-on #68']
- where: comment
  kind: list
  text: |-
    Notes from today's call:

    - we keep the old endpoint for one more release
    - @ines writes the migration guide
    - #75 is stuck on this issue, so it goes to the top of the board
  links: ['#75 depends-on this']
- where: comment
  kind: short
  text: |-
    This has been folded into epic #81.
  links: ['this part-of #81']
- where: comment
  kind: question
  text: |-
    Does this still happen for you with the build from #12?
  links: ['mentions #12']
- where: comment
  kind: past
  text: |-
    This was blocked by #14 but that got merged on Monday, so it's free to take now.
  links: ['mentions #14']
- where: comment
  kind: denial
  text: |-
    Reopening. This is not a duplicate of #8: that one is about the mobile layout, here the desktop menu is broken.
  links: ['mentions #8']
- where: comment
  kind: quote
  text: |-
    > Blocked by #21

    Not any more, go ahead.
  links: []
- where: comment
  kind: see
  text: |-
    See #15 for the discussion about naming.
  links: ['mentions #15']
- where: comment
  kind: see
  text: |-
    Related: #22, #24
  links: ['mentions #22', 'mentions #24']
- where: comment
  kind: condition
  text: |-
    If #33 gets rejected, we'd have to wait for octo/ferry#4 instead. Let's see what the vote says.
  links: ['mentions #33', mentions octo/ferry#4]
- where: comment
  kind: none
  text: |-
    I can reproduce this on Fedora 40 with the Flatpak version. Works fine with the tarball.
  links: []
- where: comment
  kind: others
  text: |-
    @jonasb #50 is blocked by #51, but this one you can start right away.
  links: ['mentions #50', 'mentions #51']
- where: comment
  kind: question
  text: |-
    Could this be the same thing as #6? The stack traces look alike, but I don't know this part of the code.
  links: ['mentions #6']
- where: comment
  kind: inline-code
  text: |-
    I ran `git log --grep "fixes #12"` and got nothing, so I guess it never made it into the 1.x branch.
  links: []
- where: comment
  kind: prose
  text: |-
    Bisected it. The first bad commit comes from #36.
  links: ['mentions #36']
- where: comment
  kind: code
  text: |-
    The bot's output, for the record:

    ```
    [plan] item 3 depends on #3
    [plan] item 4 part of #90
    [plan] nothing to do
    ```

    I'd expect at least one line of actual work here.
  links: []
- where: comment
  kind: struck
  text: |-
    ~~Blocked by #13~~ merged, ready to go
  links: []
- where: comment
  kind: others-plan
  text: |-
    Kim would like to make this part of #16. I'd rather keep it separate, the audience is different.
  links: ['mentions #16']
- where: comment
  kind: prose
  text: |-
    We had a similar problem in #42 and ended up debouncing the handler. Might work here too.
  links: ['mentions #42']
- where: comment
  kind: prose
  text: |-
    For anyone landing here from a search: there's a workaround in #45, scroll down to the last comment.
  links: ['mentions #45']
- where: comment
  kind: none
  text: |-
    +1, we run into this about once a week.
  links: []
- where: comment
  kind: hedged
  text: |-
    Should be fixed by #58, but I have no Mac to check.
  links: ['#58 closes this']
  debatable: the author is not sure that it is fixed
- where: issue
  kind: template
  text: |-
    ### What happened?
    Exporting a board with more than 500 cards produces an empty CSV.

    ### What did you expect?
    A CSV with all cards.

    ### Version
    3.2.0 (self-hosted)

    ### Anything else?
    Depends on #18
  links: ['this depends-on #18']
- where: issue
  kind: tasklist
  text: |-
    Everything we need for the new settings page.

    ## Tasks
    - [x] #20
    - [ ] #21
    - [ ] #22
    - [ ] write the changelog entry
  links: ['#20 part-of this', '#21 part-of this', '#22 part-of this']
- where: issue
  kind: prose
  text: |-
    This is part of #4.

    The search box should keep its content when you go back from a result. Right now it is cleared every time, which is annoying on slow connections.
  links: ['this part-of #4']
- where: issue
  kind: field
  text: |-
    Sub-issue of #27

    Add a `--json` flag to `list` and `show`. Same keys as the REST API.
  links: ['this part-of #27']
- where: issue
  kind: field
  text: |-
    **Epic:** #5
    **Estimate:** 3 points

    As an admin I want to see who changed a role, so that I can answer audit questions without reading the database.
  links: ['this part-of #5']
- where: issue
  kind: field
  text: |-
    The token refresh must be atomic. Two tabs can currently log each other out.

    Blocks: #33, #34
  links: ['#33 depends-on this', '#34 depends-on this']
- where: issue
  kind: list
  text: |-
    Clean up the old theme code.

    Subtasks:
    - #41 remove the SCSS variables
    - #42 drop the legacy dark mode
    - #43 update the screenshots
  links: ['#41 part-of this', '#42 part-of this', '#43 part-of this']
- where: issue
  kind: cross-repo
  text: |-
    Show a live typing indicator in the thread view.

    Requires octo/signals#14 (presence events), which is planned for their next minor.
  links: [this depends-on octo/signals#14]
- where: issue
  kind: agent
  text: |-
    ## Goal
    Move the image resizing out of the request path.

    ## Acceptance criteria
    - Upload returns in under 300 ms for a 10 MB file
    - Thumbnails appear without a reload
    - No new runtime dependency

    Parent issue: #1
  links: ['this part-of #1']
- where: issue
  kind: prose
  text: |-
    We should have a small helper that formats byte sizes. There are four copies of that function now. This is needed for #48, where it would become the fifth.
  links: ['#48 depends-on this']
- where: issue
  kind: section
  text: |-
    ## Description
    Let users pick a time zone per project.

    ## Dependencies
    - #52
    - octo/ferry#31

    ## Out of scope
    Time zones per user.
  links: ['this depends-on #52', this depends-on octo/ferry#31]
- where: issue
  kind: epic
  text: |-
    Umbrella ticket for the accessibility audit. It covers #12, #13 and #15, more will follow when the report is in.
  links: ['#12 part-of this', '#13 part-of this', '#15 part-of this']
- where: issue
  kind: prose
  text: |-
    Rename "workspace" to "team" everywhere in the UI.

    Needs a decision in #9 first.
  links: ['maybe this depends-on #9']
- where: issue
  kind: section
  text: |-
    # Migrate the worker to the new queue

    ### Prerequisites
    * LOCK#11

    ### Steps
    1. Add the new consumer behind a flag
    2. Run both for a week
    3. Remove the old one
  links: [this depends-on LOCK#11]
- where: issue
  kind: prose
  text: |-
    The footer links are hard to hit on a phone. Make the tap targets at least 44 px high. (Child of #36.)
  links: ['this part-of #36']
- where: issue
  kind: prose
  text: |-
    `make docs` fails on a fresh clone because the theme submodule isn't initialised. #39 is waiting for this, so a quick fix is fine.
  links: ['#39 depends-on this']
- where: issue
  kind: epic
  text: |-
    ## Billing v2

    The work consists of:

    1. #61 – new invoice model
    2. #62 – PDF export
    3. #63 – dunning mails

    Target: end of Q3.
  links: ['#61 part-of this', '#62 part-of this', '#63 part-of this']
- where: issue
  kind: prose
  text: |-
    Add keyboard shortcuts for "next" and "previous" in the photo viewer. Belongs to the accessibility epic (#25).
  links: ['this part-of #25']
- where: issue
  kind: prose
  text: |-
    One of the tasks from #62: write an integration test that restores yesterday's backup into an empty database.
  links: ['this part-of #62']
- where: issue
  kind: field
  text: |-
    Nightly job that collects the ride counts per station.

    Uses: LOCK#2
    Feeds: octo/signals#9
  links: [this uses LOCK#2, this feeds octo/signals#9]
- where: issue
  kind: prose
  text: |-
    Freeze the public API and write it down in `docs/api.md`. This must be done before #70, otherwise we document a moving target.
  links: ['#70 depends-on this']
- where: issue
  kind: epic
  text: |-
    Tracking issue for the 3.0 docs.

    Includes:
    - #71
    - #72
    - octo/ferry#8
  links: ['#71 part-of this', '#72 part-of this', octo/ferry#8 part-of this]
- where: issue
  kind: table
  text: |-
    | Field | Value |
    |---|---|
    | Type | Feature |
    | Priority | P2 |
    | Is blocked by | #55 |
    | Assignee | @mirela |

    Users should be able to reorder their saved filters by dragging.
  links: ['this depends-on #55']
- where: issue
  kind: field
  text: |-
    Subtask of #3.

    - [ ] move the strings to the catalogue
    - [ ] run the extractor in CI
    - [ ] tell the translators
  links: ['this part-of #3']
- where: issue
  kind: prose
  text: |-
    I'd like to stream large downloads instead of buffering them. Won't work without #77, because the proxy cuts every response at 30 s.
  links: ['this depends-on #77']
- where: issue
  kind: template
  text: |-
    **Describe the bug**
    After the update the login page shows a blank screen in Safari 16.

    **To reproduce**
    1. Open the login page
    2. Nothing

    **Additional context**
    This is a blocker for #80 (the 4.1 release).
  links: ['#80 depends-on this']
- where: issue
  kind: field
  text: |-
    Umbrella issue: #30

    Replace the home-grown date picker with the native input.
  links: ['this part-of #30']
- where: issue
  kind: edit
  text: |-
    The CLI ignores `NO_COLOR`.

    **Edit:** sorry, I only found it now: this duplicates #16.
  links: ['this duplicates #16']
- where: issue
  kind: edit
  text: |-
    Tooltips stay open after the button they belong to is removed.

    Steps: hover "Delete", click, confirm. The tooltip floats around until the next reload.

    UPDATE: solved by #84
  links: ['#84 closes this']
- where: issue
  kind: epic
  text: |-
    Support for multiple currencies. Too large for a single change, so it is split into #56 (storage) and #57 (display).
  links: ['#56 part-of this', '#57 part-of this']
- where: issue
  kind: field
  text: |-
    # Release train 12

    Coordinates: #64, octo/ferry#40
    Integrates: octo/signals#21

    Owner: @release-crew
  links: ['this coordinates #64', this coordinates octo/ferry#40, this integrates octo/signals#21]
- where: issue
  kind: prose
  text: |-
    Two-phase commit for the booking flow. The whole design hinges on LOCK#19, so don't start coding yet.
  links: [this depends-on LOCK#19]
- where: issue
  kind: agent
  text: |-
    ## Problem
    `Store.flush()` swallows write errors. Callers believe that the data is on disk.

    ## Proposal
    Raise `FlushError` and let the caller retry.

    ## Impact
    - Breaking for plugins that call `flush()` directly
    - #67 needs this
  links: ['#67 depends-on this']
- where: issue
  kind: prose
  text: |-
    Step 2 of #45: switch the readers over to the new table. Writers follow in a separate ticket.
  links: ['this part-of #45']
- where: issue
  kind: short
  text: |-
    Drop Python 3.8. Gated on #88.
  links: ['this depends-on #88']
- where: issue
  kind: field
  text: |-
    Onboarding rework

    Children: #17, #18, #19
    Design: see the shared folder
  links: ['#17 part-of this', '#18 part-of this', '#19 part-of this']
- where: issue
  kind: field
  text: |-
    Team: platform
    Size: S
    Start after: #29

    Rotate the signing keys and write down how we did it.
  links: ['this depends-on #29']
- where: issue
  kind: prose
  text: |-
    Flaky test `test_reconnect_after_sleep`. It fails in roughly one of ten runs and it's keeping #46 from being merged.
  links: ['maybe #46 depends-on this']
- where: issue
  kind: related
  text: |-
    The map flickers when zooming with the trackpad. Chrome 126, macOS 14.

    Possibly related to #31.
  links: ['mentions #31']
- where: issue
  kind: denial
  text: |-
    **Is there an existing issue for this?**
    I searched and found #12 and #19, but both are about the old editor.

    **Current behaviour**
    Pasting a table from a spreadsheet drops the last column.
  links: ['mentions #12', 'mentions #19']
- where: issue
  kind: html-comment
  text: |-
    <!-- Thanks for filing! If this is blocked by something, write "Blocked by #1". -->

    ### Summary
    The progress bar jumps back to 0 % at the end of an upload.

    ### Logs
    none
  links: []
- where: issue
  kind: code
  text: |-
    `changelog-gen` crashes when a commit message names two issues:

    ```console
    $ changelog-gen --since v1.2
    parsing "Fix rounding, closes #4, part of #9"
    panic: index out of range [1] with length 1
    ```

    Version 0.9.3, Linux.
  links: []
- where: issue
  kind: follow-up
  text: |-
    Follow-up from #58: we left a few TODOs in `router.ts`, this is the reminder to get rid of them.
  links: ['mentions #58']
- where: issue
  kind: prose
  text: |-
    As discussed in #40, let's log a warning when the config file is readable by everyone.
  links: ['mentions #40']
- where: issue
  kind: regression
  text: |-
    Since #65 the dropdown opens upwards even if there is plenty of space below. I'm on 5.0.2, 5.0.1 was fine.
  links: ['mentions #65']
- where: issue
  kind: past
  text: |-
    Write a guide for plugin authors. This used to be part of #7, but we took it out to get the release done.
  links: ['mentions #7']
- where: issue
  kind: question
  text: |-
    Would it make sense to do this before #53? I'm asking because both touch the same migration, and I don't want to rebase twice.

    What I'd like to do: add an index on `events.created_at`.
  links: ['mentions #53']
- where: issue
  kind: none
  text: |-
    **Is your feature request related to a problem?**
    I always forget which filters are active.

    **Describe the solution you'd like**
    Show the active filters as chips above the list.
  links: []
- where: issue
  kind: table-others
  text: |-
    Weekly status, please keep it up to date.

    | Item | State | Note |
    |---|---|---|
    | #23 | in review | |
    | #24 | stalled | blocked by #23 |
    | #26 | done | |
  links: ['mentions #23', 'mentions #24', 'mentions #26']
- where: issue
  kind: foreign-link
  text: |-
    Our users keep asking for SSO with the city's identity provider.

    Blocked by [#12](https://tracker.example.org/idp/12) on the provider's side.
  links: []
- where: issue
  kind: see
  text: |-
    Sort order in the member list is case-sensitive: "anna" comes after "Zoe".

    See also: #49
  links: ['mentions #49']
- where: issue
  kind: denial
  text: |-
    Introduce a `--quiet` option for cron users. Independent of #74, can be done at any time.
  links: ['mentions #74']
- where: issue
  kind: condition
  text: |-
    Cache the avatar images for a day. Only if we go for the CDN in #82 this would depend on it; with the current setup a header is enough.
  links: ['mentions #82']
- where: issue
  kind: prose
  text: |-
    Came up during the review of #86. The error messages mix "folder" and "directory". Pick one.
  links: ['mentions #86']
- where: issue
  kind: none
  text: |-
    typo on the pricing page: "anual" -> "annual"
  links: []
- where: issue
  kind: idea
  text: |-
    It would be nice if the CLI could tell me that an item is a duplicate. Example: I open #44 and see a hint that somebody filed the same in #43 the day before.
  links: ['mentions #44', 'mentions #43']
- where: issue
  kind: loose
  text: |-
    Split out of #68 to keep that one small: validate the webhook URL before saving it.
  links: ['mentions #68']
  debatable: a piece split out of an item may still be part of it
- where: pull
  kind: agent
  text: |-
    ## Summary
    - Retry failed uploads up to three times with backoff
    - Show the number of the attempt in the progress dialog

    ## Test plan
    - [x] Unit tests for the backoff
    - [x] Manual test with the network throttled

    Closes #12
  links: ['this closes #12']
- where: pull
  kind: short
  text: |-
    Fixes #7.
  links: ['this closes #7']
- where: pull
  kind: template
  text: |-
    ### What does this PR do?
    Adds a confirmation before a project is deleted.

    ### Linked issue
    Resolves #31

    ### Checklist
    - [x] Tests added
    - [ ] Docs updated
    - [x] I have read the contributing guide
  links: ['this closes #31']
- where: pull
  kind: short
  text: |-
    fix #45

    the regex didn't allow underscores
  links: ['this closes #45']
- where: pull
  kind: cross-repo
  text: |-
    Send the `Retry-After` header with every 429. The ferry client has been guessing until now.

    Fixes octo/ferry#22
  links: [this closes octo/ferry#22]
- where: pull
  kind: field
  text: |-
    Type: bugfix
    Closes: #50
    Reviewers: @ines @tobiasw
  links: ['this closes #50']
- where: pull
  kind: two-closes
  text: |-
    Rewrites the range picker on top of the shared calendar. Fixes #3, fixes #4.
  links: ['this closes #3', 'this closes #4']
- where: pull
  kind: closes-list
  text: |-
    Small round of fixes for the import dialog.

    Closes #16, #17
  links: ['this closes #16', 'mentions #17']
- where: pull
  kind: url
  text: |-
    Emit one event per batch instead of one per row.

    Resolves https://github.com/octo/signals/issues/8
  links: [this closes octo/signals#8]
- where: pull
  kind: prose
  text: |-
    Looks like we never closed the file handle on error paths. This should fix #58, at least I can't trigger it any more after an hour of hammering the endpoint.
  links: ['this closes #58']
- where: pull
  kind: short
  text: |-
    Fixed #69 by trimming the input before comparing.
  links: ['this closes #69']
- where: pull
  kind: prose
  text: |-
    Removes the last usages of the old logger and deletes it. With that we can finally close #76 :tada:
  links: ['this closes #76']
- where: pull
  kind: list
  text: |-
    Changes:

    - keep the scroll position when the list reloads (closes #24)
    - new icon for archived threads
    - bump the minimum width of the sidebar
  links: ['this closes #24']
- where: pull
  kind: prose
  text: |-
    This PR fixes issue #38. The comparison was done in local time, now it's UTC everywhere.
  links: ['this closes #38']
- where: pull
  kind: prose
  text: |-
    Solves #83 by loading the fonts from our own server.
  links: ['this closes #83']
- where: pull
  kind: prose
  text: |-
    Fixes the deadlock described in #26. Two workers could take the same pair of locks in a different order; they are sorted now.
  links: ['this closes #26']
- where: pull
  kind: field
  text: |-
    Part of #40

    Moves the permission checks into one place. No behaviour change.
  links: ['this part-of #40']
- where: pull
  kind: prose
  text: |-
    Second of three PRs for #54. This one adds the endpoints, the UI comes next.
  links: ['this part-of #54']
- where: pull
  kind: stacked
  text: |-
    Stacked on #60, please review that one first.

    Adds the `archived` filter to the API.
  links: ['this depends-on #60']
- where: pull
  kind: short
  text: |-
    Merge after #13.
  links: ['this depends-on #13']
- where: pull
  kind: warning
  text: |-
    ⚠️ Please don't merge before #35 is in, CI will go red on main otherwise.

    Switches the linter to the strict preset.
  links: ['this depends-on #35']
- where: pull
  kind: agent
  text: |-
    ## What
    Adds server-side pagination to `/members`.

    ## Why
    Implements #20.

    ## How
    Cursor based, 50 entries per page. The cursor is opaque to clients.
  links: ['this implements #20']
- where: pull
  kind: prose
  text: |-
    Adds the missing foreign key. Unblocks #47.
  links: ['#47 depends-on this']
- where: pull
  kind: trailer
  text: |-
    Use the shared retry policy for outgoing mail

    The private copy had drifted and ignored the jitter setting.

    Depends-On: #71
  links: ['this depends-on #71']
- where: pull
  kind: prose
  text: |-
    Draft until #88 is merged, then I'll rebase and mark it ready.
  links: ['this depends-on #88']
- where: pull
  kind: template
  text: |-
    **Description**
    New component `<EmptyState>` with an icon, a title and an action.

    **Needed by:** #66
    **Screenshots:** in the design doc
  links: ['#66 depends-on this']
- where: pull
  kind: cross-repo
  text: |-
    Read the lease time from the server instead of hard-coding 30 s.

    LOCK#23 must be deployed before this.
  links: [this depends-on LOCK#23]
- where: pull
  kind: prose
  text: |-
    Ticks off the first two boxes of #9. The remaining ones need a designer.
  links: ['this part-of #9']
- where: pull
  kind: cross-repo
  text: |-
    Exposes `session.expiresAt` in the public types. Required for octo/ferry#37.
  links: [octo/ferry#37 depends-on this]
- where: pull
  kind: two-relations
  text: |-
    Adds the export button and the background job behind it.

    Resolves: #51
    Needs: #49
  links: ['this closes #51', 'this depends-on #49']
- where: pull
  kind: prose
  text: |-
    This can only go in once #64 is merged, the tests use the fixtures from there.
  links: ['this depends-on #64']
- where: pull
  kind: template
  text: |-
    ## Issue
    Bugfix for #78

    ## Notes for the reviewer
    Most of the diff is generated. Start with `schema.graphql`.

    ## Breaking change?
    No
  links: ['this closes #78']
- where: pull
  kind: prose
  text: |-
    Turns the spinner into a skeleton. I took the timing from #21. This resolves #22 too.
  links: ['mentions #21', 'this closes #22']
- where: pull
  kind: partial
  text: |-
    Closes part of #90: the server accepts the new format, the client still sends the old one.
  links: ['this part-of #90']
- where: pull
  kind: denied-keyword
  text: |-
    Better error message when the disk is full. Note that this does not fix #14, it only makes it easier to see.
  links: ['this closes #14']
- where: pull
  kind: agent
  text: |-
    ## Summary

    Replaces the polling loop with a subscription to the event stream.

    | | before | after |
    |---|---|---|
    | requests per minute | 60 | 1 |
    | median delay | 500 ms | 40 ms |

    ## Links
    - Resolve #57
    - Blocked until octo/signals#30 is released

    🤖 Written by a coding agent, reviewed by @lenka
  links: ['this closes #57', this depends-on octo/signals#30]
- where: pull
  kind: short
  text: |-
    Closed #79 with a one-character change. Don't ask how long it took to find.
  links: ['this closes #79']
- where: pull
  kind: follow-up
  text: |-
    Follow-up to #42, removes the feature flag.
  links: ['mentions #42']
- where: pull
  kind: revert
  text: |-
    Reverts #55

    The new cache key breaks sessions that were created before the deploy.
  links: ['mentions #55']
- where: pull
  kind: backport
  text: |-
    Backport of #63 to the 4.x branch. Clean cherry-pick.
  links: ['mentions #63']
- where: pull
  kind: none
  text: |-
    Bumps `pillow` from 10.2.0 to 10.3.0.
  links: []
- where: pull
  kind: html-comment
  text: |-
    ## Description
    Fix two typos in the install guide.

    ## Related issue
    <!-- Write the number here, for example: Closes #1 -->
    n/a
  links: []
- where: pull
  kind: refs
  text: |-
    Log the request id in the access log.

    Refs #28
  links: ['mentions #28']
- where: pull
  kind: alternative
  text: |-
    An alternative to #73 that doesn't need a new table. Happy to close whichever we like less.
  links: ['mentions #73']
- where: pull
  kind: code
  text: |-
    The commit template now gives an example, because people kept asking:

    ```
    Short title

    Why this change is needed.

    Fixes #12
    ```
  links: []
- where: pull
  kind: past
  text: |-
    I was waiting for #33 with this. It went in yesterday, so here's the rebased version.
  links: ['mentions #33']
- where: pull
  kind: quote
  text: |-
    Updates the charting library. From its release notes:

    > - Fixes #18, labels overlapped on small screens
    > - Depends on #20 of the core package

    No changes needed on our side.
  links: []
- where: pull
  kind: prose
  text: |-
    As suggested by @mirela in #85, the three `if` branches are now a lookup table.
  links: ['mentions #85']
- where: pull
  kind: question
  text: |-
    Adds a health check for the mail worker.

    Open question: do we need #29 for this, or is the plain TCP check good enough?
  links: ['mentions #29']
- where: pull
  kind: tested
  text: |-
    Compress the payload before it is queued. Tested together with octo/ferry#15, works with and without it.
  links: [mentions octo/ferry#15]
- where: pull
  kind: none
  text: |-
    Run the formatter over `scripts/`. No functional changes.
  links: []
- where: pull
  kind: prose
  text: |-
    Same approach as in #44, but for the calendar view.
  links: ['mentions #44']
- where: pull
  kind: others
  text: |-
    Updates the roadmap page: #80 is now listed as blocked by #81, and the dates are gone.
  links: ['mentions #80', 'mentions #81']
- where: pull
  kind: see
  text: |-
    Add a test for the empty-cart case. See #62 for background.
  links: ['mentions #62']
- where: pull
  kind: loose
  text: |-
    Addresses #87
  links: ['this closes #87']
  debatable: to address an issue may mean to close it or only to work on it
- where: pull
  kind: loose
  text: |-
    Towards #5. Extracts the parser into its own module.
  links: ['this part-of #5']
  debatable: a step towards an item may be a part of it or only help it
- where: comment
  kind: short
  text: |-
    Bloqué par #15.
  links: ['this depends-on #15']
- where: comment
  kind: short
  text: |-
    Doublon de #9, je ferme.
  links: ['this duplicates #9']
- where: comment
  kind: short
  text: |-
    Corrigé par #34, merci pour le signalement !
  links: ['#34 closes this']
- where: comment
  kind: prose
  text: |-
    On ne peut pas avancer ici tant que #22 n'est pas terminé. Je remets le ticket dans le backlog.
  links: ['this depends-on #22']
- where: comment
  kind: prose
  text: |-
    C'est le même problème que #41 : l'encodage du nom de fichier est perdu à l'envoi.
  links: ['this duplicates #41']
- where: comment
  kind: prose
  text: |-
    Petit rappel, #50 dépend de ce ticket. Ce serait bien de le traiter avant la fin du sprint.
  links: ['#50 depends-on this']
- where: comment
  kind: triage
  text: |-
    Bonjour @clem-r, c'est déjà signalé dans #6. N'hésitez pas à y ajouter vos logs.
  links: ['this duplicates #6']
- where: comment
  kind: cross-repo
  text: |-
    On attend la sortie de octo/ferry#25 pour reprendre le travail sur ce point.
  links: [this depends-on octo/ferry#25]
- where: comment
  kind: short
  text: |-
    Réglé dans #72, ce sera dans la 1.8.
  links: ['#72 closes this']
- where: comment
  kind: prose
  text: |-
    J'ai rattaché ce ticket à #3, comme convenu en réunion.
  links: ['this part-of #3']
- where: comment
  kind: prose
  text: |-
    La PR #67 corrige ce bug. Si quelqu'un peut la relire aujourd'hui, on la livre demain.
  links: ['#67 closes this']
- where: comment
  kind: prose
  text: |-
    J'ai découpé le sujet en deux : #18 pour l'API et #19 pour l'interface.
  links: ['#18 part-of this', '#19 part-of this']
- where: comment
  kind: prose
  text: |-
    Il faut d'abord finir #77, sinon on va refaire deux fois la même migration.
  links: ['this depends-on #77']
- where: comment
  kind: question
  text: |-
    Est-ce que ça dépend de #30 ou on peut commencer tout de suite ?
  links: ['mentions #30']
- where: comment
  kind: past
  text: |-
    Ce ticket était bloqué par #12, ce n'est plus le cas. Je m'y mets lundi.
  links: ['mentions #12']
- where: comment
  kind: see
  text: |-
    Voir aussi #45 et #46.
  links: ['mentions #45', 'mentions #46']
- where: comment
  kind: denial
  text: |-
    Ce n'est pas un doublon de #28, le message d'erreur est différent.
  links: ['mentions #28']
- where: comment
  kind: none
  text: |-
    Même souci chez moi avec Firefox 127 sous Debian. En navigation privée ça marche.
  links: []
- where: comment
  kind: others
  text: |-
    Pour info, #60 est en attente de #61. Rien à voir avec le bug décrit ici, lui on peut le corriger tout de suite.
  links: ['mentions #60', 'mentions #61']
- where: comment
  kind: quote
  text: |-
    > Ça fait partie de #2, non ?

    Non, c'est un sujet à part.
  links: []
- where: issue
  kind: field
  text: |-
    Ajouter un bouton « Tout sélectionner » dans la liste des documents.

    Dépend de #16
  links: ['this depends-on #16']
- where: issue
  kind: field
  text: |-
    **Ticket parent :** #10
    **Priorité :** moyenne

    Traduire les e-mails de bienvenue en espagnol.
  links: ['this part-of #10']
- where: issue
  kind: epic
  text: |-
    # Refonte de la page d'accueil

    Sous-tâches :
    - [ ] #31 maquettes
    - [ ] #32 intégration
    - [ ] #33 mesures de performance
  links: ['#31 part-of this', '#32 part-of this', '#33 part-of this']
- where: issue
  kind: prose
  text: |-
    Fait partie de #5.

    Le menu doit rester ouvert quand on passe d'un onglet à l'autre.
  links: ['this part-of #5']
- where: issue
  kind: template
  text: |-
    ### Description
    L'import échoue si le fichier contient une ligne vide.

    ### Étapes
    1. Ouvrir « Importer »
    2. Choisir un CSV avec une ligne vide

    ### Liens
    Bloque #48
  links: ['#48 depends-on this']
- where: issue
  kind: cross-repo
  text: |-
    Afficher l'état du verrou dans la barre latérale. Cela nécessite LOCK#13, qui n'est pas encore livré.
  links: [this depends-on LOCK#13]
- where: issue
  kind: field
  text: |-
    Sous-tâche de #27

    Écrire les tests de non-régression pour le calcul des frais de port.
  links: ['this part-of #27']
- where: issue
  kind: section
  text: |-
    ## Contexte
    Les clients veulent payer en plusieurs fois.

    ## Prérequis
    - #53
    - octo/signals#17

    ## Critères d'acceptation
    - Le choix apparaît à partir de 100 €
    - L'échéancier est envoyé par e-mail
  links: ['this depends-on #53', this depends-on octo/signals#17]
- where: issue
  kind: epic
  text: |-
    Ce ticket regroupe #62, #63 et #64, qui concernent tous la lenteur de la recherche.
  links: ['#62 part-of this', '#63 part-of this', '#64 part-of this']
- where: issue
  kind: prose
  text: |-
    Mettre à jour le certificat du serveur de préproduction. C'est indispensable pour #70, les tests de bout en bout ne passent plus.
  links: ['#70 depends-on this']
- where: issue
  kind: prose
  text: |-
    Supprimer l'ancien module de statistiques. À faire après #38.
  links: ['this depends-on #38']
- where: issue
  kind: field
  text: |-
    Épique : #1
    Estimation : 2 jours

    En tant que gestionnaire, je veux exporter la liste des absences au format PDF.
  links: ['this part-of #1']
- where: issue
  kind: epic
  text: |-
    Passage à la nouvelle charte graphique. Le chantier comprend :

    * #81 (couleurs)
    * #82 (typographie)
  links: ['#81 part-of this', '#82 part-of this']
- where: issue
  kind: related
  text: |-
    Le compteur de notifications reste à 1 après lecture. Peut-être lié à #57.
  links: ['mentions #57']
- where: issue
  kind: follow-up
  text: |-
    Suite à la discussion dans #44, il faudrait documenter les variables d'environnement.
  links: ['mentions #44']
- where: issue
  kind: code
  text: |-
    Le robot n'arrive pas à lire les descriptions en français :

    ```
    entrée : "Dépend de #4"
    sortie : aucune relation
    ```

    Attendu : une relation.
  links: []
- where: issue
  kind: none
  text: |-
    Il manque une majuscule dans le titre de la page « mentions légales ».
  links: []
- where: issue
  kind: condition
  text: |-
    Ajouter un cache devant l'API météo. Si on retient la proposition de #20, il faudra attendre sa mise en production, sinon c'est faisable dès maintenant.
  links: ['mentions #20']
- where: issue
  kind: regression
  text: |-
    Depuis #75, l'ordre des colonnes n'est plus enregistré.
  links: ['mentions #75']
- where: issue
  kind: prose
  text: |-
    Remplacer les images de la documentation. Un des lots de #36, le plus simple je pense.
  links: ['this part-of #36']
- where: pull
  kind: short
  text: |-
    Corrige #21
  links: ['this closes #21']
- where: pull
  kind: template
  text: |-
    ## Description
    Ajout d'un filtre par date dans l'historique.

    ## Ticket
    Ferme #39

    ## Tests
    - [x] unitaires
    - [ ] manuels
  links: ['this closes #39']
- where: pull
  kind: field
  text: |-
    Remplace le composant de pagination par celui du design system.

    Issue résolue : #54
  links: ['this closes #54']
- where: pull
  kind: prose
  text: |-
    Cette PR résout #68 : le fuseau horaire du serveur n'est plus pris en compte.
  links: ['this closes #68']
- where: pull
  kind: field
  text: |-
    Implémente #26

    - nouvelle table `abonnements`
    - route `POST /abonnements`
    - e-mail de confirmation
  links: ['this implements #26']
- where: pull
  kind: short
  text: |-
    À merger après #40.
  links: ['this depends-on #40']
- where: pull
  kind: prose
  text: |-
    Première partie de #11 : la lecture seulement. L'écriture viendra dans une autre PR.
  links: ['this part-of #11']
- where: pull
  kind: prose
  text: |-
    En attente de #85, ne pas fusionner pour l'instant.

    Le code est prêt pour la relecture.
  links: ['this depends-on #85']
- where: pull
  kind: prose
  text: |-
    Ajoute la colonne `archived_at`. Ça débloque #59.
  links: ['#59 depends-on this']
- where: pull
  kind: agent
  text: |-
    ## Résumé
    - Le calcul de la TVA passe par un service dédié
    - Les arrondis sont faits ligne par ligne

    ## Vérifications
    - 212 tests passés
    - Comparaison avec les factures de mai : aucun écart

    Fixed: #73
  links: ['this closes #73']
- where: pull
  kind: prose
  text: |-
    Cette branche repose sur #47, merci de commencer la relecture par là.
  links: ['this depends-on #47']
- where: pull
  kind: cross-repo
  text: |-
    Expose le numéro de quai dans l'API publique. octo/ferry#33 a besoin de cette PR.
  links: [octo/ferry#33 depends-on this]
- where: pull
  kind: prose
  text: |-
    Règle le problème d'affichage décrit dans #80 (le tableau débordait sur mobile).
  links: ['this closes #80']
- where: pull
  kind: follow-up
  text: |-
    Suite de #17 : suppression du code mort.
  links: ['mentions #17']
- where: pull
  kind: none
  text: |-
    Mise à jour des dépendances de développement.
  links: []
- where: pull
  kind: see
  text: |-
    Ajoute un test pour le cas du panier vide, cf. #65.
  links: ['mentions #65']
- where: pull
  kind: html-comment
  text: |-
    <!-- Indiquez le ticket, par exemple : Ferme #1 -->

    Petites corrections d'orthographe dans le guide d'installation.
  links: []
- where: pull
  kind: revert
  text: |-
    Annule #88, qui casse la connexion avec les anciens comptes.
  links: ['mentions #88']
- where: pull
  kind: past
  text: |-
    J'attendais #51 pour ouvrir cette PR, c'est fusionné depuis hier.
  links: ['mentions #51']
- where: pull
  kind: tested
  text: |-
    Réduit la taille des images à l'envoi. Testé avec la branche de #24, aucun conflit.
  links: ['mentions #24']
- where: comment
  kind: non-native
  text: |-
    Hello, this one depend of #13, so I can not finish now.
  links: ['this depends-on #13']
- where: comment
  kind: non-native
  text: |-
    It is the same problem than #25, I close.
  links: ['this duplicates #25']
- where: comment
  kind: mixed
  text: |-
    On est blocked par #36, je relance l'équipe infra demain.
  links: ['this depends-on #36']
- where: comment
  kind: non-native
  text: |-
    I have make a PR for correct this bug: #42. Please can you review?
  links: ['#42 closes this']
- where: comment
  kind: non-native
  text: |-
    We must wait the merge of #57 before to continue here.
  links: ['this depends-on #57']
- where: comment
  kind: mixed
  text: |-
    Fixé dans #63, deploy prévu ce soir 👍
  links: ['#63 closes this']
- where: comment
  kind: non-native
  text: |-
    Sorry for late answer. This issue is doublon with #70, the solution is explained there.
  links: ['this duplicates #70']
- where: comment
  kind: question
  text: |-
    Hi, somebody know if #8 is solving also this? I don't understand good the code.
  links: ['mentions #8']
- where: comment
  kind: mixed
  text: |-
    Je ne repro pas sur main. Tu as bien le commit de #29 dans ta branche ?
  links: ['mentions #29']
- where: comment
  kind: none
  text: |-
    I have the same error since the last actualisation. Someone has an idea?
  links: []
- where: issue
  kind: non-native
  text: |-
    The button "Save" is not anymore visible when the window is small.

    This issue makes part of #14.
  links: ['this part-of #14']
- where: issue
  kind: mixed
  text: |-
    ## Contexte
    Le build prend 25 minutes, c'est trop long.

    ## Todo
    - [ ] #37
    - [ ] #38

    **Blockers:** #35
  links: ['#37 part-of this', '#38 part-of this', 'this depends-on #35']
- where: issue
  kind: non-native
  text: |-
    Please add the support of IPv6. For do this we need before octo/signals#12.
  links: [this depends-on octo/signals#12]
- where: issue
  kind: mixed
  text: |-
    Epic parente : #6
    Owner : @clem-r

    Migrer les jobs cron vers le nouveau scheduler.
  links: ['this part-of #6']
- where: issue
  kind: non-native
  text: |-
    The documentation for the installation is not up to date. It is urgent because #49 can not begin without this.
  links: ['#49 depends-on this']
- where: issue
  kind: non-native
  text: |-
    This is the main ticket for the new statistics. Inside there are #51, #52 and #53.
  links: ['#51 part-of this', '#52 part-of this', '#53 part-of this']
- where: issue
  kind: mixed
  text: |-
    Ajouter le dark mode sur la page settings.

    On hold, on attend le merge de #66 (design validé).
  links: ['this depends-on #66']
- where: issue
  kind: non-native
  text: |-
    Since the version 2.3 I receive two times every mail. I have read #19 but it is not my case.
  links: ['mentions #19']
- where: issue
  kind: mixed
  text: |-
    Petit follow-up de #74 : renommer les feature flags.
  links: ['mentions #74']
- where: issue
  kind: none
  text: |-
    It would be great to can choose the colour of the calendar. Thank you for your work!
  links: []
- where: pull
  kind: non-native
  text: |-
    This PR close the issue #18. I added also one test.
  links: ['this closes #18']
- where: pull
  kind: mixed
  text: |-
    Fix: #32

    Le cache n'était pas vidé après un logout.
  links: ['this closes #32']
- where: pull
  kind: non-native
  text: |-
    Please not merge now, first must be merged #44.
  links: ['this depends-on #44']
- where: pull
  kind: mixed
  text: |-
    Refacto du module auth, step 1/3 de #55. Pas de breaking change.
  links: ['this part-of #55']
- where: pull
  kind: non-native
  text: |-
    I changed the function of sort, now is working with accents. With this the issue #61 is resolved.
  links: ['this closes #61']
- where: pull
  kind: mixed
  text: |-
    PR bloquée tant que #76 n'est pas merged. Review possible quand même, thanks !
  links: ['this depends-on #76']
- where: pull
  kind: non-native
  text: |-
    Correction of the bug #84: the total was calculated without the discount.
  links: ['this closes #84']
- where: pull
  kind: non-native
  text: |-
    I take the idea of #23 and I apply it to the mobile version.
  links: ['mentions #23']
- where: pull
  kind: mixed
  text: |-
    Bump de la lib de charts, cf. #40 pour la discussion.
  links: ['mentions #40']
- where: pull
  kind: none
  text: |-
    Little corrections in the README, my english is not perfect so please check.
  links: []
