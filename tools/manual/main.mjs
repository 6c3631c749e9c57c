// Writes docs/reference/command-line.md from the help texts of the binary that INQUEST_BIN names.

import { writeFileSync } from "node:fs";
import { PAGE, WRITE_COMMAND, renderPage } from "./command-line.mjs";

const binary = process.env.INQUEST_BIN;
if (!binary) throw new Error(`INQUEST_BIN names no server; run \`${WRITE_COMMAND}\``);
writeFileSync(PAGE, renderPage(binary));
