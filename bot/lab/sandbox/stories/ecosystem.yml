# ECOSYSTEM-1: twenty-two repositories, five master issues, and three weeks of what people do with them.
# The schema is in docs/dev/story.md. {web} is the address of the sandbox.
name: ecosystem

ecosystem:
  app: ecos
  owners:
    gerivdb: {kind: organization, enterprise: geri}
    partner: {kind: organization, enterprise: allies}
  users:
    marie: {enterprise: geri}      # admin
    paul: {enterprise: geri}       # maintain
    wanda: {enterprise: geri}      # write
    tariq: {enterprise: geri}      # triage
    rosa: {}                       # read
    nils: {enterprise: geri}       # no role anywhere, until he gets one
    zoe: {}                        # a stranger
    quentin: {enterprise: allies}  # the partner's own
    renobot: {bot: true}           # a bot with write rights
    lintbot: {bot: true}           # a bot with none
  repositories:
    # The five that hold the plan; WAZAA#29 gets its text in the story.
    gerivdb/WAZAA:
      visibility: public
      roles: &crew {marie: admin, paul: maintain, wanda: write, tariq: triage, rosa: read, nils: none, renobot: write}
      issues:
        - {numbers: 1-12, by: wanda, title: "Theory note {number}"}
        - {number: 29, by: marie, title: Multi-agent orchestration theory}
    gerivdb/ECOYSTEM:
      visibility: public
      roles: *crew
      issues:
        - number: 236
          by: marie
          title: Practical orchestration
          body: "How the agents are to work together, step by step.\n\n- [ ] A rehearsal of all agents\n- [x] A first evening"
    gerivdb/FLUENCE:
      visibility: public
      roles: *crew
      issues:
        - {number: 20, by: wanda, title: Network protocols, body: Which protocol carries what.}
        - {numbers: 21-25, by: wanda, title: "Wire {number}"}
    gerivdb/DevTools:
      visibility: public
      roles: *crew
      issues:
        - {number: 162, by: wanda, title: CI/CD automation, body: One pipeline for all.}
        - {numbers: 150-155, by: paul, title: "Runner {number}", pull: true}
    gerivdb/Extension:
      visibility: public
      roles: *crew
      issues:
        - {number: 1, by: marie, title: Dashboard intelligence, opened: 2025-08-25T08:00:00Z}
        - {numbers: 2-9, by: tariq, title: "Widget {number}"}
        # Ten weeks of work from before ecos was installed: the history for a forecast.
        - {numbers: 10-11, by: wanda, title: "Chart {number}", body: "Part-Of: #1", opened: 2025-08-25T09:00:00Z, closed: 2025-09-03T15:00:00Z}
        - {number: 12, by: wanda, title: Chart 12, body: "Part-Of: #1", opened: 2025-08-25T09:00:00Z, closed: 2025-09-12T15:00:00Z}
        - {numbers: 13-14, by: wanda, title: "Chart {number}", body: "Part-Of: #1", opened: 2025-08-25T09:00:00Z, closed: 2025-09-23T15:00:00Z}
        - {number: 15, by: wanda, title: Chart 15, body: "Part-Of: #1", opened: 2025-08-25T09:00:00Z, closed: 2025-10-02T15:00:00Z}
        - {numbers: 16-17, by: wanda, title: "Chart {number}", body: "Part-Of: #1", opened: 2025-08-25T09:00:00Z, closed: 2025-10-09T15:00:00Z}
        - {number: 18, by: wanda, title: Chart 18, body: "Part-Of: #1", opened: 2025-08-25T09:00:00Z, closed: 2025-10-21T15:00:00Z}
        - {numbers: 19-20, by: wanda, title: "Chart {number}", body: "Part-Of: #1", opened: 2025-08-25T09:00:00Z, closed: 2025-10-28T15:00:00Z}
        - {number: 21, by: wanda, title: Chart 21, body: "Part-Of: #1", opened: 2025-08-25T09:00:00Z, closed: 2025-11-04T15:00:00Z}
        - {numbers: 22-24, by: wanda, title: "Chart {number}", body: "Part-Of: #1", opened: 2025-08-25T09:00:00Z}
        - {number: 25, by: wanda, title: Chart 25, body: "Part-Of: #1", opened: 2025-10-14T09:00:00Z}

    # Where the work is done.
    gerivdb/KIVA:
      visibility: public
      roles: *crew
      issues:
        - {numbers: 1-40, by: wanda, title: "Agent chore {number}"}
    gerivdb/Agents:
      visibility: public
      roles: *crew
      issues:
        - {numbers: 1-30, by: paul, title: "Skill {number}"}
    gerivdb/Sessions:
      visibility: public
      roles: *crew
      issues:
        - {numbers: 1-20, by: wanda, title: "Session store {number}"}
    gerivdb/Protocols:
      visibility: public
      roles: *crew
    gerivdb/Dashboard:
      visibility: public
      roles: *crew
      issues:
        - {numbers: 1-10, by: wanda, title: "Panel {number}"}
    gerivdb/Benchmarks:
      visibility: public
      roles: *crew
      issues:
        - {numbers: 1-10, by: paul, title: "Load test {number}"}
    gerivdb/Docs:
      visibility: public
      roles: *crew
      issues:
        - {numbers: 1-10, by: tariq, title: "Page {number}"}
    gerivdb/Site:
      visibility: public
      roles: *crew
      issues:
        - {numbers: 1-5, by: tariq, title: "Front page {number}"}
    gerivdb/Samples:
      visibility: public
      roles: *crew
      issues:
        - {numbers: 1-10, by: wanda, title: "Sample {number}"}

    # The texts in Lexique use every relation word once, for items of Glossary.
    gerivdb/Lexique:
      visibility: public
      roles: *crew
    gerivdb/Glossary:
      visibility: public
      roles: *crew
      issues:
        - {numbers: 1-90, by: tariq, title: "Entry {number}"}

    # Private and internal repositories. In the policy, Atelier and Vault trust each other.
    gerivdb/Atelier:
      visibility: private
      roles: {marie: admin, wanda: write}
      issues:
        - {numbers: 1-5, by: marie, title: "Unseen workpiece {number}"}
    gerivdb/Vault:
      visibility: private
      roles: {marie: admin}
      issues:
        - {numbers: 1-9, by: marie, title: "Quiet acquisition {number}"}
    gerivdb/Foundry:
      visibility: private
      roles: {marie: admin, paul: write}
      issues:
        - {numbers: 1-3, by: marie, title: "Silent casting {number}"}
    gerivdb/Intranet:
      visibility: internal
      roles: {marie: admin, wanda: write}
      issues:
        - {numbers: 1-4, by: marie, title: "House rule {number}"}

    # Ecos is not installed here.
    gerivdb/Scratch:
      visibility: public
      roles: *crew
      installed: false
      issues:
        - {numbers: 1-3, by: wanda, title: "Doodle {number}"}

    partner/Bridge:
      visibility: public
      roles: {quentin: admin, marie: read}
      issues:
        - {numbers: 1-6, by: quentin, title: "Span {number}"}

policy:
  owners: [gerivdb, partner]
  repositories:
    gerivdb/ECOYSTEM: [ECOSYSTEM]
  master_issues:
    - gerivdb/WAZAA#29
    - gerivdb/ECOYSTEM#236
    - gerivdb/FLUENCE#20
    - gerivdb/DevTools#162
    - gerivdb/Extension#1
  trust:
    - [gerivdb/Atelier, gerivdb/Vault]
  agents:
    ada: {repositories: [gerivdb/Sessions, gerivdb/KIVA], skills: {python: 5, storage: 4}, capacity: 2}
    ben: {repositories: [gerivdb/Sessions, gerivdb/KIVA], skills: {python: 3, testing: 5}, capacity: 2}
  people:
    wanda: {skills: {networking: 5, python: 4}, capacity: 3}
    tariq: {skills: [docs, testing=2], capacity: 2}
  blocked_label: blocked
  propose_updates: false  # WAZAA turns them on later
  checks: {default: observe, gerivdb/Protocols: gate, gerivdb/Sessions: gate}

