// Measures how far down a review has its first changed line. Each address ends in "#" and the screens that this may take.
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const [executablePath, ...addresses] = process.argv.slice(2);
const viewport = { width: 1280, height: 900 };
const browser = await require("playwright-core").chromium.launch({ executablePath, args: ["--disable-gpu"] });

async function measureBottom(locator) {
  const { y, height } = await locator.first().boundingBox();
  return Math.round(y + height);
}

try {
  for (const javaScriptEnabled of [false, true]) {
    for (const [address, screens] of addresses.map((one) => one.split("#"))) {
      const page = await browser.newPage({ viewport, javaScriptEnabled });
      page.setDefaultTimeout(60_000);
      await page.goto(address);
      const line = await measureBottom(page.locator("tr.added:visible, tr.removed:visible"));
      assert.ok(line <= screens * viewport.height, `${address} has its first changed line at ${line} pixels`);
      assert.ok((await measureBottom(page.locator(".primary:visible"))) <= viewport.height, `${address} has no button on its first screen`);
      if (javaScriptEnabled) {
        await page.locator("details").evaluateAll((folds) => folds.forEach((fold) => (fold.open = true)));
        await page.evaluate(require("axe-core").source);
        for (const [width, colorScheme] of [[1280, "light"], [390, "dark"]]) {
          await page.setViewportSize({ ...viewport, width });
          await page.emulateMedia({ colorScheme });
          assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width, `${address} is too wide`);
          const { violations } = await page.evaluate(() => axe.run("main", { preload: false }));
          assert.deepEqual(violations.map(({ help, nodes }) => `${help}: ${nodes[0].html}`), []);
        }
      }
      await page.close();
    }
  }
} finally {
  await browser.close();
}
