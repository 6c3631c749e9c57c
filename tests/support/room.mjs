// Reads what the server draws for the overview and the wall: the time axis and the leads.

/** What `person` gets of an incident, such as `axis`, `table`, `leads` and `offers`. */
export const loadRoom = async (person, slug) => (await person.get(`/rpc/room?slug=${slug}`)).json();

const ENTITIES = { "&lt;": "<", "&gt;": ">", "&quot;": '"', "&#39;": "'", "&amp;": "&" };

/** The words of some markup, with one space for each run of tags and spaces. */
export const toText = (markup) => markup.replace(/<[^>]+>/g, " ").replace(/&#?\w+;/g, (entity) => ENTITIES[entity] ?? entity).replace(/\s+/g, " ").trim();

/** The markup of each outermost element that has the class `name`. */
export function listParts(markup, name) {
  const parts = [];
  const starts = new RegExp(`<(\\w+)[^>]* class="(?:[^"]* )?${name}(?: [^"]*)?"`, "g");
  for (let start = starts.exec(markup); start; start = starts.exec(markup)) {
    const tags = new RegExp(`<(/?)${start[1]}\\b[^>]*>`, "g");
    tags.lastIndex = start.index;
    for (let depth = 0; tags.lastIndex === start.index || depth > 0; ) depth += tags.exec(markup)[1] ? -1 : 1;
    parts.push(markup.slice(start.index, tags.lastIndex));
    starts.lastIndex = tags.lastIndex;
  }
  return parts;
}

/** The words of the elements that have one of these classes, in the order of the names. */
export const readParts = (markup, ...names) => toText(names.flatMap((name) => listParts(markup, name)).join(" "));

/** How things stand: the state, the metric's value, the alert and the verdict of the last action. */
export const readNow = (room) => readParts(room.axis, "now-state", "alert-facts", "axis-metric", "now-action");

/** The headline of leadership, the text of its lanes, and its table of values by broker. */
export function readLeadership(room) {
  const rows = [...room.table.matchAll(/data-broker="([^"]+)">(.*?)<\/td><td>(.*?)<\/td>/gs)];
  return {
    headline: readParts(room.axis, "leaders-headline").replace(/^Leadership per broker /, ""),
    lanes: readParts(room.axis, "axis-lanes"),
    brokers: Object.fromEntries(rows.map(([, name, led, remarks]) => [name, { led, remarks }])),
  };
}
