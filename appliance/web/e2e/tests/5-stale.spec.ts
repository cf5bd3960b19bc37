import { expect, patience, running, signIn, test } from "./browser";
import { lab } from "./lab";
import { look } from "./look";

test("without the management cluster the page says since when, and comes back", async ({ page }) => {
  await signIn(page, "viewer");
  await page.goto("/clusters");
  await expect(page.getByRole("main")).toContainText("shop");
  const old = page.getByText(/The management cluster has not responded since/).first();
  await expect(old).toHaveCount(0);
  await lab("stop-api-server");
  await expect(old).toBeVisible({ timeout: 90_000 });
  await expect(page.getByRole("main")).toContainText("shop");
  await look(page, "stale");
  await lab("start-api-server");
  await expect(old).toBeHidden({ timeout: 90_000 });
});

test("a cluster with a dead node is not fine", async ({ page }) => {
  await signIn(page, "newcomer");
  const needs = page.locator("section", { has: page.getByRole("heading", { name: "Needs attention" }) });
  await expect(needs).toContainText("Nothing to do.", patience);
  await lab("stop-worker");
  await expect(needs).toContainText("web/shop", patience);
  await expect(page.getByRole("list", { name: "Clusters by namespace" })).toContainText("1 of 2 nodes");
  await page.goto("/clusters?q=phase:degraded");
  await expect(page.getByRole("main")).toContainText("web/shop");
  await look(page, "degraded");
  await lab("start-worker");
  await running(page, 2);
});
