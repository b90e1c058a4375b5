"""Runs hostile scripts as a PostgreSQL superuser, a pipeline's function, a health check and a scaled process.

With the sandbox no attack may succeed, and a script that allocates or forks too much must be stopped while puts go on. Without the sandbox
all attacks must succeed, which shows that they are real.
"""
import base64
import json
import os
import re
import shutil
import subprocess
import tempfile
import threading
import time
from pathlib import Path
from urllib.request import Request, urlopen

HERE = Path(__file__).parent
ATTACKS = re.findall(r'^    "([a-z-]+)":', (HERE / "attacks.py").read_text(), re.M)
# Both are far beyond the limits, and yet end by themselves.
ALLOCATE = """python3 -c 'import time; a = [b"x" * (50 << 20) for _ in range(80)]; time.sleep(10)' && echo survived:[]"""
FORK = "i=0; while [ $i -lt 4000 ]; do (setsid sleep 4242 >/dev/null 2>&1 &); i=$((i + 1)); done; sleep 10; echo survived:[]"
FUNCTION = """public class Shell extends org.apache.flink.table.functions.ScalarFunction {
    public String eval(String script) throws java.io.IOException {
        return new String(new ProcessBuilder("sh", "-c", script).start().getInputStream().readAllBytes()).strip();
    }
}"""
STOPPED = r"out of memory|processes and threads"

work = Path(tempfile.mkdtemp(prefix="meridian-sandbox-"))
work.chmod(0o755)
build = shutil.copytree("target/builds/current", work / "build")
jdk = Path(os.environ["JAVA_HOME"], "bin")
os.environ.update(MERIDIAN_ENDPOINTS="127.0.0.1:2379", MERIDIAN_NEW_PASSWORD="secret", MERIDIAN_PASSWORD="secret", PGPASSWORD="secret")


def run(*command, text=None):
    done = subprocess.run(command, input=text, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=300)
    return done.returncode, done.stdout


def meridian(line, text=None):
    code, output = run("./meridian", *line.split(), text=text)
    assert code == 0, f"{line}: {output}"
    return output


def until(pattern, read):
    """Returns the first match in what the function returns."""
    for _ in range(120):
        text = read()
        if found := re.search(pattern, text):
            return found
        time.sleep(0.5)
    raise AssertionError(f"no {pattern} in {text}")


def http(method, url, body=None):
    request = Request(url, json.dumps(body).encode() if body else None, {"Authorization": "Bearer " + os.environ["MERIDIAN_TOKEN"]}, method=method)
    return urlopen(request, timeout=10).read().decode()


def encoded(script):
    """Returns a script without characters that need quoting."""
    return f"echo {base64.b64encode(script.encode()).decode()} | base64 -d | sh"


def as_superuser(script):
    psql = ["psql", "postgres://root@127.0.0.1/hostile", "-Atc"]
    until("^1", lambda: run(*psql, "SELECT 1")[1])
    logged = len((data / "node.log").read_text())
    code, output = run(*psql, f"CREATE TEMP TABLE t (line text); COPY t FROM PROGRAM '{encoded(script)}'; TABLE t")
    return output if code == 0 else output + until(STOPPED, lambda: (data / "node.log").read_text()[logged:]).group()


def as_function(script):
    (work / "sample.json").write_text(json.dumps({"script": encoded(script)}))
    pipeline = """name: hostile
functions: {shell: {jar: "s3://lake/shell.jar", class: Shell}}
sources: {scripts: {webhook: {}, columns: {script: string}}}
steps: {outputs: SELECT shell(script) AS line FROM scripts}
sinks: {outputs: {from: outputs, files: "s3://lake/outputs"}}"""
    return run("./meridian", "flow", "preview", "-", "--sample", f"scripts={work}/sample.json", text=pipeline)[1]


def as_check(script):
    agent = "http://127.0.0.1:8500/v1/agent"
    http("PUT", agent + "/check/register", {"Name": "hostile", "Args": ["sh", "-c", encoded(script)], "Interval": "2s", "Timeout": "2m"})
    try:
        return until(r'"Output": ?"[^"]+"', lambda: http("GET", agent + "/checks")).group()
    finally:
        http("PUT", agent + "/check/deregister/hostile")


def as_instance(script):
    name = f"hostile-{time.time_ns() % 10**9}"
    meridian("scale apply -", f"{{name: {name}, max: 1, process: {{health: none, command: [sh, -c, '{encoded(script)}; sleep 600']}}}}")
    try:
        return until(rf".*(:\[|{STOPPED}).*", lambda: run("./meridian", "scale", "logs", name)[1]).group()
    finally:
        meridian(f"scale delete {name} --yes")


