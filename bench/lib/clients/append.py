"""
Appends events over one connection: `append.py WAY ADDRESS TOKEN`. Each input line is a number of events, and the
program answers with the number that it has stored.
"""
import sys

BODY = b"x" * 200
LINES = 1_000
way, address, token = sys.argv[1:]
HEADERS = {"Authorization": "Bearer " + token}


def one_by_one(append):
    def append_many(count):
        for _ in range(count):
            append()
        return count

    return append_many


def with_nats():
    import asyncio, nats

    loop = asyncio.new_event_loop()
    stream = loop.run_until_complete(nats.connect(address)).jetstream(timeout=60)

    async def publish(count):
        for _ in range(count):
            await stream.publish("sales", BODY)
        return count

    return lambda count: loop.run_until_complete(publish(count))


def with_requests():
    import requests

    session = requests.Session()
    session.headers.update(HEADERS)
    return one_by_one(lambda: session.post(f"http://{address}/topics/sales", BODY).raise_for_status())


def poster(body, headers):
    from http.client import HTTPConnection

    connection = HTTPConnection(address)

    def post():
        connection.request("POST", "/topics/sales", body, headers)
        answer = connection.getresponse()
        text = answer.read()
        assert answer.status == 201, text

    return post


def with_lines():
    post = one_by_one(poster((BODY + b"\n") * LINES, {**HEADERS, "Content-Type": "application/x-ndjson"}))
    return lambda count: post(max(1, count // LINES)) * LINES


def with_socket():
    """Sends prepared bytes and does not parse the answer, so nearly all of the time is the node's."""
    import socket

    head = f"POST /topics/sales HTTP/1.1\r\nHost: {address}\r\nAuthorization: Bearer {token}\r\n"
    request = f"{head}Content-Length: {len(BODY)}\r\n\r\n".encode() + BODY

    def append_many(count):
        # Connect only now, because the node closes a connection on which no first request arrives.
        with socket.create_connection(address.split(":")) as connection:
            for _ in range(count):
                connection.sendall(request)
                answer = connection.recv(4_096)
                assert answer.startswith(b"HTTP/1.1 201") and answer.rstrip().endswith(b"}"), answer
        return count

    return append_many


append = {
    "nats-py": with_nats,
    "requests": with_requests,
    "http.client": lambda: one_by_one(poster(BODY, HEADERS)),
    "lines": with_lines,
    "socket": with_socket,
}[way]()
for line in sys.stdin:
    print(append(int(line)), flush=True)
