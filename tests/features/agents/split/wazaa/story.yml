# The ecosystem around plan.md. The plan is real; all else is made up.
name: wazaa

ecosystem:
  app: ecos
  owners:
    gerivdb: {kind: user}
  users: {marie: {}, paul: {}, stranger: {}}
  repositories:
    gerivdb/WAZAA:
      visibility: public
      description: Sessions et coordination des agents
      roles: &team {marie: admin, paul: write}
      issues:
        - {number: 29, by: marie, title: Multi-Agent Orchestration Theory}
        - {number: 30, by: marie, title: Élection du leader avec Raft, body: Le consensus entre agents.,
           opened: 2026-02-02T09:00:00Z, closed: 2026-02-09T09:00:00Z}
        - {number: 31, by: marie, title: Restaurer une session depuis ses événements, body: Event sourcing des sessions.,
           opened: 2026-02-02T09:00:00Z, closed: 2026-02-12T09:00:00Z}
    gerivdb/ECOYSTEM:
      visibility: public
      description: ECOS CLI et orchestration des dépôts
      roles: *team
      issues:
        - {number: 236, by: marie, title: Practical orchestration,
           body: "Ajouter `ecos orchestrate`, qui distribue les tâches d'une master issue aux agents des dépôts liés."}
    gerivdb/FLUENCE:
      visibility: public
      description: Bus de messages et protocoles réseau
      roles: *team
      issues:
        - {number: 20, by: marie, title: Network protocols, body: Request/response et publish/subscribe sur Redis.,
           opened: 2026-01-05T09:00:00Z, closed: 2026-02-01T09:00:00Z}
        - {number: 21, by: marie, title: Benchmark de latence des messages,
           body: "`bench/latency.py` mesure le p99 du bus, avec un seul client.",
           opened: 2026-02-02T09:00:00Z, closed: 2026-02-20T09:00:00Z}
    gerivdb/DevTools:
      visibility: public
      description: CI/CD et outils partagés
      roles: *team
      issues:
        - {number: 162, by: marie, title: CI/CD automation, body: Workflows réutilisables pour tous les dépôts.,
           opened: 2026-01-05T09:00:00Z, closed: 2026-02-01T09:00:00Z}
    gerivdb/Extension:
      visibility: public
      description: Tableau de bord dans le navigateur
      roles: *team
      issues:
        - {number: 1, by: marie, title: Dashboard intelligence, body: Afficher les métriques de coordination.}
    gerivdb/Vault:
      visibility: private
      description: Clés de production
      roles: *team
      issues:
        - {number: 7, by: marie, title: Load testing des agents en production, body: Avec les clés du client Orsay.}

policy:
  owners: [gerivdb]
  adopted: [gerivdb]
  master_issues: ["gerivdb/WAZAA#29"]

acts:
  - at: 2026-03-02T09:00:00Z
    by: marie
    write: WAZAA
    path: README.md
    body: |
      # WAZAA

      Les agents, leur consensus (`wazaa/raft/`) et leurs sessions (`wazaa/sessions/`). Python 3.11 ; les tests se lancent avec `pytest`.
  - at: 2026-03-02T09:01:00Z
    by: marie
    write: ECOYSTEM
    path: README.md
    body: |
      # ECOYSTEM

      La commande `ecos`. Les tests qui touchent plusieurs dépôts sont dans `tests/integration/`.

expect: []
