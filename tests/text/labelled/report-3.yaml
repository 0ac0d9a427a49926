- where: comment
  kind: bug
  text: |-
    Can reproduce on 2.4.1, macOS 14. It only happens when the config file ends without a newline.
  links: []
- where: comment
  kind: dup
  text: |-
    Duplicate of #14, closing.
  links: ['this duplicates #14']
- where: comment
  kind: fixed
  text: |-
    Fixed in #52, will be in the next patch release.
  links: ['#52 closes this']
- where: comment
  kind: status
  text: |-
    Still blocked by #31. I pinged the owner yesterday, no answer yet.
  links: ['this depends-on #31']
- where: comment
  kind: triage
  text: |-
    Thanks for the report! Could you paste the output of `ferry doctor --verbose`? And which shell are you using?
  links: []
- where: comment
  kind: similar
  text: |-
    Looks similar to #8, but the stack trace is different, so let's keep both open.
  links: ['mentions #8']
- where: comment
  kind: agent-status
  text: |-
    **Status update**

    - Migration and its tests are written (48 pass, 0 fail)
    - Docs page updated
    - Remaining: the rollback path

    Branch: `agent/migration-lock`. This issue is blocked by #22 until the lock table exists.
  links: ['this depends-on #22']
- where: comment
  kind: handover
  text: |-
    Handing this over to @marisol, I'm out from Thursday. State: the parser works, the error messages are still the old ones. Nothing else is open from my side.
  links: []
- where: comment
  kind: unblocked
  text: |-
    #17 was merged this morning, so this is no longer blocked. Picking it up.
  links: ['mentions #17']
