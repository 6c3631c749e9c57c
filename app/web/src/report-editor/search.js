// Filters the list of what the report does not use.

/**
 * @param {HTMLElement} page
 * @param {AbortSignal} signal
 */
export function followSearch(page, signal) {
  const card = page.querySelector(".draft-unused");
  const search = card?.querySelector("input");
  if (!card || !search) return;
  const filter = () => {
    const words = search.value.toLowerCase().split(/\s+/);
    for (const row of card.querySelectorAll("li")) {
      const text = [...row.querySelectorAll("a, p")].map((part) => part.textContent?.toLowerCase()).join(" ");
      row.hidden = !words.every((word) => text.includes(word));
    }
  };
  // A live update replaces the rows.
  const updates = new MutationObserver(filter);
  updates.observe(card, { childList: true, subtree: true });
  signal.addEventListener("abort", () => updates.disconnect());
  search.addEventListener("input", filter, { signal });
  filter();
}
