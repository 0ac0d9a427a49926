name: simulated
ecosystem:
  app: ecos
  owners:
    gerivdb: {enterprise: geri}
  users:
    anna: {enterprise: geri}
    tom: {}
    rita: {}
    stranger: {}
    renobot: {bot: true}
  repositories:
    gerivdb/WAZAA:
      visibility: public
      roles: {anna: admin, tom: triage, rita: read, renobot: write}
      issues:
        - number: 29
          by: anna
          title: The plan
          body: |-
            The plan of all.

            - [ ] Network protocols: FLUENCE#20
            - [x] A chore
            - [ ] Secret keys
        - {number: 30, by: tom, title: A change, pull: true}
        - {number: 31, by: tom, title: A chore}
    gerivdb/FLUENCE:
      visibility: public
      roles: {anna: admin, tom: triage}
      issues: [{number: 20, by: anna, title: Network protocols}]
    gerivdb/Vault:
      visibility: private
      roles: {anna: admin, tom: triage}
      issues: [{number: 7, by: anna, title: Secret keys}]
policy:
  owners: [gerivdb]
  adopted: [gerivdb]
  master_issues: ["gerivdb/WAZAA#29"]
  blocked_label: blocked
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, comment: "WAZAA#29", body: never played}
expect: []