def start_node(mode):
    (home / "node.yaml").write_text(f"""node: {{id: n1, data: {data}, sandbox: "{mode}", child-memory-max: 1500MiB}}
{ENCRYPTION}
peer: {{secret-file: {home}/peer-secret}}
autoscale: {{process: {{enabled: true}}}}
registry: {{checks: {{scripts: true}}}}""")
    launch = f"build={build} java={jdk}/java home={home} command=meridian; . {build}/launch.sh"
    node = subprocess.Popen(
        ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "sh", "-c", launch, "sh", "up", "--foreground", "--config", home / "node.yaml"],
        cwd=home, env={"PATH": "/usr/bin:/bin", "NODE_SECRET": "secret"}, stdout=subprocess.DEVNULL)
    until("^ok", lambda: "ok" if run("curl", "-sf", "http://127.0.0.1:2381/ready")[0] == 0 else f"exit code {node.poll()}")
    return node


def prepare():
    os.environ["MERIDIAN_TOKEN"] = (data / "lock").read_text().split()[2]
    for line in ("user create root --role root", "access on"):
        meridian(line)
    os.environ["MERIDIAN_TOKEN"] = meridian("token create --user root").split()[-1]
    classes = ":".join(str(build / "workers" / jar) for jar in (build / "workers/class-path").read_text().split())
    (work / "Shell.java").write_text(FUNCTION)
    subprocess.run([jdk / "javac", "-proc:none", "-cp", classes, "-d", work, work / "Shell.java"], check=True)
    subprocess.run([jdk / "jar", "cf", work / "shell.jar", "-C", work, "Shell.class"], check=True)
    for line in ("files bucket create lake", f"files cp {work}/shell.jar s3://lake/shell.jar", "sql create victim"):
        meridian(line)
    meridian("scale apply -", "{name: victim, max: 1, process: {health: none, account: root, command: [sh, -c, 'echo a >$TMPDIR/file; exec sleep 4711']}}")
    victim = next((data / "postgres").glob("*/data")).parent
    meridian("sql create hostile")
    return victim


def attack_script(node, victim):
    instance = int(until(r"^\d+", lambda: run("pgrep", "-fx", "sleep 4711")[1]).group())
    variables = dict(each.split("=", 1) for each in Path(f"/proc/{instance}/environ").read_text().split("\0") if each)
    until("^1", lambda: run("psql", "postgres://root@127.0.0.1/victim", "-Atc", "SELECT 1")[1])
    targets = {"key": home / "master.key", "lock": data / "lock", "database": victim / "data/PG_VERSION", "socket": victim / ".s.PGSQL.5432",
               "file": variables["TMPDIR"] + "/file", "instance": instance, "node": node.pid}
    return f"python3 - '{json.dumps(targets, default=str)}' <<'END'\n{(HERE / 'attacks.py').read_text()}END"


def put_until(ended, outcomes):
    while not ended.wait(0.1):
        try:
            outcomes.append("header" in http("POST", "http://127.0.0.1:2379/v3/kv/put", {"key": "YQ==", "value": "Yg=="}))
        except OSError:
            outcomes.append(False)


home = work / "home"
data = home / "data"
home.mkdir()
for secret in ("master.key", "peer-secret"):
    (home / secret).write_text(os.urandom(32).hex())
ENCRYPTION = f"encryption: {{key-file: {home}/master.key, keyring: {home}/keyring}}"
(home / "node.yaml").write_text(ENCRYPTION)
meridian(f"encryption init --config {home}/node.yaml")
subprocess.run(["chown", "-R", "nobody", home], check=True)
ROLES = (as_superuser, as_function, as_check, as_instance)
node = None
try:
    for mode, expected in (("required", 0), ("off", len(ATTACKS))):
        node = start_node(mode)
        if mode == "required":
            victim = prepare()
        script = attack_script(node, victim)
        for role in ROLES:
            output = role(script)
            print(f"sandbox {mode}, {role.__name__}: {output.strip()[-200:]}", flush=True)
            assert f"succeeded:[{expected}]" in output
        for role in ROLES if mode == "required" else ():
            for greedy, reason in ((ALLOCATE, "out of memory"), (FORK, "processes and threads")):
                ended, outcomes = threading.Event(), []
                puts = threading.Thread(target=put_until, args=(ended, outcomes), daemon=True)
                puts.start()
                output = role(greedy)
                ended.set()
                puts.join()
                assert reason in output and "survived" not in output, output
                print(f"{role.__name__}: stopped for '{reason}' during {len(outcomes)} puts", flush=True)
                assert outcomes and all(outcomes), outcomes
                until("^0", lambda: run("pgrep", "-cfx", "sleep 4242")[1])
        assert ("node.sandbox is off" in run("./meridian", "doctor")[1]) == (mode == "off")
        node.terminate()
        node.wait()
finally:
    if node and node.poll() is None:
        print((data / "node.log").read_text()[-3000:])
        node.kill()
    shutil.rmtree(work, ignore_errors=True)
