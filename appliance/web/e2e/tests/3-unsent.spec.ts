import type { Page } from "@playwright/test";
import { choose, enter, expect, signIn, test } from "./browser";
import { people } from "./lab";

// Entries that are not committed yet when a session ends.

/** Makes an entry, and ends the session just before the request that has the marker in its body arrives. */
async function endSessionAt(page: Page, marker: string, entry: () => Promise<void>): Promise<void> {
  const { csrf } = (await (await page.request.get("/api/session")).json()) as { csrf: string };
  await page.route(/\/(plan|preview)$/, async (route) => {
    if (route.request().postData()?.includes(marker)) await page.request.delete("/api/session", { headers: { "X-Kubehenge-CSRF": csrf } });
    await route.continue();
  });
  await entry();
  await expect(page.getByText("Your session has ended. Sign in again.")).toBeVisible();
  await page.unrouteAll({ behavior: "wait" });
}

const field = (page: Page, name: string) => page.getByRole("textbox", { name, exact: true });

test.beforeEach(({ page }) => signIn(page, "newcomer"));

test("a new cluster's entries are there after signing in again", async ({ page }) => {
  await page.goto("/clusters/new");
  await expect(field(page, "Name")).toBeFocused();
  await endSessionAt(page, "later", () => field(page, "Name").fill("later"));
  await enter(page, people.newcomer!);
  await expect(field(page, "Name")).toHaveValue("later");
});

test("entries on Scale are there again, until they are discarded", async ({ page }) => {
  await page.goto("/clusters/web/shop/scale");
  await endSessionAt(page, "replicas", () => field(page, "Workers").fill("3"));
  await enter(page, people.newcomer!);
  await expect(field(page, "Workers")).toHaveValue("3");
  await expect(page.getByRole("main")).toContainText("2 VMs to create");
  await page.getByRole("link", { name: "Cancel" }).click();
  await page.getByRole("button", { name: "Discard and leave" }).click();
  await page.getByRole("link", { name: "Scale", exact: true }).click();
  await expect(field(page, "Workers")).toHaveValue("1");
});

test("entries on Edit are there again", async ({ page }) => {
  await page.goto("/clusters/web/shop/edit");
  await choose(page, "Size of nodes in workers", "large");
  await endSessionAt(page, "replicas", () => field(page, "Nodes").fill("3"));
  await enter(page, people.newcomer!);
  await expect(field(page, "Nodes")).toHaveValue("3");
  await expect(page.getByRole("combobox", { name: "Size of nodes in workers" })).toContainText("large");
});

test("another user does not get the entries", async ({ page }) => {
  await page.goto("/clusters/web/shop/scale");
  await endSessionAt(page, "replicas", () => field(page, "Workers").fill("3"));
  await enter(page, people.administrator!);
  await expect(field(page, "Workers")).toHaveValue("1");
});
