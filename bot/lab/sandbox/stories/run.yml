# A plan of twelve issues over four repositories. bot/lab/runs/plan.py has what the agents and the reviewer do.
name: run

ecosystem:
  app: ecos
  owners:
    shop: {kind: organization}
  users: {marie: {}, paul: {}}
  repositories:
    shop/db:
      visibility: public
      roles: &team {marie: admin, paul: write}
      issues:
        - {number: 1, by: marie, title: Add a table for cards, body: "Part-Of: shop/api#1"}
        - {number: 2, by: marie, title: Store amounts in cents, body: "Part-Of: shop/api#1"}
        - {number: 3, by: marie, title: Index the codes, body: "Part-Of: shop/api#1\nDepends-On: #1"}
    shop/api:
      visibility: public
      roles: *team
      issues:
        - {number: 1, by: marie, title: Sell gift cards, body: Customers buy a card and pay with its code.}
        - {number: 2, by: marie, title: Create cards, body: "Part-Of: #1\nDepends-On: shop/db#1"}
        - {number: 3, by: marie, title: Redeem cards, body: "Part-Of: #1\nDepends-On: shop/db#1, shop/db#2"}
        - {number: 4, by: marie, title: Limit attempts to guess a code, body: "Part-Of: #1\nDepends-On: #3"}
    shop/web:
      visibility: public
      roles: *team
      issues:
        - {number: 1, by: marie, title: Draw the card, body: "Part-Of: shop/api#1"}
        - {number: 2, by: marie, title: Sell a card, body: "Part-Of: shop/api#1\nDepends-On: #1, shop/api#2"}
        - {number: 3, by: marie, title: Take a code at the checkout, body: "Part-Of: shop/api#1\nDepends-On: shop/api#3"}
    shop/docs:
      visibility: public
      roles: *team
      issues:
        - {number: 1, by: marie, title: Write the terms of use, body: "Part-Of: shop/api#1"}
        - {number: 2, by: marie, title: Describe the API, body: "Part-Of: shop/api#1\nDepends-On: shop/api#2, shop/api#3"}
        - {number: 3, by: marie, title: Announce gift cards, body: "Part-Of: shop/api#1\nDepends-On: #1, shop/web#2, shop/web#3"}

policy:
  owners: [shop]
  adopted: [shop]
  agent_rules: {label: false}  # every issue here is meant for the runner
  master_issues: ["shop/api#1"]

acts:
  - {at: 2026-03-02T09:00:00Z, by: marie, write: api, path: routes.txt, body: "GET /products\n"}

expect:
  - {kind: comment, on: "api#1", contains: 12 of 12}
  - {kind: no-text, contains: Keeping both sides, because: the output of agents is not written on GitHub}
