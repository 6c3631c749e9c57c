// Reads the commands of a binary from the text that clap prints for `--help`, so whatever clap hides stays hidden.

import { spawnSync } from "node:child_process";

/**
 * An argument or an option.
 * @typedef {object} Parameter
 * @property {string} syntax such as `--listen <ADDR>`
 * @property {string[]} description its paragraphs
 * @property {{ name: string, meaning?: string }[]} values empty unless the value is one of a list
 * @property {string} [defaultValue] a value, or words such as "standard output"
 * @property {string} [variable] the environment variable that sets it
 */

/**
 * @typedef {object} Command
 * @property {string} name such as `inquest user add`
 * @property {string[]} description its paragraphs, of which the first is a summary
 * @property {string} usage
 * @property {Parameter[]} arguments
 * @property {Parameter[]} options without `--help`
 * @property {string[]} notes the blocks after the options, such as examples and exit codes
 * @property {Command[]} subcommands without `help`
 */

const PROGRAM = "inquest";
const LISTS = /^(Commands|Arguments|Options):\n/;
const ANNOTATIONS = /\[(default|env|possible values): ([^\]]*)\]/g;

/**
 * Reads a command and all commands below it.
 * @param {string} binary
 * @param {string[]} path the words that follow the program's name
 * @returns {Command}
 */
export function readCommand(binary, path = []) {
  const name = [PROGRAM, ...path].join(" ");
  const blocks = readHelp(binary, path).trimEnd().split(/\n\n(?=\S)/);
  const usageIndex = blocks.findIndex((block) => block.startsWith("Usage: "));
  if (usageIndex < 1) throw new Error(`\`${name} --help\` does not start with a description and a usage line`);

  /** @param {string} title */
  const readList = (title) => splitEntries(blocks.find((block) => block.startsWith(`${title}:\n`)) ?? "").map(parseEntry);
  const subcommands = readList("Commands").filter(({ syntax }) => syntax !== "help");
  return {
    name,
    description: blocks.slice(0, usageIndex),
    usage: blocks[usageIndex].replace("Usage: ", ""),
    arguments: readList("Arguments"),
    options: readList("Options").filter(({ syntax }) => syntax !== "-h, --help"),
    notes: blocks.slice(usageIndex + 1).filter((block) => !LISTS.test(block)),
    subcommands: subcommands.map(({ syntax }) => readCommand(binary, [...path, syntax])),
  };
}

/**
 * @param {string} binary
 * @param {string[]} path
 * @returns {string} the same text for every caller
 */
function readHelp(binary, path) {
  const args = [...path, "--help"];
  // Clap prints the file's name and the values of variables, and takes its colours from the environment.
  const { status, stdout, stderr, error } = spawnSync(binary, args, { argv0: PROGRAM, env: {}, encoding: "utf8" });
  if (status !== 0) throw new Error(`\`${binary} ${args.join(" ")}\` failed: ${error?.message ?? stderr}`);
  return stdout;
}

/**
 * An entry is indented by two to six spaces, and the further lines of its description by more.
 * @param {string} list with its title
 * @returns {string[]}
 */
function splitEntries(list) {
  return list.split(/\n {2,6}(?=\S)/).slice(1);
}

/**
 * Accepts both of clap's layouts, with the description beside the syntax or below it.
 * @param {string} entry
 * @returns {Parameter}
 */
function parseEntry(entry) {
  const [syntax] = entry.split(/\s{2,}/, 1);
  const annotations = new Map([...entry.matchAll(ANNOTATIONS)].map(([, key, value]) => [key, value]));
  const [text, explainedValues = ""] = entry.slice(syntax.length).replace(ANNOTATIONS, "").split("Possible values:\n");
  const explained = [...explainedValues.matchAll(/^ +- ([^:\n]+)(?:: +(.+))?$/gm)].map(([, name, meaning]) => ({ name, meaning }));
  const listed = annotations.get("possible values")?.split(", ");
  const paragraphs = text.split(/\n\s*\n/).map((paragraph) => paragraph.trim().replace(/\s+/g, " "));
  return {
    syntax,
    description: paragraphs.filter(Boolean),
    values: listed?.map((name) => ({ name })) ?? explained,
    defaultValue: annotations.get("default"),
    variable: annotations.get("env")?.replace(/=$/, ""),
  };
}
