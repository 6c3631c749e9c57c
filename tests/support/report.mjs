// Reads the draft of a post-mortem from what its editor shows.

const ENTITIES = { "&amp;": "&", "&lt;": "<", "&gt;": ">", "&quot;": '"' };

const toText = (html) => html.replace(/&(?:amp|lt|gt|quot);/g, (entity) => ENTITIES[entity]);

/** The edits of one kind that the buttons in `html` send. */
const listEdits = (html, kind) => [...html.matchAll(/ name="edit" value="(.*?)"/g)].flatMap(([, edits]) => JSON.parse(toText(edits))).flatMap((edit) => edit[kind] ?? []);

function readSection({ start, notes, ...section }) {
  const changed = notes.match(/has changed since this was written\.<\/b>(?: It now says:<br><q>(.*?)<\/q>)?/s);
  return {
    ...section,
    source: start.text,
    basis: start.basis,
    changedRecord: changed && toText(changed[1] ?? ""),
    flaggedBeliefs: listEdits(notes, "keep_as_past_belief").map(({ belief }) => belief),
  };
}

/** The internal draft. `person` must be allowed to write. */
export async function loadDraft(person, slug) {
  const { preview, editor } = (await (await person.get(`/rpc/report-screen?slug=${slug}&profile=internal`)).json()).view;
  return {
    preview,
    sections: editor.sections.map(readSection),
    otherRows: listEdits(editor.other_rows, "show_row").map(({ row }) => row),
    unused: [...editor.unused.matchAll(/ aria-label="Insert (.*?)" data-insert="(.*?)"/gs)].map(([, id, markdown]) => ({ id, markdown: toText(markdown) })),
  };
}
