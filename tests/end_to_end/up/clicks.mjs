// Signs in at an address with a key, and then follows one line of JSON after another from standard input.
// A line has a page, and steps [role, beginning of the name, text to type]. The answer says whether all were there.
// A step with the role "text" only looks for it. One with "combobox" chooses the option that has its text.
// One with "value" checks the text of the field with that name.
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const [executablePath, address] = process.argv.slice(2);
const { chromium } = createRequire(import.meta.url)("playwright-core");
const browser = await chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
const page = await browser.newPage();
page.setDefaultTimeout(120_000);
await page.goto(address);
const home = page.url().replace(/\/?$/, "/");

async function follow(path, steps) {
  await page.goto(home + path);
  for (const [role, name, text] of steps) {
    if (role === "value") {
      if (!(await page.locator(`[name="${name}"][value="${text}"]`).count())) return false;
      continue;
    }
    const pattern = new RegExp(`^${name}`);
    const control = (role === "text" ? page.getByText(pattern) : page.getByRole(role, { name: pattern })).first();
    if (!(await control.count())) return false;
    if (role === "text") continue;
    if (role === "combobox") await control.selectOption({ label: text });
    else await (text ? control.fill(text) : Promise.all([page.waitForEvent("load"), control.click()]));
  }
  return true;
}

for await (const line of createInterface({ input: process.stdin })) {
  console.log(await follow(...JSON.parse(line)));
}
await browser.close();
