// Rewrites the optimized main wasm module so that Brotli compresses it better. What it does stays the same.
//
//   node shrink.mjs MODULE BINDINGS
//
// Generic code yields many functions that are nearly equal, and wasm-bindgen scatters them by sorting on size. This puts each
// function next to the most similar one, where a repeat costs fewer bits. It also numbers the imports from BINDINGS, whose
// names end in hashes that do not compress. Both files are changed in place.

import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { rewriteModule } from "./rewrite-wasm.mjs";

/** @typedef {{ id: number, content: Buffer }} Section */

/** The name under which the module imports the functions of the bindings. */
const BINDINGS_MODULE = "./inquest_bg.js";
/** Functions are compared by their runs of this many bytes, which is about the shortest repeat that Brotli gains from. */
const RUN_BYTES = 4;

// From https://webassembly.github.io/spec/core/binary/modules.html
const HEADER_BYTES = 8;
const SECTION = { custom: 0, imports: 2, code: 10 };
const FUNCTION_IMPORT = 0;
const FUNCTION_NAMES = 1;

/** Reads the values of the binary format from the start of a buffer. */
class Reader {
  /** @param {Buffer} bytes */
  constructor(bytes) {
    this.bytes = bytes;
    this.offset = 0;
  }

  /** @returns {number} an unsigned LEB128 number */
  readNumber() {
    let value = 0;
    for (let weight = 1; ; weight *= 128) {
      const byte = this.bytes.readUInt8(this.offset++);
      value += (byte % 128) * weight;
      if (byte < 128) return value;
    }
  }

  /** @returns {Buffer} the bytes that follow their length */
  readBytes() {
    const length = this.readNumber();
    this.offset += length;
    return this.bytes.subarray(this.offset - length, this.offset);
  }
}

/** @type {(value: number) => Buffer} */
const encodeNumber = (value) => (value < 128 ? Buffer.of(value) : Buffer.of(128 + (value % 128), ...encodeNumber(Math.floor(value / 128))));
/** @type {(bytes: Buffer) => Buffer} */
const encodeBytes = (bytes) => Buffer.concat([encodeNumber(bytes.length), bytes]);
/** @type {(text: string) => Buffer} */
const encodeText = (text) => encodeBytes(Buffer.from(text));
/** @type {(items: Buffer[]) => Buffer} */
const encodeList = (items) => Buffer.concat([encodeNumber(items.length), ...items]);
/** @type {(section: Section) => Buffer} */
const encodeSection = ({ id, content }) => Buffer.concat([encodeNumber(id), encodeBytes(content)]);

/**
 * @param {Buffer} module
 * @returns {Section[]}
 */
function readSections(module) {
  const reader = new Reader(module.subarray(HEADER_BYTES));
  const sections = [];
  while (reader.offset < reader.bytes.length) sections.push({ id: reader.readNumber(), content: reader.readBytes() });
  return sections;
}

/**
 * @param {Section[]} sections
 * @param {number} id
 * @returns {Section}
 */
function findSection(sections, id) {
  const found = sections.find((section) => section.id === id);
  if (!found) throw new Error(`the module has no section ${id}`);
  return found;
}

/** @typedef {{ module: string, name: string, type: number }} Import */

/**
 * @param {Section} section
 * @returns {Import[]}
 */
function readImports(section) {
  const reader = new Reader(section.content);
  return Array.from({ length: reader.readNumber() }, () => {
    const module = String(reader.readBytes());
    const name = String(reader.readBytes());
    if (reader.readNumber() !== FUNCTION_IMPORT) throw new Error(`the import ${name} is not a function`);
    return { module, name, type: reader.readNumber() };
  });
}

/** @type {(entry: Import) => Buffer} */
const encodeImport = ({ module, name, type }) => Buffer.concat([encodeText(module), encodeText(name), encodeNumber(FUNCTION_IMPORT), encodeNumber(type)]);

/**
 * Numbers the functions that the module imports from the bindings, on both sides.
 * @param {Import[]} imports
 * @param {string} bindings
 * @returns {{ imports: Import[], bindings: string }}
 */
