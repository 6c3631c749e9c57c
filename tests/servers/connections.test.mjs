// The ways to reach a source: TLS through a real nginx, credentials, proxies and compression.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { createConnection } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { test } from "node:test";
import { brotliCompressSync, deflateSync, gzipSync } from "node:zlib";
import { checkSource, connect, describeSource } from "../support/connected.mjs";
import { createCertificate, startNginx } from "../browser/nginx.mjs";
import { scratchFolder } from "../support/operator.mjs";
import { sample, startSource } from "../browser/stub.mjs";
import { findFreePort } from "../support/ports.mjs";

const aws4 = createRequire(new URL("../../app/web/package.json", import.meta.url))("aws4");
const metrics = await sample("prometheus3/ratio.json");
const hits = await sample("search/os2/search_wildcard.json");
const env = { PASSWORD: "proxy password", API_KEY: "key-0f9a", AWS_ID: "AKIDTEST", AWS_SECRET: "aws/secret+1", AWS_SESSION: "session/token==" };

async function startStub(t, answer) {
  const stub = await startSource(answer);
  t.after(() => stub.close());
  return stub.address;
}

/** A proxy that requires a login and tunnels to one local port. */
async function startProxy(t, port) {
  const targets = [];
  const proxy = createServer().on("connect", (request, socket) => {
    if (request.headers["proxy-authorization"] !== `Basic ${btoa(`ada:${env.PASSWORD}`)}`) return socket.end("HTTP/1.1 407 Login\r\n\r\n");
    targets.push(request.url);
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(socket, createConnection(port, "127.0.0.1"), socket, () => socket.destroy());
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  t.after(() => proxy.close());
  return { url: `http://127.0.0.1:${proxy.address().port}`, targets };
}

function createCertificates(folder) {
  const local = "-addext subjectAltName=IP:127.0.0.1";
  const issued = "-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE";
  const flags = { ca: "", client: issued, mutual: `${issued} ${local}`, own: local, expired: local, misnamed: "-addext subjectAltName=DNS:other.test" };
  for (const name in flags) createCertificate(folder, name, flags[name]);
  execFileSync("openssl", "x509 -in expired.crt -key expired.key -days -1 -out expired.crt".split(" "), { cwd: folder, stdio: "pipe" });
}

test("TLS", async (t) => {
  const folder = await scratchFolder(t);
  createCertificates(folder);
  const upstream = await startStub(t, (_, response) => response.end(metrics));
  const ports = {};
  for (const name of ["mutual", "own", "expired", "misnamed"]) ports[name] = await findFreePort();
  const servers = Object.entries(ports).map(
    ([name, port]) => `server { listen 127.0.0.1:${port} ssl; ssl_certificate ${name}.crt; ssl_certificate_key ${name}.key;
      ${name === "mutual" ? "ssl_verify_client on; ssl_client_certificate ca.crt;" : ""} location / { proxy_pass ${upstream}; } }`,
  );
  await startNginx(t, folder, servers.join("\n"));
  const proxy = await startProxy(t, ports.own);
  const trust = (name) => `ca_file = "${name}.crt"`;
  const identity = (cert, key) => `cert_file = "${cert}"\nkey_file = "${key}"`;
  const via = (user) => `proxy = { url = "${proxy.url}", basic = { user = "${user}", password_env = "PASSWORD" } }`;
  const options = { folder, env: { ...env, SSL_CERT_FILE: join(folder, "ca.crt") } };

  for (const [name, server, keys, code, expected] of [
    ["a client certificate is accepted", "mutual", [trust("ca"), identity("client.crt", "client.key")], 0, /answers/],
    ["a client certificate works with the system's CAs", "mutual", [identity("client.crt", "client.key")], 0, /answers/],
    ["a missing client certificate is named", "mutual", [trust("ca")], 2, /No required SSL certificate/],
    ["the key of another certificate is refused", "mutual", [identity("client.crt", "own.key")], 1, /for the key in key_file/],
    ["a key file without a key is refused", "mutual", [identity("client.crt", "client.crt")], 1, /key_file contains no/],
    ["a self-signed certificate in ca_file is trusted", "own", [trust("own")], 0, /answers/],
    ["another self-signed certificate is not trusted", "own", [trust("ca")], 2, /UnknownIssuer/],
    ["ca_file replaces the system's CAs", "mutual", [trust("own")], 2, /UnknownIssuer/],
    ["a self-signed certificate must name the host", "misnamed", [trust("misnamed")], 2, /not valid for name/],
    ["a self-signed certificate must be current", "expired", [trust("expired")], 2, /certificate:.*expired/i],
    ["a proxy tunnels the connection", "own", [trust("own"), via("ada")], 0, /answers/],
    ["a proxy's refusal is named", "own", [trust("own"), via("ben")], 2, /through the proxy failed.*authorization/],
  ]) {
    await t.test(name, async () => {
      const result = await checkSource(t, describeSource("prometheus", `https://127.0.0.1:${ports[server]}`, ...keys), options);
      assert.match(result.output, expected);
      assert.equal(result.code, code);
    });
  }
  assert.deepEqual(new Set(proxy.targets), new Set([`127.0.0.1:${ports.own}`]));
});

/** Signs a received request again, with an independent implementation. */
function isSignedFor(service, { method, url, headers }, body) {
  const names = headers.authorization.match(/SignedHeaders=([^,]+)/)[1].split(";");
  const signed = Object.fromEntries(names.map((name) => [name, headers[name]]));
  const request = { service, region: "eu-west-1", method, path: url, body, headers: signed, doNotModifyHeaders: true };
  const signer = new aws4.RequestSigner(request, { accessKeyId: env.AWS_ID, secretAccessKey: env.AWS_SECRET });
  signer.datetime = headers["x-amz-date"];
  return (
    signer.authHeader() === headers.authorization &&
    signed["x-amz-security-token"] === env.AWS_SESSION &&
    signed["x-amz-content-sha256"] === createHash("sha256").update(body).digest("hex")
  );
}

const bodies = {
  gzip: gzipSync(metrics),
  deflate: deflateSync(metrics),
  br: brotliCompressSync(metrics),
  oversized: gzipSync(Buffer.alloc(8 << 20, " ")),
  undeclared: gzipSync(metrics),
  noise: createHash("sha512").digest(),
};
const encodings = { gzip: "gzip", deflate: "deflate", br: "br", oversized: "gzip" };

test("credentials and responses", async (t) => {
  const received = new Map();
  const stub = await startStub(t, (request, response, body) => {
    const query = new URLSearchParams(body).get("query");
    received.set(query, request);
    if (query === "echo") return response.writeHead(403).end(`denied: ${JSON.stringify(request.headers)}`);
    const service = request.url.match(/^\/(aps|es)\//)?.[1];
    if (service && !isSignedFor(service, request, body)) return response.writeHead(403).end("wrong signature");
    if (encodings[query]) response.setHeader("content-encoding", encodings[query]);
    response.end(service === "es" ? hits : (bodies[query] ?? metrics));
  });
  const unreached = await startStub(t, (_, response) => response.writeHead(500).end());
  const tokenFile = join(await scratchFolder(t), "token");
  await writeFile(tokenFile, "first-token\n");
  const sigv4 = 'auth.sigv4 = { region = "eu-west-1", access_key_env = "AWS_ID", secret_key_env = "AWS_SECRET", session_token_env = "AWS_SESSION" }';
  const sources = {
    plain: describeSource("prometheus", stub, "policy.max_body_mib = 1", "scrape_interval_secs = 60"),
    token: describeSource("prometheus", stub, `auth.bearer_file = "${tokenFile}"`, 'headers_env.X-API-Key = "API_KEY"'),
    proxied: describeSource("prometheus", unreached, `proxy = { url = "${stub}", basic = { user = "ada", password_env = "PASSWORD" } }`),
    aps: describeSource("prometheus", `${stub}/aps`, sigv4, 'params.extra_label = "a=b c+*é"'),
    es: describeSource("search", `${stub}/es`, sigv4),
  };
  const { query, read, paste } = await connect(t, sources, { ...env, HTTP_PROXY: unreached });

  await t.test("credentials that a source repeats are not stored or shown", async () => {
    for (const stream of ["token", "proxied", "aps"]) {
      const result = await query(stream, "echo");
      const shown = JSON.stringify(result) + (await read(`${result.id}/raw`)) + (await read(result.id));
      assert.match(shown, /denied.*\[redacted\]/);
      for (const secret of ["first-token", env.API_KEY, env.AWS_SECRET, env.AWS_SESSION, env.PASSWORD, btoa(`ada:${env.PASSWORD}`)]) {
        assert.ok(!shown.includes(secret), `${stream} shows ${secret}`);
      }
    }
  });

  await t.test("a token file is read again for each request", async () => {
    for (const [content, token] of [["second-token", "second-token"], ["\ufeffthird-token\r\n", "third-token"]]) {
      await writeFile(tokenFile, content);
      await query("token", "up");
      const { headers } = received.get("up");
      assert.deepEqual([headers.authorization, headers["x-api-key"]], [`Bearer ${token}`, env.API_KEY]);
    }
    await writeFile(tokenFile, "\n");
    assert.match((await query("token", "unsent")).error.source_message, /must contain one token/);
    await rm(tokenFile);
    assert.match((await query("token", "unsent")).error.source_message, /bearer_file cannot be read/);
    assert.ok(!received.has("unsent"));
  });

  await t.test("only a configured proxy is used", async () => {
    for (const [stream, origin] of [["proxied", unreached], ["plain", ""]]) {
      await query(stream, stream);
      assert.equal(received.get(stream).url, `${origin}/api/v1/query`);
    }
  });

  await t.test("SigV4 signatures match those of another implementation", async () => {
    assert.equal((await query("aps", 'up{a="é b"}')).outcome, "value");
    for (const index of ["app", "logs-*,eu:app", "<logs-{now/d}>"]) assert.equal((await query("es", "{}", { index })).outcome, "value", index);
  });

  await t.test("compression is decoded up to the size limit", async () => {
    for (const name of ["gzip", "deflate", "br"]) {
      const { id, outcome } = await query("plain", name);
      assert.deepEqual([outcome, await read(`${id}/raw`)], ["value", String(metrics)], name);
    }
    assert.equal((await query("plain", "oversized")).error.cause, "the response is larger than 1 MiB");
  });

  await t.test("a source is not offered Zstandard, which makes OpenSearch 2.19.0 hang", async () => {
    await query("plain", "up");
    assert.equal(received.get("up").headers["accept-encoding"], "gzip,br");
  });

  await t.test("binary is described, never printed", async () => {
    for (const name of ["undeclared", "noise"]) {
      const { id, error } = await query("plain", name);
      assert.equal(error.source_message, `status 200, ${bodies[name].length} bytes of binary data`);
      assert.ok(!(await read(id)).includes("\ufffd"));
    }
  });

  await t.test("Grafana's rate interval covers four of the source's scrapes", async () => {
    const left = JSON.stringify(["now-1h", "now", "plain", { expr: "rate(x[$__rate_interval])" }]);
    const { ask } = (await paste(`http://grafana.test/explore?left=${encodeURIComponent(left)}`)).query.query;
    assert.deepEqual([ask.text, ask.step_secs], ["rate(x[4m])", 60]);
  });
});
