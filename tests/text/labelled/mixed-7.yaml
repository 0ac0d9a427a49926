- where: comment
  kind: prose
  text: |-
    I looked into this for an hour or so. We can't do anything sensible until #14 lands, the session object simply isn't there yet.
  links: ['this depends-on #14']
- where: comment
  kind: label
  text: |-
    Blocked by #21.
  links: ['this depends-on #21']
- where: comment
  kind: prose
  text: |-
    This is blocked on octo/ferry#8, the API team has to expose the field first.
  links: [this depends-on octo/ferry#8]
- where: comment
  kind: label
  text: |-
    Duplicate of #5
  links: ['this duplicates #5']
- where: comment
  kind: prose
  text: |-
    Thanks for the report! This is a duplicate of #17, so I'm closing it here. Please subscribe to that one for updates.
  links: ['this duplicates #17']
- where: comment
  kind: prose
  text: |-
    Fixed in #63, will be in the next release.
  links: ['#63 closes this']
- where: comment
  kind: label
  text: |-
    Fixed by #44.
  links: ['#44 closes this']
- where: comment
  kind: prose
  text: |-
    Closing, this was already reported in #9.
  links: ['this duplicates #9']
- where: comment
  kind: prose
  text: |-
    #31 fixes this. Could you try the nightly build and tell me whether it works for you?
  links: ['#31 closes this']
- where: comment
  kind: prose
  text: |-
    Same issue as #26, let's keep the discussion there.
  links: ['this duplicates #26']
- where: comment
  kind: prose
  text: |-
    I have opened #52, which closes this issue once it is merged.
  links: ['#52 closes this']
- where: comment
  kind: status
  text: |-
    **Status update**

    Branch `feat/cache-keys` is pushed, tests are green locally.

    - Blocked by: #18
    - Next step: rebase once that one is in
  links: ['this depends-on #18']
- where: comment
  kind: no-link
  text: |-
    Can't reproduce on 2.4.1. Which browser are you on, and do you have any extensions installed?
  links: []
- where: comment
  kind: no-link
  text: |-
    +1, happens to me as well on Ubuntu 22.04
  links: []
- where: comment
  kind: question
  text: |-
    Is this the same bug as #12?
  links: ['mentions #12']
- where: comment
  kind: denial
  text: |-
    Not a duplicate of #12, that one is about uploads and this one is about downloads.
  links: ['mentions #12']
- where: comment
  kind: past
  text: |-
    This was blocked by #7 but that got merged last night, so it's free to take.
  links: ['mentions #7']
- where: comment
  kind: list
  text: |-
    We split this up. Sub-issues:

    - #33 database migration
    - #34 API
    - #35 frontend
  links: ['#33 part-of this', '#34 part-of this', '#35 part-of this']
- where: comment
  kind: prose
  text: |-
    Adding this to #2, which is the epic for the new billing pages.
  links: ['this part-of #2']
- where: comment
  kind: prose
  text: |-
    This blocks #40 and #41, so I'd like to see it done before the end of the week.
  links: ['#40 depends-on this', '#41 depends-on this']
- where: comment
  kind: prose
  text: |-
    #28 needs this before it can go anywhere. Any chance you could have a look, @tobias?
  links: ['#28 depends-on this']
- where: comment
  kind: prose
  text: |-
    @marta can you take this one? LOCK#12 is waiting for it.
  links: [LOCK#12 depends-on this]
- where: comment
  kind: see-also
  text: |-
    Probably in the same corner of the code as #13, but the stack trace is different.
  links: ['mentions #13']
- where: comment
  kind: quote
  text: |-
    > Does this depend on #30?

    No, it works without. I tried it on a clean checkout.
  links: []
- where: comment
  kind: prose
  text: |-
    Closed #47 as a duplicate of this one.
  links: ['#47 duplicates this']
- where: comment
  kind: prose
  text: |-
    #19 and #22 are duplicates of this issue. I closed both and linked here.
  links: ['#19 duplicates this', '#22 duplicates this']
- where: comment
  kind: prose
  text: |-
    Marked #50 as a dupe of this, since there's more information here.
  links: ['#50 duplicates this']
- where: comment
  kind: prose
  text: |-
    The fix for this is in #58, sorry for the long wait everybody.
  links: ['#58 closes this']
- where: comment
  kind: prose
  text: |-
    Resolved by octo/signals#14, no change needed on our side.
  links: [octo/signals#14 closes this]
- where: comment
  kind: label
  text: |-
    Implemented in #36.
  links: ['#36 implements this']
- where: comment
  kind: prose
  text: |-
    #70 implements this. Keyboard shortcuts will come later, I'll open a separate ticket for these.
  links: ['#70 implements this']
- where: comment
  kind: prose
  text: |-
    Quick note on the approach: this uses the job queue from #24, so we don't need a new dependency.
  links: ['maybe this uses #24']
- where: comment
  kind: prose
  text: |-
    FYI octo/ferry#25 uses this, so please don't rename the endpoint.
  links: [octo/ferry#25 uses this]
- where: comment
  kind: prose
  text: |-
    This feeds the weekly report in #61. Keep the column names stable, please.
  links: ['maybe this feeds #61']
- where: comment
  kind: prose
  text: |-
    Work on this is coordinated in #3, please post your availability over there.
  links: ['#3 coordinates this']
- where: comment
  kind: condition
  text: |-
    If #15 gets merged we could drop this one entirely.
  links: ['mentions #15']
- where: comment
  kind: prose
  text: |-
    Waiting for #66 before I touch this, otherwise we'd write the parser twice.
  links: ['this depends-on #66']
- where: comment
  kind: triage
  text: |-
    Triage notes

    Priority: P2
    Area: auth
    Parent: #1
  links: ['this part-of #1']
- where: comment
  kind: see-also
  text: |-
    Bisected this to #38. Reverting the commit locally makes the problem go away.
  links: ['mentions #38']
- where: comment
  kind: no-link
  text: |-
    Any news on this?
  links: []
- where: comment
  kind: code
  text: |-
    Here is what the bot prints when I run it by hand:

    ```
    $ ./triage --dry-run
    would label: needs-info
    would link: blocked by #3
    ```

    Not sure why it wants the label at all.
  links: []
- where: comment
  kind: struck
  text: |-
    ~~Blocked by #11~~ Not any more, I can go on with this tomorrow.
  links: []
- where: comment
  kind: label
  text: |-
    Needs octo/signals#4 first.
  links: [this depends-on octo/signals#4]
- where: comment
  kind: prose
  text: |-
    Product says this can't ship before #74 does, so I'm moving it to the next milestone.
  links: ['this depends-on #74']
- where: comment
  kind: prose
  text: |-
    On hold until #29 is done.
  links: ['this depends-on #29']
- where: comment
  kind: table
  text: |-
    Links after today's triage:

    | Item | Relation |
    |------|----------|
    | #54  | blocks this issue |
    | #55  | is blocked by this issue |
  links: ['this depends-on #54', '#55 depends-on this']
- where: comment
  kind: prose
  text: |-
    Moved this under #6 as a sub-task.
  links: ['this part-of #6']
- where: comment
  kind: prose
  text: |-
    This was too big for one sprint, so it is now made up of #81, #82 and #83. I'll leave it open until all three are done.
  links: ['#81 part-of this', '#82 part-of this', '#83 part-of this']
- where: comment
  kind: see-also
  text: |-
    We have the same problem at work, with about 300 users. The workaround from #20 does help, but only until the next restart.
  links: ['mentions #20']
- where: comment
  kind: see-also
  text: |-
    I started on it in #57 but ran out of time. Feel free to take over from there, the tests should still be useful.
  links: ['mentions #57']
- where: comment
  kind: question
  text: |-
    Could someone check whether #42 also fixes this? I don't have a Mac.
  links: ['mentions #42']
- where: comment
  kind: prose
  text: |-
    Looks like a dupe of #32, closing.
  links: ['this duplicates #32']
- where: comment
  kind: address
  text: |-
    Dup of https://github.com/octo/ferry/issues/77
  links: [this duplicates octo/ferry#77]
- where: comment
  kind: prose
  text: |-
    #10 coordinates this and the docs work for 5.0, so let's keep the dates in there.
  links: ['#10 coordinates this']
- where: comment
  kind: prose
  text: |-
    Note for the reviewer: this integrates with LOCK#9, so Jonas should look at the locking part.
  links: [this integrates LOCK#9]
- where: comment
  kind: short
  text: |-
    Done in #69.
  links: ['#69 closes this']
  debatable: '"done in" may be read as closes or as implements'
- where: comment
  kind: others
  text: |-
    #23 is blocked by #24, if anybody wonders why nothing happens there.
  links: ['mentions #23', 'mentions #24']
- where: comment
  kind: past
  text: |-
    Reopening. #48 only helped for Postgres, MySQL still truncates the value.
  links: ['mentions #48']
- where: comment
  kind: bot
  text: |-
    There has been no activity here for 60 days, so this was marked as stale. It will be closed in two weeks unless somebody comments.
  links: []
- where: comment
  kind: list
  text: |-
    As discussed in the call:

    1. this goes into 4.1
    2. #39 goes into 4.2
    3. nobody touches the installer until March
  links: ['mentions #39']
- where: comment
  kind: no-link
  text: |-
    Thanks @lena, that did the trick! For the record: I had to delete `~/.cache/harbor` as well.
  links: []
- where: comment
  kind: agent
  text: |-
    I investigated the failure. Findings:

    - The timeout comes from `pool.acquire()`, not from the query itself.
    - The pool is exhausted because connections leak in the import job.
    - The leak is covered by #71, and this issue cannot be finished before #71 is.

    I did not change any code.
  links: ['this depends-on #71']
- where: comment
  kind: agent
  text: |-
    Picked this up. Plan:

    1. Add a `--since` flag to the exporter
    2. Write the docs
    3. Open a pull request

    No blockers.
  links: []
- where: comment
  kind: prose
  text: |-
    Superseded by the discussion in #88, I think. Leaving it open until we've decided.
  links: ['mentions #88']
- where: comment
  kind: prose
  text: |-
    #68 integrates this into the desktop app, so the extra window will go away.
  links: ['#68 integrates this']
- where: comment
  kind: see-also
  text: |-
    For context, see https://github.com/octo/signals/issues/27#issuecomment-88123 where the maintainers explain the rate limit.
  links: [mentions octo/signals#27]
- where: comment
  kind: prose
  text: |-
    PR #85 resolves this. I'd appreciate a review from someone who knows the scheduler.
  links: ['#85 closes this']
- where: issue
  kind: template
  text: |-
    ### Describe the bug

    The date picker shows the wrong month when the browser is set to a timezone west of UTC.

    ### Steps to reproduce

    1. Set the timezone to America/Lima
    2. Open any invoice
    3. Click on the due date

    ### Expected behaviour

    The month of the due date.

    ### Related issues

    #12
  links: ['mentions #12']
- where: issue
  kind: epic
  text: |-
    Everything we need for the new onboarding.

    ## Sub-issues

    - [ ] #11
    - [x] #12
    - [ ] #13
  links: ['#11 part-of this', '#12 part-of this', '#13 part-of this']
- where: issue
  kind: label
  text: |-
    Part of #4.

    The settings page should remember which tab was open last.
  links: ['this part-of #4']
- where: issue
  kind: field
  text: |-
    Parent: #4
    Blocker: #16

    Let users pick an accent colour in their profile.
  links: ['this part-of #4', 'this depends-on #16']
- where: issue
  kind: field
  text: |-
    **Depends on:** #21, #22
    **Blocks:** #30

    Move the image resizing into a worker so that uploads return right away.
  links: ['this depends-on #21', 'this depends-on #22', '#30 depends-on this']
- where: issue
  kind: heading
  text: |-
    ## What

    Replace the hand-written SQL in the reports module with the query builder.

    ## Blocked by

    - #51
    - LOCK#2
  links: ['this depends-on #51', this depends-on LOCK#2]
- where: issue
  kind: heading
  text: |-
    Publish the wheel for Python 3.13.

    ### Blocks

    - #60
    - octo/ferry#31
  links: ['#60 depends-on this', octo/ferry#31 depends-on this]
- where: issue
  kind: agent
  text: |-
    ## Goal

    Expose the build number in `/healthz`.

    ## Acceptance criteria

    - [ ] `GET /healthz` returns `build`
    - [ ] The value comes from the CI environment
    - [ ] Documented in `docs/ops.md`

    ## Dependencies

    - #8 (config loader)
    - octo/signals#3 (event schema)
  links: ['this depends-on #8', this depends-on octo/signals#3]
- where: issue
  kind: table
  text: |-
    Drop support for the v1 token format.

    | Relation   | Issue |
    |------------|-------|
    | Parent     | #5    |
    | Blocked by | #6    |
    | Blocks     | #7    |
  links: ['this part-of #5', 'this depends-on #6', '#7 depends-on this']
- where: issue
  kind: no-link
  text: |-
    When I run `harbor sync` on a folder with more than 10k files it just hangs. No output, no CPU. Version 1.8.0, Fedora 40.
  links: []
- where: issue
  kind: no-link
  text: |-
    **Is your feature request related to a problem?**
    I keep losing my filters when I go back to the list.

    **Describe the solution you'd like**
    Put the filters in the URL.

    **Additional context**
    None
  links: []
- where: issue
  kind: prose
  text: |-
    We need a way to rotate the signing keys without a restart. This has to wait for #43, because right now the keys are read only once at startup.
  links: ['this depends-on #43']
- where: issue
  kind: prose
  text: |-
    The CSV importer should accept semicolons. This is a sub-task of #25.
  links: ['this part-of #25']
- where: issue
  kind: epic
  text: |-
    Tracking everything for the 2.0 release. This epic consists of #61, #62, #63 and #64.
  links: ['#61 part-of this', '#62 part-of this', '#63 part-of this', '#64 part-of this']
- where: issue
  kind: epic
  text: |-
    # Accessibility pass

    Tasks:

    - [ ] #71 colour contrast
    - [ ] #72 focus order in dialogs
    - [ ] #73 labels for icon buttons
    - [ ] write a short guide for contributors
  links: ['#71 part-of this', '#72 part-of this', '#73 part-of this']
- where: issue
  kind: prose
  text: |-
    Follow-up to #34. While reviewing it we noticed that the error messages are not translated.
  links: ['mentions #34']
- where: issue
  kind: see-also
  text: |-
    Since #56 was merged the sidebar flickers on every page load. Only in Safari.
  links: ['mentions #56']
- where: issue
  kind: field
  text: |-
    Epic: #9
    Estimate: 3
    Owner: @priya

    Add a "copy link" entry to the context menu.
  links: ['this part-of #9']
- where: issue
  kind: prose
  text: |-
    Rate limiting for the public API.

    This one is a prerequisite for #77, we can't open the API to partners without it.
  links: ['#77 depends-on this']
- where: issue
  kind: heading
  text: |-
    Write the design doc for the plugin system.

    **Needed by**
    - #45
    - #46
  links: ['#45 depends-on this', '#46 depends-on this']
- where: issue
  kind: prose
  text: |-
    Add a `Money` type to the shared models. #19 and #20 can't start without this.
  links: ['#19 depends-on this', '#20 depends-on this']
- where: issue
  kind: field
  text: |-
    Status: open
    Closed by: #80

    The footer shows last year's date.
  links: ['#80 closes this']
- where: issue
  kind: field
  text: |-
    Empty state of the inbox is not centred on small screens.

    Fix: #35
  links: ['#35 closes this']
  debatable: as a label, Fix is one of ecos's own words for the other direction
- where: issue
  kind: prose
  text: |-
    Login with a plus sign in the mail address fails with a 400. I have a patch ready, #36 fixes this.
  links: ['#36 closes this']
- where: issue
  kind: heading
  text: |-
    The map jumps back to the default position after every search.

    #### Known duplicates

    - #37
    - #38
    - #52
  links: ['#37 duplicates this', '#38 duplicates this', '#52 duplicates this']
- where: issue
  kind: field
  text: |-
    Duplicated by: #66, #67

    App crashes on start when there is no network.

    Logs below:

    ```
    E/harbor: java.net.UnknownHostException: api.harbor.example
    ```
  links: ['#66 duplicates this', '#67 duplicates this']
- where: issue
  kind: label
  text: |-
    Duplicate of #68, please close. I searched before but didn't find it, sorry!
  links: ['this duplicates #68']
- where: issue
  kind: prose
  text: |-
    EDIT: this is the same bug as #39, I found it right after posting. Leaving the text for the stack trace.

    The worker dies with a segfault when the queue is empty.
  links: ['this duplicates #39']
- where: issue
  kind: field
  text: |-
    **Implementation:** #74

    Dark mode for the email templates.
  links: ['#74 implements this']
- where: issue
  kind: prose
  text: |-
    This issue implements the proposal in #15 for the desktop client. The web client is somebody else's job.
  links: ['maybe this implements #15']
- where: issue
  kind: field
  text: |-
    Uses: LOCK#11

    Serialise writes to the settings file so that two windows don't overwrite each other.
  links: [this uses LOCK#11]
- where: issue
  kind: prose
  text: |-
    Show a progress bar during the export. It uses the event stream from octo/signals#18, so there is nothing to add in the backend.
  links: [maybe this uses octo/signals#18]
- where: issue
  kind: heading
  text: |-
    Small date formatting helper, shared by the web and the mobile app.

    ## Used by

    - #27
    - #28
  links: ['#27 uses this', '#28 uses this']
- where: issue
  kind: prose
  text: |-
    Calendar view for the team page. Integrates #41 (holidays) and #42 (sick leave) into one view.
  links: ['this integrates #41', 'this integrates #42']
- where: issue
  kind: field
  text: |-
    Integrates with: octo/ferry#12

    Let customers track a shipment from the order page.
  links: [this integrates octo/ferry#12]
- where: issue
  kind: prose
  text: |-
    Nightly job that collects the download numbers. It provides the data for #84 (dashboard) and #85 (monthly newsletter).
  links: ['this feeds #84', 'this feeds #85']
- where: issue
  kind: field
  text: |-
    Feeds: #23
    Fed by: #22

    Normalise the sensor values to SI units before they are stored.
  links: ['this feeds #23', '#22 feeds this']
- where: issue
  kind: prose
  text: |-
    Recommendations on the home page, six products at most. This is fed by #49 (ranking job), no query of its own.
  links: ['#49 feeds this']
- where: issue
  kind: prose
  text: |-
    Coordination issue for #53, #54 and octo/ferry#55. No code in here, only dates and who does what.
  links: ['this coordinates #53', 'this coordinates #54', this coordinates octo/ferry#55]
- where: issue
  kind: heading
  text: |-
    Moving all services to the new cluster, region by region.

    ## Coordinates

    1. #57 (eu-west)
    2. #58 (us-east)
    3. #59 (ap-south)
  links: ['this coordinates #57', 'this coordinates #58', 'this coordinates #59']
- where: issue
  kind: field
  text: |-
    Coordinated by: #2

    Translate the help centre into Spanish.
  links: ['#2 coordinates this']
- where: issue
  kind: question
  text: |-
    Should we still support Node 16? I'd say no, but #47 asks for it.
  links: ['mentions #47']
- where: issue
  kind: denial
  text: |-
    Add a `--quiet` flag. This doesn't depend on #48, I can do it right away if nobody objects.
  links: ['mentions #48']
- where: issue
  kind: html-comment
  text: |-
    <!-- Please search for existing issues first. If it is a duplicate of #1, do not open a new one. -->

    The install script fails on Alpine because there is no bash.
  links: []
- where: issue
  kind: html-comment
  text: |-
    <!-- Link the parent issue here, e.g. "Part of #10" -->
    Part of #14

    <!-- Describe the task in one or two sentences -->
    Remove the old feature flags for the checkout page.
  links: ['this part-of #14']
- where: issue
  kind: field
  text: |-
    Depends on: none
    Blocks: #32

    Create the `audit_log` table.
  links: ['#32 depends-on this']
- where: issue
  kind: template
  text: |-
    **What happened?**
    The preview is blank when the document has footnotes.

    **Version**
    0.14.2

    **Is it blocked by something?**
    Yes, by #33.

    **Anything else?**
    No
  links: ['this depends-on #33']
- where: issue
  kind: prose
  text: |-
    Upgrade to the new major version of the router.

    We're stuck on this until octo/signals#16 is released, because their typings don't compile with it.
  links: [this depends-on octo/signals#16]
- where: issue
  kind: heading
  text: |-
    ## Prerequisites

    - [ ] #75
    - [ ] #76

    ## Description

    Switch the login page over to passkeys.
  links: ['this depends-on #75', 'this depends-on #76']
- where: issue
  kind: prose
  text: |-
    Documentation for the new query language. Requires #78 to be finished, since the syntax may still change.
  links: ['this depends-on #78']
- where: issue
  kind: epic
  text: |-
    ## Payments v2

    This is the umbrella issue, the work happens in the child issues.

    **Child issues:** #79, #80, #81
  links: ['#79 part-of this', '#80 part-of this', '#81 part-of this']
- where: issue
  kind: prose
  text: |-
    Second slice of #82: let the user delete an address. Adding one already works.
  links: ['this part-of #82']
- where: issue
  kind: no-link
  text: |-
    Typo on the pricing page: "recieve" should be "receive".
  links: []
- where: issue
  kind: see-also
  text: |-
    I'd like to have something like #29, but for groups instead of single users.
  links: ['mentions #29']
- where: issue
  kind: code
  text: |-
    The changelog generator produces wrong output when a commit has two trailers:

    ```
    feat: add search

    Closes #40
    Refs #41
    ```

    Only the first trailer ends up in the changelog.
  links: []
- where: issue
  kind: others
  text: |-
    CI takes 40 minutes since last week.

    Part of the reason is that #83 added the browser tests. #84 depends on #83, so just reverting isn't an option.
  links: ['mentions #83', 'mentions #84']
- where: issue
  kind: refs
  text: |-
    Refs #17, #18

    Make the avatar clickable in comments too.
  links: ['mentions #17', 'mentions #18']
- where: issue
  kind: off-site
  text: |-
    The old tracker had a long discussion about this, see [#44](https://bugs.harbor.example/show/44). In short: nobody could agree on the default, so it stayed at 30 seconds.

    I'd like to make it configurable.
  links: []
- where: issue
  kind: no-link
  text: |-
    Hi, first of all thank you for this great project! I was wondering if there is a way to change the port the preview server listens on. I couldn't find anything in the docs.
  links: []
- where: issue
  kind: agent
  text: |-
    ## Context

    `parse_header()` accepts a negative length and then allocates a huge buffer.

    ## Task

    Reject negative lengths with `HeaderError` and add a test.

    ## Links

    - Part of #86
    - Blocked by #87
    - Related: #88
  links: ['this part-of #86', 'this depends-on #87', 'mentions #88']
- where: issue
  kind: agent
  text: |-
    **Type:** task
    **Parent:** octo/ferry#40
    **Blocked by:** octo/ferry#41, #89
    **Blocks:** –

    Write the consumer for `order.shipped` events.
  links: [this part-of octo/ferry#40, this depends-on octo/ferry#41, 'this depends-on #89']
- where: issue
  kind: condition
  text: |-
    Ship a static binary for ARM.

    We might need #65 for that, I haven't checked yet.
  links: ['mentions #65']
- where: issue
  kind: past
  text: |-
    The tests for the mailer were disabled because of #24. That one was closed months ago, so let's turn them on again.
  links: ['mentions #24']
- where: issue
  kind: no-link
  text: |-
    Update the dependencies before the release. Last time we forgot and shipped a version of the image library with a known hole.
  links: []
- where: issue
  kind: table
  text: |-
    Rollout plan for single sign-on.

    | Sub-task | Who | State |
    |---|---|---|
    | #31 | Ana | done |
    | #32 | Ana | in progress |
    | #33 | Piet | todo |
  links: ['#31 part-of this', '#32 part-of this', '#33 part-of this']
- where: issue
  kind: no-link
  text: |-
    ### Problem

    There's no way to see who changed a setting.

    ### Proposal

    Add a small history list under each section, last ten changes only.

    ### Alternatives

    Look into the database, which is what we do today.
  links: []
- where: issue
  kind: see-also
  text: |-
    Split out of #70 so that we don't lose it: the retry button should be disabled while a retry is running.
  links: ['mentions #70']
- where: pull
  kind: label
  text: |-
    Fixes #12
  links: ['this closes #12']
- where: pull
  kind: prose
  text: |-
    Closes #7.

    The tooltip was rendered outside of the viewport when the button sits at the right edge.
  links: ['this closes #7']
- where: pull
  kind: template
  text: |-
    ## What does this PR do?

    Validates the postal code before the form is sent.

    ## Related issue

    Fixes #31

    ## Checklist

    - [x] I added tests
    - [ ] I updated the changelog
  links: ['this closes #31']
- where: pull
  kind: agent
  text: |-
    ## Summary

    - Adds a `RetryPolicy` class with exponential backoff
    - Uses it in the upload client
    - Removes the old `sleep()` loop

    Closes #45

    ## Test plan

    - [x] `npm test`
    - [x] Uploaded a 2 GB file over a slow connection
  links: ['this closes #45']
- where: pull
  kind: label
  text: |-
    Resolves #18, resolves #19
  links: ['this closes #18', 'this closes #19']
- where: pull
  kind: list-after-keyword
  text: |-
    Closes #20, #21

    Both came from the same off-by-one.
  links: ['this closes #20', 'mentions #21']
- where: pull
  kind: other-repo
  text: |-
    Fixes octo/ferry#15

    They hit this through our client, the bug is on our side.
  links: [this closes octo/ferry#15]
- where: pull
  kind: title-like
  text: |-
    fix #33: don't crash on an empty config file
  links: ['this closes #33']
- where: pull
  kind: not-adjacent
  text: |-
    This fixes the crash from #34 for Windows. I can't test on Linux, so let's keep the issue open for now.
  links: ['mentions #34']
- where: pull
  kind: prose
  text: |-
    This PR implements #50.

    The format is the one we agreed on in the issue, with the addition of a version field.
  links: ['this implements #50']
- where: pull
  kind: prose
  text: |-
    Implements the retry policy described in #51. No change for existing callers.
  links: ['maybe this implements #51']
- where: pull
  kind: label
  text: |-
    Part of #3
  links: ['this part-of #3']
- where: pull
  kind: prose
  text: |-
    Part 2 of 4 for #22. This one only moves files around, there should be no change in behaviour.
  links: ['this part-of #22']
- where: pull
  kind: prose
  text: |-
    Stacked on #60, please merge that one first.
  links: ['this depends-on #60']
- where: pull
  kind: prose
  text: |-
    Depends on #61. I'll rebase and mark this as ready for review as soon as that is in.
  links: ['this depends-on #61']
- where: pull
  kind: field
  text: |-
    **Closes:** nothing yet
    **Depends on:** octo/signals#9

    Switch to the new event names.
  links: [this depends-on octo/signals#9]
- where: pull
  kind: prose
  text: |-
    Do not merge before octo/ferry#17 is deployed, the endpoint doesn't exist yet in production.
  links: [this depends-on octo/ferry#17]
- where: pull
  kind: prose
  text: |-
    Bump the minimum Rust version to 1.75.

    This unblocks #62 and #63.
  links: ['#62 depends-on this', '#63 depends-on this']
- where: pull
  kind: prose
  text: |-
    Adds the missing index on `orders.customer_id`. #64 is waiting for this.
  links: ['#64 depends-on this']
- where: pull
  kind: no-link
  text: |-
    Fix typo in README
  links: []
- where: pull
  kind: no-link
  text: |-
    Small cleanup, no functional changes. Removes three unused imports and a commented-out block.
  links: []
- where: pull
  kind: template
  text: |-
    ### Description

    Show the file size next to the name.

    ### Issue

    Closes #8

    ### Screenshots

    _n/a_

    ### Type of change

    - [ ] Bug fix
    - [x] New feature
    - [ ] Breaking change
  links: ['this closes #8']
- where: pull
  kind: html-comment
  text: |-
    <!-- Thanks for your contribution! If this fixes an issue, write "Fixes #1" below. -->

    Use the system font on Windows.

    <!-- Closes #2 -->
  links: []
- where: pull
  kind: see-also
  text: |-
    Follow-up to #35, adds the tests I promised there.
  links: ['mentions #35']
- where: pull
  kind: see-also
  text: |-
    Reverts #36. It broke the login for everybody with two-factor enabled.
  links: ['mentions #36']
- where: pull
  kind: see-also
  text: |-
    Backport of #37 to the 3.x branch.
  links: ['mentions #37']
- where: pull
  kind: refs
  text: |-
    Refs #38

    Log the request id in all workers.
  links: ['mentions #38']
- where: pull
  kind: list
  text: |-
    Several small things that came up during the bug bash:

    - fixes #71
    - fixes #72
    - closes #73
    - also renames `tmp2` to something readable
  links: ['this closes #71', 'this closes #72', 'this closes #73']
- where: pull
  kind: heading-list
  text: |-
    Fixes the following issues:

    - #74
    - #75
  links: ['mentions #74', 'mentions #75']
  debatable: a heading over a list; GitHub itself closes neither
- where: pull
  kind: inline
  text: |-
    Escape the user name in the page title (fixes #76).
  links: ['this closes #76']
- where: pull
  kind: address
  text: |-
    Closes https://github.com/octo/ferry/issues/23
  links: [this closes octo/ferry#23]
- where: pull
  kind: prose
  text: |-
    Adds a read-only mode to the editor. I was asked for this in #77 and in the forum. Resolves #78.
  links: ['mentions #77', 'this closes #78']
- where: pull
  kind: denied-keyword
  text: |-
    Makes the dialog a bit wider. This does not fix #79, it only makes it less annoying.
  links: ['this closes #79']
- where: pull
  kind: prose
  text: |-
    Reuses the cache from #40 for the thumbnails. On my machine the gallery loads in 0.3 s instead of 2 s.
  links: ['maybe this uses #40']
- where: pull
  kind: field
  text: |-
    Uses: #41, LOCK#6
    Closes #42

    Lock the account row while the balance is updated.
  links: ['this uses #41', this uses LOCK#6, 'this closes #42']
- where: pull
  kind: prose
  text: |-
    This makes use of octo/signals#20, so we no longer poll for changes.
  links: [this uses octo/signals#20]
- where: pull
  kind: prose
  text: |-
    Integrates the spell checker (octo/ferry#24) into the comment box.

    Closes #43
  links: [maybe this integrates octo/ferry#24, 'this closes #43']
- where: pull
  kind: prose
  text: |-
    Integration of #44 and #46 into the main window. Both were behind a flag until now, the flag is gone.
  links: ['this integrates #44', 'this integrates #46']
- where: pull
  kind: prose
  text: |-
    New exporter for the usage numbers, runs every hour. It feeds octo/signals#21.
  links: [this feeds octo/signals#21]
- where: pull
  kind: prose
  text: |-
    Write the crash reports to a bucket instead of the disk. This feeds into #47, so the format follows what is described there.
  links: ['this feeds #47']
- where: pull
  kind: coordination
  text: |-
    Release branch for 6.0. This PR coordinates #48, #49 and #52, please merge them here and not into `main`.
  links: ['this coordinates #48', 'this coordinates #49', 'this coordinates #52']
- where: pull
  kind: prose
  text: |-
    Sub-task of #53: translate the error pages.
  links: ['this part-of #53']
- where: pull
  kind: field
  text: |-
    Parent issue: #54
    Issue: #55

    Add pagination to the members list.
  links: ['this part-of #54', 'mentions #55']
- where: pull
  kind: agent
  text: |-
    ## Summary

    Adds `GET /v2/invoices/{id}/pdf`.

    ## Relations

    - Closes #56
    - Part of #57
    - Depends on #58

    ## Verification

    `pytest tests/invoices` passes (41 tests). I did not run the browser tests, there is no display on this machine.
  links: ['this closes #56', 'this part-of #57', 'this depends-on #58']
- where: pull
  kind: agent
  text: |-
    Implements #59.

    **Changes**
    - `scheduler.py`: new `pause()` and `resume()`
    - `cli.py`: two sub-commands for them

    **Not included**
    - Persisting the state over a restart, see #65
  links: ['this implements #59', 'mentions #65']
- where: pull
  kind: no-link
  text: |-
    Bumps `left-align` from 1.2.0 to 1.2.1.

    The changelog only mentions a fix for their build.
  links: []
- where: pull
  kind: quote
  text: |-
    > The button does nothing when clicked twice. Fixes #66?

    I can't see this any more on `main`, so this PR only adds a regression test.
  links: []
- where: pull
  kind: code
  text: |-
    Rework the commit message check. It now accepts messages like these:

    ```
    Fix the parser

    Fixes #67
    ```

    and still complains when the first line is longer than 72 characters.
  links: []
- where: pull
  kind: question
  text: |-
    Draft, I'd like some feedback on the naming. Does this need #68 or can we merge it on its own?
  links: ['mentions #68']
- where: pull
  kind: past
  text: |-
    This used to depend on #69, but I've copied the two functions we need.
  links: ['mentions #69']
- where: pull
  kind: prose
  text: |-
    This was too much for one review. The branch now consists of #80 and #81, please look at those one by one.
  links: ['#80 part-of this', '#81 part-of this']
- where: pull
  kind: two-after-keyword
  text: |-
    Resolves #82 and #83 by checking the length first.
  links: ['this closes #82', 'mentions #83']
- where: pull
  kind: colon
  text: |-
    Closes: #84

    Adds a `--no-color` flag.
  links: ['this closes #84']
- where: pull
  kind: prose
  text: |-
    Turns out the timestamps were right all along and the test was wrong. Fixed the test. Closes #85.
  links: ['this closes #85']
- where: pull
  kind: table
  text: |-
    Split of the big refactoring, for easier review.

    | | |
    |---|---|
    | Part of | #86 |
    | Depends on | #87 |
    | Blocks | #88 |
  links: ['this part-of #86', 'this depends-on #87', '#88 depends-on this']
- where: pull
  kind: prose
  text: |-
    Blocked by #89 (CI image is missing the new compiler). The code itself is ready for review.
  links: ['this depends-on #89']
- where: pull
  kind: prose
  text: |-
    First half of #90. The second half needs a decision on the colours.
  links: ['this part-of #90']
- where: pull
  kind: prose
  text: |-
    Needs LOCK#15 to be released before this can be merged.

    Fixes #4
  links: [this depends-on LOCK#15, 'this closes #4']
- where: pull
  kind: prose
  text: |-
    This is the implementation of the design in octo/ferry#30. I left out the admin view for now.
  links: [maybe this implements octo/ferry#30]
- where: pull
  kind: alternative
  text: |-
    Alternative to #5. Same idea, but without the new table. Happy to close mine if you like the other one better.
  links: ['mentions #5']
- where: pull
  kind: dup
  text: |-
    Oh, I just saw that this is a duplicate of #6. Feel free to take whichever is cleaner.
  links: ['this duplicates #6']
- where: pull
  kind: prose
  text: |-
    Cache the parsed templates.

    Resolve #9
  links: ['this closes #9']
- where: pull
  kind: no-link
  text: |-
    WIP, please ignore. I only want to see whether CI passes.
  links: []
- where: pull
  kind: see-also
  text: |-
    While working on #10 I noticed that we never close the file handle. This does that.
  links: ['mentions #10']
- where: pull
  kind: prose
  text: |-
    Hi! This is my first contribution here, I hope I did everything right. It closes #11. I ran the linter and the unit tests, both are fine.
  links: ['this closes #11']
- where: pull
  kind: no-link
  text: |-
    Add Vietnamese translation (87 %). The rest needs somebody who knows the accounting terms.
  links: []
- where: comment
  kind: label
  text: |-
    Bloqué par #12.
  links: ['this depends-on #12']
- where: comment
  kind: prose
  text: |-
    Je m'en occupe, mais il faut d'abord que #14 soit mergée. Je reviens vers vous la semaine prochaine.
  links: ['this depends-on #14']
- where: comment
  kind: label
  text: |-
    Doublon de #23
  links: ['this duplicates #23']
- where: comment
  kind: prose
  text: |-
    Merci pour le retour ! C'est déjà signalé dans #31, je ferme donc ce ticket. N'hésite pas à t'abonner à l'autre.
  links: ['this duplicates #31']
- where: comment
  kind: prose
  text: |-
    Corrigé par #45, ce sera dans la prochaine version.
  links: ['#45 closes this']
- where: comment
  kind: prose
  text: |-
    La PR #46 corrige ce problème. Quelqu'un peut relire ?
  links: ['#46 closes this']
- where: comment
  kind: no-link
  text: |-
    Impossible de reproduire chez moi. Tu es sur quelle version ?
  links: []
- where: comment
  kind: question
  text: |-
    C'est lié à #17 ou c'est encore autre chose ?
  links: ['mentions #17']
- where: comment
  kind: see-also
  text: |-
    Même genre de souci que dans #18, mais ici c'est le cache et non la session.
  links: ['mentions #18']
- where: comment
  kind: prose
  text: |-
    Ce ticket bloque #50 et octo/ferry#7, donc je le passe en priorité haute.
  links: ['#50 depends-on this', octo/ferry#7 depends-on this]
- where: comment
  kind: prose
  text: |-
    On attend toujours octo/signals#19. Sans ça, on ne peut pas avancer ici.
  links: [this depends-on octo/signals#19]
- where: comment
  kind: list
  text: |-
    Trop gros pour un seul ticket, je l'ai découpé en sous-tâches :

    - #61 : modèle de données
    - #62 : API
    - #63 : écran de recherche
  links: ['#61 part-of this', '#62 part-of this', '#63 part-of this']
- where: comment
  kind: prose
  text: |-
    Rattaché à l'epic #3, comme convenu hier en réunion.
  links: ['this part-of #3']
- where: comment
  kind: denial
  text: |-
    Non, ça ne dépend pas de #20. On peut commencer quand on veut.
  links: ['mentions #20']
- where: comment
  kind: past
  text: |-
    C'était bloqué par #21, qui est terminé depuis mardi. Le ticket est de nouveau libre.
  links: ['mentions #21']
- where: comment
  kind: prose
  text: |-
    J'ai fermé #64 et #65, ce sont des doublons de ce ticket.
  links: ['#64 duplicates this', '#65 duplicates this']
- where: comment
  kind: no-link
  text: |-
    Bonjour, des nouvelles à ce sujet ? On a le même problème en production depuis la mise à jour.
  links: []
- where: comment
  kind: prose
  text: |-
    Implémenté dans #47. Il reste la doc à écrire, je m'en charge.
  links: ['#47 implements this']
- where: comment
  kind: prose
  text: |-
    Pour info, ce ticket alimente le tableau de bord prévu dans #48, donc attention au format des dates.
  links: ['maybe this feeds #48']
- where: comment
  kind: prose
  text: |-
    Ce ticket est coordonné dans #2, merci de mettre les dates là-bas.
  links: ['#2 coordinates this']
- where: comment
  kind: condition
  text: |-
    Si #49 passe avant, on pourra sans doute fermer ce ticket sans rien faire.
  links: ['mentions #49']
- where: comment
  kind: quote
  text: |-
    > Est-ce que c'est bloqué par #51 ?

    Plus maintenant, tu peux y aller.
  links: []
- where: comment
  kind: no-link
  text: |-
    Ça marche chez moi après un `npm ci`. Merci beaucoup !
  links: []
- where: comment
  kind: status
  text: |-
    Point du jour :

    - tests : OK
    - documentation : à relire
    - nécessite : #52, #53
  links: ['this depends-on #52', 'this depends-on #53']
- where: comment
  kind: see-also
  text: |-
    Cf. #54 pour la discussion sur le nommage.
  links: ['mentions #54']
- where: comment
  kind: prose
  text: |-
    #55 a besoin de ce correctif pour avancer. Tu penses pouvoir finir cette semaine, @julien ?
  links: ['#55 depends-on this']
- where: comment
  kind: prose
  text: |-
    Résolu par octo/ferry#16, il suffit de mettre à jour le client.
  links: [octo/ferry#16 closes this]
- where: comment
  kind: no-link
  text: |-
    Je ne suis pas convaincu par l'idée d'ajouter encore une option. On en a déjà plus de quarante et personne ne les connaît toutes.
  links: []
- where: comment
  kind: prose
  text: |-
    Ce composant est maintenant utilisé par #56, donc on évite de changer ses props sans prévenir.
  links: ['#56 uses this']
  debatable: '"this component" may or may not be the item itself'
- where: comment
  kind: others
  text: |-
    Pour ceux qui demandent : #57 dépend de #58, c'est pour ça que rien ne bouge là-bas.
  links: ['mentions #57', 'mentions #58']
- where: issue
  kind: template
  text: |-
    **Description du bug**
    Le total de la facture ne tient pas compte de la remise.

    **Étapes pour reproduire**
    1. Créer une facture
    2. Ajouter une remise de 10 %
    3. Enregistrer

    **Comportement attendu**
    Le total est diminué de 10 %.

    **Tickets liés**
    #11
  links: ['mentions #11']
- where: issue
  kind: epic
  text: |-
    Refonte de l'espace client.

    ## Sous-tickets

    - [x] #21
    - [ ] #22
    - [ ] #23
    - [ ] #24
  links: ['#21 part-of this', '#22 part-of this', '#23 part-of this', '#24 part-of this']
- where: issue
  kind: label
  text: |-
    Fait partie de #5.

    Ajouter un bouton pour télécharger toutes les pièces jointes d'un coup.
  links: ['this part-of #5']
- where: issue
  kind: field
  text: |-
    Parent : #5
    Bloqué par : #25
    Bloque : #26

    Envoyer un mail de confirmation après le changement de mot de passe.
  links: ['this part-of #5', 'this depends-on #25', '#26 depends-on this']
- where: issue
  kind: field
  text: |-
    **Dépend de :** LOCK#8

    Empêcher deux personnes de modifier la même fiche en même temps.
  links: [this depends-on LOCK#8]
- where: issue
  kind: heading
  text: |-
    ## Objectif

    Passer les exports en tâche de fond.

    ## Prérequis

    - #27
    - octo/signals#10
  links: ['this depends-on #27', this depends-on octo/signals#10]
- where: issue
  kind: table
  text: |-
    Migration de la base vers le nouveau serveur.

    | Lien | Ticket |
    |---|---|
    | Bloqué par | #28 |
    | Bloque | #29 |
    | À voir aussi | #30 |
  links: ['this depends-on #28', '#29 depends-on this', 'mentions #30']
- where: issue
  kind: no-link
  text: |-
    Bonjour,

    depuis hier l'application se ferme toute seule quand j'ouvre les paramètres. Téléphone : Fairphone 5, Android 14.

    Merci d'avance
  links: []
- where: issue
  kind: no-link
  text: |-
    Faute de frappe sur la page d'accueil : « acceuil » au lieu de « accueil ».
  links: []
- where: issue
  kind: prose
  text: |-
    Pouvoir trier la liste par date de création. C'est une sous-tâche de #32.
  links: ['this part-of #32']
- where: issue
  kind: prose
  text: |-
    Il faudrait nettoyer les anciennes sessions toutes les nuits. On ne peut pas commencer avant la fin de #33, parce que la table va changer.
  links: ['this depends-on #33']
- where: issue
  kind: see-also
  text: |-
    Suite à #34, il reste quelques textes qui ne sont pas traduits dans les mails.
  links: ['mentions #34']
- where: issue
  kind: epic
  text: |-
    Cet epic regroupe #35, #36 et #37. L'objectif est d'avoir une première version utilisable fin mars.
  links: ['#35 part-of this', '#36 part-of this', '#37 part-of this']
- where: issue
  kind: label
  text: |-
    Doublon de #38, désolé, je ne l'avais pas trouvé avec la recherche.
  links: ['this duplicates #38']
- where: issue
  kind: heading
  text: |-
    La recherche ne trouve rien quand il y a un accent.

    ### Doublons connus

    - #39
    - #40
  links: ['#39 duplicates this', '#40 duplicates this']
- where: issue
  kind: prose
  text: |-
    Ticket de coordination pour #41, #42 et octo/ferry#43, mise en production le 15. Pas de code ici.
  links: ['this coordinates #41', 'this coordinates #42', this coordinates octo/ferry#43]
- where: issue
  kind: field
  text: |-
    Corrigé par : #44

    Le menu reste ouvert après un clic en dehors.
  links: ['#44 closes this']
- where: issue
  kind: prose
  text: |-
    Récupérer chaque nuit les taux de change. Ce ticket alimente #59 (factures en devises).
  links: ['this feeds #59']
- where: issue
  kind: field
  text: |-
    Alimenté par : #60
    Intégré par : #61

    Afficher la courbe de température des sept derniers jours.
  links: ['#60 feeds this', '#61 integrates this']
- where: issue
  kind: prose
  text: |-
    Ajouter la carte sur la fiche magasin. On utilise le composant de octo/ferry#44, rien à développer de notre côté.
  links: [maybe this uses octo/ferry#44]
- where: issue
  kind: question
  text: |-
    Est-ce qu'on garde l'ancienne API encore un an ? Dans #66 quelqu'un demande de la supprimer tout de suite.
  links: ['mentions #66']
- where: issue
  kind: html-comment
  text: |-
    <!-- Indiquez ici le ticket parent, par exemple : Fait partie de #1 -->

    Le logo est flou sur les écrans haute résolution.
  links: []
- where: issue
  kind: no-link
  text: |-
    ### Besoin

    En tant que gestionnaire, je veux voir les commandes en retard pour pouvoir appeler les clients.

    ### Critères d'acceptation

    - [ ] Une commande est en retard après 5 jours ouvrés
    - [ ] La liste est triée par retard
    - [ ] On voit le numéro de téléphone
  links: []
- where: issue
  kind: prose
  text: |-
    Ajouter la colonne `langue` à la table des clients. #67 et #68 en ont besoin pour démarrer.
  links: ['#67 depends-on this', '#68 depends-on this']
- where: issue
  kind: agent
  text: |-
    ## Contexte

    La fonction `lire_entete()` plante sur un fichier vide.

    ## À faire

    - [ ] Retourner une erreur claire
    - [ ] Ajouter un test

    ## Liens

    - Fait partie de #69
    - Bloqué par #70
  links: ['this part-of #69', 'this depends-on #70']
- where: issue
  kind: past
  text: |-
    Les tests de l'imprimante ont été désactivés à cause de #71. Comme c'est réglé, on pourrait les remettre.
  links: ['mentions #71']
- where: issue
  kind: see-also
  text: |-
    Voir aussi #72 et https://github.com/octo/signals/issues/12

    Les notifications arrivent deux fois sur iPhone.
  links: ['mentions #72', mentions octo/signals#12]
- where: issue
  kind: denial
  text: |-
    Afficher le poids du colis dans le récapitulatif.

    À ne pas confondre avec #73, qui concerne le volume.
  links: ['mentions #73']
- where: issue
  kind: prose
  text: |-
    Ajouter la signature électronique au parcours de vente. Ce ticket intègre #74 et LOCK#16 dans l'écran de validation.
  links: ['this integrates #74', this integrates LOCK#16]
- where: issue
  kind: no-link
  text: |-
    Mettre à jour les mentions légales, l'adresse a changé.
  links: []
- where: pull
  kind: label
  text: |-
    Fixes #13
  links: ['this closes #13']
- where: pull
  kind: prose
  text: |-
    Corrige #14.

    Le calcul était fait avant l'arrondi.
  links: ['this closes #14']
- where: pull
  kind: template
  text: |-
    ## Description

    Ajoute la pagination sur la liste des clients.

    ## Ticket

    Closes #15

    ## Vérifications

    - [x] Tests unitaires
    - [x] Testé sur mobile
    - [ ] Documentation
  links: ['this closes #15']
- where: pull
  kind: prose
  text: |-
    Ferme #16 et #17.
  links: ['this closes #16', 'this closes #17']
- where: pull
  kind: prose
  text: |-
    Cette PR résout #18. J'en ai profité pour renommer deux variables.
  links: ['this closes #18']
- where: pull
  kind: prose
  text: |-
    Mise en œuvre de #19. L'écran d'administration fera l'objet d'un autre ticket.
  links: ['this implements #19']
- where: pull
  kind: prose
  text: |-
    Dépend de #20, à merger avant celle-ci.
  links: ['this depends-on #20']
- where: pull
  kind: prose
  text: |-
    En attente de octo/ferry#21 côté serveur. Le code est prêt à être relu.
  links: [this depends-on octo/ferry#21]
- where: pull
  kind: label
  text: |-
    Partie 1 de #22 : uniquement le déplacement des fichiers.
  links: ['this part-of #22']
- where: pull
  kind: no-link
  text: |-
    Correction d'une faute dans le README.
  links: []
- where: pull
  kind: no-link
  text: |-
    Petit ménage : suppression des imports inutilisés et d'un vieux script qui ne tournait plus depuis 2021.
  links: []
- where: pull
  kind: see-also
  text: |-
    Suite de #24, avec les tests demandés pendant la relecture.
  links: ['mentions #24']
- where: pull
  kind: see-also
  text: |-
    Annule #25, qui a cassé la connexion pour les comptes sans adresse mail.
  links: ['mentions #25']
- where: pull
  kind: agent
  text: |-
    ## Résumé

    - Nouvelle commande `harbor export`
    - Formats CSV et JSON
    - Documentation mise à jour

    Closes #26

    ## Tests

    `pytest` : 212 tests passés, aucun échec.
  links: ['this closes #26']
- where: pull
  kind: agent
  text: |-
    Implémente #27.

    **Liens**
    - Epic : #28
    - Bloquée par : #29

    **Non traité**
    - Le cas des fichiers de plus de 4 Go
  links: ['this implements #27', 'this part-of #28', 'this depends-on #29']
- where: pull
  kind: prose
  text: |-
    Met à jour la version de Node. Cela débloque #30 et #31.
  links: ['#30 depends-on this', '#31 depends-on this']
- where: pull
  kind: prose
  text: |-
    Se sert du client HTTP de #32 au lieu d'en créer un à chaque appel.
  links: ['maybe this uses #32']
- where: pull
  kind: prose
  text: |-
    Cette PR intègre octo/signals#33 dans la page de suivi.

    Fixes #34
  links: [this integrates octo/signals#33, 'this closes #34']
- where: pull
  kind: question
  text: |-
    Brouillon pour avoir des avis. Est-ce qu'il faut attendre #35 ou on peut la merger comme ça ?
  links: ['mentions #35']
- where: pull
  kind: html-comment
  text: |-
    <!-- Si la PR ferme un ticket, écrivez « Closes #1 » -->

    Traduction de la page d'aide en français.
  links: []
- where: pull
  kind: prose
  text: |-
    Évite d'envoyer le formulaire deux fois (closes #36).
  links: ['this closes #36']
- where: pull
  kind: list-after-keyword
  text: |-
    Fixes #37, #38
  links: ['this closes #37', 'mentions #38']
- where: pull
  kind: see-also
  text: |-
    Cf. #39

    Ajoute des logs pour comprendre d'où vient la lenteur. À retirer ensuite.
  links: ['mentions #39']
- where: pull
  kind: no-link
  text: |-
    Première contribution, soyez indulgents 🙂 J'ai ajouté le support du thème sombre pour la page de connexion.
  links: []
- where: pull
  kind: past
  text: |-
    La première version dépendait de #40, ce n'est plus le cas : j'ai recopié la fonction.
  links: ['mentions #40']
- where: pull
  kind: prose
  text: |-
    Corrige le bug #42 : la date de fin pouvait être avant la date de début.
  links: ['this closes #42']
- where: pull
  kind: prose
  text: |-
    Nouveau job qui envoie les statistiques toutes les heures. Il fournit les données à #43.
  links: ['this feeds #43']
- where: pull
  kind: not-adjacent
  text: |-
    Un début de piste pour #44, mais ça ne règle que le cas des fichiers locaux.
  links: ['mentions #44']
- where: pull
  kind: no-link
  text: |-
    Mise à jour des dépendances du mois. Rien de particulier, la CI est verte.
  links: []
- where: pull
  kind: field
  text: |-
    Ticket : #45
    Sous-tâche de : #46

    Ajoute le champ « complément d'adresse ».
  links: ['mentions #45', 'this part-of #46']
- where: comment
  kind: non-native
  text: |-
    Hello, I have same problem since the update. Is it planned a fix?
  links: []
- where: comment
  kind: non-native
  text: |-
    This issue is depending of #12, we must to wait it is merged.
  links: ['this depends-on #12']
- where: comment
  kind: non-native
  text: |-
    It is duplicate with #33, I close.
  links: ['this duplicates #33']
- where: comment
  kind: fr-en
  text: |-
    Blocked by #34, je reprends dès que c'est mergé.
  links: ['this depends-on #34']
- where: comment
  kind: fr-en
  text: |-
    Fixed in #35, merci pour le report !
  links: ['#35 closes this']
- where: comment
  kind: non-native
  text: |-
    I make a PR for this, it is #36 and it fix this issue. Please review when you have the time.
  links: ['#36 closes this']
- where: comment
  kind: fr-en
  text: |-
    Je pense que c'est un side effect de #37, à vérifier avec le debug mode.
  links: ['mentions #37']
- where: comment
  kind: non-native
  text: |-
    Sorry for my english. This ticket block us for #38, we can not to start it without.
  links: ['#38 depends-on this']
- where: comment
  kind: non-native
  text: |-
    Somebody know if #39 is the same error? For me the message is little different.
  links: ['mentions #39']
- where: comment
  kind: de-en
  text: |-
    Added to the epic #40 as sub-issue. Danke fürs Melden!
  links: ['this part-of #40']
- where: issue
  kind: non-native
  text: |-
    Dear developers, when I am pushing the button "Save" it happens nothing. I tried with Chrome and also with Firefox. Thank you for your work.
  links: []
- where: issue
  kind: fr-en
  text: |-
    **Part of:** #41
    **Blocked by:** #42

    Ajouter un loader pendant l'upload, sinon les users cliquent trois fois.
  links: ['this part-of #41', 'this depends-on #42']
- where: issue
  kind: non-native
  text: |-
    For make this feature we need first #43, because actually the API don't give the price.
  links: ['this depends-on #43']
- where: issue
  kind: fr-en
  text: |-
    ## Sub-tasks

    - [ ] #44 refacto du store
    - [ ] #45 nouveau design de la navbar
    - [ ] #46 tests e2e
  links: ['#44 part-of this', '#45 part-of this', '#46 part-of this']
- where: issue
  kind: non-native
  text: |-
    The import is very slow since version 3. I have see in #47 that other person have 20 minutes, me I have more than one hour.
  links: ['mentions #47']
- where: issue
  kind: es-en
  text: |-
    This issue coordinates the #48 and the #49, for the release de mayo.
  links: ['this coordinates #48', 'this coordinates #49']
- where: issue
  kind: non-native
  text: |-
    The library is not compile with the new version of the compiler. Error message:

    ```
    error: unknown type name 'harbor_ctx'
    ```

    How I can solve it?
  links: []
- where: issue
  kind: fr-en
  text: |-
    Related to #50

    Le build est KO sur la CI depuis ce matin, alors qu'en local tout est green.
  links: ['mentions #50']
- where: issue
  kind: non-native
  text: |-
    We want to have the statistics by country. This one is using the data of #51, and it is blocking #52.
  links: ['maybe this uses #51', '#52 depends-on this']
- where: issue
  kind: pt-en
  text: |-
    Duplicated by #53 and #54, I put all the informations here.

    The notification sound plays also when the phone is in silent mode.
  links: ['#53 duplicates this', '#54 duplicates this']
- where: pull
  kind: fr-en
  text: |-
    Closes #55

    Petit fix sur le responsive, la sidebar passait au-dessus du footer.
  links: ['this closes #55']
- where: pull
  kind: non-native
  text: |-
    This PR fix the #56. I have tested on my computer and it is working good.
  links: ['mentions #56']
  debatable: a word stands between keyword and number, so GitHub closes nothing, though the author means it
- where: pull
  kind: non-native
  text: |-
    I add the possibility to choose the language in the menu. Fix #57
  links: ['this closes #57']
- where: pull
  kind: non-native
  text: |-
    Please merge this before the #58, because the #58 need the new function.
  links: ['#58 depends-on this']
- where: pull
  kind: fr-en
  text: |-
    WIP, ne pas merger. Needs #59 pour que les tests passent.
  links: ['this depends-on #59']
- where: pull
  kind: non-native
  text: |-
    Implementation of #60 like we have discussed. The documentation I will make in other PR.
  links: ['this implements #60']
- where: pull
  kind: de-en
  text: |-
    Small refactoring, no new Funktionen. I only have moved the helper in an own file.
  links: []
- where: pull
  kind: fr-en
  text: |-
    Cette PR fixes #61 et closes #62. Review welcome !
  links: ['this closes #61', 'this closes #62']
- where: pull
  kind: non-native
  text: |-
    Continue the work of #63, because the author don't answer since two months.
  links: ['mentions #63']
- where: pull
  kind: fr-en
  text: |-
    Update des traductions FR, plus deux ou trois typos dans les strings EN.
  links: []
