// Lints all JavaScript and type-checks the files that are not tests. Files listed in unchecked.json predate these checks.

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import js from "@eslint/js";
import { ESLint } from "eslint";
import globals from "globals";
import ts from "typescript";

const root = fileURLToPath(new URL("../..", import.meta.url));

/**
 * Runs git in the checkout. The source archive is none, so there git gets an empty repository.
 * @param {string[]} args
 * @returns {string} its output
 */
function runGit(args) {
  if (existsSync(join(root, ".git"))) return execFileSync("git", args, { cwd: root, encoding: "utf8" });
  const repository = mkdtempSync(join(tmpdir(), "inquest-check-"));
  try {
    execFileSync("git", ["init", "--quiet", "--bare", repository]);
    return execFileSync("git", ["--git-dir", repository, "--work-tree=.", ...args], { cwd: root, encoding: "utf8" });
  } finally {
    rmSync(repository, { recursive: true });
  }
}

/** @returns {string[]} the paths to check, relative to the repository */
function listFiles() {
  const unchecked = new Set(JSON.parse(readFileSync(join(root, "app/web/unchecked.json"), "utf8")));
  const listing = runGit(["ls-files", "--cached", "--others", "--exclude-standard", "*.js", "*.mjs"]);
  return listing.split("\n").filter((file) => file && !unchecked.has(file) && existsSync(join(root, file)));
}

/**
 * @param {string[]} files
 * @returns {Promise<string>} the problems found
 */
async function lint(files) {
  // Tests run in Node and send functions to the browser, so they use the globals of both.
  const overrideConfig = [js.configs.recommended, { languageOptions: { globals: { ...globals.browser, ...globals.node } } }];
  const eslint = new ESLint({ cwd: root, overrideConfigFile: true, overrideConfig });
  return (await eslint.loadFormatter()).format(await eslint.lintFiles(files));
}

/**
 * Does what `tsc --checkJs --strict` does, but reports nothing about the unchecked files that `files` import.
 * @param {string[]} files
 * @returns {string} the problems found
 */
function checkTypes(files) {
  const options = {
    allowJs: true,
    checkJs: true,
    strict: true,
    noEmit: true,
    target: ts.ScriptTarget.ES2023,
    module: ts.ModuleKind.Preserve,
    typeRoots: [join(root, "app/web/node_modules/@types")],
    types: ["node"],
  };
  const paths = files.map((file) => join(root, file));
  const program = ts.createProgram(paths, options);
  const problems = paths.flatMap((path) => ts.getPreEmitDiagnostics(program, program.getSourceFile(path)));
  return ts.formatDiagnostics(problems, ts.createCompilerHost(options));
}

const files = listFiles();
const problems = (await lint(files)) + checkTypes(files.filter((file) => !file.startsWith("tests/")));
console.log(problems || `   ${files.length} JavaScript files checked`);
process.exitCode = problems ? 1 : 0;
