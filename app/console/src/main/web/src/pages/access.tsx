import { useRequest } from "../request";
import { now } from "../live";
import { Summary } from "../pieces/summary";
import { Empty, Mark, Section, ErrorNotice } from "../pieces/pieces";
import { type Column, Listing, Table } from "../pieces/table";
import { DAY, exactly, several, when } from "../text";

const REFRESH = 15_000;
/** A certificate gets a warning this many days before it expires. */
const SOON = 30;
const AT_ONCE = 7;

interface User {
  name: string;
  roles: string[];
}

interface Permission {
  kind: string;
  action: string;
  /** The full description. */
  text: string;
}

interface Role {
  name: string;
  permissions: Permission[];
}

interface Token {
  id: string;
  user: string;
  name: string;
  created?: number;
  ends?: number;
}

interface Certificate {
  node: string;
  file: string;
  subject?: string;
  daysLeft: number;
  ends?: number;
}

interface Access {
  enabled: boolean;
  users: User[];
  roles: Role[];
  tokens: Token[];
  certificates: Certificate[];
}

function Moment({ at }: { at: number | undefined }) {
  return at === undefined ? <span class="dim">never</span> : <time title={exactly(at)}>{when(at, now.value)}</time>;
}

const USERS: Column<User>[] = [
  { title: "User", class: "name", by: (user) => user.name, cell: (user) => user.name },
  { title: "Roles", class: "name", cell: (user) => user.roles.join(", ") || <span class="dim">none</span> },
];

const ROLES: Column<Role>[] = [
  { title: "Role", class: "name", by: (role) => role.name, cell: (role) => role.name },
  {
    title: "Permissions",
    class: "name",
    cell: (role) =>
      role.name === "root" ? "everything" : role.permissions.map(({ text }) => <p key={text}>{text}</p>),
  },
];

const TOKENS: Column<Token>[] = [
  { title: "Token", class: "name", by: (token) => token.name, cell: (token) => token.name || token.id },
  { title: "User", class: "name", by: (token) => token.user, cell: (token) => token.user },
  {
    title: "Expires",
    class: "n",
    by: (token) => token.ends ?? Number.MAX_VALUE,
    cell: (token) => <Moment at={token.ends} />,
  },
  { title: "Revoke", class: "wide", cell: (token) => <code>meridian token revoke {token.id}</code> },
];

const CERTIFICATES: Column<Certificate>[] = [
  {
    title: "Node",
    class: "name",
    by: (certificate) => certificate.node,
    cell: ({ node, daysLeft }) => (
      <>
        <Mark state={daysLeft < AT_ONCE ? "bad" : daysLeft < SOON ? "look" : "well"} />
        {node}
      </>
    ),
  },
  { title: "File", class: "name mid", cell: ({ file }) => <code>{file}</code> },
  {
    title: "Expires in",
    class: "n",
    by: ({ daysLeft }) => daysLeft,
    cell: ({ daysLeft, ends }) => (
      <time
        class={daysLeft < AT_ONCE ? "is-bad" : daysLeft < SOON ? "is-warn" : undefined}
        title={exactly(ends ?? now.value + daysLeft * DAY)}
      >
        {several(daysLeft, "day")}
      </time>
    ),
  },
];

export function Access() {
  const requested = useRequest<Access>("access", {}, REFRESH);
  const { value } = requested;
  if (!value) return <ErrorNotice requested={requested} />;
  return (
    <>
      {value.enabled ? (
        <Summary title="Access control is on.">
          {several(value.users.length, "user")}, {several(value.roles.length, "role")} and{" "}
          {several(value.tokens.length, "token")} for programs.
        </Summary>
      ) : (
        <Summary
          state="look"
          title="Any client that can connect has full access."
          command="meridian user add root && meridian user grant root root && meridian access on"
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
            empty={<Empty title="No users yet" command="meridian user add anna" />}
          />
        </Section>
        <Section class="w7" title="Roles">
          <Table
            name="Roles"
            columns={ROLES}
            rows={value.roles}
            id={(role) => role.name}
            empty={<Empty title="No roles yet" command="meridian role add reader" />}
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
