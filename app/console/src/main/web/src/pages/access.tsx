import type { AccessApiToken as Token, ConsoleCertificate as Certificate, Role, RoleSpec, User } from "@console/api";
import { get, list, session } from "../node";
import { usePolled } from "../request";
import { now } from "../live";
import { Summary } from "../pieces/summary";
import { Empty, Mark, Section, ErrorNotice } from "../pieces/pieces";
import { type Column, Listing, Table } from "../pieces/table";
import { DAY, exactly, several, when } from "../text";

const REFRESH = 15_000;
/** A certificate gets a warning this many days before it expires. */
const SOON = 30;
const AT_ONCE = 7;

const daysLeft = ({ ends }: Certificate) => Math.floor((ends - now.value) / DAY);

async function load(signal: AbortSignal) {
  const [users, roles, tokens, certificates] = await Promise.all([
    list<User>("users", signal),
    list<Role>("roles", signal),
    get<Token[]>("v1/tokens", {}, signal),
    get<Certificate[]>("v1/certificates", {}, signal),
  ]);
  return { users, roles, tokens, certificates };
}

function describe({ action, on, resource = "", prefix, end }: NonNullable<RoleSpec["grants"]>[number]): string {
  if (prefix) return `${action} ${on}: ${resource ? `all with the prefix ${resource}` : "all"}`;
  return `${action} ${on}: ${resource}${!end ? "" : end === "\0" ? " and above" : ` up to ${end}`}`;
}

function Moment({ at }: { at: number | undefined }) {
  return at === undefined ? <span class="dim">never</span> : <time title={exactly(at)}>{when(at, now.value)}</time>;
}

const USERS: Column<User>[] = [
  { title: "User", class: "name", by: (user) => user.name, cell: (user) => user.name },
  { title: "Roles", class: "name", cell: (user) => user.spec?.roles?.join(", ") || <span class="dim">none</span> },
];

const ROLES: Column<Role>[] = [
  { title: "Role", class: "name", by: (role) => role.name, cell: (role) => role.name },
  {
    title: "Permissions",
    class: "name",
    cell: (role) =>
      role.name === "root" ? "everything" : role.spec?.grants?.map(describe).map((text) => <p key={text}>{text}</p>),
  },
];

const TOKENS: Column<Token>[] = [
  { title: "Token", class: "name", by: (token) => token.title, cell: (token) => token.title || token.id },
  { title: "User", class: "name", by: (token) => token.user, cell: (token) => token.user },
  {
    title: "Expires",
    class: "n",
    by: (token) => token.expiresMillis || Number.MAX_VALUE,
    cell: (token) => <Moment at={token.expiresMillis || undefined} />,
  },
  { title: "Revoke", class: "wide", cell: (token) => <code>meridian token delete {token.id}</code> },
];

const CERTIFICATES: Column<Certificate>[] = [
  {
    title: "Node",
    class: "name",
    by: (certificate) => certificate.node,
    cell: (each) => (
      <>
        <Mark state={daysLeft(each) < AT_ONCE ? "bad" : daysLeft(each) < SOON ? "look" : "well"} /> {each.node}
      </>
    ),
  },
  { title: "File", class: "name mid", cell: ({ file }) => <code>{file}</code> },
  {
    title: "Expires in",
    class: "n",
    by: daysLeft,
    cell: (each) => (
      <time
        class={daysLeft(each) < AT_ONCE ? "is-bad" : daysLeft(each) < SOON ? "is-warn" : undefined}
        title={exactly(each.ends)}
      >
        {several(daysLeft(each), "day")}
      </time>
    ),
  },
];

export function Access() {
  const requested = usePolled("access", load, REFRESH);
  const { value } = requested;
  if (!value) return <ErrorNotice requested={requested} />;
  return (
    <>
      {typeof session.value === "object" && session.value.accessControl ? (
        <Summary title="Access control is on.">
          {several(value.users.length, "user")}, {several(value.roles.length, "role")} and{" "}
          {several(value.tokens.length, "token")} for programs.
        </Summary>
      ) : (
        <Summary
          state="look"
          title="Any client that can connect has full access."
          command="meridian user create root && meridian user grant root root && meridian access on"
        >
          Access control is off. To add the first user and turn it on:
        </Summary>
      )}
      <div class="grid">
        <Section class="w5" title="Users">
          <Listing
            name="Users"
            requested={requested}
            columns={USERS}
            rows={(all) => all.users}
            id={(user) => user.name}
            empty={<Empty title="No users yet" command="meridian user create anna" />}
          />
        </Section>
        <Section class="w7" title="Roles">
          <Table
            name="Roles"
            columns={ROLES}
            rows={value.roles}
            id={(role) => role.name}
            empty={<Empty title="No roles yet" command="meridian role create reader" />}
          />
        </Section>
        <Section title="API tokens">
          <Table
            name="Tokens"
            columns={TOKENS}
            rows={value.tokens}
            id={(token) => token.id}
            empty={<Empty title="No API tokens" command="meridian token create --user anna --name ci" />}
          />
        </Section>
        <Section title="Certificates">
          <Table
            name="Certificates"
            columns={CERTIFICATES}
            rows={value.certificates}
            id={(each) => `${each.node} ${each.file}`}
            empty={<Empty title="The nodes do not use TLS" command="meridian cert init" />}
          />
        </Section>
      </div>
    </>
  );
}