- where: comment
  kind: status
  text: |-
    No progress this week, we are waiting for octo/signals#12 before we can test anything end to end.
  links: [this depends-on octo/signals#12]
- where: comment
  kind: plus-one
  text: |-
    +1, this bites us on every deploy.
  links: []
- where: comment
  kind: question
  text: |-
    Is this the same thing as #63?
  links: ['mentions #63']
- where: comment
  kind: dup
  text: |-
    Closing as a duplicate of #5. Please follow that one for updates.
  links: ['this duplicates #5']
- where: comment
  kind: dup-reverse
  text: |-
    #71 is a duplicate of this one, I closed it and copied the logs below.
  links: ['#71 duplicates this']
- where: comment
  kind: agent-report
  text: |-
    I investigated the failing job. Cause: the cache key does not include the lock file, so an old `node_modules` is restored. I changed the key and ran the workflow three times; all three runs passed.

    Pull request: #48
  links: ['mentions #48']
- where: comment
  kind: split
  text: |-
    Let's keep this one for the CLI and discuss the web UI in #39.
  links: ['mentions #39']
- where: comment
  kind: part
  text: |-
    Adding some context: this is part of #3, so please use the labels from there.
  links: ['this part-of #3']
- where: comment
  kind: workaround
  text: |-
    Workaround until it's fixed:

    ```
    export FERRY_CACHE=off   # see #12
    ```
  links: []
- where: comment
  kind: quoted
  text: |-
    > Does this still depend on #40?

    No, that went away with the new loader.
  links: []
- where: comment
  kind: fixed
  text: |-
    This was fixed by #66. Please reopen if you still see it on main.
  links: ['#66 closes this']
- where: comment
  kind: cannot-reproduce
  text: |-
    I can't reproduce this with the steps given. Tried 1.9.0, 1.9.2 and main. Closing for now, happy to reopen with a minimal example.
  links: []
- where: comment
  kind: blocks
  text: |-
    Heads up, this is blocking #44 and the 3.0 release. Can somebody take a look before Friday?
  links: ['#44 depends-on this']
- where: comment
  kind: bisect
  text: |-
    Bisected to 4be11fa, which came in with #29. Before that commit the test passes.
  links: ['mentions #29']
- where: comment
  kind: stale
  text: |-
    This issue has been automatically marked as stale because it has not had recent activity. It will be closed in 14 days if no further activity occurs.
  links: []
- where: comment
  kind: dependency
  text: |-
    We can't start here until #27 is done, the schema isn't final yet.
  links: ['this depends-on #27']
- where: comment
  kind: design
  text: |-
    After sleeping on it I prefer option B. It keeps the public API small and we can still add the callback later. Option A was also discussed in #11, with the same conclusion.
  links: ['mentions #11']
- where: comment
  kind: denial
  text: |-
    This doesn't depend on #35, you can work on it right away.
  links: ['mentions #35']
- where: comment
  kind: agent-blocked
  text: |-
    I stopped work on this task.

    **Reason:** blocked by #58 (the endpoint returns 501).
    **Done so far:** client code and unit tests, pushed to `agent/upload-client`.
    **Next step:** run the integration tests once the endpoint is there.
  links: ['this depends-on #58']
- where: comment
  kind: assign
  text: |-
    I'd like to work on this, can you assign it to me?
  links: []
- where: comment
  kind: docs
  text: |-
    The docs are wrong here, the default is 30 seconds and not 60. I'll send a fix.
  links: []
- where: comment
  kind: other-repo
  text: |-
    This is really a bug in the transport layer, see octo/ferry#21 for the details.
  links: [mentions octo/ferry#21]
- where: comment
  kind: waiting
  text: |-
    On hold until https://github.com/octo/ferry/pull/33 is released.
  links: [this depends-on octo/ferry#33]
- where: comment
  kind: past
  text: |-
    For the record: this was blocked by #19 for most of March, that's why the milestone slipped. It's moving again.
  links: ['mentions #19']
- where: comment
  kind: review
  text: |-
    Read through the proposal. Two remarks:

    1. `timeout` should accept a duration string, like everywhere else.
    2. What happens when both flags are set?

    Otherwise 👍
  links: []
- where: comment
  kind: dup
  text: |-
    dupe of #2
  links: ['this duplicates #2']
- where: comment
  kind: thanks
  text: |-
    Works for me with the nightly, thanks a lot!
  links: []
- where: comment
  kind: release
  text: |-
    Released in v4.2.0 🎉
  links: []
- where: comment
  kind: other-items
  text: |-
    Order for the team: #50 first, then #51 since it needs #50. This one can go in at any time.
  links: ['mentions #50', 'mentions #51']
- where: comment
  kind: agent-done
  text: |-
    Done. Summary of what changed:

    - `retry.py`: exponential backoff with a cap of 60 s
    - `test_retry.py`: 9 new tests
    - changelog entry

    The work is in #73, which closes this issue.
  links: ['#73 closes this']
- where: comment
  kind: condition
  text: |-
    If we go with the plan in #6 then this becomes obsolete. Let's wait for the vote.
  links: ['mentions #6']
- where: comment
  kind: logs
  text: |-
    Here is the log with debug enabled:

    ```
    12:04:11 WARN  worker 3: lease lost
    12:04:11 ERROR cannot ack job 88: unknown lease
    12:04:12 INFO  worker 3: restarting
    ```

    The lease is lost every time the laptop sleeps.
  links: []
- where: comment
  kind: needs
  text: |-
    This needs #42 first, otherwise we'd have to write the same validation twice.
  links: ['this depends-on #42']
- where: comment
  kind: meeting
  text: |-
    Discussed in today's call: we keep the old format readable for one more major version. Anna writes the migration note. Related: #24, #25.
  links: ['mentions #24', 'mentions #25']
- where: comment
  kind: labels
  text: |-
    Removing the `blocked` label, both #9 and #10 are done.
  links: ['mentions #9', 'mentions #10']
- where: comment
  kind: moved
  text: |-
    The discussion moved to octo/signals#7, please comment there.
  links: [mentions octo/signals#7]
- where: comment
  kind: sub-issue
  text: |-
    I made this a sub-issue of #1 so it shows up on the roadmap.
  links: ['this part-of #1']
- where: comment
  kind: windows
  text: |-
    Same on Windows 11 with PowerShell 7. In cmd.exe it works.
  links: []
- where: comment
  kind: agent-handover
  text: |-
    Handover for the next session:

    - Depends on: #36, LOCK#4
    - Tests: `make test-store` (2 failures, both expected)
    - Open question: should the index be rebuilt on start?
  links: ['this depends-on #36', this depends-on LOCK#4]
- where: comment
  kind: pr-link
  text: |-
    There's already an open PR for this by @tobiasw: #81. It needs a reviewer.
  links: ['mentions #81']
- where: comment
  kind: blocked-other
  text: |-
    I'm blocked on this by octo/ferry#14, the new header isn't accepted by their gateway.
  links: [this depends-on octo/ferry#14]
- where: comment
  kind: regression
  text: |-
    This is back in 5.1. It was fixed once in 4.8, so probably the refactoring in #77 brought it back.
  links: ['mentions #77']
- where: comment
  kind: perf
  text: |-
    Numbers from my machine (1M rows):

    | version | time |
    |---|---|
    | 1.6 | 2.1 s |
    | 1.7 | 9.8 s |

    So it's about 4-5x slower, not 10x.
  links: []
- where: comment
  kind: wontfix
  text: |-
    Closing as wontfix. We don't support Python 3.7 any more, and the last release that does won't get new features.
  links: []
- where: comment
  kind: ping
  text: |-
    Any news on this?
  links: []
- where: comment
  kind: waits
  text: |-
    Parking this one. It waits for #68 and I don't want to rebase every other day.
  links: ['this depends-on #68']
- where: comment
  kind: duplicate-check
  text: |-
    Not a duplicate of #30, that one is about the reader and this is about the writer.
  links: ['mentions #30']
- where: comment
  kind: agent-triage
  text: |-
    Triage result: **bug**, confirmed on `main`.

    Possibly related: #16, #45.
    No duplicate found.
  links: ['mentions #16', 'mentions #45']
- where: comment
  kind: fixed-both
  text: |-
    Resolved by #59, thanks @kwame! It'll go out with Monday's build.
  links: ['#59 closes this']
- where: comment
  kind: estimate
  text: |-
    I'd say two days including tests. The tricky bit is the time zone handling.
  links: []
- where: comment
  kind: blocks
  text: |-
    Moving this up the list since it blocks octo/signals#18 and they have a deadline.
  links: [octo/signals#18 depends-on this]
- where: comment
  kind: security
  text: |-
    Please don't post exploit details here, use the security contact in SECURITY.md. I've hidden the previous comment.
  links: []
- where: comment
  kind: question
  text: |-
    Do we need #12 for this or can it go in without? I'd rather not wait.
  links: ['mentions #12']
- where: comment
  kind: follow-up
  text: |-
    Good catch. I opened #84 for the missing test so we don't forget it.
  links: ['mentions #84']
- where: comment
  kind: prerequisite
  text: |-
    Prerequisite for this is #20 (new storage backend). Moved to the next milestone for that reason.
  links: ['this depends-on #20']
- where: comment
  kind: struck
  text: |-
    ~~Blocked by #13~~ merged, ready to go.
  links: []
- where: comment
  kind: link-site
  text: |-
    The upstream project has the same bug: [#61](https://bugs.example.org/libtar/61). They plan a release next month.
  links: []
- where: comment
  kind: config
  text: |-
    Which version of the plugin do you have? The `strict` option exists only since 0.12.
  links: []
- where: comment
  kind: triage-dup
  text: |-
    Thanks for reporting! This is already tracked, it duplicates #28. You can subscribe there.
  links: ['this duplicates #28']
- where: comment
  kind: agent-progress
  text: |-
    Progress: 3 of 5 steps done.

    - [x] read the existing exporter
    - [x] add the CSV writer
    - [x] unit tests
    - [ ] docs
    - [ ] example in the readme

    No blockers.
  links: []
- where: comment
  kind: reopen
  text: |-
    Reopening, #47 only fixed the Linux side.
  links: ['mentions #47']
- where: comment
  kind: deps
  text: |-
    Depends on #55 and #56.
  links: ['this depends-on #55', 'this depends-on #56']
- where: comment
  kind: proposal
  text: |-
    What about a `--quiet` flag instead? Then nobody's scripts break and we don't need another environment variable.
  links: []
- where: comment
  kind: review-ping
  text: |-
    @jolanta could you have a look at #34 when you have a minute? It touches the same file and I'd like to avoid conflicts.
  links: ['mentions #34']
- where: comment
  kind: epic
  text: |-
    Added #74 and #75 as sub-issues of this one, that should cover the mobile part.
  links: ['#74 part-of this', '#75 part-of this']
- where: comment
  kind: fix-pr
  text: |-
    I've opened #62, which fixes this. Tested on Fedora and Debian.
  links: ['#62 closes this']
- where: comment
  kind: should-fix
  text: |-
    #41 should fix this, can you try the branch?
  links: ['mentions #41']
  debatable: 'hedged: "should fix" may be read as a closing link or only a hope'
- where: comment
  kind: rebase
  text: |-
    I'll rebase my branch once #23 is in.
  links: ['mentions #23']
  debatable: a plan to rebase may or may not mean that the item waits
- where: comment
  kind: favour
  text: |-
    Closing in favour of #49, which has a better description of the same crash.
  links: ['this duplicates #49']
  debatable: '"in favour of ... the same crash" reads as a duplicate to many, not to all'
- where: comment
  kind: plan-others
  text: |-
    The signals team plans to build their alerting on octo/signals#3, so we may get this for free next quarter.
  links: [mentions octo/signals#3]
- where: comment
  kind: ci
  text: |-
    CI is red because of the runner image update, not because of your change. I restarted the job.
  links: []
- where: comment
  kind: unblock-date
  text: |-
    Quick update for the people watching: the vendor delivered the certificates, I'm installing them this afternoon.
  links: []
- where: comment
  kind: see
  text: |-
    See my comment in #18, the short version is that the API can't tell us which rows changed.
  links: ['mentions #18']
- where: comment
  kind: agent-verify
  text: |-
    Verified on staging with build 2214:

    1. Log in as a guest → redirected as expected
    2. Log in as an admin → OK
    3. Session expiry → OK

    Closing.
  links: []
- where: comment
  kind: blocked-two
  text: |-
    Blocked on two things right now: #64 for the permissions and octo/ferry#30 for the new image.
  links: ['this depends-on #64', this depends-on octo/ferry#30]
- where: comment
  kind: backport
  text: |-
    Can we get a backport to 3.x? We can't upgrade before summer.
  links: []
- where: comment
  kind: feeds
  text: |-
    The report generated here feeds #46, so please keep the column names stable.
  links: ['maybe this feeds #46']
- where: comment
  kind: first
  text: |-
    #53 has to land before this one. It renames half of the functions I'd touch.
  links: ['this depends-on #53']
- where: comment
  kind: confusion
  text: |-
    Sorry, wrong issue. That comment was meant for #70.
  links: ['mentions #70']
- where: comment
  kind: agent-dup
  text: |-
    I compared this report with the open issues. It is a duplicate of #33: same error code, same version, same trace. I added the reporter's log there.
  links: ['this duplicates #33']
- where: comment
  kind: root-cause
  text: |-
    Found it. `close()` is called twice when the context manager exits with an exception, and the second call raises. Patch coming tonight.
  links: []
- where: comment
  kind: second-language
  text: |-
    Hello, I have the same problem since the update of yesterday. With the version before it was working fine. Someone have a solution?
  links: []
- where: comment
  kind: second-language
  text: |-
    I make the change but I can not finish, this issue depend on #26 and it is not merged yet.
  links: ['this depends-on #26']
- where: comment
  kind: second-language
  text: |-
    Thank you for fast answer! I tested with the last version and now is working. You can close.
  links: []
- where: comment
  kind: second-language
  text: |-
    For me it is duplicate of #57, the error message is exactly same.
  links: ['this duplicates #57']
- where: comment
  kind: second-language
  text: |-
    We are waiting the merge of #38 for continue this task. After I will do the tests.
  links: ['this depends-on #38']
- where: comment
  kind: second-language
  text: |-
    I think is related with #67, but I am not sure. In my machine the both errors appear in same time.
  links: ['mentions #67']
- where: comment
  kind: second-language
  text: |-
    Please can you explain me how to activate the option? In the documentation I don't find nothing.
  links: []
- where: comment
  kind: reproduction
  text: |-
    Je reproduis aussi, sous Ubuntu 22.04 avec la 2.3.0. Pas de souci avec la 2.2.
  links: []
- where: comment
  kind: doublon
  text: |-
    Doublon de #12, je ferme.
  links: ['this duplicates #12']
- where: comment
  kind: bloque
  text: |-
    Toujours bloqué par #40, on n'a pas encore les accès à la base de recette.
  links: ['this depends-on #40']
- where: comment
  kind: corrige
  text: |-
    Corrigé par #65, ce sera dans la prochaine version.
  links: ['#65 closes this']
- where: comment
  kind: question
  text: |-
    Est-ce que c'est lié à #21 ? Ça ressemble beaucoup.
  links: ['mentions #21']
- where: comment
  kind: merci
  text: |-
    Merci pour le retour ! Peux-tu joindre le fichier de conf (sans les mots de passe) ?
  links: []
- where: comment
  kind: attente
  text: |-
    En attente de octo/ferry#8, leur nouvelle API n'est pas encore en production.
  links: [this depends-on octo/ferry#8]
- where: comment
  kind: reunion
  text: |-
    Vu en réunion ce matin : on garde l'ancien écran jusqu'en septembre, et on prévient les utilisateurs par mail.
  links: []
- where: comment
  kind: debloque
  text: |-
    #32 est mergée, on peut reprendre ici.
  links: ['mentions #32']
- where: comment
  kind: depend
  text: |-
    Ce ticket dépend de #15 et de #16, je le passe au prochain sprint.
  links: ['this depends-on #15', 'this depends-on #16']
- where: comment
  kind: agent-bilan
  text: |-
    **Bilan de la session**

    - Import CSV : terminé, 12 tests ajoutés
    - Import XLSX : pas commencé
    - Branche : `agent/import`

    Aucun blocage.
  links: []
- where: comment
  kind: passation
  text: |-
    Je passe la main à Karim, je suis en congés dès demain. Il reste la traduction des messages d'erreur et la doc. Voir aussi #43 pour le contexte.
  links: ['mentions #43']
- where: comment
  kind: bloquant
  text: |-
    Attention, ce ticket bloque #60. Si quelqu'un peut le prendre avant mercredi, ce serait top.
  links: ['#60 depends-on this']
- where: comment
  kind: negation
  text: |-
    Non, ça ne dépend pas de #22, on peut avancer tout de suite.
  links: ['mentions #22']
- where: comment
  kind: partie
  text: |-
    Je rattache ce ticket à l'epic #4.
  links: ['this part-of #4']
- where: comment
  kind: contournement
  text: |-
    En attendant, vous pouvez vider le cache à la main :

    ```
    rm -rf ~/.cache/ferry
    ```
  links: []
- where: comment
  kind: doublon-inverse
  text: |-
    #69 est un doublon de ce ticket, j'ai recopié la capture d'écran ici.
  links: ['#69 duplicates this']
- where: comment
  kind: cite
  text: |-
    > Il faut attendre #50, non ?

    Non, c'est réglé depuis hier.
  links: []
- where: comment
  kind: relance
  text: |-
    Des nouvelles ? On a encore eu le cas ce matin chez deux clients.
  links: []
- where: comment
  kind: besoin
  text: |-
    On a besoin de #37 avant de pouvoir commencer, le modèle de données va encore changer.
  links: ['this depends-on #37']
- where: comment
  kind: agent-rapport
  text: |-
    J'ai trouvé la cause : la date est lue au format américain quand la locale n'est pas définie. Correction et tests poussés dans #54.
  links: ['mentions #54']
- where: comment
  kind: test
  text: |-
    Testé sur la recette, c'est bon pour moi. Je ferme.
  links: []
- where: comment
  kind: passe
  text: |-
    Pour info, on était bloqués par #7 jusqu'à la semaine dernière, d'où le retard. Ça avance maintenant.
  links: ['mentions #7']
- where: comment
  kind: avis
  text: |-
    Plutôt d'accord avec la deuxième option, plus simple à expliquer. La première avait déjà été écartée dans #18.
  links: ['mentions #18']
- where: comment
  kind: suspendu
  text: |-
    Je mets en pause : impossible d'avancer tant que #29 n'est pas terminé.
  links: ['this depends-on #29']
- where: comment
  kind: meme
  text: |-
    C'est un doublon de octo/signals#6, le problème vient de leur côté.
  links: [this duplicates octo/signals#6]
- where: comment
  kind: suite
  text: |-
    J'ai ouvert #76 pour la partie mobile, on garde celui-ci pour le web.
  links: ['mentions #76']
- where: comment
  kind: pr-corrige
  text: |-
    La PR #80 corrige ce bug. Elle attend une relecture.
  links: ['#80 closes this']
- where: comment
  kind: condition
  text: |-
    Si #9 est accepté, on n'aura plus besoin de ce ticket.
  links: ['mentions #9']
- where: comment
  kind: priorite
  text: |-
    Je baisse la priorité, personne d'autre n'a signalé le problème depuis deux mois.
  links: []
- where: comment
  kind: agent-bloque
  text: |-
    Travail interrompu.

    Bloqué par : #48
    Fait : le formulaire et sa validation
    Reste à faire : l'envoi du mail de confirmation
  links: ['this depends-on #48']
- where: comment
  kind: precision
  text: |-
    Petite précision : ça n'arrive que si on a plus de 100 lignes dans le tableau.
  links: []
- where: comment
  kind: relecture
  text: |-
    J'ai relu la proposition, deux détails :
    - le nom `opts` est trop vague
    - il manque le cas où la liste est vide

    Sinon ok pour moi.
  links: []
- where: comment
  kind: ordre
  text: |-
    Il faut d'abord merger #83, sinon on aura des conflits partout. Je laisse ce ticket en attente.
  links: ['this depends-on #83']
- where: issue
  kind: bug
  text: |-
    **Describe the bug**
    The sidebar disappears after resizing the window.

    **To reproduce**
    1. Open any project
    2. Make the window narrower than 800 px
    3. Make it wide again

    **Expected behavior**
    The sidebar comes back.

    **Version:** 3.2.0, Firefox 126
  links: []
- where: issue
  kind: task
  text: |-
    Add a `--json` flag to `list`.

    Part of #10.
  links: ['this part-of #10']
- where: issue
  kind: field
  text: |-
    Write the migration for the new users table.

    Depends on: #21
    Blocks: #23, #24
  links: ['this depends-on #21', '#23 depends-on this', '#24 depends-on this']
- where: issue
  kind: epic
  text: |-
    Tracking issue for dark mode.

    Sub-issues:
    - [x] #31
    - [x] #32
    - [ ] #33
    - [ ] #34
  links: ['#31 part-of this', '#32 part-of this', '#33 part-of this', '#34 part-of this']
- where: issue
  kind: feature
  text: |-
    It would be great if I could sort the table by more than one column. Right now I export everything to a spreadsheet just for that.
  links: []
- where: issue
  kind: follow-up
  text: |-
    Follow-up to #45: we still need a test for the empty list.
  links: ['mentions #45']
- where: issue
  kind: template
  text: |-
    ### Is there an existing issue for this?

    - [x] I have searched the existing issues

    ### Current behavior

    `ferry sync` exits with code 0 even when the upload failed.

    ### Expected behavior

    A non-zero exit code.

    ### Anything else?

    Happens on every run. #13 sounds related.
  links: ['mentions #13']
- where: issue
  kind: agent-task
  text: |-
    ## Goal
    Replace the hand-written date parser with the standard library.

    ## Acceptance
    - all tests in `tests/dates` pass
    - no new dependency

    ## Depends on
    - #17
  links: ['this depends-on #17']
- where: issue
  kind: crash
  text: |-
    App crashes on start after the update to 1.14.

    ```
    Traceback (most recent call last):
      File "app.py", line 40, in <module>
    KeyError: 'theme'
    ```

    Deleting the settings file helps.
  links: []
- where: issue
  kind: blocked
  text: |-
    Switch the nightly job to the new runners. Blocked by octo/ferry#5, they have to give us the quota first.
  links: [this depends-on octo/ferry#5]
- where: issue
  kind: docs
  text: |-
    The install page says `pip install signals`, but the package is called `octo-signals`.
  links: []
- where: issue
  kind: template-comment
  text: |-
    <!-- Please link related issues, for example: Blocked by #12 -->

    The search box loses focus after every key press on iPad.
  links: []
- where: issue
  kind: release
  text: |-
    Release checklist 2.8

    - [ ] changelog
    - [ ] bump version
    - [ ] tag and publish
    - [ ] announce in the forum

    To be mentioned in the notes: #40, #42, #47
  links: ['mentions #40', 'mentions #42', 'mentions #47']
- where: issue
  kind: subtask
  text: |-
    Sub-task of #6: design the empty state for the inbox.
  links: ['this part-of #6']
- where: issue
  kind: flaky
  text: |-
    `test_reconnect` is flaky, it failed 4 times out of the last 30 runs on main. Probably the fixed 1 s sleep.
  links: []
- where: issue
  kind: parent
  text: |-
    Parent: #2

    Collect the translations that are missing in the checkout and hand them to the translators.
  links: ['this part-of #2']
- where: issue
  kind: refactor
  text: |-
    `utils.py` has grown to 2,000 lines. Let's split it by topic (dates, paths, text). No change in behavior.
  links: []
- where: issue
  kind: spun-off
  text: |-
    Came up in the review of #50. The timeout is hard-coded in three places, we should read it from the config.
  links: ['mentions #50']
- where: issue
  kind: question
  text: |-
    How do I run the tests without Docker? The contributing guide only describes the Docker way.
  links: []
- where: issue
  kind: needs
  text: |-
    Show the delivery date in the order overview.

    This needs the new field from #38, so don't start before that's merged.
  links: ['maybe this depends-on #38']
- where: issue
  kind: regression
  text: |-
    Since 6.0 the progress bar is printed to stdout instead of stderr, which breaks our pipes. I think #61 changed it.
  links: ['mentions #61']
- where: issue
  kind: relation-none
  text: |-
    Let admins rename a workspace.

    Depends on: none
    Related: #19
  links: ['mentions #19']
- where: issue
  kind: agent-finding
  text: |-
    While working on #26 I noticed that `load_config()` swallows all exceptions. A typo in the file leads to the defaults without any warning.

    Suggestion: catch only `FileNotFoundError`.
  links: ['mentions #26']
- where: issue
  kind: memory
  text: |-
    Memory grows by about 50 MB per hour when the watcher is on. After a weekend the process gets killed. Heap dump is available if you need it.
  links: []
- where: issue
  kind: epic-prose
  text: |-
    Umbrella issue for the move to Postgres. It consists of #51, #52 and #53.
  links: ['#51 part-of this', '#52 part-of this', '#53 part-of this']
- where: issue
  kind: deprecate
  text: |-
    Remove the v1 endpoints. They've been deprecated since 2022 and the logs show no calls in the last 90 days.
  links: []
- where: issue
  kind: blocks
  text: |-
    The staging certificate expires on the 14th and has to be renewed.

    This blocks #29.
  links: ['#29 depends-on this']
- where: issue
  kind: duplicate-checked
  text: |-
    Export to PDF cuts off the last column.

    I looked at #7 and #8 before posting, they're about margins and don't help here.
  links: ['mentions #7', 'mentions #8']
- where: issue
  kind: field-epic
  text: |-
    **Epic:** #15
    **Estimate:** 3 points

    As a driver I want to see my next stop on the lock screen.
  links: ['this part-of #15']
- where: issue
  kind: ux
  text: |-
    The "Delete" and "Duplicate" buttons are next to each other and look the same. I've deleted two reports by accident this week.
  links: []
- where: issue
  kind: after
  text: |-
    Turn on the strict type checks for `core/`.

    Can only be done after #44 and #46 are in.
  links: ['this depends-on #44', 'this depends-on #46']
- where: issue
  kind: typo
  text: |-
    Small typo on the pricing page: "per moth".
  links: []
- where: issue
  kind: proposal
  text: |-
    **Problem**
    Plugins can't tell whether they run in a preview.

    **Proposal**
    Pass a `mode` argument to `setup()`.

    **Alternatives**
    An environment variable, as suggested in #3.
  links: ['mentions #3']
- where: issue
  kind: agent-child
  text: |-
    Created from the plan in #9.

    **Task:** add rate limiting to the public endpoints.
    **Blocked by:** #70
    **Done when:** the load test shows 429 above 100 requests per second.
  links: ['mentions #9', 'this depends-on #70']
- where: issue
  kind: offline
  text: |-
    Please add an offline mode. I travel a lot by train and the app is unusable in tunnels.
  links: []
- where: issue
  kind: code-only
  text: |-
    The commit hook rejects valid messages:

    ```
    $ git commit -m "fix #12: handle empty input"
    error: message must start with a type
    ```

    According to the docs this should be allowed.
  links: []
- where: issue
  kind: coordinate
  text: |-
    Rename the `user_id` header to `account_id`.

    Coordinates with: octo/signals#20
  links: [this coordinates octo/signals#20]
- where: issue
  kind: requires
  text: |-
    Add single sign-on for the admin area. Requires LOCK#11.
  links: [this depends-on LOCK#11]
- where: issue
  kind: ci
  text: |-
    The Windows build takes 48 minutes, Linux takes 9. Most of the time goes into installing the SDK, we should cache that.
  links: []
- where: issue
  kind: past-fix
  text: |-
    The bug from #20 is back: after a restart all the tags are gone. Version 4.4.1, installed from the deb package.
  links: ['mentions #20']
- where: issue
  kind: list
  text: |-
    Things I stumbled over as a new contributor:

    - the setup script needs Python 3.11 but doesn't say so
    - `make lint` fails on a fresh clone
    - the architecture page is a 404
  links: []
- where: issue
  kind: waits
  text: |-
    Publish the Helm chart.

    Waiting on octo/ferry#17 for the signing key.
  links: [this depends-on octo/ferry#17]
- where: issue
  kind: api
  text: |-
    `GET /orders?limit=0` returns all the orders. I'd expect an empty list or a 400.
  links: []
- where: issue
  kind: tasks
  text: |-
    Clean up after the 5.0 release

    - [ ] delete the release branch
    - [ ] close the milestone
    - [ ] #67
  links: ['#67 part-of this']
  debatable: a bare item in a task list may be a sub-issue or only a reminder
- where: issue
  kind: split-off
  text: |-
    Split off from #30 to keep that one small. Here we only deal with the e-mail templates.
  links: ['mentions #30']
  debatable: '"split off from" may be read as part of the older item'
- where: issue
  kind: dependency-alert
  text: |-
    `yamlish` 2.1 has a known vulnerability (high). We use it only in the build, but let's upgrade anyway. 2.1.4 has the fix.
  links: []
- where: issue
  kind: agent-plan
  text: |-
    ## Summary
    Index the archive so that search also finds closed tickets.

    ## Links
    - Part of: #5
    - Depends on: #11
    - Related: octo/signals#2

    ## Notes
    Expect about 2 GB of index data.
  links: ['this part-of #5', 'this depends-on #11', mentions octo/signals#2]
- where: issue
  kind: a11y
  text: |-
    Screen readers announce every icon as "image". The icons next to a label should be hidden from them.
  links: []
- where: issue
  kind: implement
  text: |-
    Write the retry logic. This implements the proposal in #14.
  links: ['maybe this implements #14']
- where: issue
  kind: uncertain
  text: |-
    The nightly import takes twice as long since last week. Maybe it's because of #56, maybe the data has just grown. Somebody with access to the metrics should check.
  links: ['mentions #56']
- where: issue
  kind: second-language
  text: |-
    When I click in the button "Save", nothing happens. In the console I see error 500. I use Chrome last version.
  links: []
- where: issue
  kind: second-language
  text: |-
    Hi, it is possible to add the support of the Turkish language? I can help with the translation.
  links: []
- where: issue
  kind: second-language
  text: |-
    We must to update the library of payment before the end of the year. This task is blocked by #39 because the new version need Node 20.
  links: ['this depends-on #39']
- where: issue
  kind: second-language
  text: |-
    After install the version 2.0 all my filters are disappeared. I saw #36 but is not the same, there the filters are only hidden.
  links: ['mentions #36']
- where: issue
  kind: second-language
  text: |-
    This is a part of #1. Here we do only the page of login, the others pages have their own issue.
  links: ['this part-of #1']
- where: issue
  kind: bug
  text: |-
    Le bouton « Exporter » ne fait rien sur Safari. Aucune erreur dans la console.

    Version 5.3.1, macOS 14.
  links: []
- where: issue
  kind: tache
  text: |-
    Ajouter le champ « date de livraison » au formulaire de commande.

    Dépend de #27.
  links: ['this depends-on #27']
- where: issue
  kind: champs
  text: |-
    **Epic :** #8
    **Bloqué par :** #34
    **Charge :** 2 jours

    Mettre en place l'envoi des relances automatiques.
  links: ['this part-of #8', 'this depends-on #34']
- where: issue
  kind: evolution
  text: |-
    Ce serait pratique de pouvoir dupliquer un devis. Aujourd'hui il faut tout ressaisir.
  links: []
- where: issue
  kind: suite
  text: |-
    Suite à #41 : il reste à traiter le cas des comptes supprimés.
  links: ['mentions #41']
- where: issue
  kind: epic
  text: |-
    Ticket chapeau pour la refonte du tableau de bord.

    Sous-tâches :
    - [ ] #55
    - [ ] #56
    - [x] #57
  links: ['#55 part-of this', '#56 part-of this', '#57 part-of this']
- where: issue
  kind: modele
  text: |-
    ### Description
    L'import s'arrête à la ligne 1000 sans message.

    ### Étapes
    1. Importer un fichier de plus de 1000 lignes
    2. Regarder le total

    ### Résultat attendu
    Toutes les lignes sont importées.

    ### Tickets liés
    #12
  links: ['mentions #12']
- where: issue
  kind: doc
  text: |-
    La page d'installation parle encore de la version 1. Il faudrait la mettre à jour, les nouveaux s'y perdent.
  links: []
- where: issue
  kind: bloque
  text: |-
    Passer les tests de nuit sur les nouveaux serveurs.

    Bloqué par octo/ferry#22 (ouverture des ports).
  links: [this depends-on octo/ferry#22]
- where: issue
  kind: lenteur
  text: |-
    La recherche met plus de 10 secondes depuis lundi. Avant c'était instantané.
  links: []
- where: issue
  kind: agent
  text: |-
    ## Objectif
    Remplacer l'ancien client HTTP.

    ## Dépendances
    - Dépend de : #63
    - Bloque : #64

    ## Critères
    - tous les tests passent
    - plus aucun appel à `old_client`
  links: ['this depends-on #63', '#64 depends-on this']
- where: issue
  kind: partie
  text: |-
    Fait partie de #3.

    Traduire les mails de bienvenue en espagnol et en italien.
  links: ['this part-of #3']
- where: issue
  kind: constat
  text: |-
    En travaillant sur #58 j'ai vu que les logs contiennent les adresses mail en clair. À masquer.
  links: ['mentions #58']
- where: issue
  kind: question
  text: |-
    Comment changer la langue de l'interface ? Je ne trouve pas l'option dans les préférences.
  links: []
- where: issue
  kind: attente
  text: |-
    Mettre en ligne la nouvelle page de tarifs. À faire une fois #71 terminé, pas avant.
  links: ['this depends-on #71']
- where: issue
  kind: menage
  text: |-
    Supprimer les vieux scripts du dossier `tools/`, plus personne ne s'en sert.
  links: []
- where: issue
  kind: aucun
  text: |-
    Permettre de trier les factures par montant.

    Dépendances : aucune
    Voir aussi : #48, #49
  links: ['mentions #48', 'mentions #49']
- where: issue
  kind: version
  text: |-
    Préparation de la 3.5

    - [ ] notes de version
    - [ ] tests sur la recette
    - [ ] mise en production le 12

    Tickets inclus dans les notes : #72, #73
  links: ['mentions #72', 'mentions #73']
- where: issue
  kind: retour
  text: |-
    Le bug de #16 est revenu : les accents sont remplacés par des « ? » dans les PDF.
  links: ['mentions #16']
- where: issue
  kind: besoin
  text: |-
    Afficher le solde de congés sur la page d'accueil. Nécessite l'API de octo/signals#15.
  links: [maybe this depends-on octo/signals#15]
- where: issue
  kind: plantage
  text: |-
    L'appli plante au démarrage après la mise à jour.

    ```
    Erreur : fichier de thème introuvable
    ```

    En réinstallant, ça remarche.
  links: []
- where: issue
  kind: sous-tache
  text: |-
    Sous-tâche de #20 : écrire les tests du panier.
  links: ['this part-of #20']
- where: pull
  kind: closes
  text: |-
    Closes #12
  links: ['this closes #12']
- where: pull
  kind: prose
  text: |-
    Fixes #31.

    The file handle was never closed when the upload failed. Added a regression test.
  links: ['this closes #31']
- where: pull
  kind: bump
  text: |-
    Bumps `requestly` from 2.31.0 to 2.32.3.

    Release notes:
    - Fixed a bug with redirects ([#54](https://requestly.example.org/changes/54))
    - Dropped Python 3.7
  links: []
- where: pull
  kind: template
  text: |-
    ## What does this PR do?
    Adds pagination to the audit log.

    ## Related issue
    Closes #45

    ## Checklist
    - [x] tests
    - [x] docs
    - [ ] changelog
  links: ['this closes #45']
- where: pull
  kind: stacked
  text: |-
    Stacked on #60, please review that one first. Only the last two commits are new.
  links: ['this depends-on #60']
- where: pull
  kind: list-close
  text: |-
    Closes #2, #3 and #4.

    All three had the same cause, a missing null check in the renderer.
  links: ['this closes #2', 'mentions #3', 'mentions #4']
- where: pull
  kind: typo
  text: |-
    Fix a typo in the readme.
  links: []
- where: pull
  kind: agent
  text: |-
    ## Summary
    - Replace the polling loop with a websocket
    - Reconnect with backoff
    - 14 new tests

    ## Test plan
    - [x] `make test`
    - [x] manual test against staging

    Fixes #77
  links: ['this closes #77']
- where: pull
  kind: refs
  text: |-
    Refs #18. Doesn't solve it completely, but the common case is fast now.
  links: ['mentions #18']
- where: pull
  kind: draft
  text: |-
    Draft, do not merge yet. Depends on octo/ferry#25.
  links: [this depends-on octo/ferry#25]
- where: pull
  kind: part
  text: |-
    Part of #9.

    This only moves files around, no functional changes. Next step will be the imports.
  links: ['this part-of #9']
- where: pull
  kind: two-keywords
  text: |-
    fixes #21, fixes #22
  links: ['this closes #21', 'this closes #22']
- where: pull
  kind: revert
  text: |-
    Reverts #49.

    It broke the login for everybody with two-factor turned on.
  links: ['mentions #49']
- where: pull
  kind: template-empty
  text: |-
    <!-- Thanks for your contribution! -->
    <!-- Link the issue here: Fixes #123 -->

    Update the logo in the footer.
  links: []
- where: pull
  kind: resolves
  text: |-
    Resolves: #36

    Turns out the retry counter was shared between all clients. Each client has its own now.
  links: ['this closes #36']
- where: pull
  kind: release
  text: |-
    Release 1.9.0

    ### Added
    - CSV export (#50)
    - Keyboard shortcuts (#53)

    ### Changed
    - Faster start (#55)
  links: ['mentions #50', 'mentions #53', 'mentions #55']
- where: pull
  kind: other-repo
  text: |-
    Fixes octo/ferry#11

    The gateway sends the header in lower case, so we compare without case now.
  links: [this closes octo/ferry#11]
- where: pull
  kind: url
  text: |-
    Closes https://github.com/octo/signals/issues/16

    Adds the missing field to the event.
  links: [this closes octo/signals#16]
- where: pull
  kind: refactor
  text: |-
    Pull the validation out of the controller into its own module. No behavior change, tests untouched.
  links: []
- where: pull
  kind: fix-for
  text: |-
    Fix for the crash reported in #28. The list can be empty when the user has no projects.
  links: ['mentions #28']
- where: pull
  kind: implements
  text: |-
    Implements #40.

    The API follows what we agreed on there: one endpoint, cursor-based, max 100 items per page.
  links: ['this implements #40']
- where: pull
  kind: partial
  text: |-
    Partially fixes #65 (only the Linux part, Windows follows next week).
  links: ['this closes #65']
- where: pull
  kind: agent-report
  text: |-
    I updated the three deprecated calls that CI complained about and ran the complete test suite: 612 passed, 4 skipped.

    No public API was changed.
  links: []
- where: pull
  kind: blocked-and-closes
  text: |-
    Closes #71
    Blocked by #70
  links: ['this closes #71', 'this depends-on #70']
- where: pull
  kind: screenshots
  text: |-
    New empty state for the inbox, as designed by Lena. Screenshots are in the design doc.

    Follow-up to #42.
  links: ['mentions #42']
- where: pull
  kind: bump
  text: |-
    chore(deps): update dependency eslint-ish to v9

    This PR was generated automatically. Merge it when the checks are green, or close it to ignore this version.
  links: []
- where: pull
  kind: alternative
  text: |-
    Alternative to #34 with less code. Happy to close either one.
  links: ['mentions #34']
- where: pull
  kind: uses
  text: |-
    Adds a progress bar to the import dialog. Uses the event stream from #57.

    Closes #58
  links: ['maybe this uses #57', 'this closes #58']
- where: pull
  kind: ci
  text: |-
    Cache the SDK in the Windows job. Build time goes from 48 to 17 minutes.

    Closes #83
  links: ['this closes #83']
- where: pull
  kind: mid-sentence
  text: |-
    This adds the missing index and therefore fixes #5. On my machine the query drops from 3 s to 20 ms.
  links: ['this closes #5']
- where: pull
  kind: issue-word
  text: |-
    Translates the settings page into Dutch.

    Issue: #62
  links: ['mentions #62']
- where: pull
  kind: template-full
  text: |-
    **Type of change**
    - [ ] Bug fix
    - [x] New feature

    **Description**
    Users can now upload an avatar.

    **Issue**
    Closes #14

    **Depends on**
    #13
  links: ['this closes #14', 'this depends-on #13']
- where: pull
  kind: after
  text: |-
    Should be merged after #66, which adds the column.
  links: ['this depends-on #66']
- where: pull
  kind: docs
  text: |-
    Document the `strict` option and its default. Came up in #24.
  links: ['mentions #24']
- where: pull
  kind: backport
  text: |-
    Backport of #39 to the 3.x branch. Clean cherry-pick.
  links: ['mentions #39']
- where: pull
  kind: agent-limits
  text: |-
    ### Changes
    - `scheduler.go`: jobs are sorted by deadline
    - `scheduler_test.go`: covers equal deadlines

    ### Not included
    The UI for this, see #20.

    Closes #19
  links: ['mentions #20', 'this closes #19']
- where: pull
  kind: close-colon
  text: |-
    Fix: #26

    Trim the input before comparing.
  links: ['this closes #26']
- where: pull
  kind: requires
  text: |-
    Requires LOCK#7 to be deployed first, otherwise the new calls get a 403.
  links: [this depends-on LOCK#7]
- where: pull
  kind: history
  text: |-
    Since #30 the tooltips are cut off on small screens. This gives them a max width.
  links: ['mentions #30']
- where: pull
  kind: lint
  text: |-
    Run the formatter on everything. Reviewing with whitespace hidden makes it a lot shorter.
  links: []
- where: pull
  kind: unblocks
  text: |-
    Exposes the session id in the plugin API.

    Blocks #81, so a quick review would be nice.
  links: ['#81 depends-on this']
- where: pull
  kind: sec
  text: |-
    Escape the user name in the e-mail templates. Thanks to the reporter for the careful write-up.
  links: []
- where: pull
  kind: addresses
  text: |-
    Addresses the review comments from #47: better names, and the constant moved to the config.
  links: ['mentions #47']
- where: pull
  kind: three
  text: |-
    Closes #6
    Closes #7
    Related to octo/signals#9
  links: ['this closes #6', 'this closes #7', mentions octo/signals#9]
- where: pull
  kind: test-only
  text: |-
    Adds a failing test for #68. I don't know how to fix it, maybe somebody else does.
  links: ['mentions #68']
- where: pull
  kind: integrates
  text: |-
    Integrates octo/signals#10 into our dashboard. It's behind the `alerts` flag for now.
  links: [this integrates octo/signals#10]
- where: pull
  kind: question
  text: |-
    Small cleanup of the Dockerfile. Does this conflict with #75? If so I can wait.
  links: ['mentions #75']
- where: pull
  kind: merged-dep
  text: |-
    Rebased now that #51 is merged. Ready for review.

    Fixes #52
  links: ['mentions #51', 'this closes #52']
- where: pull
  kind: code
  text: |-
    Accept the short form in commit messages, so `fixes #12` works as well as `Fixes: #12`.
  links: []
- where: pull
  kind: feature
  text: |-
    Add `--since` to the `log` command:

    ```
    ferry log --since yesterday
    ```

    Closes #88
  links: ['this closes #88']
- where: pull
  kind: second-language
  text: |-
    I correct the translation of the menu in Polish. It is my first contribution, please tell me if something is wrong.
  links: []
- where: pull
  kind: second-language
  text: |-
    This PR add the validation of the phone number. Fixes #46.
  links: ['this closes #46']
- where: pull
  kind: second-language
  text: |-
    I have add the tests that was missing. It need the PR #78 merged before, because I use the new fixtures.
  links: ['this depends-on #78']
- where: pull
  kind: ferme
  text: |-
    Closes #23

    Le total ne tenait pas compte de la remise.
  links: ['this closes #23']
- where: pull
  kind: correction
  text: |-
    Corrige l'affichage des dates sur mobile.

    Fixes #37
  links: ['this closes #37']
- where: pull
  kind: modele
  text: |-
    ## Description
    Ajout de la pagination sur la liste des clients.

    ## Ticket
    Closes #44

    ## Tests
    - [x] unitaires
    - [x] manuel sur la recette
  links: ['this closes #44']
- where: pull
  kind: depend
  text: |-
    À merger après #59, cette branche part de là.
  links: ['this depends-on #59']
- where: pull
  kind: typo
  text: |-
    Corrige deux fautes dans la page d'accueil.
  links: []
- where: pull
  kind: partie
  text: |-
    Fait partie de #10 (étape 1 sur 3). On déplace juste les fichiers, rien d'autre ne change.
  links: ['this part-of #10']
- where: pull
  kind: agent
  text: |-
    ## Résumé
    - nouveau client HTTP avec reprise automatique
    - 11 tests ajoutés, tous passent

    ## Liens
    - Dépend de #61
    - Voir aussi #62
  links: ['this depends-on #61', 'mentions #62']
- where: pull
  kind: maj
  text: |-
    Mise à jour des dépendances mineures. Les tests passent, rien à signaler.
  links: []
- where: pull
  kind: ref
  text: |-
    Réf. #29. Il restera la partie serveur à faire dans une autre PR.
  links: ['mentions #29']
- where: pull
  kind: version
  text: |-
    Version 2.6.0

    - Export PDF (#32)
    - Nouveau menu (#35)
    - Divers petits correctifs
  links: ['mentions #32', 'mentions #35']
- where: pull
  kind: ferme-fr
  text: |-
    Ferme #67.

    La requête ne filtrait pas les comptes archivés.
  links: ['this closes #67']
- where: pull
  kind: bloque
  text: |-
    Brouillon, bloqué par octo/ferry#19 pour l'instant. Les retours sont déjà les bienvenus.
  links: [this depends-on octo/ferry#19]
- where: pull
  kind: annule
  text: |-
    Annule #74, qui faisait planter l'import en production.
  links: ['mentions #74']
- where: pull
  kind: deux
  text: |-
    Fixes #80, #82

    Même cause pour les deux : le fuseau horaire n'était pas pris en compte.
  links: ['this closes #80', 'mentions #82']
- where: pull
  kind: refacto
  text: |-
    Petit nettoyage du module de facturation avant d'attaquer la suite. Aucun changement visible.
  links: []
- where: pull
  kind: implemente
  text: |-
    Implémente #53, avec les noms de champs décidés dans les commentaires.
  links: ['this implements #53']
- where: pull
  kind: retours
  text: |-
    Prise en compte des retours faits sur #27 : libellés plus courts et bouton déplacé à droite.
  links: ['mentions #27']
- where: pull
  kind: resolves
  text: |-
    Resolves #85

    On attendait la réponse du serveur deux fois. Gain d'environ 300 ms par page.
  links: ['this closes #85']
- where: comment
  kind: status
  text: |-
    Design is approved. I can't begin with the frontend before #24 is finished, so this stays in the backlog for now.
  links: ['this depends-on #24']
- where: comment
  kind: dup
  text: |-
    This is a duplicate of octo/ferry#2, the fix has to happen over there. Closing here.
  links: [this duplicates octo/ferry#2]
- where: comment
  kind: agent-epic
  text: |-
    Plan created. This issue now has three sub-issues:

    - #85 schema
    - #86 API
    - #87 UI
  links: ['#85 part-of this', '#86 part-of this', '#87 part-of this']
- where: comment
  kind: fixed
  text: |-
    Fixed by #79. Sorry it took so long!
  links: ['#79 closes this']
- where: issue
  kind: blocked
  text: |-
    Upgrade to React 19.

    Blocked by #43, the date picker doesn't support it yet.
  links: ['this depends-on #43']
- where: issue
  kind: subtask
  text: |-
    Move the invoice e-mails to the new template.

    Sub-issue of #37, see there for the wording.
  links: ['this part-of #37']
- where: issue
  kind: fields
  text: |-
    **Type:** task
    **Priority:** high
    **Depends on:** #18, octo/signals#4
    **Owner:** @petra

    Send an alert when the queue is longer than 500 jobs.
  links: ['this depends-on #18', this depends-on octo/signals#4]
- where: issue
  kind: blocker
  text: |-
    The test database is full, nobody can run the integration tests. This is blocking #41 and #42.
  links: ['#41 depends-on this', '#42 depends-on this']
- where: issue
  kind: agent-subtask
  text: |-
    **Parent:** #60
    **Scope:** `billing/export.py` only

    Write the export as a stream, so that large accounts don't run out of memory.
  links: ['this part-of #60']
- where: issue
  kind: epic-short
  text: |-
    Everything we need for the beta.

    Child issues: #11, #12, #15
  links: ['#11 part-of this', '#12 part-of this', '#15 part-of this']
- where: issue
  kind: needs
  text: |-
    Show a map on the contact page. We need the cookie banner from #54 before this can go live.
  links: ['maybe this depends-on #54']
- where: issue
  kind: possible-duplicate
  text: |-
    Uploading a photo from the phone rotates it by 90 degrees. Could be a duplicate of #23, but that one is marked as solved.
  links: ['mentions #23']
- where: issue
  kind: part
  text: |-
    This is part of the accessibility work in #35. The contrast of the grey labels is too low on the light theme.
  links: ['maybe this part-of #35']
- where: issue
  kind: waiting
  text: |-
    Turn off the old login page. Waiting for #72 because some customers still use it.
  links: ['this depends-on #72']
- where: issue
  kind: notifications
  text: |-
    I get every notification twice, once from the browser and once from the desktop app. Is there a way to turn off only one?
  links: []
- where: issue
  kind: prerequisite
  text: |-
    Delete the legacy importer.

    Prerequisites: #80 and #81
  links: ['this depends-on #80', 'this depends-on #81']
- where: issue
  kind: bloque
  text: |-
    Ajouter la connexion par SMS. On est bloqués par #46 : il n'y a pas encore de contrat avec l'opérateur.
  links: ['this depends-on #46']
- where: pull
  kind: closes
  text: |-
    Show the file size next to the name. Closes #33.
  links: ['this closes #33']
- where: pull
  kind: depends
  text: |-
    Adds the settings page for webhooks.

    Depends on #48. Closes #49.
  links: ['this depends-on #48', 'this closes #49']
- where: pull
  kind: agent
  text: |-
    Second of four PRs for #25.

    - moves the queries into `repo/`
    - no changes to the API
    - all checks green
  links: ['this part-of #25']
  debatable: '"second of four PRs for" reads as part of the item to many, to others only as a reference'
- where: pull
  kind: fixed
  text: |-
    Fixed #61 by checking the length first. Also removed an unused import.
  links: ['this closes #61']
