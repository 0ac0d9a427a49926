# The repositories of `ecos sandbox --up`, and the plan of the tutorial. example.py describes the keys.
sentence: Keep a harvest diary in core and app
keyword: harvest
pins: {app: core}

files:
  core:
    crops.py: |
      CROPS = ["beans", "leeks", "plums"]
    test_crops.py: |
      from unittest import TestCase

      from crops import CROPS


      class Crops(TestCase):
          def test_crops_are_sorted(self):
              assert CROPS == sorted(CROPS)
  app:
    page.py: |
      from core.crops import CROPS

      WIDTH = 40


      def draw_heading():
          return ", ".join(CROPS).center(WIDTH)
    test_page.py: |
      from unittest import TestCase

      from page import draw_heading


      class Page(TestCase):
          def test_width(self):
              assert len(draw_heading()) == 40

issues:
  - repository: core
    title: Store harvests
    criterion: Each harvest has a date, a crop and a weight.
    summary: Added the record Harvest, with a test.
    files:
      harvests.py: |
        from collections import namedtuple

        Harvest = namedtuple("Harvest", "date crop grams")
      test_harvests.py: |
        from unittest import TestCase

        from harvests import Harvest


        class Harvests(TestCase):
            def test_harvest_has_its_weight(self):
                assert Harvest("2025-07-03", "beans", 800).grams == 800

  - repository: core
    title: Sum the weights by month
    needs: [N1]
    criterion: The harvests of one month add up.
    summary: Added sum_by_month, with a test.
    files:
      months.py: |
        def sum_by_month(harvests):
            """Return the grams of each month."""
            totals = {}
            for harvest in harvests:
                month = harvest.date[:7]
                totals[month] = totals.get(month, 0) + harvest.grams
            return totals
      test_months.py: |
        from unittest import TestCase

        from harvests import Harvest
        from months import sum_by_month


        class Months(TestCase):
            def test_harvests_of_one_month_add_up(self):
                harvests = [Harvest("2025-07-03", "beans", 800), Harvest("2025-07-20", "plums", 1200)]
                assert sum_by_month(harvests) == {"2025-07": 2000}

  - repository: app
    title: Draw a chart of the months
    needs: [N2]
    criterion: Each month has a bar and its weight.
    question: Should the chart show grams or kilograms?
    summary: Added draw_chart, which uses the new sum_by_month of core.
    files:
      chart.py: |
        from core.months import sum_by_month


        def draw_chart(harvests):
            """Return a line with a bar for each month."""
            months = sorted(sum_by_month(harvests).items())
            return [f"{month} {'#' * (grams // 1000)} {grams / 1000:.1f} kg" for month, grams in months]
      test_chart.py: |
        from unittest import TestCase

        from chart import draw_chart
        from core.harvests import Harvest


        class Chart(TestCase):
            def test_month_has_a_bar(self):
                assert draw_chart([Harvest("2025-07-20", "plums", 2500)]) == ["2025-07 ## 2.5 kg"]
    mistake:
      paths: [page.py, test_page.py]
      right: "= 40"
      wrong: "= 20"
      excuse: I also made the page narrower, so that it fits the chart.
