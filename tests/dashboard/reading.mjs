// Reads a large review: diffs load as they come near, and keys and viewed marks work. SHOTS: a folder for pictures.
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const [executablePath, address] = process.argv.slice(2);
const browser = await require("playwright-core").chromium.launch({ executablePath, args: ["--disable-gpu"] });

async function open(options) {
  const page = await browser.newPage(options);
  page.setDefaultTimeout(60_000);
  page.on("pageerror", assert.fail);
  await page.goto(address);
  return page;
}

const page = await open();
async function pressAndReach(key, path) {
  await page.keyboard.press(key);
  await page.locator("summary:focus", { hasText: path }).waitFor();
}

await page.getByText("next file").waitFor();
await pressAndReach("j", "pay.py");
await pressAndReach("j", "yarn.lock");
assert.equal(await page.getByText("package 0").count(), 0);
await page.keyboard.press("Enter");
await page.getByText("package 0").waitFor();
await page.keyboard.press("Enter");
await pressAndReach("k", "pay.py");
await Promise.all([page.waitForResponse(/actions\/viewed/), page.keyboard.press("v")]);
assert.equal(await page.locator(".whole .file").count(), 0, "a folded diff was loaded");

await page.evaluate(require("axe-core").source);
for (const [width, colorScheme] of [[390, "dark"], [1366, "light"]]) {
  await page.setViewportSize({ width, height: 900 });
  await page.emulateMedia({ colorScheme });
  await page.locator(".file").first().evaluate((file) => file.scrollIntoView());
  await page.locator("mark", { hasText: "gross" }).waitFor();
  if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/reading-${width}.png`, caret: "initial" });
  const { violations } = await page.evaluate(() => axe.run(".file, .file-list, #keys", { preload: false }));
  assert.deepEqual(violations.map(({ help, nodes }) => `${help}: ${nodes[0].html}`), []);
}

await page.locator("textarea:visible").last().focus();
await page.keyboard.type("jkv");
assert.equal(await page.evaluate(() => document.activeElement.value), "jkv");

const news = page.getByText("New commits have arrived.");
assert.equal(await news.isVisible(), false);
await page.route(address, (route) => route.fulfill({ contentType: "text/event-stream", body: "data: abc\n\n" }));
await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
await news.waitFor();
assert.equal(await page.evaluate(() => document.activeElement.value), "jkv");
if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/news.png`, caret: "initial" });

const plain = await open({ javaScriptEnabled: false });
await plain.getByRole("link", { name: "Show the changes" }).first().click();
await plain.getByRole("button", { name: "Viewed pay.py", pressed: true }).click();
await plain.getByRole("button", { name: "Viewed pay.py", pressed: false }).waitFor();
assert.match(plain.url(), /commit=.*#k/);
await browser.close();
