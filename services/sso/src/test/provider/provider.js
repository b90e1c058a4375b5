// A real OpenID provider on https://localhost:4443: node provider.js FOLDER
// The folder has its certificate. Anyone can log in with any password, until a file `disabled-NAME` appears there.
// Below /github and /kubernetes it also issues identity tokens, with the claims and the discovery documents of those two.
import { generateKeyPairSync, sign } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import Provider from "oidc-provider";

const folder = process.argv[2];
const issuer = "https://localhost:4443";
const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });

const provider = new Provider(issuer, {
  clients: [
    {
      client_id: "meridian",
      client_secret: "the-client-secret",
      grant_types: ["authorization_code", "refresh_token", "urn:ietf:params:oauth:grant-type:device_code"],
      redirect_uris: ["http://127.0.0.1:2381/api/sso/callback", "http://127.0.0.1:8250/callback", "http://127.0.0.1:8081/.meridian/callback"],
    },
  ],
  claims: { email: ["email", "email_verified"], groups: ["groups"] },
  features: { deviceFlow: { enabled: true } },
  rotateRefreshToken: true,
  findAccount: (_, sub) =>
    existsSync(`${folder}/disabled-${sub}`)
      ? undefined
      : { accountId: sub, claims: () => ({ sub, email: `${sub}@example.org`, email_verified: true, groups: [sub === "olga" ? "operations" : "engineering"] }) },
}).callback();

const workloads = {
  github: (ref = "refs/heads/main") => ({ sub: `repo:acme/notes:ref:${ref}`, repository: "acme/notes", repository_owner_id: "4711", ref }),
  kubernetes: () => ({ sub: "system:serviceaccount:shop:worker", "kubernetes.io": { namespace: "shop", serviceaccount: { name: "worker" } } }),
};

function identityToken(claims) {
  const iat = Math.floor(Date.now() / 1000);
  const parts = [{ alg: "RS256", kid: "workloads" }, { ...claims, iat, exp: iat + 3600 }];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${signed}.${sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`;
}

https.createServer({ key: readFileSync(`${folder}/provider.key`), cert: readFileSync(`${folder}/provider.crt`) }, serve).listen(4443, "127.0.0.1");
// A command trusts only public CAs when it asks GitHub for a token.
http.createServer(serve).listen(4480, "127.0.0.1");

function serve(request, response) {
  const { pathname, searchParams } = new URL(request.url, issuer);
  const [, kind, page] = pathname.split("/");
  if (!workloads[kind]) return provider(request, response);
  const iss = `${issuer}/${kind}`;
  const pages = {
    ".well-known": { issuer: iss, jwks_uri: `${iss}/keys` },
    keys: { keys: [{ ...publicKey.export({ format: "jwk" }), kid: "workloads" }] },
    token: { value: identityToken({ ...workloads[kind](searchParams.get("ref") ?? undefined), iss, aud: [searchParams.get("audience")] }) },
  };
  response.setHeader("Content-Type", "application/json").end(JSON.stringify(pages[page]));
}
