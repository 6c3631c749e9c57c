// Lints all JavaScript and type-checks the files that are not tests. Files listed in unchecked.json predate these checks.

import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import js from "@eslint/js";
import { ESLint } from "eslint";
import globals from "globals";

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
 * Runs `tsc` on `files`, and reports nothing about the other files that they import.
 * @param {string[]} files
 * @returns {string} the problems found
 */
function checkTypes(files) {
  const compiler = join(root, "app/web/node_modules/typescript/bin/tsc");
  const options = ["--allowJs", "--checkJs", "--strict", "--noEmit", "--target", "esnext", "--module", "preserve"];
  const types = ["--typeRoots", "app/web/node_modules/@types", "--types", "node"];
  // The bundler resolves the imports of style sheets.
  const imports = ["--noUncheckedSideEffectImports", "false"];
  const args = [compiler, ...options, ...types, ...imports, "--pretty", "false", ...files];
  const { status, stdout, stderr, error } = spawnSync(process.execPath, args, { cwd: root, encoding: "utf8" });
  if (status !== 0 && !stdout) throw new Error(`tsc could not check the types: ${error ?? stderr}`);
  // A problem starts with its file, as in `a.js(3,1): error`, and continues on indented lines.
  const problems = stdout.split(/^(?=\S)/m).filter((problem) => {
    const file = problem.match(/^(.+?)\(\d+,\d+\): /)?.[1];
    return !file || files.includes(file);
  });
  return problems.join("");
}

const files = listFiles();
const problems = (await lint(files)) + checkTypes(files.filter((file) => !file.startsWith("tests/")));
console.log(problems || `   ${files.length} JavaScript files checked`);
process.exitCode = problems ? 1 : 0;
