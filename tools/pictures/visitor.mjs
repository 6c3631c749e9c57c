// Operates a page by the names on the screen, and remembers them so that a test can compare them with the tutorial.

/** @typedef {import("../../app/web/node_modules/playwright-core").Page} Page */
/** @typedef {import("../../app/web/node_modules/playwright-core").Locator} Locator */
/** @typedef {(name: string, area: Locator, last?: Locator) => Promise<void>} Camera takes a picture of `area`, down to the end of `last` */

export class Visitor {
  /** The labels and texts found on the screen. @type {Set<string>} */
  seen = new Set();
  /** @type {Set<string>} */
  typed = new Set();

  /**
   * @param {Page} page
   * @param {Camera} takePicture
   */
  constructor(page, takePicture) {
    this.page = page;
    this.main = page.getByRole("main");
    this.dialog = page.locator("dialog:modal");
    this.sidebar = page.locator(".sidebar");
    this.takePicture = takePicture;
  }

  /**
   * Clicks the first link, button, tab or menu whose name starts with `name`.
   * @param {string} name
   * @param {Locator} scope
   */
  async click(name, scope = this.main) {
    const start = this.#match(name);
    const menu = scope.locator("summary").filter({ hasText: start });
    const tab = scope.getByRole("tab", { name: start });
    const control = scope.getByRole("link", { name: start }).or(scope.getByRole("button", { name: start })).or(tab).or(menu);
    await control.filter({ visible: true }).first().click();
  }

  /**
   * Opens a page from the sidebar, and waits until the previous page has gone, because that may have the same texts and fields.
   * @param {string} name
   */
  async open(name) {
    await this.click(name, this.sidebar);
    const link = this.sidebar.getByRole("link", { name: this.#match(name) });
    await link.and(this.sidebar.locator("a:not([aria-current])")).waitFor({ state: "detached" });
  }

  /**
   * Waits for a text.
   * @param {string} text
   * @param {Locator} scope
   */
  async see(text, scope = this.main) {
    this.seen.add(text);
    await scope.getByText(text).filter({ visible: true }).first().waitFor();
  }

  /**
   * Replaces the text of a field that has this label or placeholder.
   * @param {string} label
   * @param {string} text
   * @param {Locator} scope
   */
  async fill(label, text, scope = this.main) {
    this.typed.add(text);
    await this.#findField(label, scope).fill(text);
  }

  /**
   * Types into the focused field.
   * @param {string} text
   */
  async type(text) {
    this.typed.add(text);
    await this.page.keyboard.insertText(text);
  }

  /**
   * Chooses the option of a list that starts with `option`.
   * @param {string} label
   * @param {string} option
   * @param {Locator} scope
   */
  async choose(label, option, scope) {
    const list = this.#findField(label, scope);
    await list.selectOption({ label: await list.locator("option", { hasText: this.#match(option) }).innerText() });
  }

  /**
   * Selects a radio button or a checkbox.
   * @param {string} label
   * @param {Locator} scope
   */
  async check(label, scope = this.main) {
    const name = this.#match(label);
    await scope.getByRole("radio", { name }).or(scope.getByRole("checkbox", { name })).check();
  }

  /**
   * Submits the open dialog, and waits until it closes.
   * @param {string} name
   */
  async submit(name) {
    await this.click(name, this.dialog);
    await this.dialog.waitFor({ state: "hidden" });
  }

  /**
   * @param {string} id the ID that the finding must get
   * @param {Locator} form
   */
  async recordFinding(id, form = this.main) {
    await this.click("Record finding", form);
    await this.page.getByText(`${id} saved`).waitFor();
  }

  /**
   * @param {string} label
   * @param {Locator} scope
   */
  #findField(label, scope) {
    const name = this.#match(label);
    return scope.getByRole("textbox", { name }).or(scope.getByRole("combobox", { name })).or(scope.getByPlaceholder(name));
  }

  /** @param {string} name */
  #match(name) {
    this.seen.add(name);
    return new RegExp(`^\\s*${name.replace(/[$()*+./?[\\\]^{|}]/g, "\\$&")}(?!\\w)`);
  }
}
