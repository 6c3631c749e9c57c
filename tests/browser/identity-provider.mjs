// An OpenID provider on loopback with a private CA. Its host name makes it another site than Inquest.

import { execFileSync } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { createRequire } from "node:module";
import { join } from "node:path";

const require = createRequire(new URL("../../app/web/package.json", import.meta.url));
const { default: Provider } = await import(require.resolve("oidc-provider"));

export const clientSecret = "a+secret:with/special~characters";
const loginPage = "<link rel=icon href=data:,><form><label>User <input name=user></label><button>Continue</button></form>";

function createCertificate(folder) {
  const create = (name, flags) => {
    const command = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.pem ${flags}`;
    execFileSync("openssl", command.split(" "), { cwd: folder, stdio: "pipe" });
  };
  create("ca", "-addext keyUsage=keyCertSign");
  create("localhost", "-CA ca.pem -CAkey ca.key -addext subjectAltName=DNS:localhost -addext basicConstraints=CA:FALSE");
  return { key: readFileSync(join(folder, "localhost.key")), cert: readFileSync(join(folder, "localhost.pem")) };
}

function createSigningKey() {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  return { ...privateKey.export({ format: "jwk" }), kid: randomUUID() };
}

/** Asks for a user name, and refuses those that `users` lacks. */
async function interact(provider, users, request, response) {
  const accountId = new URL(request.url, provider.issuer).searchParams.get("user");
  if (!accountId) return response.writeHead(200, { "content-type": "text/html" }).end(loginPage);
  if (!users[accountId]) return provider.interactionFinished(request, response, { error: "access_denied" });
  const grant = new provider.Grant({ accountId, clientId: "inquest" });
  grant.addOIDCScope("openid profile email");
  return provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } });
}

/** Writes ca.pem to `folder`. `users` maps subjects to claims. The provider is down until `configure` is called. */
export async function startIdentityProvider(folder, users) {
  let handle = (request) => request.destroy();
  const server = createServer(createCertificate(folder), (request, response) => handle(request, response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const issuer = `https://localhost:${server.address().port}`;
  return {
    issuer,
    /** Each call replaces the signing key. Without `userinfo`, the claims are in the ID token. */
    configure(address, { userinfo = true, publishWrongKey = false } = {}) {
      const key = createSigningKey();
      const provider = new Provider(issuer, {
        clients: [{ client_id: "inquest", client_secret: clientSecret, redirect_uris: [`${address}/sign-in/sso/callback`] }],
        claims: { profile: ["name", "realm"], email: ["email"] },
        cookies: { keys: [randomUUID()] },
        features: { devInteractions: { enabled: false }, userinfo: { enabled: userinfo } },
        findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...users[sub] }) }),
        jwks: { keys: [key] },
        pkce: { required: () => true },
        ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
      });
      const callback = provider.callback();
      handle = (request, response) => {
        if (request.url.startsWith("/interaction/")) return interact(provider, users, request, response);
        if (request.url !== "/jwks" || !publishWrongKey) return callback(request, response);
        const { kty, n, e } = createSigningKey();
        return response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ keys: [{ kty, n, e, kid: key.kid }] }));
      };
    },
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}
