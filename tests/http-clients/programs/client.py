"""The scenario of ../scenario.test.ts in Python. The argument names the library: `requests` or `httpx`."""
import contextlib, itertools, os, sys, threading, time
import httpx, requests

URL, TEXT = os.environ["URL"], os.environ["TEXT"]
AUTH = {"Authorization": "Bearer " + os.environ["TOKEN"]}
USES_HTTPX = sys.argv[1] == "httpx"
FAILURES = (requests.RequestException, httpx.HTTPError)
shared_httpx = httpx.Client(timeout=60)
stopping, drained, printing = threading.Event(), threading.Event(), threading.Lock()


def say(kind, text=""):
    with printing:
        sys.stdout.buffer.write(f"{kind} {text}\n".encode())
        sys.stdout.buffer.flush()


def send(method, path, body="", headers={}):
    if USES_HTTPX:
        return shared_httpx.request(method, URL + path, content=body.encode(), headers=AUTH | headers)
    return requests.request(method, URL + path, data=body.encode(), headers=AUTH | headers, timeout=60)


def send_until_answered(*request):
    while True:
        with contextlib.suppress(*FAILURES):
            answer = send(*request)
            if answer.status_code < 500:
                return answer
        time.sleep(0.1)


def lines(path):
    """Splits the stream with the library's own `iter_lines`, as most programs do."""
    if USES_HTTPX:
        with shared_httpx.stream("GET", URL + path, headers=AUTH) as answer:
            answer.raise_for_status()
            yield from filter(None, answer.iter_lines())
    else:
        with requests.get(URL + path, headers=AUTH, stream=True, timeout=60) as answer:
            answer.raise_for_status()
            yield from (line.decode() for line in answer.iter_lines(65536) if line)


def append():
    for n in itertools.count():
        for order in (n, n // 2):
            key = {"Idempotency-Key": f"order-{order}"}
            answer = send_until_answered("POST", "/topics/orders", f"{order} {TEXT}", key)
            say("appended", f"{order} {answer.status_code} {answer.text.strip()}")
        time.sleep(0.05)


def export():
    say("export-begun")
    for line in lines("/topics/archive?live=0"):
        say("exported", line)
        drained.wait()
    say("export-ended")
    threading.Event().wait()


def read():
    for line in lines("/topics/orders?reader=billing"):
        say("read", line)
        send_until_answered("PUT", "/topics/orders/readers/billing", line)


def work():
    for line in lines("/topics/orders?group=packers"):
        say("job", line)
        if '"text":"10 ' in line:
            stopping.wait()
        send("PUT", "/topics/orders/groups/packers", line).raise_for_status()


def repeat(task):
    while True:
        try:
            task()
        except FAILURES as error:
            say("failed", f"{task.__name__}: {error!r}")
        time.sleep(0.1)


def get_value():
    answer = send_until_answered("GET", "/tables/accounts/anna")
    say("value", answer.text.strip())
    say("tag", answer.headers["ETag"])
    return answer.headers["ETag"].removeprefix("W/")


def set_value(number, condition):
    say("changed", send_until_answered("PUT", "/tables/accounts/anna", f'{{"id":{number}}}', condition).status_code)


for task in (append, export, read, work):
    threading.Thread(target=repeat, args=[task], daemon=True).start()
set_value(2**53 + 1, {"If-None-Match": "*"})
tag = get_value()
input()  # The node has got SIGTERM.
stopping.set()
input()  # The node's drain time is over.
drained.set()
input()  # The node runs again.
get_value()
for match in ("W/" + tag, tag, tag):
    set_value(2**63 - 1, {"If-Match": match})
get_value()
input()  # The other threads go on until the test ends this program.
