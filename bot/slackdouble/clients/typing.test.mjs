// Typing and pasting on the page, which the demo shares with serve --local.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { chromium } from "playwright-core";

let demo, browser, page;

before(async () => {
  demo = spawn(process.env.ONCALL, ["demo"], { stdio: ["ignore", "pipe", "inherit"] });
  const said = await new Promise((ok) => createInterface(demo.stdout).once("line", ok));
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM || "/usr/bin/chromium" });
  page = await browser.newPage();
  await page.goto(said.match(/http:\S+/)[0], { waitUntil: "domcontentloaded" });
  await page.locator("#replies .message").first().waitFor();
});

after(async () => {
  await browser?.close();
  demo?.kill("SIGINT");
});

async function send(text) {
  await page.getByLabel("Message or command").fill(text);
  await page.keyboard.press("Enter");
}

test("a long log is read to its end, and the answer's thread opens", async () => {
  const noise = `INFO ${"polling ".repeat(20)}\n`.repeat(100);
  await send(`@kafka-oncall ${noise}ERROR java.io.IOException: No space left on device`);
  await page.locator("#replies").getByText("disk is full").first().waitFor();
});

test("a message without a mention gets a hint", async () => {
  await send("why is orders lagging?");
  await page.locator("main").getByRole("alert").getByText("only if you begin with @kafka-oncall").waitFor();
});

test("Enter twice sends a command once", async () => {
  const requests = await page.getByLabel("Message or command").evaluate((box) => {
    const realFetch = window.fetch;
    let count = 0;
    window.fetch = (...args) => {
      count++;
      return realFetch(...args);
    };

    box.value = "/kafka-diagnose list";
    box.form.requestSubmit();
    box.form.requestSubmit();

    window.fetch = realFetch;
    return count;
  });
  assert.equal(requests, 1);
  await page.locator("#messages").getByText("Open incidents: 1").waitFor();
  await page.waitForFunction(() => document.querySelector("main textarea").value === "");
});

test("a form shows what the bot refuses, and keeps what was typed", async () => {
  await send("/kafka-diagnose maintenance");
  const covers = page.getByLabel("What does it cover?");
  await covers.fill("broker <b>");
  await page.getByRole("button", { name: "Save" }).click();
  await page.locator("dialog label .problem").waitFor();
  assert.equal(await covers.inputValue(), "broker <b>");
});
