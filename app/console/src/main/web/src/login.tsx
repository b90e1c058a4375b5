import { useState } from "preact/hooks";
import type { Session } from "./types";
import { type RequestError, send, session } from "./node";
import { focus, Notice } from "./pieces/pieces";

export function Login() {
  const [failure, setFailure] = useState<string>();
  const [busy, setBusy] = useState(false);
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
        <p>Log in as one of the cluster's users.</p>
        {failure && <Notice state="bad">{failure}</Notice>}
        <label>
          User
          <input class="field" name="user" autocomplete="username" autocapitalize="off" required ref={focus} />
        </label>
        <label>
          Password
          <input class="field" name="password" type="password" autocomplete="current-password" required />
        </label>
        <button class="btn go" disabled={busy}>
          Log in
        </button>
      </form>
    </main>
  );
}