acts:
  # ---------------------------------------------------------------- the plan
  - at: 2025-11-05T20:00:00Z
    by: marie
    edit: "WAZAA#29"
    as: plan
    body: |
      # 🤖 Multi-agent orchestration

      How the agents of ECOSYSTEM-1 decide together, and what carries their decisions.

      > A multi-agent system is a set of autonomous agents. It depends on FLUENCE#21, somebody said.

      ```bash
      # what one types in WAZAA
      ecos docs --link-theory --issue WAZAA#29 --auto-update
      /ecos link FLUENCE#22
      ```

      References:
      1. **"Distributed Consensus and Fault Tolerance"** - Lamport, 2019
      2. **"Multi-Agent Reinforcement Learning"** - Tampuu et al., 2017
      3. **"Session Management in Distributed Systems"** - Terry et al., 2013

      ## 🔗 Other master issues
      - **Coordinates**: `ECOYSTEM` #236 (Practical orchestration)
      - **Uses**: `FLUENCE` #20 (Network protocols)
      - **Integrates**: `DevTools` #162 (CI/CD automation)
      - **Feeds**: `Extension` #1 (Dashboard intelligence)

      ## ✅ Plan
      - [ ] One pipeline for everybody (DevTools#163)
      - [x] Sessions that outlive their agent (Sessions#3)
      - [ ] The first agents (KIVA#50, KIVA#51, KIVA#52, KIVA#53)
      - [ ] More agents (KIVA#54, KIVA#55, KIVA#56, KIVA#57, KIVA#58, KIVA#59)
      - [ ] A proof that consensus ends

  # ---------------------------------------------------------------- the first evening: it only observes until it is adopted
  - {at: 2025-11-05T20:30:00Z, by: tariq, comment: plan, body: /ecos adopt, as: too-early}
  - {at: 2025-11-05T21:00:00Z, by: marie, comment: plan, body: /ecos adopt, as: adopt}

  # ---------------------------------------------------------------- the work that is linked to it
  - {at: 2025-11-06T08:00:00Z, by: wanda, repeat: 50-59, within: 20, open: KIVA, number: "{number}", title: "Agent {number}", body: "Part-Of: WAZAA#29", as: "agent-{number}"}
  - {at: 2025-11-06T08:01:00Z, by: tariq, label: "Sessions#3", name: python}
  - {at: 2025-11-06T08:02:00Z, by: tariq, label: "Sessions#3", name: area/storage}
  - {at: 2025-11-06T08:03:00Z, by: tariq, label: "Sessions#8", name: testing}
  - {at: 2025-11-06T08:04:00Z, by: tariq, label: "Agents#7", name: area/networking}
  - {at: 2025-11-06T08:05:00Z, by: tariq, label: "Glossary#3", name: docs}
  - {at: 2025-11-06T08:05:30Z, by: tariq, label: agent-55, name: testing}
  - {at: 2025-11-06T08:06:00Z, by: tariq, label: agent-54, name: "skill:rust"}
  - {at: 2025-11-06T08:10:00Z, by: tariq, comment: plan, body: "Dépend de : Sessions#3", as: waits}
  - {at: 2025-11-06T08:20:00Z, by: wanda, open-pull: DevTools, number: 163, title: One pipeline, as: pipeline, body: "Implements: WAZAA#29\n\nCloses #162"}
  - {at: 2025-11-06T08:30:00Z, by: paul, comment: "DevTools#162", as: container, body: "Contient : KIVA#20, KIVA#21 (le gros) et KIVA#22"}
  - {at: 2025-11-06T08:40:00Z, by: wanda, comment: agent-58, as: blocked-agent, body: "Blocked by: Agents#7"}
  - {at: 2025-11-06T08:50:00Z, by: wanda, repeat: 240-243, open: ECOYSTEM, number: "{number}", title: "Slice {number}", body: "Fait partie de : ECOSYSTEM#236", as: "slice-{number}"}
  - {at: 2025-11-06T09:00:00Z, by: marie, edit: "Extension#1", body: "Alimenté par : [le plan]({web}/gerivdb/WAZAA/issues/29) et Dashboard#4"}
  - {at: 2025-11-06T09:20:00Z, by: wanda, comment: "Extension#1", as: prose, body: "We think that this depends on Widget and on Dashboard#5 in some way."}
  - {at: 2025-11-06T09:30:00Z, by: wanda, comment: "ECOYSTEM#236", as: quoted, body: "> Depends-On: Extension#2\n\nI would not say so.\n\n    Bloqué par : Extension#3\n\n```\nUses: Extension#4\n```\n\n`Uses: Extension#5` would link the two, <!-- Uses: Extension#6 --> would not."}
  - {at: 2025-11-06T09:40:00Z, by: wanda, open: Benchmarks, number: 40, title: "Two at once", as: two, body: "Uses: Agents#1 and Agents#2\nFeeds: Dashboard#1"}

  # ---------------------------------------------------------------- every word, in both languages
  - at: 2025-11-07T09:00:00Z
    by: wanda
    open: Lexique
    number: 1
    title: English words
    as: english
    body: |
      Depends-On: Glossary#1

      - **Blocked by**: `Glossary` #2

      Needed by gerivdb/Glossary#6

      - Blocks: {web}/gerivdb/Glossary/issues/7

      Part-Of: Glossary#12

      - **Contains**: `Glossary` #15

      Coordinates gerivdb/Glossary#17

      - Coordinated by: {web}/gerivdb/Glossary/issues/19

      Uses: Glossary#22

      - **Used by**: `Glossary` #24

      Integrates gerivdb/Glossary#27

      - Integrated by: {web}/gerivdb/Glossary/issues/29

      Feeds: Glossary#32

      - **Fed by**: `Glossary` #34

      Implements gerivdb/Glossary#37

      - Implemented by: {web}/gerivdb/Glossary/issues/40

      Duplicates: Glossary#43

      - **Duplicate of**: `Glossary` #44

      Duplicated by gerivdb/Glossary#47

      - Closes: {web}/gerivdb/Glossary/issues/50

      Close: Glossary#51

      - **Closed**: `Glossary` #52

      Fixes gerivdb/Glossary#53

      - Fix: {web}/gerivdb/Glossary/issues/54

      Fixed: Glossary#55

      - **Resolves**: `Glossary` #56

      Resolve: gerivdb/Glossary#57

      - Resolved: {web}/gerivdb/Glossary/issues/58

      Closed-By: Glossary#62

      - **Fixed by**: `Glossary` #63

      Resolved by gerivdb/Glossary#64

      - Relates: {web}/gerivdb/Glossary/issues/68

      Relates-To: Glossary#69

      - **Related to**: `Glossary` #70

      Related gerivdb/Glossary#71
  - at: 2025-11-07T09:10:00Z
    by: tariq
    open: Lexique
    number: 2
    title: Les mots français
    as: francais
    body: |
      - **Dépend de** : `Glossary` #3

      Bloqué par : Glossary#4

      - BLOQUÉE PAR : gerivdb/Glossary#5

      Nécessaire à {web}/gerivdb/Glossary/issues/8

      - **Requis par** : `Glossary` #9

      Requise par : Glossary#10

      - BLOQUE : gerivdb/Glossary#11

      Partie de {web}/gerivdb/Glossary/issues/13

      - **Fait partie de** : `Glossary` #14

      Contient : Glossary#16

      - COORDONNE : gerivdb/Glossary#18

      Coordonné par {web}/gerivdb/Glossary/issues/20

      - **Coordonnée par** : `Glossary` #21

      Utilise : Glossary#23

      - UTILISÉ PAR : gerivdb/Glossary#25

      Utilisée par {web}/gerivdb/Glossary/issues/26

      - **Intègre** : `Glossary` #28

      Intégré par : Glossary#30

      - INTÉGRÉE PAR : gerivdb/Glossary#31

      Alimente {web}/gerivdb/Glossary/issues/33

      - **Alimenté par** : `Glossary` #35

      Alimentée par : Glossary#36

      - IMPLÉMENTE : gerivdb/Glossary#38

      Met en œuvre {web}/gerivdb/Glossary/issues/39

      - **Implémenté par** : `Glossary` #41

      Implémentée par : Glossary#42

      - DOUBLON DE : gerivdb/Glossary#45

      Duplique {web}/gerivdb/Glossary/issues/46

      - **Dupliqué par** : `Glossary` #48

      Dupliquée par : Glossary#49

      - FERME : gerivdb/Glossary#59

      Corrige {web}/gerivdb/Glossary/issues/60

      - **Résout** : `Glossary` #61

      Fermé par : Glossary#65

      - CORRIGÉ PAR : gerivdb/Glossary#66

      Résolu par {web}/gerivdb/Glossary/issues/67

      - **En lien avec** : `Glossary` #72

      Lié à : Glossary#73

      - LIÉE À : gerivdb/Glossary#74

  # ---------------------------------------------------------------- people of every right
  - {at: 2025-11-08T09:00:00Z, by: paul, comment: "Agents#10", as: maintained, body: "Depends-On: Agents#11"}
  - {at: 2025-11-08T09:05:00Z, by: tariq, comment: "Agents#10", as: triaged, body: "Uses: Agents#12"}
  - {at: 2025-11-08T09:10:00Z, by: rosa, comment: "Agents#10", as: only-read, body: "Depends-On: Agents#13"}
  - {at: 2025-11-08T09:15:00Z, by: nils, comment: "Agents#10", as: no-role, body: "Depends-On: Agents#14"}
  - {at: 2025-11-08T09:20:00Z, by: zoe, comment: "Agents#10", as: stranger, body: "Depends-On: Agents#15\n\n/ecos link Agents#16"}
  - {at: 2025-11-08T09:25:00Z, by: renobot, comment: "Agents#10", as: robot, body: "Depends-On: Agents#17\n\n/ecos help"}
  - {at: 2025-11-08T09:30:00Z, by: lintbot, open-pull: Agents, number: 50, title: Lint, as: lint, body: "Closes #18\n\n/ecos link Agents#18 as closes"}
  - {at: 2025-11-08T09:35:00Z, by: rosa, open: Agents, number: 51, title: It does not start, as: report, body: "Depends-On: Agents#19"}
  - {at: 2025-11-08T09:40:00Z, by: wanda, edit: report, body: "Depends-On: Agents#20"}
  - {at: 2025-11-08T09:45:00Z, by: rosa, open: KIVA, number: 61, title: A wish, as: wish, body: "Part-Of: WAZAA#29"}
  - {at: 2025-11-08T09:50:00Z, by: marie, role: Agents, user: nils, is: triage}
  - {at: 2025-11-08T09:55:00Z, by: nils, comment: "Agents#10", as: newly-triaged, body: "Depends-On: Agents#21"}

  # ---------------------------------------------------------------- commands
  - {at: 2025-11-09T09:00:00Z, by: zoe, comment: plan, as: help, body: /ecos help}
  - {at: 2025-11-09T09:05:00Z, by: rosa, comment: plan, as: status, body: /ecos status}
  - {at: 2025-11-09T09:10:00Z, by: tariq, comment: "ECOYSTEM#236", as: link, body: /ecos link Sessions#5 as depends-on}
  - {at: 2025-11-09T09:15:00Z, by: paul, comment: "ECOYSTEM#236", as: french-link, body: /ecos link Extension#1 as utilise}
  - {at: 2025-11-09T09:16:00Z, by: paul, pin: french-link}
  - {at: 2025-11-09T09:20:00Z, by: rosa, comment: "ECOYSTEM#236", as: refused, body: /ecos link Sessions#6}
  - {at: 2025-11-09T09:25:00Z, by: wanda, comment: plan, as: slip, body: /ecos hlep}
  - {at: 2025-11-09T09:30:00Z, by: wanda, comment: plan, as: nowhere, body: /ecos link Sessions#999}
  - {at: 2025-11-09T09:35:00Z, by: tariq, comment: "ECOYSTEM#236", as: unlink, body: /ecos unlink Sessions#5}
  - {at: 2025-11-09T09:40:00Z, by: wanda, comment: "Benchmarks#40", as: why, body: /ecos why}
  - {at: 2025-11-09T09:45:00Z, by: marie, comment: plan, as: hidden-command, body: "Thank you all.\n<!--\n/ecos link ECOYSTEM#240\n-->"}
  - {at: 2025-11-09T09:50:00Z, by: rosa, comment: plan, as: in-a-sentence, body: One may write /ecos help when one is lost.}
  - {at: 2025-11-09T09:55:00Z, by: wanda, comment: "Docs#9", as: afterthought, body: Looks good to me.}
  - {at: 2025-11-09T10:00:00Z, by: wanda, edit: afterthought, body: "Looks good to me.\n\n/ecos link Docs#10 as part-of"}

  # ---------------------------------------------------------------- what not everybody may read
  - {at: 2025-11-10T09:00:00Z, by: marie, open: Atelier, number: 20, title: Behind the scenes, as: workpiece, body: "Depends-On: Vault#7\nUses: Intranet#1\nPart-Of: WAZAA#29"}
  - {at: 2025-11-10T09:05:00Z, by: marie, comment: "Vault#8", body: "Feeds: Atelier#2"}
  - {at: 2025-11-10T09:10:00Z, by: marie, comment: "Foundry#1", body: "Depends-On: Vault#3\nUses: KIVA#30", as: casting}
  - {at: 2025-11-10T09:15:00Z, by: marie, comment: "Extension#1", as: indiscreet, body: "Depends-On: Vault#7\nUses: Intranet#2"}
  - {at: 2025-11-10T09:20:00Z, by: rosa, comment: "Extension#1", as: curious, body: /ecos status}
  - {at: 2025-11-10T09:25:00Z, by: marie, open: Intranet, number: 5, title: What the house thinks, as: inside, body: "Part-Of: WAZAA#29\nUses: Foundry#2"}
  - {at: 2025-11-10T09:30:00Z, by: rosa, comment: plan, as: nosy, body: /ecos status}
  - {at: 2025-11-10T09:35:00Z, by: wanda, comment: plan, as: probing, body: /ecos link gerivdb/Foundry#1}
  - {at: 2025-11-10T09:40:00Z, by: quentin, comment: "Bridge#1", as: bridge, body: "Depends-On: gerivdb/KIVA#31"}
  - {at: 2025-11-10T09:45:00Z, by: quentin, comment: "KIVA#32", as: guest, body: "Depends-On: partner/Bridge#2"}
  - {at: 2025-11-10T09:50:00Z, by: wanda, comment: "KIVA#32", as: host, body: "Uses: partner/Bridge#3"}
  - {at: 2025-11-10T09:55:00Z, by: wanda, comment: "Scratch#1", as: uninstalled, body: "/ecos help\n\nDepends-On: KIVA#33"}

  # ---------------------------------------------------------------- GitHub's own relations
  - {at: 2025-11-11T09:00:00Z, by: tariq, sub-issue: "Sessions#11", of: "Sessions#10"}
  - {at: 2025-11-11T09:01:00Z, by: tariq, sub-issue: "Sessions#12", of: "Sessions#10"}
  - {at: 2025-11-11T09:02:00Z, by: tariq, sub-issue: "Sessions#12", of: "Sessions#13", replace: true}
  - {at: 2025-11-11T09:03:00Z, by: tariq, un-sub-issue: "Sessions#11", of: "Sessions#10"}
  - {at: 2025-11-11T09:04:00Z, by: tariq, sub-issue: "Samples#4", of: "Sessions#13"}
  - {at: 2025-11-11T09:05:00Z, by: tariq, block: "Sessions#14", on: "Sessions#15"}
  - {at: 2025-11-11T09:06:00Z, by: tariq, block: "Sessions#16", on: "Samples#5"}
  - {at: 2025-11-11T09:07:00Z, by: tariq, unblock: "Sessions#16", on: "Samples#5"}

  # ---------------------------------------------------------------- edited, deleted, moved, renamed
  - {at: 2025-11-12T09:00:00Z, by: wanda, comment: "Docs#1", as: hasty, body: "Bloqué par : Docs#2"}
  - {at: 2025-11-12T09:05:00Z, by: wanda, delete: hasty}
  - {at: 2025-11-12T09:10:00Z, by: wanda, comment: "Docs#1", as: revised, body: "Depends-On: Docs#3"}
  - {at: 2025-11-12T09:15:00Z, by: wanda, edit: revised, body: "Depends-On: Docs#4"}
  - {at: 2025-11-12T09:20:00Z, by: wanda, open: Docs, number: 30, title: A page that moves, as: moving, body: "Part-Of: Docs#5"}
  - {at: 2025-11-12T09:25:00Z, by: wanda, transfer: moving, to: Site, as: moved}
  - {at: 2025-11-12T09:30:00Z, by: wanda, open: Docs, number: 31, title: A page that goes, as: going, body: "Part-Of: Docs#6"}
  - {at: 2025-11-12T09:35:00Z, by: marie, delete: going}
  - {at: 2025-11-12T09:40:00Z, by: wanda, comment: "Samples#1", as: sampled, body: "Uses: Samples#2"}
  - {at: 2025-11-12T09:45:00Z, by: marie, rename: Samples, name: Examples}
  - {at: 2025-11-12T09:50:00Z, by: wanda, comment: "Docs#7", as: by-new-name, body: "Uses: Examples#3"}
  - {at: 2025-11-12T09:55:00Z, by: tariq, close: slice-242, completed: false}
  - {at: 2025-11-12T10:00:00Z, by: tariq, close: slice-243}
  - {at: 2025-11-12T10:05:00Z, by: tariq, reopen: slice-243}

  # ---------------------------------------------------------------- two hundred changes within a minute
  - {at: 2025-11-20T09:00:00Z, by: wanda, repeat: 100-299, within: 60, open: Protocols, number: "{number}", title: "Frame {number}", body: "Part of: FLUENCE#20"}
  - {at: 2025-11-21T09:00:00Z, by: tariq, repeat: 100-149, within: 60, close: "Protocols#{number}"}

  # ---------------------------------------------------------------- sections: drafted, approved, kept up to date
  - {at: 2025-11-22T08:00:00Z, by: marie, write: WAZAA, path: .github/ecos.yml, body: "propose_updates: true"}
  - {at: 2025-11-22T09:00:00Z, by: zoe, comment: "FLUENCE#20", as: uninvited, body: "/ecos docs --link-theory --issue WAZAA#29"}
  - {at: 2025-11-22T09:05:00Z, by: tariq, comment: plan, as: not-his-to-keep, body: "/ecos docs --link-theory --auto-update"}
  - {at: 2025-11-22T09:10:00Z, by: paul, comment: "FLUENCE#20", as: asked, body: "/ecos docs --link-theory --issue WAZAA#29 --auto-update"}
  - {at: 2025-11-22T09:15:00Z, by: tariq, react: "WAZAA#29 last", content: "+1"}
  - {at: 2025-11-22T09:20:00Z, by: paul, react: "WAZAA#29 last", content: "+1"}
  - {at: 2025-11-22T09:25:00Z, by: wanda, comment: "ECOYSTEM#236", as: another, body: /ecos docs --link-theory}
  - {at: 2025-11-22T09:30:00Z, by: tariq, comment: "ECOYSTEM#236", as: not-his-to-judge, body: /ecos approve}
  - {at: 2025-11-22T09:35:00Z, by: rosa, comment: "ECOYSTEM#236", as: drafts, body: /ecos drafts}
  - {at: 2025-11-22T09:40:00Z, by: paul, comment: "ECOYSTEM#236", as: rejected, body: /ecos reject}

  # ---------------------------------------------------------------- the work gets done
  - {at: 2025-11-24T09:00:00Z, by: tariq, repeat: 50-53, within: 20, close: "agent-{number}"}
  - {at: 2025-11-25T09:00:00Z, by: paul, merge: pipeline}
  - {at: 2025-11-25T09:01:00Z, by: paul, close: "DevTools#162"}
  - {at: 2025-11-25T09:02:00Z, by: tariq, comment: "FLUENCE#20", as: french, body: "Relu ce matin.\n\nDépend de : {web}/gerivdb/DevTools/issues/162"}
  - {at: 2025-11-25T09:05:00Z, by: tariq, comment: plan, as: kept, body: /ecos drafts}
  - {at: 2025-11-25T09:10:00Z, by: rosa, comment: plan, as: last-status, body: /ecos status}

  # ---------------------------------------------------------------- updates: the plan integrates DevTools#162, which is closed now
  - {at: 2025-11-25T09:15:00Z, by: paul, comment: plan, as: update-approved, body: /ecos approve}
  - {at: 2025-11-25T09:20:00Z, by: tariq, close: slice-241}  # work of ECOYSTEM#236 that the plan does not speak of

  # ---------------------------------------------------------------- a session: an agent dies, and another goes on
  - at: 2025-11-25T14:00:00Z
    by: ada
    session: "Sessions#20"
    dies: true
    notes:
      - note: Perhaps the disk is full.
      - done: Reproduce the lost write
      - finding: The store answers before it has synced.
      - doing: Sync before the answer
      - todo: Test with a power loss
      - note: The folder needs a sync too.
  - {at: 2025-11-25T16:00:00Z, by: ben, take-over: "Sessions#20"}
  - {at: 2025-11-25T16:30:00Z, by: wanda, comment: "Sessions#20", as: session-closed, body: /ecos session --close}
  - {at: 2025-11-25T16:35:00Z, by: paul, comment: "Sessions#20", as: findings-approved, body: /ecos approve}

  # ---------------------------------------------------------------- a release in three repositories: nothing merges too early
  - {at: 2025-11-26T09:00:00Z, by: marie, require: Sessions, check: ecos / dependencies}
  - {at: 2025-11-26T09:05:00Z, by: wanda, open-pull: Protocols, number: 400, title: A shorter handshake, as: handshake}
  - {at: 2025-11-26T09:10:00Z, by: wanda, open-pull: Sessions, number: 400, title: Shake hands faster, as: faster, body: "Depends-On: Protocols#400"}
  - {at: 2025-11-26T09:15:00Z, by: paul, open-pull: Agents, number: 400, title: Greet with it, as: greeting, body: "Depends-On: Sessions#400\nDepends-On: Sesions#7"}
  - {at: 2025-11-26T09:20:00Z, by: paul, merge: handshake}
  - {at: 2025-11-26T09:25:00Z, by: wanda, push: faster}
  - {at: 2025-11-26T09:30:00Z, by: wanda, open-pull: Protocols, number: 401, title: A longer goodbye, as: goodbye, body: "Depends-On: Sessions#8"}
  - {at: 2025-11-26T09:35:00Z, by: tariq, close: "Sessions#8"}
  - {at: 2025-11-26T09:40:00Z, by: tariq, reopen: "Sessions#8"}
  - {at: 2025-11-26T09:45:00Z, by: wanda, open-pull: Sessions, number: 401, title: The hen, as: hen}
  - {at: 2025-11-26T09:50:00Z, by: wanda, open-pull: Protocols, number: 402, title: The egg, as: egg, body: "Depends-On: Sessions#401"}
  - {at: 2025-11-26T09:55:00Z, by: wanda, edit: hen, body: "Depends-On: Protocols#402"}
  - {at: 2025-11-26T10:00:00Z, by: wanda, open-pull: Sessions, number: 402, title: A hurried fix, as: hurried, body: "Depends-On: Sessions#9"}
  - {at: 2025-11-26T10:05:00Z, by: tariq, comment: hurried, as: no-waiver, body: /ecos waive}
  - {at: 2025-11-26T10:10:00Z, by: paul, comment: hurried, as: waiver, body: "/ecos waive the old format is still read"}

  # ---------------------------------------------------------------- a split: the open lines of a plan become issues
  - {at: 2025-11-26T11:00:00Z, by: wanda, open: Sessions, number: 500, title: Back up sessions, as: backups, body: "- [ ] Write a snapshot each night\n- [ ] Restore from a snapshot"}
  - {at: 2025-11-26T11:05:00Z, by: tariq, comment: backups, body: /ecos split}
  - {at: 2025-11-26T11:10:00Z, by: paul, comment: backups, as: split-approved, body: /ecos approve}

expect:
  # ---------------------------------------------------------------- the plan
  - {kind: link, from: "WAZAA#29", to: "ECOYSTEM#236", relation: coordinates}
  - {kind: link, from: "WAZAA#29", to: "FLUENCE#20", relation: uses}
  - {kind: link, from: "WAZAA#29", to: "DevTools#162", relation: integrates}
  - {kind: link, from: "WAZAA#29", to: "Extension#1", relation: feeds}
  - {kind: no-link, from: "ECOYSTEM#236", to: "WAZAA#29"}
  - {kind: no-link, from: "FLUENCE#20", to: "WAZAA#29"}
  - {kind: no-link, from: "DevTools#162", to: "WAZAA#29"}
  - {kind: no-link, from: "Extension#1", to: "WAZAA#29"}
  - {kind: no-link, from: "WAZAA#29", to: "FLUENCE#21", because: quoted}
  - {kind: no-link, from: "WAZAA#29", to: "FLUENCE#22", because: a command in a code block}
  - {kind: no-reply, to: plan}
  - {kind: no-reaction, to: plan}

  # ---------------------------------------------------------------- the work that is linked to it
  - {kind: link, from: agent-50, to: plan, relation: part-of}
  - {kind: link, from: agent-59, to: plan, relation: part-of}
  - {kind: link, from: plan, to: "Sessions#3", relation: depends-on}
  - {kind: link, from: pipeline, to: plan, relation: implements}
  - {kind: link, from: pipeline, to: "DevTools#162", relation: closes}
  - {kind: link, from: "KIVA#20", to: "DevTools#162", relation: part-of, because: the first of three}
  - {kind: link, from: "KIVA#21", to: "DevTools#162", relation: part-of, because: the second of three}
  - {kind: link, from: "KIVA#22", to: "DevTools#162", relation: part-of, because: the third of three}
  - {kind: no-link, from: "DevTools#162", to: "KIVA#20"}
  - {kind: link, from: agent-58, to: "Agents#7", relation: depends-on}
  - {kind: link, from: slice-240, to: "ECOYSTEM#236", relation: part-of, because: by its alias}
  - {kind: link, from: "Dashboard#4", to: "Extension#1", relation: feeds, because: the second of a list}
  - {kind: link, from: "FLUENCE#20", to: "DevTools#162", relation: depends-on, because: French and a full address}
  - {kind: link, from: "Extension#1", to: "Dashboard#5", relation: relates, because: a mention in a sentence}
  - {kind: no-link, from: "Extension#1", to: "Dashboard#5", relation: depends-on, because: the words stand in a sentence}
  - {kind: no-link, from: "ECOYSTEM#236", to: "Extension#2", because: quoted}
  - {kind: no-link, from: "ECOYSTEM#236", to: "Extension#3", because: indented code}
  - {kind: no-link, from: "ECOYSTEM#236", to: "Extension#4", because: fenced code}
  - {kind: no-link, from: "ECOYSTEM#236", to: "Extension#5", because: inline code}
  - {kind: no-link, from: "ECOYSTEM#236", to: "Extension#6", because: hidden}
  - {kind: link, from: two, to: "Agents#1", relation: uses}
  - {kind: link, from: two, to: "Agents#2", relation: uses}
  - {kind: link, from: two, to: "Dashboard#1", relation: feeds}
  - {kind: no-link, from: two, to: "Dashboard#1", relation: uses}

  # ---------------------------------------------------------------- roll-ups: one comment each, and what it counts
  - {kind: comment, on: plan, contains: ecos keeps this comment up to date, count: 1}
  - {kind: comment, on: "FLUENCE#20", contains: of 200 done, count: 1}
  - {kind: comment, on: "DevTools#162", count: 1}
  - {kind: text, on: plan, contains: "2 of 5 done · 1 in progress · 2 ready", because: "four entries that name an item, and ECOYSTEM#236, which has an unticked box of its own"}
  - {kind: text, on: plan, contains: "Not in the total: 1 open task with no issue · 8 open subtasks of its issues · 1 blocker outside the plan"}
  - {kind: text, on: plan, contains: "| [Agents#7]"}
  - {kind: text, on: "ECOYSTEM#236", contains: "1 of 3 done · 2 ready", because: "one is closed, one is not planned, one was reopened, and two lines of its checklist name no item"}
  - {kind: text, on: "FLUENCE#20", contains: "50 of 200 done · 150 ready", because: "two hundred frames; what it depends on is not its work"}
  - {kind: text, on: "DevTools#162", contains: "0 of 3 done · 3 ready", because: "three chores; a pull request that closes it is no piece"}
  - {kind: edits, on: "FLUENCE#20", at-most: 12, because: two hundred changes in a minute are told together}
  - {kind: edits, on: "ECOYSTEM#236", at-most: 15}
  - {kind: pinned, on: plan}
  - {kind: pinned, on: "FLUENCE#20"}
  - {kind: no-pinned, on: "Benchmarks#40", because: a reply is not pinned}
  - {kind: no-pinned, on: "ECOYSTEM#236", because: paul has pinned another comment there since}
  - {kind: no-comment, on: "Protocols#100"}
  - {kind: no-comment, on: agent-50}
  - {kind: no-text, on: plan, contains: "Theory note"}
  - {kind: state, of: pipeline, is: merged}
  - {kind: state, of: "DevTools#162", is: closed}
  - {kind: state, of: slice-242, is: closed}
  - {kind: state, of: slice-243, is: open}
  - {kind: state, of: "Protocols#149", is: closed}
  - {kind: state, of: "Protocols#150", is: open}

  # ---------------------------------------------------------------- every word of the table, in both languages
  # depends-on
  - {kind: link, from: "Lexique#1", to: "Glossary#1", relation: depends-on, because: Depends on}
  - {kind: no-link, from: "Glossary#1", to: "Lexique#1", because: Depends on is not said the other way round}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#1", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#1", to: "Glossary#2", relation: depends-on, because: Blocked by}
  - {kind: link, from: "Lexique#2", to: "Glossary#3", relation: depends-on, because: Dépend de}
  - {kind: no-link, from: "Glossary#3", to: "Lexique#2", because: Dépend de is not said the other way round}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#3", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#2", to: "Glossary#4", relation: depends-on, because: Bloqué par}
  - {kind: link, from: "Lexique#2", to: "Glossary#5", relation: depends-on, because: Bloquée par}
  # depends-on, the other way round
  - {kind: link, from: "Glossary#6", to: "Lexique#1", relation: depends-on, because: Needed by}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#6", because: Needed by is not said the other way round}
  - {kind: no-link, from: "Glossary#6", to: "Lexique#1", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#7", to: "Lexique#1", relation: depends-on, because: Blocks}
  - {kind: link, from: "Glossary#8", to: "Lexique#2", relation: depends-on, because: Nécessaire à}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#8", because: Nécessaire à is not said the other way round}
  - {kind: no-link, from: "Glossary#8", to: "Lexique#2", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#9", to: "Lexique#2", relation: depends-on, because: Requis par}
  - {kind: link, from: "Glossary#10", to: "Lexique#2", relation: depends-on, because: Requise par}
  - {kind: link, from: "Glossary#11", to: "Lexique#2", relation: depends-on, because: Bloque}
  # part-of
  - {kind: link, from: "Lexique#1", to: "Glossary#12", relation: part-of, because: Part of}
  - {kind: no-link, from: "Glossary#12", to: "Lexique#1", because: Part of is not said the other way round}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#12", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#2", to: "Glossary#13", relation: part-of, because: Partie de}
  - {kind: no-link, from: "Glossary#13", to: "Lexique#2", because: Partie de is not said the other way round}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#13", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#2", to: "Glossary#14", relation: part-of, because: Fait partie de}
  # part-of, the other way round
  - {kind: link, from: "Glossary#15", to: "Lexique#1", relation: part-of, because: Contains}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#15", because: Contains is not said the other way round}
  - {kind: no-link, from: "Glossary#15", to: "Lexique#1", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#16", to: "Lexique#2", relation: part-of, because: Contient}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#16", because: Contient is not said the other way round}
  - {kind: no-link, from: "Glossary#16", to: "Lexique#2", relation: relates, because: the typed link outdoes the mention}
  # coordinates
  - {kind: link, from: "Lexique#1", to: "Glossary#17", relation: coordinates, because: Coordinates}
  - {kind: no-link, from: "Glossary#17", to: "Lexique#1", because: Coordinates is not said the other way round}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#17", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#2", to: "Glossary#18", relation: coordinates, because: Coordonne}
  - {kind: no-link, from: "Glossary#18", to: "Lexique#2", because: Coordonne is not said the other way round}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#18", relation: relates, because: the typed link outdoes the mention}
  # coordinates, the other way round
  - {kind: link, from: "Glossary#19", to: "Lexique#1", relation: coordinates, because: Coordinated by}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#19", because: Coordinated by is not said the other way round}
  - {kind: no-link, from: "Glossary#19", to: "Lexique#1", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#20", to: "Lexique#2", relation: coordinates, because: Coordonné par}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#20", because: Coordonné par is not said the other way round}
  - {kind: no-link, from: "Glossary#20", to: "Lexique#2", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#21", to: "Lexique#2", relation: coordinates, because: Coordonnée par}
  # uses
  - {kind: link, from: "Lexique#1", to: "Glossary#22", relation: uses, because: Uses}
  - {kind: no-link, from: "Glossary#22", to: "Lexique#1", because: Uses is not said the other way round}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#22", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#2", to: "Glossary#23", relation: uses, because: Utilise}
  - {kind: no-link, from: "Glossary#23", to: "Lexique#2", because: Utilise is not said the other way round}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#23", relation: relates, because: the typed link outdoes the mention}
  # uses, the other way round
  - {kind: link, from: "Glossary#24", to: "Lexique#1", relation: uses, because: Used by}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#24", because: Used by is not said the other way round}
  - {kind: no-link, from: "Glossary#24", to: "Lexique#1", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#25", to: "Lexique#2", relation: uses, because: Utilisé par}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#25", because: Utilisé par is not said the other way round}
  - {kind: no-link, from: "Glossary#25", to: "Lexique#2", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#26", to: "Lexique#2", relation: uses, because: Utilisée par}
  # integrates
  - {kind: link, from: "Lexique#1", to: "Glossary#27", relation: integrates, because: Integrates}
  - {kind: no-link, from: "Glossary#27", to: "Lexique#1", because: Integrates is not said the other way round}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#27", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#2", to: "Glossary#28", relation: integrates, because: Intègre}
  - {kind: no-link, from: "Glossary#28", to: "Lexique#2", because: Intègre is not said the other way round}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#28", relation: relates, because: the typed link outdoes the mention}
  # integrates, the other way round
  - {kind: link, from: "Glossary#29", to: "Lexique#1", relation: integrates, because: Integrated by}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#29", because: Integrated by is not said the other way round}
  - {kind: no-link, from: "Glossary#29", to: "Lexique#1", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#30", to: "Lexique#2", relation: integrates, because: Intégré par}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#30", because: Intégré par is not said the other way round}
  - {kind: no-link, from: "Glossary#30", to: "Lexique#2", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#31", to: "Lexique#2", relation: integrates, because: Intégrée par}
  # feeds
  - {kind: link, from: "Lexique#1", to: "Glossary#32", relation: feeds, because: Feeds}
  - {kind: no-link, from: "Glossary#32", to: "Lexique#1", because: Feeds is not said the other way round}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#32", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#2", to: "Glossary#33", relation: feeds, because: Alimente}
  - {kind: no-link, from: "Glossary#33", to: "Lexique#2", because: Alimente is not said the other way round}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#33", relation: relates, because: the typed link outdoes the mention}
  # feeds, the other way round
  - {kind: link, from: "Glossary#34", to: "Lexique#1", relation: feeds, because: Fed by}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#34", because: Fed by is not said the other way round}
  - {kind: no-link, from: "Glossary#34", to: "Lexique#1", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#35", to: "Lexique#2", relation: feeds, because: Alimenté par}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#35", because: Alimenté par is not said the other way round}
  - {kind: no-link, from: "Glossary#35", to: "Lexique#2", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#36", to: "Lexique#2", relation: feeds, because: Alimentée par}
  # implements
  - {kind: link, from: "Lexique#1", to: "Glossary#37", relation: implements, because: Implements}
  - {kind: no-link, from: "Glossary#37", to: "Lexique#1", because: Implements is not said the other way round}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#37", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#2", to: "Glossary#38", relation: implements, because: Implémente}
  - {kind: no-link, from: "Glossary#38", to: "Lexique#2", because: Implémente is not said the other way round}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#38", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#2", to: "Glossary#39", relation: implements, because: Met en œuvre}
  # implements, the other way round
  - {kind: link, from: "Glossary#40", to: "Lexique#1", relation: implements, because: Implemented by}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#40", because: Implemented by is not said the other way round}
  - {kind: no-link, from: "Glossary#40", to: "Lexique#1", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#41", to: "Lexique#2", relation: implements, because: Implémenté par}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#41", because: Implémenté par is not said the other way round}
  - {kind: no-link, from: "Glossary#41", to: "Lexique#2", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#42", to: "Lexique#2", relation: implements, because: Implémentée par}
  # duplicates
  - {kind: link, from: "Lexique#1", to: "Glossary#43", relation: duplicates, because: Duplicates}
  - {kind: no-link, from: "Glossary#43", to: "Lexique#1", because: Duplicates is not said the other way round}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#43", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#1", to: "Glossary#44", relation: duplicates, because: Duplicate of}
  - {kind: link, from: "Lexique#2", to: "Glossary#45", relation: duplicates, because: Doublon de}
  - {kind: no-link, from: "Glossary#45", to: "Lexique#2", because: Doublon de is not said the other way round}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#45", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#2", to: "Glossary#46", relation: duplicates, because: Duplique}
  # duplicates, the other way round
  - {kind: link, from: "Glossary#47", to: "Lexique#1", relation: duplicates, because: Duplicated by}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#47", because: Duplicated by is not said the other way round}
  - {kind: no-link, from: "Glossary#47", to: "Lexique#1", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#48", to: "Lexique#2", relation: duplicates, because: Dupliqué par}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#48", because: Dupliqué par is not said the other way round}
  - {kind: no-link, from: "Glossary#48", to: "Lexique#2", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#49", to: "Lexique#2", relation: duplicates, because: Dupliquée par}
  # closes
  - {kind: link, from: "Lexique#1", to: "Glossary#50", relation: closes, because: Closes}
  - {kind: no-link, from: "Glossary#50", to: "Lexique#1", because: Closes is not said the other way round}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#50", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#1", to: "Glossary#51", relation: closes, because: Close}
  - {kind: link, from: "Lexique#1", to: "Glossary#52", relation: closes, because: Closed}
  - {kind: link, from: "Lexique#1", to: "Glossary#53", relation: closes, because: Fixes}
  - {kind: link, from: "Lexique#1", to: "Glossary#54", relation: closes, because: Fix}
  - {kind: link, from: "Lexique#1", to: "Glossary#55", relation: closes, because: Fixed}
  - {kind: link, from: "Lexique#1", to: "Glossary#56", relation: closes, because: Resolves}
  - {kind: link, from: "Lexique#1", to: "Glossary#57", relation: closes, because: Resolve}
  - {kind: link, from: "Lexique#1", to: "Glossary#58", relation: closes, because: Resolved}
  - {kind: link, from: "Lexique#2", to: "Glossary#59", relation: closes, because: Ferme}
  - {kind: no-link, from: "Glossary#59", to: "Lexique#2", because: Ferme is not said the other way round}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#59", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Lexique#2", to: "Glossary#60", relation: closes, because: Corrige}
  - {kind: link, from: "Lexique#2", to: "Glossary#61", relation: closes, because: Résout}
  # closes, the other way round
  - {kind: link, from: "Glossary#62", to: "Lexique#1", relation: closes, because: Closed by}
  - {kind: no-link, from: "Lexique#1", to: "Glossary#62", because: Closed by is not said the other way round}
  - {kind: no-link, from: "Glossary#62", to: "Lexique#1", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#63", to: "Lexique#1", relation: closes, because: Fixed by}
  - {kind: link, from: "Glossary#64", to: "Lexique#1", relation: closes, because: Resolved by}
  - {kind: link, from: "Glossary#65", to: "Lexique#2", relation: closes, because: Fermé par}
  - {kind: no-link, from: "Lexique#2", to: "Glossary#65", because: Fermé par is not said the other way round}
  - {kind: no-link, from: "Glossary#65", to: "Lexique#2", relation: relates, because: the typed link outdoes the mention}
  - {kind: link, from: "Glossary#66", to: "Lexique#2", relation: closes, because: Corrigé par}
  - {kind: link, from: "Glossary#67", to: "Lexique#2", relation: closes, because: Résolu par}
  # relates
  - {kind: link, from: "Lexique#1", to: "Glossary#68", relation: relates, because: Relates}
  - {kind: no-link, from: "Glossary#68", to: "Lexique#1", because: Relates is not said the other way round}
  - {kind: link, from: "Lexique#1", to: "Glossary#69", relation: relates, because: Relates to}
  - {kind: link, from: "Lexique#1", to: "Glossary#70", relation: relates, because: Related to}
  - {kind: link, from: "Lexique#1", to: "Glossary#71", relation: relates, because: Related}
  - {kind: link, from: "Lexique#2", to: "Glossary#72", relation: relates, because: En lien avec}
  - {kind: no-link, from: "Glossary#72", to: "Lexique#2", because: En lien avec is not said the other way round}
  - {kind: link, from: "Lexique#2", to: "Glossary#73", relation: relates, because: Lié à}
  - {kind: link, from: "Lexique#2", to: "Glossary#74", relation: relates, because: Liée à}
  # ---------------------------------------------------------------- people of every right
  - {kind: link, from: "Agents#10", to: "Agents#11", relation: depends-on, because: maintain is enough}
  - {kind: link, from: "Agents#10", to: "Agents#12", relation: uses, because: triage is enough}
  - {kind: no-link, from: "Agents#10", to: "Agents#13", because: read is not enough}
  - {kind: no-link, from: "Agents#10", to: "Agents#14", because: he had no role then}
  - {kind: no-link, from: "Agents#10", to: "Agents#15", because: a stranger said so}
  - {kind: no-link, from: "Agents#10", to: "Agents#16", because: a stranger asked for it}
  - {kind: reaction, to: stranger, content: confused, needs: app}
  - {kind: no-link, from: "Agents#10", to: "Agents#17", because: a bot said so}
  - {kind: no-reply, to: robot, because: nobody answers bots}
  - {kind: no-reaction, to: robot}
  - {kind: no-link, from: lint, to: "Agents#18", because: a bot said and asked so}
  - {kind: no-reply, to: lint}
  - {kind: no-link, from: report, to: "Agents#19", because: said by somebody without the right}
  - {kind: link, from: report, to: "Agents#20", relation: depends-on, because: she who edited it has the right}
  - {kind: no-link, from: wish, to: plan, because: a wish counts nowhere}
  - {kind: text, on: plan, contains: "Mentioned, unconfirmed"}
  - {kind: link, from: "Agents#10", to: "Agents#21", relation: depends-on, because: by now he has the right}
  - {kind: no-comment, on: report}
  - {kind: no-comment, on: lint}

  # ---------------------------------------------------------------- commands
  - {kind: reply, to: help, contains: unlink, needs: app}
  - {kind: reaction, to: help, content: rocket, needs: app}
  - {kind: reply, to: status, contains: "ECOYSTEM#236", needs: app}
  - {kind: reaction, to: link, content: rocket}
  - {kind: reaction, to: unlink, content: rocket}
  - {kind: no-link, from: "ECOYSTEM#236", to: "Sessions#5", because: taken back}
  - {kind: link, from: "ECOYSTEM#236", to: "Extension#1", relation: uses, because: a French word in a command}
  - {kind: reaction, to: refused, content: confused, needs: app}
  - {kind: no-link, from: "ECOYSTEM#236", to: "Sessions#6"}
  - {kind: reply, to: slip, contains: help}
  - {kind: reaction, to: slip, content: confused}
  - {kind: reply, to: nowhere, contains: no such issue}
  - {kind: no-reaction, to: nowhere, content: rocket}
  - {kind: reply, to: why, contains: wanda}
  - {kind: no-reply, to: hidden-command}
  - {kind: no-reaction, to: hidden-command}
  - {kind: no-link, from: plan, to: "ECOYSTEM#240"}
  - {kind: no-reply, to: in-a-sentence}
  - {kind: no-reaction, to: in-a-sentence}
  - {kind: no-reply, to: french, because: plain prose is no command}
  - {kind: reaction, to: afterthought, content: rocket, needs: webhooks}
  - {kind: link, from: "Docs#9", to: "Docs#10", relation: part-of, needs: webhooks}
  - {kind: reply, to: last-status, contains: "KIVA#50", needs: app}

  # ---------------------------------------------------------------- what not everybody may read
  - {kind: link, from: workpiece, to: "Vault#7", relation: depends-on, because: they trust each other}
  - {kind: link, from: "Vault#8", to: "Atelier#2", relation: feeds, because: trust has no direction}
  - {kind: link, from: workpiece, to: "Intranet#1", relation: uses, because: private may name internal}
  - {kind: link, from: workpiece, to: plan, relation: part-of, because: everybody may name what is public}
  - {kind: no-link, from: "Foundry#1", to: "Vault#3", because: nobody trusts the foundry}
  - {kind: link, from: "Foundry#1", to: "KIVA#30", relation: uses}
  - {kind: no-link, from: "Extension#1", to: "Vault#7", because: public may not name private}
  - {kind: no-link, from: "Extension#1", to: "Intranet#2", because: public may not name internal}
  - {kind: reply, to: curious, contains: Dashboard#4, needs: app}
  - {kind: link, from: inside, to: plan, relation: part-of}
  - {kind: no-link, from: inside, to: "Foundry#2", because: internal may not name private}
  - {kind: reply, to: nosy, needs: app}
  - {kind: reply, to: probing, contains: no such issue}
  - {kind: no-link, from: plan, to: "Foundry#1"}
  - {kind: link, from: "Bridge#1", to: "KIVA#31", relation: depends-on, because: both owners are the ecosystem, needs: app}
  - {kind: no-link, from: "KIVA#32", to: "Bridge#2", because: he has no right there}
  - {kind: link, from: "KIVA#32", to: "Bridge#3", relation: uses}
  - {kind: no-reply, to: uninstalled, needs: app}
  - {kind: no-reaction, to: uninstalled, needs: app}
  - {kind: no-link, from: "Scratch#1", to: "KIVA#33", needs: app}
  - {kind: no-comment, on: workpiece}
  - {kind: no-comment, on: inside}
  - {kind: no-comment, on: "Vault#8"}
  - {kind: no-comment, on: "Foundry#1"}
  - {kind: no-text, contains: Vault, in: public}
  - {kind: no-text, contains: Quiet acquisition, in: public}
  - {kind: no-text, contains: Atelier, in: public}
  - {kind: no-text, contains: Behind the scenes, in: public}
  - {kind: no-text, contains: Foundry, in: public}
  - {kind: no-text, contains: Silent casting}
  - {kind: no-text, contains: Intranet, in: public}
  - {kind: no-text, contains: What the house thinks, in: public}

  # ---------------------------------------------------------------- edited, deleted, moved, renamed
  - {kind: no-link, from: "Docs#1", to: "Docs#2", because: the comment was deleted}
  - {kind: no-link, from: "Docs#1", to: "Docs#3", because: edited away}
  - {kind: link, from: "Docs#1", to: "Docs#4", relation: depends-on}
  - {kind: link, from: moved, to: "Docs#5", relation: part-of, because: it said so before it moved}
  - {kind: no-link, from: "Docs#31", to: "Docs#6", because: it is gone}
  - {kind: link, from: "Examples#1", to: "Examples#2", relation: uses, because: a name changes nothing}
  - {kind: link, from: "Docs#7", to: "Examples#3", relation: uses}
  - {kind: no-comment, on: moved}

  # ---------------------------------------------------------------- GitHub's own relations, as people set them
  - {kind: native, from: "Sessions#12", to: "Sessions#13", relation: sub-issue}
  - {kind: no-native, from: "Sessions#12", to: "Sessions#10", relation: sub-issue, because: it has another parent now}
  - {kind: no-native, from: "Sessions#11", to: "Sessions#10", relation: sub-issue, because: it was taken back}
  - {kind: native, from: "Examples#4", to: "Sessions#13", relation: sub-issue, because: across repositories}
  - {kind: native, from: "Sessions#14", to: "Sessions#15", relation: blocked-by}
  - {kind: no-native, from: "Sessions#16", to: "Examples#5", relation: blocked-by, because: it was taken back}
  - {kind: no-native, from: "Sessions#15", to: "Sessions#14", relation: blocked-by, because: that is the wrong way round}

  # ---------------------------------------------------------------- mirrored by ecos: what it sets natively
  - {kind: native, from: "KIVA#50", to: "WAZAA#29", relation: sub-issue, because: its text says part of}
  - {kind: native, from: "WAZAA#29", to: "Sessions#3", relation: blocked-by, because: a comment says so}
  - {kind: native, from: agent-58, to: "Agents#7", relation: blocked-by}
  - {kind: sub-issues, of: "FLUENCE#20", count: 100, because: GitHub takes a hundred}
  - {kind: link, from: "Protocols#299", to: "FLUENCE#20", relation: part-of, because: ecos takes as many as there are}
  - {kind: no-native, from: "DevTools#163", to: "WAZAA#29", relation: sub-issue, because: a pull request has none}
  - {kind: no-native, from: wish, to: "WAZAA#29", relation: sub-issue, because: nobody with the right said so}
  - {kind: no-native, from: "Bridge#1", to: "KIVA#31", relation: blocked-by, because: its owner was never asked}

  # ---------------------------------------------------------------- taken over: import, observe, adopt
  - {kind: reply, to: too-early, contains: needs maintain}
  - {kind: reaction, to: too-early, content: confused}
  - {kind: reply, to: adopt, contains: From now on I keep roll-ups}

  # ---------------------------------------------------------------- sections
  - {kind: reply, to: uninvited, contains: needs triage, needs: app}
  - {kind: reaction, to: uninvited, content: confused, needs: app}
  - {kind: reply, to: not-his-to-keep, contains: needs maintain}
  - {kind: reply, to: asked, contains: it will be posted in}
  - {kind: comment, on: plan, contains: Drafted by ecos, count: 1, because: a refresh is not proposed again}
  - {kind: section, on: plan, contains: Drafted by ecos, because: it says which engine wrote it}
  - {kind: section, on: plan, contains: "A proof that consensus ends", because: nobody works on it}
  - {kind: section, on: plan, contains: "DevTools#163", lacks: "DevTools#163 is still open", because: it was merged since and the section follows}
  - {kind: section, on: plan, contains: "Sessions#3", because: it is ticked and its work is open}
  - {kind: no-section, on: plan, contains: Atelier, because: who reads the plan may not know of it}
  - {kind: no-section, on: plan, contains: Behind the scenes}
  - {kind: no-section, on: plan, contains: What the house thinks}
  - {kind: no-section, on: plan, contains: A wish, because: nobody with the right said that it is part of it}
  - {kind: reply, to: not-his-to-judge, contains: needs write}
  - {kind: reply, to: drafts, contains: awaits 👍, needs: app}
  - {kind: reply, to: rejected, contains: was discarded}
  - {kind: comment, on: "ECOYSTEM#236", contains: "A rehearsal of all agents", count: 2, because: "the proposal names it, and the roll-up"}
  - {kind: no-section, on: "ECOYSTEM#236", because: it was rejected}
  - {kind: no-section, on: "FLUENCE#20", because: it was only asked for there}
  - {kind: reply, to: kept, contains: is kept up to date for paul}
  - {kind: reply, to: update-approved, contains: Approved}
  - {kind: section, on: plan, contains: "“CI/CD automation” is now **closed**"}
  - {kind: section, on: plan, contains: "This issue says: “Integrates: DevTools"}
  - {kind: comment, on: plan, contains: "is now **closed**", count: 1}
  - {kind: no-text, on: plan, contains: "(3 of 6 done)", because: the closed slice leads to no update}

  # ---------------------------------------------------------------- a split
  - {kind: reaction, to: split-approved, content: rocket}
  - {kind: text, on: backups, contains: N2 is filed as}
  - {kind: sub-issues, of: backups, count: 2}

  # ---------------------------------------------------------------- a session
  - {kind: reaction, to: session-closed, content: rocket}
  - {kind: reaction, to: findings-approved, content: rocket}
  - {kind: section, on: "Sessions#20", contains: The store answers before it has synced., because: ada found it before she died}
  - {kind: section, on: "Sessions#20", contains: "Finished: Sync before the answer; Test with a power loss.", because: ben did the open tasks and no other}
  - {kind: section, on: "Sessions#20", contains: "the note of ada: The folder needs a sync too.", because: ben read it in the session}
  - {kind: no-text, contains: Perhaps the disk is full, because: plain notes are not proposed}

  # ---------------------------------------------------------------- a release in three repositories
  - {kind: check, on: faster, name: ecos / dependencies, is: success, contains: "Protocols#400", because: what it waited for was merged, needs: app}
  - {kind: mergeable, on: faster}
  - {kind: check, on: greeting, name: ecos / dependencies, is: neutral, contains: "Did you mean `Sessions#7`?", because: this repository only observes, needs: app}
  - {kind: check, on: goodbye, name: ecos / dependencies, is: failure, contains: "Sessions#8", because: it was reopened}
  - {kind: check, on: hen, name: ecos / dependencies, is: failure, contains: "Cycle"}
  - {kind: check, on: egg, name: ecos / dependencies, is: failure, contains: "Cycle"}
  - {kind: no-mergeable, on: hen}
  - {kind: reply, to: no-waiver, contains: needs write}
  - {kind: check, on: hurried, name: ecos / dependencies, is: success, contains: "the old format is still read", because: somebody with the right to merge waived it, needs: app}
  - {kind: check, on: faster, is: success, contains: All that it depends on is done, because: a commit status says that much too}
  - {kind: check, on: greeting, is: neutral, contains: "Waits for Sessions#400"}
  - {kind: check, on: hurried, is: success, contains: waived by paul}
  - {kind: no-check, on: pipeline, name: ecos / dependencies, because: it depends on nothing}