function numberImports(imports, bindings) {
  /** @type {(key: string, replacement: string) => void} */
  const replaceKey = (key, replacement) => {
    const parts = bindings.split(` ${key}: `);
    if (parts.length !== 2) throw new Error(`the bindings must have the key ${key} once, but have it ${parts.length - 1} times`);
    bindings = parts.join(` ${replacement}: `);
  };
  // During an upgrade, a page can get the two files from different builds. Named by this digest, they then refuse to link,
  // instead of calling the wrong functions.
  const digest = createHash("sha256").update(JSON.stringify(imports)).digest("hex").slice(0, 8);
  replaceKey(`"${BINDINGS_MODULE}"`, `"${digest}"`);
  const numbered = imports.map((entry, index) => {
    if (entry.module !== BINDINGS_MODULE) return entry;
    replaceKey(entry.name, String(index));
    return { ...entry, module: digest, name: String(index) };
  });
  return { imports: numbered, bindings };
}

/**
 * @param {Buffer} body
 * @returns {Set<number>}
 */
function listRuns(body) {
  const runs = new Set();
  for (let start = 0; start + RUN_BYTES <= body.length; start += 1) runs.add(body.readIntLE(start, RUN_BYTES));
  return runs;
}

/**
 * Starts with the first function, and keeps taking the remaining one that is most like the last. Similarity is the share of
 * their runs that both have: with 30 runs each and 20 in common, it is 20 / 40.
 * @param {Buffer[]} bodies
 * @returns {number[]} the new position of each function
 */
function orderBySimilarity(bodies) {
  const runs = bodies.map(listRuns);
  /** @type {Map<number, number[]>} */
  const functionsByRun = new Map();
  runs.forEach((own, index) => {
    for (const run of own) {
      const functions = functionsByRun.get(run) ?? [];
      functions.push(index);
      functionsByRun.set(run, functions);
    }
  });

  const positions = bodies.map(() => 0);
  const remaining = new Set(bodies.keys());
  const sharedRuns = new Uint32Array(bodies.length);
  let last = 0;
  remaining.delete(last);
  for (let position = 1; position < bodies.length; position += 1) {
    sharedRuns.fill(0);
    for (const run of runs[last]) {
      for (const index of functionsByRun.get(run) ?? []) sharedRuns[index] += 1;
    }
    let best = { index: last, similarity: -1 };
    for (const index of remaining) {
      const allRuns = runs[last].size + runs[index].size - sharedRuns[index];
      const similarity = sharedRuns[index] / Math.max(allRuns, 1);
      if (similarity > best.similarity) best = { index, similarity };
    }
    last = best.index;
    remaining.delete(last);
    positions[last] = position;
  }
  return positions;
}

/**
 * Names each function by its new position. Binaryen then sorts them by name, corrects the calls, and drops the names.
 * @param {Section} code
 * @param {number} importCount imported functions have the first indexes
 * @returns {Section}
 */
function buildNameSection(code, importCount) {
  const reader = new Reader(code.content);
  const bodies = Array.from({ length: reader.readNumber() }, () => reader.readBytes());
  const digits = String(bodies.length).length;
  const names = orderBySimilarity(bodies).map((position, index) =>
    Buffer.concat([encodeNumber(importCount + index), encodeText(`f${String(position).padStart(digits, "0")}`)]),
  );
  const functionNames = encodeSection({ id: FUNCTION_NAMES, content: encodeList(names) });
  return { id: SECTION.custom, content: Buffer.concat([encodeText("name"), functionNames]) };
}

const [modulePath, bindingsPath] = process.argv.slice(2);
const module = readFileSync(modulePath);
const sections = readSections(module);
const importSection = findSection(sections, SECTION.imports);
const { imports, bindings } = numberImports(readImports(importSection), readFileSync(bindingsPath, "utf8"));
importSection.content = encodeList(imports.map(encodeImport));
sections.push(buildNameSection(findSection(sections, SECTION.code), imports.length));

writeFileSync(bindingsPath, bindings);
writeFileSync(modulePath, Buffer.concat([module.subarray(0, HEADER_BYTES), ...sections.map(encodeSection)]));
rewriteModule(modulePath, (named) => named.runPasses(["reorder-functions-by-name"]));
