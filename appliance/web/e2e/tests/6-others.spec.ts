import { ask, choose, expect, patience, signIn, test } from "./browser";
import { people } from "./lab";

// What others do meanwhile.

/** A cluster of two worker pools without workers, so that little has to be made. */
const pair = {
  namespace: "web",
  name: "pair",
  spec: {
    class: "kubeadm-1",
    version: "v1.36.4",
    network: "lan",
    controlPlane: { replicas: 1, size: "small" },
    pools: [
      { name: "blue", replicas: 0, size: "small" },
      { name: "green", replicas: 0, size: "small" },
    ],
  },
};

const at = "/api/clusters/web/pair";

test("two people change the same cluster, and each field stays as it is chosen", async ({ page, browser }) => {
  await signIn(page, "newcomer");
  await ask(page, "POST", "/api/clusters", pair);
  await page.goto("/clusters/web/pair/scale");
  const [blue, green] = [page.getByRole("textbox", { name: "Workers in blue" }), page.getByRole("textbox", { name: "Workers in green" })];
  await blue.fill("2");
  await green.fill("1");

  const other = await (await browser.newContext()).newPage();
  await signIn(other, "administrator");
  const fields = [
    { path: "spec.pools[0].replicas", value: 1 },
    { path: "spec.pools[1].replicas", value: 2 },
  ];
  await ask(other, "POST", `${at}/change`, { why: "Both pools", fields });
  await other.context().close();

  const [main, scale, by] = [page.getByRole("main"), page.getByRole("button", { name: "Scale cluster" }), people.administrator!.user];
  await scale.click();
  await expect(main).toContainText("This was changed in the meantime.");
  await expect(main).toContainText(`${by} set the workers to 1; you set 2.`);
  await expect(main).toContainText(`${by} set the workers to 2; you set 1.`);
  await expect(scale).toHaveAccessibleDescription("Choose which value to keep first.");

  await page.getByRole("button", { name: "Keep theirs: 1" }).click();
  await expect(blue).toHaveValue("1");
  await page.getByRole("button", { name: "Keep mine: 1" }).click();
  await expect(green).toHaveValue("1");
  await expect(main).not.toContainText("This was changed in the meantime.");
  // The plan is one of what they left: green goes from their 2 to 1.
  await expect(main).toContainText("1 to delete");
  await expect(main).toContainText("pool green has 1 instead of 2");
  await scale.click();
  await expect(page).toHaveURL(/\/clusters\/web\/pair$/);
  const { cluster } = (await ask(page, "GET", at)) as { cluster: { spec: { pools: { name: string; replicas: number }[] } } };
  expect(cluster.spec.pools.map((p) => [p.name, p.replicas])).toEqual([["blue", 1], ["green", 1]]);
});

test("a form starts afresh when it is opened for another cluster", async ({ page }) => {
  await signIn(page, "newcomer");
  await page.goto("/clusters/web/pair/scale");
  const blue = page.getByRole("textbox", { name: "Workers in blue" });
  await expect(blue).toBeVisible();
  await page.keyboard.press("Control+k");
  await page.getByRole("dialog").getByRole("combobox").fill("shop");
  await page.getByRole("option", { name: "Scale web/shop" }).click();
  await expect(page.getByRole("textbox", { name: "Workers", exact: true })).toBeVisible();
  await page.goBack();
  await expect(blue).toBeVisible();
});

test("sizes, pools and storage are changed later, and nothing entered is lost without a question", async ({ page }) => {
  await signIn(page, "newcomer");
  await page.goto("/clusters/web/pair");
  await page.getByRole("link", { name: "Edit", exact: true }).click();
  const main = page.getByRole("main");
  await choose(page, "Size of nodes in blue", "medium");
  await expect(main).toContainText("its size changes");
  await page.getByRole("button", { name: "Add worker pool" }).click();
  await page.getByRole("textbox", { name: "Pool", exact: true }).last().fill("red");
  await page.getByRole("textbox", { name: "Nodes", exact: true }).last().fill("0");

  await page.getByRole("link", { name: "Capacity" }).first().click();
  const question = page.getByRole("dialog", { name: "Discard your entries?" });
  await question.getByRole("button", { name: "Stay" }).click();
  await expect(question).toBeHidden();
  await expect(page).toHaveURL(/\/pair\/edit$/);

  await expect(page.getByRole("button", { name: "Change cluster" })).toBeEnabled();
  await page.keyboard.press("Control+Enter");
  await expect(page).toHaveURL(/\/clusters\/web\/pair$/);
  const { cluster } = (await ask(page, "GET", at)) as { cluster: { spec: { pools: { name: string; size: string }[] } } };
  expect(cluster.spec.pools.map((p) => [p.name, p.size])).toEqual([["blue", "medium"], ["green", "small"], ["red", "small"]]);
  await ask(page, "POST", `${at}/delete`, { confirm: "pair" });
});

test("what does not fit says so before it is committed, and a new namespace is typed without pressing keys of the page", async ({ page }) => {
  await signIn(page, "administrator"); // who sees how much is free
  await page.goto("/clusters/new");
  await page.getByRole("combobox", { name: "Namespace" }).click();
  await page.getByRole("option", { name: /^Another namespace/ }).click();
  await expect(page.getByRole("textbox", { name: "New namespace" })).toBeFocused();
  await page.keyboard.type("lab/");
  await expect(page.getByRole("textbox", { name: "New namespace" })).toHaveValue("lab/");
  await expect(page.getByRole("dialog")).toHaveCount(0);
  await page.keyboard.press("Backspace");
  await page.getByRole("textbox", { name: "Name", exact: true }).fill("huge");
  await page.keyboard.press("Enter"); // sends nothing
  await page.getByRole("button", { name: /^Advanced/ }).click();
  await choose(page, "Size of nodes in workers", "Custom size");
  await page.getByRole("textbox", { name: "Memory in GiB" }).fill("4000");
  const create = page.getByRole("button", { name: "Create cluster" });
  await expect(create).toHaveAccessibleDescription("There is not enough capacity for this cluster.");
  await page.getByRole("checkbox", { name: /^Create anyway/ }).check();
  await expect(create).toBeEnabled();
});

test("a change that somebody made since cannot be undone any more, and the dialog says so", async ({ page }) => {
  await signIn(page, "newcomer");
  await page.goto("/clusters/web/pair/changes");
  const commits = page.getByRole("main").getByRole("list", { name: "Commits" });
  await commits.getByRole("link", { name: /Both pools/ }).click();
  await expect(page.getByRole("button", { name: "Undo this change…" })).toHaveAccessibleDescription(/was changed since/);
});

test("the mirror keeps step with what is committed", async ({ page }) => {
  await signIn(page, "administrator");
  await page.goto("/repository");
  const main = page.getByRole("main");
  await expect(main).toContainText("file:///");
  await expect(main).toContainText("in sync, since", patience);
});
