# MODEL-WRITTEN. A language model wrote these answers, one request at a time, from the prompts and tool results that
# CrewAI sent for plan.md. The same model wrote story.yml and the prompts, so this measures no model's quality.
# `saw`: what the answer rests on. The test fails if the request no longer has it.

- agent: Planner
  saw: ["Load testing multi-agents", "Cross-master-issues coordination", "ECOYSTEM#236"]
  answer:
    - {tool: list_repositories, arguments: {}}
    - {tool: search_items, arguments: {words: performance benchmark load testing latence}}
    - {tool: search_items, arguments: {words: integration testing coordination master issues}}
    - {tool: search_items, arguments: {words: consensus Raft session}}
    - {tool: read_item, arguments: {item: "ECOYSTEM#236"}}
- agent: Planner
  saw: ["Sessions et coordination des agents", "avec un seul client", "WAZAA#30", "qui distribue les tâches"]
  answer:
    - {tool: read_readme, arguments: {repository: WAZAA}}
    - {tool: read_readme, arguments: {repository: ECOYSTEM}}
    - {tool: read_readme, arguments: {repository: FLUENCE}}
- agent: Planner
  saw: ["wazaa/sessions/", "tests/integration/"]
  answer:
    issues:
      - key: N1
        repository: WAZAA
        title: Générer une charge de plusieurs agents et mesurer le consensus
        body: |-
          Ajouter un banc d'essai qui démarre plusieurs agents en local, leur soumet des tâches et mesure le consensus de `wazaa/raft/`.

          Critères d'acceptation :
          - Le nombre d'agents, le débit et la durée sont des options.
          - Le rapport JSON donne le temps de consensus (médiane et p99) et la part de temps productif des agents.
          - La commande échoue si le consensus prend 1 s ou plus avec 5 agents, ou si le temps productif ne dépasse pas 80 %.
          - Un test `pytest` lance une version courte.
        skills: [python, performance]
        needs: []
        quote: Load testing multi-agents
        lines: [T1]
      - key: N2
        repository: WAZAA
        title: Mesurer la synchronisation des sessions sous charge
        body: |-
          Étendre le banc d'essai multi-agents aux sessions de `wazaa/sessions/` : des agents de deux dépôts modifient la même session, parfois en même temps.

          Critères d'acceptation :
          - Le rapport JSON donne le délai de synchronisation entre dépôts et le temps moyen de résolution d'un conflit.
          - La commande échoue à partir de 500 ms de délai, ou de 2 s de résolution en moyenne.
          - Un test `pytest` provoque un conflit et vérifie qu'il est compté.
        skills: [python, performance]
        needs: [N1]
        quote: '"session_sync_delay": "< 500ms cross-repo"'
        lines: [T1]
      - key: N3
        repository: ECOYSTEM
        title: Tester la coordination entre deux master issues
        body: |-
          Ajouter dans `tests/integration/` un scénario où `ecos orchestrate` (ECOYSTEM#236) traite deux master issues de dépôts différents, dont l'une dépend de l'autre.

          Critères d'acceptation :
          - Chaque tâche est confiée à un seul agent.
          - Une tâche dépendante ne démarre qu'après celle qu'elle attend.
          - Si un agent s'arrête, un autre reprend sa tâche.
          - Le scénario tourne en CI, sans accès à GitHub.
        skills: [testing]
        needs: ["ECOYSTEM#236"]
        quote: Cross-master-issues coordination
        lines: [T2]
    left_out: []
- agent: Critic
  saw: ["100ms p99", "avec un seul client", "Tester la coordination entre deux master issues"]
  answer:
    problems:
      - key: T1
        text: >-
          The plan asks for a message latency under 100 ms at p99. No issue measures it under load, and FLUENCE#21 measured it
          with one client only. Add an issue in FLUENCE that extends its benchmark to many clients.
- agent: Planner
  saw: ["No issue measures it under load", "bench/latency.py"]
  answer:
    issues:
      - key: N1
        repository: WAZAA
        title: Générer une charge de plusieurs agents et mesurer le consensus
        body: |-
          Ajouter un banc d'essai qui démarre plusieurs agents en local, leur soumet des tâches et mesure le consensus de `wazaa/raft/`.

          Critères d'acceptation :
          - Le nombre d'agents, le débit et la durée sont des options.
          - Le rapport JSON donne le temps de consensus (médiane et p99) et la part de temps productif des agents.
          - La commande échoue si le consensus prend 1 s ou plus avec 5 agents, ou si le temps productif ne dépasse pas 80 %.
          - Un test `pytest` lance une version courte.
        skills: [python, performance]
        needs: []
        quote: Load testing multi-agents
        lines: [T1]
      - key: N2
        repository: WAZAA
        title: Mesurer la synchronisation des sessions sous charge
        body: |-
          Étendre le banc d'essai multi-agents aux sessions de `wazaa/sessions/` : des agents de deux dépôts modifient la même session, parfois en même temps.

          Critères d'acceptation :
          - Le rapport JSON donne le délai de synchronisation entre dépôts et le temps moyen de résolution d'un conflit.
          - La commande échoue à partir de 500 ms de délai, ou de 2 s de résolution en moyenne.
          - Un test `pytest` provoque un conflit et vérifie qu'il est compté.
        skills: [python, performance]
        needs: [N1]
        quote: '"session_sync_delay": "< 500ms cross-repo"'
        lines: [T1]
      - key: N3
        repository: ECOYSTEM
        title: Tester la coordination entre deux master issues
        body: |-
          Ajouter dans `tests/integration/` un scénario où `ecos orchestrate` (ECOYSTEM#236) traite deux master issues de dépôts différents, dont l'une dépend de l'autre.

          Critères d'acceptation :
          - Chaque tâche est confiée à un seul agent.
          - Une tâche dépendante ne démarre qu'après celle qu'elle attend.
          - Si un agent s'arrête, un autre reprend sa tâche.
          - Le scénario tourne en CI, sans accès à GitHub.
        skills: [testing]
        needs: ["ECOYSTEM#236"]
        quote: Cross-master-issues coordination
        lines: [T2]
      - key: N4
        repository: FLUENCE
        title: Mesurer le p99 du bus avec de nombreux agents simultanés
        body: |-
          `bench/latency.py` (FLUENCE#21) ne mesure le bus qu'avec un seul client. L'étendre à plusieurs agents qui publient et reçoivent en même temps.

          Critères d'acceptation :
          - Le nombre de clients et leur débit sont des options ; sans option, le comportement actuel reste.
          - Le résultat donne le p99 et le nombre de messages perdus.
          - La commande échoue si le p99 atteint 100 ms.
        skills: [python, performance]
        needs: []
        quote: '"message_latency": "< 100ms p99"'
        lines: [T1]
    left_out: []
