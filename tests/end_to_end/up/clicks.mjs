// Signs in at an address with a key, and then follows one line of JSON after another from standard input.
// A line has a page, and steps [role or kind, beginning of the name, text to type]. The answer says whether all were there.
// Without a page, the steps go on where the last ones ended, and each waits for its element.
// SHOTS: a folder for pictures of each audited page.
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const require = createRequire(import.meta.url);
const [executablePath, address] = process.argv.slice(2);
const { SHOTS } = process.env;
const browser = await require("playwright-core").chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
const page = await browser.newPage();
const faults = [];
let clicks = 0;
page.setDefaultTimeout(300_000);
page.on("pageerror", (error) => faults.push(`${page.url()}: ${error}`));
await page.goto(address);
const home = page.url().replace(/\/?$/, "/");

// Checks the width and all rules of axe-core, on a phone and a laptop, dark and light.
async function audit(name) {
  await page.waitForLoadState();
  await page.evaluate(require("axe-core").source);
  for (const width of [390, 1366]) {
    await page.setViewportSize({ width, height: 768 });
    for (const colorScheme of ["dark", "light"]) {
      await page.emulateMedia({ colorScheme });
      const view = `${name}-${width}-${colorScheme}`;
      if ((await page.evaluate(() => document.documentElement.scrollWidth)) > width) faults.push(`${view} is too wide`);
      const { violations } = await page.evaluate(() => axe.run({ resultTypes: ["violations"], preload: false }));
      faults.push(...violations.map(({ help, nodes }) => `${view}: ${help}: ${nodes[0].html.slice(0, 200)}`));
      if (SHOTS) await page.screenshot({ path: `${SHOTS}/${view}.png`, fullPage: true, caret: "initial" });
    }
  }
}

// "text" and "value" only look: for a text, or for a field with that name and text. "line" is the number of a new line in a diff.
// "fold" is the line that opens a fold.
function find(role, name, text) {
  const pattern = new RegExp(`^${name}`);
  if (role === "value") return page.locator(`[name="${name}"][value="${text}"]`);
  if (role === "text") return page.getByText(pattern);
  if (role === "fold") return page.locator("summary", { hasText: pattern });
  if (role === "line") return page.locator("tr.added:visible", { hasText: name }).locator("td:nth-child(2)");
  return page.getByRole(role, { name: pattern });
}

async function operate(control, role, text) {
  clicks++;
  if (role === "combobox") await control.selectOption({ label: text });
  else if (role === "fold") await control.click();
  else if (role === "line") await control.click().then(() => page.keyboard.insertText(text));
  else if (text) await control.fill(text);
  else await Promise.all([page.waitForEvent("load"), control.click()]);
}

async function follow(path, steps) {
  // The page of a merge loads itself once more at the end, which aborts a visit that has just begun.
  if (path !== null) await page.goto(home + path).catch(() => page.goto(home + path));
  for (const [role, name, text] of steps) {
    if (role === "audit") {
      // A page that waits, as for a proposal, loads itself once more at the end.
      await audit(name).catch(() => audit(name));
      continue;
    }
    const control = find(role, name, text).first();
    if (path === null) await control.waitFor();
    else if (!(await control.count())) return false;
    if (role !== "text" && role !== "value") await operate(control, role, text);
  }
  return true;
}

try {
  for await (const line of createInterface({ input: process.stdin })) {
    const found = await follow(...JSON.parse(line));
    console.log(JSON.stringify({ found, clicks, faults, text: await page.innerText("main") }));
  }
} catch (error) {
  console.error(page.url(), await page.innerText("body"), faults);
  throw error;
} finally {
  await browser.close();
}
