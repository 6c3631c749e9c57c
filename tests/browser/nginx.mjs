// A real nginx on loopback.

import { execFileSync, spawn } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { until } from "./desk.mjs";

/** Writes NAME.crt and NAME.key. The certificate is self-signed unless `flags` name a CA. */
export function createCertificate(folder, name, flags = "") {
  const command = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.crt ${flags}`;
  execFileSync("openssl", command.trim().split(" "), { cwd: folder, stdio: "pipe" });
}

export async function startNginx(t, folder, serverBlock) {
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${name};`).join(" ");
  await writeFile(join(folder, "nginx.conf"), `daemon off; master_process off; pid nginx.pid; events {} http { access_log off; ${paths} ${serverBlock} }`);
  const options = { env: { PATH: `${process.env.PATH}:/usr/sbin` }, stdio: ["ignore", "ignore", "inherit"] };
  const nginx = spawn("nginx", ["-p", folder, "-c", "nginx.conf", "-e", "stderr"], options);
  t.after(() => nginx.kill("SIGKILL"));
  // The file is written once the port is open.
  await until("nginx listens", () => readFile(join(folder, "nginx.pid")).catch(() => null));
}
