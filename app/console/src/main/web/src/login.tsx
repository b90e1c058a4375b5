import { signal } from "@preact/signals";
import { useState } from "preact/hooks";
import type { Session } from "./types";
import { get, logIn, type RequestError, session } from "./node";
import { focus, Notice } from "./pieces/pieces";
import { place } from "./place";
import { useRequest } from "./request";

/** The unfinished login at an identity provider. Only the tab that has begun it can complete it. */
const ATTEMPT = "login-attempt";

const failure = signal<string | undefined>(undefined);

async function beginSingleSignOn(provider: string): Promise<void> {
  try {
    const begun = await get<{ url: string; attempt: string }>("sso/login", { provider, to: `/console/${location.hash}` });
    sessionStorage.setItem(ATTEMPT, begun.attempt);
    location.assign(begun.url);
  } catch (e) {
    failure.value = (e as RequestError).message;
  }
}

/** Completes the login if an identity provider has sent the browser here. */
export async function completeSingleSignOn(): Promise<void> {
  if (place.value.page !== "sso") return;
  const response = { attempt: sessionStorage.getItem(ATTEMPT) ?? "", query: place.value.query.toString() };
  sessionStorage.removeItem(ATTEMPT);
  let to = "/console/";
  try {
    ({ to } = await logIn<{ to: string }>("sso/session", response));
  } catch (e) {
    failure.value = (e as RequestError).message;
  }
  history.replaceState(null, "", to);
  dispatchEvent(new HashChangeEvent("hashchange"));
}

export function Login() {
  const [busy, setBusy] = useState(false);
  const providers = useRequest<string[]>("sso/providers").value ?? [];
  document.title = "Log in · Meridian";

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const said = new FormData(event.currentTarget as HTMLFormElement);
    setBusy(true);
    failure.value = undefined;
    try {
      session.value = await logIn<Session>("session", Object.fromEntries(said));
    } catch (e) {
      const refusal = e as RequestError;
      failure.value = refusal.status === 401 ? "Invalid user name or password." : refusal.message;
      setBusy(false);
    }
  }
  return (
    <main class="login">
      <form onSubmit={submit}>
        <h1>Meridian</h1>
        {providers.map((provider) => (
          <button key={provider} type="button" class="btn go provider" onClick={() => beginSingleSignOn(provider)}>
            Log in with {provider}
          </button>
        ))}
        <p>{providers.length > 0 ? "Or log in as a local user." : "Log in as one of the cluster's users."}</p>
        {failure.value && <Notice state="bad">{failure.value}</Notice>}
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
