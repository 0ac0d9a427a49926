// Writes feedback with and without JavaScript, and sends it. SHOTS: a folder for pictures.
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const [executablePath, address] = process.argv.slice(2);
const browser = await require("playwright-core").chromium.launch({ executablePath, args: ["--disable-gpu"] });
const page = await browser.newPage({ viewport: { width: 1366, height: 800 } });
const plain = await browser.newPage({ javaScriptEnabled: false, viewport: { width: 390, height: 800 }, colorScheme: "dark" });
page.on("pageerror", assert.fail);
const findButton = (tab, name) => tab.getByRole("button", { name }).first();
const takePicture = (tab, name) => process.env.SHOTS && tab.screenshot({ path: `${process.env.SHOTS}/${name}.png`, fullPage: true });

await page.goto(address);
await page.locator("tr.added td:nth-child(2)").first().click();
await page.keyboard.type("By mouse");
await findButton(page, "Send feedback (1)").waitFor();
await findButton(page, "Give feedback on a line").press("Enter");
await page.keyboard.press("Enter");
await page.keyboard.type("Mistaken");
await findButton(page, "Send feedback (2)").waitFor();
await page.locator("#unsent-feedback").getByRole("button", { name: "Remove" }).last().click();
await findButton(page, "Send feedback (1)").waitFor();
assert.equal(await page.locator(".line-feedback textarea").count(), 1);
await page.getByRole("textbox", { name: "What should change" }).first().fill("Just before a reload");
await page.reload();

await plain.goto(address);
await findButton(plain, "Give feedback on a line").click();
await plain.getByRole("listbox").selectOption({ index: 1 });
await plain.locator("[name=line_remark]").fill("Without a script");
await takePicture(plain, "plain");
await findButton(plain, /^Merge$/).click();
await plain.getByText("unsent feedback in 3").waitFor();

await page.locator(".line-feedback textarea").first().fill("By mouse, edited");
await findButton(page, "Send feedback (3)").waitFor();
await page.evaluate(require("axe-core").source);
const { violations } = await page.evaluate(() => axe.run("#review-form"));
await takePicture(page, "remarks");
assert.deepEqual(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`), []);
await findButton(page, "Send feedback (3)").dblclick();
await page.getByText("Sent, waits for the repair").first().waitFor();
await findButton(page, "discard its work").click();
await page.getByText("will be closed as not planned").waitFor();
await browser.close();
