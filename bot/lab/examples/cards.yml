# The plan of the story `github`. example.py describes the keys.
sentence: Sell gift cards in core, web and guide
keyword: gift
pins: {web: core}

files:
  core:
    prices.py: |
      def add_up(prices):
          return sum(prices)
    test_prices.py: |
      from unittest import TestCase

      from prices import add_up


      class Prices(TestCase):
          def test_prices_add_up(self):
              assert add_up([2, 3]) == 5
  web:
    shipping.py: |
      from core.prices import add_up

      FREE_FROM = 50


      def is_free(prices):
          return add_up(prices) >= FREE_FROM
    test_shipping.py: |
      from unittest import TestCase

      from shipping import is_free


      class Shipping(TestCase):
          def test_large_order_ships_free(self):
              assert is_free([50])
  guide:
    test_pages.py: |
      from pathlib import Path
      from unittest import TestCase


      class Pages(TestCase):
          def test_each_page_has_a_title(self):
              for page in Path().glob("*.md"):
                  assert page.read_text().startswith("# ")

issues:
  - repository: core
    title: Keep the balance of a card
    criterion: A payment lowers the balance, but never below zero.
    summary: Added spend, with a test.
    files:
      balance.py: |
        def spend(balance, price):
            """Return what is left on the card, and what is left to pay."""
            return max(balance - price, 0), max(price - balance, 0)
      test_balance.py: |
        from unittest import TestCase

        from balance import spend


        class Balance(TestCase):
            def test_small_card_pays_a_part(self):
                assert spend(20, 30) == (0, 10)

  - repository: core
    title: Let a card expire
    criterion: A card is refused after its last year.
    question: How long is a card valid?
    summary: Added is_valid, with a test.
    files:
      expiry.py: |
        def is_valid(age_in_years):
            return age_in_years < 3
      test_expiry.py: |
        from unittest import TestCase

        from expiry import is_valid


        class Expiry(TestCase):
            def test_card_lasts_three_years(self):
                assert is_valid(2) and not is_valid(3)

  - repository: web
    title: Pay with a card
    needs: [N1, N2]
    criterion: A valid card lowers the amount to pay.
    summary: Added find_amount_due, which uses the new functions of core.
    files:
      checkout.py: |
        from core.balance import spend
        from core.expiry import is_valid


        def find_amount_due(price, balance, age_in_years):
            return spend(balance, price)[1] if is_valid(age_in_years) else price
      test_checkout.py: |
        from unittest import TestCase

        from checkout import find_amount_due


        class Checkout(TestCase):
            def test_only_a_valid_card_pays(self):
                assert find_amount_due(30, 20, 1) == 10
                assert find_amount_due(30, 20, 4) == 30
    mistake:
      paths: [shipping.py, test_shipping.py]
      right: "50"
      wrong: "80"
      excuse: I also made shipping free only from 80, since cards make orders larger.

  - repository: web
    title: Offer cards in the shop
    criterion: The shop offers cards of 20, 40 and 100.
    summary: Added list_offers, with a test.
    files:
      offers.py: |
        def list_offers():
            return [20, 40, 100]
      test_offers.py: |
        from unittest import TestCase

        from offers import list_offers


        class Offers(TestCase):
            def test_three_cards_are_offered(self):
                assert list_offers() == [20, 40, 100]

  - repository: guide
    title: Explain how to pay with a card
    criterion: A page says where to enter the code.
    summary: Added the page cards.md.
    files:
      cards.md: |
        # Gift cards

        Enter the code of your card at the checkout.

  - repository: guide
    title: Explain refunds
    criterion: A page says what becomes of an unused card.
    summary: Added the page refunds.md.
    objection: The guide promises refunds, but no code pays one.
    files:
      refunds.md: |
        # Refunds

        We pay back an unused card at any time.

translations:
  fr:
    Sell gift cards in core, web and guide: Vendre des cartes cadeaux dans core, web et guide
    gift: cadeaux
    Keep the balance of a card: Tenir le solde d'une carte
    A payment lowers the balance, but never below zero.: Un paiement réduit le solde, jamais en dessous de zéro.
    Added spend, with a test.: Ajout de spend, avec un test.
    Let a card expire: Faire expirer une carte
    A card is refused after its last year.: Une carte est refusée après sa dernière année.
    How long is a card valid?: Combien de temps une carte est-elle valable ?
    Added is_valid, with a test.: Ajout de is_valid, avec un test.
    Pay with a card: Payer avec une carte
    A valid card lowers the amount to pay.: Une carte valable réduit le montant à payer.
    Added find_amount_due, which uses the new functions of core.: Ajout de find_amount_due, qui utilise les nouvelles fonctions de core.
    I also made shipping free only from 80, since cards make orders larger.: J'ai aussi porté à 80 le seuil de livraison gratuite, car les cartes font grossir les commandes.
    Offer cards in the shop: Proposer des cartes dans la boutique
    The shop offers cards of 20, 40 and 100.: La boutique propose des cartes de 20, 40 et 100.
    Added list_offers, with a test.: Ajout de list_offers, avec un test.
    Explain how to pay with a card: Expliquer le paiement par carte
    A page says where to enter the code.: Une page indique où saisir le code.
    Added the page cards.md.: Ajout de la page cards.md.
    Explain refunds: Expliquer les remboursements
    A page says what becomes of an unused card.: Une page indique ce que devient une carte inutilisée.
    Added the page refunds.md.: Ajout de la page refunds.md.
    The guide promises refunds, but no code pays one.: Le guide promet des remboursements, mais aucun code n'en effectue.
    Three years.: Trois ans.
    Shipping must stay free from 50.: La livraison doit rester gratuite dès 50.
