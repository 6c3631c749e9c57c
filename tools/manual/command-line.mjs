// Renders the manual's reference of the command line from the help texts of a binary.

import { readCommand } from "./help.mjs";

/** @typedef {import("./help.mjs").Command} Command */
/** @typedef {import("./help.mjs").Parameter} Parameter */

export const PAGE = new URL("../../docs/reference/command-line.md", import.meta.url);
export const WRITE_COMMAND = "INQUEST_BIN=$PWD/target/debug/inquest node tools/manual/main.mjs";

const INTRODUCTION = `# Command line

[Manual](../README.md)

<!-- Generated from the help texts in server/src/cli. Edit those, build the server, and run: ${WRITE_COMMAND} -->

This page lists every command of \`inquest\` with its arguments and options. Add \`--help\` to a command to see the same text in your
terminal. The keys of the file that \`--config\` names are in [Configuration](configuration.md).`;

/** An option that this many commands describe in the same words is explained only once. */
const MIN_COMMANDS_PER_COMMON_OPTION = 5;
/** What a help text leaves unmarked, but Markdown should show as code: options, environment variables and URLs. */
const LITERALS = /--[a-z][a-z-]*|\b[A-Z]+(?:_[A-Z]+)+\b|\b\w+:\/\/\S*[\w/]/g;

/**
 * @param {string} binary
 * @returns {string} the page as Markdown
 */
export function renderPage(binary) {
  const program = readCommand(binary);
  const common = findCommonOptions(program);
  const blocks = [
    INTRODUCTION,
    renderIndex(program.subcommands),
    renderParameters("Option", program.options),
    ...program.notes.map(renderNote),
    "## Common options",
    "Many commands take these options. Each command below names those that it accepts.",
    renderParameters("Option", [...common.values()]),
    ...program.subcommands.flatMap((command) => renderCommand(command, program, common)),
  ];
  return `${blocks.filter(Boolean).join("\n\n")}\n`;
}

/**
 * @param {Command} command
 * @returns {Parameter[]} its options, and those of all commands below it
 */
function listOptions(command) {
  return [...command.options, ...command.subcommands.flatMap(listOptions)];
}

/**
 * @param {Command} program
 * @returns {Map<string, Parameter>} the options by their JSON
 */
function findCommonOptions(program) {
  const all = listOptions(program).map((option) => /** @type {const} */ ([JSON.stringify(option), option]));
  return new Map(all.filter(([key]) => all.filter(([other]) => other === key).length >= MIN_COMMANDS_PER_COMMON_OPTION));
}

/**
 * @param {Command} command
 * @param {Command} parent whose notes are not repeated
 * @param {Map<string, Parameter>} common
 * @returns {string[]} the blocks of the command and of all commands below it, some of which may be empty
 */
function renderCommand(command, parent, common) {
  const own = command.options.filter((option) => !common.has(JSON.stringify(option)));
  const shared = command.options.filter((option) => !own.includes(option)).map(({ syntax }) => `\`${syntax}\``);
  return [
    `${"#".repeat(command.name.split(" ").length)} \`${command.name}\``,
    ...command.description.map(renderParagraph),
    command.subcommands.length > 0 ? renderIndex(command.subcommands) : renderCodeBlock(command.usage),
    renderParameters("Argument", command.arguments),
    renderParameters("Option", own),
    shared.length > 0 ? `[Common options](#common-options): ${shared.join(", ")}.` : "",
    ...command.notes.filter((note) => !parent.notes.includes(note)).map(renderNote),
    ...command.subcommands.flatMap((subcommand) => renderCommand(subcommand, command, common)),
  ];
}

/** @param {Command[]} commands */
function renderIndex(commands) {
  const rows = commands.map(({ name, description: [summary] }) => [
    `[\`${name}\`](#${name.replaceAll(" ", "-")})`,
    renderText(summary.replace(/\.$/, "")),
  ]);
  return renderTable(["Command", "Purpose"], rows);
}

/**
 * @param {"Argument" | "Option"} title
 * @param {Parameter[]} parameters
 */
function renderParameters(title, parameters) {
  const rows = parameters.map(({ syntax, description, values, defaultValue = "", variable }) => [
    `\`${syntax}\``,
    [...description.map(renderText), ...renderValues(values)].map((sentence) => sentence.replace(/\.$/, "")).join(". "),
    /^\S+$/.test(defaultValue) ? `\`${defaultValue}\`` : renderText(defaultValue),
    variable ? `\`${variable}\`` : "",
  ]);
  return renderTable([title, "Meaning", "Default", "Environment variable"], rows);
}

/**
 * @param {Parameter["values"]} values
 * @returns {string[]} sentences
 */
function renderValues(values) {
  const items = values.map(({ name, meaning }) => (meaning ? `\`${name}\`: ${renderText(meaning)}` : `\`${name}\``));
  if (items.length === 0 || values.some(({ meaning }) => meaning)) return items;
  return [`One of ${items.join(", ")}`];
}

/**
 * Leaves out the columns that are empty, and the whole table if it has no rows.
 * @param {string[]} header
 * @param {string[][]} rows
 */
function renderTable(header, rows) {
  if (rows.length === 0) return "";
  const isUsed = header.map((_, column) => rows.some((row) => row[column]));
  const lines = [header, header.map(() => "---"), ...rows].map((row) => row.filter((_, column) => isUsed[column]));
  return lines.map((cells) => `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`).join("\n");
}

/**
 * The indented lines below a title are commands or aligned columns, so they keep their layout.
 * @param {string} note
 */
function renderNote(note) {
  const [title, ...lines] = note.split("\n");
  if (!title.endsWith(":")) return renderParagraph(note);
  return `${title}\n\n${renderCodeBlock(lines.join("\n").replace(/^ {2}/gm, ""))}`;
}

/** @param {string} text */
function renderCodeBlock(text) {
  return `\`\`\`text\n${text}\n\`\`\``;
}

/**
 * Restores the full stop that clap removes from a summary, and wraps the text at 140 columns, outside code.
 * @param {string} text
 */
function renderParagraph(text) {
  const words = renderText(text.replace(/\.?$/, ".")).match(/(?:`[^`]*`|\S)+/g) ?? [];
  const lines = words.splice(0, 1);
  for (const word of words) {
    const longer = `${lines.at(-1)} ${word}`;
    if (longer.length > 140) lines.push(word);
    else lines[lines.length - 1] = longer;
  }
  return lines.join("\n");
}

/** @param {string} text of the help, in which only backticks are markup */
function renderText(text) {
  const parts = text.split("`").map((part, index) => {
    const isCode = index % 2 === 1;
    if (!isCode) return part.replace(/[<*]/g, "\\$&").replace(LITERALS, "`$&`");
    // tests/rules/docs.rs would take a path in backticks for a file of this repository.
    return /^[\w.-]+\/[\w./-]*$/.test(part) ? `<code>${part}</code>` : `\`${part}\``;
  });
  return parts.join("");
}
