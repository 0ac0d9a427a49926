- where: pull
  kind: template
  text: |-
    ## What changed

    The upload queue keeps its order after a restart.

    ## Why

    Closes #12

    ## How I tried it

    - [x] unit tests
    - [x] killed the worker by hand, three times
    - [ ] Windows
  links: ['this closes #12']
- where: pull
  kind: field-table
  text: |-
    | Field | Value |
    |---|---|
    | Area | billing |
    | Depends on | #14 |
    | Reviewer | @mira |
    | Related | #15 |
  links: ['this depends-on #14', 'mentions #15']
- where: pull
  kind: bump-bot
  text: |-
    Updates `wharf-client` from 3.1.0 to 3.2.4.

    <details>
    <summary>What upstream says</summary>
    <blockquote>
    <h3>3.2.4</h3>
    <ul>
    <li>Fixes #41, sockets were left open</li>
    <li>Smaller bundle</li>
    </ul>
    </blockquote>
    </details>

    Merging this resolves #8, the open security alert for the old version.
  links: ['this closes #8']
- where: pull
  kind: bump-bot-table
  text: |-
    These packages have newer versions:

    | Package | From | To | Changes |
    |---|---|---|---|
    | tidewatch | `1.0.9` | `1.1.0` | [#7](https://git.example.org/tidewatch/merge/7) |
    | knots | `22.4` | `22.6` | <a href="https://knots.example.net/log?id=31">#31</a> |

    ⏰ I come by on Mondays before 6, as agreed in #2.
    ✋ Somebody has to press the button, I never merge myself.
  links: ['mentions #2']
- where: pull
  kind: agent-report
  text: |-
    ### Report of the agent

    **Task:** `ferryctl status` should exit with 1 when a berth is down
    **Outcome:** done, 4 files touched, no new warnings
    **Left alone:** the JSON output, since #18 is about to change it

    Fixes #19

    <sub>Session 4f2c, 11 minutes. A person has to approve this before it merges.</sub>
  links: ['this closes #19', 'mentions #18']
- where: pull
  kind: keywords-one-line
  text: |-
    fixes #21, fixes #22, part of #20
  links: ['this closes #21', 'this closes #22', 'this part-of #20']
- where: pull
  kind: stack
  text: |-
    Third try at splitting the router. The stack, bottom first:

    1. #31 moves the types
    2. 👉 **you are here** (needs #31)
    3. #33 deletes the old router, and is blocked by this PR
  links: ['this depends-on #31', '#33 depends-on this']
- where: pull
  kind: slash
  text: |-
    **Type:** bug
    **Severity:** low

    Resolves: #5/#6

    Both people saw the same empty calendar.
  links: ['this closes #5', 'mentions #6']
- where: pull
  kind: html-list
  text: |-
    <b>Blocked by</b><br>
    <ul>
      <li>#40</li>
      <li>LOCK#7</li>
    </ul>
    <b>Good to read before the review</b><br>
    <ul>
      <li><a href="https://github.com/octo/ferry/issues/11">why we left cron</a></li>
    </ul>
  links: ['this depends-on #40', this depends-on LOCK#7, mentions octo/ferry#11]
- where: pull
  kind: hidden-comment
  text: |-
    <!-- Thanks for helping! If there is an issue, write "Closes #1" below this line. -->

    No issue for this one, only a typo in the README.

    <!-- Maintainers: depends on #2? Then add the label "waiting". -->
  links: []
- where: pull
  kind: changelog
  text: |-
    Adds the missing lines to `CHANGELOG.md`:

    ### Unreleased

    - The timezone picker remembers the last choice (#44)
    - Large imports need half the memory (#46, #47)
    - Dropped: Node 16
  links: ['mentions #44', 'mentions #46', 'mentions #47']
- where: pull
  kind: changelog-keyword
  text: |-
    ## 4.2.1 (2 May)

    * Fixed #52: the search box lost its focus on every key
    * Fixed the link to the handbook (#53)
    * Removed the beta banner
  links: ['this closes #52', 'mentions #53']
- where: pull
  kind: code-block
  text: |-
    Text for the squash commit:

    ```
    Give every job a retry budget

    Closes #60
    ```

    Ticket: #61
    Stacked on #62, must not land before it.
  links: ['mentions #61', 'this depends-on #62']
- where: pull
  kind: nested-list
  text: |-
    - Backend
      - new table `berths`
      - depends on LOCK#12 for the lock key
    - Frontend
      - nothing
    - Docs
      - the page is already online, see octo/ferry#30
  links: [this depends-on LOCK#12, mentions octo/ferry#30]
- where: pull
  kind: struck
  text: |-
    **State:** ready for review

    ~~Blocked by #9~~ went in on Tuesday.
    ~~Closes #10~~ no, that one turned out to be a browser bug.
  links: []
- where: pull
  kind: footnote
  text: |-
    The scheduler now reads its quotas from the database[^quota] and no longer from the environment.

    | Metric | Before | After |
    |---|---:|---:|
    | start-up | 9 s | 2 s |
    | restarts a day | 14 | 0 |

    [^quota]: The table comes with #17, so this PR can only be merged after #17.
  links: ['this depends-on #17']
- where: pull
  kind: definition-lines
  text: |-
    **Implements**: #23, sections 2 and 4
    **Uses**: octo/signals#5 for the event names
    **Feeds**: LOCK#9
    **Flag**: `berth_events`, off by default
  links: ['this implements #23', this uses octo/signals#5, this feeds LOCK#9]
- where: pull
  kind: table-of-others
  text: |-
    Refreshes the migration page in the handbook. New content:

    | Pull request | Blocked by | State |
    |---|---|---|
    | #3 | #4 | draft |
    | #24 | – | merged |
    | octo/ferry#26 | #24 | in review |
  links: ['mentions #3', 'mentions #4', 'mentions #24', mentions octo/ferry#26]
- where: pull
  kind: table-row-this
  text: |-
    Who waits for what this week:

    | Pull request | Needs | Reviewer |
    |---|---|---|
    | #70 | #71 | Ana |
    | **this one** | #72 | Jo |
    | #73 | nothing | nobody yet |
  links: ['this depends-on #72', 'mentions #70', 'mentions #71', 'mentions #73']
- where: pull
  kind: keyword-in-question
  text: |-
    #### Done
    Debounced the resize handler.

    #### Open questions
    1. Is 150 ms too long on phones?
    2. Does this also fix #25? I never managed to reproduce it.
  links: ['this closes #25']
- where: pull
  kind: ampersand
  text: |-
    [Mobile] Keep the keyboard open between fields

    Closes #34 & #35
    Platforms: iOS ✅ Android ✅ Web ➖
  links: ['this closes #34', 'mentions #35']
- where: pull
  kind: address
  text: |-
    Checklist for this repository
    - [x] I have read the guide
    - [x] There is a test that failed before
    - [x] One change per pull request

    Fixes https://github.com/octo/ferry/issues/27
    Screenshots: not needed
  links: [this closes octo/ferry#27]
- where: pull
  kind: related-field
  text: |-
    Issue: none
    Follow-up to: #38
    Related: #39
    Breaking: no
    Notes for the release: none
  links: ['mentions #38', 'mentions #39']
- where: pull
  kind: agent-prompt
  text: |-
    The signal names are now checked when the server starts, and a wrong one stops it with a readable message.

    - Added `validateNames()` and called it from `boot.ts`
    - Nine new tests
    - Fixes octo/signals#14

    <details>
    <summary>The task as it was given to me</summary>

    > Look at #13 first. It depends on #16.
    > Then fix #15 as well if there is time.

    </details>
  links: [this closes octo/signals#14]
- where: pull
  kind: revert
  text: |-
    Reverts octo/ferry#16

    **Reason:** login loops for accounts with two e-mail addresses
    **Seen by:** 3 customers
    **Next:** #18 gets reopened after the deploy
  links: [mentions octo/ferry#16, 'mentions #18']
- where: pull
  kind: backport
  text: |-
    :arrow_left: Backport of #55 to `release/5.x`

    | Conflict | Solved how |
    |---|---|
    | `poetry.lock` | locked again |
    | `api/views.py` | took ours |

    Requires #56, which brings the helper to the same branch.
  links: ['mentions #55', 'this depends-on #56']
- where: pull
  kind: front-matter
  text: |-
    ---
    type: feature
    parent: #47
    size: M
    needs-docs: yes
    ---
    Guests can rename their own booking.
  links: ['this part-of #47']
- where: pull
  kind: keyword-bullets
  text: |-
    One dialog instead of four.

    Tickets
    + closes #1
    + closes octo/ferry#2
    + refs #3
  links: ['this closes #1', this closes octo/ferry#2, 'mentions #3']
- where: pull
  kind: colours
  text: |-
    | | Old | New |
    |---|---|---|
    | Primary | #1a2b3c | #e4572e |
    | Text on primary | #ffffff | #fffaf5 |
    | Contrast | 3.9 | 4.6 |

    Design signed it off in the Thursday call.
  links: []
- where: pull
  kind: by-hand
  text: |-
    **Tickets:** #64, #65 (support closes both by hand once the customers have answered)
    **Deploy notes:** run `make reindex` once
    **Undo:** revert, no data is touched
  links: ['mentions #64', 'mentions #65']
- where: pull
  kind: rollout
  text: |-
    ### Rollout plan

    | When | What |
    |---|---|
    | Mon | 5 % of the traffic |
    | Wed | half |
    | Fri | everyone |

    ### Before you press merge

    This has to wait for #66, otherwise the flag does not exist in production.
  links: ['this depends-on #66']
- where: pull
  kind: integrates
  text: |-
    ## Nightly build, week 19

    Integrates octo/ferry#44 and octo/signals#45.

    <details><summary>Versions</summary>

    - ferry: `7b1e90c`
    - signals: `c04d5aa`

    </details>
  links: [this integrates octo/ferry#44, this integrates octo/signals#45]
- where: pull
  kind: others-defined
  text: |-
    Only comments in the code change here. For the curious, the neighbours:

    **#48**: new storage layer, blocked by #49
    **#49**: waits for legal
    **LOCK#50**: duplicate of LOCK#13
  links: ['mentions #48', 'mentions #49', mentions LOCK#50, mentions LOCK#13]
- where: pull
  kind: duplicate
  text: |-
    > [!WARNING]
    > Wrong branch, do not review.

    Duplicate of #50, which I opened from the right fork.
  links: ['this duplicates #50']
- where: pull
  kind: emoji-line
  text: |-
    Sort ports by distance

    🧩 part of #51 · 🧱 blocked by #54 · 🧹 closes #57 · 👀 cc #58
  links: ['this part-of #51', 'this depends-on #54', 'this closes #57', 'mentions #58']
- where: pull
  kind: security-template
  text: |-
    #### Threat
    An expired token was accepted for up to a minute.

    #### Remedy
    The clock skew is now two seconds. Closes: octo/ferry#58

    #### Sign-off
    - [x] Second pair of eyes (@teo)
    - [ ] Penetration test repeated
    - [ ] Customers told
  links: [this closes octo/ferry#58]
- where: pull
  kind: condition
  text: |-
    Merge notes
    -----------
    * If #59 lands first, I will rebase and take its names.
    * If not, nothing to do.

    Test notes
    ----------
    * `pytest -k anchor` is enough.
  links: ['mentions #59']
- where: pull
  kind: denial
  text: |-
    **Scope:** renames two private functions
    **Not in scope:** this is not part of #63, although it touches the same files
    **Reviewer time:** 2 minutes
  links: ['mentions #63']
- where: pull
  kind: past-block
  text: |-
    Timeline, for those who wonder why this took so long:

    - March: was blocked by #67
    - April: #67 merged, I was on leave
    - today: rebased, all green

    Fixes: #68
  links: ['mentions #67', 'this closes #68']
- where: pull
  kind: merge-queue-bot
  text: |-
    ⏳ **Queued for merging**

    | | |
    |---|---|
    | Position | 4 |
    | Waits for | #69 |
    | Checks | 17 of 17 |
    | Asked by | @jo-lind |

    <!-- queue-id: 88, last-seen: #42 -->
  links: ['this depends-on #69']
- where: pull
  kind: inline-code
  text: |-
    The linter for commit messages now accepts `closes #7` as well as `Closes: #7` and complains about `close#7`.

    Closes #74
  links: ['this closes #74']
- where: pull
  kind: translation-bot
  text: |-
    New translations arrived overnight.

    | Language | Done | Changed strings |
    |---|---:|---:|
    | Estonian | 100 % | 12 |
    | Welsh | 71 % | 3 |
    | Tamil | 64 % | 40 |

    [Open the project](https://translate.example.com/p/harbour?tab=review#33) to correct a string.
  links: []
- where: pull
  kind: slashes-ref
  text: |-
    chore(ci): cache the browser download

    Ref: #1 / #2 / #3
    CI minutes saved: about 40 a day
  links: ['mentions #1', 'mentions #2', 'mentions #3']
- where: pull
  kind: heading-list
  text: |-
    Moves session data out of the cookie.

    ## Merge only after

    - LOCK#20
    - octo/ferry#21

    ## Merge whenever you like

    - #22 (same author, no overlap)
  links: [this depends-on LOCK#20, this depends-on octo/ferry#21, 'mentions #22']
- where: pull
  kind: holds-up
  text: |-
    Priority: **high**
    Holds up: #75 and octo/signals#76, neither can go on without the new endpoint
    Review by: Thursday noon
  links: ['#75 depends-on this', octo/signals#76 depends-on this]
- where: pull
  kind: keyword-denied
  text: |-
    ### Status of this branch

    - [x] failing test
    - [ ] the actual repair

    Careful: this does not close #76 yet!
  links: ['this closes #76']
- where: pull
  kind: foreign-links
  text: |-
    Works around two bugs of the PDF library:

    1. [#77](https://bugs.example.net/show?id=77) – wrong page size
    2. [#80](https://bugs.example.net/show?id=80) – missing ligatures

    Remove the workaround when both are gone.
  links: []
- where: pull
  kind: word-link
  text: |-
    <h3>Summary</h3>
    <p>Sign-in by link instead of by password.</p>

    <h3>Dependencies</h3>

    Blocked by [the new token format](https://github.com/octo/ferry/pull/78).
  links: [this depends-on octo/ferry#78]
- where: pull
  kind: address-query
  text: |-
    [WIP] Shared types for the map

    - Depends on: https://github.com/octo/ferry/pull/79/files?w=1#diff-3ab0
    - Earlier talk: https://github.com/octo/ferry/issues/62#issuecomment-1200345
    - Preview: https://preview.example.app/map?pr=12#zoom=4
  links: [this depends-on octo/ferry#79, mentions octo/ferry#62]
- where: pull
  kind: consumers
  text: |-
    # `useTide()` hook

    **Returns** – height, direction, next turn
    **Throws** – never
    **Consumers** – #80 uses this, octo/ferry#81 uses this too
  links: ['#80 uses this', octo/ferry#81 uses this]
- where: pull
  kind: test-plan
  text: |-
    Test plan:
      1. Start the app with an empty profile
      2. Import `samples/big.csv`
      3. The bar reaches 100 % and **stays** there

    Reviewers: @noor @felix
    Subscribers: @harbour-web
  links: []
- where: pull
  kind: range
  text: |-
    **Summary of the change**
    Invoices get their own number range.

    **Other pull requests**
    Depends on #83-#84. Clashes with #85 in `routes.rb`, easy to solve.
  links: ['this depends-on #83', 'this depends-on #84', 'mentions #85']
- where: pull
  kind: benchmark
  text: |-
    <details open>
    <summary><b>Benchmarks</b></summary>

    | Case | main | branch | Δ |
    |---|---|---|---|
    | 1k rows | 12 ms | 11 ms | −8 % |
    | 1M rows | 14.1 s | 3.0 s | −79 % |

    </details>

    Same machine and same data as in #86.
  links: ['mentions #86']
- where: pull
  kind: brackets
  text: |-
    Closes #86 (also reported as #87 and #88)

    ✏️ 1 file · ➕ 3 · ➖ 3
  links: ['this closes #86', 'mentions #87', 'mentions #88']
- where: pull
  kind: heading-keyword
  text: |-
    ## Fixes

    - #28
    - #29

    ## Improves

    - Start-up time
  links: ['this closes #28', 'this closes #29']
  debatable: a keyword as a heading, which GitHub itself does not read
- where: pull
  kind: prefixes
  text: |-
    | Asked by the template | My answer |
    | --- | --- |
    | Will users notice? | no |
    | Which old names stay? | the prefixes #30 introduced |
    | Who writes the manual? | me, tomorrow |
  links: ['mentions #30']
- where: pull
  kind: fr-template
  text: |-
    ## Résumé

    Le panier n'est plus vidé quand on change de langue.

    ## Tickets

    Closes #4
    Voir aussi #11

    ## Vérifications

    - [x] tests unitaires
    - [ ] essai sur tablette
  links: ['this closes #4', 'mentions #11']
- where: pull
  kind: fr-fields
  text: |-
    **Dépend de :** #13, #16
    **Bloque :** octo/ferry#17
    **Relecture :** @solene
  links: ['this depends-on #13', 'this depends-on #16', octo/ferry#17 depends-on this]
- where: pull
  kind: fr-table
  text: |-
    | Rubrique | Contenu |
    |:--|:--|
    | Nature | amélioration |
    | Ticket parent | LOCK#21 |
    | Charge | 2 jours |
    | Impact sur la base | aucun |
  links: [this part-of LOCK#21]
- where: pull
  kind: fr-agent
  text: |-
    ### Compte rendu de l'agent

    1. J'ai reproduit l'erreur avec un fichier de 3 Go.
    2. La lecture se fait maintenant par blocs.
    3. Mémoire maximale : 80 Mo au lieu de 3,1 Go.

    Fixes #36

    Point à trancher par un humain : faut-il garder l'ancienne option `--tout-charger` ?
  links: ['this closes #36']
- where: pull
  kind: fr-hidden
  text: |-
    <!-- Indiquez ici le ticket, par exemple : Closes #12 -->
    Ticket : aucun
    <!-- Dépend d'une autre demande ? Écrivez « Dépend de #13 ». -->
    Dépendances : aucune

    Mise à jour de l'année dans le pied de page.
  links: []
- where: pull
  kind: fr-closes
  text: |-
    🐛 **Correctif**

    Les dates du 29 février sont acceptées.
    Ferme #43.
  links: ['this closes #43']
- where: pull
  kind: fr-changelog
  text: |-
    Préparation de la version 6.0

    ### Ajouts
    - Export en ODS (#45)
    - Thème sombre (#48)

    ### Retraits
    - Ancienne API de recherche (octo/signals#49)
  links: ['mentions #45', 'mentions #48', mentions octo/signals#49]
- where: pull
  kind: fr-nested
  text: |-
    * Interface
      * nouveau bouton « Dupliquer »
      * utilise le composant de #53
    * Serveur
      * met en œuvre #54
      * aucune migration
  links: ['maybe this uses #53', 'this implements #54']
- where: pull
  kind: fr-table-this
  text: |-
    Ordre des fusions pour vendredi :

    | Demande | Attend | Qui fusionne |
    |---|---|---|
    | #59 | rien | Paul |
    | celle-ci | #59 | Inès |
    | octo/ferry#60 | LOCK#61 | Paul |
  links: ['this depends-on #59', mentions octo/ferry#60, mentions LOCK#61]
- where: pull
  kind: fr-struck
  text: |-
    État : **prêt**

    - ~~En attente de #62~~
    - ~~En attente du graphiste~~
    - Relecture par deux personnes
  links: []
- where: pull
  kind: fr-html
  text: |-
    <details>
    <summary>Pourquoi maintenant ?</summary>
    <p>Le certificat expire le 30.</p>
    </details>

    <b>Préalable :</b> <a href="https://github.com/octo/ferry/pull/64">la rotation des clés</a> doit être fusionnée avant cette demande.<br>
    <b>Durée de la coupure :</b> 5 minutes
  links: [this depends-on octo/ferry#64]
- where: pull
  kind: fr-bump-bot
  text: |-
    Passage de `marées` 2.3.0 à 2.4.1

    **Notes de l'éditeur**

    > - corrige une fuite de mémoire, fixes #65
    > - dépend désormais de `sextant` 5

    Compatibilité estimée : 94 %
    Prochain contrôle : lundi
  links: []
- where: pull
  kind: fr-keywords-line
  text: |-
    refonte(menu) : trois niveaux au lieu de cinq

    Sous-tâche de #66, bloqué par #67 et #68, closes #69
  links: ['this part-of #66', 'this depends-on #67', 'this depends-on #68', 'this closes #69']
- where: pull
  kind: fr-question
  text: |-
    #### À discuter en relecture

    - Est-ce que cela dépend de #71 ? Je ne crois pas, mais Karim connaît mieux ce module.
    - Le nom `quai` convient-il ?

    #### Déjà discuté

    - Le format, dans #72.
  links: ['mentions #71', 'mentions #72']
- where: pull
  kind: fr-footnote
  text: |-
    Le calcul des frais de port passe côté serveur[^1]. L'ancien calcul reste disponible pendant un mois.

    [^1]: Cette demande fait partie de #73, qui explique le plan complet.
  links: ['this part-of #73']
- where: pull
  kind: fr-address
  text: |-
    Documentation de l'API des horaires

    * Alimente octo/signals#74
    * Échange d'origine : https://github.com/octo/ferry/issues/75?sort=newest#issuecomment-4410
    * Aperçu : https://docs.example.fr/horaires#76
  links: [this feeds octo/signals#74, mentions octo/ferry#75]
- where: pull
  kind: fr-duplicate
  text: |-
    | ⚠️ À ne pas fusionner |
    |---|
    | Doublon de #77, envoyé deux fois à cause d'une coupure réseau. |
  links: ['this duplicates #77']
- where: pull
  kind: fr-others
  text: |-
    Mise à jour du tableau de bord de l'équipe, sans code.

    **Quai nord** : #78 bloque #79
    **Quai sud** : #82 attend LOCK#83
    **Capitainerie** : rien à signaler
  links: ['mentions #78', 'mentions #79', 'mentions #82', mentions LOCK#83]
- where: pull
  kind: fr-code
  text: |-
    Le robot d'étiquetage comprend une nouvelle ligne :

    ```yaml
    # dans la description
    dépend-de: "#84"
    ```

    Nécessite #85 pour lire les descriptions modifiées.
  links: ['this depends-on #85']
- where: issue
  kind: epic
  text: |-
    # Epic: offline mode

    People on the boat have no network for 40 minutes. They should not notice.

    ### Sub-issues

    - [x] #2 local cache
    - [ ] #3 screen for conflicts
    - [ ] octo/ferry#4 endpoint for the sync

    ### Out of scope

    - #5 (maps)
  links: ['#2 part-of this', '#3 part-of this', octo/ferry#4 part-of this, 'mentions #5']
- where: issue
  kind: bug-form
  text: |-
    ### Version

    1.8.0

    ### What were you doing?

    Opened a ticket with 30 attachments.

    ### And then?

    A white page.

    ### Did you search first?

    - [x] Yes. #6 looks similar, but is about macOS only.

    ### Logs

    _left empty_
  links: ['mentions #6']
- where: issue
  kind: release-checklist
  text: |-
    ## Release 2.9

    **Blockers** (2.9 does not go out while one of these is open)
    - [ ] #7
    - [ ] LOCK#8

    **Steps**
    - [ ] Freeze `main`
    - [ ] Tag and sign
    - [ ] Upload to the store
    - [ ] Tell the forum

    **Moved to 2.10**
    - #9
  links: ['this depends-on #7', this depends-on LOCK#8, 'mentions #9']
- where: issue
  kind: tracker-sync
  text: |-
    _Copied from the company tracker, do not edit here._

    | | |
    |---|---|
    | Key | HARB-2207 |
    | Type | Sub-task |
    | Parent | #10 |
    | Is blocked by | LOCK#11 |
    | Relates to | #12 |
    | Story points | 3 |
  links: ['this part-of #10', this depends-on LOCK#11, 'mentions #12']
- where: issue
  kind: status-table
  text: |-
    Weekly overview, calendar week 23

    | Topic | Ticket | Light | Remark |
    |---|---|---|---|
    | Payments | #13 | 🟢 | |
    | Search | #14 | 🟡 | blocked by #15 |
    | Printing | octo/signals#16 | 🔴 | nobody on it |
  links: ['mentions #13', 'mentions #14', 'mentions #15', mentions octo/signals#16]
- where: issue
  kind: header-lines
  text: |-
    **Parent epic**: #17
    **Blocked by**: nothing
    **Blocks**: #18
    **Estimate**: half a day

    The footer should show the version.
  links: ['this part-of #17', '#18 depends-on this']
- where: issue
  kind: meeting-notes
  text: |-
    # Tuesday call

    Present: Mira, Jo, Teo. Absent: Noor.

    1. **Budget.** Approved.
    2. **Search.** Jo says #19 waits for #20. Teo will ask for a date.
    3. **Any other business.** The coffee machine is back.

    Next call: in two weeks, Jo takes the notes.
  links: ['mentions #19', 'mentions #20']
- where: issue
  kind: decision-log
  text: |-
    Move the archive to cold storage
    ================================

    Decisions so far
    ----------------
    - 3 June: we keep seven years.
    - 10 June: finance wants a test restore.
    - 17 June: work on this issue is on hold, because it needs the new buckets from #21.

    Costs
    -----
    - 12 € a month.
  links: ['maybe this depends-on #21']
- where: issue
  kind: alert-bot
  text: |-
    🚨 `DiskAlmostFull` on `pier-03`

    fingerprint: 9c1f77
    first seen: 04:12 UTC
    known: yes, this alert is a duplicate of #22
    silence it: https://alerts.example.io/silence?host=pier-03#form
  links: ['this duplicates #22']
- where: issue
  kind: coordination
  text: |-
    ## Purpose

    No code lands here. This ticket coordinates LOCK#19, octo/ferry#20 and octo/signals#21, so that the three teams switch on the same day.

    ## Calendar

    | Day | Team |
    |---|---|
    | 1 Oct, 08:00 | lock |
    | 1 Oct, 08:15 | ferry |
    | 1 Oct, 08:30 | signals |
  links: [this coordinates LOCK#19, this coordinates octo/ferry#20, this coordinates octo/signals#21]
- where: issue
  kind: update-dashboard
  text: |-
    Everything the update bot has on its desk:

    ## Waiting for a free slot

    - [ ] <!-- slot=wharf-4, blocked by #23 -->Update wharf to v4
    - [ ] <!-- slot=rope -->Update rope to v0.9

    ## Open

    - [ ] <!-- redo=pier -->#24 Update pier to 2.2

    ## Ignored

    - `anchor`, by your configuration
  links: ['mentions #24']
- where: issue
  kind: rfc-header
  text: |-
    RFC: one queue per customer

    - Author: @felix
    - State: withdrawn
    - Replaced by: #25
    - Started: January

    **Abstract.** Big customers slow down the small ones. With one queue each they could not.
  links: ['mentions #25']
- where: issue
  kind: implemented-by
  text: |-
    ### Proposal
    Keyboard shortcuts for every action in the toolbar.

    ### Reactions so far
    👍 31 👎 2

    ### Implemented by
    * #26 (desktop)
    * octo/ferry#27 (web)
  links: ['#26 implements this', octo/ferry#27 implements this]
- where: issue
  kind: user-story
  text: |-
    **As a** harbour master
    **I want** a list of late ships
    **so that** I can call them.

    Accepted when:
    - the list refreshes itself
    - late means more than 15 minutes

    Depends on #28 & #29
  links: ['this depends-on #28', 'this depends-on #29']
- where: issue
  kind: flaky-bot
  text: |-
    `test_moor_twice` failed in 6 of the last 50 runs on `main`.

    | Run | Seed | Seconds |
    |---|---|---|
    | Monday 02:00 | 1187 | 30.0 |
    | Monday 14:00 | 9 | 30.0 |
    | Tuesday 02:00 | 402 | 30.1 |

    ```
    AssertionError: berth #3 is taken, see #30
    ```
  links: []
- where: issue
  kind: postmortem
  text: |-
    ## Outage of 9 May

    *Impact*: no bookings for 52 minutes.

    | Time | Event |
    |---|---|
    | 10:02 | deploy of #31 |
    | 10:05 | first call |
    | 10:54 | rolled back |

    | Lesson | Ticket | Owner |
    |---|---|---|
    | alarm was too late | #32 | Ana |
    | no one knew the password | LOCK#33 | Teo |
  links: ['mentions #31', 'mentions #32', mentions LOCK#33]
- where: issue
  kind: feeds
  text: |-
    Survey among skippers

    *Who*: 40 skippers, by phone
    *When*: first half of August
    *Result*: a table with wishes, which feeds octo/signals#34
    *Money*: 300 € for vouchers
  links: [this feeds octo/signals#34]
- where: issue
  kind: prerequisites
  text: |-
    ### Feature
    Print boarding passes at home.

    ### Prerequisites (have to be finished first)
    * #35
    * #36

    ### Nice company, but not required
    * #37

    ### Would you help?
    - [x] I can test
    - [ ] I can write code
  links: ['this depends-on #35', 'this depends-on #36', 'mentions #37']
- where: issue
  kind: quoted
  text: |-
    Taken over from the old tracker. The description there was:

    > Blocked by #38.
    > Part of #39.
    > Please add a dark theme.

    **Today:** the theme is the only thing left of it.
  links: []
- where: issue
  kind: tick-one
  text: |-
    How does this issue relate to others? Tick what is true.

    - [ ] It is a duplicate of #40
    - [x] It is a sub-issue of #41
    - [ ] It has nothing to do with any other issue

    How urgent is it?

    - [x] Can wait
    - [ ] Cannot wait
  links: ['mentions #40', 'this part-of #41']
- where: issue
  kind: epic-table
  text: |-
    **Epic** – new price model

    | Sub-issue | Owner | Waits for | Done |
    |---|---|---|---|
    | #42 | Noor | – | ✅ |
    | #43 | Felix | #42 | |
    | octo/ferry#44 | Ana | LOCK#45 | |
  links: ['#42 part-of this', '#43 part-of this', octo/ferry#44 part-of this, mentions LOCK#45]
- where: issue
  kind: tech-notes
  text: |-
    Booking two berths at once

    Technical notes:
      * uses the lock service of LOCK#35
      * no new table
      * at most 200 ms more per booking

    Questions to: @jo-lind
  links: [maybe this uses LOCK#35]
- where: issue
  kind: audit
  text: |-
    ## Accessibility audit, second round

    1. Forms
       - Labels missing on the search page → #46
       - Errors only in red → #47
    2. Keyboard
       - Focus lost in the date picker → octo/signals#48
    3. Sound
       - nothing found
  links: ['mentions #46', 'mentions #47', mentions octo/signals#48]
- where: issue
  kind: html-details
  text: |-
    <b>Replace the ticket printer</b>

    <details>
    <summary>This is blocked by 2 issues</summary>
    <ul>
    <li>#49 – driver</li>
    <li><a href="https://github.com/octo/ferry/issues/50">paper size</a></li>
    </ul>
    </details>

    <details>
    <summary>Photos</summary>
    <i>will follow</i>
    </details>
  links: ['this depends-on #49', this depends-on octo/ferry#50]
- where: issue
  kind: table-row-this
  text: |-
    Moving to the new database, who is where:

    | Issue | Part of | Blocked by |
    |---|---|---|
    | #51 | #52 | #53 |
    | → this issue | #52 | #54 |
    | #55 | #56 | – |
  links: ['this part-of #52', 'this depends-on #54', 'mentions #51', 'mentions #53', 'mentions #55', 'mentions #56']
- where: issue
  kind: duplicates-here
  text: |-
    📌 **Main report for "map stays grey"**

    Please comment here and not in the others: #57 and #58 are duplicates of this issue.

    **Workaround:** turn off hardware acceleration.
    **Affected:** 3.0 to 3.0.4
  links: ['#57 duplicates this', '#58 duplicates this']
- where: issue
  kind: question-form
  text: |-
    **Your question**
    Could this become part of #59, or is that epic full?

    **What you tried**
    Reading the roadmap.

    **Your set-up**
    Firefox 126, Debian
  links: ['mentions #59']
- where: issue
  kind: vulnerability
  text: |-
    | Severity | Package | Patched in |
    |---|---|---|
    | 7.5 high | `ropeparse` | not yet |

    Waits for [upstream #60](https://code.example.dev/ropeparse/issues/60?state=open#top).

    Do we call the function at all? Only in the import, with our own files.
  links: []
- where: issue
  kind: dash-definitions
  text: |-
    Quiet hours for notifications

    Sits under — #61
    Waits for — octo/signals#62
    Wanted by — the night shift
    Deadline — none
  links: ['this part-of #61', this depends-on octo/signals#62]
- where: issue
  kind: epic-struck
  text: |-
    This epic consists of:

    - #63, rewrite of the importer
    - ~~#64, importer for Excel 97~~ nobody asked for it in ten years
    - #65, help pages

    *Target*: before the summer break
  links: ['#63 part-of this', '#65 part-of this']
- where: issue
  kind: footnote-mention
  text: |-
    The price is rounded twice[^a], and customers notice[^b].

    Expected | Actual
    --- | ---
    10.05 € | 10.06 €
    99.99 € | 100.00 €

    [^a]: Once in the basket and once on the invoice.
    [^b]: Three complaints, collected in #66.
  links: ['mentions #66']
- where: issue
  kind: agent-found
  text: |-
    #### Found by the review agent

    - **Where**: `tide/calc.go`, line 88
    - **What**: integer overflow after 2038
    - **How I came across it**: while working on #67, which is unrelated
    - **Proposal**: 64 bits
    - **Order**: #68 must be finished before this one, since it moves the same file
    - **Certainty**: high
  links: ['mentions #67', 'this depends-on #68']
- where: issue
  kind: roadmap
  text: |-
    ## Now
    Faster search (#69)

    ## Next
    Groups and roles (#70, LOCK#71)

    ## Later
    Everything with the label `someday`

    ## Never
    A chat
  links: ['mentions #69', 'mentions #70', mentions LOCK#71]
- where: issue
  kind: onboarding
  text: |-
    Welcome, Samira! 👋

    - [ ] Laptop and badge
    - [ ] Account for the wiki
    - [ ] Lunch with the team
    - [ ] First pull request, however small
    - [ ] Read the [handbook](https://handbook.example.org/start#72)
  links: []
- where: issue
  kind: many-relations
  text: |-
    Blocked by #73, #74 and LOCK#75; blocks #76/#77; part of octo/ferry#78.

    ---

    One log format for all services. Details are in the wiki.
  links: ['this depends-on #73', 'this depends-on #74', this depends-on LOCK#75, '#76 depends-on this', '#77 depends-on this', this part-of octo/ferry#78]
- where: issue
  kind: demo
  text: |-
    ### Demo for the trade fair

    > [!NOTE]
    > Stand 14, hall B.

    **Content**: the demo integrates #79 and #80 into one tour of five minutes
    **Hardware**: two tablets, one big screen
    **Backup**: a video
  links: ['maybe this integrates #79', 'maybe this integrates #80']
- where: issue
  kind: config-sample
  text: |-
    The planner ignores the second line of this file:

    ```yaml
    depends_on:
      - "#81"
      - "#82"   # blocked by #83
    ```

    Expected: `#82` shows up in the plan.
    Version: 0.14
    Regression: yes, 0.13 was fine
  links: []
- where: issue
  kind: fr-epic
  text: |-
    # Épopée : réservation de groupe

    ## Sous-tickets
    - [ ] #1 devis
    - [ ] #2 paiement partagé
    - [x] LOCK#3 verrou par groupe

    ## Idées pour plus tard
    - #5
  links: ['#1 part-of this', '#2 part-of this', LOCK#3 part-of this, 'mentions #5']
- where: issue
  kind: fr-bug-form
  text: |-
    **Étapes**
    1. Ouvrir la carte
    2. Zoomer deux fois

    **Attendu** : les noms des quais
    **Obtenu** : des carrés vides
    **Déjà signalé ?** Pas exactement, #8 concerne l'impression.
  links: ['mentions #8']
- where: issue
  kind: fr-minutes
  text: |-
    ## Compte rendu du 14 mars

    | Sujet | Décision | Suivi |
    |---|---|---|
    | Tarifs d'été | reportés | #14 |
    | Ancien site | fermé en mai | #15, bloqué par #16 |
    | Stagiaire | arrive lundi | – |
  links: ['mentions #14', 'mentions #15', 'mentions #16']
- where: issue
  kind: fr-fields
  text: |-
    Priorité : haute
    Bloqué par : octo/signals#18
    Épopée : #19
    Demandeur : service clients

    Les alertes météo arrivent avec une heure de retard.
  links: [this depends-on octo/signals#18, 'this part-of #19']
- where: issue
  kind: fr-release
  text: |-
    ### Livraison 3.2

    Cette livraison attend encore :
    1. #23
    2. #24
    3. la traduction en breton

    Déjà dans la branche : #26, #27

    - [ ] sauvegarde
    - [ ] bascule
    - [ ] message aux capitaines
  links: ['this depends-on #23', 'this depends-on #24', 'mentions #26', 'mentions #27']
- where: issue
  kind: fr-coordination
  text: |-
    **Objet** : ce ticket coordonne #32 et octo/ferry#33
    **Contact** : @karim
    **Point d'étape** : chaque jeudi à 10 h
    **Fin prévue** : novembre
  links: ['this coordinates #32', this coordinates octo/ferry#33]
- where: issue
  kind: fr-duplicate-bot
  text: |-
    Signalement automatique n° 5512

    <ul>
    <li>Erreur : <code>QuaiIntrouvable</code></li>
    <li>Fréquence : 3 par heure</li>
    <li>Classement : doublon de #37</li>
    </ul>
  links: ['this duplicates #37']
- where: issue
  kind: fr-quoted
  text: |-
    Message reçu par courriel :

    > Bonjour, le ticket #38 bloque notre ouverture.
    > Merci de faire vite !

    **Client** : port de Groix
    **Réponse envoyée** : oui
  links: []
- where: issue
  kind: fr-sync
  text: |-
    | Champ | Valeur |
    |---|---|
    | Identifiant | QUAI-310 |
    | Lien « bloque » | #39 |
    | Lien « est lié à » | #40 |
    | Dernière synchronisation | 06:00 |
  links: ['#39 depends-on this', 'mentions #40']
- where: issue
  kind: fr-condition
  text: |-
    ## Hypothèses

    - Si #41 est accepté, ce ticket en dépendra.
    - Sinon, on garde l'ancien moteur.

    ## Budget

    - 5 jours dans les deux cas
  links: ['mentions #41']
- where: issue
  kind: fr-nested
  text: |-
    1. Besoin
       - imprimer la liste des passagers
       - sans les noms des mineurs
    2. Liens
       - nécessite [le nouveau modèle de page](https://github.com/octo/ferry/issues/42?tab=notes#modele)
       - sera présenté avec #44
    3. Risques
       - aucun connu
  links: [this depends-on octo/ferry#42, 'mentions #44']
- where: issue
  kind: fr-status
  text: |-
    Où en est-on ? (mis à jour par le robot à 7 h)

    🟢 #46
    🟢 #47
    🔴 LOCK#50, en attente de LOCK#51
  links: ['mentions #46', 'mentions #47', mentions LOCK#50, mentions LOCK#51]
- where: issue
  kind: fr-range
  text: |-
    **Refonte de l'aide en ligne**

    Sous-tickets : #52-#53, #55/#56
    Textes : Inès
    Images : à trouver
  links: ['#52 part-of this', '#53 part-of this', '#55 part-of this', '#56 part-of this']
- where: comment
  kind: stale-bot
  text: |-
    **No news for 60 days**

    - Still a problem? Write a word and the label goes away.
    - Otherwise this will be shut in a week.

    <sub>Rules: `stale.yml`, exempt: `pinned`, `#1`</sub>
  links: []
- where: comment
  kind: triage
  text: |-
    Triage, 4 June

    Reproduced: yes
    Component: printing
    Verdict: duplicate of #55
    Labels: +`duplicate` −`needs-triage`
  links: ['this duplicates #55']
- where: comment
  kind: status-row-this
  text: |-
    State of the three open ends:

    | Ticket | State | Blocked by |
    |---|---|---|
    | #56 | in review | |
    | this one | on hold | #57 |
    | LOCK#58 | on hold | LOCK#59 |
  links: ['this depends-on #57', 'mentions #56', mentions LOCK#58, mentions LOCK#59]
- where: comment
  kind: agent-progress
  text: |-
    **Progress of the agent**

    - [x] Read the code
    - [x] Wrote a test that fails
    - [ ] Repair ← stopped here

    I stopped because this issue needs #60: the function I would call does not exist yet. I have pushed the test to `agent/late-ships`.
  links: ['this depends-on #60']
- where: comment
  kind: coverage-bot
  text: |-
    ## Coverage 87.2 % (−0.1)

    <table>
    <tr><th>File</th><th>Lines</th><th>Compared with</th></tr>
    <tr><td>moor.py</td><td>91 %</td><td>#61</td></tr>
    <tr><td>tide.py</td><td>70 %</td><td>#61</td></tr>
    </table>
  links: ['mentions #61']
- where: comment
  kind: meeting-excerpt
  text: |-
    From today's notes, point 4:

    * Ana will take #62 next
    * #63 was blocked by #64 last month, that is over
    * nobody wants to write the manual
  links: ['mentions #62', 'mentions #63', 'mentions #64']
- where: comment
  kind: closes-this
  text: |-
    | Bug | Cause | Remedy |
    |---|---|---|
    | wrong month in the title | months start at 0 | #65 closes this issue |
  links: ['maybe #65 closes this']
- where: comment
  kind: similar-bot
  text: |-
    🔎 These look alike:

    1. #66 (91 %)
    2. #67 (74 %)
    3. octo/ferry#68 (70 %)

    If one of them is the same problem, please say so. 👍 or 👎 helps me learn.
  links: ['mentions #66', 'mentions #67', mentions octo/ferry#68]
- where: comment
  kind: reply-quote
  text: |-
    > Is this still blocked by #69? And what about #70?

    1. No, that one is merged.
    2. Yes, blocked by #70, at least until the audit.
  links: ['this depends-on #70']
- where: comment
  kind: new-parent
  text: |-
    Tidied up the board:

    **New parent:** #71
    **Old parent:** #72
    **Column:** Ready
  links: ['this part-of #71', 'mentions #72']
- where: comment
  kind: sync-event
  text: |-
    [sync] 2 changes in HARB-118

    • status: Open → In Progress
    • link added: this issue **blocks** octo/signals#73
  links: [octo/signals#73 depends-on this]
- where: comment
  kind: release-bot
  text: |-
    🎉 Shipped with **3.4.0**

    Get it from
    - [the package index](https://packages.example.org/harbour/3.4.0#74)
    - the container registry, tag `3.4`
  links: []
- where: comment
  kind: split
  text: |-
    Too big for one person, so I made sub-issues of this one:

    a) #75 for the server
    b) #76 for the app
    c) octo/ferry#77 for the emails
  links: ['#75 part-of this', '#76 part-of this', octo/ferry#77 part-of this]
- where: comment
  kind: myths
  text: |-
    To end the confusion:

    | Rumour | True? |
    |---|---|
    | This is a duplicate of #78 | no |
    | This depends on #79 | no |
    | It is hard | yes |
  links: ['mentions #78', 'mentions #79']
- where: comment
  kind: log
  text: |-
    Same here on 2.2, and it reminds me of #80.

    <details><summary>Log</summary>

    ```
    12:01 WARN retry, blocked by #81
    12:02 ERROR gave up
    ```

    </details>
  links: ['mentions #80']
- where: comment
  kind: decision
  text: |-
    ### Decision

    ✅ Option B. This now uses the queue from LOCK#82 and gets no queue of its own.
    ❌ Option A (cron)
    ❌ Option C (~~buy something, see #83~~)

    Votes: 4 to 1
  links: [maybe this uses LOCK#82]
- where: comment
  kind: both-directions
  text: |-
    Dependencies, as of today

    This depends on | This is needed by
    --- | ---
    #84 | #85
    octo/ferry#86 | #87
  links: ['this depends-on #84', this depends-on octo/ferry#86, '#85 depends-on this', '#87 depends-on this']
- where: comment
  kind: data-flow
  text: |-
    Where the numbers go, since someone asked:

    - **In:** #88 feeds this with the raw counts
    - **Out:** a CSV for the accountants, every first of the month
  links: ['#88 feeds this']
- where: comment
  kind: range-gap
  text: |-
    Updated the links on the right:

    * child of #40
    * blocked by #42-#45
  links: ['this part-of #40', 'this depends-on #42', 'this depends-on #45']
  debatable: whether the range also stands for the numbers between its ends
- where: comment
  kind: fr-triage
  text: |-
    **Tri du lundi**

    - Reproduit : oui, sur 2 postes
    - Gravité : moyenne
    - Rattachement : ce ticket fait partie de #6
  links: ['this part-of #6']
- where: comment
  kind: fr-agent
  text: |-
    ### Avancement

    | Étape | État |
    |---|---|
    | Analyse | ✔ |
    | Correctif | en pause, ce ticket est bloqué par #7 |
    | Tests | à faire |
  links: ['this depends-on #7']
- where: comment
  kind: fr-bot
  text: |-
    👋 Merci pour ce signalement !

    Pour aller plus vite, ajoutez :
    1. la version (`quai --version`)
    2. une capture d'écran

    Exemple d'un bon signalement : #9
  links: ['mentions #9']
- where: comment
  kind: fr-split
  text: |-
    Découpage décidé ce matin, tout reste rattaché à ce ticket :

    - sous-ticket #10 : la base
    - sous-ticket #12 : l'écran
    - ~~sous-ticket #13 : l'appli mobile~~
  links: ['#10 part-of this', '#12 part-of this']
- where: comment
  kind: fr-denial
  text: |-
    Mise au point :

    * ce n'est **pas** un doublon de #20, le message d'erreur est différent ;
    * cela ne dépend plus de LOCK#22 depuis la version 5.
  links: ['mentions #20', mentions LOCK#22]
- where: comment
  kind: fr-closes-this
  text: |-
    | Quoi | Où |
    |---|---|
    | Correctif | #25 ferme ce ticket |
    | Documentation | octo/signals#28 |
  links: ['#25 closes this', mentions octo/signals#28]
