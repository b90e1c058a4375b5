import { useState } from "preact/hooks";
import type { Session } from "./types";
import { type RequestError, send, session } from "./node";
import { focus, Notice } from "./pieces/pieces";
import { written } from "./place";
import { useRequest } from "./request";

export function Login() {
  const [failure, setFailure] = useState<string>();
  const [busy, setBusy] = useState(false);
  const providers = useRequest<string[]>("sso/providers").value ?? [];
  document.title = "Log in · Meridian";

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const said = new FormData(event.currentTarget as HTMLFormElement);
    setBusy(true);
    setFailure(undefined);
    try {
      session.value = await send<Session>("POST", "session", Object.fromEntries(said));
    } catch (e) {
      const refusal = e as RequestError;
      setFailure(refusal.status === 401 ? "Invalid user name or password." : refusal.message);
      setBusy(false);
    }
  }
  return (
    <main class="login">
      <form onSubmit={submit}>
        <h1>Meridian</h1>
        {providers.map((provider) => (
          <a key={provider} class="btn go provider" href={`/api/sso/login${written({ provider, to: `/console/${location.hash}` })}`}>
            Log in with {provider}
          </a>
        ))}
        <p>{providers.length > 0 ? "Or log in as a local user." : "Log in as one of the cluster's users."}</p>
        {failure && <Notice state="bad">{failure}</Notice>}
        <label>
          User
          <input class="field" name="user" autocomplete="username" autocapitalize="off" required ref={focus} />
        </label>
        <label>
          Password
          <input class="field" name="password" type="password" autocomplete="current-password" required />
        </label>
        <button class={providers.length > 0 ? "btn" : "btn go"} disabled={busy}>
          Log in
        </button>
      </form>
    </main>
  );
}
