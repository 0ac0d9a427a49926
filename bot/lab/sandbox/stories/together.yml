# A plan of twelve issues, five deep, over four private repositories. bot/lab/runs/together.py has what the agents and marie do.
# It also gives the second repository the first as a submodule.
name: together

ecosystem:
  app: ecos
  owners:
    shop: {kind: organization}
  users: {marie: {}, paul: {}}
  repositories:
    shop/db:
      visibility: private
      roles: &team {marie: admin, paul: write}
      issues:
        - {number: 1, by: marie, title: Store cards, body: "Part-Of: shop/api#1"}
        - {number: 2, by: marie, title: Store amounts, body: "Part-Of: shop/api#1"}
        - {number: 3, by: marie, title: Index the codes, body: "Part-Of: shop/api#1\nDepends-On: #1"}
    shop/api:
      visibility: private
      roles: *team
      issues:
        - {number: 1, by: marie, title: Sell gift cards, body: Customers buy a card and pay with its code.}
        - {number: 2, by: marie, title: Create cards, body: "Part-Of: #1\nDepends-On: shop/db#1"}
        - {number: 3, by: marie, title: Redeem cards, body: "Part-Of: #1\nDepends-On: shop/db#2, shop/db#3"}
        - {number: 4, by: marie, title: Limit guesses, body: "Part-Of: #1\nDepends-On: #3"}
    shop/web:
      visibility: private
      roles: *team
      issues:
        - {number: 1, by: marie, title: Draw the card, body: "Part-Of: shop/api#1"}
        - {number: 2, by: marie, title: Sell a card, body: "Part-Of: shop/api#1\nDepends-On: #1, shop/api#2"}
        - {number: 3, by: marie, title: Take a code, body: "Part-Of: shop/api#1\nDepends-On: shop/api#3"}
    shop/docs:
      visibility: private
      roles: *team
      issues:
        - {number: 1, by: marie, title: Write the terms, body: "Part-Of: shop/api#1"}
        - {number: 2, by: marie, title: Describe the API, body: "Part-Of: shop/api#1\nDepends-On: shop/api#2, shop/api#4"}
        - {number: 3, by: marie, title: Announce gift cards, body: "Part-Of: shop/api#1\nDepends-On: #1, shop/web#2, shop/web#3"}

policy:
  owners: [shop]
  adopted: [shop]
  agent_rules: {label: false}  # every issue here is meant for the runner
  trust: [["shop/*"]]
  share_code: [["shop/*"]]
  master_issues: ["shop/api#1"]
  merge: true

acts:
  - {at: 2026-03-02T21:00:00Z, by: marie, write: docs, path: index.md, body: "The shop\n"}

expect:
  - {kind: comment, on: "api#1", contains: 12 of 12}
